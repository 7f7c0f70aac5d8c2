/** Amounts in their order. */
export class Steps {
  readonly #amounts: number[] = [];

  get count(): number {
    return this.#amounts.length;
  }

  has(amount: number): boolean {
    return this.#amounts[this.upTo(amount) - 1] === amount;
  }

  clear(): void {
    this.#amounts.length = 0;
  }

  /** How many of them are no more than this; none where it is NaN. */
  upTo(amount: number): number {
    const amounts = this.#amounts;
    let low = 0;
    for (let high = amounts.length; low < high; ) {
      const middle = (low + high) >>> 1;
      if ((amounts[middle] as number) <= amount) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** As {@link upTo} after it is one of them. `others`: what was returned for those before; it rises where the new one is less. */
  add(amount: number, others: Int32Array = new Int32Array(0)): number {
    const before = this.upTo(amount);
    if (this.#amounts[before - 1] === amount) return before;
    this.#amounts.splice(before, 0, amount);
    for (let i = 0; i < others.length; i++)
      if ((others[i] as number) > before) others[i] = (others[i] as number) + 1;
    return before + 1;
  }
}
