/** Decides which of the results so far are passed on, so that none contradicts an earlier one that was final. */

import type { ResultSoFar } from "./kind.ts";

export class EarlyResults {
  readonly #announce: (result: ResultSoFar) => void;
  #hasStatedFail = false;
  /** The headline of a FAIL that waits until it is known that more work follows. */
  #heldFail: string | undefined;

  constructor(announce: (result: ResultSoFar) => void) {
    this.#announce = announce;
  }

  /** States the first certain FAIL. With nothing `pending`, the result itself may be about to do that. */
  fail(headline: string, pending: readonly string[]): void {
    if (this.#hasStatedFail) return;
    if (pending.length === 0) this.#heldFail ??= headline;
    else this.#state(this.#heldFail ?? headline, pending);
  }

  result(result: () => Omit<ResultSoFar, "pending">, pending: readonly string[]): void {
    const known = result();
    if (known.isFinal) this.#announce({ ...known, pending });
    else if (this.#hasStatedFail) return;
    else if (this.#heldFail !== undefined) this.#state(this.#heldFail, pending);
    else this.#announce({ ...known, pending });
  }

  #state(headline: string, pending: readonly string[]): void {
    this.#hasStatedFail = true;
    this.#announce({ verdict: { status: "fail", headline }, isFinal: true, pending });
  }
}
