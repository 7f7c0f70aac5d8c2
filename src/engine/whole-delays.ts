/**
 * Delays in whole µs, for what is drawn for each message and each write. A short piece of a log-normal's quantile function is nearly
 * straight: where its chord is far enough from the middle between two whole numbers, both are rounded to the same one.
 */
import type { Micros } from "../base/units/time.js";
import { normalQuantile } from "./special-functions.js";
import { drawnUs, quantile, type Variate } from "./variates.js";

/** The first bits of a draw say which piece, the others where in it. */
const WITHIN_BITS = 24;
const DRAWS_A_PIECE = 2 ** WITHIN_BITS;
const PIECES = 2 ** (32 - WITHIN_BITS);
/** Of a quantile: far above what its computation loses. */
const ROUNDING = 1e-12;

/** Equal to {@link drawnUs} for every draw. */
export class WholeDelays {
  readonly variate: Variate;
  /** Three numbers a piece: where its chord begins, its rise a draw, and how near to a whole number it is believed. 0: never. */
  readonly #chords = new Float64Array(3 * PIECES);

  static readonly #known = new WeakMap<Variate, WholeDelays>();

  /** Costs a thousand draws, the first time. */
  static of(variate: Variate): WholeDelays {
    let delays = WholeDelays.#known.get(variate);
    if (delays === undefined) {
      delays = new WholeDelays(variate);
      WholeDelays.#known.set(variate, delays);
    }
    return delays;
  }

  private constructor(variate: Variate) {
    this.variate = variate;
    if (variate.kind !== "logNormal") return;
    for (let piece = 1; piece < PIECES - 1; piece++) {
      // exp(μ + σz) bends one way below z = −σ and the other way above.
      const isBelow = normalQuantile((piece + 1) / PIECES) < -variate.sigma;
      if (isBelow || normalQuantile(piece / PIECES) > -variate.sigma) this.#layChord(piece);
    }
  }

  /** At a draw of `CountedDraws.bits`. */
  us(bits: number): Micros {
    const chords = this.#chords;
    const at = 3 * (bits >>> WITHIN_BITS);
    const about = (chords[at] as number) + (chords[at + 1] as number) * (bits & (DRAWS_A_PIECE - 1));
    const whole = Math.floor(about + 0.5);
    return Math.abs(about - whole) < (chords[at + 2] as number) ? whole : drawnUs(this.variate, bits);
  }

  /** A curve that bends one way is nowhere more than twice as far from its chord as in the middle. */
  #layChord(piece: number): void {
    const from = quantile(this.variate, piece / PIECES);
    const to = quantile(this.variate, (piece + 1) / PIECES);
    const inMiddle = Math.abs(quantile(this.variate, (piece + 0.5) / PIECES) - (from + to) / 2);
    this.#chords[3 * piece] = from;
    this.#chords[3 * piece + 1] = (to - from) / DRAWS_A_PIECE;
    this.#chords[3 * piece + 2] = 0.5 - 2 * inMiddle - ROUNDING * to;
  }
}
