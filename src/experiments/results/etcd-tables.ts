/** The result files of an EtcdStudy. docs/reference/output-files.md explains every column. */
import { present } from "../../base/assert.js";
import type { EtcdReplication } from "../../etcd/standalone/results.js";
import type { VariantVerdict } from "../execution/kind.js";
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
} from "./columns.js";
import { type Destination, type ExperimentInputs, writeTables } from "./csv.js";
import type { EtcdExperimentResult, EtcdJob } from "./etcd-result.js";
import { OBJECTIVES_FILE, objectiveTables } from "./objective-table.js";
import type { ResultFile } from "./results-folder.js";

/** The tables that every result has. */
export const ETCD_TABLES = [
  "replications.csv",
  "summary.csv",
  "comparison.csv",
  "elections.csv",
  "occurrences.csv",
];

/** Writes all files of a result and returns their names, the manifest first. Equal results give equal bytes. */
export function writeEtcdResult(
  destination: Destination,
  result: EtcdExperimentResult,
  version: string,
  inputs?: Omit<ExperimentInputs, "policies">,
  verdicts: readonly VariantVerdict[] = [],
  extra: readonly ResultFile[] = [],
): string[] {
  const manifest = (files: readonly string[]): object => ({
    ...manifestOf(result, version, files),
    ...(inputs === undefined ? {} : { inputs }),
  });
  const tables = [...etcdTablesOf(result), ...objectiveTables(verdicts)];
  return writeTables(destination, tables, manifest, extra, [OBJECTIVES_FILE]);
}

/** Every CSV file of a result. */
function etcdTablesOf(result: EtcdExperimentResult): Table[] {
  return [
    replicationsTable(result),
    summaryTable(result),
    comparisonTable(result),
    electionsTable(result),
    occurrencesTable(result),
  ];
}

function replicationsTable(result: EtcdExperimentResult): Table {
  return {
    file: "replications.csv",
    header: [...variantColumns(result), "replication", ...METRIC_COLUMNS],
    rows: rowsOf(result, ({ metrics }) => metrics.map(metricCells)),
  };
}

function summaryTable(result: EtcdExperimentResult): Table {
  const fieldsByVariant = variantFields(result);
  return {
    file: "summary.csv",
    header: [...variantColumns(result), ...SUMMARY_COLUMNS],
    rows: result.summary.map((row) => [
      ...present(fieldsByVariant.get(row.policy), "a summary row belongs to a variant"),
      ...summaryCells(row),
    ]),
  };
}

function comparisonTable({ comparison }: EtcdExperimentResult): Table {
  return {
    file: "comparison.csv",
    header: comparisonColumns("cell"),
    rows: comparison.map(comparisonCells),
  };
}

function electionsTable(result: EtcdExperimentResult): Table {
  return {
    file: "elections.csv",
    header: [
      ...variantColumns(result),

      "replication",
      "atSeconds",
      "term",
      "leader",
      "centre",
      "before",
      "cause",
      "campaigns",
      "leaderlessSeconds",
    ],
    rows: rowsOf(result, ({ elections }) =>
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
  };
}

function occurrencesTable(result: EtcdExperimentResult): Table {
  return {
    file: "occurrences.csv",
    header: [
      ...variantColumns(result),
      "replication",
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
    rows: rowsOf(result, ({ occurrences }) =>
      occurrences.map((row) => [
        row.event,
        row.kind,
        row.target,
        ...[row.atUs, row.endedUs, row.leaderUs, row.writeUs, row.doneUs].map(seconds),
        row.refusal,
      ]),
    ),
  };
}

/**
 * Returns the CSV columns that identify a variant: `cell` for its name, and one column for each parameter
 * (axis) that the study varies.
 */
function variantColumns({ study }: EtcdExperimentResult): string[] {
  return ["cell", ...study.axes.map(({ name }) => name)];
}

function variantFields({ study }: EtcdExperimentResult): Map<string, readonly string[]> {
  return new Map(study.cells.map(({ name, labels }) => [name, [name, ...labels]]));
}

/** Yields the rows of one run at a time, each prefixed with its variant and replication. */
function* rowsOf(
  result: EtcdExperimentResult,
  rows: (run: EtcdReplication) => readonly (readonly TableCell[])[],
): Iterable<readonly TableCell[]> {
  const fieldsByVariant = variantFields(result);
  for (const run of result.runs) {
    const head = present(fieldsByVariant.get(run.cell), "a run belongs to a variant");
    for (const row of rows(run)) yield [...head, run.replication, ...row];
  }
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
