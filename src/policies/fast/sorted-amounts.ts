/** A set of resource amounts (millicores or bytes) in ascending order. */
export class SortedAmounts {
  readonly #amounts: number[] = [];

  get count(): number {
    return this.#amounts.length;
  }

  has(amount: number): boolean {
    return this.#amounts[this.countUpTo(amount) - 1] === amount;
  }

  clear(): void {
    this.#amounts.length = 0;
  }

  /** Returns how many amounts in the set are less than or equal to `amount`. Returns 0 for NaN. */
  countUpTo(amount: number): number {
    const amounts = this.#amounts;
    let low = 0;
    // This binary search avoids branches, half of which would be mispredicted. The unary minus turns a true
    // comparison into -1 (all bits set) and a false one into 0, so `low` advances only if it is true.
    for (let left = amounts.length; left > 0; left >>= 1)
      low += ((left + 1) >> 1) & -((amounts[low + ((left - 1) >> 1)] as number) <= amount);
    return low;
  }

  /** The amount must not be in the set yet. */
  add(amount: number): void {
    this.#amounts.splice(this.countUpTo(amount), 0, amount);
  }
}
