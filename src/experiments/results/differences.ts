/** Builds differences.csv, which has each difference as the terminal prints it, with its margin and its asterisk. */
import { METRICS } from "../../base/metrics/metric-table.ts";
import type { Ranking } from "../../base/metrics/ranking.ts";
import type { StudyPlan } from "../execution/study-plan.ts";
import { comparisonsAmong, testedDifference } from "../statistics/clearly-better.ts";
import type { StudySummary, VariantComparison } from "../statistics/study-summary.ts";
import type { ComparisonRow } from "../statistics/summary.ts";
import { derived, type Table, type TableCell, UNTIL_REPAIR } from "./columns.ts";
import { variantNamer } from "./rankings.ts";

export const DIFFERENCES_FILE = "differences.csv";

const DIFFERENCE_COLUMNS = [
  "table",
  "metric",
  "of",
  "unit",
  "baseline",
  "candidate",
  "meanDifference",
  "margin",
  "comparisons",
  "clear",
  UNTIL_REPAIR,
  "replicationsToSeparate",
] as const;

export function differencesCsv(...parts: readonly (readonly TableCell[][])[]): Table {
  const rows = parts.flat().map((row) => DIFFERENCE_COLUMNS.map((_, column) => row[column] ?? null));
  return { file: DIFFERENCES_FILE, header: DIFFERENCE_COLUMNS, rows };
}

/** Has a row for each candidate that more runs might separate from another. */
export function tiedDifferences(rankings: readonly Ranking[]): TableCell[][] {
  return rankings.flatMap(({ metric, of, unit, comparisons, rows }) =>
    rows.flatMap(({ name, tie }) =>
      tie?.replications == null
        ? []
        : [
            [
              "ties",
              metric,
              of,
              unit,
              tie.with,
              name,
              null,
              null,
              comparisons,
              false,
              false,
              tie.replications,
            ],
          ],
    ),
  );
}

export function rankedDifferences(rankings: readonly Ranking[], table = "ranking"): TableCell[][] {
  return rankings.flatMap(({ metric, of, unit, comparisons, rows }) => {
    const baseline = rows.find(({ isBaseline }) => isBaseline);
    return rows.flatMap(({ name, isBaseline, difference, untilRepair }) => {
      const hasWaits = !isBaseline && (untilRepair ?? baseline?.untilRepair) !== undefined;
      if (difference === null && !hasWaits) return [];
      const { mean = null, margin = null, significant = false } = difference ?? {};
      const names = [table, metric, of, unit, baseline?.name ?? "", name];
      return [[...names, derived(mean), derived(margin), comparisons, significant, hasWaits]];
    });
  });
}

/** The table of `--details` has no correction, and does not mark a difference that is the same in every run. */
export function detailedDifferences(comparison: readonly ComparisonRow[]): TableCell[][] {
  return comparison
    .filter(({ metric }) => METRICS.Scenario.find(metric)?.show?.details !== undefined)
    .map((row) => testedCells("details", { ...row, difference: { ...row.difference, constant: false } }, 1));
}

export function studyDifferences(plan: StudyPlan, { primary, tornado }: StudySummary): TableCell[][] {
  const [nameOf, comparisons] = [variantNamer(plan), comparisonsAmong(primary)];
  const cellsOf = (table: string, row: VariantComparison): TableCell[] => {
    const baseline = nameOf({ variant: row.baselineVariant, policy: row.baseline });
    return testedCells(table, { ...row, baseline, policy: nameOf(row) }, comparisons);
  };
  return [
    ...primary.map((row) => cellsOf("variants", row)),
    ...(plan.axes.length > 1 ? tornado.map(({ comparison }) => cellsOf("changes", comparison)) : []),
  ];
}

function testedCells(table: string, row: ComparisonRow, comparisons: number): TableCell[] {
  const { metric, of, unit, baseline, policy, difference } = row;
  const { margin, significant } = testedDifference(difference, comparisons);
  return [
    table,
    metric,
    of,
    unit,
    baseline,
    policy,
    difference.untilRepair ? null : derived(difference.mean),
    derived(margin),
    comparisons,
    significant,
    difference.untilRepair !== undefined,
  ];
}
