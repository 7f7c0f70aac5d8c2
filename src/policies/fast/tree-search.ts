/**
 * Searches of the k-d tree of node usage ({@link UsageTree}). Each search tests the bounding boxes from the
 * root down and skips the boxes that cannot matter, so it visits a few leaves instead of all cluster nodes.
 * The search for the best score is a depth-first branch-and-bound search.
 */
import { withLength } from "../../base/units/columns.js";
import type { FixedPointScorer } from "./fixed-point-scorer.js";
import { Branch, BranchId, Entry, Leaf, Score } from "./layout.js";
import type { UsageTree } from "./usage-tree.js";
import type { NodeSet, Winners } from "./winners.js";

/**
 * A reused buffer for the cluster nodes in the current leaf of the k-d tree. It holds each node's entry
 * offset and score.
 */
const SCORED = new Int32Array(2 * Leaf.Nodes);
/**
 * A reused stack of the k-d tree's boxes that are still to be visited, each with the upper bound on its
 * scores. It holds at most one box per level of the tree.
 */
const PENDING = new Int32Array(128);

/**
 * Returns an upper bound on the CPU and memory scores of the cluster nodes in the k-d tree, or -Infinity if
 * the pod fits on none of them.
 */
export function upperBoundOf(tree: UsageTree, scorer: FixedPointScorer): number {
  scorer.useCapacity(tree.capacity);
  const bound = scorer.upperBound(tree.branches, BranchId.Root);
  return bound === Score.NoFit ? Number.NEGATIVE_INFINITY : bound;
}

/**
 * Searches the k-d tree for the cluster nodes that have enough free capacity and may have the best total
 * score, and passes them to `winners`. `baseScore` is an integer: the score that all these nodes get from the
 * plugins that ignore resources.
 */
export function searchTree(
  tree: UsageTree,
  scorer: FixedPointScorer,
  baseScore: number,
  winners: Winners,
): void {
  scorer.useCapacity(tree.capacity);
  let minScore = winners.minScoreFor(baseScore);
  let stack = PENDING;
  let at: number = BranchId.Root;
  let bound = scorer.upperBound(tree.branches, at);
  for (let pending = 0; ; ) {
    while (bound < minScore) {
      if (pending === 0) return;
      bound = stack[--pending] as number;
      at = stack[--pending] as number;
    }
    let child = tree.firstChild(at);
    if (child === BranchId.None) {
      child = searchLeaf(tree, scorer, baseScore, winners, at, bound);
      minScore = winners.minScoreFor(baseScore);
      bound = Score.NoFit;
      if (child === BranchId.None) continue;
    }
    tree.steps++;
    const first = scorer.upperBound(tree.branches, child);
    const second = scorer.upperBound(tree.branches, child + Branch.Size);
    // Descend into the better child first, so that the other can often be skipped. `isSecond` is all ones if
    // the second child has the higher bound, and selects the child without a branch, which would be
    // mispredicted half of the time. The other child stays on the stack only if its bound reaches `minScore`.
    const isSecond = (first - second) >> 31;
    const lead = (second - first) & isSecond;
    at = child + (Branch.Size & isSecond);
    bound = first + lead;
    if (pending === stack.length) stack = withLength(stack, 2 * pending);
    stack[pending] = child + (Branch.Size & ~isSecond);
    stack[pending + 1] = second - lead;
    pending += 2 & ~((second - lead - minScore) >> 31);
  }
}

/**
 * Searches one leaf of the k-d tree of node usage. `bound` is an upper bound on the scores in the leaf. If
 * the leaf is large and its cluster nodes may differ in score, this splits the leaf and returns its first
 * child. Otherwise it passes the leaf's best cluster nodes to `winners` and returns `BranchId.None`.
 */
function searchLeaf(
  tree: UsageTree,
  scorer: FixedPointScorer,
  baseScore: number,
  winners: Winners,
  leaf: number,
  bound: number,
): number {
  let from = tree.block(leaf);
  let left = tree.count(leaf);
  const lowerBound = scorer.lowerBound(tree.branches, leaf);
  if (lowerBound === bound) {
    winners.offerAll(tree.entries, from, left, baseScore + bound);
    return BranchId.None;
  }
  const child = tree.expand(leaf, Leaf.Nodes);
  if (child !== BranchId.None) return child;
  // The loop repeats only for a large leaf whose cluster nodes all have the same usage, because such a leaf
  // cannot be split.
  for (; left > 0; left -= Leaf.Nodes, from += Leaf.Nodes * Entry.Size) {
    const count = left < Leaf.Nodes ? left : Leaf.Nodes;
    const needed = winners.minScoreFor(baseScore);
    const listed =
      lowerBound < 0
        ? scorer.listFitting(tree.entries, from, count, SCORED)
        : scorer.listCandidates(tree.entries, from, count, needed, SCORED);
    if (listed === 0) continue;
    const end = scorer.scoreEach(tree.entries, listed, needed, SCORED);
    winners.offerEach(tree.entries, SCORED, end, baseScore);
  }
  return BranchId.None;
}

/**
 * Counts the cluster nodes in one box of the k-d tree that have enough free capacity for the pod. A leaf with
 * more than `maxLeafNodes` cluster nodes is split, unless its bounding box shows that all or none of them
 * fit.
 */
export function countFitting(
  tree: UsageTree,
  scorer: FixedPointScorer,
  maxLeafNodes: number,
  at: number = BranchId.Root,
): number {
  scorer.useCapacity(tree.capacity);
  const count = tree.count(at);
  if (scorer.headroom(tree.branches, at) < 0) return 0;
  if (scorer.headroom(tree.branches, at + Branch.High) > 0) return count;
  const child = tree.expand(at, maxLeafNodes);
  if (child !== BranchId.None)
    return (
      countFitting(tree, scorer, maxLeafNodes, child) +
      countFitting(tree, scorer, maxLeafNodes, child + Branch.Size)
    );
  const { entries } = tree;
  let fitting = 0;
  for (let i = 0, entry = tree.block(at); i < count; i++, entry += Entry.Size) {
    const headroom = scorer.headroom(entries, entry);
    fitting += headroom === 0 ? +scorer.fits(entries[entry + Entry.Node] as number) : 1 + (headroom >> 31);
  }
  return fitting;
}

/**
 * Calls `visit` for the cluster nodes in one box of the k-d tree that have enough free capacity, until
 * `visit` returns true. Returns true if any call did.
 */
export function someFitting(
  tree: UsageTree,
  scorer: FixedPointScorer,
  visit: (node: number) => boolean,
  at: number = BranchId.Root,
): boolean {
  scorer.useCapacity(tree.capacity);
  if (scorer.headroom(tree.branches, at) < 0) return false;
  const child =
    scorer.headroom(tree.branches, at + Branch.High) > 0 ? tree.firstChild(at) : tree.expand(at, Leaf.Nodes);
  if (child !== BranchId.None)
    return someFitting(tree, scorer, visit, child) || someFitting(tree, scorer, visit, child + Branch.Size);
  const { entries } = tree;
  for (let left = tree.count(at), entry = tree.block(at); left > 0; left--, entry += Entry.Size) {
    const headroom = scorer.headroom(entries, entry);
    const node = entries[entry + Entry.Node] as number;
    if (headroom >= 0 && (headroom > 0 || scorer.fits(node)) && visit(node)) return true;
  }
  return false;
}

/** Returns a cluster node from this box of the k-d tree that is not in `excluded`, or -1 if there is none. */
export function anyNode(tree: UsageTree, excluded: NodeSet | undefined, at: number = BranchId.Root): number {
  const count = tree.count(at);
  const child = tree.firstChild(at);
  if (count > 0 && child !== BranchId.None) {
    const node = anyNode(tree, excluded, child);
    return node < 0 ? anyNode(tree, excluded, child + Branch.Size) : node;
  }
  for (let i = 0; i < count; i++) {
    const node = tree.entries[tree.block(at) + i * Entry.Size + Entry.Node] as number;
    if (excluded?.has(node) !== true) return node;
  }
  return -1;
}
