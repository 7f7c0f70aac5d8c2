/** Asks the scheduler, without simulating time, which pods would find no free node after the loss of some nodes. */

import { TAINT_UNREACHABLE } from "../../kube/api/well-known.js";
import type { PodInfo } from "../../policies/framework/pod-info.js";
import type { PodRecord } from "../store/records.js";
import type { ClusterStore } from "../store/store.js";
import type { SchedulerView } from "./scheduler-view.js";

const UNREACHABLE = { key: TAINT_UNREACHABLE, value: "", effect: "NoSchedule" } as const;

/**
 * Places the replacements of `pods` in this order. Returns those that stay Pending, and the pods that the others would
 * preempt. The placement is restored afterwards, but not the state of the plugins, so the run must not continue.
 */
export function rehearseLoss(
  view: SchedulerView,
  store: ClusterStore,
  nodes: readonly number[],
  pods: readonly PodRecord[],
): PodRecord[] {
  const { cache } = view;
  const undo: (() => void)[] = [];
  const add = (pod: PodInfo, node: number): void => {
    cache.addPod(pod, node);
    undo.push(() => cache.removePod(pod, node));
  };
  const remove = (pod: PodInfo, node: number): void => {
    cache.removePod(pod, node);
    undo.push(() => cache.addPod(pod, node));
  };
  for (const node of nodes.filter((id) => cache.nodePosition(id) >= 0)) {
    cache.updateNode(view.compileNode(node, [UNREACHABLE]));
    undo.push(() => cache.updateNode(view.compileNode(node)));
  }
  const lost = pods.flatMap((pod, index) => {
    const info = view.placedPod(pod);
    if (info === undefined) return [];
    remove(info, pod.node);
    // The old pod stays Terminating, and its anti-affinity still applies.
    add({ ...info, id: store.pods.length + index, name: `${info.name}-lost`, terminating: true }, pod.node);
    return info;
  });
  const harmed: PodInfo[] = [];
  for (const pod of lost) {
    const decision = view.framework(pod).schedule(pod);
    if (decision.kind === "scheduled") add(pod, decision.node);
    else if (decision.preemption?.kind !== "nominated") harmed.push(pod);
    else {
      const { victims, node } = decision.preemption;
      for (const victim of victims) remove(victim, node);
      add(pod, node);
      harmed.push(...victims);
    }
  }
  for (const step of undo.reverse()) step();
  return harmed.flatMap(({ id }) => store.pods[id] ?? []);
}
