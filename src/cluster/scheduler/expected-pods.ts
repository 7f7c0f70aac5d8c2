/**
 * Schedules the other pods around those of an exact placement that are still to come.
 *
 * A listed pod starts on its node whatever runs there, so another pod that comes earlier must leave it both its capacity and
 * its required rules. A nomination reserves the capacity. It cannot keep a rule, because the scheduler counts a nominated pod
 * only on its own node, and skips the filter while no bound pod has an anti-affinity. For the length of one attempt, each
 * listed pod that shares a rule with the incoming pod is therefore in the cache, without its requests.
 *
 * For example, `pay` is apart from `guest`, and is listed on all three nodes. A pod of `guest` that is created first stays
 * Pending, as it did in the sample from which the list was made.
 */

import type { Decision } from "../../policies/framework/decision.ts";
import type { PodInfo, PodShape } from "../../policies/framework/pod-info.ts";
import { separatingKeys } from "../../policies/framework/separation.ts";
import type { ClusterCore } from "../core.ts";
import type { ExactPlacement } from "../store/exact-placement.ts";
import type { PodRecord } from "../store/records.ts";
import type { ShapesByTemplate } from "./pod-shapes.ts";
import type { SchedulerView } from "./scheduler-view.ts";
import type { WaitingPod } from "./scheduling-queue.ts";

interface ExpectedPod extends Pick<PodRecord, "namespace" | "template"> {
  readonly node: number;
}

/** Runs one attempt, and leaves the cache and the nominations as they were. */
export function scheduleAroundExpected(
  { pod, record }: WaitingPod,
  exact: ExactPlacement,
  { store, sim }: ClusterCore,
  view: Pick<SchedulerView, "cache" | "nominator" | "queue" | "framework">,
  shapes: ShapesByTemplate,
): Decision {
  const { cache, nominator, queue } = view;
  const uncreated = [...store.deployments, ...store.statefulSets].flatMap(
    ({ workload, replicas, namespace, template }) =>
      exact.untakenNodes(workload, replicas, sim.now).map((node) => ({ namespace, template, node })),
  );
  const queued = exact.takenNodes().flatMap(([id, node]): ExpectedPod | [] => {
    const { namespace, template } = store.pod(id);
    return id === record.id || queue.find(id) === undefined ? [] : { namespace, template, node };
  });
  let nextId = store.pods.length;
  const standIn = (shape: PodShape): PodInfo => ({ ...pod, id: nextId++, shape, nominatedNode: -1 });

  // A queued pod has its own nomination, and the pod of a DaemonSet has no other node to choose.
  const placeholders = (record.onlyNode >= 0 ? [] : uncreated).map(({ namespace, template, node }) => ({
    info: standIn(shapes.placeholder(namespace, template)),
    node,
  }));
  const markers = [...uncreated, ...queued].flatMap(({ namespace, template, node }) => {
    const shape = shapes.marker(namespace, template);
    const isRelevant =
      cache.nodePosition(node) >= 0 &&
      (separatingKeys(pod.shape, shape, cache).length > 0 || countsInRequiredSpread(shape, pod.shape));
    return isRelevant ? { info: standIn(shape), node } : [];
  });

  for (const { info, node } of placeholders) nominator.nominate(info, node);
  for (const { info, node } of markers) cache.addPod(info, node);
  const decision = view.framework(pod).schedule(pod);
  for (const { info, node } of markers) cache.removePod(info, node);
  for (const { info } of placeholders) nominator.denominate(info);
  return decision;
}

function countsInRequiredSpread({ namespace, labels }: PodShape, incoming: PodShape): boolean {
  return (
    namespace === incoming.namespace &&
    incoming.spreadConstraints.some(
      ({ whenUnsatisfiable, matches }) => whenUnsatisfiable === "DoNotSchedule" && matches(labels),
    )
  );
}
