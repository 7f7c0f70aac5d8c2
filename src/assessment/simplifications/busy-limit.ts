/** Estimates how busy the pods of a workload without a load model may be, for its recovery to hold. */
import { outageStartUs } from "../../base/metrics/replication.js";
import { groupedBy } from "../../base/units/lists.js";
import type { Micros } from "../../base/units/time.js";
import type { OutageRun } from "../../outages/recovery-time.js";
import type { SimplificationFacts } from "../../outages/simplification-facts.js";
import { dependentsOf, lostPodsAt } from "./row.js";

/** With less of its capacity and no load model, a Service's recovery is in doubt. With more, its load is an assumption. */
export const CAPACITY_MIN = 0.5;

/**
 * Has the workloads that served with only a fraction of their pods when they had recovered, and at least `afterUs` after
 * a failure. Replacements that come later do not help to end the outage.
 */
export function servingFractions(
  run: OutageRun,
  facts: SimplificationFacts,
  afterUs: Micros = 0,
): Map<string, number> {
  const losses = groupedBy(run.failures, ({ workload, lostClusters }) => !lostClusters && workload);
  const fractions = new Map<string, number>();
  for (const { of, countBefore } of run.facts?.workloadPods ?? []) {
    if (!isUnlimited(of, facts)) continue;
    const rows = losses.get(of) ?? [];
    const missing = rows
      .map((row) => lostPodsAt(rows, outageStartUs(row) + Math.max(afterUs, row.rtoUs ?? 0)))
      .reduce((most, count) => (count < countBefore ? Math.max(most, count) : most), 0);
    if (missing > 0) fractions.set(of, 1 - missing / countBefore);
  }
  return fractions;
}

export function isUnlimited(of: string, { withLoad, stores }: SimplificationFacts): boolean {
  return !withLoad.includes(of) && !stores.some(({ workloads }) => workloads.includes(of));
}

/** The `busy` at which the fraction `kept` of the pods is saturated at the peak. It is Infinity without requests. */
export function busyLimit(of: string, kept: number, run: OutageRun, facts: SimplificationFacts): number {
  const services = dependentsOf([of], run, facts).filter((one) => run.backends?.[one]);
  return kept / Math.max(0, ...services.map((one) => facts.peakFactors?.[one] ?? 1));
}

export function busyText(limit: number): string {
  return `less than ${Math.floor(100 * limit + 1e-9)} % busy`;
}
