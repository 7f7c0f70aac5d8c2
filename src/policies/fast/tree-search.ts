/** What is asked of a {@link UsageTree}, by a look at a few boxes instead of all nodes. */
import { withLength } from "../../base/units/columns.js";
import { At, Branch, Entry, Leaf, Score } from "./layout.js";
import type { ShareJudge } from "./share-judge.js";
import type { UsageTree } from "./usage-tree.js";
import type { NodeSet, Winners } from "./winners.js";

/** Of the leaf that is looked at. */
const SCORED = new Int32Array(2 * Leaf.Nodes);
/** Branches that wait, each with its bound: one a level at most. */
const WAITING = new Int32Array(128);

/** No node of the tree scores more; -Infinity where none fits. */
export function mostOf(tree: UsageTree, judge: ShareJudge): number {
  judge.on(tree.capacity);
  const most = judge.most(tree.branches, At.Root);
  return most === Score.NoRoom ? Number.NEGATIVE_INFINITY : most;
}

/** Offers the fitting nodes that may win. `own`: what they are worth without their resources, a whole number. */
export function searchTree(tree: UsageTree, judge: ShareJudge, own: number, winners: Winners): void {
  judge.on(tree.capacity);
  let least = winners.leastScore(own);
  let stack = WAITING;
  let at: number = At.Root;
  let most = judge.most(tree.branches, at);
  for (let waiting = 0; ; ) {
    while (most < least) {
      if (waiting === 0) return;
      most = stack[--waiting] as number;
      at = stack[--waiting] as number;
    }
    let below = tree.below(at);
    if (below === At.None) {
      below = searchLeaf(tree, judge, own, winners, at, most);
      least = winners.leastScore(own);
      most = Score.NoRoom;
      if (below === At.None) continue;
    }
    tree.steps++;
    const first = judge.most(tree.branches, below);
    const second = judge.most(tree.branches, below + Branch.Size);
    // The better one first: then the other one often has nothing to offer. By signs, for a guess would be wrong half of the time.
    const isSecond = (first - second) >> 31;
    const lead = (second - first) & isSecond;
    at = below + (Branch.Size & isSecond);
    most = first + lead;
    if (waiting === stack.length) stack = withLength(stack, 2 * waiting);
    stack[waiting] = below + (Branch.Size & ~isSecond);
    stack[waiting + 1] = second - lead;
    waiting += 2 & ~((second - lead - least) >> 31);
  }
}

/** Offers the nodes of a leaf, none of which scores above `most`, or halves it and returns the first half. */
function searchLeaf(
  tree: UsageTree,
  judge: ShareJudge,
  own: number,
  winners: Winners,
  leaf: number,
  most: number,
): number {
  let from = tree.block(leaf);
  let left = tree.count(leaf);
  const least = judge.least(tree.branches, leaf);
  if (least === most) {
    winners.offerAll(tree.entries, from, left, own + most);
    return At.None;
  }
  const below = tree.open(leaf, Leaf.Nodes);
  if (below !== At.None) return below;
  // Only nodes that are alike are more than fit into one turn.
  for (; left > 0; left -= Leaf.Nodes, from += Leaf.Nodes * Entry.Size) {
    const count = left < Leaf.Nodes ? left : Leaf.Nodes;
    const needed = winners.leastScore(own);
    const listed =
      least < 0
        ? judge.listFitting(tree.entries, from, count, SCORED)
        : judge.listHopeful(tree.entries, from, count, needed, SCORED);
    if (listed === 0) continue;
    const end = judge.scoreEach(tree.entries, listed, needed, SCORED);
    winners.offerEach(tree.entries, SCORED, end, own);
  }
  return At.None;
}

/** How many nodes of a branch have room for the pod. Leaves with more than `most` nodes are halved where only some have. */
export function countFitting(tree: UsageTree, judge: ShareJudge, most: number, at: number = At.Root): number {
  judge.on(tree.capacity);
  const count = tree.count(at);
  if (judge.room(tree.branches, at) < 0) return 0;
  if (judge.room(tree.branches, at + Branch.High) > 0) return count;
  const below = tree.open(at, most);
  if (below !== At.None)
    return countFitting(tree, judge, most, below) + countFitting(tree, judge, most, below + Branch.Size);
  const { entries } = tree;
  let fitting = 0;
  for (let i = 0, entry = tree.block(at); i < count; i++, entry += Entry.Size) {
    const room = judge.room(entries, entry);
    fitting += room === 0 ? +judge.fits(entries[entry + Entry.Node] as number) : 1 + (room >> 31);
  }
  return fitting;
}

/** Shows the nodes of a branch that have room for the pod until `visit` says true, and says whether it did. */
export function someFitting(
  tree: UsageTree,
  judge: ShareJudge,
  visit: (node: number) => boolean,
  at: number = At.Root,
): boolean {
  judge.on(tree.capacity);
  if (judge.room(tree.branches, at) < 0) return false;
  const below = judge.room(tree.branches, at + Branch.High) > 0 ? tree.below(at) : tree.open(at, Leaf.Nodes);
  if (below !== At.None)
    return someFitting(tree, judge, visit, below) || someFitting(tree, judge, visit, below + Branch.Size);
  const { entries } = tree;
  for (let left = tree.count(at), entry = tree.block(at); left > 0; left--, entry += Entry.Size) {
    const room = judge.room(entries, entry);
    const node = entries[entry + Entry.Node] as number;
    if (room >= 0 && (room > 0 || judge.fits(node)) && visit(node)) return true;
  }
  return false;
}

/** A node of a branch that is not left out, or -1. */
export function anyNode(tree: UsageTree, leftOut: NodeSet | undefined, at: number = At.Root): number {
  const count = tree.count(at);
  const below = tree.below(at);
  if (count > 0 && below !== At.None) {
    const node = anyNode(tree, leftOut, below);
    return node < 0 ? anyNode(tree, leftOut, below + Branch.Size) : node;
  }
  for (let i = 0; i < count; i++) {
    const node = tree.entries[tree.block(at) + i * Entry.Size + Entry.Node] as number;
    if (leftOut?.has(node) !== true) return node;
  }
  return -1;
}
