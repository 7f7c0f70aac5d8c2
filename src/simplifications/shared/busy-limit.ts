/**
 * Estimates how busy the pods of a workload without a load model may be, for its recovery to hold.
 *
 * Without a load model, a Service has recovered as soon as one pod serves. In reality, the surviving pods must also carry the
 * load of the lost ones. The model does not know that load, so the answer states the highest at which it is still true.
 *
 * For example, a workload has recovered with 2 of its 3 pods. They are saturated if the three were 2/3 busy, so the answer
 * holds if they were "less than 66 % busy". If the traffic peaks at twice its usual rate, the limit is 33 %.
 */
import { type FailureRow, outageStartUs } from "../../base/metrics/replication.ts";
import type { Micros } from "../../base/units/time.ts";
import type { OutageRun } from "../../outages/recovery-time.ts";
import type { SharedFacts } from "./facts.ts";
import { lostPodsAt, servicesNeeding } from "./run-queries.ts";

/**
 * A Service without a load model that recovers with less than this fraction of its capacity gets a WARN. Otherwise the limit
 * on its load is only an assumption.
 */
export const CAPACITY_MIN = 0.5;

/**
 * Returns the smallest fraction of its pods with which each workload had to serve. It has only the workloads without a load
 * model that lacked some of their pods, but not all.
 *
 * The pods are counted when the workload had recovered from a failure, but no sooner than `afterUs` after its outage began.
 * Replacements that come later do not help to end the outage.
 */
export function servingFractions(
  run: OutageRun,
  facts: SharedFacts,
  afterUs: Micros = 0,
): Map<string, number> {
  const rowsByWorkload = lossesWithinClusters(run);
  const fractions = new Map<string, number>();
  for (const { of, countBefore } of run.facts.workloadPods ?? []) {
    if (!isUnlimited(of, facts)) continue;
    const rows = rowsByWorkload.get(of) ?? [];
    const mostMissing = rows
      .map((row) => lostPodsAt(rows, outageStartUs(row) + Math.max(afterUs, row.rtoUs ?? 0)))
      .filter((missing) => missing < countBefore)
      .reduce((most, missing) => Math.max(most, missing), 0);
    if (mostMissing > 0) fractions.set(of, 1 - mostMissing / countBefore);
  }
  return fractions;
}

/** Returns the rows of each workload, without those of failures that stopped a whole cluster and left another. */
export function lossesWithinClusters({ failures }: OutageRun): Map<string, FailureRow[]> {
  const rows = failures.filter(({ lostClusters }) => !lostClusters);
  return Map.groupBy(rows, ({ workload }) => workload);
}

/** Whether the workload has no load model and is no data store, so that one of its pods serves any load. */
export function isUnlimited(workload: string, { withLoad, stores }: SharedFacts): boolean {
  return !withLoad.includes(workload) && !stores.some(({ workloads }) => workloads.includes(workload));
}

/**
 * Returns the value of `workload.load[].busy` at which `keptFraction` of the pods are saturated at the peak of the traffic.
 * It is Infinity if no request needs the workload.
 */
export function busyLimit(
  workload: string,
  keptFraction: number,
  run: OutageRun,
  facts: SharedFacts,
): number {
  const peakFactors = servicesNeeding(workload, run, facts).map(
    (service) => facts.peakFactors?.[service] ?? 1,
  );
  return keptFraction / Math.max(0, ...peakFactors);
}

/** Without this allowance, 100 × 0.29 would be rounded down to 28. */
const ROUNDING_ERROR = 1e-9;

/** Rounds down, so that it never allows more than the limit does. */
export function busyPercent(limit: number): number {
  return Math.floor(100 * limit + ROUNDING_ERROR);
}

export function busyText(limit: number): string {
  return `less than ${busyPercent(limit)} % busy`;
}
