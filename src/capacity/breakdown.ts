/**
 * Explains the number of a plan's nodes, in steps from the sum of the requests to the plan.
 *
 * A search for the cheapest nodes at each step would be slow, and would compare different kinds of node. Instead, the
 * plan's own nodes are put in one order. Each step adds a requirement to those before it, and takes further nodes in
 * that order until the pods fit. The steps are therefore never negative, and add up to the plan.
 *
 * A rule can cost nodes at every step, and most of them after a loss. The nodes that a plan without the dearest rule saves
 * (rule-costs.ts) are therefore set aside as a step of their own, and the other steps are measured without that rule.
 *
 * The steps keep the plan's mix of node types. If some pods need a rare type, the step for fragmentation or placement
 * rules is too large, and the later ones too small.
 */
import { smallestBetween, smallestByDoubling } from "../base/units/bisect.ts";
import type { Counts } from "../placement/pools/counts.ts";
import type { PlanCluster } from "../placement/pools/plan-cluster.ts";
import { constraintsOf } from "../report/phrases/constraints.ts";
import { capacityOf, type NodeSet, poolsOfClass, separateSets, totalRequests } from "./node-sets.ts";
import { Planner } from "./plan.ts";
import type { PlanPool } from "./pools.ts";
import { nodesForDearest, type RuleCosts } from "./rule-costs.ts";
import { withoutAnyRules } from "./rules.ts";
import { isMet, pointOf } from "./search/space.ts";

/** `lossPacking` is what a loss needs beyond replacing the lost capacity, and `rest` what placement does not need. */
export type StepName =
  | "requests"
  | "daemonSets"
  | "packing"
  | "rules"
  | "loss"
  | "lossPacking"
  | "drain"
  | "headroom"
  | "dearestRule"
  | "rest";

export interface NodeBreakdown {
  /** The month that needs most, in a plan by month. */
  readonly month?: number;
  /** True if the cluster is too large to schedule its pods for each step. The steps are then lower bounds from sums. */
  readonly isBySums: boolean;
  /** The sets of nodes that share no pods, the largest first. */
  readonly sets: readonly SetBreakdown[];
}

export interface SetBreakdown {
  readonly pools: readonly string[];
  readonly nodes: number;
  /** It is undefined if no pod needs these nodes. */
  readonly division: RequestDivision | undefined;
  /** The nodes that each step adds. Their sum is `nodes`, and a step that adds none is absent. */
  readonly steps: Readonly<Partial<Record<StepName, number>>>;
}

/** The requests for the resource that takes most nodes, in the units of `Demand`. */
export interface RequestDivision {
  readonly resource: string;
  readonly requested: number;
  /** What the nodes that the plan does not size offer to the same pods. */
  readonly onOtherNodes: number;
  /** The mean over the planned nodes. */
  readonly perNode: number;
  readonly largestPod: number;
  readonly nodes: number;
}

interface StepTally extends NodeSet {
  /** The pool of each planned node, in the order in which the steps take them. */
  readonly order: readonly string[];
  readonly steps: Partial<Record<StepName, number>>;
  taken: number;
  /** The nodes that are set aside for the dearest rule. */
  reserved: number;
}

interface WithoutDearestRule extends RuleCosts {
  readonly cluster: PlanCluster;
}

/** Each set of nodes needs its own checks, whose time grows with the number of pods. */
const SETS_TIMES_PODS_MAX = 3_000;

/** Returns undefined for several clusters. The planned counts must be enough. */
export function breakdownOf(
  planner: Planner,
  pools: readonly PlanPool[],
  planned: Counts,
  relaxed?: WithoutDearestRule,
): NodeBreakdown | undefined {
  const counts = { ...planner.task.now, ...planned };
  if (planner.cluster.parts[0] !== planner.cluster) return undefined;
  const divide = (set: StepTally, of: "allocatable" | "free") => divisionOf(planner, counts, set, of);
  const used = planner.demand.suppliers.map(({ name }) => name).filter((name) => counts[name] !== 0);
  const talliesOf = (prefersUntainted: boolean): StepTally[] =>
    separateSets(planner.demand, used, prefersUntainted)
      .map((set) => ({ ...set, order: orderOf(pools, set, counts), steps: {}, taken: 0, reserved: 0 }))
      .filter(({ order }) => order.length > 0)
      .sort((a, b) => b.order.length - a.order.length);
  const byTaints = talliesOf(true);
  const overflows = byTaints.some((set) => (divide(set, "free")?.nodes ?? 0) > set.order.length);
  const sets = overflows ? talliesOf(false) : byTaints;
  const isBySums = planner.isLarge || sets.length * planner.podCount > SETS_TIMES_PODS_MAX;
  for (const set of sets) {
    take(set, "requests", divide(set, "allocatable")?.nodes ?? 0);
    take(set, "daemonSets", divide(set, "free")?.nodes ?? 0);
  }
  if (relaxed) reserve(sets, relaxed, pools);
  const cluster = relaxed && sets.some(({ reserved }) => reserved > 0) ? relaxed.cluster : planner.cluster;
  measure(planner, cluster, sets, counts, isBySums);
  for (const set of sets) {
    take(set, "rest", set.order.length);
    if (set.reserved > 0) set.steps.dearestRule = set.reserved;
  }
  const resultOf = (set: StepTally): SetBreakdown => ({
    pools: [...new Set(set.order)].sort(),
    nodes: set.taken + set.reserved,
    division: divide(set, "allocatable"),
    steps: set.steps,
  });
  return { isBySums, sets: sets.map(resultOf) };
}

/** The sets that shrink most without the rule come first. Its nodes never include those that the requests need. */
function reserve(sets: readonly StepTally[], costs: RuleCosts, pools: readonly PlanPool[]): void {
  const savedIn = (set: StepTally): number =>
    nodesForDearest(
      costs,
      pools.filter(({ name }) => set.pools.includes(name)),
    );
  const bySaving = sets.toSorted((a, b) => savedIn(b) - savedIn(a));
  let left = nodesForDearest(costs, pools);
  for (const limitOf of [savedIn, () => left])
    for (const set of bySaving) {
      const nodes = Math.max(0, Math.min(left, limitOf(set), set.order.length - set.taken - set.reserved));
      set.reserved += nodes;
      left -= nodes;
    }
}

type CountsFit = (counts: Counts) => boolean;

/** Adds the steps that need the scheduler, and the headroom. */
function measure(
  planner: Planner,
  cluster: PlanCluster,
  sets: readonly StepTally[],
  planned: Counts,
  isBySums: boolean,
): void {
  const { demand } = planner;
  const task = { ...planner.task, keepsZones: false };
  const place = (step: StepName, change: Parameters<PlanCluster["with"]>[0]): Planner => {
    const own = new Planner(cluster.with(change), { ...task, utilisation: undefined });
    const hasSums: CountsFit = (counts) =>
      own.space.requirements.every((one) => isMet(one, pointOf(task, counts)));
    raise(sets, step, planned, isBySums ? hasSums : (counts) => own.fits(counts));
    return own;
  };
  const pinned = sets.flatMap(({ pools, classes }) =>
    classes.filter((one) => pools.some((name) => !poolsOfClass(demand, one).includes(name))),
  );
  const objects = withoutAnyRules(cluster.objects, new Set(pinned.map(({ workload }) => workload)));
  const [hasLoss, hasDrain] = [cluster.survive.length > 0, cluster.drained > 0];
  place("packing", { survive: [], drained: 0, objects });
  place("rules", { survive: [], drained: 0 });
  const withLoss = hasLoss && place("loss", { drained: 0 });
  if (withLoss && !isBySums) for (const set of sets) splitLoss(withLoss, set, planned);
  if (hasDrain && !isBySums) place("drain", {});
  if (task.utilisation === undefined) return;
  const limited = new Planner(cluster, task);
  raise(sets, "headroom", planned, (counts) => limited.brokenRule(counts) === undefined);
}

/** Takes further nodes of one set after another. The sets that come later have all their nodes meanwhile. */
function raise(sets: readonly StepTally[], step: StepName, planned: Counts, fits: CountsFit): void {
  const open = sets.filter(({ taken, order }) => taken < order.length);
  const soFar = open.flatMap((set) => Object.entries(firstOf(set, set.taken)));
  if (open.length === 0 || fits({ ...planned, ...Object.fromEntries(soFar) })) return;
  let counts = planned;
  for (const set of open) {
    const left = set.order.length - set.taken;
    const isEnough = (more: number): boolean =>
      more === left || fits({ ...counts, ...firstOf(set, set.taken + more) });
    take(set, step, set.taken + (isEnough(0) ? 0 : (smallestByDoubling(0, left, isEnough) ?? left)));
    counts = { ...counts, ...firstOf(set, set.taken) };
  }
}

/**
 * The capacity that the pods needed before may survive the loss and still be too little: the scheduler has spread the
 * pods over all nodes, and the lost ones must fit into the gaps. If that is why they stay Pending, and not a placement
 * rule, the further nodes are a step of their own.
 */
function splitLoss(planner: Planner, set: StepTally, planned: Counts): void {
  const resource = divisionOf(planner, planned, set, "free")?.resource ?? "pods";
  const capacity = (length: number) =>
    capacityOf(planner, { ...planned, ...firstOf(set, length) }, set, resource);
  const before = set.taken - (set.steps.loss ?? 0);
  const { intact } = capacity(before);
  const enough = smallestBetween(before - 1, set.taken, (length) => capacity(length).afterLoss >= intact);
  if (enough === set.taken) return;
  const { left } = planner.answer({ ...planned, ...firstOf(set, set.taken - 1) });
  if (constraintsOf(left)[0]?.code !== "resource") return;
  set.steps.loss = enough - before;
  set.steps.lossPacking = set.taken - enough;
}

function firstOf({ order }: StepTally, length: number): Counts {
  const first = order.slice(0, length);
  return Object.fromEntries(
    [...new Set(order)].map((pool) => [pool, first.filter((name) => name === pool).length]),
  );
}

function take(set: StepTally, step: StepName, total: number): void {
  const nodes = Math.min(total, set.order.length - set.reserved) - set.taken;
  if (nodes <= 0) return;
  set.steps[step] = nodes;
  set.taken += nodes;
}

/** Any number of the first nodes has about the plan's mix of kinds, and is spread evenly over the zones. */
export function orderOf(pools: readonly PlanPool[], set: Pick<NodeSet, "pools">, counts: Counts): string[] {
  const own = pools.filter(({ name, isControlPlane }) => !isControlPlane && set.pools.includes(name));
  return [...Map.groupBy(own, ({ group }) => group).values()]
    .flatMap((group, kind) =>
      group
        // Each kind starts in another zone.
        .flatMap(({ name }, zone) =>
          Array.from({ length: counts[name] ?? 0 }, (_, round) => ({
            name,
            turn: round * group.length + ((zone + kind) % group.length),
          })),
        )
        .sort((a, b) => a.turn - b.turn)
        .map(({ name }, index, all) => ({ name, fraction: index / all.length })),
    )
    .sort((a, b) => a.fraction - b.fraction)
    .map(({ name }) => name);
}

function divisionOf(
  { demand }: Planner,
  counts: Counts,
  set: StepTally,
  of: "allocatable" | "free",
): RequestDivision | undefined {
  const divisions = [...totalRequests(set)].map(([resource, requested]) => {
    const sum = (isSized: boolean): number =>
      demand.suppliers
        .filter(({ name }) => set.pools.includes(name) && set.order.includes(name) === isSized)
        .reduce((total, one) => total + (one[of].get(resource) ?? 0) * (counts[one.name] ?? 1), 0);
    const [onPlanned, onOtherNodes] = [sum(true), sum(false)];
    const largestPod = Math.max(...set.classes.map(({ requests }) => requests.get(resource) ?? 0));
    const exact =
      onPlanned === 0 ? 0 : (Math.max(0, requested - onOtherNodes) * set.order.length) / onPlanned;
    const perNode = onPlanned / set.order.length;
    return {
      exact,
      division: { resource, requested, onOtherNodes, perNode, largestPod, nodes: Math.ceil(exact) },
    };
  });
  return divisions.sort((a, b) => b.exact - a.exact)[0]?.division;
}
