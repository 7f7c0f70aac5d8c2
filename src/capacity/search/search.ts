/**
 * Finds the cheapest node counts that pass an expensive check.
 *
 * 1. An integer program gives the cheapest counts that meet the linear requirements. Their cost is a lower bound.
 * 2. While the program's counts fail the check, the failure adds requirements and the program is solved again.
 *    This is done with equal counts in all zones, and then without that restriction.
 * 3. A local search removes and trades nodes.
 * 4. If few enough cheaper counts meet the requirements, all are checked, which proves the result optimal. This
 *    step is correct even if more nodes are sometimes worse.
 *
 * The steps 2 to 4 keep equal zones even (zones.ts). They are repeated without that for the pools of pods that a volume or an
 * affinity ties to one zone. Each step has its own budget of checks, so that none can starve another.
 */

import type { Counts } from "../../placement/pools/counts.ts";
import { allCheaper, bySpareCapacity, moved, movesOf, trades } from "./candidates.ts";
import { solve } from "./solver.ts";
import {
  admits,
  balanced,
  type CountVector,
  comparePoints,
  costOf,
  countsOf,
  countsText,
  EPSILON,
  equalSizes,
  pointOf,
  type Space,
  type SupplyRequirement,
} from "./space.ts";
import { evenCounts, withZonesSorted } from "./zones.ts";

export interface SearchTask extends Space {
  /** Whether the counts are enough. It is called at most once for each combination. */
  readonly isEnough: (counts: Counts) => boolean | Promise<boolean>;
  /**
   * Suggests requirements that would repair counts that are not enough. `factor` scales what they add. They only
   * guide the search, so they need not be necessary conditions.
   */
  readonly repair?: (counts: Counts, factor: number) => SupplyRequirement[];
  /** Says more about counts that are not enough. */
  readonly rejection?: (counts: Counts) => CountRejection;
  /** Counts that are known to be enough. The result is no worse than any of them that is within the limits. */
  readonly known?: readonly Counts[];
  /** The number of checks for each of the steps 3 and 4. */
  readonly triesMax: number;
  /** Called before each check, with the best result so far. If it returns false, the search ends. */
  readonly proceed?: ((soFar: CountSearchResult) => Promise<boolean>) | undefined;
}

export interface CountRejection {
  /** True if no order of the pods has failed, and the counts only leave too small a margin. */
  readonly isEstimate: boolean;
  /** The indices of the pools that may be uneven, because a pod that stayed Pending is tied to one zone. */
  readonly unevenPools: readonly number[];
}

export interface CountSearchResult {
  /** The cheapest counts that are enough; null if none of those tried are. */
  readonly counts: Counts | null;
  readonly cost: number;
  /** No counts within the limits that are enough cost less. It is null if none meet the requirements. */
  readonly bound: number | null;
  /** True if every cheaper combination was ruled out, so that the result is optimal. */
  readonly proven: boolean;
  readonly tried: number;
  /**
   * Up to three cases in which more nodes were worse: the counts `kept` are enough, but the larger counts
   * `broken` are not.
   */
  readonly worseWithMore: readonly { readonly kept: string; readonly broken: string }[];
}

/** The repairs double in size each round, so this many rounds cover any realistic shortfall. */
const REPAIR_ROUNDS = 9;
/** The local search ends when this many trades in a row have failed. */
const TRADES_MAX = 8;
/** The most cheaper points to list. */
const LISTED_MAX = 20_000;

export function cheapest(task: SearchTask): Promise<CountSearchResult> {
  return new CountSearch(task).run();
}

class CountSearch {
  readonly #task: SearchTask;
  /** The task with the requirements of the current pass. */
  #space: Space;
  readonly #checked = new Map<string, { readonly point: CountVector; readonly isEnough: boolean }>();
  /** The failures that hold for each exchange of equal zones, with their zones sorted. */
  readonly #failed = new Map<string, CountVector>();
  readonly #unevenPools = new Set<number>();
  #best: CountVector | undefined;
  #bound = 0;
  /** The lowest cost that was rejected by an estimate. */
  #estimatedCost = Number.POSITIVE_INFINITY;
  /** The number of checks at which the current step ends. */
  #limit = Number.POSITIVE_INFINITY;
  #isStopped = false;

  constructor(task: SearchTask) {
    this.#task = task;
    this.#space = task;
  }

  async run(): Promise<CountSearchResult> {
    const task = this.#task;
    const relaxed = await solve(task);
    if (relaxed === undefined) return { ...this.#result(true), bound: null };
    this.#bound = relaxed.bound;
    let even = evenCounts(task);
    let proven = await this.#pass(even, relaxed.point);
    const kept = even.filter(({ perNode }) => ![...this.#unevenPools].some((pool) => perNode[pool] !== 0));
    // Limits that are one node apart can leave no even counts.
    const hasNone = this.#checked.size === 0;
    if ((kept.length < even.length && !this.#isAtBound()) || (even.length > 0 && hasNone)) {
      even = hasNone ? [] : kept;
      proven = await this.#pass(even, relaxed.point);
    }
    proven &&= even.length === 0 || this.#isAtBound() || (await this.#rulesOutUneven());
    this.#limit = Number.POSITIVE_INFINITY;
    const spread = this.#best && balanced(task, this.#best);
    if (spread !== undefined && this.#isBetter(spread)) await this.#check(spread);
    return this.#result(proven && this.#cost <= this.#estimatedCost);
  }

  /** Runs the steps 2 to 4 with further requirements. Returns true if no cheaper point that meets them remains unchecked. */
  async #pass(further: readonly SupplyRequirement[], relaxed: CountVector | undefined): Promise<boolean> {
    const task = this.#task;
    const space = { ...task, requirements: [...task.requirements, ...further] };
    this.#space = space;
    this.#limit = Number.POSITIVE_INFINITY;
    for (const counts of task.known ?? []) await this.#check(pointOf(task, counts));
    const equal = equalSizes(task);
    const withEqual = { ...space, ratios: [...task.ratios, ...equal] };
    // Equal counts would first have to fill up the zones that own fewer nodes.
    const hasEvenStart = equal.every((ratio) => {
      const least = task.pools.flatMap(({ name, min }) => (name in ratio ? min : []));
      return Math.max(...least) - Math.min(...least) <= 1;
    });
    if (equal.length > 0 && hasEvenStart) await this.#repairUntilEnough(withEqual);
    if (!this.#isAtBound())
      await this.#repairUntilEnough(space, relaxed && admits(space, relaxed) ? relaxed : undefined);
    if (this.#best === undefined && equal.length > 0 && !hasEvenStart)
      await this.#repairUntilEnough(withEqual);
    if (this.#best === undefined) await this.#check(task.pools.map(({ max }) => max));
    this.#limit = this.#checked.size + task.triesMax;
    await this.#descend();
    this.#limit = this.#checked.size + task.triesMax;
    return this.#isAtBound() || this.#checkAllCheaper();
  }

  /** Cheaper counts that are uneven do not become the answer, but they must fail before it is called the cheapest. */
  async #rulesOutUneven(): Promise<boolean> {
    const task = this.#task;
    const all = allCheaper(task, this.#cost, LISTED_MAX);
    const open = new Map(
      all?.flatMap((point) => (this.#hasFailed(point) ? [] : [[this.#keyOf(point), point]])),
    );
    if (all === undefined || open.size > this.#limit - this.#checked.size) return false;
    for (const point of bySpareCapacity(task, [...open.values()]))
      if (await this.#check(point, task)) return false;
    return !this.#isStopped;
  }

  async #repairUntilEnough(space: Space, first?: CountVector): Promise<void> {
    const requirements = [...space.requirements];
    for (let round = 0; round < REPAIR_ROUNDS && !this.#isStopped; round++) {
      const current = { ...space, requirements };
      const solved = round === 0 && first !== undefined ? first : (await solve(current))?.point;
      if (solved === undefined || costOf(space, solved) >= this.#cost) return;
      const even = balanced(space, solved);
      const point = admits(current, even) && costOf(space, even) <= costOf(space, solved) ? even : solved;
      if ((await this.#check(point)) || this.#isStopped) return;
      const more = this.#task.repair?.(countsOf(space, point), 1 << Math.max(0, round - 1)) ?? [];
      if (more.length === 0) return;
      requirements.push(...more);
    }
  }

  async #descend(): Promise<void> {
    for (let before = Number.POSITIVE_INFINITY; this.#cost < before && !this.#isAtBound();) {
      before = this.#cost;
      for (const move of movesOf(this.#space)) await this.#shrink(move);
      if (this.#cost < before || this.#best === undefined) continue;
      const promising = trades(this.#space, this.#best).filter((point) => !this.#isBelowFailure(point));
      for (const point of promising.slice(0, TRADES_MAX)) if (await this.#check(point)) break;
    }
  }

  /** Removes nodes in steps that double while the counts stay enough, and halve when they do not. */
  async #shrink(move: CountVector): Promise<void> {
    for (let steps = 1, isGrowing = true; steps >= 1 && this.#best !== undefined;) {
      const point = moved(this.#best, move, -steps);
      const isEnough = this.#isBetter(point) && !this.#isBelowFailure(point) && (await this.#check(point));
      isGrowing &&= isEnough;
      steps = isGrowing ? steps * 2 : steps >> 1;
    }
  }

  /** Returns true if no cheaper point remains unchecked. */
  async #checkAllCheaper(): Promise<boolean> {
    const task = this.#space;
    const all = allCheaper(task, this.#cost, LISTED_MAX);
    if (all === undefined) return false;
    const isOpen = (point: CountVector): boolean =>
      !this.#checked.has(point.join()) && !this.#hasFailed(point) && costOf(task, point) < this.#cost;
    // If there are too many to check, the most promising come first: each success shortens the list.
    let open = bySpareCapacity(task, all.filter(isOpen));
    for (let failures = 0; open.length > this.#limit - this.#checked.size;) {
      const point = open.find((one) => !this.#isBelowFailure(one));
      if (point === undefined || failures === TRADES_MAX || this.#isSpent()) return false;
      failures = (await this.#check(point)) ? 0 : failures + 1;
      open = failures === 0 ? open.filter(isOpen) : open.filter((one) => one !== point);
    }
    for (const point of all.filter(isOpen).sort((a, b) => comparePoints(task, a, b)))
      if (await this.#check(point)) break;
    return !this.#isStopped;
  }

  /** Returns whether the point is enough, and keeps it if it is the best. It is false once the budget is spent. */
  async #check(point: CountVector, space = this.#space): Promise<boolean> {
    const task = this.#task;
    const known = this.#checked.get(point.join());
    if (known !== undefined) return known.isEnough;
    if (this.#isSpent() || this.#hasFailed(point) || !admits(space, point)) return false;
    this.#isStopped = (await task.proceed?.(this.#result(false))) === false;
    if (this.#isStopped) return false;
    const counts = countsOf(task, point);
    const isEnough = await task.isEnough(counts);
    this.#checked.set(point.join(), { point, isEnough });
    if (!isEnough) this.#recordFailure(point, task.rejection?.(counts));
    else if (space === this.#space && this.#isBetter(point)) this.#best = point;
    return isEnough;
  }

  #recordFailure(point: CountVector, rejection: CountRejection | undefined): void {
    const { isEstimate, unevenPools = [] } = rejection ?? {};
    if (isEstimate) this.#estimatedCost = Math.min(this.#estimatedCost, costOf(this.#task, point));
    for (const pool of unevenPools) this.#unevenPools.add(pool);
    if (this.#unevenPools.size > 0) this.#failed.clear();
    else this.#failed.set(this.#keyOf(point), withZonesSorted(this.#task, point));
  }

  #keyOf(point: CountVector): string {
    return (this.#unevenPools.size > 0 ? point : withZonesSorted(this.#task, point)).join();
  }

  #hasFailed(point: CountVector): boolean {
    return this.#checked.get(point.join())?.isEnough === false || this.#failed.has(this.#keyOf(point));
  }

  /** Whether the point has no more nodes in any pool than one that failed, so that it probably fails too. */
  #isBelowFailure(point: CountVector): boolean {
    const sorted = withZonesSorted(this.#task, point);
    return (
      [...this.#checked.values()].some((other) => !other.isEnough && isWithin(point, other.point)) ||
      [...this.#failed.values()].some((other) => isWithin(sorted, other))
    );
  }

  #isBetter(point: CountVector): boolean {
    return this.#best === undefined || comparePoints(this.#task, point, this.#best) < 0;
  }

  #isSpent(): boolean {
    return this.#isStopped || this.#checked.size >= this.#limit;
  }

  #isAtBound(): boolean {
    return this.#cost <= this.#bound * (1 + EPSILON);
  }

  get #cost(): number {
    return this.#best === undefined ? Number.POSITIVE_INFINITY : costOf(this.#task, this.#best);
  }

  #result(proven: boolean): CountSearchResult {
    const best = this.#best;
    const tried = this.#checked.size;
    if (best === undefined)
      return { counts: null, cost: 0, bound: this.#bound, proven, tried, worseWithMore: [] };
    const text = (point: CountVector): string => countsText(countsOf(this.#task, point));
    const worseWithMore = [...this.#checked.values()]
      .filter(({ point, isEnough }) => !isEnough && isWithin(best, point))
      .slice(0, 3)
      .map(({ point }) => ({ kept: text(best), broken: text(point) }));
    const cost = this.#cost;
    const bound = proven ? cost : this.#bound;
    return { counts: countsOf(this.#task, best), cost, bound, proven, tried, worseWithMore };
  }
}

function isWithin(point: CountVector, larger: CountVector): boolean {
  return point.every((count, index) => count <= (larger[index] ?? 0));
}
