/** The dominant resource share of fair sharing (pkg/cache/scheduler/fair_sharing.go). */
import type { Pairs, QuotaNode } from "./quota-tree.ts";

export interface Share {
  /** The largest part that the node borrows of any resource that its parent can lend, in thousandths. */
  readonly ratio: number;
  /** The ratio divided by the node's weight. It is Infinity for a borrower of weight 0. */
  readonly weighted: number;
  readonly isBorrowing: boolean;
}

export function shareOf(node: QuotaNode, pairs: Pairs): Share {
  let ratio = 0;
  let isBorrowing = false;
  for (const ids of node.parent === undefined ? [] : pairs.byResource.values()) {
    let borrowed = 0;
    let lendable = 0;
    for (const id of ids) {
      const { usage, subtree, parent } = node.quota(id);
      borrowed += Math.max(0, usage - subtree);
      lendable += parent?.capacity ?? 0;
    }
    isBorrowing ||= borrowed > 0;
    if (lendable > 0) ratio = Math.max(ratio, (borrowed * 1000) / lendable);
  }
  return { ratio, weighted: ratio === 0 ? 0 : ratio / node.weight, isBorrowing };
}

/** The result is negative if `a` is the lower share. Borrowers of weight 0 are compared by their ratios. */
export function compareShares(a: Share, b: Share): number {
  if (a.weighted !== b.weighted) return a.weighted - b.weighted;
  return a.weighted === Number.POSITIVE_INFINITY ? a.ratio - b.ratio : 0;
}
