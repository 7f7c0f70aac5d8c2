/**
 * The recordings' machine stood still now and then, clients and servers alike: what was due meanwhile comes in one burst afterwards, and time-outs
 * are noticed late. So pools of connections run out, and a few lost attempts succeed after all.
 */
import type { Chance } from "./client.js";

const EACH_MS = 4000;
/** Mostly up to 150 ms; gaps below 250 ms are noise, the recordings say. */
const SHORTEST_MS = 50;
const LONGEST_MS = 230;

export class Stalls {
  readonly #fromMs: number[] = [];
  readonly #toMs: number[] = [];

  /** Draws those of one trial. */
  constructor(fromMs: number, toMs: number, chance: Chance) {
    let atMs = fromMs;
    for (;;) {
      atMs -= EACH_MS * Math.log(1 - chance());
      if (atMs >= toMs) break;
      const draw = chance();
      this.#fromMs.push(atMs);
      atMs += SHORTEST_MS + draw * draw * (LONGEST_MS - SHORTEST_MS);
      this.#toMs.push(atMs);
    }
  }

  /** When something happens that is due at `ms`. */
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
