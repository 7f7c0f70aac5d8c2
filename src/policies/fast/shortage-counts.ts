import { SortedAmounts } from "./sorted-amounts.js";

/**
 * At most this many distinct requested amounts are tracked. One more drops all counts, which are then
 * recomputed on demand.
 */
const MAX_AMOUNTS = 2048;

/**
 * Counts the nodes that have less of one resource free than a requested amount, per set of equivalent nodes
 * with the same capacity. The FailedScheduling message needs these numbers ("120 Insufficient cpu"). The
 * nodes are first counted when a pod that requests the amount is unschedulable. The count is then updated as
 * nodes change.
 */
export class ShortageCounts {
  readonly #amounts = new SortedAmounts();
  /**
   * The number of nodes that are short of each requested amount. The first index is the set of equivalent
   * nodes with the same capacity, and the second is the amount's rank in ascending order.
   */
  #counts: number[][] = [];

  /**
   * Returns the index under which {@link of} finds the counts for this requested amount, valid until the next
   * call. For a new amount it calls `count`, which must return how many nodes are short of the amount in each
   * set of equivalent nodes with the same capacity.
   */
  indexOf(amount: number, count: () => Int32Array): number {
    const amounts = this.#amounts;
    if (amounts.has(amount)) return amounts.countUpTo(amount) - 1;
    if (amounts.count === MAX_AMOUNTS) this.reset();
    const index = amounts.countUpTo(amount);
    for (const [pool, nodes] of count().entries()) this.#countsOf(pool).splice(index, 0, nodes);
    amounts.add(amount);
    return index;
  }

  of(pool: number, index: number): number {
    return this.#countsOf(pool)[index] as number;
  }

  /**
   * Updates the counts after a node's free amount changed. `pool` identifies the node's set of equivalent
   * nodes with the same capacity. An amount of Infinity means that the node has just joined (`before`) or
   * left (`now`) that set.
   */
  changed(pool: number, before: number, now: number): void {
    if (this.#amounts.count === 0) return;
    const had = this.#amounts.countUpTo(before);
    const has = this.#amounts.countUpTo(now);
    const counts = this.#countsOf(pool);
    for (let index = has; index < had; index++) counts[index] = (counts[index] as number) + 1;
    for (let index = had; index < has; index++) counts[index] = (counts[index] as number) - 1;
  }

  reset(): void {
    this.#amounts.clear();
    this.#counts = [];
  }

  #countsOf(pool: number): number[] {
    while (this.#counts.length <= pool) this.#counts.push(new Array<number>(this.#amounts.count).fill(0));
    return this.#counts[pool] as number[];
  }
}
