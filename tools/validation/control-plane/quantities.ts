/**
 * Compares a recording with its simulations. A "quantity" is a named set of values taken from a timeline,
 * such as the delays until pods are deleted, with the tolerance that the simulations must meet. The same
 * function extracts the quantities from the recorded and the simulated timelines.
 */
import type { Check } from "./compare.ts";
import { median, ranksApart, spread } from "./samples.ts";

/**
 * How closely the simulated values must match the recorded ones. Every condition that is set must hold. Times
 * are in milliseconds.
 */
export interface Tolerance {
  /** The maximum distance from each recorded value to the nearest simulated value. */
  readonly near?: number;
  /** The maximum difference between the medians. */
  readonly median?: number;
  /**
   * The maximum difference between each recorded value and the same quantile of the simulated values (the
   * median of that quantile over the seeds).
   */
  readonly ranks?: number;
  /** The range that must contain every recorded and simulated value. */
  readonly between?: readonly [number, number];
  /**
   * The maximum difference between the recorded and the simulated number of values. At least 90 % of the
   * seeds must be within it.
   */
  readonly count?: number;
  /** The maximum difference between the medians, as a fraction of the recorded median. */
  readonly relative?: number;
}

export interface NumericQuantity {
  /** The name of the quantity, which must be unique within a recording. */
  readonly quantity: string;
  readonly values: readonly number[];
  readonly tolerance: Tolerance;
  /** Set if the values are plain numbers rather than durations, so that they are not printed as seconds. */
  readonly plain?: true;
}

/**
 * An outcome described as text. `seeds` is the minimum fraction of the simulations that must give the same
 * text as the recording.
 */
export interface TextQuantity {
  readonly quantity: string;
  readonly outcome: string;
  readonly seeds: number;
}

const SAME_COUNT_SEEDS = 0.9;

/**
 * Compares each recorded quantity with the simulated ones and returns the checks. `simulated` holds one list
 * of quantities per seed.
 */
export function compareQuantities(
  measured: readonly (NumericQuantity | TextQuantity)[],
  simulated: readonly (readonly (NumericQuantity | TextQuantity)[])[],
): Check[] {
  return measured.flatMap((recorded) => {
    const found = simulated.flatMap((quantities) =>
      quantities.filter(({ quantity }) => quantity === recorded.quantity),
    );
    if ("outcome" in recorded) return [textCheck(recorded, found, simulated.length)];
    const values = simulated.map((quantities) =>
      found.filter((one) => quantities.includes(one)).flatMap((one) => ("values" in one ? one.values : [])),
    );
    return recorded.values.length === 0 && values.every((list) => list.length === 0)
      ? []
      : [numericCheck(recorded, values)];
  });
}

function textCheck(
  recorded: TextQuantity,
  found: readonly (NumericQuantity | TextQuantity)[],
  seeds: number,
): Check {
  const outcomes = found.map((one) => ("outcome" in one ? one.outcome : ""));
  const same = outcomes.filter((outcome) => outcome === recorded.outcome).length;
  const simulated = mostCommon(outcomes);
  return {
    quantity: recorded.quantity,
    tolerance: `as recorded in ${Math.round(100 * recorded.seeds)} % of the seeds`,
    measured: recorded.outcome,
    simulated,
    off: `the same in ${same} of ${seeds} seeds`,
    pass: same > 0 && same >= recorded.seeds * seeds,
    // A text has no distance from another, so the name includes it. A different wrong outcome is a new miss.
    deviations: { [`fraction of seeds, mostly "${simulated}"`]: 1 - same / seeds },
  };
}

function numericCheck(
  { quantity, values, tolerance, plain }: NumericQuantity,
  found: readonly (readonly number[])[],
): Check {
  const all = found.flat();
  const text = plain === true ? numbers : spread;
  const unit = (value: number): string =>
    plain === true ? String(Math.round(100 * value) / 100) : seconds(value);
  const conditions: string[] = [];
  const off: string[] = [];
  const deviations: Record<string, number> = {};
  const requireWithin = (condition: keyof Tolerance, what: string, distance: number, limit: number): void => {
    conditions.push(what);
    off.push(unit(distance));
    if (!(distance <= limit)) deviations[plain === true ? condition : `${condition}, ms`] = distance;
  };
  const { near, ranks, between, count, relative } = tolerance;
  if (near !== undefined) {
    const distances = values.map((value) => Math.min(...all.map((other) => Math.abs(other - value))));
    requireWithin("near", `each within ${unit(near)} of a simulated value`, Math.max(0, ...distances), near);
  }
  if (tolerance.median !== undefined) {
    requireWithin(
      "median",
      `median ±${unit(tolerance.median)}`,
      Math.abs(median(all) - median(values)),
      tolerance.median,
    );
  }
  if (ranks !== undefined)
    requireWithin("ranks", `±${unit(ranks)}, rank by rank`, ranksApart(values, found, "every rank"), ranks);
  if (between !== undefined) {
    const [low, high] = between;
    const outside = [...values, ...all].map((value) => Math.max(low - value, value - high, 0));
    requireWithin("between", `each in ${unit(low)} to ${unit(high)}`, Math.max(0, ...outside), 0);
    // Without any simulated value, the range would hold for the recorded values alone.
    if (all.length === 0) deviations["values not simulated"] = values.length;
  }
  if (relative !== undefined) {
    const apart = Math.abs(median(all) / median(values) - 1);
    conditions.push(`median ±${Math.round(100 * relative)} %`);
    off.push(`${(100 * apart).toFixed(1)} %`);
    if (!(apart <= relative)) deviations.relative = apart;
  }
  if (count !== undefined) {
    const same = found.filter((list) => Math.abs(list.length - values.length) <= count).length;
    conditions.push(count === 0 ? "same count" : `count ±${count}`);
    off.push(`in ${same} of ${found.length} seeds`);
    if (same < SAME_COUNT_SEEDS * found.length)
      deviations["count, fraction of seeds"] = 1 - same / found.length;
  }
  return {
    quantity,
    tolerance: conditions.join("; "),
    measured: text(values),
    simulated: text(all),
    off: off.join("; "),
    pass: Object.keys(deviations).length === 0,
    deviations,
  };
}

function mostCommon(texts: readonly string[]): string {
  const counts = new Map<string, number>();
  for (const text of texts) counts.set(text, (counts.get(text) ?? 0) + 1);
  let best = "";
  for (const [text, count] of counts) if (count > (counts.get(best) ?? 0)) best = text;
  return best;
}

function numbers(values: readonly number[]): string {
  if (values.length === 0) return "none";
  return `${Math.min(...values)} / ${median(values)} / ${Math.max(...values)} (${values.length})`;
}

function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(2)} s`;
}
