/** PodTopologySpread's queueing hints (podtopologyspread/plugin.go, isSchedulableAfterPodChange and ...NodeChange). */

import type { QueueEvent } from "../framework/cluster-events.ts";
import { sameTaints } from "../framework/node-taints.ts";
import type { PodInfo } from "../framework/pod-info.ts";
import type { NodeInfo } from "../framework/view.ts";
import { type CountedConstraint, hasAllLabels } from "./spread-constraints.ts";

/**
 * Returns true if the event may make the pod schedulable after one of these DoNotSchedule constraints
 * rejected it.
 */
export function mayRebalance(hard: readonly CountedConstraint[], pod: PodInfo, event: QueueEvent): boolean {
  switch (event.kind) {
    case "AssignedPodAdd":
    case "AssignedPodDelete": {
      const { namespace, labels } = event.pod.shape;
      return namespace === pod.shape.namespace && hard.some(({ matches }) => matches(labels));
    }
    case "NodeAdd":
      return hasAllLabels(hard, event.node.info);
    case "NodeDelete":
      return hasAllLabels(hard, event.before.info);
    case "NodeLabelUpdate":
    case "NodeTaintUpdate":
      return mayMatter(hard, event.before.info, event.node.info);
    default:
      return false;
  }
}

function mayMatter(hard: readonly CountedConstraint[], before: NodeInfo, now: NodeInfo): boolean {
  const has = hasAllLabels(hard, now);
  if (has !== hasAllLabels(hard, before)) return true;
  if (!has) return false;
  return (
    hard.some(({ topologyKey }) => before.labels[topologyKey] !== now.labels[topologyKey]) ||
    !sameTaints(before.taints, now.taints)
  );
}
