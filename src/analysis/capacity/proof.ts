/** Checks a plan by simulation: its node counts, and one node fewer in each pool, under every loss it has to survive. */

import type { LossSimulator, Proof } from "./loss-simulator.js";
import type { FitCache, PlanTask } from "./plan.js";
import type { Counts, PlanCluster } from "./plan-cluster.js";
import type { Loss } from "./survivals.js";

/** After this many simulations the plan is reported as undecided. */
const SIMULATIONS_MAX = 60;

export interface ProofResult {
  /** undefined: simulation rejected the counts that placement accepted. */
  readonly counts: Counts | undefined;
  readonly proofs: readonly Proof[];
  /** Every pool was shown to fail with one node fewer. */
  readonly settled: boolean;
  /** The loss that no number of nodes survives, and why. */
  readonly hopeless?: string;
}

export interface ProofContext {
  readonly planCluster: PlanCluster;
  readonly answers: FitCache;
  readonly simulator: LossSimulator;
  readonly task: PlanTask;
}

/**
 * Simulates the answer under every loss, then tries one node fewer in each pool. Smaller counts that pass become the
 * answer, until none does.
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
      // This pool shrank, so the others have to be tried again.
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

/** Simulates no loss and then each loss, until one fails. The loss named `first` is tried before all others. */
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

/** With many nodes, only a few single-node losses are simulated; placement has checked them all. */
const [NODES_ALL, NODES_SAMPLED] = [12, 3];

function lossesToSimulate(losses: readonly Loss[]): Loss[] {
  const nodes = losses.filter(({ scope }) => scope === "node");
  return [
    ...losses.filter(({ scope }) => scope !== "node"),
    ...nodes.slice(0, nodes.length <= NODES_ALL ? NODES_ALL : NODES_SAMPLED),
  ];
}
