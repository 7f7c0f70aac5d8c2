/** Plans node counts by scheduling the pods, without simulating time. */

import { present } from "../base/assert.ts";
import { placeText, type TopologyTerms, termFor } from "../base/topology-terms.ts";
import { smallestBetween } from "../base/units/bisect.ts";
import type { PoolOptions } from "../experiments/runner/pool.ts";
import { type Counts, centreOfPool } from "../placement/pools/counts.ts";
import { type Demand, obstacleOf } from "../placement/pools/demand.ts";
import { answerInWorkers } from "../placement/pools/parallel-check.ts";
import type { ClusterPart, FitResult, PlanCluster } from "../placement/pools/plan-cluster.ts";
import { constraintOf } from "../report/phrases/constraints.ts";
import { lossText } from "./detail-text.ts";
import { equalZonesOf, tiedToZone } from "./equal-zones.ts";
import { type BoundInput, repairsOf, requirementsOf } from "./requirements.ts";
import { type CountSearchResult, cheapest, type SearchTask } from "./search/search.ts";
import {
  admits,
  type CountVector,
  comparePoints,
  costOf,
  countsOf,
  groupsOf,
  isMet,
  pointOf,
  type SearchPool,
  type Space,
  type SupplyRequirement,
} from "./search/space.ts";
import { isEven, withZonesSorted } from "./search/zones.ts";

export interface PlanTask {
  /** A pool's `max` may be Infinity. The planner then sets one that cannot restrict the answer. */
  readonly pools: readonly SearchPool[];
  readonly ratios: readonly Counts[];
  /** The scenario's current node counts, with 0 for pools that do not exist yet. */
  readonly now: Counts;
  /** The largest fraction of the allocatable CPU and memory that pods may request, also after a loss. */
  readonly utilisation?: number | undefined;
  /** If true, every zone that has nodes now keeps at least one. */
  readonly keepsZones?: boolean;
  readonly terms?: TopologyTerms | undefined;
  /** Called before each check. If it returns false, the search ends. */
  readonly proceed?: () => Promise<boolean>;
  /** Without it, all checks run in this thread. */
  readonly pool?: PoolOptions;
}

/** The scheduling result if one pool has one node fewer than the plan recommends. */
export interface OneLess {
  readonly pool: string;
  readonly counts: Counts;
  readonly answer: FitResult;
}

/** Node counts that were checked, with the result. */
export interface CheckedCounts {
  readonly counts: Counts;
  readonly answer: FitResult;
}

export interface StaticPlan {
  readonly now: FitResult;
  readonly search: CountSearchResult;
  readonly oneLess: readonly OneLess[];
  /**
   * The minimum count of each existing pool if all other pools keep their current count; null if even its maximum
   * is not enough. It is empty for a large cluster, where each count takes seconds to check.
   */
  readonly alone: Readonly<Record<string, number | null>>;
}

type PartBounds = BoundInput & Partial<ClusterPart>;

/** The budget of a search step, in checks times pods. The time of a check grows with the number of pods. */
const WORK_MAX = 12_000;
const [TRIES_MIN, TRIES_MAX] = [10, 1_500];
/** From this number of pods, a plan leaves out the checks that only add detail. */
const LARGE_PODS = 2_000;

/** Answers questions about node counts for one set of workloads, and caches the scheduling results. */
export class Planner {
  readonly cluster: PlanCluster;
  readonly task: PlanTask;
  readonly space: Space;
  readonly podCount: number;
  /** One for each part of the cluster. */
  readonly #bounds: readonly PartBounds[];
  readonly #known = new Map<string, FitResult>();
  /** The last loss that left pods Pending. It is checked first, because it is the most likely to do so again. */
  #lastFailedLoss: string | undefined;

  constructor(cluster: PlanCluster, task: PlanTask) {
    this.cluster = cluster;
    this.task = task;
    this.#bounds = cluster.parts.map((one) => {
      const { survive, exemptLosses, racks, today, drained, part } = one;
      return { ...task, ...part, demand: one.demand(), survive, exemptLosses, racks, today, drained };
    });
    const classes = this.#bounds.flatMap(({ demand }) => demand.classes);
    this.podCount = classes.reduce((sum, { pods }) => sum + pods.length, 0);
    const requirements = [...this.#bounds.flatMap(requirementsOfPart), ...zoneRules(task)];
    const equalZones = this.#bounds.flatMap((bounds) => (bounds.isScaledUp ? [] : equalZonesOf(bounds)));
    const pools = task.pools.map((pool, index) => {
      const sameKind = equalZones.flatMap((zones) => {
        const kind = Math.max(...zones.map((zone) => zone.indexOf(index)));
        return zones.flatMap((zone) => zone[kind] ?? []);
      });
      const ample = () => Math.max(...[index, ...sameKind].map((one) => this.#ampleCount(one, requirements)));
      return Number.isFinite(pool.max) ? pool : { ...pool, max: ample() };
    });
    this.space = { pools, ratios: task.ratios, requirements, equalZones };
  }

  /** Only the questions about one cluster need it. */
  get demand(): Demand {
    return present(this.#bounds[0], "a plan has a cluster").demand;
  }

  get isLarge(): boolean {
    return this.podCount >= LARGE_PODS;
  }

  /** Schedules the pods on these counts. Pools that are not listed keep their current counts. */
  answer(counts: Counts): FitResult {
    const all = { ...this.task.now, ...counts };
    return this.#answerOf(all) ?? this.#record(all, this.cluster.answer(all, this.#lastFailedLoss));
  }

  /** Like `answer(counts).fits`, but it rejects counts that miss a requirement without scheduling any pod. */
  fits(counts: Counts): boolean {
    return this.#meetsRequirements(counts) && this.answer(counts).fits;
  }

  /** Like {@link fits}, but it uses the task's workers. */
  async check(counts: Counts): Promise<boolean> {
    return this.#meetsRequirements(counts) && (await this.#answerInWorkers(counts)).fits;
  }

  async #answerInWorkers(counts: Counts): Promise<FitResult> {
    const { now, pool = { workers: 0 } } = this.task;
    const all = { ...now, ...counts };
    const check = { counts: all, first: this.#lastFailedLoss };
    return (
      this.#answerOf(all) ??
      this.#record(all, await answerInWorkers(this.cluster, check, this.podCount, pool))
    );
  }

  #meetsRequirements(counts: Counts): boolean {
    const point = pointOf(this.space, { ...this.task.now, ...counts });
    return this.space.requirements.every((one) => isMet(one, point));
  }

  #answerOf(counts: Counts): FitResult | undefined {
    return this.#known.get(pointOf(this.space, counts).join());
  }

  #record(counts: Counts, placed: FitResult): FitResult {
    this.#lastFailedLoss = placed.duringDrain?.lost ?? placed.lost ?? this.#lastFailedLoss;
    const rule = this.brokenRule(counts);
    const answer = placed.fits && rule !== undefined ? { ...placed, fits: false, rule } : placed;
    this.correct(counts, answer);
    return answer;
  }

  /** Whether the counts are within the limits and ratios, and meet the requirements. */
  allows(counts: Counts): boolean {
    return admits(this.space, pointOf(this.space, counts));
  }

  /** Returns a rule of the plan that the counts break, such as the target utilisation. */
  brokenRule(counts: Counts): string | undefined {
    const point = pointOf(this.space, { ...this.task.now, ...counts });
    return this.space.requirements.find((one) => one.isRule === true && !isMet(one, point))?.text;
  }

  /** Overrides the scheduling result with that of a simulation. */
  correct(counts: Counts, answer: FitResult): void {
    this.#known.set(pointOf(this.space, counts).join(), answer);
  }

  /** `effort` scales the budget of checks. `change` can set other limits, ratios or another observer. */
  search(
    effort = 1,
    change: Partial<Pick<SearchTask, "pools" | "ratios" | "proceed">> = {},
  ): Promise<CountSearchResult> {
    const tries = Math.min(TRIES_MAX, Math.max(TRIES_MIN, WORK_MAX / Math.max(1, this.podCount)));
    return cheapest({
      ...this.space,
      known: this.#tried(true).map((point) => countsOf(this.space, point)),
      isEnough: async (counts) => (await this.#answerInWorkers(counts)).fits,
      repair: (counts, factor) => {
        const answer = this.answer(counts);
        return this.#bounds
          .filter(({ cluster, isScaledUp }) => cluster === answer.cluster && isScaledUp === answer.isScaledUp)
          .flatMap((bounds) => repairsOf(bounds, counts, answer, factor));
      },
      rejection: (counts) => {
        const answer = this.answer(counts);
        return { isEstimate: answer.isRare === true, unevenPools: this.unevenPools(answer) };
      },
      triesMax: Math.ceil(tries * effort),
      proceed: this.task.proceed,
      ...change,
    });
  }

  /** Returns the indices of the pools that can take a Pending pod which is tied to one zone. */
  unevenPools(answer: FitResult): number[] {
    const hasVolumes = this.cluster.parts.some(({ objects }) =>
      objects.some(({ kind }) => kind === "PersistentVolume"),
    );
    const tied = tiedToZone(answer, hasVolumes);
    if (tied.length === 0) return [];
    const workloads = this.workloadsOf(tied);
    return this.poolsFor(workloads).flatMap((isUsable, index) => (isUsable ? index : []));
  }

  /** Returns the `namespace/name` of the workloads of these pods. */
  workloadsOf(pods: readonly string[]): string[] {
    const classes = this.#bounds.flatMap(({ demand }) => demand.classes);
    return [...new Set(pods.flatMap((pod) => classes.find((one) => one.pods.includes(pod))?.workload ?? []))];
  }

  /** Whether a change of the counts leaves equal zones even, unless they were uneven before. */
  staysEven(before: Counts, after: Counts): boolean {
    const { space } = this;
    return isEven(space, pointOf(space, after)) || !isEven(space, pointOf(space, before));
  }

  /** Whether smaller counts that fit would do so only by an accident: they are uneven, or fail with equal zones exchanged. */
  isAccident(before: Counts, after: Counts): boolean {
    const { space } = this;
    const keyOf = (point: CountVector): string => withZonesSorted(space, point).join();
    const key = keyOf(pointOf(space, after));
    const hasFailed = (point: CountVector): boolean =>
      keyOf(point) === key && this.unevenPools(this.answer(countsOf(space, point))).length === 0;
    return !this.staysEven(before, after) || this.#tried(false).some(hasFailed);
  }

  /** Returns the result with the best counts that any question has found since, if they are better. */
  improved(result: CountSearchResult): CountSearchResult {
    const { space } = this;
    const [best] = this.#tried(true)
      .filter((point) => admits(space, point))
      .filter((point) => result.counts === null || !this.isAccident(result.counts, countsOf(space, point)))
      .sort((a, b) => comparePoints(space, a, b));
    if (best === undefined) return result;
    const cost = costOf(space, best);
    return {
      ...result,
      counts: countsOf(space, best),
      cost,
      proven: result.proven || cost <= (result.bound ?? 0),
    };
  }

  /** Returns the failure of the largest counts tried, where a lack of capacity is least likely to hide the cause. */
  largestFailure(): FitResult {
    const total = (point: CountVector): number => point.reduce((sum, count) => sum + count, 0);
    const [largest] = this.#tried(false).sort((a, b) => total(b) - total(a));
    return this.answer(largest === undefined ? {} : countsOf(this.space, largest));
  }

  /** Returns every check so far, in the order in which they were made. */
  trials(): CheckedCounts[] {
    return [...this.#known].map(([key, answer]) => ({
      counts: countsOf(this.space, key.split(",").map(Number)),
      answer,
    }));
  }

  #tried(fits: boolean): CountVector[] {
    return [...this.#known]
      .filter(([, answer]) => answer.fits === fits)
      .map(([key]) => key.split(",").map(Number));
  }

  /**
   * Returns 1 for each pool that can take a pod of these workloads (`namespace/name`), and 0 for the others. If none of
   * them is known, every pool that takes pods counts. With `clusters`, only their pools do.
   */
  poolsFor(workloads: readonly string[], clusters?: readonly string[]): number[] {
    const parts = this.#bounds.filter(({ cluster = "" }) => clusters?.includes(cluster) ?? true);
    const takesPods = (pool: string, { suppliers, classes }: Demand): boolean => {
      const own = classes.filter(({ workload }) => workloads.includes(workload));
      const index = suppliers.findIndex(({ name }) => name === pool);
      return index >= 0 && (own.length > 0 ? own : classes).some(({ slots }) => slots[index] !== 0);
    };
    return this.space.pools.map(({ name }) => Number(parts.some(({ demand }) => takesPods(name, demand))));
  }

  /** Returns a count for the pool with which it could hold twice all the pods that may use it. */
  ample(index: number): number {
    return this.#ampleCount(index, this.space.requirements);
  }

  /** Says why no counts within the limits of `pools` are enough, as far as the requirements show it. */
  obstacle(pools: readonly SearchPool[] = this.space.pools): string | undefined {
    const most = { ...this.task.now, ...Object.fromEntries(pools.map(({ name, max }) => [name, max])) };
    const [tooLarge] = this.#bounds.flatMap(
      ({ demand }) => obstacleOf(demand, (name) => most[name] !== 0) ?? [],
    );
    if (tooLarge !== undefined) return tooLarge;
    const missed = this.space.requirements.find((one) => !isMet(one, pointOf(this.space, most)));
    if (missed === undefined) return undefined;
    const helpful = pools.filter(({ max }, index) => max > 0 && (missed.perNode[index] ?? 0) > 0);
    if (helpful.length === 0)
      return (
        this.#blockingRule(most) ?? `the plan needs ${missed.text}, but no pool that the pods may use is left`
      );
    const limits = helpful.map(({ name, max }) => `${max} in ${name}`).join(", ");
    return `the plan needs ${missed.text}, which takes more nodes than the limits allow (${limits})`;
  }

  /** Names the rule that keeps a pod Pending although every pool has ample nodes, up to the counts in `most`. */
  #blockingRule(most: Counts): string | undefined {
    if (this.isLarge) return undefined;
    const ample = this.space.pools.map(({ name }, index) => Math.min(most[name] ?? 0, this.ample(index)));
    const { lost, left } = this.cluster.answer({ ...most, ...countsOf(this.space, ample) });
    for (const { pod, reasons } of left) {
      const constraint = reasons && constraintOf(reasons);
      if (constraint?.moreNodesHelp === false)
        return `${pod} stays Pending${lost === undefined ? "" : ` after the loss of ${lossText(lost, this.task.terms)}`}, because ${constraint.text}`;
    }
    return undefined;
  }

  /** Returns the scheduling result with one node fewer in each pool, or in one pool per group of a large cluster. */
  oneLess(counts: Counts | null): OneLess[] {
    if (counts === null) return [];
    const { pools } = this.space;
    return groupsOf(this.space).flatMap((group) =>
      pools
        .filter(({ name, min }, index) => group.includes(index) && (counts[name] ?? 0) > min)
        .slice(0, this.isLarge ? 1 : undefined)
        .map(({ name }) => {
          const fewer = { ...this.task.now, ...counts, [name]: (counts[name] ?? 0) - 1 };
          return { pool: name, counts: fewer, answer: this.answer(fewer) };
        }),
    );
  }

  /** Finds the minimum of each pool while the others keep their counts. It assumes that more nodes are never worse. */
  alone(): StaticPlan["alone"] {
    const { now } = this.task;
    const existing = this.space.pools.filter(({ name }) => !this.isLarge && (now[name] ?? 0) > 0);
    return Object.fromEntries(
      existing.map(({ name, min, max }) => {
        const fits = (count: number): boolean => this.fits({ [name]: count });
        const current = Math.max(min, Math.min(max, now[name] ?? 0));
        const high = fits(current) ? current : max;
        return [name, fits(high) ? smallestBetween(min - 1, high, fits) : null];
      }),
    );
  }

  #ampleCount(index: number, requirements: readonly SupplyRequirement[]): number {
    const now = this.task.now[this.task.pools[index]?.name ?? ""] ?? 0;
    const alone = requirements.map(({ perNode, need }) =>
      Math.ceil(need / (perNode[index] || Number.POSITIVE_INFINITY)),
    );
    return Math.max(2 * now, now + SPARE_NODES, 2 * Math.max(0, ...alone) + SPARE_NODES);
  }
}

const SPARE_NODES = 10;

/** One of several clusters needs a node even if it has no pods. */
function requirementsOfPart(bounds: PartBounds): SupplyRequirement[] {
  const { cluster, isScaledUp, pools, demand } = bounds;
  if (cluster === undefined) return requirementsOf(bounds);
  const perNode = pools.map((pool) => Number(demand.suppliers.some(({ name }) => name === pool.name)));
  const isAllSearched = demand.suppliers.every(({ name }) => pools.some((pool) => pool.name === name));
  const oneNode = { perNode, need: 1, losesNode: false, text: "a node", isRule: true };
  const where = ` in cluster ${cluster}${isScaledUp ? " after its scale-up" : ""}`;
  return [...requirementsOf(bounds), ...(isAllSearched ? [oneNode] : [])].map((one) => ({
    ...one,
    text: one.text + where,
  }));
}

function zoneRules({ pools, now, keepsZones, terms }: PlanTask): SupplyRequirement[] {
  if (keepsZones !== true) return [];
  const inUse = pools.filter(({ name }) => (now[name] ?? 0) > 0);
  return [...Map.groupBy(inUse, ({ name }) => centreOfPool(name)).keys()].map((zone) => ({
    perNode: pools.map(({ name }) => Number(name.startsWith(`${zone}/`))),
    need: 1,
    losesNode: false,
    text: `a node in ${placeText(termFor("centre", terms), zone)}`,
    isRule: true,
  }));
}
