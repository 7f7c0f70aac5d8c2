/** The finished results of a study of variants, from its stored cells: tables in plan order and the manifest. */
import type { MetricValue } from "../../base/metrics/replication.js";
import {
  CELLS,
  type CellLine,
  cellColumns,
  cellRow,
  figuresOf,
  metricOf,
  type Names,
  REPLICATIONS,
  replicationColumns,
  type StoredCell,
} from "../runner/study-files.js";
import { labelsOf, type StudyPlan } from "../runner/study-plan.js";
import type { Observation } from "../statistics/statistics.js";
import {
  isOf,
  StudySummariser,
  type StudySummary,
  type VariantComparison,
  type VariantRun,
} from "../statistics/study-summary.js";
import {
  comparisonCells,
  comparisonColumns,
  derived,
  SUMMARY_COLUMNS,
  summaryCells,
  type Table,
  type TableCell,
} from "./columns.js";
import { writeTables } from "./csv.js";

/** The manifest's beginning: what the study is, and with what to repeat it. Equal studies have equal ones. */
export interface StudyHead extends StudyPlan {
  readonly seatrial: string;
  readonly kind: "Study";
  /** The part of the study that these results are, such as 2/8; absent: all of it. */
  readonly shard?: string;
  readonly inputs?: object;
}

export interface StudyResults {
  readonly summary: StudySummary;
  readonly cells: readonly CellLine[];
  readonly files: readonly string[];
}

export function namesOf(plan: StudyPlan): Names {
  return { axes: plan.axes.map(({ name }) => name), labels: labelsOf(plan), policies: plan.policies };
}

/**
 * Writes the tables and the manifest into `folder`. Equal cells give equal bytes, in whatever order they ended. Throws
 * {@link UnwrittenFilesError} after the last file.
 */
export function writeStudyResults(
  folder: string,
  head: StudyHead,
  stored: readonly StoredCell[],
): StudyResults {
  const names = namesOf(head);
  const cells = [...stored].sort(
    ({ line: a }, { line: b }) =>
      a.variant - b.variant || a.policyIndex - b.policyIndex || a.replication - b.replication,
  );
  const lines = cells.map(({ line }) => line);
  const summariser = new StudySummariser(head);
  let summary: StudySummary | undefined;
  const finished = (): StudySummary => {
    summary ??= summariser.finish();
    return summary;
  };
  const failed = lines.filter(({ status }) => status === "failed");
  const files = writeTables(folder, tablesOf(names, cells, summariser, finished), (written) => ({
    ...head,
    complete: failed.length === 0,
    files: written,
    failed: failed.map(({ variant, policyIndex, replication, message }) => ({
      variant,
      policy: head.policies[policyIndex],
      replication,
      error: message,
    })),
  }));
  return { summary: finished(), cells: lines, files };
}

/** In the order in which they are written: the first fills the summary that the others are made from. */
function tablesOf(
  names: Names,
  cells: readonly StoredCell[],
  summariser: StudySummariser,
  finished: () => StudySummary,
): Table[] {
  const labelled = (variant: number): readonly string[] => names.labels[variant] ?? [];
  const compared = (rows: (summary: StudySummary) => readonly VariantComparison[]) => ({
    header: [...names.axes, ...comparisonColumns("policy"), "baselineVariant"],
    rows: lazily(() =>
      rows(finished()).map((row) => [...labelled(row.variant), ...comparisonCells(row), row.baselineVariant]),
    ),
  });
  return [
    {
      file: REPLICATIONS,
      header: replicationColumns(names.axes),
      rows: figures(names, cells, summariser),
    },
    { file: CELLS, header: cellColumns(names.axes), rows: cells.map(({ line }) => cellRow(names, line)) },
    {
      file: "summary.csv",
      header: [...names.axes, "policy", ...SUMMARY_COLUMNS],
      rows: lazily(() =>
        finished().rows.map((row) => [...labelled(row.variant), row.policy, ...summaryCells(row)]),
      ),
    },
    { file: "primary.csv", ...compared(({ primary }) => primary) },
    { file: "comparison.csv", ...compared(({ comparison }) => comparison) },
    {
      file: "tornado.csv",
      header: [
        "policy",
        "axis",
        "from",
        "to",
        "metric",
        "of",
        "unit",
        "n",
        "censored",
        "meanDifference",
        "ci95Low",
        "ci95High",
        "significant",
      ],
      rows: lazily(() =>
        finished().tornado.map(({ policy, axis, value, comparison }) => {
          const { metric, of, unit, difference, variant } = comparison;
          const { n, censored, mean, ci95Low, ci95High, significant } = difference;
          return [
            policy,
            names.axes[axis] ?? "",
            labelled(0)[axis] ?? "",
            labelled(variant)[axis] ?? String(value),
            metric,
            of,
            unit,
            n,
            censored,
            ...[mean, ci95Low, ci95High].map(derived),
            significant,
          ];
        }),
      ),
    },
  ];
}

function* lazily(rows: () => readonly (readonly TableCell[])[]): Iterable<readonly TableCell[]> {
  yield* rows();
}

/** Every cell's rows as they were stored; each variant's figures go to the summary once they have passed. */
function* figures(
  names: Names,
  cells: readonly StoredCell[],
  summariser: StudySummariser,
): Iterable<readonly TableCell[]> {
  let runs: VariantRun[] = [];
  for (const [index, cell] of cells.entries()) {
    const { variant, policyIndex, replication, status } = cell.line;
    const rows = figuresOf(cell);
    yield* rows;
    if (status === "done")
      runs.push({ policy: names.policies[policyIndex] ?? "", replication, metrics: rows.map(metricOf) });
    if (cells[index + 1]?.line.variant === variant) continue;
    summariser.add(variant, runs);
    runs = [];
  }
}

/** What a run says of the primary metric; null: nothing. */
export function primaryOf({ primary }: StudyPlan, metrics: readonly MetricValue[]): Observation | null {
  const row = metrics.find((each) => isOf(primary, each));
  return row === undefined || row.untouched === true
    ? null
    : { value: row.value, censored: row.censored === true };
}
