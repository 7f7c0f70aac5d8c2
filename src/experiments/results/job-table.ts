/** jobs.csv, which is written if a run had jobs. */
import type { JobRow } from "../../base/metrics/replication.ts";
import { derived, seconds, type Table, type TableCell } from "./columns.ts";
import { byRuns, type WritableRun } from "./run-table.ts";

export const JOBS_FILE = "jobs.csv";

export function jobTables(replications: readonly WritableRun[]): Table[] {
  const hasJobs = (run: WritableRun): boolean => ("csv" in run ? run.csv.has(JOBS_FILE) : "jobs" in run);
  if (!replications.some(hasJobs)) return [];
  const header = [
    ...["policy", "replication", "job", "name", "namespace", "user", "pods", "cpuCores"],
    ...[
      "submittedSeconds",
      "startedSeconds",
      "endedSeconds",
      "waitSeconds",
      "runSeconds",
      "requestedSeconds",
    ],
    ...["slowdown", "state", "requeues", "nodes"],
  ];
  return [byRuns(replications, { file: JOBS_FILE, header, rowsOf: ({ jobs = [] }) => jobs.map(cellsOf) })];
}

function cellsOf(row: JobRow): TableCell[] {
  const attempts = row.requeues > 0 ? row.attempts.slice(-1) : row.attempts;
  const startUs = attempts[0]?.startUs ?? null;
  return [
    ...[row.job, row.name, row.namespace, row.user, row.pods, row.cpuCores],
    ...[row.submittedUs, startUs, row.endedUs, row.waitUs, row.runTimeUs, row.requestedUs].map(seconds),
    ...[derived(row.slowdown), row.state, row.requeues],
    [...new Set(attempts.flatMap(({ nodes }) => nodes))].join(" "),
  ];
}
