/** Where the warm-up ends: MSER-5 (White, Simulation 69, 1997; White, Cobb and Spratt, Winter Simulation Conference 2000). */
import { assert } from "../../base/assert.js";

const BATCH = 5;

/**
 * Values to leave out at the start of a series, so that the standard error of the rest's mean, by means of five, is least.
 * Undefined where that would be more than half: the series does not settle.
 */
export function mser5(series: readonly number[]): number | undefined {
  const batches = Math.floor(series.length / BATCH);
  assert(batches >= 2, "MSER-5 needs at least ten values");
  const means = Array.from({ length: batches }, (_, batch) => {
    let sum = 0;
    for (let i = 0; i < BATCH; i++) sum += series[batch * BATCH + i] ?? 0;
    return sum / BATCH;
  });
  let best = { left: 0, error: Number.POSITIVE_INFINITY };
  // From the end, with the sum of squares about the mean kept up (Welford).
  let [count, mean, squares] = [0, 0, 0];
  for (let left = batches - 1; left >= 0; left--) {
    const value = means[left] ?? 0;
    count += 1;
    const off = value - mean;
    mean += off / count;
    squares += off * (value - mean);
    const error = squares / (count * count);
    // The last few alone are equal by chance too often (White 1997: the second half is no candidate).
    if (left <= batches / 2 && error <= best.error) best = { left, error };
  }
  return best.left >= Math.floor(batches / 2) ? undefined : best.left * BATCH;
}
