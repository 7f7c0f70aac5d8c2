/** A failure without harm counts as survived only if it occurred, found its target, and had the time to do harm. */
import { hasRecordedTrait } from "../../base/failures/failure-kinds.js";
import { failureNameOf } from "../../base/failures/occurrence-names.js";
import type { FailureRow, InjectedFailure } from "../../base/metrics/replication.js";
import { injectedIn } from "../../experiments/statistics/failure-runs.js";
import type { OutageRun } from "../../outages/recovery-time.js";
import type { TrialFacts } from "../../outages/trial-facts.js";
import { failuresOf } from "../simplifications/run-queries.js";
import type { Reason } from "./reasons.js";

export function absentFailures(runs: readonly OutageRun[], facts: TrialFacts): Reason[] {
  const { failures = [], separateFailures = [] } = facts;
  const attempted = runs.flatMap(failuresOf).map(({ failure }) => failureNameOf(failure));
  if (attempted.length === 0) return failures.length > 0 ? [{ kind: "noFailure", of: "cluster" }] : [];
  const turns = new Set(separateFailures.length > 1 ? separateFailures : []);
  const isSample = isSampleOfHarm(runs);
  const due = failures.flatMap(({ name, isRandom }) =>
    turns.has(name) || (isRandom && isSample) ? [] : name,
  );
  const injected = new Set(injectedIn(runs));
  return [...new Set([...attempted, ...due])]
    .filter((name) => !injected.has(name))
    .map((of) => ({ kind: "didNotOccur", of }));
}

/** Returns the failures that have done no harm so far, but to which Kubernetes had yet to react when their runs ended. */
export function lateFailures(runs: readonly OutageRun[], facts: TrialFacts): Reason[] {
  const factsOf = (name: string) => facts.failures?.find((one) => one.name === name);
  const isLate = (run: OutageRun, { failure, kind, atUs, endedUs }: InjectedFailure): boolean => {
    if (run.isSettled || endedUs !== null) return false;
    if (run.failures.some((row) => row.failure === failure && failedRequests(row))) return false;
    const ageUs = (run.endUs ?? facts.horizonUs) - atUs;
    if (ageUs <= (facts.graceUs ?? 0)) return true;
    // The eviction of a pod that has stopped anyway does no harm.
    return (
      !hasRecordedTrait(kind, "stopsNodes") &&
      ageUs < (factsOf(failureNameOf(failure))?.settlingUs ?? 0) &&
      (run.conditions ?? []).some(({ cause, untilUs }) => cause === "tolerated" && untilUs === null)
    );
  };
  const [late, tested] = [new Set<string>(), new Set<string>()];
  for (const run of runs)
    for (const one of failuresOf(run)) (isLate(run, one) ? late : tested).add(failureNameOf(one.failure));
  return [...late]
    .filter((name) => !tested.has(name) && !(factsOf(name)?.isRandom && isSampleOfHarm(runs)))
    .map((of) => ({ kind: "lateFailure", of }));
}

/** Whether all that is wrong with the subject at the end began after a random failure that had no time to settle. */
export function followsLateRandomFailure(of: string, run: OutageRun, facts: TrialFacts): boolean {
  const losses = of === "cluster" ? run.facts?.remainingCapacity : undefined;
  const sinceUs = Math.min(
    ...(run.conditions ?? []).flatMap((row) => (row.of === of && row.untilUs === null ? row.fromUs : [])),
    ...run.failures.flatMap((row) => (row.workload === of && row.capacity?.missingPods ? row.atUs : [])),
    ...(losses ?? []).flatMap(({ atUs, repairedUs }) => (repairedUs === undefined ? atUs : [])),
  );
  const earlier = failuresOf(run).filter(({ atUs }) => atUs <= sinceUs);
  const unsettled = earlier.flatMap(({ failure, atUs }) => {
    const own = facts.failures?.find(({ name }) => name === failureNameOf(failure));
    return own && atUs + own.settlingUs > (run.endUs ?? facts.horizonUs) ? own : [];
  });
  return unsettled.length > 0 && unsettled.every(({ isRandom }) => isRandom);
}

/** Runs with random failures are a sample, which need not contain each of them. One without any harm shows nothing. */
function isSampleOfHarm(runs: readonly OutageRun[]): boolean {
  return runs.some(({ failures }) => failures.some((row) => failedRequests(row) || row.capacity?.lostPods));
}

function failedRequests({ rtoUs, rtoAtLeastUs = 0 }: FailureRow): boolean {
  return (rtoUs ?? rtoAtLeastUs) > 0;
}
