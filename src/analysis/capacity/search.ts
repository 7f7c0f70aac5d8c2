/**
 * Finds the cheapest node counts for several pools that pass a check. If there are few enough combinations,
 * it tries them in order of cost, which is correct even if more nodes are sometimes worse. Otherwise it runs
 * a local search: it starts from the maximum counts, shrinks one pool at a time, and then trades a node of
 * one pool for nodes of another while that lowers the cost.
 */
import { assert } from "../../base/assert.js";

export interface SearchPool {
  readonly name: string;
  readonly min: number;
  readonly max: number;
  /** The price of one node. */
  readonly price: number;
}

export interface SearchTask {
  readonly pools: readonly SearchPool[];
  /**
   * Groups of pools whose sizes keep a fixed ratio. In a group `{ a: 2, b: 1 }`, pool `a` grows by two nodes
   * for each node of pool `b`. Other pools grow independently.
   */
  readonly ratios?: readonly Readonly<Record<string, number>>[];
  /** Whether the counts are enough. It is called at most once for each combination. */
  readonly isEnough: (counts: Readonly<Record<string, number>>) => boolean;
  /** The number of combinations after which the local search stops. */
  readonly triesMax?: number;
}

export interface SearchResult {
  /** The cheapest counts that are enough; null if none of those tried are. */
  readonly counts: Readonly<Record<string, number>> | null;
  readonly cost: number;
  /** True if every cheaper combination was ruled out, so that the result is optimal. */
  readonly proven: boolean;
  readonly tried: number;
  /**
   * Up to three cases in which more nodes were worse: the counts `kept` are enough, but the larger counts
   * `broken` are not.
   */
  readonly worseWithMore: readonly { readonly kept: string; readonly broken: string }[];
}

/** The largest number of combinations for which the exhaustive search is attempted. */
const COMBINATIONS_MAX = 20_000;
/**
 * The exhaustive search is abandoned after checking this many combinations, and the result is then not proven
 * to be optimal.
 */
const EXACT_TRIES = 1_500;
const TRIES_MAX = 160;

/** One dimension of the search: a pool, or a group of pools in a fixed ratio. */
interface Step {
  readonly of: readonly (readonly [name: string, nodes: number])[];
  readonly min: number;
  readonly max: number;
  readonly price: number;
}

type Point = readonly number[];

export function cheapest(task: SearchTask): SearchResult {
  return new Search(task).run();
}

class Search {
  readonly #steps: readonly Step[];
  readonly #task: SearchTask;
  readonly #known = new Map<string, boolean>();

  constructor(task: SearchTask) {
    this.#task = task;
    this.#steps = stepsOf(task);
  }

  run(): SearchResult {
    const combinations = this.#steps.reduce(
      (product, { min, max }) => product * Math.max(0, max - min + 1),
      1,
    );
    const maxima = this.#steps.map(({ max }) => max);
    if (combinations === 0) return this.#result(null, true);
    if (combinations <= COMBINATIONS_MAX) {
      const found = this.#searchExhaustively(combinations);
      if (found !== "tooMany") return this.#result(found, true);
    }
    const start = this.#isEnough(maxima) ? maxima : this.#findStart(maxima);
    return this.#result(start === null ? null : this.#descend(start), false);
  }

  /** Tries all combinations in order of cost. Among equal costs, fewer nodes come first. */
  #searchExhaustively(combinations: number): Point | null | "tooMany" {
    const points: Point[] = [[]];
    let all: Point[] = points;
    for (const { min, max } of this.#steps) {
      const longer: Point[] = [];
      for (const point of all) for (let count = min; count <= max; count++) longer.push([...point, count]);
      all = longer;
    }
    assert(all.length === combinations, "each combination is listed once");
    const keyed = all.map((point) => ({ point, cost: this.#cost(point), nodes: this.#nodes(point) }));
    keyed.sort((a, b) => a.cost - b.cost || a.nodes - b.nodes || compare(a.point, b.point));
    for (const { point } of keyed) {
      if (this.#known.size >= EXACT_TRIES) return "tooMany";
      if (this.#isEnough(point)) return point;
    }
    return null;
  }

  /**
   * Looks for node counts that pass, as a starting point for the local search. It is used if the maximum
   * counts fail, because fewer nodes in one pool may still pass.
   */
  #findStart(maxima: Point): Point | null {
    for (let eighths = 7; eighths >= 1; eighths--) {
      for (let index = 0; index < maxima.length; index++) {
        const { min, max } = this.#step(index);
        const fewer = min + Math.floor(((max - min) * eighths) / 8);
        const point = maxima.with(index, fewer);
        if (!this.#isBudgetSpent() && this.#isEnough(point)) return point;
      }
    }
    return null;
  }

  /**
   * Starts from node counts that pass, and reduces their cost until it reaches a local minimum or the limit
   * on tries.
   */
  #descend(start: Point): Point {
    const byPrice = this.#steps
      .map((_, index) => index)
      .sort((a, b) => this.#step(b).price - this.#step(a).price);
    let best = start;
    // The order in which the pools are shrunk decides which local minimum is found, so the search is repeated
    // with each pool as the first.
    for (let first = 0; first < byPrice.length && !this.#isBudgetSpent(); first++) {
      let point = start;
      for (let turn = 0; turn < byPrice.length; turn++) {
        point = this.#shrink(point, byPrice[(first + turn) % byPrice.length] ?? 0);
      }
      if (this.#cost(point) < this.#cost(best)) best = point;
    }
    for (let better: Point | undefined = best; better !== undefined && !this.#isBudgetSpent(); ) {
      best = better;
      better = this.#trade(best);
    }
    return best;
  }

  /**
   * Uses bisection to find the smallest passing count of one pool while the other pools stay fixed. This
   * assumes that more nodes are never worse.
   */
  #shrink(point: Point, index: number): Point {
    let low = this.#step(index).min;
    let high = point[index] ?? 0;
    if (high <= low || this.#isEnough(point.with(index, low))) return point.with(index, Math.min(low, high));
    while (high - low > 1) {
      const middle = (low + high) >> 1;
      if (this.#isEnough(point.with(index, middle))) high = middle;
      else low = middle;
    }
    return point.with(index, high);
  }

  /** Tries to add one node to a pool and remove nodes of greater total price from another. */
  #trade(point: Point): Point | undefined {
    for (let more = 0; more < point.length; more++) {
      for (let fewer = 0; fewer < point.length; fewer++) {
        const [up, down] = [this.#step(more), this.#step(fewer)];
        const least = Math.floor(up.price / down.price) + 1;
        const [a = 0, b = 0] = [point[more], point[fewer]];
        if (more === fewer || a + 1 > up.max || b - least < down.min || this.#isBudgetSpent()) continue;
        const other = point.with(more, a + 1).with(fewer, b - least);
        if (this.#isEnough(other)) return this.#shrink(other, fewer);
      }
    }
    return undefined;
  }

  #isBudgetSpent(): boolean {
    return this.#known.size >= (this.#task.triesMax ?? TRIES_MAX);
  }

  #isEnough(point: Point): boolean {
    const key = point.join();
    let kept = this.#known.get(key);
    if (kept === undefined) {
      kept = this.#task.isEnough(this.#countsOf(point));
      this.#known.set(key, kept);
    }
    return kept;
  }

  #step(index: number): Step {
    const step = this.#steps[index];
    assert(step !== undefined, "the pool is one of those searched");
    return step;
  }

  #cost(point: Point): number {
    return point.reduce((sum, count, index) => sum + count * this.#step(index).price, 0);
  }

  #nodes(point: Point): number {
    return Object.values(this.#countsOf(point)).reduce((sum, count) => sum + count, 0);
  }

  #countsOf(point: Point): Record<string, number> {
    const counts: Record<string, number> = {};
    for (const [index, count] of point.entries()) {
      for (const [name, nodes] of this.#step(index).of) counts[name] = count * nodes;
    }
    return counts;
  }

  #result(point: Point | null, proven: boolean): SearchResult {
    const tried = this.#known.size;
    // Check one more node in each pool, to detect cases in which more nodes are worse.
    for (const [index, count] of point?.entries() ?? []) {
      if (point !== null && count < this.#step(index).max) this.#isEnough(point.with(index, count + 1));
    }
    const worse: { kept: string; broken: string }[] = [];
    if (point !== null) {
      for (const [key, kept] of this.#known) {
        const other = key.split(",").map(Number);
        if (!kept && other.every((count, index) => count >= (point[index] ?? 0))) {
          worse.push({ kept: countsText(this.#countsOf(point)), broken: countsText(this.#countsOf(other)) });
        }
      }
    }
    return {
      counts: point === null ? null : this.#countsOf(point),
      cost: point === null ? 0 : this.#cost(point),
      proven,
      tried,
      worseWithMore: worse.slice(0, 3),
    };
  }
}

function stepsOf({ pools, ratios = [] }: SearchTask): Step[] {
  const tied = new Set(ratios.flatMap((ratio) => Object.keys(ratio)));
  const poolOf = (name: string): SearchPool => {
    const pool = pools.find((one) => one.name === name);
    assert(pool !== undefined, `${name} is a pool of the search`);
    return pool;
  };
  const together = ratios.map((ratio): Step => {
    const of = Object.entries(ratio);
    return {
      of,
      min: Math.max(...of.map(([name, nodes]) => Math.ceil(poolOf(name).min / nodes))),
      max: Math.min(...of.map(([name, nodes]) => Math.floor(poolOf(name).max / nodes))),
      price: of.reduce((sum, [name, nodes]) => sum + nodes * poolOf(name).price, 0),
    };
  });
  const alone = pools
    .filter(({ name }) => !tied.has(name))
    .map(({ name, min, max, price }): Step => ({ of: [[name, 1]], min, max, price }));
  return [...together, ...alone];
}

function compare(a: Point, b: Point): number {
  for (const [index, count] of a.entries()) if (count !== b[index]) return count - (b[index] ?? 0);
  return 0;
}

/** Formats counts as `north/web=4, south/web=4`. */
export function countsText(counts: Readonly<Record<string, number>>): string {
  return Object.entries(counts)
    .map(([name, count]) => `${name}=${count}`)
    .join(", ");
}
