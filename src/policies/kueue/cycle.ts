/**
 * One scheduling cycle of Kueue (pkg/scheduler/scheduler.go). Each queue's head first gets flavors and victims
 * as if it were alone. The heads then claim their quota one after the other, and a head whose quota has gone
 * to an earlier one is skipped. The cycle only decides: it leaves all usage as it found it.
 */
import { PODS } from "./demand.ts";
import { type Assignment, assignFlavors, findVictims } from "./flavors.ts";
import type { Amounts, QuotaNode } from "./quota-tree.ts";
import { compareShares, shareOf } from "./shares.ts";
import type { Head, QueueState, Victim, Workload } from "./types.ts";
import { without } from "./victims.ts";

interface Nomination extends Head {
  readonly assignment: Assignment;
  readonly victims: readonly Victim[];
}

export interface Verdict extends Nomination {
  /** A head that is skipped lost to another head. One that must wait would not fit even on its own. */
  readonly action: "admit" | "preempt" | "skip" | "wait";
  readonly message: string;
}

export function decideCycle(heads: readonly Head[], state: QueueState): Verdict[] {
  const nominations = heads.map((head) => nominate(head, state));
  const claims: [QuotaNode, Amounts][] = [];
  const preempted: Workload[] = [];
  const verdicts: Verdict[] = [];
  const ordered =
    state.fairSharing.length > 0 ? inFairOrder(nominations, state) : inClassicalOrder(nominations);
  for (const nomination of ordered) {
    const verdict = verdictOf(nomination, preempted);
    verdicts.push(verdict);
    if (verdict.action === "preempt") preempted.push(...verdict.victims.map(({ workload }) => workload));
    const claim = claimOf(verdict);
    verdict.queue.node.addUsage(claim, 1);
    claims.push([verdict.queue.node, claim]);
  }
  for (const [node, claim] of claims) node.addUsage(claim, -1);
  return verdicts;
}

/** Finds flavors and victims for all pods of the head, or else for as many as possible (partial admission). */
export function nominate(head: Head, state: QueueState): Nomination {
  const { workload, queue } = head;
  const { podSets } = workload.demand;
  const spare = podSets.map(({ count, minCount = count }) => count - minCount);
  const spareSum = spare.reduce((sum, pods) => sum + pods, 0);
  const withFewer = (fewer: number): Nomination => {
    const counts = podSets.map(
      ({ count }, index) => count - Math.floor(((spare[index] ?? 0) * fewer) / (spareSum || 1)),
    );
    const assignment = assignFlavors(head, counts, state);
    const { mode, contested } = assignment;
    if (mode !== "Preempt") return { workload, queue, assignment, victims: [] };
    // Kueue leaves `pods` out of the requests when it searches for the victims of a whole Workload.
    const requests = new Map(
      [...assignment.usage].filter(([pair]) => state.pairs.all[pair]?.resource !== PODS),
    );
    const victims = findVictims({ workload, queue, state, requests, contested });
    return { workload, queue, assignment, victims };
  };
  let best = withFewer(0);
  if (isFeasible(best) || spareSum === 0) return best;
  for (let low = 0, high = spareSum + 1; low < high;) {
    const middle = Math.floor((low + high) / 2);
    const nomination = withFewer(middle);
    if (isFeasible(nomination)) [best, high] = [nomination, middle];
    else low = middle + 1;
  }
  return best;
}

function isFeasible({ assignment, victims }: Nomination): boolean {
  return assignment.mode === "Fit" || victims.length > 0;
}

function verdictOf(nomination: Nomination, preempted: readonly Workload[]): Verdict {
  const { workload, queue, assignment, victims } = nomination;
  const verdict = (action: Verdict["action"], message: string): Verdict => ({
    workload,
    queue,
    assignment,
    victims,
    action,
    message,
  });
  if (!isFeasible(nomination)) return verdict("wait", assignment.message);
  const own = victims.map((victim) => victim.workload);
  if (own.some((victim) => preempted.includes(victim))) {
    return verdict("skip", "Workload has overlapping preemption targets with another workload");
  }
  if (!without([...preempted, ...own], () => queue.node.fits(assignment.usage))) {
    return verdict("skip", "Workload no longer fits after processing another workload");
  }
  if (own.length === 0) return verdict("admit", "");
  return verdict("preempt", `${assignment.message}. Pending the preemption of ${own.length} workload(s)`);
}

/**
 * Returns the quota that later heads of this cycle cannot have. A head without victims also holds quota back,
 * unless it could reclaim that quota from any borrower later (quotaResourcesToReserve).
 */
function claimOf({ action, assignment, queue }: Verdict): Amounts {
  if (action === "admit" || action === "preempt") return assignment.usage;
  if (action === "skip" || assignment.mode === "NoFit" || queue.spec.reclaimWithinCohort === "Any")
    return new Map();
  return new Map(
    Array.from(assignment.usage, ([pair, amount]) => {
      const { nominal, usage, borrowingLimit } = queue.node.quota(pair);
      const limit =
        assignment.borrowingLevel > 0 ? nominal + borrowingLimit - usage : Math.max(0, nominal - usage);
      return [pair, Math.min(amount, limit)];
    }),
  );
}

function inClassicalOrder(nominations: readonly Nomination[]): Nomination[] {
  return nominations.toSorted(
    (a, b) => a.assignment.borrowingLevel - b.assignment.borrowingLevel || compareHeads(a, b),
  );
}

function compareHeads({ workload: a }: Head, { workload: b }: Head): number {
  return b.demand.priority - a.demand.priority || a.queuedUs - b.queuedUs;
}

/** Yields the winner of a tournament in the Cohort tree, again and again, so that it sees the earlier claims. */
function* inFairOrder(nominations: readonly Nomination[], { pairs }: QueueState): Iterable<Nomination> {
  const remaining = new Map(nominations.map((one) => [one.queue.node, one]));
  const standing = (child: QuotaNode, nomination: Nomination) => {
    const { queue, assignment } = nomination;
    queue.node.addUsage(assignment.usage, 1);
    const borrows = [...assignment.usage].some(
      ([pair, amount]) => amount > 0 && child.quota(pair).isExceeded,
    );
    const share = shareOf(child, pairs);
    queue.node.addUsage(assignment.usage, -1);
    return { nomination, borrows: Number(borrows), share };
  };
  const winnerBelow = (node: QuotaNode): Nomination | undefined =>
    remaining.get(node) ??
    node.children
      .flatMap((child) => {
        const winner = winnerBelow(child);
        return winner === undefined ? [] : [standing(child, winner)];
      })
      .sort(
        (a, b) =>
          a.borrows - b.borrows ||
          compareShares(a.share, b.share) ||
          compareHeads(a.nomination, b.nomination),
      )[0]?.nomination;
  for (const root of new Set(nominations.map(({ queue }) => queue.node.root))) {
    for (let winner = winnerBelow(root); winner !== undefined; winner = winnerBelow(root)) {
      remaining.delete(winner.queue.node);
      yield winner;
    }
  }
}
