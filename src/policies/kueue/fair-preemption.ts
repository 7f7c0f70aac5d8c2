/** Preemption with fair sharing (fairPreemptions in pkg/scheduler/preemption). */
import { present } from "../../base/assert.ts";
import type { FairSharingStrategy } from "../../kube/api/kueue.ts";
import type { QuotaNode } from "./quota-tree.ts";
import { compareShares, type Share, shareOf } from "./shares.ts";
import type { Victim, VictimSearch, Workload } from "./types.ts";
import { candidatesIn, compareVictims, fewestVictims, without } from "./victims.ts";

/** The remaining candidates of each queue. The next one is the last of its list. */
type Candidates = Map<QuotaNode, Workload[]>;

export function fairVictims(search: VictimSearch): Victim[] {
  const { state, queue, requests, contested } = search;
  const { node } = queue;
  const candidates: Candidates = new Map();
  for (const other of state.queues.values()) {
    const isBorrower = other.isActive && other.node.root === node.root && other.node.exceedsAny(contested);
    if (other === queue || isBorrower) candidates.set(other.node, [...candidatesIn(other, search)].reverse());
  }
  // The shares are those that the queues would have with the preemptor admitted.
  node.addUsage(requests, 1);
  const victims = fewestVictims(removals(candidates, search), () => {
    node.addUsage(requests, -1);
    const fits = node.fits(requests);
    node.addUsage(requests, 1);
    return fits;
  });
  node.addUsage(requests, -1);
  return victims;
}

/** Yields the candidates that the strategies allow. The caller removes each before it asks for the next. */
function* removals(candidates: Candidates, search: VictimSearch): Iterable<Victim> {
  const { node } = search.queue;
  const [first, second] = search.state.fairSharing;
  const isWithinNominal = !node.exceedsAny(search.contested);
  const spared: Candidates = new Map();
  for (const [target, list] of targets(candidates, search)) {
    const isOwn = target === node;
    if (isOwn || isWithinNominal) {
      const workload = present(list.pop(), "a target has a candidate");
      yield { workload, reason: isOwn ? "InClusterQueue" : "InCohortReclamation" };
      continue;
    }
    const allows = strategyTest(present(first, "fair sharing has a strategy"), target, search);
    const rest = spared.getOrInsert(target, []);
    let workload = list.pop();
    for (; workload !== undefined && !allows(workload); workload = list.pop()) rest.push(workload);
    if (workload !== undefined) yield { workload, reason: "InCohortFairSharing" };
  }
  if (second === undefined) return;
  for (const list of spared.values()) list.reverse();
  // The second strategy takes at most one Workload from each queue.
  for (const [target, list] of targets(spared, search)) {
    const workload = present(list.pop(), "a target has a candidate");
    list.length = 0;
    if (strategyTest(second, target, search)(workload)) yield { workload, reason: "InCohortFairSharing" };
  }
}

/** Compares the two subtrees just below the lowest common ancestor of the preemptor and the target. */
function strategyTest(
  strategy: FairSharingStrategy,
  target: QuotaNode,
  { queue, state: { pairs } }: VictimSearch,
): (candidate: Workload) => boolean {
  const below = (node: QuotaNode, other: QuotaNode): QuotaNode =>
    node.parent === undefined || other.path.includes(node.parent) ? node : below(node.parent, other);
  const theirs = below(target, queue.node);
  const ours = shareOf(below(queue.node, target), pairs);
  const order = compareShares(ours, shareOf(theirs, pairs));
  // A removal never raises the target's share, so neither strategy helps a preemptor whose share is higher.
  if (strategy === "LessThanInitialShare" || order > 0) return () => order < 0;
  return (candidate) => without([candidate], () => compareShares(ours, shareOf(theirs, pairs)) <= 0);
}

/** Yields the queue with the highest share again and again, as long as one has candidates. */
function* targets(candidates: Candidates, search: VictimSearch): Iterable<[QuotaNode, Workload[]]> {
  const { path, root } = search.queue.node;
  const pruned = new Set<QuotaNode>();
  const first = (node: QuotaNode): Workload | undefined => candidates.get(node)?.at(-1);
  // Among equal shares, a Cohort wins. Kueue picks one of several Cohorts at random; here it is the last.
  const winsTie = (node: QuotaNode, other: QuotaNode): boolean => {
    const [a, b] = [first(node), first(other)];
    if (a === undefined || b === undefined) return !node.isQueue;
    const ownLast = Number(path.includes(node)) - Number(path.includes(other));
    return (Number(b.isEvicted) - Number(a.isEvicted) || ownLast || compareVictims(a, b)) < 0;
  };
  const next = (node: QuotaNode): QuotaNode | undefined => {
    if (node.isQueue && first(node) !== undefined) return node;
    let best: { readonly node: QuotaNode; readonly share: Share } | undefined;
    for (const child of node.children) {
      if (pruned.has(child) || (child.isQueue && first(child) === undefined)) continue;
      const share = shareOf(child, search.state.pairs);
      if (!share.isBorrowing && !path.includes(child)) continue;
      const order = best === undefined ? 1 : compareShares(share, best.share);
      if (order > 0 || (order === 0 && best !== undefined && winsTie(child, best.node)))
        best = { node: child, share };
    }
    if (best === undefined) pruned.add(node);
    return best && next(best.node);
  };
  while (!pruned.has(root)) {
    const target = next(root);
    if (target !== undefined) yield [target, candidates.get(target) ?? []];
  }
}
