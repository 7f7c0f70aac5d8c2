/** A ledger over the replications of a policy: the mean of what each stage took. */
import type { StageSpan } from "../base/metrics/recovery-breakdown.js";
import type { FailureRow } from "../base/metrics/replication.js";
import type { Micros } from "../base/units/time.js";
import type { StudyResult } from "./result.js";

export type LedgerName = "users" | "capacity";

export interface MeanLedger {
  readonly workload: string;
  /** Runs whose recovery was seen, and those in which the run ended first. */
  readonly runs: number;
  readonly censored: number;
  readonly totalUs: Micros;
  /** In the order in which they come; their means add up to the total. */
  readonly stages: readonly { readonly stage: string; readonly us: Micros }[];
}

interface Recovery {
  readonly us: Micros | null;
  readonly spans: readonly StageSpan[];
}

/** Of each run the longest recovery; null where one was not over. Workloads that nothing touched are left out. */
export function meanLedgers(
  { runs }: Pick<StudyResult, "runs">,
  policy: string,
  ledger: LedgerName,
): MeanLedger[] {
  const byWorkload = new Map<string, Recovery[]>();
  for (const run of runs) {
    if (run.policy !== policy) continue;
    const worst = new Map<string, Recovery>();
    for (const row of run.failures) {
      const recovery = recoveryOf(row, ledger);
      if (recovery === undefined) continue;
      const before = worst.get(row.workload);
      if (before === undefined || lengthOf(recovery) > lengthOf(before)) worst.set(row.workload, recovery);
    }
    for (const [workload, recovery] of worst) {
      const list = byWorkload.get(workload);
      if (list === undefined) byWorkload.set(workload, [recovery]);
      else list.push(recovery);
    }
  }
  return [...byWorkload]
    .map(([workload, recoveries]) => meanOf(workload, recoveries))
    .sort((a, b) => b.censored - a.censored || b.totalUs - a.totalUs);
}

function lengthOf({ us }: Recovery): number {
  return us ?? Number.POSITIVE_INFINITY;
}

function recoveryOf(row: FailureRow, ledger: LedgerName): Recovery | undefined {
  if (ledger === "capacity") {
    const { capacity } = row;
    return capacity === undefined || capacity.lostPods === 0
      ? undefined
      : { us: capacity.fullUs, spans: capacity.spans };
  }
  const { rtoUs, rtoAtLeastUs = 0, capacity, users = [] } = row;
  // Nobody asks for it, or the fault passed it by.
  if (rtoUs === null && !row.censored) return undefined;
  if ((rtoUs ?? rtoAtLeastUs) === 0 && capacity?.lostPods === 0) return undefined;
  return { us: rtoUs ?? (rtoAtLeastUs === 0 ? 0 : null), spans: users };
}

function meanOf(workload: string, recoveries: readonly Recovery[]): MeanLedger {
  const seen = recoveries.filter(({ us }) => us !== null);
  const sums = new Map<string, { us: Micros; fromUs: Micros; count: number }>();
  for (const { spans } of seen) {
    for (const { stage, fromUs, toUs } of spans) {
      const sum = sums.get(stage) ?? { us: 0, fromUs: 0, count: 0 };
      sums.set(stage, { us: sum.us + toUs - fromUs, fromUs: sum.fromUs + fromUs, count: sum.count + 1 });
    }
  }
  const runs = seen.length;
  return {
    workload,
    runs,
    censored: recoveries.length - runs,
    totalUs: runs === 0 ? 0 : seen.reduce((sum, { us }) => sum + (us ?? 0), 0) / runs,
    stages: [...sums]
      .sort(([, a], [, b]) => a.fromUs / a.count - b.fromUs / b.count)
      .map(([stage, { us }]) => ({ stage, us: us / runs })),
  };
}
