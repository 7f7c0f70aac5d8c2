import type { Rejection } from "./types.js";

/** How many nodes refuse a pod, and why, without which ones they are. */
export class RejectionTally {
  /** A node counts once for each of its reasons. */
  readonly byReason = new Map<string, number>();
  readonly #byPlugin = new Map<string, number>();
  /** Nodes where it may help if pods leave: their code is Unschedulable. */
  resolvable = 0;

  /** One for each node. */
  static of(rejections: readonly Rejection[]): RejectionTally {
    const counts = new Map<Rejection, { nodes: number }>();
    // Equal ones come in runs.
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

  /** Those that refuse a node. */
  get plugins(): ReadonlySet<string> {
    return new Set(this.#byPlugin.keys());
  }

  /** `nodes` below 0: takes back what was added. */
  add({ plugin, code, reasons }: Rejection, nodes: number): this {
    countIn(this.#byPlugin, plugin, nodes);
    if (code === "Unschedulable") this.resolvable += nodes;
    for (const reason of reasons) this.addReason(reason, nodes);
    return this;
  }

  /** So many of the nodes that were added have this reason, too. */
  addReason(reason: string, nodes: number): void {
    countIn(this.byReason, reason, nodes);
  }
}

/** No count is 0. */
function countIn(counts: Map<string, number>, key: string, by: number): void {
  if (by === 0) return;
  const count = (counts.get(key) ?? 0) + by;
  if (count === 0) counts.delete(key);
  else counts.set(key, count);
}
