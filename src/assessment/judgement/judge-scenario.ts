/**
 * Judges the results of a scenario: each policy, each objective, and the whole.
 *
 * A scenario can compare several policies, but has one label. A policy that misses something makes that label FAIL, whichever
 * policy is chosen. A warning counts only if it is about a chosen policy, because the user is not advised to use the others.
 * The reasons that belong to no policy, such as input that is not simulated, are added last.
 *
 * For example, `default` and `BestFit` both meet the objectives, but `BestFit` has a placement that misses one. If `default`
 * is chosen, the label is PASS, and if `BestFit` is, WARN. If the own runs of `BestFit` missed the objective, the label would be
 * FAIL in both cases.
 */

import { assert } from "../../base/assert.ts";
import type { Problem } from "../../base/problem.ts";
import { fails } from "../label.ts";
import { areObjectivesAssumed, type ScenarioResults } from "../scenario-results.ts";
import {
  combined,
  type Judgement,
  type ObjectiveMeasurement,
  ofCandidate,
  type PolicyOutcome,
  withReasons,
} from "./judge.ts";
import { judgeOutcomes, outcomesOf } from "./outcomes.ts";
import type { Reason, ReasonKind } from "./reasons.ts";
import { type Requirements, requirementsOf } from "./requirements.ts";

export const RUN_ERROR: Reason = { kind: "runError", of: "cluster" };
export const UNRELIABLE_CHOICE: Reason = { kind: "doubtfulChoice", of: "cluster" };

/** With a reason of one of these kinds, the absence of harm proves nothing. */
export const NO_TEST: readonly ReasonKind[] = ["lateFailure", "didNotOccur", "wasDown"];

/** `chosen` are the policies that a comparison has chosen. */
export function judgeResults(
  results: ScenarioResults,
  isChoiceUnreliable = false,
  chosen = results.policies,
): Judgement {
  const { policies, failedRuns = [], omission, placements } = results;
  const parts = policies.flatMap((policy) => {
    const judgement = judgePolicy(results, policy);
    if (!countsForLabel(judgement, policy, chosen)) return [];
    return policies.length === 1 ? judgement : ofCandidate(judgement, policy);
  });
  const whole = combined(parts);

  const hasAllRuns = results.failure === undefined && failedRuns.length === 0;
  const hasUnsearchedObjective = placements?.searches.some(
    ({ missed, hasEndedAtFail }) => missed ?? hasEndedAtFail,
  );
  assert(
    fails(whole) || !hasAllRuns || !hasUnsearchedObjective,
    "the challenge leaves something out only after a FAIL",
  );
  return withReasons(whole, [
    ...(failedRuns.length > 0 ? [RUN_ERROR] : interruptionReasons(omission)),
    ...(isChoiceUnreliable ? [UNRELIABLE_CHOICE] : []),
    ...inputReasons(results.unmodelled),
  ]);
}

export function judgePolicy(results: ScenarioResults, policy: string): Judgement {
  const verdicts = results.objectives.filter((verdict) => verdict.policy === policy);
  return judgeOutcomes(outcomesIn(results, policy), verdicts, requirementsIn(results));
}

/** `verdicts` are those of one objective. It is judged alone, so harm that it does not bound is no reason against it. */
export function judgeObjective(
  results: ScenarioResults,
  verdicts: readonly ObjectiveMeasurement[],
  chosen = results.policies,
): Judgement {
  const requirements = {
    objectives: verdicts.slice(0, 1).map(({ objective }) => objective),
    areAssumed: areObjectivesAssumed(results),
  };
  const hasValue = verdicts.some(({ runs }) => runs > 0);
  const parts = [...Map.groupBy(verdicts, ({ policy }) => policy)].flatMap(([policy, policyVerdicts]) => {
    const concernsObjective = ({ kind, of }: Reason): boolean =>
      QUALIFYING_KINDS.includes(kind) ||
      (!hasValue && NO_TEST.includes(kind)) ||
      (kind === "wasDown" && hasRtoOf(of, policyVerdicts, results));
    const outcomes = outcomesIn(results, policy).map(({ reasons = [], ...outcome }) => ({
      ...outcome,
      reasons: reasons.filter(concernsObjective),
      endedOutages: [],
      calleeOutages: [],
      partHarms: [],
    }));
    const judgement = judgeOutcomes(outcomes, policyVerdicts, requirements);
    return countsForLabel(judgement, policy, chosen) ? judgement : [];
  });
  return combined(parts);
}

/** Judges the verdicts alone, for runs of which nothing else is known. */
export function judgeVerdicts(verdicts: readonly ObjectiveMeasurement[]): Judgement {
  return judgeOutcomes([], verdicts, { objectives: verdicts.map(({ objective }) => objective) });
}

/** Whether there are objectives, and the runs say nothing about any of them. */
export function hasTestedNothing(
  { reasons }: Judgement,
  verdicts: readonly Pick<ObjectiveMeasurement, "runs" | "unharmed" | "failure">[],
): boolean {
  // The absence of harm is a result only if its failure has met a working Service.
  const wasNoTest = (failure: string | undefined): boolean =>
    reasons.some((reason) => NO_TEST.includes(reason.kind) && (failure ?? reason.failure) === reason.failure);
  return (
    verdicts.length > 0 &&
    !verdicts.some(({ runs, unharmed, failure }) => runs > 0 || (unharmed && !wasNoTest(failure)))
  );
}

/** A challenge that was interrupted must not look like one that found nothing. */
export function interruptionReasons(omission: Reason<"unchallenged"> | undefined): Reason[] {
  return omission?.cause === "stopped" ? [omission] : [];
}

/** Returns the reasons that the input gives without any run: what a drill has missed, and what is not simulated. */
export function inputReasons(unmodelled: readonly Problem[] = []): Reason[] {
  const misses: Reason[] = unmodelled.some(({ isMiss }) => isMiss)
    ? [{ kind: "missedInDrill", of: "cluster" }]
    : [];
  return [...misses, ...unmodelledReasons(unmodelled)];
}

/** A plan uses this instead of {@link inputReasons}, because no number of nodes changes what a drill has missed. */
export function unmodelledReasons(unmodelled: readonly Problem[] = []): Reason[] {
  return unmodelled.length === 0 ? [] : [{ kind: "unmodelled", of: "cluster" }];
}

export function requirementsIn(results: ScenarioResults): Requirements {
  const objectives = results.objectives.map(({ objective }) => objective);
  return requirementsOf(objectives, results.trialFacts, areObjectivesAssumed(results));
}

/** Finding the outcomes takes a diagnosis of every run, and a summary asks for them once for each objective. */
const OUTCOME_CACHE = new WeakMap<ScenarioResults, Map<string, PolicyOutcome[]>>();

export function outcomesIn(results: ScenarioResults, policy: string): PolicyOutcome[] {
  const byPolicy = OUTCOME_CACHE.get(results) ?? new Map<string, PolicyOutcome[]>();
  const outcomes = byPolicy.get(policy) ?? findOutcomes(results, policy);
  OUTCOME_CACHE.set(results, byPolicy.set(policy, outcomes));
  return outcomes;
}

function findOutcomes(results: ScenarioResults, policy: string): PolicyOutcome[] {
  const { runs, objectives: verdicts, recovery, separateFailures, placements } = results;
  const { failures = [] } = recovery?.find((table) => table.policy === policy) ?? {};
  // Results that are narrowed to one failure still have the tables of all.
  const withRuns = failures.filter(({ failure }) => failure === (results.failure ?? failure));
  return outcomesOf(
    { ...results.trialFacts, separateFailures, runs, verdicts, placements },
    policy,
    withRuns,
  );
}

/** A policy that was not chosen counts if it fails, or if it has no finished run and so may be the best one. */
function countsForLabel(judgement: Judgement, policy: string, chosen: readonly string[]): boolean {
  return (
    chosen.includes(policy) || fails(judgement) || judgement.reasons.some(({ kind }) => kind === "noRun")
  );
}

/** These can call a met objective into question. judge.ts checks whether a reason is about the objective at hand. */
const QUALIFYING_KINDS: readonly ReasonKind[] = ["simplification", "doubt", "runTooShort", "atRisk"];

/** A failure that prolongs a Service's start has an RTO, although that Service was down before. */
function hasRtoOf(
  service: string,
  verdicts: readonly ObjectiveMeasurement[],
  results: ScenarioResults,
): boolean {
  return verdicts.some(
    ({ objective, of, runs }) =>
      objective.metric === "rto" &&
      runs > 0 &&
      (of === service || results.runs.some(({ backends }) => backends?.[service]?.includes(of))),
  );
}
