/**
 * Finds what the winner of a study costs in a failure. It compares the worst runs, because a mean hides an outage that
 * occurs only under some placements.
 */
import type { MetricValue } from "../../base/metrics/replication.js";
import { isClearlyLower, WORST_RTO_RESOLUTION_SECONDS } from "./clearly-better.js";

export interface Recovery {
  /** The name of the variant. */
  readonly name: string;
  /** The longest RTO of any workload, in any run. */
  readonly rto: MetricValue;
}

export interface SlowerRecovery {
  readonly own: Recovery;
  readonly baseline: Recovery;
}

/** Returns undefined if the runs had no failure or no traffic. */
export function slowestRecovery(
  name: string,
  runs: readonly { readonly metrics: readonly MetricValue[] }[],
): Recovery | undefined {
  const [rto] = runs
    .flatMap(({ metrics }) => metrics.filter(({ metric }) => metric === "rto"))
    .sort((a, b) => secondsOf(b) - secondsOf(a) || b.value - a.value);
  return rto && { name, rto };
}

/** Returns both if `own` is clearly slower. */
export function slowerRecovery(
  own: Recovery | undefined,
  baseline: Recovery | undefined,
): SlowerRecovery | undefined {
  if (own === undefined || baseline === undefined) return undefined;
  const isSlower = isClearlyLower(secondsOf(baseline.rto), secondsOf(own.rto), WORST_RTO_RESOLUTION_SECONDS);
  return isSlower ? { own, baseline } : undefined;
}

function secondsOf({ value, censored }: MetricValue): number {
  return censored ? Number.POSITIVE_INFINITY : value;
}
