/**
 * Counts the runs of a search, which come in batches and whose number is known only at its end. The search revises its
 * estimate as it goes. For example, it expects 40 runs, and after 30 it expects another 25. The total is then 55.
 */

export interface RunCounts {
  readonly finished: number;
  /** The current estimate. It equals `finished` only once the search has ended. */
  readonly total: number;
}

export class RunCounter {
  readonly #report: (counts: RunCounts) => void;
  #finished = 0;
  #expectedTotal = 0;

  constructor(report: (counts: RunCounts) => void) {
    this.#report = report;
  }

  get finished(): number {
    return this.#finished;
  }

  /** Replaces the estimate. It is reported with the next run, because the search may need none. */
  expect(runsLeft: number): void {
    this.#expectedTotal = this.#finished + runsLeft;
  }

  runEnded(): void {
    const finished = ++this.#finished;
    this.#report({ finished, total: Math.max(this.#expectedTotal, finished + 1) });
  }

  end(): void {
    if (this.#finished > 0) this.#report({ finished: this.#finished, total: this.#finished });
  }
}
