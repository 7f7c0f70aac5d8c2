import type { PluginFactory, QueuedPod } from "../framework/plugin.ts";

/** PrioritySort orders pods by descending priority, and then by how long they have waited. */
export const prioritySort: PluginFactory = {
  name: "PrioritySort",
  description: "Orders the queue by priority, and then by waiting time.",
  origin: "kubernetes",
  create: () => ({ name: "PrioritySort", dependsOn: "facts", queueSort: comparePriority }),
};

/**
 * Returns a negative number if `a` goes first. Pods that were queued in the same microsecond keep their order
 * of arrival.
 */
export function comparePriority(a: QueuedPod, b: QueuedPod): number {
  return (
    b.pod.shape.priority - a.pod.shape.priority || a.timestampUs - b.timestampUs || a.sequence - b.sequence
  );
}
