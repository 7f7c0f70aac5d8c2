/**
 * The cheapest counts of several pools that keep a promise. Where there are few enough, every cheaper one is tried, so
 * that it does not matter whether more is ever worse; else the search goes down from the most, pool by pool, and trades
 * nodes of one pool for fewer of another until nothing gets cheaper.
 */
import { assert } from "../../base/assert.js";

export interface SearchPool {
  readonly name: string;
  readonly min: number;
  readonly max: number;
  /** Of one node. */
  readonly price: number;
}

export interface SearchTask {
  readonly pools: readonly SearchPool[];
  /** Pools whose counts are equal multiples: each names so many nodes a step. Pools of none step alone. */
  readonly ratios?: readonly Readonly<Record<string, number>>[];
  /** Is the promise kept? Asked once for each. */
  readonly keeps: (counts: Readonly<Record<string, number>>) => boolean;
  /** Most counts that are tried where not all can be. */
  readonly triesMax?: number;
}

export interface SearchResult {
  /** The cheapest that keeps the promise; null: none that was tried does. */
  readonly counts: Readonly<Record<string, number>> | null;
  readonly cost: number;
  /** true: every cheaper one was tried (or ruled out), so that none is cheaper. */
  readonly proven: boolean;
  readonly tried: number;
  /** Counts that keep the promise while more nodes break it. */
  readonly worseWithMore: readonly { readonly kept: string; readonly broken: string }[];
}

/** So many combinations are looked at one by one. */
const COMBINATIONS_MAX = 20_000;
/** ... and so many of them are placed, before the search goes down from the most instead. */
const EXACT_TRIES = 1_500;
const TRIES_MAX = 160;

/** One thing that can be counted: a pool, or pools in a fixed ratio. */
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
    const most = this.#steps.map(({ max }) => max);
    if (combinations === 0) return this.#result(null, true);
    if (combinations <= COMBINATIONS_MAX) {
      const found = this.#inOrder(combinations);
      if (found !== "tooMany") return this.#result(found, true);
    }
    const start = this.#keeps(most) ? most : this.#another(most);
    return this.#result(start === null ? null : this.#down(start), false);
  }

  /** All combinations, cheapest first, fewest nodes first among equals. */
  #inOrder(combinations: number): Point | null | "tooMany" {
    const points: Point[] = [[]];
    let all: Point[] = points;
    for (const { min, max } of this.#steps) {
      const longer: Point[] = [];
      for (const point of all) for (let count = min; count <= max; count++) longer.push([...point, count]);
      all = longer;
    }
    assert(all.length === combinations, "every combination is there once");
    const keyed = all.map((point) => ({ point, cost: this.#cost(point), nodes: this.#nodes(point) }));
    keyed.sort((a, b) => a.cost - b.cost || a.nodes - b.nodes || compare(a.point, b.point));
    for (const { point } of keyed) {
      if (this.#known.size >= EXACT_TRIES) return "tooMany";
      if (this.#keeps(point)) return point;
    }
    return null;
  }

  /** Where the most nodes do not keep the promise, fewer of some pool may. */
  #another(most: Point): Point | null {
    for (let share = 7; share >= 1; share--) {
      for (let index = 0; index < most.length; index++) {
        const { min, max } = this.#step(index);
        const fewer = min + Math.floor(((max - min) * share) / 8);
        const point = most.with(index, fewer);
        if (!this.#isTired() && this.#keeps(point)) return point;
      }
    }
    return null;
  }

  /** From counts that keep the promise to some that are cheaper in no way that was tried. */
  #down(start: Point): Point {
    const byPrice = this.#steps
      .map((_, index) => index)
      .sort((a, b) => this.#step(b).price - this.#step(a).price);
    let best = start;
    // Pools are shrunk in turns, each first once: the order decides in which valley the search ends.
    for (let first = 0; first < byPrice.length && !this.#isTired(); first++) {
      let point = start;
      for (let turn = 0; turn < byPrice.length; turn++) {
        point = this.#shrink(point, byPrice[(first + turn) % byPrice.length] ?? 0);
      }
      if (this.#cost(point) < this.#cost(best)) best = point;
    }
    for (let better: Point | undefined = best; better !== undefined && !this.#isTired(); ) {
      best = better;
      better = this.#trade(best);
    }
    return best;
  }

  /** The fewest of one pool, the others as they are, if more is never worse. */
  #shrink(point: Point, index: number): Point {
    let low = this.#step(index).min;
    let high = point[index] ?? 0;
    if (high <= low || this.#keeps(point.with(index, low))) return point.with(index, Math.min(low, high));
    while (high - low > 1) {
      const middle = (low + high) >> 1;
      if (this.#keeps(point.with(index, middle))) high = middle;
      else low = middle;
    }
    return point.with(index, high);
  }

  /** One more of a pool for fewer of another, where that is cheaper. */
  #trade(point: Point): Point | undefined {
    for (let more = 0; more < point.length; more++) {
      for (let fewer = 0; fewer < point.length; fewer++) {
        const [up, down] = [this.#step(more), this.#step(fewer)];
        const least = Math.floor(up.price / down.price) + 1;
        const [a = 0, b = 0] = [point[more], point[fewer]];
        if (more === fewer || a + 1 > up.max || b - least < down.min || this.#isTired()) continue;
        const other = point.with(more, a + 1).with(fewer, b - least);
        if (this.#keeps(other)) return this.#shrink(other, fewer);
      }
    }
    return undefined;
  }

  #isTired(): boolean {
    return this.#known.size >= (this.#task.triesMax ?? TRIES_MAX);
  }

  #keeps(point: Point): boolean {
    const key = point.join();
    let kept = this.#known.get(key);
    if (kept === undefined) {
      kept = this.#task.keeps(this.#countsOf(point));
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
    // One node more shows whether more is ever worse.
    for (const [index, count] of point?.entries() ?? []) {
      if (point !== null && count < this.#step(index).max) this.#keeps(point.with(index, count + 1));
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

/** `north/web=4, south/web=4` */
export function countsText(counts: Readonly<Record<string, number>>): string {
  return Object.entries(counts)
    .map(([name, count]) => `${name}=${count}`)
    .join(", ");
}
