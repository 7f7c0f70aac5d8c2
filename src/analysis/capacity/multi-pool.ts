/**
 * Sizes several node pools at once. Simulating every combination of node counts would take too long. The
 * search therefore only checks whether the scheduler can place all pods, without simulating time (`plan.ts`).
 * Simulation then verifies the counts that were found, and tries them with one node fewer (`proof.ts`).
 */
import type { TopologyTerms } from "../../base/topology-terms.js";
import { loadPolicy } from "../../policies/load.js";
import { registryWith } from "../../policies/registry.js";
import { BadInput } from "../input/bad-input.js";
import { compileAndValidate, type OpenedScenario, resultsFolder } from "../input/open-scenario.js";
import { makeFolder } from "../results/results-folder.js";
import { LossSimulator, type Proof } from "./loss-simulator.js";
import { FitCache, oneLessOf, planStatic, type StaticPlan } from "./plan.js";
import { type Counts, PlanCluster } from "./plan-cluster.js";
import type { PlanExecution, PlanOptions } from "./plan-options.js";
import { currentCounts, searchPools } from "./pools.js";
import { type ProofContext, prove } from "./proof.js";
import { answerQuestions, type PlanAnswers } from "./questions.js";
import type { SearchPool } from "./search.js";
import type { Survival } from "./survivals.js";
import { withCounts, withScenario } from "./variant.js";

export interface MultiPoolReport extends PlanAnswers {
  readonly name: string;
  readonly policy: string;
  readonly survive: readonly Survival[];
  readonly pools: readonly SearchPool[];
  readonly now: Counts;
  readonly plan: StaticPlan;
  readonly proofs: readonly Proof[];
  readonly simulated: boolean;
  /**
   * False if the verification by simulation reached its limit of simulations or of repeated searches without
   * a conclusion. It is true if nothing was simulated.
   */
  readonly settled: boolean;
  /** Set if simulation found a failure that more nodes would not fix. The text gives the cause. */
  readonly hopeless?: string;
}

export interface MultiPoolPlan {
  readonly kind: "multiPool";
  readonly isFeasible: boolean;
  readonly folder: string;
  readonly report: MultiPoolReport;
  readonly terms: TopologyTerms | undefined;
}

/**
 * Finds the cheapest node counts for several pools. For each simulation that fails, a scenario that
 * reproduces the failure is written to the results folder.
 */
export async function planMultiPool(
  opened: OpenedScenario<PlanOptions>,
  execution: PlanExecution,
): Promise<MultiPoolPlan> {
  const { options } = opened;
  const { scenario } = opened.parsed;
  const { name } = scenario.metadata;
  const now = currentCounts(scenario);
  const pools = searchPools(opened, options, now);
  const planSpec = scenario.spec.plan;
  const survive = options.survive ?? planSpec?.survive ?? [];
  // Each pool needs at least one compiled node to serve as the template for the others.
  const templates = Object.fromEntries(pools.map((pool) => [pool.name, Math.max(1, now[pool.name] ?? 0)]));
  const base = await compileAndValidate(withScenario(opened, withCounts(scenario, templates)));
  const [policy] = base.study.policies;
  if (policy === undefined) throw new BadInput([`${opened.file}: expected a policy`]);
  const customPlugins = policy.file === undefined ? [] : [await loadPolicy(policy.file)];
  const planCluster = new PlanCluster(base.study.model, {
    profiles: policy.profiles,
    registry: registryWith(customPlugins),
    seed: base.study.model.seed,
    survive,
    mayWait: planSpec?.mayWait ?? [],
    ...(options.drained === undefined ? {} : { drained: options.drained }),
  });
  const folder = resultsFolder(options, name, "-plan");
  makeFolder(folder);
  for (const line of base.warnings) execution.onWarning?.(line);
  const answers = new FitCache(planCluster);
  const task = { pools, ratios: planSpec?.ratios ?? [], now };
  const isIdeal = scenario.spec.controlPlane?.mode === "ideal";
  const simulated = options.simulate !== false && !(isIdeal && survive.length > 0);
  const simulator = new LossSimulator(opened, base.study.model, folder, execution);
  const { plan, proofs, ...outcome } = simulated
    ? await searchAndProve({ planCluster, answers, simulator, task })
    : { plan: planStatic(task, answers), proofs: [], settled: true };
  const questions = answerQuestions(planCluster, answers, task, plan.search, options);
  const report = {
    name,
    policy: policy.name,
    survive,
    pools,
    now,
    plan,
    proofs,
    simulated,
    ...outcome,
    ...questions,
  };
  return {
    kind: "multiPool",
    isFeasible: plan.search.counts !== null,
    folder,
    report,
    terms: base.study.model.terms,
  };
}

/**
 * The maximum number of node-count candidates to verify. The search is repeated whenever simulation rejects
 * the counts that it found.
 */
const ROUNDS_MAX = 6;
/**
 * Each time the search is repeated, the workloads are scaled up by this further fraction (2 %, then 4 %, and
 * so on) as a safety margin.
 */
const RESERVE = 0.02;

async function searchAndProve(
  context: ProofContext,
): Promise<Pick<MultiPoolReport, "plan" | "proofs" | "settled" | "hopeless">> {
  const { task, answers } = context;
  let plan = planStatic(task, answers);
  let proofs: readonly Proof[] = [];
  for (let round = 1; plan.search.counts !== null && round <= ROUNDS_MAX; round++) {
    const proven = await prove(plan.search.counts, context);
    const { counts: all, settled, hopeless } = proven;
    proofs = proven.proofs;
    if (hopeless !== undefined) {
      const search = { ...plan.search, counts: null, cost: 0 };
      return { plan: { ...plan, search, oneLess: [] }, proofs, settled, hopeless };
    }
    if (all !== undefined) {
      const counts = Object.fromEntries(task.pools.map(({ name }) => [name, all[name] ?? 0]));
      const cost = task.pools.reduce((sum, { name, price }) => sum + price * (all[name] ?? 0), 0);
      const oneLess = oneLessOf(counts, task.pools, task.now, answers);
      return { plan: { ...plan, search: { ...plan.search, counts, cost }, oneLess }, proofs, settled };
    }
    answers.reserve(RESERVE * round);
    plan = planStatic(task, answers);
  }
  return { plan, proofs, settled: false };
}

const SURVIVAL_OF_SCOPE = { node: "anyNode", rack: "anyRack", centre: "anyCentre", site: "anySite" } as const;
/**
 * The maximum number of node-count combinations for the local search of `estimateAllPools`. It is low because
 * the estimate is only shown as a hint next to a single-pool plan.
 */
const ESTIMATE_TRIES_MAX = 60;

/**
 * Estimates the node counts that all pools need to survive the loss of any one node, rack, centre or site.
 * The scope is the widest one among the scenario's power failures. The estimate only schedules the pods and
 * does not simulate. Returns undefined if the scenario has no such power failure, has no objective that
 * forbids Pending pods, has an empty pool, or uses a policy file.
 */
export async function estimateAllPools(
  opened: OpenedScenario,
): Promise<
  | { readonly survive: Survival; readonly plan: StaticPlan; readonly terms: TopologyTerms | undefined }
  | undefined
> {
  const { scenario } = opened.parsed;
  const { failures = [], objectives = [] } = scenario.spec;
  const scopes = failures.flatMap(({ kind, scope }) => (kind === "power" ? Object.keys(scope) : []));
  const widest = (["site", "centre", "rack", "node"] as const).find((scope) => scopes.includes(scope));
  const allowsNoPending = objectives.some(
    ({ metric, atMost }) => metric === "podsPendingAtEnd" && atMost === 0,
  );
  if (widest === undefined || !allowsNoPending) return undefined;
  const now = currentCounts(scenario);
  const pools = searchPools(opened, {}, now);
  if (pools.some(({ name }) => (now[name] ?? 0) === 0)) return undefined;
  const { model, policies } = (await compileAndValidate(opened)).study;
  const [policy] = policies;
  if (policy === undefined || policy.file !== undefined) return undefined;
  const survive = SURVIVAL_OF_SCOPE[widest];
  const planCluster = new PlanCluster(model, {
    profiles: policy.profiles,
    seed: model.seed,
    survive: [survive],
  });
  const task = { pools, ratios: [], now, triesMax: ESTIMATE_TRIES_MAX };
  return { survive, terms: model.terms, plan: planStatic(task, new FitCache(planCluster)) };
}
