import type { ReasonCount, SchedulerReason } from "../../base/metrics/pending-reasons.js";
import { codedReasons, type Rejection } from "./decision.js";

/** Counts how many nodes rejected a pod and why, without recording which nodes they are. */
export class RejectionTally {
  /** The reasons by their text. A node counts once for each of its reasons. */
  readonly byReason = new Map<string, { readonly reason: SchedulerReason; nodes: number }>();
  readonly #byPlugin = new Map<string, number>();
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

  /** The plugins that rejected at least one node. */
  get plugins(): ReadonlySet<string> {
    return new Set(this.#byPlugin.keys());
  }

  /** Sorted by their text, because the fast paths count the nodes in another order. */
  get reasonCounts(): ReasonCount[] {
    const counts = Array.from(this.byReason.values(), ({ reason, nodes }) => ({ ...reason, nodes }));
    return counts.sort((a, b) => (a.reason < b.reason ? -1 : 1));
  }

  /** Adds a rejection for `nodes` nodes. A negative number undoes an earlier addition. */
  add(rejection: Rejection, nodes: number): this {
    addToCount(this.#byPlugin, rejection.plugin, nodes);
    if (rejection.code === "Unschedulable") this.resolvable += nodes;
    for (const reason of codedReasons(rejection)) this.addReason(reason, nodes);
    return this;
  }

  /** Adds a further reason for `nodes` of the nodes that were already added. */
  addReason(reason: SchedulerReason, nodes: number): void {
    if (nodes === 0) return;
    const counted = this.byReason.get(reason.reason);
    if (counted === undefined) this.byReason.set(reason.reason, { reason, nodes });
    else if (counted.nodes + nodes === 0) this.byReason.delete(reason.reason);
    else counted.nodes += nodes;
  }
}

/** Adds to a count, and deletes it if it becomes 0. */
function addToCount(counts: Map<string, number>, key: string, delta: number): void {
  if (delta === 0) return;
  const count = (counts.get(key) ?? 0) + delta;
  if (count === 0) counts.delete(key);
  else counts.set(key, count);
}
