/**
 * Finds where the warm-up of a time series ends with MSER-5, the marginal standard error rule on batches of
 * five values (White, Simulation 69, 1997; White, Cobb and Spratt, Winter Simulation Conference 2000).
 */
import { assert } from "../../base/assert.ts";

const BATCH = 5;

/**
 * Returns how many values to drop from the start of the series as warm-up. The number is chosen to minimise
 * the standard error of the mean of the remaining values, computed over batches of five. Returns undefined if
 * it would be half of the series or more, which means that the series does not settle.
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
  // Works backwards and updates the sum of squared deviations with Welford's method.
  let [count, mean, squares] = [0, 0, 0];
  for (let dropped = batches - 1; dropped >= 0; dropped--) {
    const value = means[dropped] ?? 0;
    count += 1;
    const delta = value - mean;
    mean += delta / count;
    squares += delta * (value - mean);
    const error = squares / (count * count);
    // Only consider cut points in the first half of the series. Near the end, the few remaining batches are
    // too often equal by chance, which gives a misleadingly small error (White 1997).
    if (dropped <= batches / 2 && error <= best.error) best = { left: dropped, error };
  }
  return best.left >= Math.floor(batches / 2) ? undefined : best.left * BATCH;
}
