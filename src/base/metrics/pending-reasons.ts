/** Why the scheduler found no node for a pod: the data from which it writes its FailedScheduling message. */
export interface PendingReasons {
  /** Why the filter plugins rejected the nodes. A node counts once for each of its reasons. */
  readonly filters: readonly ReasonCount[];
  /** Why the nodes still reject the pod in preemption's dry run. Empty if there was no dry run. */
  readonly preemption: readonly ReasonCount[];
}

export interface ReasonCount {
  readonly nodes: number;
  /** One status reason of a plugin, such as `Insufficient cpu`. */
  readonly reason: string;
}

export const NO_REASONS: PendingReasons = { filters: [], preemption: [] };

/** Wraps a reason that concerns the pod itself rather than any node, so its node count is 0. */
export function podLevelReason(reason: string): PendingReasons {
  return { filters: [{ nodes: 0, reason }], preemption: [] };
}

/** A replacer for `JSON.stringify` that omits `reasons`. JSON output has the scheduler's message instead. */
export function omitReasons(key: string, value: unknown): unknown {
  return key === "reasons" ? undefined : value;
}

/**
 * Returns the reasons in a FailedScheduling message without their node counts, which differ between attempts and
 * between pods that are Pending for the same reasons.
 */
export function pendingReasonText(filterMessage: string): string {
  return filterMessage
    .replace(/^\d+\/\d+ nodes are available: /, "")
    .replace(/(^|, )\d+ /g, "$1")
    .replace(/\.$/, "");
}

/**
 * Like {@link pendingReasonText}, but the reasons are sorted and separated by semicolons. The scheduler orders them
 * by their node counts, so the same reasons come in many orders.
 */
export function pendingReasonSet(filterMessage: string): string {
  const counted = /^\d+\/\d+ nodes are available: (\d.*)$/.exec(filterMessage)?.[1];
  if (counted === undefined) return pendingReasonText(filterMessage);
  return counted
    .split(/, (?=\d+ )/)
    .map(pendingReasonText)
    .sort()
    .join("; ");
}
