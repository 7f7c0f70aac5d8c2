/**
 * The recovery breakdowns of the report. Each bar is the slowest recovery of one workload in any run. A mean
 * over runs is not shown, because it can describe a recovery that no run had.
 */

import { isChosen } from "../../assessment/challenge/chosen-runs.ts";
import { CAPACITY_STAGES, USER_STAGES } from "../../base/metrics/recovery-breakdown.ts";
import type { FailureRow, Replication } from "../../base/metrics/replication.ts";
import { worseFirst } from "../../base/metrics/run-values.ts";
import { SECOND } from "../../base/units/time.ts";
import { nameText } from "../../base/words.ts";
import { workloadKindOfSubject } from "../../kube/rules/workload-kinds.ts";
import { stageLabel } from "./timeline-recovery.ts";
import type { StageGroup } from "./timeline-types.ts";

export interface Breakdown {
  /** What has recovered at the end: the success rate or the number of replicas. */
  readonly kind: "users" | "capacity";
  /** The workloads that did not recover come first, and then the slowest. */
  readonly bars: readonly RecoveryBar[];
  /** The number of further workloads, which all recovered sooner or did not recover either. */
  readonly omitted: number;
}

export interface RecoveryBar {
  readonly workload: string;
  /** The slowest recovery that was completed. It is null if there was none. */
  readonly slowest: {
    readonly replication: number | "sampled";
    readonly seconds: number;
    readonly stages: readonly Stage[];
  } | null;
  /** The number of runs that ended before the workload had recovered. */
  readonly unrecoveredRuns: number;
  readonly runs: number;
}

export interface Stage {
  readonly label: string;
  /** The event that ends the stage, as a clause. */
  readonly until: string;
  readonly group: StageGroup;
  readonly seconds: number;
}

type Run = Pick<Replication, "replication" | "failures"> & Partial<Pick<Replication, "facts">>;

const BARS_MAX = 8;

export function breakdownsOf(runs: readonly Run[]): Breakdown[] {
  const rows = runs.flatMap(({ replication, failures }) => failures.map((row) => ({ replication, row })));
  const workloads = [...Map.groupBy(rows, ({ row }) => row.workload)];
  return (["users", "capacity"] as const).flatMap((kind) => {
    const bars = workloads
      // Only a workload with a number of replicas is expected to replace its pods while a node is down.
      .filter(([workload]) => kind === "users" || workloadKindOfSubject(workload)?.size === "replicas")
      .map(([workload, own]) => barOf(workload, own, kind, runs))
      .filter(({ slowest, unrecoveredRuns }) => slowest !== null || unrecoveredRuns > 0)
      .sort(
        (a, b) =>
          b.unrecoveredRuns - a.unrecoveredRuns || (b.slowest?.seconds ?? 0) - (a.slowest?.seconds ?? 0),
      );
    const omitted = Math.max(0, bars.length - BARS_MAX);
    return bars.length === 0 ? [] : { kind, bars: bars.slice(0, BARS_MAX), omitted };
  });
}

function barOf(
  workload: string,
  rows: readonly { readonly replication: number; readonly row: FailureRow }[],
  kind: Breakdown["kind"],
  runs: readonly Run[],
): RecoveryBar {
  const recoveries = rows.map(({ replication, row }) => ({ replication, row, ...recoveryOf(row, kind) }));
  const unrecovered = recoveries.filter(({ censored }) => censored).map(({ replication }) => replication);
  const [slowest] = recoveries.filter(({ value }) => value > 0).sort(worseFirst("lower"));
  return {
    workload: nameText(workload),
    slowest: slowest
      ? {
          replication: runs.some((run) => run.replication === slowest.replication && isChosen(run))
            ? "sampled"
            : slowest.replication,
          seconds: slowest.value,
          stages: stagesOf(slowest.row, kind),
        }
      : null,
    unrecoveredRuns: new Set(unrecovered).size,
    runs: runs.length,
  };
}

/** `value` is in seconds. It is 0 if the failure did no harm or the recovery was not completed. */
function recoveryOf(row: FailureRow, kind: Breakdown["kind"]): { value: number; censored: boolean } {
  const { rtoUs, rtoAtLeastUs = 0, censored, capacity } = row;
  return kind === "users"
    ? { value: (rtoUs ?? 0) / SECOND, censored: censored && rtoAtLeastUs > 0 }
    : { value: (capacity?.fullUs ?? 0) / SECOND, censored: (capacity?.missingPods ?? 0) > 0 };
}

function stagesOf({ users = [], capacity }: FailureRow, kind: Breakdown["kind"]): Stage[] {
  const spans =
    kind === "users"
      ? users.map((span) => ({ ...span, until: USER_STAGES[span.stage] }))
      : (capacity?.spans ?? []).map((span) => ({ ...span, until: CAPACITY_STAGES[span.stage] }));
  return spans.map(({ until, fromUs, toUs }, index) => {
    const [label, group] = stageLabel(spans, index);
    return { label, until, group, seconds: (toUs - fromUs) / SECOND };
  });
}
