/** Computes the recovery time (RTO) after a fault from the success rate of user requests. */

import { isDown } from "../../base/metrics/down.js";
import { type Measurement, measurement } from "../../base/metrics/metric-table.js";
import { type FailureRow, type ServiceRecovery, STAGES } from "../../base/metrics/replication.js";
import { parseSubject } from "../../base/metrics/subject.js";
import { type Micros, SECOND } from "../../base/units/time.js";
import type { MetricsModel } from "../model/model.js";
import {
  type Interval,
  intervalsOf,
  mergeHistories,
  type SuccessHistory,
} from "../requests/success-history.js";

/** The pre-fault level of a workload is its mean success rate over this period. */
const PRE_FAULT_US = 30 * SECOND;

/** The success rates of the Services that a workload backs, and their combination. */
export interface WorkloadHistory {
  readonly services: readonly SuccessHistory[];
  readonly combined: SuccessHistory;
}

/** Returns undefined for a workload without traffic. */
export function workloadHistory(services: readonly SuccessHistory[]): WorkloadHistory | undefined {
  const [first] = services;
  return first && { services, combined: services.length > 1 ? mergeHistories(services) : first };
}

/** How one success rate recovered from a fault. */
export interface Recovery {
  /**
   * The recovery time. It is null if the success rate had not recovered by the end of the run, or if the
   * Service was down before the fault.
   */
  readonly rtoUs: Micros | null;
  /**
   * If the success rate had not recovered by the end of the run, a lower bound for the RTO: the time from the
   * fault until the rate was last below the recovery threshold. Otherwise null.
   */
  readonly censoredAtUs: Micros | null;
  /** Set if these values describe a later outage (later-outages.ts): the time from the fault to its start. */
  readonly outageAfterUs?: Micros;
  readonly preShare: number;
  readonly minShare: number;
  /**
   * The requests that failed but would have succeeded at the pre-fault level, counted until the recovery or
   * the horizon.
   */
  readonly lostRequests: number;
}

/**
 * Computes the RTO, which is the time from the fault until the success rate has recovered. To count as
 * recovered, the rate must stay at or above `recoveryThreshold` of its pre-fault level for `recoveryHoldUs`
 * before the run ends. If the Service was down before the fault, there is no level to return to and no RTO.
 *
 * A fault may affect users only later, when the control plane reacts to it. A first drop before
 * `impactDeadlineUs` is therefore attributed to the fault, and the healthy time before that drop does not
 * count as a recovery.
 *
 * Requests that begin to fail for independent reasons, such as a peak in demand or a rollout, are not held
 * against the fault. But once the fault has lowered the success rate, only the real rate can show a recovery.
 *
 * The level to return to is the one before `levelAtUs`.
 */
export function recoveryOf(
  { services, combined }: WorkloadHistory,
  faultUs: Micros,
  horizonUs: Micros,
  metrics: MetricsModel,
  impactDeadlineUs = faultUs,
  levelAtUs = faultUs,
): Recovery {
  const before = levelBefore(combined, levelAtUs, horizonUs);
  const preShare = before.successRate;
  const threshold = metrics.recoveryThreshold * preShare;
  let hasDropped = levelAtUs < faultUs && isDown(levelBefore(combined, faultUs, horizonUs).successRate);
  const isBelow = (interval: Interval): boolean =>
    (hasDropped ? interval.successRate : attributableRate(interval, before)) + 1e-12 < threshold;
  const hasImpact = [...intervalsOf(combined, faultUs, impactDeadlineUs, horizonUs)].some(isBelow);
  let since: Micros | null = faultUs;
  let hasImpactBegun = !hasImpact;
  let rtoUs: Micros | null = null;
  let minShare = Number.POSITIVE_INFINITY;
  let countedUntilUs = faultUs;
  for (const interval of intervalsOf(combined, faultUs, horizonUs, horizonUs)) {
    const { fromUs, toUs, successRate } = interval;
    if (isBelow(interval)) {
      since = null;
      hasDropped = true;
      hasImpactBegun = true;
    } else if (hasImpactBegun) {
      since ??= fromUs;
      if (toUs - since >= metrics.recoveryHoldUs) {
        rtoUs = since - faultUs;
        break;
      }
    }
    minShare = Math.min(minShare, isBelow(interval) ? successRate : attributableRate(interval, before));
    countedUntilUs = toUs;
  }
  const atLeastUs = since === null ? horizonUs - faultUs : since - faultUs;
  return {
    rtoUs: isDown(preShare) ? null : rtoUs,
    censoredAtUs: rtoUs === null && !isDown(preShare) ? atLeastUs : null,
    preShare,
    minShare: Number.isFinite(minShare) ? minShare : preShare,
    lostRequests: services.reduce(
      (sum, one) =>
        sum + lostRequests(one, levelBefore(one, levelAtUs, horizonUs), faultUs, countedUntilUs, horizonUs),
      0,
    ),
  };
}

/** Returns when a Service that is down at `nowUs` went down, or undefined if it has not been up since `fromUs`. */
export function downSinceUs(
  { combined }: WorkloadHistory,
  fromUs: Micros,
  nowUs: Micros,
  horizonUs: Micros,
): Micros | undefined {
  return [...intervalsOf(combined, fromUs, nowUs, horizonUs)].findLast(
    ({ successRate }) => !isDown(successRate),
  )?.toUs;
}

/** Yields the start of each interval of a period in which the success rate is too low for the level before `levelAtUs`. */
export function* dropsIn(
  { combined }: WorkloadHistory,
  { fromUs, untilUs }: { readonly fromUs: Micros; readonly untilUs: Micros },
  levelAtUs: Micros,
  horizonUs: Micros,
  { recoveryThreshold }: MetricsModel,
): Generator<Micros> {
  const before = levelBefore(combined, levelAtUs, horizonUs);
  if (isDown(before.successRate)) return;
  for (const interval of intervalsOf(combined, fromUs, untilUs, horizonUs))
    if (attributableRate(interval, before) + 1e-12 < recoveryThreshold * before.successRate)
      yield interval.fromUs;
}

/**
 * Returns the recovery of each Service of a workload, or undefined if they are all the same. A database's Service
 * for replicas, for example, can stay down long after the one for its primary has recovered.
 */
export function differingRecoveries(
  histories: ReadonlyMap<string, SuccessHistory>,
  recoveryIn: (history: WorkloadHistory, services: readonly string[]) => Recovery,
): ServiceRecovery[] | undefined {
  if (histories.size < 2) return undefined;
  const all = [...histories].map(([of, history]) => {
    const { rtoUs, censoredAtUs, outageAfterUs, preShare, minShare } = recoveryIn(
      { services: [history], combined: history },
      [of],
    );
    return {
      of,
      rtoUs: rtoUs ?? censoredAtUs ?? 0,
      censored: censoredAtUs !== null,
      preShare,
      minShare,
      ...(outageAfterUs !== undefined && { outageAfterUs }),
    };
  });
  const differs = all.some(({ rtoUs, minShare }) => rtoUs !== all[0]?.rtoUs || minShare !== all[0]?.minShare);
  return differs ? all : undefined;
}

type Level = Pick<Interval, "successRate" | "independentRate">;

/** Returns the mean rates over the period before a fault. */
function levelBefore(history: SuccessHistory, faultUs: Micros, horizonUs: Micros): Level {
  let [succeededUs, independentUs, lengthUs] = [0, 0, 0];
  for (const interval of intervalsOf(history, Math.max(0, faultUs - PRE_FAULT_US), faultUs, horizonUs)) {
    const us = interval.toUs - interval.fromUs;
    succeededUs += interval.successRate * us;
    independentUs += interval.independentRate * us;
    lengthUs += us;
  }
  return { successRate: succeededUs / (lengthUs || 1), independentRate: independentUs / (lengthUs || 1) };
}

/** Returns the success rate as it would be if independent failures had not increased since the fault. */
function attributableRate({ successRate, independentRate }: Level, before: Level): number {
  return successRate + Math.max(0, independentRate - before.independentRate);
}

function lostRequests(
  history: SuccessHistory,
  before: Level,
  faultUs: Micros,
  untilUs: Micros,
  horizonUs: Micros,
): number {
  let lost = 0;
  for (const interval of intervalsOf(history, faultUs, untilUs, horizonUs)) {
    const drop = before.successRate - attributableRate(interval, before);
    if (drop > 1e-12) lost += Math.min(interval.failed, drop * interval.ended);
  }
  return lost;
}

/**
 * Returns each workload's worst RTO of the run, the stage times of that failure, and the time to full
 * capacity. If a workload had not recovered from a failure by the end of the run, the lower bound of that RTO
 * is used. The workload's worst RTO is then marked as censored (only a lower bound).
 */
export function recoveryMetrics(failures: readonly FailureRow[], horizonUs: Micros): Measurement[] {
  return [...userMetrics(failures), ...capacityMetrics(failures, horizonUs)];
}

/**
 * Returns each workload's longest time from a failure until all its replicas were back. The value is marked
 * as censored (only a lower bound) if replicas are still missing at the end of the run.
 */
function capacityMetrics(failures: readonly FailureRow[], horizonUs: Micros): Measurement[] {
  const longest = new Map<string, { readonly us: Micros; readonly censored: boolean }>();
  for (const { workload, atUs, capacity } of failures) {
    // The pods of an arrival stream have no controller and are never replaced, so they are skipped.
    if (capacity === undefined || capacity.lostPods === 0 || parseSubject(workload).kind === "arrival")
      continue;
    const us = capacity.fullUs ?? horizonUs - atUs;
    const before = longest.get(workload);
    const censored = capacity.fullUs === null || before?.censored === true;
    longest.set(workload, { us: Math.max(us, before?.us ?? 0), censored });
  }
  return Array.from(longest, ([of, { us, censored }]) =>
    measurement("fullCapacity", of, us / SECOND, censored),
  );
}

function userMetrics(failures: readonly FailureRow[]): Measurement[] {
  const byWorkload = new Map<string, FailureRow[]>();
  for (const row of failures) {
    if (!row.censored && row.rtoUs === null) continue; // the workload has no traffic, or was already down
    const rows = byWorkload.get(row.workload);
    if (rows === undefined) byWorkload.set(row.workload, [row]);
    else rows.push(row);
  }
  const lengthOf = (row: FailureRow): number => row.rtoUs ?? row.rtoAtLeastUs ?? 0;
  return [...byWorkload].flatMap(([workload, rows]) => {
    const row = rows.reduce((worst, other) => (lengthOf(other) > lengthOf(worst) ? other : worst));
    // Faults without any impact are ignored below. Otherwise a harmless fault just before the end of the run,
    // too late to confirm a recovery, would mark the workload's RTO as only a lower bound.
    if (!rows.some(isAffected)) {
      return [{ ...measurement("rto", workload, 0), untouched: true }];
    }
    const informative = rows.filter((one) => one.rtoUs !== null || lengthOf(one) > 0);
    const censored = (informative.length === 0 ? rows : informative).some((one) => one.censored);
    const rto = measurement("rto", workload, lengthOf(row) / SECOND, censored);
    const stages = STAGES.flatMap((stage): Measurement[] => {
      const at = row.stages[stage];
      if (at === null || stage === "recovered") return [];
      return [measurement(`rto.${stage}`, workload, at / SECOND)];
    });
    return [rto, ...stages];
  });
}

/** Whether the failure cost the workload a pod or lowered its success rate. */
function isAffected(row: FailureRow): boolean {
  const { capacity, rtoUs, rtoAtLeastUs = 0, minShare, preShare } = row;
  // A row without capacity data is assumed to be affected.
  if (capacity === undefined || capacity.lostPods > 0) return true;
  return (rtoUs ?? rtoAtLeastUs) > 0 || minShare < preShare;
}
