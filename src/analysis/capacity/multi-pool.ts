/**
 * Sizes several pools at once. Simulating every combination of counts would take too long, so the search uses placement
 * alone (`plan.ts`), and simulation then checks only its answer and that answer's neighbours (`proof.ts`).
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
  /** Simulation showed that the answer holds, and that it fails with one node fewer in any pool. */
  readonly settled: boolean;
  /** Why no number of nodes is enough. */
  readonly hopeless?: string;
}

export interface MultiPoolPlan {
  readonly kind: "multiPool";
  readonly isFeasible: boolean;
  readonly folder: string;
  readonly report: MultiPoolReport;
  readonly terms: TopologyTerms | undefined;
}

/** Writes a counter-example to the results folder for each simulation that fails. */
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

/** How often the search is repeated after simulation has contradicted placement. */
const ROUNDS_MAX = 6;
/** Each repetition places this fraction more workload, as a reserve. */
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
/** The estimate is only a hint beside another answer, so its search is kept short. */
const ESTIMATE_TRIES_MAX = 60;

/**
 * For a scenario that powers off a named node, rack, centre or site and allows no Pending pod: the counts of all pools
 * that survive any one loss of that kind, by placement alone. Returns undefined for other scenarios.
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
