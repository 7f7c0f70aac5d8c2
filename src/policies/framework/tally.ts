import type { ReasonCount, SchedulerReason } from "../../base/metrics/pending-reasons.ts";
import { codedReasons, type Rejection } from "./decision.ts";

/** Counts how many nodes rejected a pod and why, without recording which nodes they are. */
export class RejectionTally {
  /** The reasons by their text. A node counts once for each of its reasons. */
  readonly byReason = new Map<string, { readonly reason: SchedulerReason; nodes: number }>();
  /** The plugins that rejected at least one node. */
  readonly plugins = new Set<string>();
  /** The number of nodes with code Unschedulable, where removing pods may help. */
  resolvable = 0;

  /** Tallies a list that has one rejection per node. */
  static of(rejections: readonly Rejection[]): RejectionTally {
    const counts = new Map<Rejection, { nodes: number }>();
    // Consecutive nodes usually share the same rejection object, so count each run with one map lookup.
    for (let from = 0, end = 0; from < rejections.length; from = end) {
      const rejection = rejections[from] as Rejection;
      while (end < rejections.length && rejections[end] === rejection) end++;
      const counted = counts.get(rejection);
      if (counted === undefined) counts.set(rejection, { nodes: end - from });
      else counted.nodes += end - from;
    }
    const tally = new RejectionTally();
    for (const [rejection, { nodes }] of counts) tally.add(rejection, nodes);
    return tally;
  }

  /** Sorted by their text. */
  get reasonCounts(): ReasonCount[] {
    const counts = Array.from(this.byReason.values(), ({ reason, nodes }) => ({ ...reason, nodes }));
    return counts.sort((a, b) => (a.reason < b.reason ? -1 : 1));
  }

  /** Adds a rejection for `nodes` nodes. */
  add(rejection: Rejection, nodes: number): this {
    if (nodes === 0) return this;
    this.plugins.add(rejection.plugin);
    if (rejection.code === "Unschedulable") this.resolvable += nodes;
    for (const reason of codedReasons(rejection)) {
      const counted = this.byReason.get(reason.reason);
      if (counted === undefined) this.byReason.set(reason.reason, { reason, nodes });
      else counted.nodes += nodes;
    }
    return this;
  }
}
