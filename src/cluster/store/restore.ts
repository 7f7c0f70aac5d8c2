/**
 * API objects that go back to an earlier state, as when etcd is restored from a backup: what came after it is gone, and what went
 * is there again, whatever has become of it in truth. Watchers list everything and find the differences, which are the changes here.
 *
 * A pod that is there again is a record of its own: a record is one life. On a node that runs its kubelet starts it anew; on one
 * that does not it counts as what it was, until somebody finds out.
 */

import type { Micros } from "../../base/units/time.js";
import { isTerminal } from "../../kube/api/pods.js";
import type { ChangeLog } from "./changes.js";
import type { NodeStorage } from "./nodes.js";
import type { PodStorage } from "./pods.js";
import type { PodRecord } from "./records.js";
import type { ServiceStorage } from "./services.js";
import { recordAt, type StoreTables } from "./tables.js";

/** What is written to, and by whom. */
interface StoreParts {
  readonly tables: StoreTables;
  readonly log: ChangeLog;
  readonly services: ServiceStorage;
  readonly nodes: NodeStorage;
  readonly pods: PodStorage;
}

/** `lit`: nodes that run now. */
export function restoreObjects(
  before: StoreTables,
  parts: StoreParts,
  lit: ReadonlySet<number>,
  now: Micros,
): void {
  restoreNodes(before, parts);
  const back = restorePods(before, parts, lit, now);
  restoreWorkloads(before, parts);
  restoreJobs(before, parts);
  restoreEndpoints(before, parts, back);
}

/** Nodes that an autoscaler has ordered or given back since stay as they are: their machines do. */
function restoreNodes(before: StoreTables, { tables, log, nodes }: StoreParts): void {
  for (const node of tables.nodes) {
    const old = recordAt(before.nodes, node.id, "node");
    if (!node.exists || !old.exists) continue;
    const wasReady = node.ready;
    const isSame =
      node.taints === old.taints &&
      node.unschedulable === old.unschedulable &&
      node.memoryPressure === old.memoryPressure;
    node.ready = old.ready;
    node.taints = old.taints;
    node.unschedulable = old.unschedulable;
    node.memoryPressure = old.memoryPressure;
    if (isSame && wasReady === old.ready) continue;
    nodes.touch(node.id);
    if (!isSame) log.append({ type: "nodeTaints", node: node.id });
    if (wasReady !== old.ready) log.append({ type: "nodeReady", node: node.id, ready: old.ready });
  }
}

/** Returns the new records by the old ones' ids. */
function restorePods(
  before: StoreTables,
  { tables, log, pods }: StoreParts,
  lit: ReadonlySet<number>,
  now: Micros,
): ReadonlyMap<number, number> {
  for (const pod of tables.pods) {
    if (pod.removed) continue;
    const old = before.pods[pod.id];
    if (old === undefined || !isSameLife(pod, old)) pods.remove(pod.id, now);
    else if (pod.node >= 0 && !lit.has(pod.node) && (pod.ready !== old.ready || pod.phase !== old.phase)) {
      pod.ready = old.ready;
      pod.phase = old.phase;
      log.append({ type: "podStatus", pod });
    }
  }
  const back = new Map<number, number>();
  for (const old of before.pods) {
    if (old.removed || tables.pods[old.id]?.removed !== true) continue;
    // What was ending, or had ended, has nothing to come back for.
    if (old.deletingUs >= 0 || isTerminal(old)) continue;
    const pod = pods.make(old, now);
    back.set(old.id, pod.id);
    if (old.node < 0) continue;
    pods.bind(pod.id, old.node, now);
    if (lit.has(old.node) || (!old.ready && old.phase === "Pending")) continue;
    pod.ready = old.ready;
    pod.phase = old.phase;
    log.append({ type: "podStatus", pod });
  }
  return back;
}

/** Nothing happened to it since that its node or its containers can't undo. */
function isSameLife(pod: PodRecord, old: PodRecord): boolean {
  return pod.node === old.node && pod.deletingUs === old.deletingUs && isTerminal(pod) === isTerminal(old);
}

function restoreWorkloads(before: StoreTables, { tables, log }: StoreParts): void {
  for (const replicaSet of tables.replicaSets) {
    const old = before.replicaSets[replicaSet.id];
    // One that was made since is in no Deployment's list any more, and has no pods.
    replicaSet.replicas = old?.replicas ?? 0;
    replicaSet.desiredReplicas = old?.desiredReplicas ?? 0;
    if (old !== undefined) replicaSet.status = old.status;
    log.append({ type: "replicaSet", replicaSet: replicaSet.id });
  }
  for (const deployment of tables.deployments) {
    const { replicas, revision, previousRevision, replicaSets, progress } = recordAt(
      before.deployments,
      deployment.id,
      "Deployment",
    );
    Object.assign(deployment, { replicas, revision, previousRevision, replicaSets, progress });
    log.append({ type: "workload", kind: "Deployment", id: deployment.id });
  }
  for (const statefulSet of tables.statefulSets) {
    const { replicas, revision, status } = recordAt(before.statefulSets, statefulSet.id, "StatefulSet");
    Object.assign(statefulSet, { replicas, revision, status });
    log.append({ type: "workload", kind: "StatefulSet", id: statefulSet.id });
  }
  for (const daemonSet of tables.daemonSets) {
    daemonSet.revision = recordAt(before.daemonSets, daemonSet.id, "DaemonSet").revision;
    log.append({ type: "workload", kind: "DaemonSet", id: daemonSet.id });
  }
}

function restoreJobs(before: StoreTables, { tables, log }: StoreParts): void {
  for (const job of tables.jobs) {
    const { succeeded, failed, finished, suspended, startedUs, doneIndexes } = recordAt(
      before.jobs,
      job.id,
      "Job",
    );
    Object.assign(job, { succeeded, failed, finished, suspended, startedUs });
    job.doneIndexes = new Set(doneIndexes);
    log.append({ type: "workload", kind: "Job", id: job.id });
  }
}

/** `back`: the new pods by the old ones' ids. */
function restoreEndpoints(
  before: StoreTables,
  { tables, services }: StoreParts,
  back: ReadonlyMap<number, number>,
): void {
  for (const { id, endpoints } of tables.services) {
    const old = recordAt(before.services, id, "service").endpoints.map((pod) => back.get(pod) ?? pod);
    const pods = old.filter((pod) => tables.pods[pod]?.removed === false).sort((a, b) => a - b);
    if (pods.join() !== endpoints.join()) services.setEndpoints(id, pods);
  }
}
