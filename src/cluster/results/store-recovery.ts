/**
 * Describes a store outside the cluster as a Service whose requests fail while its callers cannot write. Its RTO, and the
 * failures to blame for it, then follow the rules for Services. `rows` are the outages of one store, in order of time.
 */
import type { CauseRow } from "../../base/metrics/causes.ts";
import { type ConditionRow, isPlacedFailover } from "../../base/metrics/conditions.ts";
import type { StageSpan, UserStage } from "../../base/metrics/recovery-breakdown.ts";
import type { Micros } from "../../base/units/time.ts";
import type { SuccessHistory } from "../requests/success-history.ts";
import type { FaultTimes } from "./recovery-causes.ts";

export function storeHistory(rows: readonly ConditionRow[]): SuccessHistory {
  // The store is up from the times at even indices. One outage has a row for each of its causes.
  const timesUs = [0];
  for (const { fromUs, untilUs } of rows) {
    const upUs = timesUs.pop() ?? 0;
    if (fromUs > upUs || timesUs.length === 0) timesUs.push(upUs, fromUs);
    timesUs.push(Math.max(upUs, untilUs ?? Infinity));
  }
  const atUs = timesUs.filter(Number.isFinite);
  const successRates = atUs.map((_, index) => 1 - (index % 2));
  const outcomes = atUs.map(() => ({ ended: 0, failed: 0 }));
  return { atUs, successRates, outcomes, countedFromUs: 0, ratePerSecond: 1 };
}

/** Paired runs weigh causes by their requests, for which the duration stands. */
export function storeCause({ of, cause, fromUs, untilUs }: ConditionRow, horizonUs: Micros): CauseRow {
  const period = { fromUs, untilUs: untilUs ?? horizonUs, ongoing: untilUs === null };
  const [failedRequests, facts] = [period.untilUs - fromUs, cause ? { outage: cause } : {}];
  return { of, object: of, kind: "noPrimary", effect: "direct", ...period, failedRequests, facts };
}

export function storeBreakdown(
  rows: readonly ConditionRow[],
  { atUs, endedUs }: FaultTimes,
  rtoUs: Micros,
): StageSpan<UserStage>[] {
  const repairUs = endedUs ?? Infinity;
  const hasWaited = rows.some(
    ({ of, cause, fromUs, untilUs }) =>
      fromUs < repairUs && (untilUs ?? 0) >= repairUs && !isPlacedFailover(of, cause),
  );
  const waitUs = hasWaited && repairUs <= atUs + rtoUs ? repairUs - atUs : 0;
  const isCut = rows.some(({ cause, untilUs }) => cause === "callersCutOff" && untilUs === atUs + rtoUs);
  const spans: StageSpan<UserStage>[] = [
    { stage: "repaired", fromUs: 0, toUs: waitUs },
    { stage: isCut ? "retransmitted" : "failover", fromUs: waitUs, toUs: rtoUs },
  ];
  return spans.filter(({ fromUs, toUs }) => toUs > fromUs);
}
