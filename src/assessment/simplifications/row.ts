/** The form of a row of the table, and the questions that several rows ask about a run. */

import { failureNameOf } from "../../base/failures/occurrence-names.js";
import type { ConditionRow } from "../../base/metrics/conditions.js";
import {
  type DataPod,
  type FailureRow,
  type InjectedFailure,
  isOfStep,
} from "../../base/metrics/replication.js";
import type { Micros } from "../../base/units/time.js";
import type { OutageRun } from "../../outages/recovery-time.js";
import type { SimplificationFacts } from "../../outages/simplification-facts.js";
import type { MeasuredFailure } from "../../outages/types.js";

export interface Simplification {
  /** For the manual: what the model does, what a run must show, and how to use `field`. */
  readonly limit: string;
  readonly when: string;
  readonly remedy?: { readonly field: string; readonly text: string; readonly page?: string };
  /** The metrics that it can flatter. */
  readonly metrics: readonly string[];
  find(
    run: OutageRun,
    facts: SimplificationFacts,
    measured: MeasuredFailure | undefined,
  ): SimplificationUse[];
}

/** One use that a run made of a simplification. */
export interface SimplificationUse {
  /** A workload or a store also stands for its callers, and `cluster` for every subject. */
  readonly of: string;
  /** Continues "This assumes that", without a full stop. */
  readonly text: string;
  /** The upper limit that `text` states. The lowest is reported first. */
  readonly limit?: number;
  /** Set if it is an assumption, and no reason for a WARN. */
  readonly isMinor?: true;
  /** Set if the row's remedy does not settle this use. */
  readonly lacksRemedy?: true;
  /** The highest value without the simplification, if it is known. An objective that allows it is not in doubt. */
  readonly worstSeconds?: number;
  /** These two narrow down what it can flatter. */
  readonly metrics?: readonly string[];
  readonly subjects?: readonly string[];
}

export const REQUESTS = ["availability", "requestsLost", "rto"];
export const RESPONSE_TIMES = ["responseTime", "responseTimeP95", "responseTimeP99", "responseTimeMax"];
export const LOST_WRITES = ["rpo", "writesLost", "writesStranded"];
export const SERVING = [...REQUESTS, "writesStopped"];

/** Returns the workloads, the rest of their applications, their direct and indirect callers, and the Services of all. */
export function dependentsOf(
  roots: readonly string[],
  { backends = {} }: OutageRun,
  { stores, calls }: SimplificationFacts,
): string[] {
  const found = new Set([
    ...roots,
    ...stores.flatMap(({ workloads }) => (workloads.some((one) => roots.includes(one)) ? workloads : [])),
  ]);
  // The loop also visits the entries that it adds.
  for (const workload of found)
    for (const { from, to } of calls) if (to.includes(workload)) for (const one of from) found.add(one);
  const services = Object.keys(backends).filter((service) =>
    backends[service]?.some((one) => found.has(one)),
  );
  return [...found, ...services];
}

export function failuresOf({ failures, unfelt = [] }: OutageRun): InjectedFailure[] {
  const injected = [...failures.filter((row) => !isOfStep(row)), ...unfelt];
  return [...new Map(injected.map((one) => [one.failure, one])).values()];
}

/** Returns the links of each `slow` failure. The factors of overlapping failures multiply. */
export function slowLinks(run: OutageRun, { slowdowns }: SimplificationFacts) {
  if (slowdowns.length === 0) return [];
  const all = failuresOf(run).flatMap((one) =>
    slowdowns.filter(({ name }) => name === failureNameOf(one.failure)).map((slow) => ({ ...one, ...slow })),
  );
  return all.flatMap(({ atUs, endedUs, links, loss }) =>
    links.map(({ from, to, oneWayUs: usualUs }) => {
      const oneWayUs = all
        .filter(
          (one) => isActive(one, atUs) && one.links.some((link) => link.from === from && link.to === to),
        )
        .reduce((us, { latency }) => us * latency, usualUs);
      return { atUs, endedUs, from, to, loss, oneWayUs };
    }),
  );
}

export function isActive({ atUs, endedUs }: Pick<InjectedFailure, "atUs" | "endedUs">, us: Micros): boolean {
  return atUs <= us && us < (endedUs ?? Infinity);
}

export function holdsAt(rows: readonly ConditionRow[], us: Micros): boolean {
  return rows.some(({ fromUs, untilUs }) => fromUs <= us && us < (untilUs ?? Infinity));
}

/** Returns the pods with data that existed at some time in the period, and had been Ready by then. */
export function podsDuring({ facts }: OutageRun, fromUs: Micros, untilUs: Micros | null): DataPod[] {
  return (facts?.dataPods ?? []).filter(
    ({ readyUs, endedUs }) => readyUs <= (untilUs ?? Infinity) && (endedUs ?? Infinity) >= fromUs,
  );
}

/** Returns how many pods these failures had taken that were not all back at this time. */
export function lostPodsAt(rows: readonly FailureRow[], us: Micros): number {
  return rows
    .filter(({ atUs, capacity }) => atUs <= us && us < atUs + (capacity?.fullUs ?? Infinity))
    .reduce((sum, { capacity }) => sum + (capacity?.lostPods ?? 0), 0);
}

export function metricOf({ metrics }: OutageRun, metric: string, of: string): number | undefined {
  return metrics.find((one) => one.metric === metric && one.of === of)?.value;
}

export function conditionsOf(
  { conditions = [] }: OutageRun,
  of: string,
  name: ConditionRow["condition"],
): ConditionRow[] {
  return conditions.filter((row) => row.of === of && row.condition === name);
}

/** Whether a rollout, an upgrade or a drain stopped pods of the workload. */
export function hasTerminatedPods(run: OutageRun, of: string): boolean {
  return (
    conditionsOf(run, of, "rollOut").length > 0 ||
    run.conditions?.some(({ condition }) => condition === "upgrade") ||
    run.failures.some(
      ({ kind, workload, capacity }) => kind === "drain" && workload === of && capacity?.lostPods,
    )
  );
}
