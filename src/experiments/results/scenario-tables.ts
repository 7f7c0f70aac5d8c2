/** The result tables of a scenario. docs/reference/output-files.md leads to their columns. */

import { releasedFailureKind } from "../../base/failures/released-kinds.ts";
import type { Ranking } from "../../base/metrics/ranking.ts";
import type { StageSpan, UserSpan } from "../../base/metrics/recovery-breakdown.ts";
import { STAGES } from "../../base/metrics/replication.ts";
import { outcomeOfStep } from "../../base/metrics/runbooks.ts";
import { nameText } from "../../base/words.ts";
import { isAudited } from "../../cluster/isolation/is-audited.ts";
import { clustersOf } from "../../cluster/model/clusters.ts";
import type { ScenarioModel } from "../../cluster/model/model.ts";
import { mayHaveJobs } from "../../cluster/results/jobs.ts";
import { hasKueue } from "../../kube/api/kueue.ts";
import type { CompactResult, ExperimentResult } from "../runner/experiment.ts";
import { isOf } from "../statistics/study-summary.ts";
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
  UNTIL_REPAIR,
} from "./columns.ts";
import { ISOLATION_FILES, isolationTables } from "./isolation-tables.ts";
import { JOBS_FILE, jobTables } from "./job-table.ts";
import { byRuns, chunksOf, type WritableRun } from "./run-table.ts";

export const QUEUES_FILE = "queues.csv";
const RUNBOOKS_FILE = "runbooks.csv";
export const EVENTS_FILE = "events.csv";

/** The files of {@link tablesOf}, as far as they can be known before the runs. */
export function scenarioTableNames({ model, policies, eventsOf }: ScenarioModel): string[] {
  const clusters = clustersOf(model).map((cluster) => cluster.model);
  const hasQueues = [
    ...clusters.map(({ objects }) => objects),
    ...policies.map(({ kueue = [] }) => kueue),
  ].some(hasKueue);
  return [
    ...["replications.csv", "summary.csv", "comparison.csv", "failures.csv", "ledgers.csv"],
    ...["conditions.csv", "outages.csv", "causes.csv", "pods.csv", "nodes.csv", "timeseries.csv"],
    ...(clusters.some(isAudited) ? ISOLATION_FILES : []),
    ...(model.actors.length > 0 ? [RUNBOOKS_FILE] : []),
    ...(clusters.some(mayHaveJobs) ? [JOBS_FILE] : []),
    ...(hasQueues ? [QUEUES_FILE] : []),
    ...(eventsOf === undefined ? [] : [EVENTS_FILE]),
  ];
}

/** Every CSV file of a result; `events.csv` only on request. `ranked` has the tests of the table of policies. */
export function tablesOf(
  result: ExperimentResult<WritableRun>,
  events: boolean,
  ranked: readonly Ranking[] = [],
): Table[] {
  const [first, ...others] = runTablesOf(result.replications, events);
  return [first, summaryTable(result), comparisonTable(result, ranked), ...others];
}

/**
 * Returns the tables that have separate rows for each run. These are all tables except summary.csv and
 * comparison.csv.
 */
export function runTablesOf(replications: readonly WritableRun[], events: boolean): [Table, ...Table[]] {
  return [
    replicationsTable(replications),
    failuresTable(replications),
    breakdownsTable(replications),
    conditionsTable(replications),
    outagesTable(replications),
    causesTable(replications),
    podsTable(replications),
    nodesTable(replications),
    timeseriesTable(replications),
    ...isolationTables(replications),
    ...runbookTables(replications),
    ...jobTables(replications),
    ...queueTables(replications),
    ...(events ? [eventsTable(replications)] : []),
  ];
}

function replicationsTable(replications: readonly WritableRun[]): Table {
  return byRuns(replications, {
    file: "replications.csv",
    header: ["policy", "replication", ...METRIC_COLUMNS, UNTIL_REPAIR],
    rowsOf: (run) => run.metrics.map((one) => [...metricCells(one), one.untilRepair === true]),
  });
}

function summaryTable({ summary }: CompactResult): Table {
  return {
    file: "summary.csv",
    header: ["policy", ...SUMMARY_COLUMNS, UNTIL_REPAIR],
    rows: summary.map((row) => [row.policy, ...summaryCells(row), row.untilRepair ?? 0]),
  };
}

function comparisonTable({ comparison }: CompactResult, ranked: readonly Ranking[]): Table {
  return {
    file: "comparison.csv",
    header: [...comparisonColumns("policy"), UNTIL_REPAIR, "margin", "clear"],
    rows: comparison.map((row) => {
      const { rows } = ranked.find((one) => isOf(one, row)) ?? {};
      const { margin = null, significant = null } =
        rows?.find(({ name }) => name === row.policy)?.difference ?? {};
      return [...comparisonCells(row), row.difference.untilRepair ?? 0, derived(margin), significant];
    }),
  };
}

function failuresTable(replications: readonly WritableRun[]): Table {
  return byRuns(replications, {
    file: "failures.csv",
    header: [
      "policy",
      "replication",
      "failure",
      "kind",
      "scope",
      "atSeconds",
      "endedSeconds",
      "workload",
      ...STAGES.map((stage) => `${stage}Seconds`),
      "rtoSeconds",
      "censored",
      "lostRequests",
      "preShare",
      "minShare",
      "lostPods",
      "missingPods",
      "fullCapacitySeconds",
      "repairDueSeconds",
    ],
    rowsOf: (run) =>
      run.failures.map((row) => [
        row.failure,
        releasedFailureKind(row.kind),
        row.scope,
        seconds(row.atUs),
        seconds(row.endedUs),
        row.workload,
        ...STAGES.map((stage) => seconds(row.stages[stage])),

        seconds(row.rtoUs),
        row.censored,
        derived(row.lostRequests),
        derived(row.preShare),
        derived(row.minShare),
        row.capacity?.lostPods ?? null,
        row.capacity?.missingPods ?? null,
        seconds(row.capacity?.fullUs ?? null),
        seconds(row.repairDueUs ?? null),
      ]),
  });
}

/**
 * Builds ledgers.csv, which splits each recovery from a failure into stages. Each stage is a row, so adding a
 * stage does not change the columns.
 */
function breakdownsTable(replications: readonly WritableRun[]): Table {
  return byRuns(replications, {
    file: "ledgers.csv",
    header: [
      "policy",
      "replication",
      "failure",
      "workload",
      "ledger",
      "stage",
      "fromSeconds",
      "toSeconds",
      "seconds",
      "runbook",
      "step",
    ],
    rowsOf: (run) =>
      run.failures.flatMap(({ failure, workload, users = [], capacity }) => {
        const rows = (
          breakdown: string,
          spans: readonly (StageSpan & Omit<UserSpan, "stage">)[],
        ): TableCell[][] =>
          spans.map(({ stage, fromUs, toUs, runbook = null, step = null }) => [
            failure,
            workload,
            breakdown,
            stage,
            ...[fromUs, toUs, toUs - fromUs].map(seconds),
            runbook,
            step,
          ]);
        return [...rows("users", users), ...rows("capacity", capacity?.spans ?? [])];
      }),
  });
}

/** Builds runbooks.csv. Each execution has a row for its trigger, one for its reaction time and one for each step. */
function runbookTables(replications: readonly WritableRun[]): Table[] {
  if (!replications.some(({ runbooks }) => runbooks !== undefined)) return [];
  return [
    byRuns(replications, {
      file: RUNBOOKS_FILE,
      header: [
        "policy",
        "replication",
        "runbook",
        "execution",
        "kind",
        "step",
        "fromSeconds",
        "untilSeconds",
        "refusal",
        "cluster",
        "outcome",
      ],
      about: (cell) => [cell("step") || cell("runbook")],
      rowsOf: ({ runbooks = [] }) =>
        runbooks.flatMap(({ actor, sinceUs, triggeredUs, steps, endUs }, execution) => [
          [actor, execution, "when", null, seconds(sinceUs), seconds(triggeredUs), null, null, null],
          [
            actor,
            execution,
            "after",
            null,
            seconds(triggeredUs),
            seconds(steps[0]?.startUs ?? endUs),
            null,
            null,
            null,
          ],
          ...steps.map((step) => [
            actor,
            execution,
            step.kind,
            step.text,
            seconds(step.startUs),
            seconds(step.endUs),
            step.refusal ?? null,
            step.cluster ?? null,
            outcomeOfStep(step),
          ]),
        ]),
    }),
  ];
}

function conditionsTable(replications: readonly WritableRun[]): Table {
  return byRuns(replications, {
    file: "conditions.csv",
    header: [
      "policy",
      "replication",
      "of",
      "condition",
      "cause",
      "amount",
      "unit",
      "fromSeconds",
      "untilSeconds",
      "detail",
      "cluster",
    ],
    rowsOf: (run) =>
      (run.conditions ?? []).map((row) => [
        row.of,
        row.condition,
        row.cause,
        derived(row.amount),
        row.unit,
        seconds(row.fromUs),
        seconds(row.untilUs),
        row.detail,
        row.cluster ?? null,
      ]),
  });
}

function outagesTable(replications: readonly WritableRun[]): Table {
  return byRuns(replications, {
    file: "outages.csv",
    header: [
      "policy",
      "replication",
      "of",
      "fromSeconds",
      "untilSeconds",
      "minShare",
      "attribution",
      "failures",
    ],
    rowsOf: ({ outages }) =>
      outages.map((row) => [
        row.of,
        seconds(row.fromUs),
        seconds(row.ongoing ? null : row.untilUs),
        derived(row.minShare),
        row.attribution,
        row.failures.join("; "),
      ]),
  });
}

function causesTable(replications: readonly WritableRun[]): Table {
  return byRuns(replications, {
    file: "causes.csv",
    header: [
      "policy",
      "replication",
      "of",
      "cause",
      "object",
      "effect",
      "failedRequests",
      "fromSeconds",
      "untilSeconds",
      "failure",
      "via",
      "detail",
      "note",
      "cluster",
    ],
    rowsOf: (run) =>
      run.causes.map((row) => [
        row.of,
        row.kind,
        row.object,
        row.effect,
        derived(row.failedRequests),
        seconds(row.fromUs),
        seconds(row.ongoing ? null : row.untilUs),
        row.failure ?? null,
        row.via ?? null,
        row.detail ?? null,
        row.note ?? null,
        row.cluster ?? null,
      ]),
  });
}

function podsTable(replications: readonly WritableRun[]): Table {
  return byRuns(replications, {
    file: "pods.csv",
    header: [
      "policy",
      "replication",
      "pod",
      "workload",
      "node",
      "zone",

      "createdSeconds",
      "scheduledSeconds",
      "readySeconds",
      "endedSeconds",
      "outcome",
      "attempts",
      "message",
      "priority",
      "cpuCores",
      "memoryBytes",
      "otherRequests",
      "cluster",
    ],
    rowsOf: (run) =>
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
        row.demand.priority,
        row.demand.cpuCores,
        row.demand.memoryBytes,
        row.demand.otherRequests,
        row.cluster ?? null,
      ]),
  });
}

function queueTables(replications: readonly WritableRun[]): Table[] {
  if (!replications.some(({ queues }) => queues !== undefined)) return [];
  const counts = ["submitted", "admitted", "waitingAtEnd", "preemptions", "readinessTimeouts"] as const;
  const amounts = ["nominalQuota", "usageMean", "usageMax", "borrowedMean"] as const;
  return [
    byRuns(replications, {
      file: QUEUES_FILE,
      header: [
        "policy",
        "replication",
        "clusterQueue",
        "cohort",
        ...counts,
        "waitMeanSeconds",
        "waitMaxSeconds",
        "flavor",
        "resource",
        ...amounts,
        "cluster",
      ],
      rowsOf: ({ queues = [] }) =>
        queues.map((row) => [
          row.clusterQueue,
          row.cohort,
          ...counts.map((count) => row[count]),
          seconds(row.waitMeanUs),
          seconds(row.waitMaxUs),
          row.flavor,
          row.resource,
          ...amounts.map((amount) => derived(row[amount])),
          row.cluster ?? null,
        ]),
    }),
  ];
}

function nodesTable(replications: readonly WritableRun[]): Table {
  return byRuns(replications, {
    file: "nodes.csv",
    header: [
      "policy",
      "replication",
      "node",
      "zone",
      "pool",
      "presentSeconds",
      "usedSeconds",
      "resource",
      "allocatable",
      "requestedMean",
      "requestedMax",
      "requestedAtEnd",
      "cluster",
    ],
    rowsOf: (run) =>
      run.nodes.map((row) => [
        row.node,
        row.zone,
        row.pool,
        seconds(row.presentUs),
        seconds(row.usedUs),
        row.resource,
        row.allocatable,
        derived(row.requestedMean),
        row.requestedMax,
        row.requestedAtEnd,
        row.cluster ?? null,
      ]),
  });
}

/**
 * Builds timeseries.csv. Its columns are the union of the runs' columns, in order of first appearance. If a
 * run lacks a column, that field stays empty.
 */
function timeseriesTable(replications: readonly WritableRun[]): Table {
  const file = "timeseries.csv";
  const columns = [...new Set(replications.flatMap((run) => run.series.columns))];
  function* rows(): Table["rows"] {
    for (const run of replications) {
      const { series } = run;
      const indices = columns.map((column) => series.columns.indexOf(column));
      // A run's preformatted CSV can be reused only if the run has the same columns as the table, in the same
      // order.
      if ("csv" in run && indices.every((index, position) => index === position)) yield* chunksOf(run, file);
      else {
        yield* series.rows.map((row, index) => [
          run.policy,
          run.replication,
          seconds(index * series.intervalUs),
          ...indices.map((column) => derived(row[column] ?? null)),
        ]);
      }
    }
  }
  return { file, header: ["policy", "replication", "timeSeconds", ...columns], rows: rows() };
}

function eventsTable(replications: readonly WritableRun[]): Table {
  return byRuns(replications, {
    file: EVENTS_FILE,
    header: ["policy", "replication", "timeSeconds", "kind", "subject", "detail", "cluster"],
    about: (cell) => [nameText(cell("subject"))],
    rowsOf: (run) =>
      run.events.map((event) => [
        seconds(event.atUs),
        event.kind,
        event.subject,
        event.detail,
        event.cluster ?? null,
      ]),
  });
}
