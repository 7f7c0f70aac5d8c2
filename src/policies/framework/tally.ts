import type { Rejection } from "./types.js";

/** How many nodes refuse a pod, and why, without which ones they are. */
export class RejectionTally {
  /** A node counts once for each of its reasons. */
  readonly byReason = new Map<string, number>();
  readonly plugins = new Set<string>();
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

  add({ plugin, code, reasons }: Rejection, nodes: number): this {
    if (nodes === 0) return this;
    this.plugins.add(plugin);
    if (code === "Unschedulable") this.resolvable += nodes;
    for (const reason of reasons) this.addReason(reason, nodes);
    return this;
  }

  /** So many of the nodes that were added have this reason, too. */
  addReason(reason: string, nodes: number): void {
    if (nodes > 0) this.byReason.set(reason, (this.byReason.get(reason) ?? 0) + nodes);
  }
}
