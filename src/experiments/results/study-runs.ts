/**
 * Writes and reads the two tables that hold the data of a study's runs. replications.csv has one row for each
 * metric of each run. cells.csv has one row for each run, which includes the number of that run's rows in
 * replications.csv. `seatrial merge` and `--resume` read the runs back from these tables.
 */
import { closeSync, existsSync, openSync, readSync } from "node:fs";
import { join } from "node:path";
import { present } from "../../base/assert.ts";
import { fromTextCell } from "../../base/csv-text.ts";
import type { MetricValue, Randomness, Replication } from "../../base/metrics/replication.ts";
import { SECOND } from "../../base/units/time.ts";
import { CsvLines } from "../../kube/read/csv-lines.ts";
import { type EndedRun, type FailedRun, type RunId, storedRun } from "../runner/runs.ts";
import { METRIC_COLUMNS, metricCells, type Table, type TableCell, UNTIL_REPAIR } from "./columns.ts";

const RUNS_TABLE = "cells.csv";
const METRICS_TABLE = "replications.csv";

/** The columns of cells.csv after `variant` and the axes. */
const RUN_COLUMNS = [
  "policy",
  "replication",
  "status",
  "warmUpSeconds",
  "steps",
  "digest",
  "rows",
  "message",
] as const;

/** What a study keeps of a completed run. */
export interface StudyRun extends Pick<Replication, "metrics" | "digest" | "steps" | "warnings"> {
  readonly warmUpUs: number;
  /** What the run showed besides its metrics, if the study requires anything. */
  readonly outcomeJson?: string;
  /** Only the runs that confirm a winner have this. */
  readonly facts?: { readonly randomness?: Randomness };
}

/** A row of cells.csv. */
export interface RunRow extends RunId {
  readonly status: "done" | "failed";
  readonly warmUpSeconds: number;
  /** The number of simulation events that the run processed. */
  readonly steps: number | null;
  readonly digest: string | null;
  /** The number of the run's rows in replications.csv. */
  readonly rows: number;
  /** The run's error or its warnings. */
  readonly message: string;
}

/** How the tables name variants and policies. */
export interface StudyNames {
  readonly axes: readonly string[];
  /** For each variant, its value on each axis. */
  readonly labels: readonly (readonly string[])[];
  readonly policies: readonly string[];
}

export function runRowOf({ variant, policyIndex, replication }: RunId, run: StudyRun | FailedRun): RunRow {
  const id = { variant, policyIndex, replication };
  const warmUpSeconds = (run.warmUpUs ?? 0) / SECOND;
  if ("error" in run) {
    const message = run.error.split("\n", 1)[0] ?? "";
    return { ...id, status: "failed", warmUpSeconds, steps: null, digest: null, rows: 0, message };
  }
  const { steps, digest, metrics, warnings } = run;
  return {
    ...id,
    status: "done",
    warmUpSeconds,
    steps,
    digest,
    rows: metrics.length,
    message: warnings.join("; "),
  };
}

/**
 * Returns the tables replications.csv and cells.csv. The rows of replications.csv are generated lazily, so
 * only one run's metrics are read from disk at a time.
 */
export function runTables(
  { axes, labels, policies }: StudyNames,
  ended: readonly EndedRun<StudyRun>[],
  rows: readonly RunRow[],
  hasOutcomes = false,
): Table[] {
  const namesOf = ({ variant, policyIndex, replication }: RunId): TableCell[] => [
    ...(labels[variant] ?? []),
    policies[policyIndex] ?? "",
    replication,
  ];
  function* metricRows(): Iterable<readonly TableCell[]> {
    for (const run of ended) {
      if (run.status === "done")
        yield* run
          .read()
          .metrics.map((metric) => [
            ...namesOf(run),
            ...metricCells(metric),
            metric.untilRepair === true,
            metric.noRecovery === true,
          ]);
    }
  }
  const outcomeOf = (run: EndedRun<StudyRun> | undefined): string =>
    (run?.status === "done" && run.read().outcomeJson) || "";
  function* runRows(): Iterable<readonly TableCell[]> {
    for (const [index, row] of rows.entries())
      yield [
        row.variant,
        ...namesOf(row),
        row.status,
        row.warmUpSeconds,
        row.steps,
        row.digest,
        row.rows,
        row.message,
        ...(hasOutcomes ? [outcomeOf(ended[index])] : []),
      ];
  }
  return [
    {
      file: METRICS_TABLE,
      header: [...axes, "policy", "replication", ...METRIC_COLUMNS, UNTIL_REPAIR, "noRecovery"],
      rows: metricRows(),
    },
    {
      file: RUNS_TABLE,
      header: ["variant", ...axes, ...RUN_COLUMNS, ...(hasOutcomes ? ["outcomeJson"] : [])],
      rows: runRows(),
    },
  ];
}

/**
 * Lists the runs stored in a folder's cells.csv and replications.csv. If a file is truncated, the list ends
 * with the last run that is complete in both. A run's metrics stay on disk until they are requested.
 */
export function readStudyRuns(folder: string, names: StudyNames): EndedRun<StudyRun>[] {
  const [runsPath, metricsPath] = [join(folder, RUNS_TABLE), join(folder, METRICS_TABLE)];
  if (!existsSync(runsPath) || !existsSync(metricsPath)) return [];
  const runRecords = csvRecords(runsPath);
  let runOffset = runRecords.next().value?.end ?? 0;
  const metricRecords = csvRecords(metricsPath);
  let offset = metricRecords.next().value?.end ?? 0;
  const runs: EndedRun<StudyRun>[] = [];
  try {
    for (const record of runRecords) {
      // The copy holds no slice of the line, which would keep the outcome in memory.
      const row = structuredClone(parseRunRow(fieldsOf([record])[0] ?? [], names));
      const [from, length] = [runOffset, record.end - runOffset];
      const readOutcome = () =>
        fieldsOf(csvRecords(runsPath, from, length))[0]?.[1 + names.axes.length + RUN_COLUMNS.length];
      runOffset = record.end;
      const start = offset;
      for (let count = 0; count < row.rows; count++) {
        const next = metricRecords.next();
        if (next.done === true) return runs;
        offset = next.value.end;
      }
      const bytes = offset - start;
      const readMetrics = () =>
        fieldsOf(csvRecords(metricsPath, start, bytes)).map((fields) => parseMetric(fields, names));
      runs.push(runOf(row, readMetrics, readOutcome));
    }
    return runs;
  } finally {
    metricRecords.return(undefined);
  }
}

function parseRunRow(fields: readonly string[], { axes, policies }: StudyNames): RunRow {
  const field = (column: (typeof RUN_COLUMNS)[number]): string =>
    fields[1 + axes.length + RUN_COLUMNS.indexOf(column)] ?? "";
  return {
    variant: Number(fields[0]),
    policyIndex: policies.indexOf(field("policy")),
    replication: Number(field("replication")),
    status: field("status") === "done" ? "done" : "failed",
    warmUpSeconds: Number(field("warmUpSeconds")),
    steps: Number(field("steps")),
    digest: field("digest"),
    rows: Number(field("rows")),
    message: field("message"),
  };
}

function runOf(
  row: RunRow,
  readMetrics: () => MetricValue[],
  readOutcome: () => string | undefined,
): EndedRun<StudyRun> {
  const { variant, policyIndex, replication, status, steps, digest, message } = row;
  const warmUpUs = Math.round(row.warmUpSeconds * SECOND);
  if (status === "failed") return { variant, policyIndex, replication, status, error: message, warmUpUs };
  return storedRun(row, () => {
    const outcomeJson = readOutcome();
    return {
      metrics: readMetrics(),
      steps: steps ?? 0,
      digest: digest ?? "",
      warnings: message === "" ? [] : [message],
      warmUpUs,
      ...(outcomeJson && { outcomeJson }),
    };
  });
}

function parseMetric(fields: readonly string[], { axes }: StudyNames): MetricValue {
  const [
    _policy,
    _replication,
    metric = "",
    of = "",
    value = "",
    unit = "",
    censored,
    untilRepair,
    noRecovery,
  ] = fields.slice(axes.length);
  return {
    metric,
    of,
    unit,
    value: Number(value),
    ...(censored === "true" ? { censored: true } : {}),
    ...(value === "" ? { untouched: true } : {}),
    ...(untilRepair === "true" ? { untilRepair: true } : {}),
    ...(noRecovery === "true" ? { noRecovery: true } : {}),
  };
}

interface CsvRecord {
  readonly text: string;
  /** The byte offset after the record. */
  readonly end: number;
}

const CHUNK_BYTES = 1 << 18;
const [QUOTE, LINE_FEED] = [0x22, 0x0a];

/** Streams the records of a table that Seatrial wrote, with their byte offsets. An incomplete last record is left out. */
function* csvRecords(
  path: string,
  from = 0,
  length = Number.POSITIVE_INFINITY,
): Generator<CsvRecord, undefined> {
  const file = openSync(path, "r");
  try {
    const chunk = Buffer.alloc(Math.min(CHUNK_BYTES, length));
    let rest: Buffer = Buffer.alloc(0);
    let start = from;
    for (let at = from; at < from + length;) {
      const read = readSync(file, chunk, 0, Math.min(chunk.length, from + length - at), at);
      if (read === 0) return undefined;
      const bytes = Buffer.concat([rest, chunk.subarray(0, read)]);
      let isQuoted = false;
      let begin = 0;
      for (let i = 0; i < bytes.length; i++) {
        if (bytes[i] === QUOTE) isQuoted = !isQuoted;
        else if (bytes[i] === LINE_FEED && !isQuoted) {
          const text = bytes.toString("utf8", begin, i);
          begin = i + 1;
          yield { text, end: start + begin };
        }
      }
      start += begin;
      rest = bytes.subarray(begin);
      at += read;
    }
    return undefined;
  } finally {
    closeSync(file);
  }
}

/**
 * Splits CSV records into fields. The fields are not trimmed, because merged tables must have the same bytes
 * as the originals.
 */
function fieldsOf(records: Iterable<CsvRecord>): string[][] {
  const texts = Array.from(records, ({ text }) => text);
  const csv = new CsvLines(texts, ",", { trim: false });
  return texts.map((text) =>
    present(csv.cellsOf(text), "a complete record has no open quote").map(fromTextCell),
  );
}
