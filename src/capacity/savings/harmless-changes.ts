/**
 * Keeps a plan's second answer from blocking ordinary operation. That answer changes manifests and takes nodes away, and either
 * can do so. Whatever scales to its maximum, is drained or rolls out in the first answer must still do so in the second.
 *
 * Say that a priority lets 5 nodes do instead of 12, but leaves no capacity for a surge pod. The nodes are then given back, one
 * at a time, until the rollout finishes. If that leaves too small a saving, there is no second answer.
 */
import { OrdinaryOperation } from "../../assessment/fixes/ordinary-operation.ts";
import { present } from "../../base/assert.ts";
import type { BlockedOperation } from "../../base/operations.ts";
import { withFields } from "../../experiments/input/derived-scenario.ts";
import { compileAndValidate } from "../../experiments/input/open-scenario.ts";
import type { Counts } from "../../placement/pools/counts.ts";
import { type PlanHooks, PlanStopped, poolOf } from "../plan-options.ts";
import { groupOf } from "../pools.ts";
import type { PlanSetup } from "../setup.ts";
import { withCounts, withScenario } from "../variant.ts";

/** Returns an operation that these manifests and nodes block, if there is one. */
export type OperationTest = (setup: PlanSetup, counts: Counts) => Promise<BlockedOperation | undefined>;

/** `first` is the first answer. An autoscaler whose maximum it does not fit gets less far on fewer nodes, which is no harm. */
export function operationTest(
  first: { readonly setup: PlanSetup; readonly counts: Counts },
  execution: PlanHooks,
  folder: string,
): OperationTest {
  const operationOf = async ({ opened }: PlanSetup, counts: Counts): Promise<OrdinaryOperation> => {
    const scenario = withFields(withCounts(opened.parsed.scenario, counts), { failures: [], objectives: [] });
    const { compiled } = await compileAndValidate(withScenario(opened, scenario));
    return new OrdinaryOperation(compiled, poolOf(execution));
  };
  let original: OrdinaryOperation | undefined;
  return async (setup, counts) => {
    original ??= await operationOf(first.setup, first.counts);
    const harms = await (await operationOf(setup, counts)).harmsAgainst(original);
    if (harms === undefined) throw new PlanStopped(folder);
    return harms.find(({ hadFinished }) => hadFinished)?.operation;
  };
}

/**
 * Returns the first of the `candidates` on which nothing is blocked, or else what is blocked on the last. Each has more nodes
 * than the one before it, and more nodes are taken to block no more.
 */
export async function fewestHarmless(
  candidates: readonly Counts[],
  test: (counts: Counts) => ReturnType<OperationTest>,
): Promise<{ readonly counts: Counts } | { readonly blocked: BlockedOperation }> {
  const at = (index: number): Counts => present(candidates[index], "the index is that of a candidate");
  if ((await test(at(0))) === undefined) return { counts: at(0) };
  const blocked = await test(at(candidates.length - 1));
  if (blocked !== undefined) return { blocked };
  let [harmful, harmless] = [0, candidates.length - 1];
  while (harmless - harmful > 1) {
    const middle = Math.floor((harmful + harmless) / 2);
    if ((await test(at(middle))) === undefined) harmless = middle;
    else harmful = middle;
  }
  return { counts: at(harmless) };
}

/** Nodes are given back to all pools in turn, but a blocked workload may use only some. The other kinds return to `least`. */
export async function withoutUnneededKinds(
  harmless: Counts,
  least: Counts,
  test: (counts: Counts) => ReturnType<OperationTest>,
): Promise<Counts> {
  const grown = Object.entries(least).filter(([pool, count]) => harmless[pool] !== count);
  const kinds = [...Map.groupBy(grown, ([pool]) => groupOf(pool)).values()];
  let [counts, keptCount] = [harmless, kinds.length];
  for (const pools of kinds) {
    const fewer = { ...counts, ...Object.fromEntries(pools) };
    // Without any of them, the operation is known to be blocked.
    if (keptCount > 1 && (await test(fewer)) === undefined) [counts, keptCount] = [fewer, keptCount - 1];
  }
  return counts;
}

/** Lists the counts on the way from `from` to `to`. Each step adds a node to the pool that lacks the most. */
export function countsBetween(from: Counts, to: Counts): Counts[] {
  const steps = [from];
  for (let counts = from; ; steps.push(counts)) {
    const lacking = (pool: string): number => (to[pool] ?? 0) - (counts[pool] ?? 0);
    const [pool] = Object.keys(to).sort((a, b) => lacking(b) - lacking(a));
    if (pool === undefined || lacking(pool) <= 0) return steps;
    counts = { ...counts, [pool]: (counts[pool] ?? 0) + 1 };
  }
}
