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

  /** It is not one of them yet. */
  add(amount: number): void {
    this.#amounts.splice(this.upTo(amount), 0, amount);
  }
}
