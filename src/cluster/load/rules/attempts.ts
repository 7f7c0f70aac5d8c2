/** Requests to one service by attempt: who fails comes again, up to a limit. Everybody is accounted for. */

export interface AttemptTotals {
  /** Users' requests, each counted once. */
  arrived: number;
  answered: number;
  /** Given up after the last attempt. */
  failed: number;
}

export class Attempts {
  readonly totals: AttemptTotals = { arrived: 0, answered: 0, failed: 0 };
  /** Being worked on, by how often the request was sent before. */
  readonly #there: Float64Array;
  /** To be sent in the next step. */
  readonly #coming: Float64Array;

  constructor(retries: number) {
    this.#there = new Float64Array(retries + 1);
    this.#coming = new Float64Array(retries + 1);
  }

  /** All that is sent now: `fresh` requests, and those that failed a step ago. */
  send(fresh: number): number {
    this.totals.arrived += fresh;
    this.#coming[0] = fresh;
    return this.#coming.reduce((sum, one) => sum + one, 0);
  }

  /**
   * Of what was there or was sent, so much was answered and so much failed; the rest is still there. First attempts and
   * later ones fare alike. `retry` false: whoever failed gives up.
   */
  settle(answered: number, failed: number, retry = true): void {
    const there = this.#there;
    const coming = this.#coming;
    let all = 0;
    for (let k = 0; k < there.length; k++) all += (there[k] as number) + (coming[k] as number);
    const share = (part: number): number => (all > 0 ? Math.min(1, part / all) : 0);
    const answeredShare = share(answered);
    const failedShare = Math.min(share(failed), 1 - answeredShare);
    let again = 0;
    for (let k = 0; k < there.length; k++) {
      const now = (there[k] as number) + (coming[k] as number);
      const lost = now * failedShare;
      this.totals.answered += now * answeredShare;
      there[k] = now - lost - now * answeredShare;
      coming[k] = again;
      again = retry ? lost : 0;
      if (!retry) this.totals.failed += lost;
    }
    this.totals.failed += again;
  }

  /** Requests without an outcome yet. */
  get waiting(): number {
    let sum = 0;
    for (let k = 0; k < this.#there.length; k++)
      sum += (this.#there[k] as number) + (this.#coming[k] as number);
    return sum;
  }
}
