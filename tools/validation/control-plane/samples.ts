/** Medians, quantiles and distances between samples of millisecond values. */

export function sorted(values: readonly number[]): number[] {
  return [...values].sort((a, b) => a - b);
}

/**
 * Returns a quantile of sorted values, interpolating linearly between neighbours. Returns NaN for an empty
 * sample.
 */
export function quantileOf(ascending: readonly number[], fraction: number): number {
  const at = fraction * (ascending.length - 1);
  const low = ascending[Math.floor(at)] ?? Number.NaN;
  const high = ascending[Math.ceil(at)] ?? Number.NaN;
  return low + (high - low) * (at - Math.floor(at));
}

export function median(values: readonly number[]): number {
  return quantileOf(sorted(values), 0.5);
}

export function meanOf(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / values.length;
}

/**
 * Tells {@link ranksApart} to compare at the quantile of every measured value instead of at a list of chosen
 * quantiles.
 */
export const EVERY_RANK = "every rank";

/**
 * Measures how far the simulations are from the measured values. For each quantile in `ranks`, it compares
 * the measured quantile with the median of that quantile over the simulations, and returns the largest
 * difference. Returns Infinity if most simulations have no values.
 */
export function ranksApart(
  measured: readonly number[],
  simulated: readonly (readonly number[])[],
  ranks: readonly number[] | typeof EVERY_RANK,
): number {
  const recorded = sorted(measured);
  const found = simulated.map(sorted).filter((values) => values.length > 0);
  if (found.length * 2 < simulated.length) return Number.POSITIVE_INFINITY;
  const every = recorded.map((_, rank) => (recorded.length === 1 ? 0.5 : rank / (recorded.length - 1)));
  let worst = 0;
  for (const fraction of ranks === EVERY_RANK ? every : ranks) {
    const simulatedValue = median(found.map((values) => quantileOf(values, fraction)));
    worst = Math.max(worst, Math.abs(simulatedValue - quantileOf(recorded, fraction)));
  }
  return worst;
}

/** Formats a sample as `min / median / max s (n)`. */
export function spread(values: readonly number[]): string {
  if (values.length === 0) return "none";
  const ascending = sorted(values);
  const quantiles = [0, 0.5, 1].map((fraction) => (quantileOf(ascending, fraction) / 1000).toFixed(2));
  return `${quantiles.join(" / ")} s (${values.length})`;
}
