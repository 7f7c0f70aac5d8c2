/**
 * Finds the periods after a failure in which requests failed because the pods were too busy.
 *
 * A queue of limited length refuses a few requests at any load, so a period counts only from some fraction of its requests on.
 * For example, 1,800 of the 255,000 requests of 14m are 0.7 %. That is noticeable, but less than the 1 % of an outage.
 */

import { type CauseRow, failedIn, rowsWithin } from "../../base/metrics/causes.ts";
import { SECOND } from "../../base/units/time.ts";
import type { OutageRun } from "../../outages/recovery-time.ts";
import type { TrialFacts } from "../../outages/trial-facts.ts";
import { failuresOf } from "../../simplifications/shared/run-queries.ts";

export interface OverloadPeriod extends CauseRow {
  readonly failingFraction: number;
}

/** This is the whole error budget of a Service with an objective of 99.9 %. */
export const NOTICEABLE_FRACTION_MIN = 0.001;

/** A burst that fails less than this much of the traffic is no overload. */
const LOST_TRAFFIC_MIN_US = SECOND;

/** The causes that are an overload in themselves. Others have it as their effect. */
const OVERLOAD_CAUSES: readonly CauseRow["kind"][] = ["overloaded", "retryStorm", "hotZone", "livenessKill"];

/** Returns one list for each Service that has such periods. */
export function overloadPeriodsIn(
  run: OutageRun,
  { horizonUs, warmUpUs }: TrialFacts,
  failingFractionMin: number,
): OverloadPeriod[][] {
  const overloads = rowsWithin(
    run.causes.filter(({ kind, effect }) => effect === "overload" || OVERLOAD_CAUSES.includes(kind)),
    { fromUs: Math.min(...failuresOf(run).map(({ atUs }) => atUs)), untilUs: Infinity },
  );
  return run.requests.flatMap(({ of: service, sent }) => {
    const ratePerUs = sent / ((run.endUs ?? horizonUs) - warmUpUs);
    const periods = overloads
      .filter(({ of }) => of === service)
      .map((row) => ({
        ...row,
        failingFraction: row.failedRequests / (ratePerUs * (row.untilUs - row.fromUs)),
      }))
      .filter(({ failingFraction }) => failingFraction >= failingFractionMin);
    return periods.length === 0 || failedIn(periods) < ratePerUs * LOST_TRAFFIC_MIN_US ? [] : [periods];
  });
}
