/**
 * Finds what the required placement rules cost, by planning without them. Nothing is simulated.
 *
 * A search for each rule would take too long for many workloads, and would miss two rules that hide each other's cost.
 * Instead:
 *
 * 1. One search without any rule gives the cheapest nodes. If they cost as much as the plan, no rule costs anything.
 * 2. The rules are put back in ever smaller groups, as long as the pods still fit on those nodes. That takes one check for
 *    each group, and leaves the rules that are in the way.
 * 3. Each of the first few of those gets a search without it alone.
 *
 * For example, `pay` and `guest` each have an anti-affinity against the other, and 30 workloads have a spread constraint. The
 * plan has 12 nodes, and 3 without any rule. The spread constraints can be put back. Removing either anti-affinity saves
 * nothing, so the answer is that both together cost 9 nodes.
 */
import { sumOf } from "../base/units/lists.ts";
import type { Counts } from "../placement/pools/counts.ts";
import { poolsFrom } from "./months/schedule.ts";
import { Planner } from "./plan.ts";
import type { PlanTotals } from "./plan-totals.ts";
import { type PlanPool, workersIn } from "./pools.ts";
import type { RemovableRule, RemovableRules } from "./removable-rules.ts";
import { costOf, EPSILON, groupsOf, pointOf } from "./search/space.ts";

/** The cheapest nodes that were found by placement. */
export interface PlacedNodes {
  readonly counts: Counts;
  readonly nodes: number;
  readonly cost: number;
  /** Set if they have more nodes of some kind than the plan: the cheapest of the plan's own nodes that are enough. */
  readonly plannedPart?: PlacedNodes;
}

export interface RuleCost {
  /** The rules that were removed together. */
  readonly rules: readonly RemovableRule[];
  readonly without: PlacedNodes;
}

export interface RuleCosts {
  /** The month that needs most, in a plan by month. */
  readonly month?: number;
  readonly plannedNodes: number;
  /** The nodes with all rules. The plan has more if a simulation or another month needs them. */
  readonly withRules: PlacedNodes;
  /** It has several rules if each alone explains too little of what they cost together. */
  readonly dearest: RuleCost;
  /** What else was found to cost something, the dearest first. */
  readonly others: readonly RuleCost[];
  /** The number of rules that are in the way of cheaper nodes, but were not removed alone. */
  readonly untried: number;
  /** In a plan by month: the months without the dearest rule. */
  readonly monthsWithout?: PlanTotals;
}

export interface RuleCostTask {
  readonly planner: Planner;
  readonly rules: RemovableRules;
  readonly pools: readonly PlanPool[];
  /** The planned nodes. */
  readonly counts: Counts;
  /** True if a search by placement has found `counts`. */
  readonly isSearched: boolean;
  /** The nodes that stay in any case. */
  readonly owned: Counts;
}

/** Each search gets this part of the usual budget. */
const SEARCH_EFFORT = 0.1;
/** The budgets of steps 2 and 3. `work` divided by the number of pods gives the number of checks or searches. */
const CHECKS = { work: 12_000, min: 4, max: 48 };
const SEARCHES = { work: 2_000, min: 1, max: 5 };

/** Returns undefined if no rule costs anything, if the plan is interrupted, and for several clusters. */
export async function ruleCostsOf(task: RuleCostTask): Promise<RuleCosts | undefined> {
  const { planner, rules } = task;
  if (rules.all.length === 0 || planner.cluster.parts[0] !== planner.cluster) return undefined;
  const planned = placedNodes(task, task.counts);
  const floor = await cheapestWithoutAll(task);
  if (floor === undefined || !isCheaper(floor.without, planned)) return undefined;
  const withRules = task.isSearched ? planned : await searched(task, planner);
  // A short search can find cheaper nodes that the plan's search has missed. They are no saving if they also fit with all rules.
  const saves = async ({ without }: RuleCost): Promise<boolean> =>
    withRules !== undefined && isCheaper(without, withRules) && !(await planner.check(without.counts));
  if (withRules === undefined || !(await saves(floor))) return undefined;

  const compared = { plannedNodes: planned.nodes, withRules };
  const together = { ...floor, rules: await rulesInTheWay(task, floor) };
  if (together.rules.length === 1) return { ...compared, dearest: together, others: [], untried: 0 };
  const tried = together.rules.slice(0, budgetOf(SEARCHES, planner));
  const alone: RuleCost[] = [];
  for (const rule of tried) {
    const cost = await costWithout(task, [rule]);
    if (cost !== undefined && (await saves(cost))) alone.push(cost);
  }
  if (await isInterrupted(planner)) return undefined;
  alone.sort((a, b) => a.without.cost - b.without.cost);
  const savingOf = ({ without }: RuleCost): number => withRules.cost - without.cost;
  const [first, ...later] = alone;
  const untried = together.rules.length - tried.length;
  return first !== undefined && 2 * sumOf(alone, savingOf) >= savingOf(together)
    ? { ...compared, dearest: first, others: [...later, together], untried }
    : { ...compared, dearest: together, others: alone, untried };
}

/**
 * Returns how many of the planned nodes in these pools are only for the dearest rule. It compares with `plannedPart`, because
 * nodes of other kinds cannot be counted against the planned ones.
 */
export function nodesForDearest({ withRules, dearest }: RuleCosts, pools: readonly PlanPool[]): number {
  const nodesOf = ({ counts, plannedPart }: PlacedNodes): number =>
    workersIn(pools, plannedPart?.counts ?? counts);
  return nodesOf(withRules) - nodesOf(dearest.without);
}

/** Returns a planner for the same question without these rules. */
export function plannerWithout(
  removed: readonly RemovableRule[],
  { planner, rules }: Pick<RuleCostTask, "planner" | "rules">,
): Planner {
  return new Planner(rules.without(removed, planner.cluster), planner.task);
}

/**
 * A plan keeps the replicas of a store apart as well as today's nodes do. Without the store's own rule that can take more
 * nodes, which would hide the cost of all others, so those are also removed by themselves.
 */
async function cheapestWithoutAll(task: RuleCostTask): Promise<RuleCost | undefined> {
  const { planner, rules } = task;
  const stores = new Set(planner.cluster.today.flatMap(({ rule }) => rule.workloads));
  const others = rules.all.filter((rule) => !rules.spreadBy(rule).some((workload) => stores.has(workload)));
  const withoutAll = await costWithout(task, rules.all);
  if (others.length === 0 || others.length === rules.all.length) return withoutAll;
  const withoutOthers = await costWithout(task, others);
  return withoutOthers && !(withoutAll && isCheaper(withoutAll.without, withoutOthers.without))
    ? withoutOthers
    : withoutAll;
}

/** The rules that the budget leaves unchecked stay in the result. */
async function rulesInTheWay(task: RuleCostTask, floor: RuleCost): Promise<readonly RemovableRule[]> {
  let removed = floor.rules;
  const groups = halvesOf(removed);
  for (let checks = budgetOf(CHECKS, task.planner); checks > 0; checks--) {
    const group = groups.shift();
    if (group === undefined || (await isInterrupted(task.planner))) break;
    const fewer = removed.filter((rule) => !group.includes(rule));
    if (fewer.length > 0 && (await plannerWithout(fewer, task).check(floor.without.counts))) removed = fewer;
    else groups.push(...halvesOf(group));
  }
  return removed;
}

/** The later half comes first, so that of two rules whose removal has the same effect, the earlier one is named. */
function halvesOf(rules: readonly RemovableRule[]): (readonly RemovableRule[])[] {
  const middle = rules.length >> 1;
  return middle === 0 ? [] : [rules.slice(middle), rules.slice(0, middle)];
}

async function costWithout(
  task: RuleCostTask,
  rules: readonly RemovableRule[],
): Promise<RuleCost | undefined> {
  const without = await searched(task, plannerWithout(rules, task));
  return without && { rules, without };
}

/** With several kinds of node, a part of the planned nodes is searched first. That is quick, and the other search starts from it. */
async function searched(task: RuleCostTask, planner: Planner): Promise<PlacedNodes | undefined> {
  const planned = placedNodes(task, task.counts);
  const cheapestUpTo = async (most: Counts): Promise<PlacedNodes> => {
    const { counts } = await planner.search(SEARCH_EFFORT, { pools: poolsFrom(planner, task.owned, most) });
    const found = counts && placedNodes(task, counts);
    return found && isCheaper(found, planned) ? found : planned;
  };
  const kinds = groupsOf(planner.space).map((indices) =>
    task.pools.filter((_, index) => indices.includes(index)),
  );
  const plannedPart = kinds.length > 1 ? await cheapestUpTo(task.counts) : undefined;
  const found = await cheapestUpTo({});
  if (await isInterrupted(planner)) return undefined;
  const hasOtherMix = kinds.some((kind) => workersIn(kind, found.counts) > workersIn(kind, task.counts));
  return plannedPart && hasOtherMix ? { ...found, plannedPart } : found;
}

function placedNodes({ pools }: RuleCostTask, counts: Counts): PlacedNodes {
  return { counts, nodes: workersIn(pools, counts), cost: costOf({ pools }, pointOf({ pools }, counts)) };
}

function isCheaper(nodes: PlacedNodes, than: PlacedNodes): boolean {
  return nodes.cost * (1 + EPSILON) < than.cost;
}

function budgetOf({ work, min, max }: typeof CHECKS, { podCount }: Planner): number {
  return Math.min(max, Math.max(min, Math.floor(work / podCount)));
}

async function isInterrupted({ task }: Planner): Promise<boolean> {
  return (await task.proceed?.()) === false;
}
