/**
 * Verifies the node counts of a capacity plan by simulation. The counts are simulated without a failure, and
 * with each rack, centre or site failure that the plan must survive. Single-node failures are simulated too,
 * but only the first 3 if there are more than 12. The same checks are then repeated with one node fewer, to
 * see whether a pool can shrink.
 */

import type { LossSimulator, Proof } from "./loss-simulator.js";
import type { FitCache, PlanTask } from "./plan.js";
import type { Counts, PlanCluster } from "./plan-cluster.js";
import type { Loss } from "./survivals.js";

/**
 * Once this many simulations have run, no further pool is tried with one node fewer, and the result has
 * `settled: false`.
 */
const SIMULATIONS_MAX = 60;

export interface ProofResult {
  /**
   * The verified node counts, which may be smaller than the proposed ones. It is undefined if the proposed
   * counts failed in simulation.
   */
  readonly counts: Counts | undefined;
  readonly proofs: readonly Proof[];
  /**
   * True if the verification reached a conclusion. Either it finished trying smaller pools in fewer than
   * `SIMULATIONS_MAX` simulations, or it found a failure that more nodes would not fix. Pools that are at
   * their minimum or tied to others by a ratio are not tried with fewer nodes.
   */
  readonly settled: boolean;
  /**
   * Set if simulation found a failure that no number of nodes would survive. The text names the failure and
   * the cause.
   */
  readonly hopeless?: string;
}

export interface ProofContext {
  readonly planCluster: PlanCluster;
  readonly answers: FitCache;
  readonly simulator: LossSimulator;
  readonly task: PlanTask;
}

/**
 * Simulates the proposed node counts (`answer`) under the failures that `lossesToSimulate` selects. If they
 * pass, it tries one node fewer in each pool, except pools that are at their minimum or tied to others by a
 * ratio. Smaller counts that pass replace the proposed ones. This repeats until no pool can shrink or
 * `SIMULATIONS_MAX` is reached.
 */
export async function prove(
  answer: Counts,
  { planCluster, answers, simulator, task }: ProofContext,
): Promise<ProofResult> {
  const { now, pools } = task;
  let counts: Counts = { ...now, ...answer };
  let proofs = await simulateLosses(counts, planCluster, simulator);
  const broken = proofs.find(({ met }) => !met);
  if (broken !== undefined) {
    answers.correct(counts, { fits: false, lost: broken.lost, left: broken.left });
    const { hopeless } = broken;
    const settled = hopeless !== undefined;
    return { counts: undefined, proofs, settled, ...(hopeless === undefined ? {} : { hopeless }) };
  }
  const failing = new Map<string, Proof>();
  for (let index = 0; index < pools.length && simulator.simulations < SIMULATIONS_MAX; ) {
    const { name = "", min = 0 } = pools[index] ?? {};
    const count = counts[name] ?? 0;
    const tied = task.ratios.some((ratio) => Object.hasOwn(ratio, name));
    if (count <= min || tied || failing.has(name)) {
      index++;
      continue;
    }
    const fewer = { ...counts, [name]: count - 1 };
    const { lost } = answers.of(fewer);
    const others = await simulateLosses(fewer, planCluster, simulator, lost);
    const miss = others.find(({ met }) => !met);
    if (miss === undefined) {
      counts = fewer;
      proofs = others;
      // This pool shrank, so the earlier results for the other pools are out of date. Start again with the
      // first pool.
      failing.clear();
      index = 0;
    } else {
      failing.set(name, { ...miss, expected: false, pool: name });
      index++;
    }
  }
  return {
    counts,
    proofs: [...proofs, ...failing.values()],
    settled: simulator.simulations < SIMULATIONS_MAX,
  };
}

/**
 * Simulates the counts without a failure and then with each selected failure, and stops at the first
 * simulation that does not pass. The failure named by `first` is simulated before everything else, if it is
 * among those selected.
 */
async function simulateLosses(
  counts: Counts,
  planCluster: PlanCluster,
  simulator: LossSimulator,
  first?: string,
): Promise<Proof[]> {
  const losses = lossesToSimulate(planCluster.losses(counts));
  const likely = (loss: Loss): boolean => first?.startsWith(loss.name) === true;
  const ordered: (Loss | undefined)[] = [
    ...losses.filter(likely),
    undefined,
    ...losses.filter((loss) => !likely(loss)),
  ];
  const proofs: Proof[] = [];
  for (const loss of ordered) {
    const proof = await simulator.simulate(counts, loss);
    proofs.push(proof);
    if (!proof.met) break;
  }
  return proofs;
}

/**
 * If there are more than 12 single-node failures, only the first 3 are simulated. The scheduling check that
 * precedes simulation (`plan.ts`) covers all of them.
 */
const [NODES_ALL, NODES_SAMPLED] = [12, 3];

function lossesToSimulate(losses: readonly Loss[]): Loss[] {
  const nodes = losses.filter(({ scope }) => scope === "node");
  return [
    ...losses.filter(({ scope }) => scope !== "node"),
    ...nodes.slice(0, nodes.length <= NODES_ALL ? NODES_ALL : NODES_SAMPLED),
  ];
}
