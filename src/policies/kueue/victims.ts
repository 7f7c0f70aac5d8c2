/** The parts that classical and fair preemption share: the choice and order of candidates, and their trial removal. */
import { present } from "../../base/assert.ts";
import type { QuotaNode } from "./quota-tree.ts";
import type { Queue, Victim, VictimSearch, Workload } from "./types.ts";

/**
 * Orders Workloads for preemption: those already evicted, then by lower priority, later admission and lower
 * UID (CandidatesOrdering).
 */
export function compareVictims(a: Workload, b: Workload): number {
  return (
    Number(b.isEvicted) - Number(a.isEvicted) ||
    a.demand.priority - b.demand.priority ||
    (b.admission?.atSeconds ?? 0) - (a.admission?.atSeconds ?? 0) ||
    compareUids(a, b)
  );
}

export function compareUids(a: Workload, b: Workload): number {
  return a.uid < b.uid ? -1 : a.uid > b.uid ? 1 : 0;
}

/**
 * Yields the queue's Workloads that use a contested pair and that the preemptor's policy allows, in victim
 * order. It leaves out those with a priority above `priorityMax`.
 */
export function* candidatesIn(
  queue: Queue,
  search: VictimSearch,
  priorityMax = Number.POSITIVE_INFINITY,
): Generator<Workload, undefined> {
  const { spec } = search.queue;
  const policy = queue === search.queue ? spec.withinClusterQueue : spec.reclaimWithinCohort;
  if (policy === "Never") return;
  const { demand, queuedUs } = search.workload;
  const highest =
    policy === "Any"
      ? priorityMax
      : Math.min(priorityMax, demand.priority - (policy === "LowerPriority" ? 1 : 0));
  for (const other of queue.admitted) {
    const { priority } = other.demand;
    // After the evicted Workloads, the list is in order of priority.
    if (priority > highest && !other.isEvicted) return;
    const isTooOld =
      policy === "LowerOrNewerEqualPriority" && priority === demand.priority && other.queuedUs <= queuedUs;
    if (priority <= highest && !isTooOld && search.contested.some((pair) => other.admission?.usage.has(pair)))
      yield other;
  }
}

export function nodeOf({ queue }: Workload): QuotaNode {
  return present(queue, "an admitted Workload has a ClusterQueue").node;
}

/** Adds an admitted Workload's usage to the tree, or removes it. */
export function charge(workload: Workload, sign: 1 | -1): void {
  nodeOf(workload).addUsage(present(workload.admission, "the Workload holds quota").usage, sign);
}

/** Evaluates `read` as if the Workloads held no quota. */
export function without<Result>(workloads: readonly Workload[], read: () => Result): Result {
  for (const workload of workloads) charge(workload, -1);
  const result = read();
  for (const workload of workloads) charge(workload, 1);
  return result;
}

/**
 * Removes the candidates' usage one by one until the preemptor fits, and then spares those that are not needed
 * after all (fillBackWorkloads). Returns no victims if it never fits. `candidates` is read lazily, so it sees
 * each removal. All usage is restored at the end.
 */
export function fewestVictims(candidates: Iterable<Victim>, fits: () => boolean): Victim[] {
  const removed: Victim[] = [];
  let isEnough = false;
  for (const candidate of candidates) {
    charge(candidate.workload, -1);
    removed.push(candidate);
    isEnough = fits();
    if (isEnough) break;
  }
  const isNeeded = ({ workload }: Victim, index: number): boolean => {
    if (index === 0) return true;
    charge(workload, 1);
    if (fits()) return false;
    charge(workload, -1);
    return true;
  };
  const victims = isEnough ? removed.reverse().filter(isNeeded) : removed;
  for (const { workload } of victims) charge(workload, 1);
  return isEnough ? victims : [];
}
