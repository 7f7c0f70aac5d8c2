/** The result's tables as rows of plain cells; docs/OUTPUT.md explains every column. */
import type { LedgerSpan } from "../metrics/ledgers.js";
import type { Replication } from "../metrics/replication.js";
import { STAGES } from "../metrics/replication.js";
import {
  comparisonCells,
  comparisonColumns,
  derived,
  METRIC_COLUMNS,
  metricCells,
  SUMMARY_COLUMNS,
  seconds,
  summaryCells,
  type Table,
  type TableCell,
} from "./columns.js";
import type { ExperimentResult } from "./experiment.js";

/** Files that are there only where isolation was audited. */
export const ISOLATION_FILES = ["isolation.csv", "blast-radius.csv"] as const;

/** Every CSV file of a result; `events.csv` only on request. */
export function tablesOf(result: ExperimentResult, events: boolean): Table[] {
  const { replications } = result;
  const tables = [
    replicationsTable(replications),
    summaryTable(result),
    comparisonTable(result),
    failuresTable(replications),
    ledgersTable(replications),
    conditionsTable(replications),
    podsTable(replications),
    timeseriesTable(replications),
    ...isolationTables(replications),
  ];
  return events ? [...tables, eventsTable(replications)] : tables;
}

function replicationsTable(replications: readonly Replication[]): Table {
  return {
    file: "replications.csv",
    header: ["policy", "replication", ...METRIC_COLUMNS],
    rows: rowsOf(replications, (run) => run.metrics.map(metricCells)),
  };
}

function summaryTable({ summary }: ExperimentResult): Table {
  return {
    file: "summary.csv",
    header: ["policy", ...SUMMARY_COLUMNS],
    rows: summary.map((row) => [row.policy, ...summaryCells(row)]),
  };
}

function comparisonTable({ comparison }: ExperimentResult): Table {
  return {
    file: "comparison.csv",
    header: comparisonColumns("policy"),
    rows: comparison.map(comparisonCells),
  };
}

function failuresTable(replications: readonly Replication[]): Table {
  return {
    file: "failures.csv",
    header: [
      ...["policy", "replication", "failure", "kind", "scope", "atSeconds", "endedSeconds", "workload"],
      ...STAGES.map((stage) => `${stage}Seconds`),
      ...["rtoSeconds", "censored", "lostRequests", "preShare", "minShare"],
      ...["lostPods", "missingPods", "fullCapacitySeconds", "repairDueSeconds"],
    ],
    rows: rowsOf(replications, (run) =>
      run.failures.map((row) => [
        ...[row.failure, row.kind, row.scope, seconds(row.atUs), seconds(row.endedUs), row.workload],
        ...STAGES.map((stage) => seconds(row.stages[stage])),
        ...[
          seconds(row.rtoUs),
          row.censored,
          derived(row.lostRequests),
          derived(row.preShare),
          derived(row.minShare),
        ],
        ...[row.capacity?.lostPods ?? null, row.capacity?.missingPods ?? null],
        ...[seconds(row.capacity?.fullUs ?? null), seconds(row.repairDueUs ?? null)],
      ]),
    ),
  };
}

/** One row for each stage on the way of causes; equal for every ledger, so that new stages are new rows. */
function ledgersTable(replications: readonly Replication[]): Table {
  return {
    file: "ledgers.csv",
    header: [
      ...["policy", "replication", "failure", "workload", "ledger"],
      ...["stage", "fromSeconds", "toSeconds", "seconds"],
    ],
    rows: rowsOf(replications, (run) =>
      run.failures.flatMap(({ failure, workload, users = [], capacity }) => {
        const rows = (ledger: string, spans: readonly LedgerSpan[]): TableCell[][] =>
          spans.map(({ stage, fromUs, toUs }) => [
            ...[failure, workload, ledger, stage],
            ...[fromUs, toUs, toUs - fromUs].map(seconds),
          ]);
        return [...rows("users", users), ...rows("capacity", capacity?.spans ?? [])];
      }),
    ),
  };
}

function conditionsTable(replications: readonly Replication[]): Table {
  return {
    file: "conditions.csv",
    header: [
      ...["policy", "replication", "of", "condition", "cause", "amount", "unit"],
      ...["fromSeconds", "untilSeconds", "detail"],
    ],
    rows: rowsOf(replications, (run) =>
      (run.conditions ?? []).map((row) => [
        ...[row.of, row.condition, row.cause, derived(row.amount), row.unit],
        ...[seconds(row.fromUs), seconds(row.untilUs), row.detail],
      ]),
    ),
  };
}

function podsTable(replications: readonly Replication[]): Table {
  return {
    file: "pods.csv",
    header: [
      ...["policy", "replication", "pod", "workload", "node", "zone"],
      ...[
        "createdSeconds",
        "scheduledSeconds",
        "readySeconds",
        "endedSeconds",
        "outcome",
        "attempts",
        "message",
      ],
    ],
    rows: rowsOf(replications, (run) =>
      run.pods.map((row) => [
        row.pod,
        row.workload,
        row.node,
        row.zone,
        seconds(row.createdUs),
        seconds(row.scheduledUs),
        seconds(row.readyUs),
        seconds(row.endedUs),
        row.outcome,
        row.attempts,
        row.message,
      ]),
    ),
  };
}

/** None where nothing was audited. */
function isolationTables(replications: readonly Replication[]): Table[] {
  if (!replications.some(({ isolation }) => isolation !== undefined)) return [];
  const rules: Table = {
    file: ISOLATION_FILES[0],
    header: [
      ...["policy", "replication", "rule", "source", "dimension", "level", "workload", "after"],
      ...["violations", "violatedSeconds", "worstPods", "fromSeconds", "untilSeconds"],
    ],
    rows: rowsOf(replications, ({ isolation }) =>
      (isolation?.rules ?? []).map((row) => [
        ...[row.rule, row.source, row.dimension, row.level, row.workload, row.after, row.violations],
        ...[seconds(row.violatedUs), row.worstPods, seconds(row.fromUs), seconds(row.untilUs)],
      ]),
    ),
  };
  const blastRadius: Table = {
    file: ISOLATION_FILES[1],
    header: [
      ...["policy", "replication", "workload", "over", "meanShare", "worstShare"],
      ...["worstPods", "worstPlace", "worstSeconds", "leftPods"],
    ],
    rows: rowsOf(replications, ({ isolation }) =>
      (isolation?.blastRadius ?? []).map((row) => [
        ...[row.workload, row.over, derived(row.meanShare), derived(row.worstShare)],
        ...[row.worstPods, row.worstPlace, seconds(row.worstUs), row.leftPods],
      ]),
    ),
  };
  return [rules, blastRadius];
}

/** Columns of all replications, in the order in which they first occur; what a replication has not stays empty. */
function timeseriesTable(replications: readonly Replication[]): Table {
  const columns = [...new Set(replications.flatMap((run) => run.series.columns))];
  return {
    file: "timeseries.csv",
    header: ["policy", "replication", "timeSeconds", ...columns],
    rows: rowsOf(replications, ({ series }) => {
      const places = columns.map((column) => series.columns.indexOf(column));
      return series.rows.map((row, index) => [
        seconds(index * series.intervalUs),
        ...places.map((place) => derived(row[place] ?? null)),
      ]);
    }),
  };
}

function eventsTable(replications: readonly Replication[]): Table {
  return {
    file: "events.csv",
    header: ["policy", "replication", "timeSeconds", "kind", "subject", "detail"],
    rows: rowsOf(replications, (run) =>
      run.events.map((event) => [seconds(event.atUs), event.kind, event.subject, event.detail]),
    ),
  };
}

/** One replication's rows at a time, each led by its policy and replication. */
function* rowsOf(
  replications: readonly Replication[],
  rows: (run: Replication) => readonly (readonly TableCell[])[],
): Iterable<readonly TableCell[]> {
  for (const run of replications) {
    for (const row of rows(run)) yield [run.policy, run.replication, ...row];
  }
}
