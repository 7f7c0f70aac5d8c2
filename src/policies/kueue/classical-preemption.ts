/**
 * Preemption without fair sharing (classicalPreemptions in pkg/scheduler/preemption). Kueue sorts all candidates
 * for each search. Here every queue keeps its Workloads in victim order, and a search merges those lists only
 * as far as it needs them.
 */
import type { PreemptionReason } from "../../base/metrics/queues.ts";
import type { Amounts, QuotaNode } from "./quota-tree.ts";
import type { Queue, Victim, VictimSearch, Workload } from "./types.ts";
import { candidatesIn, compareVictims, fewestVictims } from "./victims.ts";

/**
 * The ranks of queues, in the order in which they give victims. Another queue is RECLAIMABLE if the preemptor
 * fits into the quota of a subtree that does not contain that queue.
 */
const [RECLAIMABLE, OTHER, OWN] = [0, 1, 2];

/** A queue that has candidates. */
interface Source {
  readonly queue: Queue;
  readonly rank: number;
  /** The lowest node that contains both this queue and the preemptor's. */
  readonly ancestor: QuotaNode;
}

export function classicalVictims(search: VictimSearch): Victim[] {
  const { node, spec } = search.queue;
  const sources = sourcesOf(search).filter(({ queue }) => candidatesIn(queue, search).next().done !== true);
  if (sources.length === 0) return [];
  const mayPreemptToBorrow = spec.borrowWithinCohort !== undefined;
  const isBelowNominal = search.contested.every((pair) => node.quota(pair).usage < node.quota(pair).nominal);
  let attempts = [true, false];
  if (sources.every(({ rank }) => rank === OWN) || (!mayPreemptToBorrow && !isBelowNominal))
    attempts = [true];
  else if (!mayPreemptToBorrow && sources.every(({ rank }) => rank !== RECLAIMABLE)) attempts = [false, true];
  for (const mayBorrow of attempts) {
    const fits = () => node.fits(search.requests) && (mayBorrow || fitsOwnQuota(node, search.requests));
    const victims = fewestVictims(candidatesOf(sources, search, mayBorrow), fits);
    if (victims.length > 0) return victims;
  }
  return [];
}

/** Returns the preemptor's queue and the queues that are over quota, from the nearest Cohort to the root. */
function sourcesOf(search: VictimSearch): Source[] {
  const { node, spec } = search.queue;
  const sources: Source[] = [{ queue: search.queue, rank: OWN, ancestor: node }];
  if (spec.reclaimWithinCohort === "Never") return sources;
  const visit = (child: QuotaNode, rank: number, ancestor: QuotaNode): void => {
    if (!child.exceedsAny(search.contested)) return;
    const queue = search.state.queues.get(child);
    if (queue?.isActive === true) sources.push({ queue, rank, ancestor });
    for (const grandchild of child.children) visit(grandchild, rank, ancestor);
  };
  let remaining = search.requests;
  let rank = OTHER;
  for (let below = node; below.parent !== undefined; below = below.parent) {
    if (fitsOwnQuota(below, remaining)) rank = RECLAIMABLE;
    if (below.parent.parent !== undefined) remaining = lessLocalQuota(remaining, below);
    for (const sibling of below.parent.children) if (sibling !== below) visit(sibling, rank, below.parent);
  }
  return sources;
}

/** Merges the sources' candidates. A queue drops out once the removals have brought it or its Cohort within quota. */
function* candidatesOf(
  sources: readonly Source[],
  search: VictimSearch,
  mayBorrow: boolean,
): Iterable<Victim> {
  // The highest priority that a preemptor may evict in order to borrow.
  const threshold = Math.min(
    search.queue.spec.borrowWithinCohort?.maxPriorityThreshold ?? Number.NEGATIVE_INFINITY,
    search.workload.demand.priority - 1,
  );
  const isOverQuota = (node: QuotaNode | undefined, ancestor: QuotaNode): boolean =>
    node === undefined ||
    node === ancestor ||
    (node.exceedsAny(search.contested) && isOverQuota(node.parent, ancestor));
  const cursors = sources.flatMap((source) => {
    const rest = candidatesIn(
      source.queue,
      search,
      mayBorrow && source.rank === OTHER ? threshold : undefined,
    );
    const next = rest.next().value;
    return next === undefined ? [] : [{ source, rest, next }];
  });
  while (cursors.length > 0) {
    const first = cursors.reduce((a, b) =>
      (Number(b.next.isEvicted) - Number(a.next.isEvicted) ||
        a.source.rank - b.source.rank ||
        compareVictims(a.next, b.next)) <= 0
        ? a
        : b,
    );
    const { queue, rank, ancestor } = first.source;
    const isValid = isOverQuota(queue.node, ancestor);
    if (isValid) yield { workload: first.next, reason: reasonOf(rank, first.next, threshold) };
    const next = isValid ? first.rest.next().value : undefined;
    if (next === undefined) cursors.splice(cursors.indexOf(first), 1);
    else first.next = next;
  }
}

function reasonOf(rank: number, { demand }: Workload, threshold: number): PreemptionReason {
  if (rank === OWN) return "InClusterQueue";
  return rank === OTHER && demand.priority <= threshold
    ? "InCohortReclaimWhileBorrowing"
    : "InCohortReclamation";
}

function fitsOwnQuota(node: QuotaNode, requests: Amounts): boolean {
  for (const [pair, amount] of requests) {
    const { usage, subtree } = node.quota(pair);
    if (usage + amount > subtree) return false;
  }
  return true;
}

function lessLocalQuota(requests: Amounts, node: QuotaNode): Amounts {
  return new Map(
    Array.from(requests, ([pair, amount]) => [pair, Math.max(0, amount - node.quota(pair).localAvailable)]),
  );
}
