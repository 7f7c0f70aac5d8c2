import { Steps } from "./steps.js";

/** With more different amounts all are forgotten, and counted anew when they are asked about. */
const MOST_AMOUNTS = 2048;

/**
 * How many nodes of each pool have less of one resource free than an amount: the text of a failure says so. Counted when a pod that asks
 * for the amount first finds no node, then kept as nodes fill and empty.
 */
export class LackingCounts {
  readonly #amounts = new Steps();
  /** By pool, then by the amounts in their order. */
  #counts: number[][] = [];

  /** For {@link of}, until the next call. `count` is asked about a new amount: by pool, of all pools. */
  placeOf(amount: number, count: () => Int32Array): number {
    const amounts = this.#amounts;
    if (amounts.has(amount)) return amounts.upTo(amount) - 1;
    if (amounts.count === MOST_AMOUNTS) this.forget();
    const place = amounts.upTo(amount);
    for (const [pool, nodes] of count().entries()) this.#in(pool).splice(place, 0, nodes);
    amounts.add(amount);
    return place;
  }

  of(pool: number, place: number): number {
    return this.#in(pool)[place] as number;
  }

  /** A node of the pool had so much free, and has now so much. Infinity: it is not in the pool. */
  changed(pool: number, before: number, now: number): void {
    if (this.#amounts.count === 0) return;
    const had = this.#amounts.upTo(before);
    const has = this.#amounts.upTo(now);
    const counts = this.#in(pool);
    for (let place = has; place < had; place++) counts[place] = (counts[place] as number) + 1;
    for (let place = had; place < has; place++) counts[place] = (counts[place] as number) - 1;
  }

  forget(): void {
    this.#amounts.clear();
    this.#counts = [];
  }

  #in(pool: number): number[] {
    while (this.#counts.length <= pool) this.#counts.push(new Array<number>(this.#amounts.count).fill(0));
    return this.#counts[pool] as number[];
  }
}
