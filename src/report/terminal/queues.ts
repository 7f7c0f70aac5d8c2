/** Formats what Kueue does with the Jobs of a snapshot, for `schedule` and `explain`. */

import { counted, listLines } from "../../base/text-table.ts";
import type { QueuedWorkload } from "../../placement/queues.ts";

export function admittedBlocks(workloads: readonly QueuedWorkload[]): string[][] {
  const admitted = workloads.filter(({ outcome }) => outcome === "admitted");
  if (admitted.length === 0) return [];
  const rows = admitted.map((one) => [nameOf(one), one.clusterQueue ?? "", one.flavors.join(", ")]);
  return [listLines([["ADMITTED BY KUEUE", "CLUSTERQUEUE", "FLAVORS"], ...rows])];
}

/** Returns one block of lines for each group of Workloads that wait for the same reason. */
export function waitingBlocks(workloads: readonly QueuedWorkload[]): string[][] {
  const waiting = workloads.filter(({ outcome }) => outcome === "waiting");
  const reasonOf = ({ message, causes }: QueuedWorkload): string =>
    [`Waiting for admission by Kueue: ${message}`, ...causes.map((cause) => `  ${cause}.`)].join("\n");
  return Array.from(Map.groupBy(waiting, reasonOf), ([reason, group]) => [
    reason,
    ...group.map((one) => `  ${nameOf(one)}`),
  ]);
}

export function queueSummary(workloads: readonly QueuedWorkload[]): string[] {
  if (workloads.length === 0) return [];
  const waiting = workloads.filter(({ outcome }) => outcome === "waiting").length;
  const preempted = workloads.filter(({ preemptedBy }) => preemptedBy !== undefined).length;
  const parts = `${workloads.length - waiting} admitted, ${waiting} waiting${preempted > 0 ? ` (${preempted} preempted)` : ""}`;
  return [`${counted(workloads.length, "Kueue workload")}: ${parts}`];
}

function nameOf({ kind, namespace, name, preemptedBy }: QueuedWorkload): string {
  return `${kind} ${namespace}/${name}${preemptedBy === undefined ? "" : ` (preempted by ${preemptedBy})`}`;
}
