/** The result files of an EtcdStudy. docs/reference/output-studies.md explains every column. */

import { present } from "../../base/assert.ts";
import { releasedEventKind } from "../../etcd/standalone/released-kinds.ts";
import type { EtcdReplication } from "../../etcd/standalone/results.ts";
import type { VariantVerdict } from "../execution/kind.ts";
import {
  comparisonCells,
  comparisonColumns,
  METRIC_COLUMNS,
  metricCells,
  SUMMARY_COLUMNS,
  seconds,
  summaryCells,
  type Table,
  type TableCell,
} from "./columns.ts";
import { type Destination, type ExperimentInputs, writeTables } from "./csv.ts";
import type { EtcdExperimentResult, EtcdJob } from "./etcd-result.ts";
import { OBJECTIVES_FILE, objectiveTables } from "./objective-table.ts";
import type { ResultFile } from "./results-folder.ts";

type TableMaker = (result: EtcdExperimentResult) => Omit<Table, "file">;

/** The tables that every result has, by file name. */
const TABLES: Readonly<Record<string, TableMaker>> = {
  "replications.csv": byRun(METRIC_COLUMNS, ({ metrics }) => metrics.map(metricCells)),
  "summary.csv": (result) => {
    const fieldsOf = variantFields(result);
    return {
      header: [...variantColumns(result), ...SUMMARY_COLUMNS],
      rows: result.summary.map((row) => [...fieldsOf(row.policy), ...summaryCells(row)]),
    };
  },
  "comparison.csv": ({ comparison }) => ({
    header: comparisonColumns("cell"),
    rows: comparison.map(comparisonCells),
  }),
  "elections.csv": byRun(
    ["atSeconds", "term", "leader", "centre", "before", "cause", "campaigns", "leaderlessSeconds"],
    ({ elections }) =>
      elections.map((row) => [
        seconds(row.atUs),
        row.term,
        row.leader,
        row.centre,
        row.before,
        row.cause,
        row.campaigns,
        seconds(row.leaderlessUs),
      ]),
  ),
  "occurrences.csv": byRun(
    [
      "event",
      "kind",
      "target",
      "atSeconds",
      "endedSeconds",
      "leaderSeconds",
      "writeSeconds",
      "doneSeconds",
      "refusal",
    ],
    ({ occurrences }) =>
      occurrences.map((row) => [
        row.event,
        releasedEventKind(row.kind),
        row.target,
        ...[row.atUs, row.endedUs, row.leaderUs, row.writeUs, row.doneUs].map(seconds),
        row.refusal,
      ]),
  ),
};

export const ETCD_TABLES = Object.keys(TABLES);

/** Writes all files of a result and returns their names, the manifest first. Equal results give equal bytes. */
export function writeEtcdResult(
  destination: Destination,
  result: EtcdExperimentResult,
  version: string,
  inputs?: Omit<ExperimentInputs, "policies">,
  verdicts: readonly VariantVerdict[] = [],
  extra: readonly ResultFile[] = [],
  analyses: readonly Table[] = [],
): string[] {
  const manifest = (files: readonly string[]): object => ({
    ...manifestOf(result, version, files),
    ...(inputs === undefined ? {} : { inputs }),
  });
  const tables = Object.entries(TABLES).map(([file, tableOf]) => ({ file, ...tableOf(result) }));
  return writeTables(destination, [...tables, ...analyses, ...objectiveTables(verdicts)], manifest, extra, [
    OBJECTIVES_FILE,
  ]);
}

/** A table that yields the rows of one run at a time, each prefixed with its variant and replication. */
function byRun(
  columns: readonly string[],
  rowsOf: (run: EtcdReplication) => readonly (readonly TableCell[])[],
): TableMaker {
  function* rows(result: EtcdExperimentResult): Table["rows"] {
    const fieldsOf = variantFields(result);
    for (const run of result.runs)
      for (const row of rowsOf(run)) yield [...fieldsOf(run.cell), run.replication, ...row];
  }
  return (result) => ({ header: [...variantColumns(result), "replication", ...columns], rows: rows(result) });
}

/**
 * Returns the CSV columns that identify a variant: `cell` for its name, and one column for each parameter
 * (axis) that the study varies.
 */
function variantColumns({ study }: EtcdExperimentResult): string[] {
  return ["cell", ...study.axes.map(({ name }) => name)];
}

function variantFields({ study }: EtcdExperimentResult): (variant: string) => readonly string[] {
  const fields = new Map(study.cells.map(({ name, labels }) => [name, [name, ...labels]]));
  return (variant) => present(fields.get(variant), "a row belongs to a variant");
}

/**
 * Returns the content of manifest.json, which describes the study and the outcome of each run. It contains no
 * timestamp or host name, so repeating the study gives the same file.
 */
function manifestOf(result: EtcdExperimentResult, version: string, files: readonly string[]): object {
  const { study, jobs, outcomes, failed, complete } = result;
  const nameOf = ({ cell }: EtcdJob): string => study.cells[cell]?.name ?? `cell ${cell}`;
  return {
    seatrial: version,
    kind: "EtcdStudy",
    name: study.name,
    question: study.question,
    seed: study.seed,
    axes: study.axes.map(({ name, labels }) => ({ name, values: labels })),
    cells: study.cells.map(({ name }) => name),
    replications: study.replications,
    complete,
    files,
    failed: failed.map((run) => ({
      cell: nameOf(run),
      replication: run.replication,
      error: run.error.split("\n", 1)[0],
    })),
    runs: jobs.map((job, index) => {
      const outcome = outcomes[index];
      const head = { cell: nameOf(job), replication: job.replication, status: outcome?.status ?? "skipped" };
      if (outcome?.status !== "done") return head;
      return { ...head, digest: outcome.result.digest, steps: outcome.result.steps };
    }),
  };
}
