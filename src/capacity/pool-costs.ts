/** Finds what the rules and the namespaces cost in a plan of one pool. Its runs do not show that, so the pods are placed. */
import type { OpenedScenario } from "../experiments/input/open-scenario.ts";
import { compileWithFailures } from "../outages/compile-failures.ts";
import type { MultiPoolReport } from "./multi-pool-report.ts";
import { Planner } from "./plan.ts";
import { isAborted, type PlanHooks } from "./plan-options.ts";
import { poolPlacement } from "./pool-placement.ts";
import { hasPrices, type PricedPools } from "./pools.ts";
import type { RemovableRules } from "./removable-rules.ts";
import { ruleCostsOf } from "./rule-costs.ts";
import { tenantCostsOf } from "./tenant-costs.ts";

export type PoolCosts = Pick<MultiPoolReport, "ruleCosts" | "tenants">;

/** The result is empty if the nodes or the pods change during a run, because a placement cannot follow that. */
export async function poolCostsOf(
  opened: OpenedScenario,
  rules: RemovableRules,
  planned: { readonly pool: string; readonly count: number },
  { pools, now }: PricedPools,
  execution: PlanHooks,
): Promise<PoolCosts> {
  if (planned.count === 0 || (rules.all.length === 0 && !hasPrices(pools))) return {};
  const { compiled, objectives } = await compileWithFailures(opened, [planned]);
  const placement = await poolPlacement(compiled, objectives);
  if (placement === undefined) return {};
  const counts = { ...now, [planned.pool]: planned.count };
  // The losses name the nodes of the planned count, so no search may go above it.
  const limited = pools.map((pool) => ({ ...pool, max: planned.count }));
  const proceed = async (): Promise<boolean> => !isAborted(execution);
  const planner = new Planner(placement.strict, { pools: limited, ratios: [], now, proceed });
  const ruleCosts = await ruleCostsOf({ planner, rules, pools, counts, isSearched: false, owned: {} });
  return {
    ...(ruleCosts && { ruleCosts }),
    ...(hasPrices(pools) && { tenants: tenantCostsOf(placement.all, pools, counts) }),
  };
}
