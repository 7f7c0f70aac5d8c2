/**
 * Verifies the node counts of a capacity plan by simulation, without a failure and with the losses that the plan
 * must survive. Placement schedules all pods at once, whereas in a run they arrive over time and can fragment the
 * free capacity differently. Counts that fail are therefore raised until they pass. The checks are then repeated
 * with one node fewer, to see whether a pool can shrink.
 */

import { groupedBy } from "../base/units/lists.js";
import type { Loss } from "../outages/survivals.js";
import type { Counts } from "../snapshot/pools/counts.js";
import type { LossSimulator, Proof } from "./loss-simulator.js";
import type { Planner } from "./plan.js";
import { moved, movesOf } from "./search/candidates.js";
import type { SearchResult } from "./search/search.js";
import { admits, costOf, countsOf, pointOf, supplyOf } from "./search/space.js";

export interface ProofResult {
  /** The counts that were simulated last. */
  readonly counts: Counts;
  readonly proofs: readonly Proof[];
  /** True if the counts passed, or if simulation found a failure that more nodes would not fix. */
  readonly settled: boolean;
  /** Set if simulation found a failure that no number of nodes would survive. The text names the cause. */
  readonly hopeless?: string;
}

/** The most sets of counts to simulate before one passes. */
const ROUNDS_MAX = 10;
/** For this many rounds, a search that was exhaustive is repeated instead of adding nodes. */
const EXACT_ROUNDS = 5;
/** The budget for trying one node fewer, in simulations times pods, and at most in simulations. */
const [SHRINK_WORK_MAX, SHRINK_SIMULATIONS_MAX] = [700, 60];

export async function prove(
  answer: Counts,
  search: Pick<SearchResult, "proven">,
  planner: Planner,
  simulator: LossSimulator,
): Promise<ProofResult> {
  let counts: Counts = { ...planner.task.now, ...answer };
  let first: string | undefined;
  for (let round = 0, raised = 0; ; round++) {
    const proofs = await simulateLosses(counts, planner, simulator, first);
    const broken = proofs.find(({ met }) => !met);
    if (broken === undefined) return { ...(await shrink(counts, proofs, planner, simulator)), settled: true };
    if (broken.hopeless !== undefined) return { counts, proofs, settled: true, hopeless: broken.hopeless };
    if (round === ROUNDS_MAX) return { counts, proofs, settled: false };
    first = broken.lost;
    if (await waiveUnreachable(broken, planner, simulator)) continue;
    planner.correct(counts, { fits: false, lost: broken.lost, left: broken.left });
    const isExact = search.proven && !planner.isLarge && broken.missed === undefined && round < EXACT_ROUNDS;
    const next = isExact ? (await planner.search()).counts : withMoreNodes(counts, broken, planner, raised++);
    if (next === null) return { counts, proofs, settled: false };
    counts = { ...counts, ...next };
  }
}

/**
 * An objective such as a recovery time can be missed although all pods run. If it is also missed with twice the
 * nodes, it does not depend on capacity, and the plan stops checking it. Returns true if that happened.
 */
async function waiveUnreachable(
  { counts, lost, missed = [] }: Proof,
  planner: Planner,
  simulator: LossSimulator,
): Promise<boolean> {
  if (missed.length === 0) return false;
  const doubled = planner.space.pools.map(({ name, min, max }) => [
    name,
    min === max ? max : 2 * (counts[name] ?? 0),
  ]);
  const ample: Counts = { ...counts, ...Object.fromEntries(doubled) };
  const loss = planner.cluster.losses(ample).find(({ name }) => name === lost);
  const again = (await simulator.simulate(ample, loss)).missed ?? [];
  const unreachable = missed.filter((objective) => again.includes(objective));
  simulator.waive(unreachable);
  return unreachable.length > 0;
}

/**
 * Adds nodes, twice as many each time (`raised` counts the earlier times). Each goes to a pool that can take the
 * Pending pods: one that is in use, outside the lost zone, and the smallest of those. Returns null at the limits.
 */
function withMoreNodes(
  counts: Counts,
  { lost, left }: Proof,
  planner: Planner,
  raised: number,
): Counts | null {
  const { space } = planner;
  const start = pointOf(space, counts);
  const nodes = Math.ceil(start.reduce((sum, count) => sum + count, 0) / 100) << Math.max(0, raised - 1);
  const usable = planner.poolsFor(left.map(({ pod }) => pod));
  const survives = space.pools.map(({ name }) => Number(lost !== `centre ${name.split("/")[0]}`));
  const sizeOf = (move: readonly number[], point: readonly number[]): number =>
    supplyOf({ perNode: move, losesNode: false }, point);
  let point = start;
  for (let added = 0; added < nodes; added++) {
    const from = point;
    const [move] = movesOf(space)
      .filter((one) => sizeOf(one, usable) > 0 && admits(space, moved(from, one, 1)))
      .sort(
        (a, b) =>
          Number(sizeOf(a, survives) === 0) - Number(sizeOf(b, survives) === 0) ||
          Number(sizeOf(a, from) === 0) - Number(sizeOf(b, from) === 0) ||
          sizeOf(a, a) - sizeOf(b, b) ||
          costOf(space, a) - costOf(space, b) ||
          sizeOf(a, from) - sizeOf(b, from),
      );
    if (move !== undefined) point = moved(from, move, 1);
  }
  return point === start ? null : countsOf(space, point);
}

/** Tries one node fewer in each pool that is not at its minimum or in a ratio. Smaller counts that pass are kept. */
async function shrink(
  start: Counts,
  passed: readonly Proof[],
  planner: Planner,
  simulator: LossSimulator,
): Promise<Pick<ProofResult, "counts" | "proofs">> {
  const { pools, ratios } = planner.space;
  const budget = Math.min(
    SHRINK_SIMULATIONS_MAX,
    Math.floor(SHRINK_WORK_MAX / Math.max(1, planner.podCount)),
  );
  const limit = simulator.simulations + budget;
  let [counts, proofs] = [start, passed];
  let failing: Proof[] = [];
  for (let index = 0; index < pools.length && simulator.simulations < limit; index++) {
    const { name = "", min = 0 } = pools[index] ?? {};
    const fewer = { ...counts, [name]: (counts[name] ?? 0) - 1 };
    const isTied = ratios.some((ratio) => Object.hasOwn(ratio, name));
    if ((counts[name] ?? 0) <= min || isTied || planner.brokenRule(fewer) !== undefined) continue;
    if (planner.cluster.nodes(fewer).length === 0) continue;
    const { lost, fits, drain } = planner.answer(fewer);
    // A run has no drained nodes and only some node failures, so it cannot overrule placement on those.
    const isCovered =
      (lost === undefined && drain === undefined) ||
      lossesToSimulate(planner.cluster.losses(fewer)).some((loss) => loss.name === lost);
    if (!fits && !isCovered) continue;
    const others = await simulateLosses(fewer, planner, simulator, lost);
    const miss = others.find(({ met }) => !met);
    if (miss !== undefined) failing.push({ ...miss, expected: false, pool: name });
    else if (fits) [counts, proofs, failing, index] = [fewer, others, [], -1];
  }
  return { counts, proofs: [...proofs, ...failing] };
}

/**
 * Simulates the counts without a failure and then with each selected failure, and stops at the first
 * simulation that does not pass. The failure named by `first` is simulated before everything else.
 */
async function simulateLosses(
  counts: Counts,
  { cluster }: Planner,
  simulator: LossSimulator,
  first?: string,
): Promise<Proof[]> {
  const losses = lossesToSimulate(cluster.losses(counts));
  const ordered = [
    ...losses.filter(({ name }) => name === first),
    undefined,
    ...losses.filter(({ name }) => name !== first),
  ];
  const proofs: Proof[] = [];
  for (const loss of ordered) {
    const proof = await simulator.simulate(counts, loss);
    proofs.push(proof);
    if (!proof.met) break;
  }
  return proofs;
}

/** If there are more than 12 single-node failures, 3 are simulated, from different pools. Placement checks all. */
const [NODES_ALL, NODES_SAMPLED] = [12, 3];

function lossesToSimulate(losses: readonly Loss[]): Loss[] {
  const nodes = losses.filter(({ scope }) => scope === "node");
  const pools = [...groupedBy(nodes, ({ of }) => of.replace(/-\d+$/, "")).values()].sort(
    (a, b) => b.length - a.length,
  );
  const sample = [...new Set([...pools.flatMap((pool) => pool.slice(0, 1)), ...nodes])].slice(
    0,
    NODES_SAMPLED,
  );
  return [...losses.filter(({ scope }) => scope !== "node"), ...(nodes.length <= NODES_ALL ? nodes : sample)];
}
