/** The result tables of the isolation audit. docs/reference/output-cluster.md explains every column. */
import { derived, seconds, type Table } from "./columns.ts";
import { byRuns, type WritableRun } from "./run-table.ts";

/** These files are written only if isolation was audited. */
export const ISOLATION_FILES = ["isolation.csv", "blast-radius.csv"] as const;

/** Returns no tables if isolation was not audited. */
export function isolationTables(replications: readonly WritableRun[]): Table[] {
  if (!replications.some(({ isolation }) => isolation !== undefined)) return [];
  const rules = byRuns(replications, {
    file: ISOLATION_FILES[0],
    header: [
      "policy",
      "replication",
      "rule",
      "source",
      "dimension",
      "level",
      "workload",
      "after",
      "violations",
      "violatedSeconds",
      "worstPods",
      "fromSeconds",
      "untilSeconds",
      "cluster",
    ],
    rowsOf: ({ isolation }) =>
      (isolation?.rules ?? []).map((row) => [
        row.rule,
        row.source,
        row.dimension,
        row.level,
        row.workload,
        row.after,
        row.violations,
        seconds(row.violatedUs),
        row.worstPods,
        seconds(row.fromUs),
        seconds(row.untilUs),
        row.cluster ?? null,
      ]),
  });
  const blastRadius = byRuns(replications, {
    file: ISOLATION_FILES[1],
    header: [
      "policy",
      "replication",
      "workload",
      "over",
      "meanShare",
      "worstShare",
      "worstPods",
      "worstPlace",
      "worstSeconds",
      "leftPods",
      "cluster",
    ],
    rowsOf: ({ isolation }) =>
      (isolation?.blastRadius ?? []).map((row) => [
        row.workload,
        row.over,
        derived(row.meanShare),
        derived(row.worstShare),
        row.worstPods,
        row.worstPlace,
        seconds(row.worstUs),
        row.leftPods,
        row.cluster ?? null,
      ]),
  });
  return [rules, blastRadius];
}
