/** The questions that several simplifications ask about a run. */

import { failureNameOf } from "../../base/failures/occurrence-names.ts";
import type { ConditionRow } from "../../base/metrics/conditions.ts";
import {
  type DataPod,
  type FailureRow,
  type InjectedFailure,
  isOfStep,
  outageStartUs,
} from "../../base/metrics/replication.ts";
import { sumOf } from "../../base/units/lists.ts";
import type { Micros } from "../../base/units/time.ts";
import type { OutageRun } from "../../outages/recovery-time.ts";
import type { Claim, Use } from "./definition.ts";
import type { LinkDelay, SharedFacts } from "./facts.ts";
import { REQUESTS } from "./metrics.ts";

/** `endedUs` is null if the period lasts until the end of the run. */
export type FailurePeriod = Pick<InjectedFailure, "atUs" | "endedUs">;

/**
 * Returns the subjects that can suffer if one of `roots` does: the roots, the other workloads of their applications, their
 * direct and indirect callers, and the Services in front of all these.
 */
export function dependentsOf(
  roots: readonly string[],
  { backends = {} }: OutageRun,
  { stores, calls }: SharedFacts,
): string[] {
  const storesOfRoots = stores.filter(({ workloads }) => workloads.some((name) => roots.includes(name)));
  const dependents = new Set([...roots, ...storesOfRoots.flatMap(({ workloads }) => workloads)]);
  // The loop also visits the entries that it adds, and so reaches the indirect callers.
  for (const workload of dependents) {
    for (const { from: callers, to: callees } of calls) {
      if (callees.includes(workload)) for (const caller of callers) dependents.add(caller);
    }
  }
  const services = Object.entries(backends)
    .filter(([, workloads]) => workloads.some((workload) => dependents.has(workload)))
    .map(([service]) => service);
  return [...dependents, ...services];
}

/** Returns the Services with traffic whose requests can need the workload. */
export function servicesNeeding(workload: string, run: OutageRun, facts: SharedFacts): string[] {
  return dependentsOf([workload], run, facts).filter((subject) => run.backends?.[subject] !== undefined);
}

/** Returns each injected failure once, even if it affected no workload. `run.failures` has a row for each affected one. */
export function failuresOf({ failures, unfelt = [] }: OutageRun): InjectedFailure[] {
  const injected = [...failures.filter((row) => !isOfStep(row)), ...unfelt];
  return [...new Map(injected.map((row) => [row.failure, row])).values()];
}

/** A link during a `slow` failure. `oneWayUs` is its delay at the start of that failure. */
export interface SlowedLink extends LinkDelay, FailurePeriod {
  /** The fraction of the packets that this failure drops. */
  readonly loss: number;
}

/** Returns an entry for each link of each `slow` failure that occurred. The factors of overlapping failures multiply. */
export function slowLinks(run: OutageRun, { slowdowns }: SharedFacts): SlowedLink[] {
  if (slowdowns.length === 0) return [];
  const occurrences = failuresOf(run).flatMap(({ failure, atUs, endedUs }) =>
    slowdowns
      .filter(({ name }) => name === failureNameOf(failure))
      .map((slowdown) => ({ atUs, endedUs, ...slowdown })),
  );
  const delayAtUs = ({ from, to, oneWayUs }: LinkDelay, us: Micros): Micros =>
    occurrences
      .filter((occurrence) => isActive(occurrence, us))
      .filter(({ links }) => links.some((link) => link.from === from && link.to === to))
      .reduce((delayUs, { latency: factor }) => delayUs * factor, oneWayUs);
  return occurrences.flatMap(({ atUs, endedUs, links, loss }) =>
    links.map((link) => ({ ...link, atUs, endedUs, loss, oneWayUs: delayAtUs(link, atUs) })),
  );
}

export function isActive({ atUs, endedUs }: FailurePeriod, us: Micros): boolean {
  return atUs <= us && us < (endedUs ?? Infinity);
}

/** Whether the period of any of the conditions includes this time. */
export function holdsAt(conditions: readonly ConditionRow[], us: Micros): boolean {
  return conditions.some(({ fromUs, untilUs }) => fromUs <= us && us < (untilUs ?? Infinity));
}

/** Returns the pods with data that existed at some time in the period, and had been Ready by its end. */
export function podsDuring({ facts }: OutageRun, fromUs: Micros, untilUs: Micros | null): DataPod[] {
  return (facts.dataPods ?? []).filter(
    ({ readyUs, endedUs }) => readyUs <= (untilUs ?? Infinity) && (endedUs ?? Infinity) >= fromUs,
  );
}

/** Returns the rows of the failures that took pods from one of the workloads. */
export function podLossesOf({ failures }: OutageRun, workloads: readonly string[]): FailureRow[] {
  return failures.filter(({ workload, capacity }) => capacity?.lostPods && workloads.includes(workload));
}

/**
 * Returns how many pods these failures had taken at this time. A row records only when its last pod was back, so all its
 * pods count as lost until then.
 */
export function lostPodsAt(rows: readonly FailureRow[], us: Micros): number {
  const unrecovered = rows.filter(
    ({ atUs, capacity }) => atUs <= us && us < atUs + (capacity?.fullUs ?? Infinity),
  );
  return sumOf(unrecovered, ({ capacity }) => capacity?.lostPods ?? 0);
}

/**
 * Returns a use of the claim for each recovery that still waited for pods at `us`. The recovery of requests and
 * that of full capacity count separately, because the surviving pods can serve long before the lost ones are replaced.
 */
export function waitsForPods(rows: readonly FailureRow[], us: Micros, { id, text }: Claim): Use[] {
  const uses: Use[] = [];
  for (const row of rows) {
    const { workload: of, atUs, rtoUs, users: stages = [], capacity } = row;
    const requestsNeededPods = stages.some(({ stage }) => stage === "podsReady" || stage === "load");
    const recoveredUs = outageStartUs(row) + (rtoUs ?? 0);
    if (requestsNeededPods && recoveredUs > us) uses.push({ id, of, text, metrics: REQUESTS });
    if (capacity?.fullUs && atUs + capacity.fullUs > us)
      uses.push({ id, of, text, metrics: ["fullCapacity"], subjects: [of] });
  }
  return uses;
}

export function metricOf({ metrics }: OutageRun, metric: string, of: string): number | undefined {
  return metrics.find((row) => row.metric === metric && row.of === of)?.value;
}

export function conditionsOf(
  { conditions = [] }: OutageRun,
  of: string,
  name: ConditionRow["condition"],
): ConditionRow[] {
  return conditions.filter((row) => row.of === of && row.condition === name);
}

/** Whether a rollout or a drain stopped pods of the workload. An upgrade of the nodes is taken to stop pods of every workload. */
export function hasTerminatedPods(run: OutageRun, workload: string): boolean {
  return (
    conditionsOf(run, workload, "rollOut").length > 0 ||
    run.conditions?.some(({ condition }) => condition === "upgrade") ||
    podLossesOf(run, [workload]).some(({ kind }) => kind === "drain")
  );
}
