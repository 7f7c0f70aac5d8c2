/**
 * Decides what to simulate after the own runs of a scenario with one or more policies.
 *
 * Those runs give a first ranking, which can rest on lucky placements or on the place of the failure. Two loops (choose.ts)
 * test that. Each simulates only the policies that can change the answer, and then ranks all again (policy-choice.ts):
 * 1. {@link assessPolicies} challenges a policy on other placements.
 * 2. {@link tryContenders} moves the scenario's failure to the other centres or nodes.
 *
 * For example, `FirstFit` leads the baseline `default` when zone c is lost, because it has put every pod in zone a. The second
 * loop tries `FirstFit` first, and finds an outage of 365 seconds when zone a is lost. That gives the lead to `default`, which
 * is tried next, and recovers from every loss in 50 seconds. Both contenders have been tried, so the loop ends.
 *
 * Each loop returns plain data, which a shard stores. {@link evidenceOf} and {@link withTrials} repeat the loops on that
 * data, so a merged result equals that of a single process.
 */

import type { CompactRun } from "../../../base/metrics/replication.ts";
import type { Version } from "../../../experiments/input/derived-scenario.ts";
import type { RunOutcome } from "../../../experiments/runner/runs.ts";
import { type LossKind, lossKindsOf } from "../../../outages/loss-kinds.ts";
import type { Survival } from "../../../outages/survivals.ts";
import { assess } from "../../assess.ts";
import type { AssessedScenario, AssessOptions } from "../../assessed-scenario.ts";
import { assessUnderOtherLosses, type ChallengeRecord } from "../../challenge/challenge.ts";
import { coverageOf } from "../../challenge/scope.ts";
import { judgePolicy } from "../../judgement/judge-scenario.ts";
import { fails } from "../../label.ts";
import type { ScenarioResults } from "../../scenario-results.ts";
import { type CandidateEvidence, joinedEvidence } from "../candidates.ts";
import { type Contenders, choose, chooseFrom } from "../choose.ts";
import type { TriedPolicy } from "../loss-trials.ts";
import { contendersOf, untriedContenders } from "./policy-challenge.ts";
import { choosePolicy } from "./policy-choice.ts";

type ScenarioWithRuns = AssessedScenario & { readonly outcomes: readonly RunOutcome<CompactRun>[] };

/** Judges the scenario's own runs together with the evidence so far. */
type ResultsWith = (evidence: CandidateEvidence | undefined) => ScenarioResults;

/** A shard has too few runs to rank the policies. It passes no `resultsWith`, and every policy is assessed. */
export async function assessPolicies(
  subject: ScenarioWithRuns,
  resultsWith: ResultsWith | undefined,
  options: AssessOptions,
): Promise<ChallengeRecord[]> {
  const policies = subject.compiled.policies.map(({ name }) => name);
  const contenders = resultsWith ? policiesToChallenge(policies, resultsWith) : () => policies;
  const challenge = async (policy: string) =>
    (await assess({ ...subject, policy }, "full", options))?.challenge;
  const assessed = await choose(contenders, challenge, options);
  return [...assessed.values()];
}

/** Returns the evidence that counts, from what {@link assessPolicies} has returned in any process. */
export function evidenceOf(
  policies: readonly string[],
  stored: readonly ChallengeRecord[],
  resultsWith: ResultsWith,
): { readonly evidence: CandidateEvidence | undefined; readonly isComplete: boolean } {
  const storedFor = (name: string) => stored.find(({ policy }) => policy === name);
  const { assessed, isComplete } = chooseFrom(policiesToChallenge(policies, resultsWith), storedFor);
  return { evidence: joinedChallenges(policies, assessed), isComplete };
}

/**
 * A miss of any policy fails a comparison, so each that has not failed yet is challenged. So are the winner and its rivals
 * even if they have, because a policy whose placements were searched would look less safe than one whose were not.
 */
function policiesToChallenge(
  policies: readonly string[],
  resultsWith: ResultsWith,
): Contenders<string, ChallengeRecord> {
  return (assessed) => {
    // The ranking cannot change what is challenged in these cases, so it is not computed.
    if (policies.length === 1 || assessed.size === policies.length) return policies;
    const results = resultsWith(joinedChallenges(policies, assessed));
    const passing = policies.filter((policy) => !fails(judgePolicy(results, policy)));
    const choice = choosePolicy(results);
    return [...passing, ...choice.chosen, ...contendersOf(choice, results)];
  };
}

/** The evidence is in the order of the policies, whichever was challenged first. */
function joinedChallenges(
  policies: readonly string[],
  assessed: ReadonlyMap<string, ChallengeRecord>,
): CandidateEvidence | undefined {
  const challenges = policies.flatMap((policy) => assessed.get(policy) ?? []);
  const evidence = joinedEvidence(challenges);
  return evidence && { ...evidence, chosenRuns: challenges.flatMap(({ chosenRuns }) => chosenRuns) };
}

/** A failure that no objective or requirement covers decides no choice, so it is not moved to other places. */
export function lossesToTry(version: Version, survive?: readonly Survival[]): LossKind[] {
  const { model } = version.compiled;
  return lossKindsOf({ ...model, failures: model.failures.filter(coverageOf(version)) }, survive);
}

/** A shard has no `results` that name a winner, so it tries every policy. */
export async function tryContenders(
  subject: ScenarioWithRuns,
  kinds: readonly LossKind[],
  results: ScenarioResults | undefined,
  options: AssessOptions,
): Promise<TriedPolicy[]> {
  const policies = subject.compiled.policies.map(({ name }) => name);
  const contenders = results ? nextPolicyToTry(results) : () => policies;
  const tryLosses = (policy: string) => assessUnderOtherLosses({ ...subject, policy }, kinds, options);
  const tried = await choose(contenders, tryLosses, options);
  return [...tried.values()];
}

/** Adds the trials that count, from what {@link tryContenders} has returned in any process. */
export function withTrials(results: ScenarioResults, stored: readonly TriedPolicy[]): ScenarioResults {
  const storedFor = (name: string) => stored.find(({ policy }) => policy === name);
  const { assessed } = chooseFrom(nextPolicyToTry(results), storedFor);
  return { ...results, tried: [...assessed.values()] };
}

/** The policies are tried one at a time, because each trial can change the winner and its rivals. */
function nextPolicyToTry(results: ScenarioResults): Contenders<string, TriedPolicy> {
  return (tried) => untriedContenders({ ...results, tried: [...tried.values()] }).slice(0, 1);
}
