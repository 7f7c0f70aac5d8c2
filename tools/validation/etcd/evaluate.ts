/**
 * Compares measured and simulated trials with a bootstrap test. For n measured trials, it draws many samples
 * of n simulated trials and computes an aggregate, such as the median, of each. The measured aggregate must
 * lie in the band that contains 99 % of them.
 *
 * A recording has many such comparisons, so they are corrected together by Holm's method (Scandinavian
 * Journal of Statistics 6, 1979). A correct model therefore fails a recording with a probability of at most 1
 * %.
 */

import { quantileSorted } from "../../../src/base/metrics/quantiles.ts";
import { counted } from "../../../src/base/text-table.ts";
import { type CounterBasedStream, RandomStreams } from "../../../src/engine/random.ts";
import { holmCorrected } from "../../../src/experiments/statistics/statistics.ts";
import type { Columns, Invariant, Rule, Statistic, Value } from "./statistic.ts";

/** The significance level: the probability that a correct model fails the checks of one recording. */
const ALPHA = 0.01;
const RESAMPLES = 10_000;
/**
 * The number of resamples grows with the number of statistics in a recording. Otherwise even the smallest
 * possible p-value would pass after Holm's correction.
 */
const RESAMPLES_PER_STATISTIC = 600;
/**
 * A median latency passes if it is within 10 % or 1 ms of the measured one, whichever is larger. The
 * measurement includes the overhead of the client and of a busy machine.
 */
const LATENCY_FRACTION = 0.1;
const LATENCY_MS = 1;

export interface Summary {
  readonly n: number;
  readonly nulls: number;
  readonly mean: number;
  readonly p5: number;
  readonly median: number;
  readonly p95: number;
}

/**
 * The result of testing one aggregate of a statistic. `figure` names the aggregate, where "share" is a
 * fraction of the trials and "law" stands for an invariant. This type is part of the --json output.
 */
export interface Check {
  readonly figure: "mean" | "median" | "share" | "min" | "max" | "law";
  readonly measured: number;
  /**
   * `low` and `high` bound the range that contains 99 % of the resampled values, before Holm's correction.
   */
  readonly low: number;
  readonly high: number;
  /** The two-sided p-value from the resamples, or 1 for an invariant. */
  readonly p: number;
  readonly pass: boolean;
  /**
   * An explanation for the report, such as the description of an invariant or why a value outside the 99 %
   * range passes.
   */
  readonly note?: string;
}

export interface Evaluation {
  readonly name: string;
  readonly rule: string;
  readonly measured: Summary;
  readonly simulated: Summary;
  readonly checks: readonly Check[];
}

/**
 * Compares each measured statistic of a recording with its simulated values. `address` seeds the resampling.
 */
export function evaluate(
  statistics: readonly Statistic[],
  simulated: Columns,
  address: string,
): Evaluation[] {
  const random = new RandomStreams(`validate/${address}`);
  const count = Math.max(RESAMPLES, RESAMPLES_PER_STATISTIC * statistics.length);
  const evaluated = statistics.map((statistic) => {
    const values = simulated[statistic.name] ?? [];
    const resampling = { random: random.counted(statistic.name), count };
    const checks = checksOf(statistic, values, resampling);
    return { statistic, values, checks };
  });
  const passes = withinBand(evaluated.flatMap(({ checks }) => checks));
  return evaluated.map(({ statistic, values, checks }) => ({
    name: statistic.name,
    rule: typeof statistic.rule === "string" ? statistic.rule : "law",
    measured: summaryOf(statistic.measured),
    simulated: summaryOf(values),
    checks: checks.map((check) => finalCheck(check, passes)),
  }));
}

/** The random stream and the number of resamples for one statistic. */
interface Resampling {
  readonly random: CounterBasedStream;
  readonly count: number;
}

/**
 * A check before Holm's correction for multiple comparisons. If `allowed` is set, it passes regardless of its
 * p-value.
 */
interface Draft extends Omit<Check, "pass"> {
  readonly allowed: boolean;
  /** If set, the check fails regardless of its p-value. */
  readonly refused: boolean;
}

function checksOf(statistic: Statistic, simulated: readonly Value[], resampling: Resampling): Draft[] {
  const { rule, measured } = statistic;
  if (rule === "printed" || measured.length === 0) return [];
  if (typeof rule !== "string") return [invariantCheck(rule, measured, simulated)];
  if (simulated.length === 0) return [absent(rule, measured)];
  const drafts: Draft[] = [];
  const happened = present(measured);
  const simulatedHappened = present(simulated);
  if (happened.length < measured.length || simulatedHappened.length < simulated.length) {
    const indicator = (value: Value): number => (value === null ? 0 : 1);
    drafts.push(compared("share", measured.map(indicator), simulated.map(indicator), resampling, 1));
  }
  if (happened.length === 0 || simulatedHappened.length === 0) return drafts;
  for (const [index, figure] of AGGREGATES[rule].entries()) {
    const check = compared(figure, happened, simulatedHappened, resampling, index + 2);
    drafts.push(rule === "latency" ? withAllowance(check, simulatedHappened) : check);
  }
  return drafts;
}

const AGGREGATES: Record<
  Exclude<Rule, Invariant | "printed">,
  readonly ("mean" | "median" | "share" | "min" | "max")[]
> = {
  time: ["mean", "median"],
  latency: ["median"],
  count: ["mean", "min", "max"],
  share: ["share"],
};

function absent(rule: Exclude<Rule, Invariant | "printed">, measured: readonly Value[]): Draft {
  const figure = AGGREGATES[rule][0] ?? "mean";
  const value = aggregate(figure, Float64Array.from(present(measured)).sort());
  const none = Number.NaN;
  return {
    figure,
    measured: value,
    low: none,
    high: none,
    p: 0,
    allowed: false,
    refused: true,
    note: "not simulated",
  };
}

function invariantCheck(
  invariant: Invariant,
  measured: readonly Value[],
  simulated: readonly Value[],
): Draft {
  const violations = [...measured, ...simulated].filter(
    (value) => value !== null && !(value >= invariant.min && value <= invariant.max),
  );
  const worst = present(measured).reduce(
    (a, b) => (b > invariant.max || b < invariant.min || b > a ? b : a),
    Number.NEGATIVE_INFINITY,
  );
  return {
    figure: "law",
    measured: worst,
    low: invariant.min,
    high: invariant.max,
    p: 1,
    allowed: violations.length === 0,
    refused: violations.length > 0,
    note:
      violations.length === 0
        ? invariant.description
        : `${invariant.description}: violated by ${counted(violations.length, "value")}`,
  };
}

function compared(
  figure: "mean" | "median" | "share" | "min" | "max",
  measured: readonly number[],
  simulated: readonly number[],
  resampling: Resampling,
  salt: number,
): Draft {
  const value = aggregate(figure, Float64Array.from(measured).sort());
  const resampled = resamples(figure, measured.length, simulated, resampling, salt);
  let below = 0;
  let above = 0;
  for (const one of resampled) {
    // Treat nearly equal values as ties, because summing the same numbers in a different order can change the
    // last digits.
    if (one <= value + TIE) below++;
    if (one >= value - TIE) above++;
  }
  const p = Math.min(1, (2 * (Math.min(below, above) + 1)) / (resampled.length + 1));
  const low = quantileSorted(resampled, ALPHA / 2) as number;
  const high = quantileSorted(resampled, 1 - ALPHA / 2) as number;
  return { figure, measured: value, low, high, p, allowed: false, refused: false };
}

const TIE = 1e-9;

/** Returns the aggregate of each resample of size n, in ascending order. */
function resamples(
  figure: "mean" | "median" | "share" | "min" | "max",
  n: number,
  simulated: readonly number[],
  { random, count }: Resampling,
  salt: number,
): Float64Array {
  const sample = new Float64Array(n);
  const results = new Float64Array(count);
  const size = simulated.length;
  const sorts = figure === "median";
  for (let i = 0; i < count; i++) {
    for (let k = 0; k < n; k++) {
      sample[k] = simulated[Math.floor(random.uniform(i * n + k, salt) * size)] as number;
    }
    results[i] = aggregate(figure, sorts ? sample.sort() : sample);
  }
  return results.sort();
}

/** Computes the aggregate that `figure` names. For a median, `values` must be sorted. */
function aggregate(figure: "mean" | "median" | "share" | "min" | "max", values: Float64Array): number {
  if (figure === "median") return quantileSorted(values, 0.5) ?? Number.NaN;
  let sum = 0;
  let min = Number.POSITIVE_INFINITY;
  let max = Number.NEGATIVE_INFINITY;
  for (const value of values) {
    sum += value;
    if (value < min) min = value;
    if (value > max) max = value;
  }
  if (figure === "min") return min;
  if (figure === "max") return max;
  return sum / values.length;
}

function withAllowance(check: Draft, simulated: readonly number[]): Draft {
  const median = aggregate("median", Float64Array.from(simulated).sort());
  const off = Math.abs(check.measured - median);
  const allowed = off <= Math.max(LATENCY_MS, LATENCY_FRACTION * check.measured);
  return { ...check, allowed, ...(allowed ? { note: "within 10 % or 1 ms" } : {}) };
}

/** Returns the checks whose Holm-corrected p-value is above ALPHA. */
function withinBand(drafts: readonly Draft[]): ReadonlySet<Draft> {
  const family = drafts.filter((draft) => draft.figure !== "law" && !draft.refused);
  const corrected = holmCorrected(family.map(({ p }) => p));
  return new Set(family.filter((_, index) => (corrected[index] ?? 0) > ALPHA));
}

function finalCheck(draft: Draft, passes: ReadonlySet<Draft>): Check {
  const { allowed, refused, note, ...check } = draft;
  const inBand = passes.has(draft);
  const pass = !refused && (allowed || inBand);
  const shownNote = inBand && note === "within 10 % or 1 ms" ? undefined : note;
  return { ...check, pass, ...(shownNote === undefined ? {} : { note: shownNote }) };
}

/** Summarises the non-null values. */
export function summaryOf(values: readonly Value[]): Summary {
  const sorted = Float64Array.from(present(values)).sort();
  const at = (p: number): number => quantileSorted(sorted, p) ?? Number.NaN;
  return {
    n: sorted.length,
    nulls: values.length - sorted.length,
    mean: aggregate("mean", sorted),
    p5: at(0.05),
    median: at(0.5),
    p95: at(0.95),
  };
}

function present(values: readonly Value[]): number[] {
  return values.filter((value): value is number => value !== null);
}
