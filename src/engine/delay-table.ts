/**
 * Fast sampling of delays in whole µs, which the simulation needs for every message and every disk write.
 *
 * A log-normal quantile is expensive to compute, but the quantile function is nearly straight over a short
 * interval. For each interval, the table stores a straight-line approximation (the chord) and a bound on its
 * error. If the approximate value is far enough from a rounding boundary, it rounds to the same integer as
 * the exact value. Otherwise the exact value is computed.
 */
import type { Micros } from "../base/units/time.ts";
import { normalQuantile } from "./special-functions.ts";
import { quantile, sampleDelayUs, type Variate } from "./variates.ts";

/**
 * The high 8 bits of a 32-bit random number select an interval of the table. The low 24 bits give the
 * position within that interval.
 */
const OFFSET_BITS = 24;
const VALUES_PER_INTERVAL = 2 ** OFFSET_BITS;
const INTERVALS = 2 ** (32 - OFFSET_BITS);
/** An upper bound, with a wide margin, on the relative floating-point error of a quantile. */
const ROUNDING = 1e-12;
/** The number of tables that are kept after their distributions are gone. Each takes 6 KiB. */
const RECENT_MAX = 200;

/**
 * A lookup table for the delays of one distribution. It returns the same delay as {@link sampleDelayUs} for
 * every random number.
 */
export class DelayTable {
  readonly variate: Variate;
  /**
   * The linear approximation (chord) of the quantile function, as three numbers per interval: the start
   * value, the slope and a tolerance. An approximate value is used only if it is within the tolerance of an
   * integer, so a tolerance of 0 turns the approximation off.
   */
  readonly #chords: Float64Array;

  static readonly #cache = new WeakMap<Variate, DelayTable>();
  /** The chords of recent distributions by their parameters, because each compiled scenario has its own objects. */
  static readonly #recentChords = new Map<string, Float64Array>();

  /** Returns the cached table for a distribution. Building it costs about as much as a thousand samples. */
  static of(variate: Variate): DelayTable {
    let delays = DelayTable.#cache.get(variate);
    if (delays === undefined) {
      delays = new DelayTable(variate);
      DelayTable.#cache.set(variate, delays);
    }
    return delays;
  }

  private constructor(variate: Variate) {
    this.variate = variate;
    const key = variate.kind === "logNormal" ? JSON.stringify(variate) : "";
    const known = DelayTable.#recentChords.get(key);
    this.#chords = known ?? new Float64Array(3 * INTERVALS);
    if (DelayTable.#recentChords.size > RECENT_MAX) DelayTable.#recentChords.clear();
    DelayTable.#recentChords.set(key, this.#chords);
    if (known !== undefined || variate.kind !== "logNormal") return;
    for (let interval = 1; interval < INTERVALS - 1; interval++) {
      // The error bound requires a convex or concave curve. exp(μ + σz) has an inflection point at z = −σ, so
      // the interval that contains it is not approximated.
      const isBelow = normalQuantile((interval + 1) / INTERVALS) < -variate.sigma;
      if (isBelow || normalQuantile(interval / INTERVALS) > -variate.sigma) this.#computeChord(interval);
    }
  }

  /** Returns the delay for a result of `CounterBasedStream.bits`. */
  us(bits: number): Micros {
    const chords = this.#chords;
    const at = 3 * (bits >>> OFFSET_BITS);
    const estimate = (chords[at] as number) + (chords[at + 1] as number) * (bits & (VALUES_PER_INTERVAL - 1));
    const rounded = Math.floor(estimate + 0.5);
    return Math.abs(estimate - rounded) < (chords[at + 2] as number)
      ? rounded
      : sampleDelayUs(this.variate, bits);
  }

  /**
   * Stores the straight line (chord) that approximates the quantile function on one interval. Its error is at
   * most twice the error at the midpoint, because the curve is convex or concave there.
   */
  #computeChord(interval: number): void {
    const from = quantile(this.variate, interval / INTERVALS);
    const to = quantile(this.variate, (interval + 1) / INTERVALS);
    const midpointError = Math.abs(quantile(this.variate, (interval + 0.5) / INTERVALS) - (from + to) / 2);
    this.#chords[3 * interval] = from;
    this.#chords[3 * interval + 1] = (to - from) / VALUES_PER_INTERVAL;
    this.#chords[3 * interval + 2] = 0.5 - 2 * midpointError - ROUNDING * to;
  }
}
