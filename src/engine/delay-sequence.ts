/** Delays that are drawn one after the other, by number. */
import type { Micros } from "../base/units/time.js";
import type { Variate } from "./variates.js";
import { WholeDelays } from "./whole-delays.js";

/** Computed at a time: a processor works on several of them at once, and waits for each step of a single one. */
const AHEAD = 32;

/** The n-th delay is the quantile of the variate of its time at the n-th draw. */
export class DelaySequence {
  readonly #bitsOf: (nth: number) => number;
  readonly #aheadUs = new Float64Array(AHEAD);
  #variate: Variate | undefined;
  /** The number of the first of those computed, and how many of them are taken. */
  #first = 0;
  #taken = 0;

  /** `bitsOf`: the draw of each number from 0, as `CountedDraws.bits` has it. */
  constructor(bitsOf: (nth: number) => number) {
    this.#bitsOf = bitsOf;
  }

  /** Whole µs, at least 0. */
  nextUs(variate: Variate): Micros {
    if (this.#taken === AHEAD || variate !== this.#variate) this.#compute(variate);
    return this.#aheadUs[this.#taken++] as number;
  }

  #compute(variate: Variate): void {
    this.#variate = variate;
    this.#first += this.#taken;
    this.#taken = 0;
    const delays = WholeDelays.of(variate);
    for (let i = 0; i < AHEAD; i++) this.#aheadUs[i] = delays.us(this.#bitsOf(this.#first + i));
  }
}
