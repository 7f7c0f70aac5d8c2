/**
 * Decides which failures the user has asked about. The others are reported, but do not change the label.
 *
 * `--each-failure` tries failures that no design is meant to survive, and those must not turn every answer into a WARN. A
 * failure is therefore covered only if an objective or a requirement applies to it. For example, the only objective of a
 * cluster in one site applies to the loss of a centre. The loss of the site takes everything down until the repair. The table
 * shows that, and the label is still PASS. The loss of a part of a covered place is the exception (lost-parts.ts).
 */

import { appliesTo, type ClassifiedFailure } from "../../base/failures/failure-selectors.ts";
import { injectedIn } from "../../experiments/statistics/failure-runs.ts";
import type { OutageRun } from "../../outages/recovery-time.ts";
import type { FailureFacts, TrialFacts } from "../../outages/trial-facts.ts";
import type { Objective } from "../../scenario/objectives.ts";
import type { PolicyOutcome } from "./judge.ts";
import { hasRequirement } from "./required-recovery.ts";
import type { Requirements } from "./requirements.ts";

type OutcomeFailures = Pick<PolicyOutcome, "failure" | "hasOwnRuns" | "occurred" | "absent">;

export function isCovered(
  { failure, hasOwnRuns, occurred = [], absent }: OutcomeFailures,
  requirements: Requirements,
): boolean {
  // A failure that shares its runs cannot be judged apart from the others.
  if (!hasOwnRuns) return true;
  const failures = absent ? [...occurred, absent] : occurred;
  // Without the failure's classes, nothing shows that no objective applies to it.
  const isClassified = failures.some(({ name }) => name === failure);
  return !isClassified || coversAny(failures, requirements);
}

/** `failures` are those of one run. If nothing is required, every run is covered. */
export function coversAny(
  failures: readonly ClassifiedFailure[],
  { objectives, recovery }: Requirements,
): boolean {
  if (objectives.length === 0 && recovery === undefined) return true;
  // An added failure is named by something, so it need not be told apart here.
  const applies = (objective: Objective): boolean =>
    objective.under === undefined || failures.some((failure) => appliesTo(objective, failure));
  return (
    objectives.some(applies) ||
    hasRequirement({ failure: failures[0]?.name ?? "", occurred: failures }, recovery)
  );
}

/** Describes what failed in the runs of `failure`. `separateFailures` take turns if there are several. */
export function failuresIn(
  failure: string,
  runs: readonly OutageRun[],
  factsByFailure: ReadonlyMap<string, FailureFacts>,
  separateFailures: readonly string[],
): OutcomeFailures {
  const injected = injectedIn(runs);
  const hasOwnRuns = separateFailures.length > 1;
  const absent = hasOwnRuns && !injected.includes(failure) && factsByFailure.get(failure)?.classified;
  return {
    failure,
    ...(hasOwnRuns && { hasOwnRuns }),
    occurred: injected.flatMap((name) => factsByFailure.get(name)?.classified ?? []),
    ...(absent && { absent }),
  };
}

export function failureFactsByName({ failures = [] }: TrialFacts): Map<string, FailureFacts> {
  return new Map(failures.map((failure) => [failure.name, failure]));
}
