/**
 * The recording machine sometimes stalled, pausing clients and servers alike. Work that was due during a
 * stall happens in a burst afterwards, and timeouts are detected late. As a result, connection pools run out
 * and a few attempts succeed that would have timed out.
 */
import type { RandomSource } from "./client.js";

const MEAN_INTERVAL_MS = 4000;
/** Most stalls last up to 150 ms. The recordings' documentation treats gaps below 250 ms as noise. */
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

  /** Returns when an event that is due at `ms` actually happens. */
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
