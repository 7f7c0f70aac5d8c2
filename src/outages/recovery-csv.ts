/** Builds recovery.csv, which has a row for each policy, failure and Service. */

import type { Replication } from "../base/metrics/replication.ts";
import { derived, type Table, type TableCell } from "../experiments/results/columns.ts";
import type { Measured, RecoveryTable } from "./types.ts";

export const RECOVERY_FILE = "recovery.csv";

export const RECOVERY_COLUMNS = [
  "policy",
  "failure",
  "of",
  "runs",
  "rtoSeconds",
  "rtoEndedBy",
  "store",
  "rpoSeconds",
  "lostWrites",
  "noCopyLeft",
  "noQuorumSeconds",
  "noQuorumAtEnd",
  "manualAction",
  "wasDown",
  "result",
  "missed",
  "downtimePerYearSeconds",
  "downtimeCertainty",
  "atRisk",
  "step",
] as const;

/** Returns no table if nothing failed. The last column joins a Service with the metrics of its workloads. */
export function recoveryCsv(
  tables: readonly RecoveryTable[],
  runs: readonly Pick<Replication, "backends">[] = [],
): Table[] {
  if (tables.length === 0) return [];
  const workloadsOf = (row: readonly TableCell[]): string => {
    const service = String(row[RECOVERY_COLUMNS.indexOf("of")]);
    return [...new Set(runs.flatMap(({ backends }) => backends?.[service] ?? []))].join(" ");
  };
  const rows = tables.flatMap(recoveryCsvRows).map((row) => [...row, workloadsOf(row)]);
  return [{ file: RECOVERY_FILE, header: [...RECOVERY_COLUMNS, "workloads"], rows }];
}

export function recoveryCsvRows({ policy, failures }: RecoveryTable): TableCell[][] {
  return failures.flatMap(({ failure, runs, noQuorum, rows }) =>
    rows.map(
      ({
        of,
        rto,
        store,
        rpo,
        lostWrites,
        manualAction,
        wasDown,
        result,
        missed,
        downtimePerYear,
        atRisk,
        isSearched,
      }) => [
        policy,
        failure,
        of,
        runs,
        derived(rto?.value ?? null),
        rto?.end ?? null,
        store,
        lossCell(rpo),
        lossCell(lostWrites),
        rpo?.censored ?? null,
        derived(noQuorum?.value ?? null),
        noQuorum?.censored ?? null,
        rto === null ? null : manualAction,
        wasDown,
        result,
        missed.join(" "),
        derived(downtimePerYear?.seconds ?? null),
        downtimePerYear?.certainty ?? null,
        atRisk ?? (isSearched ? false : null),
        rto?.step ?? null,
      ],
    ),
  );
}

/** If no copy was left, the loss depends on the last backup, which the simulation does not know. */
function lossCell(loss: Measured | null): TableCell {
  return loss === null || loss.censored ? null : derived(loss.value);
}
