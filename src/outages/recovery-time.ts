/** Finds how one Service came through the failures of one run: for how long it suffered, and what ended that. */

import type { CauseKindName } from "../base/metrics/cause-kinds.ts";
import type { CauseRow } from "../base/metrics/causes.ts";
import type { CauseName, ConditionRow } from "../base/metrics/conditions.ts";
import { isDown } from "../base/metrics/down.ts";
import {
  endOf,
  isWithoutQuorum,
  NETWORK_CAUSES,
  type OutageEnd,
  quorumEnd,
  recoveryIn,
} from "../base/metrics/outage-ends.ts";
import {
  type FailureRow,
  isOfStep,
  type MetricValue,
  type Replication,
  withoutStepRows,
} from "../base/metrics/replication.ts";
import { isPlacedStore } from "../base/metrics/subject.ts";
import { MINUTE, type Micros, SECOND } from "../base/units/time.ts";
import { disturbancesIn, prospectOf } from "./prospects.ts";
import type { TrialFacts } from "./trial-facts.ts";
import {
  COURSES,
  courseOfEnd,
  type ManualAction,
  type RecoveryCourse,
  type RecoveryTime,
  type RepairOutlook,
} from "./types.ts";

export type OutageRun = Pick<
  Replication,
  | "policy"
  | "replication"
  | "clusters"
  | "endUs"
  | "isSettled"
  | "metrics"
  | "failures"
  | "unfelt"
  | "conditions"
  | "requests"
  | "causes"
  | "outages"
  | "backends"
  | "facts"
  | "runbooks"
  | "failureCost"
  | "isolation"
> &
  Partial<Pick<Replication, "series">>;

/** From the best to the worst. */
export const OUTAGE_ENDS: readonly OutageEnd[] = ["automatic", "operator", "repair", "none"];

/** Returns the time of the run's first failure, or Infinity if it had none. */
export function firstFailureUs({ failures, unfelt = [] }: Pick<OutageRun, "failures" | "unfelt">): Micros {
  return [...failures, ...unfelt].reduce(
    (first, one) => (isOfStep(one) ? first : Math.min(first, one.atUs)),
    Number.POSITIVE_INFINITY,
  );
}

/** Leaves out the rows of the steps, unless the run had no failure. */
export function withFailuresFirst(run: OutageRun): OutageRun {
  return firstFailureUs(run) < Infinity ? withoutStepRows(run) : run;
}

/** Whether the failures tested nothing, because the Service was down anyway. */
export function wasDownBefore(given: OutageRun, service: string): boolean {
  const run = withFailuresFirst(given);
  if (run.outages.some(({ of, hides }) => of === service && hides !== undefined)) return true;
  const atUs = firstFailureUs(run);
  const rows = rowsOf(run, service).map((row) => ({ row, ...recoveryIn(row, service) }));
  if (wasOverloadedBefore(run, service, atUs) && rows.every(({ censored }) => !censored)) return true;
  // The time until a Service first answers is that of its start, and says nothing about a recovery.
  if (wasStarting(run, service) && rows.every(({ censored }) => !censored)) return true;
  const down = rows.filter(({ preShare }) => isDown(preShare));
  // A failure that takes no pod must not hide the RTO of another.
  if (rows.some(({ preShare, rtoUs }) => rtoUs > 0 && !isDown(preShare)))
    return down.some(({ row }) => row.atUs === atUs && (row.capacity?.lostPods ?? 0) > 0);
  if (rows.length > 0) return down.length > 0;
  const last = lastOutage(run, service);
  return last !== undefined && last.fromUs < atUs && isDown(1 - last.amount);
}

/** A failure during the start, or during the outage of a step, cannot show that an RTO is met, only that it is missed. */
export function canStillMiss(run: OutageRun, service: string, facts: TrialFacts): boolean {
  return wasStarting(run, service) || recoveryTimeOf(run, service, facts).step !== undefined;
}

/** Whether pods of the Service were Pending when the first failure began, with nodes that an anti-affinity had closed to them. */
export function wasClosedOut(run: OutageRun, service: string): boolean {
  const atUs = firstFailureUs(run);
  return (run.conditions ?? []).some(
    ({ of, fromUs, untilUs, facts }) =>
      run.backends?.[service]?.includes(of) === true &&
      fromUs < atUs &&
      (untilUs ?? Infinity) >= atUs &&
      facts?.pending?.filters.some(({ code }) => code === "antiAffinity" || code === "existingAntiAffinity"),
  );
}

/** Whether a failure harmed the Service before its start had ended, or every failure came that early. */
export function wasStarting(run: OutageRun, service: string): boolean {
  const start = run.conditions?.find(({ of, condition }) => of === service && condition === "notStarted");
  const isEarly = ({ atUs }: FailureRow): boolean => atUs < (start?.untilUs ?? 0);
  const isHarmful = (row: FailureRow): boolean =>
    recoveryIn(row, service).rtoUs > 0 || (row.capacity?.lostPods ?? 0) > 0;
  return (
    (run.failures.length > 0 && run.failures.every(isEarly)) ||
    rowsOf(run, service).some((row) => isEarly(row) && isHarmful(row))
  );
}

const OVERLOADS: readonly CauseKindName[] = ["overloaded", "retryStorm", "readinessFailed", "livenessKill"];

/** An overload that lasts from before a failure to the end of the run is no level to which a Service can recover. */
function wasOverloadedBefore(run: OutageRun, service: string, atUs: Micros): boolean {
  return (
    (lastOutage(run, service)?.fromUs ?? Infinity) < atUs &&
    run.causes.some(
      ({ of, ongoing, kind, facts }) =>
        of === service && ongoing && (facts?.cpuShortage !== undefined || OVERLOADS.includes(kind)),
    )
  );
}

/** Returns the Service's worst recovery in the run. */
export function recoveryTimeOf(run: OutageRun, service: string, facts: TrialFacts): RecoveryTime {
  const timeOf = (us: Micros, end: OutageEnd): RecoveryTime => {
    const censored = end === "none";
    const course = courseOfEnd(end) ?? lastingCourse(run, service, facts);
    const needsRestore = censored && endsWithDamage(run);
    const isLeftDown = censored && course === "untilRepair" && !needsRestore;
    return {
      replication: run.replication,
      value: us / SECOND,
      censored,
      end,
      course,
      ...(needsRestore && { needsRestore }),
      ...(isLeftDown && repairOutlookIn(run, facts, service)),
    };
  };
  const times = rowsOf(run, service).map((row) => {
    const { rtoUs, censored } = recoveryIn(row, service);
    // A harmless failure just before the end of the run is censored at 0.
    const end = rtoUs === 0 ? "automatic" : censored ? "none" : endOf(run, row, service, rtoUs);
    return { ...timeOf(rtoUs, end), ...(isOfStep(row) && rtoUs > 0 && { step: row.failure }) };
  });
  return times.sort(slowerFirst)[0] ?? timeOf(0, "automatic");
}

/**
 * Says whether a repair can still end a harm that lasts at the end of the run. To outlast the repair, it must have had the time
 * to settle after it, because nodes that are still booting can end it. That time is not needed if the pods of `service` wait
 * for each other or for a restart.
 */
export function repairOutlookIn(run: OutageRun, facts: TrialFacts, service?: string): RepairOutlook {
  const failures = disturbancesIn(run).filter((failure) => !isOfStep(failure));
  const causes = run.causes.filter(({ of, ongoing }) => of === service && ongoing);
  if (failures.length === 0) return { hasNothingToRepair: true };
  if (failures.some(({ endedUs }) => endedUs === null))
    return causes.some((cause) => cause.facts?.needsRestart) ? { hasNothingToRepair: true } : {};
  const isSettled = run.isSettled === true || (run.endUs ?? facts.horizonUs) >= settledAtUs(run, facts);
  return isSettled || causes.some(needsChangeOfPods) ? { outlastsRepair: true } : {};
}

function needsChangeOfPods({ kind, facts }: CauseRow): boolean {
  return kind === "orderedStart" || facts?.needsRestart === true;
}

/** A study keeps only the metrics of a run, so they get a mark where damaged data is never restored. */
export function markNoRecovery(run: Omit<OutageRun, "series">, facts: TrialFacts): MetricValue[] {
  const neverRecovers = (subject: string): boolean => {
    const services = Object.entries(run.backends ?? {}).flatMap(([service, workloads]) =>
      workloads.includes(subject) ? service : [],
    );
    return [subject, ...services]
      .map((service) => recoveryTimeOf(run, service, facts))
      .some(({ course, needsRestore }) => course === "untilRepair" && needsRestore);
  };
  return run.metrics.map((value) =>
    value.metric === "rto" && value.censored && neverRecovers(value.of)
      ? { ...value, noRecovery: true }
      : value,
  );
}

function endsWithDamage({ conditions = [] }: OutageRun): boolean {
  return conditions.some(({ condition, untilUs }) => condition === "dataDamaged" && untilUs === null);
}

/** See `RecoveryRow.failing`. */
export function failingFractionOf(run: OutageRun, service: string, { end }: RecoveryTime): number {
  const last = end === "none" ? lastOutage(run, service) : undefined;
  return last?.amount ?? deepestFailing(run, service);
}

/** See `RecoveryRow.peakFailing`. */
export function peakFailingOf(run: OutageRun, service: string, rto: RecoveryTime): number {
  return Math.max(failingFractionOf(run, service, rto), deepestFailing(run, service));
}

function deepestFailing(run: OutageRun, service: string): number {
  return rowsOf(run, service)
    .map((row) => recoveryIn(row, service))
    .reduce((max, { preShare, minShare }) => (minShare < preShare ? Math.max(max, 1 - minShare) : max), 0);
}

/** An outage that the cluster did not end by itself is worse than any that it did. */
export function slowerFirst(a: RecoveryTime, b: RecoveryTime): number {
  return (
    OUTAGE_ENDS.indexOf(b.end) - OUTAGE_ENDS.indexOf(a.end) ||
    COURSES.indexOf(b.course) - COURSES.indexOf(a.course) ||
    b.value - a.value
  );
}

/**
 * Returns the course of a harm that lasts at the end of the run. It waits for the repair if the run has outlasted the
 * time to settle. If `isStuck`, Kubernetes cannot end it, so that only a runbook or the provider is waited for. If
 * `needsStep`, it outlasts the repair, although users may still be moved away from it.
 */
export function courseAtEnd(
  run: OutageRun,
  facts: TrialFacts,
  isStuck: boolean,
  needsStep = false,
): RecoveryCourse {
  const injected = disturbancesIn(run);
  const endUs = run.endUs ?? facts.horizonUs;
  const isSettled = injected.every((failure) => {
    const own = prospectOf(run, facts, failure);
    if (run.isSettled === true || (isStuck && own?.getsHelp !== true)) return true;
    return own !== undefined && endUs >= own.settledUs;
  });
  // After the repair, nothing is left to wait for, and the simulation cannot tell when the harm will end.
  const awaitsRepair = isStuck || needsStep || injected.some(({ endedUs }) => endedUs === null);
  return isSettled && awaitsRepair ? "untilRepair" : "unknown";
}

/** Returns when the last failure of the run, or its repair, has settled. */
export function settledAtUs(run: OutageRun, facts: TrialFacts): Micros {
  return disturbancesIn(run).reduce(
    (last, one) => Math.max(last, prospectOf(run, facts, one)?.settledUs ?? one.endedUs ?? one.atUs),
    0,
  );
}

function lastingCourse(run: OutageRun, service: string, facts: TrialFacts): RecoveryCourse {
  const causes = run.causes.filter(({ of, ongoing }) => of === service && ongoing);
  if (facts.hasArrivals === true && causes.some(({ kind }) => kind === "unschedulable")) return "unknown";
  const needsStep = causes.some((one) => AWAITING_STEP.includes(one.facts?.outage));
  const isStuck = isStuckWithoutHelp(run, service, facts);
  if (causes.some((one) => (isStuck || isPlacedStore(one.object)) && hasNoCopy(one, run, facts)))
    return "untilRepair";
  return courseAtEnd(run, facts, isStuck, needsStep);
}

/** No timer, runbook or provider brings back a store whose every copy is lost. Users can still move to another cluster. */
function hasNoCopy(
  { object, facts: own }: CauseRow,
  { metrics }: OutageRun,
  { caches }: TrialFacts,
): boolean {
  const store = own?.storage?.of ?? object;
  return (
    own?.worksElsewhere !== true &&
    !caches?.includes(store) &&
    metrics.some(({ metric, of, censored }) => metric === "rpo" && of === store && censored === true)
  );
}

/** A cluster's store refuses requests for these reasons until a runbook promotes, rebuilds or restores it. */
const AWAITING_STEP: readonly (CauseName | undefined)[] = ["standbyCluster", "leftOutCluster", "notRestored"];

/** These states last until someone repairs the failure or intervenes, however long the run is. */
const LASTING_CONDITIONS: readonly (CauseName | null)[] = [
  "waitsForNode",
  "noOwner",
  "membersCutOff",
  "callersCutOff",
  "instanceEndpoint",
  "noFailover",
  "startedEmpty",
  "notPromoted",
  "fenced",
  "noCopy",
  "dataDamaged",
];

/** This long after the grace period, a node will not be marked NotReady any more, even if leaders had to be elected. */
const NOT_READY_OVERDUE_US = 2 * MINUTE;

export function isLasting(row: ConditionRow): boolean {
  return row.untilUs === null && (isWithoutQuorum(row) || LASTING_CONDITIONS.includes(row.cause));
}

export function manualActionFor(
  run: OutageRun,
  service: string,
  { end, course }: RecoveryTime,
  facts: TrialFacts,
): ManualAction {
  if (end !== "none") return end === "automatic" ? "no" : "yes";
  return course === "untilRepair" || isStuckWithoutHelp(run, service, facts) ? "yes" : "unknown";
}

/** Whether the Service's outage has a cause that Kubernetes does not remove, however long the run is. */
function isStuckWithoutHelp(
  run: OutageRun,
  service: string,
  { graceUs = Number.POSITIVE_INFINITY, hasFixedNodes }: TrialFacts,
): boolean {
  const causes = run.causes.filter(({ of, ongoing }) => of === service && ongoing);
  const objects = new Set([service, ...causes.map(({ object }) => object)]);
  // The state of one cluster does not prolong an outage in another.
  const isInvolved = ({ cluster }: ConditionRow): boolean =>
    cluster === undefined || causes.some((cause) => cause.cluster === cluster);
  return (
    (run.conditions ?? []).some((row) => isWithoutQuorum(row) && row.untilUs === null && isInvolved(row)) ||
    causes.some((cause) => cause.kind === "noCentreLeft" || needsChangeOfPods(cause)) ||
    causes.some(({ kind, facts }) => hasFixedNodes && kind === "unschedulable" && facts?.cpuShortage) ||
    causes.some(
      (row) => NETWORK_CAUSES.includes(row.kind) && row.untilUs - row.fromUs > graceUs + NOT_READY_OVERDUE_US,
    ) ||
    (run.conditions ?? []).some((row) => objects.has(row.of) && isLasting(row) && isInvolved(row))
  );
}

/** Whether etcd lost its quorum and did not get it back by itself. */
export function needsHelpForQuorum(run: OutageRun): boolean {
  return (run.conditions ?? []).some((row) => isWithoutQuorum(row) && quorumEnd(run, row) !== "automatic");
}

export function endsWithoutQuorum({ conditions = [] }: OutageRun): boolean {
  return conditions.some((row) => isWithoutQuorum(row) && row.untilUs === null);
}

export function rowsOf({ failures, backends }: OutageRun, service: string): FailureRow[] {
  const workloads = backends?.[service] ?? (isPlacedStore(service) ? [service] : []);
  return failures.filter(({ workload }) => workloads.includes(workload));
}

/** The outage that lasted until the end of the run. */
function lastOutage({ conditions = [] }: OutageRun, service: string): ConditionRow | undefined {
  return conditions.find(({ of, condition }) => of === service && condition === "unanswered");
}
