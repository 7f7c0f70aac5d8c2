/** Judges the results of a scenario: each policy, each objective, and the whole. */

import { assert } from "../../base/assert.js";
import type { Problem } from "../../base/problem.js";
import { unmodelledIn } from "../../base/released-problems.js";
import { groupedBy } from "../../base/units/lists.js";
import type { TrialFacts } from "../../outages/trial-facts.js";
import { areObjectivesAssumed, type ScenarioResults } from "../scenario-results.js";
import {
  combined,
  fails,
  type Judgement,
  type ObjectiveMeasurement,
  ofCandidate,
  type PolicyOutcome,
  withReasons,
} from "./judge.js";
import { judgeOutcomes, outcomesOf } from "./outcomes.js";
import type { Reason } from "./reasons.js";
import { type Requirements, requirementsOf } from "./requirements.js";

/** A miss of any policy counts, but only the doubts about the `chosen` ones do. */
export function judgeResults(
  results: ScenarioResults,
  isChoiceDoubtful = false,
  chosen = results.policies,
): Judgement {
  const { policies, failedRuns = [], omission, placements } = results;
  const parts = policies.map((policy) =>
    policies.length === 1 ? judgePolicy(results, policy) : ofCandidate(judgePolicy(results, policy), policy),
  );
  const whole = combined(
    parts.filter((part, index) => chosen.includes(policies[index] ?? "") || isDecisive(part)),
  );
  const isWhole = results.failure === undefined && failedRuns.length === 0;
  assert(
    fails(whole) || !isWhole || !placements?.searches?.some(({ missed }) => missed),
    "the challenge leaves out only objectives that are missed",
  );
  return withReasons(whole, [
    ...(failedRuns.length > 0 ? [RUN_ERROR] : interruptionReasons(omission)),
    ...(isChoiceDoubtful ? [DOUBTFUL_CHOICE] : []),
    ...inputReasons(unmodelledIn(results)),
  ]);
}

/** A policy without a finished run may be the best one. */
function isDecisive(judgement: Judgement): boolean {
  return fails(judgement) || judgement.reasons.some(({ kind }) => kind === "noRun");
}

export const RUN_ERROR: Reason = { kind: "runError", of: "cluster" };
export const DOUBTFUL_CHOICE: Reason = { kind: "doubtfulChoice", of: "cluster" };

/** A challenge that was interrupted must not look like one that found nothing. */
export function interruptionReasons(omission: Reason<"unchallenged"> | undefined): Reason[] {
  return omission?.cause === "stopped" ? [omission] : [];
}

export function unmodelledReasons(unmodelled: readonly Problem[]): Reason[] {
  return unmodelled.length === 0 ? [] : [{ kind: "unmodelled", of: "cluster" }];
}

/** Adds what a drill has missed. No number of nodes changes that, so it is only a doubt in a plan. */
export function inputReasons(unmodelled: readonly Problem[]): Reason[] {
  const misses: Reason[] = unmodelled.some(({ isMiss }) => isMiss)
    ? [{ kind: "missedInDrill", of: "cluster" }]
    : [];
  return [...misses, ...unmodelledReasons(unmodelled)];
}

export function judgePolicy(results: ScenarioResults, policy: string): Judgement {
  const verdicts = results.objectives.filter((one) => one.policy === policy);
  return judgeOutcomes(outcomesIn(results, policy), verdicts, requirementsIn(results));
}

/** With one of these, the absence of harm proves nothing. */
export const NO_TEST: readonly Reason["kind"][] = ["lateFailure", "didNotOccur", "wasDown"];

/** Judges the verdicts of one objective alone. Of the doubts, only those about its own result count. */
export function judgeObjective(
  results: ScenarioResults,
  verdicts: readonly ObjectiveMeasurement[],
  chosen = results.policies,
): Judgement {
  const objectives = verdicts.slice(0, 1).map(({ objective }) => objective);
  const hasValue = verdicts.some(({ runs }) => runs > 0);
  const parts = Array.from(
    groupedBy(verdicts, ({ policy }) => policy),
    ([policy, own]) => {
      const outcomes = outcomesIn(results, policy).map(({ doubts = [], ...outcome }) => ({
        ...outcome,
        doubts: doubts.filter(
          ({ kind, of }) =>
            kind === "simplification" ||
            kind === "doubt" ||
            kind === "runTooShort" ||
            kind === "atRisk" ||
            (!hasValue && NO_TEST.includes(kind)) ||
            (kind === "wasDown" && hasRtoOf(of, own, results)),
        ),
      }));
      const part = judgeOutcomes(outcomes, own, { objectives, areAssumed: areObjectivesAssumed(results) });
      return chosen.includes(policy) || isDecisive(part) ? [part] : [];
    },
  );
  return combined(parts.flat());
}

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
      results.runs.some(({ backends }) => backends?.[service]?.includes(of)),
  );
}

/** Judges bounds alone, for runs of which nothing else is known. */
export function judgeVerdicts(verdicts: readonly ObjectiveMeasurement[]): Judgement {
  return judgeOutcomes([], verdicts, { objectives: verdicts.map(({ objective }) => objective) });
}

export function requirementsIn(results: ScenarioResults): Requirements {
  const objectives = results.objectives.map(({ objective }) => objective);
  return requirementsOf(objectives, factsOf(results), areObjectivesAssumed(results));
}

/** Finding the doubts takes a diagnosis of every run, and a summary asks for them once for each objective. */
const KNOWN = new WeakMap<ScenarioResults, Map<string, PolicyOutcome[]>>();

export function outcomesIn(results: ScenarioResults, policy: string): PolicyOutcome[] {
  const known = KNOWN.get(results) ?? new Map<string, PolicyOutcome[]>();
  const outcomes = known.get(policy) ?? findOutcomes(results, policy);
  KNOWN.set(results, known.set(policy, outcomes));
  return outcomes;
}

function findOutcomes(results: ScenarioResults, policy: string): PolicyOutcome[] {
  const { runs, objectives: verdicts, recovery, separateFailures, placements } = results;
  const { failures = [] } = recovery?.find((table) => table.policy === policy) ?? {};
  const own = failures.filter(({ failure }) => failure === (results.failure ?? failure));
  return outcomesOf({ ...factsOf(results), separateFailures, runs, verdicts, placements }, policy, own);
}

export function factsOf({ trialFacts, horizonUs, placeholders = [] }: ScenarioResults): TrialFacts {
  return trialFacts ?? { horizonUs, placeholders, hasEtcd: false };
}
