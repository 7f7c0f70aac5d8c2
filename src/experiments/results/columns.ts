/** The table type, and the columns that all kinds of experiment share: metrics, summaries and comparisons. */
import type { MetricValue } from "../../base/metrics/replication.ts";
import { SECOND } from "../../base/units/time.ts";
import type { ComparisonRow, SummaryRow } from "../statistics/summary.ts";

/** Null is written as an empty field. */
export type TableCell = string | number | boolean | null;

export interface Table {
  readonly file: string;
  readonly header: readonly string[];
  /**
   * Each item is either one row as an array of fields, or a string with one or more rows that are already
   * formatted as CSV.
   */
  readonly rows: Iterable<readonly TableCell[] | string>;
  /** The texts that say what a row is about, if no column has just its subject. `displayName` repeats those that have a name. */
  readonly about?: (cell: CellOf) => readonly string[];
  /** The column that `displayName` follows, in a table that people fill in. */
  readonly displayNameAfter?: string;
}

/** Returns the text of a row in one column. */
export type CellOf = (column: string) => string;

export const METRIC_COLUMNS = ["metric", "of", "value", "unit", "censored"] as const;

export function metricCells(one: MetricValue): TableCell[] {
  const value = one.untouched === true ? null : one.value;
  return [one.metric, one.of, value, one.unit, one.censored === true];
}

/** The last column of the tables whose values can be waits for the repair. */
export const UNTIL_REPAIR = "untilRepair";

export const SUMMARY_COLUMNS = [
  "metric",
  "of",
  "unit",
  "n",
  "censored",
  "mean",
  "sd",
  "ci95Low",
  "ci95High",
  "min",
  "p50",
  "p95",
  "max",
  "zeroFailureUpper95",
  "p50Low",
  "p50High",
  "p95Low",
  "p95High",
] as const;

export function summaryCells(row: SummaryRow): TableCell[] {
  return [
    row.metric,
    row.of,
    row.unit,
    row.n,
    row.censored,
    ...[row.mean, row.sd, row.ci95Low, row.ci95High].map(derived),
    ...[row.min, row.p50, row.p95, row.max, row.zeroFailureUpper95].map(derived),
    ...[row.p50Interval, row.p95Interval].flatMap(({ low, high }) => [low, high].map(derived)),
  ];
}

/**
 * Returns the header of a comparison table. `compared` is the name of the column that identifies the policy
 * or variant that is compared with the baseline.
 */
export function comparisonColumns(compared: string): string[] {
  return [
    "metric",
    "of",
    "unit",
    "baseline",
    compared,
    "n",
    "censored",
    "meanDifference",
    "ci95Low",
    "ci95High",
    "significant",
    "effectSize",
    "pValue",
    "pCorrected",
    "significantCorrected",
    "note",
    "detectableDifference",
  ];
}

export function comparisonCells(row: ComparisonRow): TableCell[] {
  const { metric, of, unit, baseline, policy, difference } = row;
  return [
    metric,
    of,
    unit,
    baseline,
    policy,
    difference.n,
    difference.censored,
    ...[difference.mean, difference.ci95Low, difference.ci95High].map(derived),
    difference.significant,
    ...[difference.effectSize, difference.pValue, row.pCorrected].map(derived),
    row.significantCorrected,
    difference.constant ? CONSTANT : null,
    derived(difference.detectable),
  ];
}

/**
 * The text of the `note` column if the difference from the baseline is identical in every replication. It
 * explains why that difference is not reported as significant.
 */
const CONSTANT = "the same difference in every replication: no evidence beyond these inputs";

export function seconds(us: number | null): number | null {
  return us === null ? null : us / SECOND;
}

/**
 * Rounds a computed value to nine significant digits, which hides floating-point error in the last digits.
 */
export function derived(value: number | null): number | null {
  if (value === null) return null;
  const isShort = Number.isInteger(value) && Math.abs(value) < 1e9;
  // Adding 0 turns -0 into 0, as `toPrecision` does in the other branch.
  return isShort ? value + 0 : Number(value.toPrecision(9));
}
