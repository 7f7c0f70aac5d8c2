/**
 * Models stalls of the machine on which the recordings were made. During a stall, both the clients and the
 * servers on that machine were paused. Requests that became due were sent together when the stall ended,
 * which could exhaust a connection pool. Timeouts also fired late, so a few requests succeeded that would
 * otherwise have timed out.
 */
import type { RandomSource } from "./client.ts";

const MEAN_INTERVAL_MS = 4000;
/**
 * A simulated stall lasts 50 to 230 ms, and short ones are more likely. Most recorded stalls lasted up to 150
 * ms, and the recordings' documentation treats gaps below 250 ms as noise.
 */
const SHORTEST_MS = 50;
const LONGEST_MS = 230;

export class Stalls {
  readonly #fromMs: number[] = [];
  readonly #toMs: number[] = [];

  /** Samples the stalls of one trial. */
  constructor(fromMs: number, toMs: number, random: RandomSource) {
    let atMs = fromMs;
    for (;;) {
      atMs -= MEAN_INTERVAL_MS * Math.log(1 - random());
      if (atMs >= toMs) break;
      const uniform = random();
      this.#fromMs.push(atMs);
      atMs += SHORTEST_MS + uniform * uniform * (LONGEST_MS - SHORTEST_MS);
      this.#toMs.push(atMs);
    }
  }

  /**
   * Returns the time at which something due at `ms` actually happens. That is the end of the stall if `ms`
   * falls within one, and otherwise `ms`.
   */
  heldMs(ms: number): number {
    let low = 0;
    let high = this.#toMs.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#toMs[middle] ?? 0) > ms) high = middle;
      else low = middle + 1;
    }
    return (this.#fromMs[low] ?? Infinity) <= ms ? (this.#toMs[low] ?? ms) : ms;
  }
}
