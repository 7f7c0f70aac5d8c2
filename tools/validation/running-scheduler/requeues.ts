/**
 * Checks that the queueing hints of the simulated plugins requeue the same unschedulable pods as the real
 * kube-scheduler did after each recorded change.
 */

import type { Node } from "../../../src/kube/api/nodes.ts";
import type { KubernetesObject } from "../../../src/kube/api/objects.ts";
import type { Pod } from "../../../src/kube/api/pods.ts";
import { type PlacementCluster, podKey } from "../../../src/placement/cluster.ts";
import type { EventNode, QueueEvent } from "../../../src/policies/framework/cluster-events.ts";
import { compileNode } from "../../../src/policies/framework/node.ts";
import { isTaintEvent } from "../../../src/policies/framework/node-taints.ts";
import type { PodInfo } from "../../../src/policies/framework/pod-info.ts";
import type { Differences } from "../decisions/differences.ts";
import type { RecordedEvent } from "./recording.ts";

/** Maps kube-scheduler's names of node update events to the simulator's. */
const NODE_UPDATES = {
  NodeUpdateNodeAllocatable: "NodeAllocatableUpdate",
  NodeUpdateNodeLabel: "NodeLabelUpdate",
  NodeUpdateNodeTaint: "NodeTaintUpdate",
} as const;

/**
 * Compares which waiting pods are requeued by a change to one object. The change can produce several cluster
 * events, and for each pod they are compared up to the first that requeued it in the recording. An event that
 * the recording does not list for a pod counts as not requeuing it.
 */
export function compareRequeues(
  cluster: PlacementCluster,
  before: KubernetesObject | undefined,
  after: KubernetesObject | undefined,
  waiting: RecordedEvent["waiting"],
  differences: Differences,
): void {
  const happened = eventsOf(cluster, before, after);
  for (const [key, { refusedBy, events }] of Object.entries(waiting)) {
    const pod = cluster.find(key)?.info;
    // Skip pods with a nominated node, because their requeueing also depends on the preemption in progress.
    if (pod === undefined || pod.nominatedNode >= 0) continue;
    for (const [label, event] of happened) {
      const ours = cluster.framework(pod)?.mayRequeue(pod, refusedBy, event);
      differences.same(
        `${label} requeues ${key}, rejected by ${refusedBy.join(" ")}`,
        ours,
        events[label] ?? false,
      );
      if (events[label] === true) break;
    }
  }
}

function eventsOf(
  cluster: PlacementCluster,
  before: KubernetesObject | undefined,
  after: KubernetesObject | undefined,
): readonly (readonly [label: string, event: QueueEvent])[] {
  const object = after ?? before;
  if (object?.kind === "Node") {
    const old = before?.kind === "Node" ? eventNode(cluster, before) : undefined;
    const node = after?.kind === "Node" ? eventNode(cluster, after) : undefined;
    if (node === undefined)
      return old === undefined ? [] : [["NodeDelete", { kind: "NodeDelete", before: old }]];
    if (old === undefined) return [["NodeAdd", { kind: "NodeAdd", node }]];
    return Object.entries(NODE_UPDATES)
      .filter(([, kind]) => hasChanged(kind, old, node))
      .map(([label, kind]) => [label, { kind, before: old, node }]);
  }
  if (object?.kind !== "Pod") return [];
  if (after === undefined) {
    const { info, node } = cluster.pod(podKey(object));
    return node === undefined ? [] : [["AssignedPodDelete", { kind: "AssignedPodDelete", pod: info }]];
  }
  const pod = infoOf(cluster, object);
  if (before === undefined) return [["AssignedPodAdd", { kind: "AssignedPodAdd", pod }]];
  const startedTerminating = pod.terminating && before.metadata.deletionTimestamp === undefined;
  return startedTerminating ? [["AssignedPodUpdate", { kind: "AssignedPodUpdate", pod }]] : [];
}

function hasChanged(
  kind: (typeof NODE_UPDATES)[keyof typeof NODE_UPDATES],
  a: EventNode,
  b: EventNode,
): boolean {
  if (kind === "NodeTaintUpdate") return isTaintEvent(a.info, b.info);
  const facts = ({ info, podsMax, allocatable }: EventNode): unknown =>
    kind === "NodeLabelUpdate" ? info.labels : [podsMax, allocatable];
  return JSON.stringify(facts(a)) !== JSON.stringify(facts(b));
}

function eventNode(
  cluster: PlacementCluster,
  { metadata, taints, unschedulable, allocatable, images }: Node,
): EventNode {
  const { name, labels } = metadata;
  return compileNode(
    { name, labels, taints, unschedulable, allocatable, images },
    0,
    cluster.cache.resources,
  );
}

/** Replaces the pod in the cluster with its new state. */
function infoOf(cluster: PlacementCluster, pod: Pod): PodInfo {
  const key = podKey(pod);
  if (cluster.find(key) !== undefined) cluster.removePod(key);
  return cluster.addPod(pod).info;
}
