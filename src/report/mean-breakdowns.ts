/**
 * Averages recovery breakdowns over the replications of a policy. A breakdown divides the recovery from a
 * failure into consecutive stages. There is one for the request success rate (`users`) and one for the
 * replica count (`capacity`).
 */

import { isChosen } from "../assessment/challenge/chosen-runs.ts";
import type { ScenarioResults } from "../assessment/scenario-results.ts";
import type { StageSpan } from "../base/metrics/recovery-breakdown.ts";
import type { FailureRow } from "../base/metrics/replication.ts";
import type { Micros } from "../base/units/time.ts";

export type BreakdownKind = "users" | "capacity";

export interface MeanBreakdown {
  readonly workload: string;
  /**
   * The number of runs in which the workload recovered. `censored` counts the runs that ended before it did.
   */
  readonly runs: number;
  readonly censored: number;
  readonly totalUs: Micros;
  /** In chronological order. The mean durations add up to `totalUs`. */
  readonly stages: readonly { readonly stage: string; readonly us: Micros }[];
}

interface Recovery {
  readonly us: Micros | null;
  readonly spans: readonly StageSpan[];
}

/**
 * Returns the mean recovery breakdown of each workload over a policy's runs. If a run has several failures,
 * its longest recovery is used. Workloads that no failure affected are omitted. Workloads that most often
 * failed to recover come first, followed by the slowest.
 */
export function meanBreakdowns(
  { runs }: Pick<ScenarioResults, "runs">,
  policy: string,
  kind: BreakdownKind,
): MeanBreakdown[] {
  const byWorkload = new Map<string, Recovery[]>();
  for (const run of runs) {
    if (run.policy !== policy || isChosen(run)) continue;
    const worst = new Map<string, Recovery>();
    for (const row of run.failures) {
      const recovery = recoveryOf(row, kind);
      if (recovery === undefined) continue;
      const before = worst.get(row.workload);
      if (before === undefined || lengthOf(recovery) > lengthOf(before)) worst.set(row.workload, recovery);
    }
    for (const [workload, recovery] of worst) {
      byWorkload.getOrInsert(workload, []).push(recovery);
    }
  }
  return [...byWorkload]
    .map(([workload, recoveries]) => meanOf(workload, recoveries))
    .sort((a, b) => b.censored - a.censored || b.totalUs - a.totalUs);
}

function lengthOf({ us }: Recovery): number {
  return us ?? Number.POSITIVE_INFINITY;
}

function recoveryOf(row: FailureRow, kind: BreakdownKind): Recovery | undefined {
  if (kind === "capacity") {
    const { capacity } = row;
    return capacity === undefined || capacity.lostPods === 0
      ? undefined
      : { us: capacity.fullUs, spans: capacity.spans };
  }
  const { rtoUs, rtoAtLeastUs = 0, capacity, users = [] } = row;
  // The workload has no traffic, or the failure did not affect it.
  if (rtoUs === null && !row.censored) return undefined;
  if ((rtoUs ?? rtoAtLeastUs) === 0 && capacity?.lostPods === 0) return undefined;
  return { us: rtoUs ?? (rtoAtLeastUs === 0 ? 0 : null), spans: users };
}

function meanOf(workload: string, recoveries: readonly Recovery[]): MeanBreakdown {
  const completed = recoveries.filter(({ us }) => us !== null);
  const sums = new Map<string, { us: Micros; fromUs: Micros; count: number }>();
  for (const { spans } of completed) {
    for (const { stage, fromUs, toUs } of spans) {
      const sum = sums.get(stage) ?? { us: 0, fromUs: 0, count: 0 };
      sums.set(stage, { us: sum.us + toUs - fromUs, fromUs: sum.fromUs + fromUs, count: sum.count + 1 });
    }
  }
  const runs = completed.length;
  return {
    workload,
    runs,
    censored: recoveries.length - runs,
    totalUs: runs === 0 ? 0 : completed.reduce((sum, { us }) => sum + (us ?? 0), 0) / runs,
    stages: [...sums]
      .sort(([, a], [, b]) => a.fromUs / a.count - b.fromUs / b.count)
      .map(([stage, { us }]) => ({ stage, us: us / runs })),
  };
}
