/**
 * Rolls the API objects back to an earlier state, as an etcd restore does. Pods created since then disappear,
 * and deleted pods reappear, whatever the actual state of their containers. Real watchers would relist and
 * find these differences. Here, each difference is emitted as a watch event.
 *
 * A pod that reappears gets a new record and id, because a removed record is never reused. If the pod's node
 * has power, the kubelet starts the pod again. Otherwise the pod keeps its restored status until a controller
 * corrects it.
 */

import type { Micros } from "../../base/units/time.ts";
import { isTerminal } from "../../kube/api/pods.ts";
import type { ChangeLog } from "./changes.ts";
import type { NodeStorage } from "./nodes.ts";
import type { PodStorage } from "./pods.ts";
import type { PodRecord } from "./records.ts";
import type { ServiceStorage } from "./services.ts";
import { recordAt, type StoreTables } from "./tables.ts";

/** The parts of the store that a restore writes to. */
interface StoreParts {
  readonly tables: StoreTables;
  readonly log: ChangeLog;
  readonly services: ServiceStorage;
  readonly nodes: NodeStorage;
  readonly pods: PodStorage;
}

/**
 * Rolls the store back to the objects in `before`. `poweredNodes` are the nodes that currently have power.
 */
export function restoreObjects(
  before: StoreTables,
  parts: StoreParts,
  poweredNodes: ReadonlySet<number>,
  now: Micros,
): void {
  restoreNodes(before, parts);
  const recreated = restorePods(before, parts, poweredNodes, now);
  restoreWorkloads(before, parts);
  restoreJobs(before, parts);
  restoreEndpoints(before, parts, recreated);
}

/**
 * Restores the conditions and taints of the nodes. Nodes that were added or removed after the backup are left
 * unchanged, because the restore does not affect their machines.
 */
function restoreNodes(before: StoreTables, { tables, log, nodes }: StoreParts): void {
  for (const node of tables.nodes) {
    const old = recordAt(before.nodes, node.id, "node");
    if (!node.exists || !old.exists) continue;
    const wasReady = node.ready;
    const isSame =
      node.taints === old.taints &&
      node.unschedulable === old.unschedulable &&
      node.memoryPressure === old.memoryPressure &&
      node.diskPressure === old.diskPressure;
    node.ready = old.ready;
    node.taints = old.taints;
    node.unschedulable = old.unschedulable;
    node.memoryPressure = old.memoryPressure;
    node.diskPressure = old.diskPressure;
    if (isSame && wasReady === old.ready) continue;
    nodes.touch(node.id);
    if (!isSame) log.append({ type: "nodeTaints", node: node.id });
    if (wasReady !== old.ready) log.append({ type: "nodeReady", node: node.id, ready: old.ready });
  }
}

/** Restores the pods. Returns a map from the old id of each recreated pod to its new id. */
function restorePods(
  before: StoreTables,
  { tables, log, pods }: StoreParts,
  poweredNodes: ReadonlySet<number>,
  now: Micros,
): ReadonlyMap<number, number> {
  for (const pod of tables.pods) {
    if (pod.removed) continue;
    const old = before.pods[pod.id];
    if (old === undefined || !canKeepRecord(pod, old)) pods.remove(pod.id, now);
    else if (
      pod.node >= 0 &&
      !poweredNodes.has(pod.node) &&
      (pod.ready !== old.ready || pod.phase !== old.phase)
    ) {
      pod.ready = old.ready;
      pod.phase = old.phase;
      log.append({ type: "podStatus", pod });
    }
  }
  const recreated = new Map<number, number>();
  for (const old of before.pods) {
    if (old.removed || tables.pods[old.id]?.removed !== true) continue;
    // Pods that were terminating or had terminated are not recreated.
    if (old.deletingUs >= 0 || isTerminal(old)) continue;
    const pod = pods.insert(old, now);
    recreated.set(old.id, pod.id);
    if (old.node < 0) continue;
    pods.bind(pod.id, old.node, now);
    if (poweredNodes.has(old.node) || (!old.ready && old.phase === "Pending")) continue;
    pod.ready = old.ready;
    pod.phase = old.phase;
    log.append({ type: "podStatus", pod });
  }
  return recreated;
}

/**
 * Returns whether the pod's binding, deletion and termination are unchanged, so that its record can be kept.
 */
function canKeepRecord(pod: PodRecord, old: PodRecord): boolean {
  return pod.node === old.node && pod.deletingUs === old.deletingUs && isTerminal(pod) === isTerminal(old);
}

function restoreWorkloads(before: StoreTables, { tables, log }: StoreParts): void {
  for (const replicaSet of tables.replicaSets) {
    const old = before.replicaSets[replicaSet.id];
    // A ReplicaSet that was created after the backup is scaled to 0 here, and is dropped from its
    // Deployment's list below.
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
    const old = before.jobs[job.id];
    // A Job that was created after the backup is gone. Its record stays for the results.
    if (old === undefined) job.finished ||= "Failed";
    else {
      const { succeeded, failed, finished, suspended, awaitsAdmission, startedUs } = old;
      Object.assign(job, { succeeded, failed, finished, suspended, awaitsAdmission, startedUs });
      job.doneIndexes = new Set(old.doneIndexes);
    }
    log.append({ type: "workload", kind: "Job", id: job.id });
  }
}

/**
 * Restores the endpoints of the Services. `recreated` maps the old id of each recreated pod to its new id.
 */
function restoreEndpoints(
  before: StoreTables,
  { tables, services }: StoreParts,
  recreated: ReadonlyMap<number, number>,
): void {
  for (const { id, endpoints } of tables.services) {
    const old = recordAt(before.services, id, "service").endpoints.map((pod) => recreated.get(pod) ?? pod);
    const pods = old.filter((pod) => tables.pods[pod]?.removed === false).sort((a, b) => a - b);
    if (pods.join() !== endpoints.join()) services.setEndpoints(id, pods);
  }
}
