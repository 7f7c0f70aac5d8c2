/** The hint on sizing all pools that follows a plan for a single pool. */
import type { TopologyTerms } from "../base/topology-terms.js";
import type { OpenedScenario } from "../experiments/input/open-scenario.js";
import { compileWithFailures } from "../outages/compile-failures.js";
import type { Survival } from "../outages/survivals.js";
import { PlanCluster } from "../snapshot/pools/plan-cluster.js";
import { replicaRules } from "../snapshot/pools/replica-rules.js";
import { pricesOf } from "./machine-choice.js";
import { Planner } from "./plan.js";
import { currentCounts, keepsZones, searchPools } from "./pools.js";
import type { SearchResult } from "./search/search.js";

const SURVIVAL_OF_SCOPE = { node: "anyNode", rack: "anyRack", centre: "anyCentre", site: "anySite" } as const;
/** The estimate is only a hint, so it gets a part of the usual search budget. */
const EFFORT = 0.3;

/**
 * Estimates the node counts that all pools need to survive the loss of any one node, rack, centre or site.
 * The scope is the widest one among the scenario's power failures. The estimate only schedules the pods and
 * does not simulate. Returns undefined if the scenario has no such power failure, has no objective that
 * forbids Pending pods, has an empty pool, uses a policy file, or has arrivals, which placement does not see.
 */
export async function estimateAllPools(
  opened: OpenedScenario,
): Promise<
  | { readonly survive: Survival; readonly search: SearchResult; readonly terms: TopologyTerms | undefined }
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
  const pools = searchPools(opened, {}, pricesOf(opened));
  if (pools.some(({ name }) => (now[name] ?? 0) === 0)) return undefined;
  const { model, policies } = (await compileWithFailures(opened)).compiled;
  const [policy] = policies;
  if (policy === undefined || policy.file !== undefined || model.arrivals.length > 0) return undefined;
  const survive = SURVIVAL_OF_SCOPE[widest];
  const planCluster = new PlanCluster(model, {
    profiles: policy.profiles,
    seed: model.seed,
    survive: [survive],
  }).keepingToday(replicaRules(model), now, model.objects);
  const planner = new Planner(planCluster, {
    pools,
    ratios: [],
    now,
    keepsZones: keepsZones(scenario, [survive]),
  });
  return { survive, terms: model.terms, search: await planner.search(EFFORT) };
}
