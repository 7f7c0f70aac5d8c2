/** Measures how long an outage or a step of one run lasts in a paired run. */
import { type ConditionRow, isQuorumOutage } from "../../base/metrics/conditions.ts";
import {
  type FailureRow,
  outageStartUs,
  type Replication,
  type ServiceRecovery,
} from "../../base/metrics/replication.ts";
import type { RunbookRun, RunbookStep } from "../../base/metrics/runbooks.ts";
import type { Micros } from "../../base/units/time.ts";
import type { MetricsModel } from "../model/model.ts";
import { intervalsOf, mergeHistories, type SuccessHistory } from "../requests/success-history.ts";

export type ComparedRun = ReturnType<typeof comparedRun>;

export interface Period {
  readonly fromUs: Micros;
  readonly untilUs: Micros;
  /** Looks no further than `endUs`. */
  measure(run: ComparedRun, endUs: Micros): PeriodLength;
}

export interface PeriodLength {
  readonly lengthUs: Micros;
  readonly needsRepair: boolean;
  /** Set if an outage of requests had not ended when the measurement did. */
  readonly isOngoing?: true;
}

/** Keeps only what the measurements read. `histories` are by `service/NAMESPACE/NAME`. */
export function comparedRun(
  { failures, conditions = [], runbooks = [] }: Replication,
  histories: ReadonlyMap<string, SuccessHistory>,
  endUs: Micros,
) {
  return { failures, conditions, runbooks, histories, endUs };
}

/** Only the time below the threshold counts, so that a short relapse does not hide what a runbook saved before it. */
export function serviceOutage(
  { atUs, workload }: FailureRow,
  recovery: FailureRow | ServiceRecovery,
  services: readonly string[],
  { recoveryThreshold, recoveryHoldUs }: MetricsModel,
): Period {
  const fromUs = outageStartUs({ atUs, ...recovery });
  const untilUs = fromUs + (recovery.rtoUs ?? 0);
  const measure: Period["measure"] = (run, endUs) => {
    const histories = services.flatMap((of) => run.histories.get(of) ?? []);
    const history = (histories.length === 1 && histories[0]) || mergeHistories(histories);
    let [lengthUs, recoveredUs] = [0, fromUs];
    for (const interval of intervalsOf(history, fromUs, endUs, run.endUs)) {
      if (interval.successRate + 1e-12 >= recoveryThreshold * recovery.preShare) continue;
      if (interval.fromUs > untilUs && interval.fromUs - recoveredUs >= recoveryHoldUs) break;
      lengthUs += interval.toUs - interval.fromUs;
      recoveredUs = interval.toUs;
    }
    const hasWaited = ({ endedUs, users = [] }: FailureRow): boolean =>
      isWithin(endedUs, fromUs, recoveredUs) && users.some(({ stage }) => stage === "repaired");
    const needsRepair = run.failures.some((row) => row.workload === workload && hasWaited(row));
    return { lengthUs, needsRepair, ...(recoveredUs >= endUs && { isOngoing: true }) };
  };
  return { fromUs, untilUs, measure };
}

export function quorumOutage({ of, cluster, fromUs }: ConditionRow, untilUs: Micros): Period {
  const measure: Period["measure"] = ({ conditions, failures }, endUs) => {
    const lastUs = conditions
      .filter(
        (row) => row.of === of && row.cluster === cluster && isQuorumOutage(row) && row.fromUs < untilUs,
      )
      .reduce((last, row) => Math.max(last, Math.min(row.untilUs ?? endUs, endUs)), fromUs);
    const needsRepair = failures.some(({ endedUs }) => isWithin(endedUs, fromUs, lastUs));
    return { lengthUs: lastUs - fromUs, needsRepair };
  };
  return { fromUs, untilUs, measure };
}

export function stepPeriod(runbook: RunbookRun, step: RunbookStep, all: readonly RunbookRun[]): Period {
  const executionsIn = (runs: readonly RunbookRun[]) => runs.filter(({ actor }) => actor === runbook.actor);
  const measure: Period["measure"] = ({ runbooks }, endUs) => {
    const same =
      executionsIn(runbooks)[executionsIn(all).indexOf(runbook)]?.steps[runbook.steps.indexOf(step)];
    return { lengthUs: Math.min(same?.endUs ?? endUs, endUs) - (same?.startUs ?? endUs), needsRepair: false };
  };
  return { fromUs: step.startUs, untilUs: step.endUs ?? Infinity, measure };
}

function isWithin(atUs: Micros | null, fromUs: Micros, untilUs: Micros): boolean {
  return atUs !== null && atUs > fromUs && atUs <= untilUs;
}
