/** Finds how many nodes are needed with only one kind of node, in equal numbers in every zone. */
import type { Counts } from "../placement/pools/counts.ts";
import type { Planner } from "./plan.ts";
import { type PlanPool, sizedPools } from "./pools.ts";
import { equalSizes, type SearchPool } from "./search/space.ts";
import { EQUAL_COUNTS_EFFORT, typeChoicesIn, withCount } from "./single-types.ts";

export interface SizeAnswer {
  /** The name of the pools, or the machine type if the plan chooses among types. */
  readonly size: string;
  /** Set if the type replaces only this one of several pools. The others have their cheapest single type. */
  readonly pool?: string;
  /** The number of nodes of this size. It is null if none of the counts tried is enough. */
  readonly nodes: number | null;
  /** The cost of all pools. */
  readonly cost?: number;
  /** Why no count is enough. */
  readonly reason?: string;
  /** True if the counts break the limits or ratios of `spec.plan`, so that they cannot be the plan's answer. */
  readonly isOutsideLimits?: boolean;
}

/** Lets each of the scenario's pools replace all others. The planner remembers the counts, so its later searches do no worse. */
export async function sizesOf(planner: Planner, pools: readonly PlanPool[]): Promise<SizeAnswer[]> {
  const answers: SizeAnswer[] = [];
  for (const [size, kind] of Map.groupBy(sizedPools(pools), ({ group }) => group)) {
    const limits = pools.map((pool) => (pool.isControlPlane ? pool : { ...pool, min: 0, max: 0 }));
    answers.push({ size, ...(await withOnly(planner, kind, limits)) });
  }
  return answers;
}

/** Compares the machine types for each pool. Meanwhile the other pools have the nodes in `others`. */
export async function typeSizesOf(
  planner: Planner,
  pools: readonly PlanPool[],
  others: Counts,
): Promise<SizeAnswer[]> {
  const sized = sizedPools(pools);
  const hasSeveral = new Set(sized.map(({ candidateFor, group }) => candidateFor ?? group)).size > 1;
  const answers: SizeAnswer[] = [];
  for (const choice of hasSeveral ? typeChoicesIn(sized) : [sized]) {
    const pool = choice.find(({ candidateFor }) => candidateFor !== undefined)?.candidateFor;
    const isReplaced = ({ candidateFor, group }: PlanPool): boolean =>
      !hasSeveral || (candidateFor ?? group) === pool;
    const limits = pools.map((limited) =>
      isReplaced(limited) && !limited.isControlPlane
        ? { ...limited, min: 0, max: 0 }
        : withCount(limited, others),
    );
    const replaced = sized.filter(isReplaced);
    for (const [size, kind] of Map.groupBy(replaced, ({ type, group }) => type ?? group))
      answers.push({
        size,
        ...(hasSeveral && pool !== undefined && { pool }),
        ...(await withOnly(planner, kind, limits)),
      });
  }
  return answers;
}

/** Opens the pools of one kind, while the others keep their `limits`. */
async function withOnly(
  planner: Planner,
  kind: readonly PlanPool[],
  limits: readonly SearchPool[],
): Promise<Omit<SizeAnswer, "size">> {
  const pools = limits.map((pool, index) =>
    kind.some(({ name }) => name === pool.name) ? { ...pool, min: 0, max: planner.ample(index) } : pool,
  );
  const { counts, cost } = await planner.search(EQUAL_COUNTS_EFFORT, {
    pools,
    ratios: equalSizes({ pools }),
  });
  if (counts === null) {
    const reason = planner.obstacle(pools);
    return { nodes: null, ...(reason === undefined ? {} : { reason }) };
  }
  const nodes = kind.reduce((sum, { name }) => sum + (counts[name] ?? 0), 0);
  return { nodes, cost, ...(planner.allows(counts) ? {} : { isOutsideLimits: true }) };
}
