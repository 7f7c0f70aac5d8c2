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
    // Without a branch, of which half would be guessed wrong.
    for (let left = amounts.length; left > 0; left >>= 1)
      low += ((left + 1) >> 1) & -((amounts[low + ((left - 1) >> 1)] as number) <= amount);
    return low;
  }

  /** It is not one of them yet. */
  add(amount: number): void {
    this.#amounts.splice(this.upTo(amount), 0, amount);
  }
}
