/**
 * Finds the failures that the runs have not tested.
 *
 * A run without harm looks like a success, but it looks the same if its failure never occurred, found no target, or came so
 * late that Kubernetes had not reacted yet. A harmless failure therefore counts as survived only if none of these applies.
 *
 * For example, a run ends at 1000 seconds, and the node monitor's grace period is 50 seconds. A harmless failure at 949 seconds
 * is tested. One at 950 seconds is not, because its nodes may not even have been marked NotReady.
 */

import { hasTrait } from "../../base/failures/failure-kinds.ts";
import { failureNameOf } from "../../base/failures/occurrence-names.ts";
import type { FailureRow, InjectedFailure } from "../../base/metrics/replication.ts";
import type { Micros } from "../../base/units/time.ts";
import { injectedIn } from "../../experiments/statistics/failure-runs.ts";
import type { OutageRun } from "../../outages/recovery-time.ts";
import type { FailureFacts, TrialFacts } from "../../outages/trial-facts.ts";
import { failuresOf } from "../../simplifications/shared/run-queries.ts";
import type { Reason } from "./reasons.ts";

/** Returns the failures that were due in these runs, but occurred in none of them or found no target. */
export function absentFailures(runs: readonly OutageRun[], facts: TrialFacts): Reason[] {
  const { failures = [], separateFailures = [] } = facts;
  const attempted = runs.flatMap(failuresOf).map(({ failure }) => failureNameOf(failure));
  if (attempted.length === 0) return failures.length > 0 ? [{ kind: "noFailure", of: "cluster" }] : [];

  // A failure that takes turns is not due in the runs of the others.
  const turns = new Set(separateFailures.length > 1 ? separateFailures : []);
  const isSample = isSampleOfHarm(runs);
  const isOfAdded = failures.some(({ name, classified }) => classified?.isAdded && attempted.includes(name));
  const due = isOfAdded
    ? []
    : failures.filter(({ name, isRandom }) => !turns.has(name) && !(isRandom && isSample));
  const injected = new Set(injectedIn(runs));
  return [...new Set([...attempted, ...due.map(({ name }) => name)])]
    .filter((name) => !injected.has(name))
    .map((of) => ({ kind: "didNotOccur", of }));
}

/** Returns the failures whose every occurrence came too late in its run. */
export function lateFailures(runs: readonly OutageRun[], facts: TrialFacts): Reason[] {
  const late = new Set<string>();
  const tested = new Set<string>();
  for (const run of runs)
    for (const occurrence of failuresOf(run))
      (cameTooLate(occurrence, run, facts) ? late : tested).add(failureNameOf(occurrence.failure));
  const isSampled = (name: string): boolean =>
    factsOfFailure(name, facts)?.isRandom === true && isSampleOfHarm(runs);
  return [...late]
    .filter((name) => !tested.has(name) && !isSampled(name))
    .map((of) => ({ kind: "lateFailure", of }));
}

/** Whether all that is wrong with the subject at the end began after a random failure that had no time to settle. */
export function followsLateRandomFailure(subject: string, run: OutageRun, facts: TrialFacts): boolean {
  const harmedSinceUs = lastingHarmStartUs(subject, run);
  const endUs = run.endUs ?? facts.horizonUs;
  const unsettled = failuresOf(run)
    .filter(({ atUs }) => atUs <= harmedSinceUs)
    .flatMap(({ failure, atUs }) => {
      const failureFacts = factsOfFailure(failureNameOf(failure), facts);
      return failureFacts && atUs + failureFacts.settlingUs > endUs ? failureFacts : [];
    });
  return unsettled.length > 0 && unsettled.every(({ isRandom }) => isRandom);
}

/** Whether the occurrence had failed no request when its run ended, and Kubernetes had yet to react to it. */
function cameTooLate(
  { failure, kind, atUs, endedUs }: InjectedFailure,
  run: OutageRun,
  facts: TrialFacts,
): boolean {
  if (run.isSettled || endedUs !== null) return false;
  if (run.failures.some((row) => row.failure === failure && hasFailedRequests(row))) return false;
  const ageUs = (run.endUs ?? facts.horizonUs) - atUs;
  if (ageUs <= (facts.graceUs ?? 0)) return true;

  // Pods that still run can be evicted when their toleration ends. The eviction of a pod that has stopped does no harm.
  if (hasTrait(kind, "stopsNodes")) return false;
  const hasSettled = ageUs >= (factsOfFailure(failureNameOf(failure), facts)?.settlingUs ?? 0);
  return (
    !hasSettled &&
    (run.conditions ?? []).some(({ cause, untilUs }) => cause === "tolerated" && untilUs === null)
  );
}

/** Returns when the earliest harm to the subject began that lasts at the end of the run, or Infinity if there is none. */
function lastingHarmStartUs(subject: string, { conditions = [], failures, facts }: OutageRun): Micros {
  const lastingConditions = conditions.filter(({ of, untilUs }) => of === subject && untilUs === null);
  const podLosses = failures.filter(
    ({ workload, capacity }) => workload === subject && capacity?.missingPods,
  );
  const capacityLosses = subject === "cluster" ? (facts.remainingCapacity ?? []) : [];
  return Math.min(
    ...lastingConditions.map(({ fromUs }) => fromUs),
    ...podLosses.map(({ atUs }) => atUs),
    ...capacityLosses.filter(({ repairedUs }) => repairedUs === undefined).map(({ atUs }) => atUs),
  );
}

/**
 * Runs with random failures are a sample, which need not test each of them. But a sample without any harm shows nothing, so
 * only one with harm excuses an untested failure.
 */
function isSampleOfHarm(runs: readonly OutageRun[]): boolean {
  return runs.some(({ failures }) =>
    failures.some((row) => hasFailedRequests(row) || row.capacity?.lostPods),
  );
}

function hasFailedRequests({ rtoUs, rtoAtLeastUs = 0 }: FailureRow): boolean {
  return (rtoUs ?? rtoAtLeastUs) > 0;
}

function factsOfFailure(name: string, { failures }: TrialFacts): FailureFacts | undefined {
  return failures?.find((failure) => failure.name === name);
}
