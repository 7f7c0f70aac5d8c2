/** Assesses a scenario under its policies. With several, the choice among them is also tried under the other losses. */

import type { CompactRun } from "../../../base/metrics/replication.js";
import type { Version } from "../../../experiments/input/derived-scenario.js";
import type { RunOutcome } from "../../../experiments/runner/runs.js";
import { type LossKind, lossKindsOf } from "../../../outages/loss-kinds.js";
import type { Survival } from "../../../outages/survivals.js";
import { assess } from "../../assess.js";
import type { AssessedScenario, AssessOptions } from "../../assessed-scenario.js";
import { assessUnderOtherLosses, type ChallengeRecord } from "../../challenge/challenge.js";
import { coverageOf } from "../../challenge/scope.js";
import { fails } from "../../judgement/judge.js";
import { judgePolicy } from "../../judgement/judge-scenario.js";
import type { ScenarioResults } from "../../scenario-results.js";
import { type CandidateEvidence, joinedEvidence } from "../candidates.js";
import { type Contenders, choose, chooseFrom } from "../choose.js";
import type { TriedPolicy } from "../loss-trials.js";
import { contendersOf, untriedContenders } from "./policy-challenge.js";
import { choosePolicy } from "./policy-choice.js";

type Policies = AssessedScenario & { readonly outcomes: readonly RunOutcome<CompactRun>[] };

/** Judges the scenario's runs together with some evidence. A shard has too few runs for that. */
type ResultsWith = (evidence: CandidateEvidence | undefined) => ScenarioResults;

export async function assessPolicies(
  subject: Policies,
  resultsWith: ResultsWith | undefined,
  runner: AssessOptions,
): Promise<ChallengeRecord[]> {
  const names = subject.compiled.policies.map(({ name }) => name);
  const assessed = await choose(
    resultsWith ? contendersAmong(names, resultsWith) : () => names,
    async (policy) => (await assess({ ...subject, policy }, "full", runner))?.challenge,
    runner,
  );
  return [...assessed.values()];
}

/** Returns the evidence that counts, from what {@link assessPolicies} has returned in any process. */
export function evidenceOf(
  names: readonly string[],
  stored: readonly ChallengeRecord[],
  resultsWith: ResultsWith,
): { readonly evidence: CandidateEvidence | undefined; readonly isComplete: boolean } {
  const { assessed, isComplete } = chooseFrom(contendersAmong(names, resultsWith), (name) =>
    stored.find(({ policy }) => policy === name),
  );
  return { evidence: joinedPolicies(names, assessed), isComplete };
}

/**
 * A miss of any policy fails a comparison, so each that passes its own runs is assessed. So are the choice and its rivals,
 * because a policy that was searched would look less safe than one that was not.
 */
function contendersAmong(
  names: readonly string[],
  resultsWith: ResultsWith,
): Contenders<string, ChallengeRecord> {
  return (assessed) => {
    if (names.length === 1 || assessed.size === names.length) return names;
    const results = resultsWith(joinedPolicies(names, assessed));
    const passing = names.filter((name) => !fails(judgePolicy(results, name)));
    const choice = choosePolicy(results);
    return [...passing, ...choice.chosen, ...contendersOf(choice, results)];
  };
}

function joinedPolicies(
  names: readonly string[],
  assessed: ReadonlyMap<string, ChallengeRecord>,
): CandidateEvidence | undefined {
  const all = names.flatMap((name) => assessed.get(name) ?? []);
  const whole = joinedEvidence(all);
  return whole && { ...whole, chosenRuns: all.flatMap(({ chosenRuns }) => chosenRuns) };
}

/** A failure that nothing covers decides no choice, wherever it occurs. */
export function lossesToTry(version: Version, survive?: readonly Survival[]): LossKind[] {
  const { model } = version.compiled;
  return lossKindsOf({ ...model, failures: model.failures.filter(coverageOf(version)) }, survive);
}

/** A shard has no `results` that name a winner, so it tries every policy. */
export async function tryContenders(
  subject: Policies,
  kinds: readonly LossKind[],
  results: ScenarioResults | undefined,
  runner: AssessOptions,
): Promise<TriedPolicy[]> {
  const names = subject.compiled.policies.map(({ name }) => name);
  const tried = await choose(
    results ? nextToTry(results) : () => names,
    (policy) => assessUnderOtherLosses({ ...subject, policy }, kinds, runner),
    runner,
  );
  return [...tried.values()];
}

/** Adds the trials that count, from what {@link tryContenders} has returned in any process. */
export function withTrials(results: ScenarioResults, stored: readonly TriedPolicy[]): ScenarioResults {
  const { assessed } = chooseFrom(nextToTry(results), (name) => stored.find(({ policy }) => policy === name));
  return { ...results, tried: [...assessed.values()] };
}

/** One at a time, because each trial can change who the winner's rivals are. */
function nextToTry(results: ScenarioResults): Contenders<string, TriedPolicy> {
  return (tried) => untriedContenders({ ...results, tried: [...tried.values()] }).slice(0, 1);
}
