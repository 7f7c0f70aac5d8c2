/**
 * Verifies the node counts of a capacity plan by simulation, without a failure and with the losses that the plan
 * must survive. Placement schedules all pods at once, whereas in a run they arrive over time and can fragment the
 * free capacity differently. Counts that fail are therefore raised until they pass. The checks are then repeated
 * with one node fewer, to see whether a pool can shrink.
 */

import { isDeepEqual } from "../base/units/plain-data.ts";
import { lossName } from "../outages/survivals.ts";
import { type Counts, centreOfPool } from "../placement/pools/counts.ts";
import type { FitResult } from "../placement/pools/plan-cluster.ts";
import { bottlenecksText, type ReplicaBottleneck } from "./bottlenecks.ts";
import type { Planner } from "./plan.ts";
import type { Refute } from "./pool-risks.ts";
import { moved, movesOf } from "./search/candidates.ts";
import type { CountSearchResult } from "./search/search.ts";
import { admits, costOf, countsOf, groupsOf, pointOf, supplyOf } from "./search/space.ts";
import type { Proof, Verification, Verifier } from "./verifier.ts";

export interface ProofResult extends Verification {
  /** The counts that were simulated last. */
  readonly counts: Counts;
  /** True if the counts passed, or if simulation found a failure that more nodes would not fix. */
  readonly settled: boolean;
  /** Set if simulation found a failure that no number of nodes would survive. The text names the cause. */
  readonly hopeless?: string;
  /** Set if too few replicas are that cause. */
  readonly bottlenecks?: readonly ReplicaBottleneck[];
}

/** The most sets of counts to simulate before one passes, for each part of the plan. */
const ROUNDS_MAX = 10;
/** For this many rounds, a search that was exhaustive is repeated instead of adding nodes. */
const EXACT_ROUNDS = 5;
/** The budget for trying one node fewer, in simulations times pods, and at most in simulations. */
const [SHRINK_WORK_MAX, SHRINK_SIMULATIONS_MAX] = [700, 60];

type Checks = Pick<Verifier, "simulator" | "verify" | "bottlenecks" | "witness">;

/** `refute` is slow, so it joins the checks only if it rejects their answer. That answer stays if more nodes do not help. */
export async function prove(
  answer: Counts,
  search: Pick<CountSearchResult, "proven">,
  planner: Planner,
  verifier: Verifier,
  refute?: Refute,
): Promise<ProofResult> {
  const first = await raiseUntilMet(answer, search.proven, planner, verifier);
  const refuted = !failureIn(first) && (await refute?.(first.counts, first));
  if (!refuted || refuted.hopeless !== undefined) return first;
  const verify: Checks["verify"] = async (counts, lost, isQuick) => {
    const result = await verifier.verify(counts, lost, isQuick);
    const isOpen = !failureIn(result) && (!isQuick || isDeepEqual(counts, first.counts));
    const failed = isOpen && (await refute?.(counts, result));
    return failed ? { ...result, proofs: [...result.proofs, failed] } : result;
  };
  const placed = planner.answer(first.counts);
  const witness: Checks["witness"] = (counts, answer) => verifier.witness(counts, answer);
  const checks = { simulator: verifier.simulator, verify, witness, bottlenecks: async () => [] };
  const raised = await raiseUntilMet(first.counts, false, planner, checks);
  if (!failureIn(raised)) return raised;
  planner.correct(first.counts, placed);
  return first;
}

async function raiseUntilMet(
  answer: Counts,
  isProven: boolean,
  planner: Planner,
  verifier: Checks,
): Promise<ProofResult> {
  const { now } = planner.task;
  let counts: Counts = { ...now, ...answer };
  let first: string | undefined;
  let hasExaminedReplicas = false;
  const raised = new Map<string, number>();
  const raise = (counts: Counts, broken: Proof): Counts | null => {
    // With several clusters, a shortage in some pools says nothing about how many nodes the others lack.
    const pools = broken.clusters ? planner.poolsFor(broken.workloads ?? [], broken.clusters).join() : "";
    const times = raised.get(pools) ?? 0;
    raised.set(pools, times + 1);
    return withMoreNodes(counts, broken, planner, times);
  };
  for (let round = 0; ; round++) {
    const result = { counts, ...(await verifier.verify(counts, first)), settled: true };
    const broken = failureIn(result);
    if (broken === undefined) return shrink(result, planner, verifier);
    if (broken.hopeless !== undefined) return { ...result, hopeless: broken.hopeless };
    if (!hasExaminedReplicas && broken.left.length === 0 && !broken.gathering) {
      hasExaminedReplicas = true;
      const bottlenecks = await verifier.bottlenecks(broken);
      if (bottlenecks.length > 0) return { ...result, bottlenecks, hopeless: bottlenecksText(bottlenecks) };
    }
    first = broken.lost;
    planner.correct(counts, shortfallOf(broken));
    const isExact =
      isProven &&
      !planner.isLarge &&
      broken.missed === undefined &&
      !broken.gathering &&
      // The next cheapest counts can have their extra node in another cluster.
      broken.clusters === undefined &&
      round < EXACT_ROUNDS;
    const next = isExact ? (await planner.search()).counts : raise(counts, broken);
    if (next !== null && round < ROUNDS_MAX * planner.cluster.parts.length) {
      counts = { ...counts, ...next };
      continue;
    }
    // More nodes did not help. If today's nodes work, they are still an answer.
    const today = planner.allows(now) && planner.fits(now) && (await verifier.verify(now, first));
    if (!today || failureIn(today) !== undefined) return { ...result, settled: false };
    return shrink({ counts: now, ...today, settled: true }, planner, verifier);
  }
}

/** States a failed simulation in the terms of a placement. */
export function shortfallOf(proof: Proof | undefined): FitResult {
  const { lost, left = [], gathering, outages } = proof ?? {};
  return { fits: false, lost, left, ...(gathering && { gathering }), ...(outages && { outages }) };
}

function failureIn({ proofs }: Verification): Proof | undefined {
  return proofs.find(({ met, expected }) => expected && !met);
}

/**
 * Adds nodes, twice as many each time (`raised` counts the earlier times). Each goes to a pool that can take the
 * workloads that lack nodes: one that is in use, outside the lost zone, and the smallest of those. If no pod is Pending,
 * their spread may be what is missing, so a zone that has such nodes today and none in the plan comes first. With
 * `lostCentres`, such a zone always comes first, because a design can use every centre. Returns null at the limits.
 */
export function withMoreNodes(
  counts: Counts,
  { lost, left, workloads = [], clusters }: Pick<Proof, "lost" | "left" | "workloads" | "clusters">,
  planner: Planner,
  raised: number,
  lostCentres?: readonly string[],
): Counts | null {
  const { space, task } = planner;
  const start = pointOf(space, counts);
  const nodes = Math.ceil(start.reduce((sum, count) => sum + count, 0) / 100) << Math.max(0, raised - 1);
  const usable = planner.poolsFor(workloads, clusters);
  const isLost = (centre: string): boolean =>
    lostCentres?.includes(centre) ?? lost === lossName("centre", centre);
  const survives = space.pools.map(({ name }) => Number(!isLost(centreOfPool(name))));
  const sizeOf = (move: readonly number[], point: readonly number[]): number =>
    supplyOf({ perNode: move, losesNode: false }, point);
  const keepsEven = !lostCentres && planner.unevenPools({ fits: false, lost, left }).length === 0;
  let point = start;
  for (let added = 0; added < nodes; added++) {
    const from = point;
    const isInUse = (index: number): boolean =>
      groupsOf(space).some((group) => group.includes(index) && group.some((other) => from[other] !== 0));
    const emptied = space.pools.map(({ name }, index) =>
      Number(
        (lostCentres ? isInUse(index) : left.length === 0) && from[index] === 0 && (task.now[name] ?? 0) > 0,
      ),
    );
    const isUnused = (move: readonly number[]): boolean =>
      sizeOf(move, from) === 0 && !(lostCentres && sizeOf(move, emptied) > 0);
    const isUneven = (move: readonly number[]): boolean =>
      keepsEven && !planner.staysEven(countsOf(space, from), countsOf(space, moved(from, move, 1)));
    const [move] = movesOf(space)
      .filter((one) => sizeOf(one, usable) > 0 && admits(space, moved(from, one, 1)))
      .sort(
        (a, b) =>
          Number(isUneven(a)) - Number(isUneven(b)) ||
          Number(sizeOf(a, survives) === 0) - Number(sizeOf(b, survives) === 0) ||
          Number(sizeOf(a, emptied) === 0) - Number(sizeOf(b, emptied) === 0) ||
          Number(isUnused(a)) - Number(isUnused(b)) ||
          sizeOf(a, a) - sizeOf(b, b) ||
          // The cheapest pool did not help the last time, perhaps because a volume ties a pod to another zone.
          (raised === 0 ? costOf(space, a) - costOf(space, b) : 0) ||
          sizeOf(a, from) - sizeOf(b, from) ||
          costOf(space, a) - costOf(space, b),
      );
    if (move !== undefined) point = moved(from, move, 1);
  }
  return point === start ? null : countsOf(space, point);
}

/** Tries one node fewer in each pool that is not at its minimum or in a ratio. Smaller counts that pass are kept. */
async function shrink(passed: ProofResult, planner: Planner, verifier: Checks): Promise<ProofResult> {
  const { pools, ratios } = planner.space;
  const { simulator } = verifier;
  const budget = Math.min(
    SHRINK_SIMULATIONS_MAX,
    Math.floor(SHRINK_WORK_MAX / Math.max(1, planner.podCount)),
  );
  const limit = simulator.simulations + budget;
  let best = passed;
  let failing: Proof[] = [];
  for (let index = 0; index < pools.length && simulator.simulations < limit; index++) {
    const { counts } = best;
    const { name = "", min = 0 } = pools[index] ?? {};
    const fewer = { ...counts, [name]: (counts[name] ?? 0) - 1 };
    const isTied = ratios.some((ratio) => Object.hasOwn(ratio, name));
    if ((counts[name] ?? 0) <= min || isTied || planner.brokenRule(fewer) !== undefined) continue;
    if (planner.cluster.nodes(fewer).length === 0) continue;
    const placed = planner.answer(fewer);
    const { lost, fits, drain, duringDrain, gathering, left } = placed;
    // Too few nodes can contradict an isolation rule. Such a scenario has no run that could serve as a counter-example.
    if (!fits && !(await simulator.isValid(fewer, lost !== undefined))) continue;
    const witness = left.length > 0 && !placed.isRare && (await verifier.witness(fewer, placed));
    if (witness) failing.push({ ...witness, pool: name });
    // Placement names the drained nodes, and a run need not show that replicas are gathered.
    if (witness || (drain ?? duringDrain ?? gathering) !== undefined) continue;
    if (fits && planner.isAccident(counts, fewer)) continue;
    const other = await verifier.verify(fewer, lost, !fits);
    const miss = failureIn(other);
    if (miss !== undefined) failing.push({ ...miss, expected: false, pool: name });
    else if (fits) [best, failing, index] = [{ counts: fewer, ...other, settled: true }, [], -1];
  }
  return { ...best, proofs: [...best.proofs, ...failing] };
}
