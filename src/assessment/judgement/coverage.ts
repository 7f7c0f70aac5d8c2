/** Decides which failures the user has asked about. The others are reported, but do not change the label. */

import { type ClassifiedFailure, selects } from "../../base/failures/failure-selectors.js";
import { injectedIn } from "../../experiments/statistics/failure-runs.js";
import type { OutageRun } from "../../outages/recovery-time.js";
import type { FailureFacts, TrialFacts } from "../../outages/trial-facts.js";
import type { PolicyOutcome } from "./judge.js";
import { hasRequirement } from "./required-recovery.js";
import type { Requirements } from "./requirements.js";

type OutcomeFailures = Pick<PolicyOutcome, "failure" | "hasOwnRuns" | "occurred" | "absent">;

/** A failure that shares its runs cannot be judged apart from the others, and so is always covered. */
export function isCovered(
  { failure, hasOwnRuns, occurred = [], absent }: OutcomeFailures,
  requirements: Requirements,
): boolean {
  const failures = [...occurred, ...(absent ? [absent] : [])];
  return !hasOwnRuns || !failures.some(({ name }) => name === failure) || coversAny(failures, requirements);
}

/** `failures` are those of one run. If nothing is required, every run is covered. */
export function coversAny(
  failures: readonly ClassifiedFailure[],
  { objectives, recovery }: Requirements,
): boolean {
  return (
    (objectives.length === 0 && recovery === undefined) ||
    objectives.some(({ under }) => under?.some((one) => failures.some((own) => selects(one, own))) ?? true) ||
    hasRequirement({ failure: failures[0]?.name ?? "", occurred: failures }, recovery)
  );
}

/** Describes what failed in the runs of `failure`. `turns` are the failures that have runs of their own. */
export function failuresIn(
  failure: string,
  runs: readonly OutageRun[],
  facts: ReadonlyMap<string, FailureFacts>,
  turns: readonly string[],
): OutcomeFailures {
  const injected = injectedIn(runs);
  const absent = turns.length > 1 && !injected.includes(failure) && facts.get(failure)?.classified;
  return {
    failure,
    ...(turns.length > 1 && { hasOwnRuns: true }),
    occurred: injected.flatMap((name) => facts.get(name)?.classified ?? []),
    ...(absent && { absent }),
  };
}

export function failureFactsByName({ failures = [] }: TrialFacts): Map<string, FailureFacts> {
  return new Map(failures.map((one) => [one.name, one]));
}
