/**
 * Measures the harm that occurs under a policy. These are counts and worst cases, because a mean would hide a harm that
 * occurs in only a few runs. A failure that no objective or requirement covers decides no choice, so it is left out.
 */
import { present } from "../../../base/assert.ts";
import type { ConditionRow } from "../../../base/metrics/conditions.ts";
import { sumOf } from "../../../base/units/lists.ts";
import type { Choice } from "../../../experiments/statistics/choice.ts";
import { failureOfRun } from "../../../experiments/statistics/failure-runs.ts";
import type { FailureOutcome, RecoveryRow } from "../../../outages/types.ts";
import { brokenRulesIn } from "../../judgement/isolation.ts";
import { isJobFailure } from "../../judgement/run-conditions.ts";
import type { ScenarioResults } from "../../scenario-results.ts";

/** The recovery of one Service from one failure. */
export interface SlowestRecovery extends RecoveryRow {
  readonly failure: string;
  /** Set if it comes from the trials of other losses, and not from the scenario's own runs. */
  readonly isOtherLoss?: true;
  /** Set if those trials searched for its placement. */
  readonly isSampled?: true;
}

/** Returns the slowest recovery of any Service, under any failure and in any run. It is null without failures or traffic. */
export function slowestRecoveryOf(results: ScenarioResults, policy: string): SlowestRecovery | null {
  const recoveriesIn = ({ failure, rows }: FailureOutcome) => rows.map((row) => ({ ...row, failure }));
  const trials = results.tried?.find((tried) => tried.policy === policy)?.trials ?? [];
  const onOwnPlacements = trials.flatMap(({ others }) => others).flatMap(recoveriesIn);
  // A placement that the search found counts like one that a further replication could have had.
  const onSampledPlacements = trials
    .flatMap(({ searched }) => searched)
    .flatMap(recoveriesIn)
    .map((recovery) => ({ ...recovery, isSampled: true as const }));
  const underOtherLosses = [...onOwnPlacements, ...onSampledPlacements].map((recovery) => ({
    ...recovery,
    isOtherLoss: true as const,
  }));
  const [slowest = null] = [...coveredFailuresOf(results, policy).flatMap(recoveriesIn), ...underOtherLosses]
    .filter(({ rto, wasDown }) => rto !== null || wasDown)
    // The difference of two infinite times is NaN, and they count as equal.
    .sort((a, b) => recoverySeconds(b) - recoverySeconds(a) || 0);
  return slowest;
}

/** It is 0 if there was nothing to recover from, and infinite unless the Service is known to recover. */
export function recoverySeconds(recovery: SlowestRecovery | null): number {
  if (recovery === null) return 0;
  const { rto, wasDown } = recovery;
  return rto?.course === "recovers" && !wasDown ? rto.value : Number.POSITIVE_INFINITY;
}

/** Counts how many more required isolation rules a policy breaks than the one that breaks the fewest. */
export function excessBrokenRuleCount(results: ScenarioResults, policy: string): number {
  const count = brokenRulesOf(results, policy).length;
  if (count === 0) return 0;
  // A policy without finished runs breaks no rule only because it has no results.
  const finished = results.policies.filter((name) => results.runs.some((run) => run.policy === name));
  return count - Math.min(...finished.map((name) => brokenRulesOf(results, name).length));
}

/** Two policies, each of which breaks required isolation rules that the other keeps. */
export interface RuleTrade {
  readonly policy: string;
  readonly rules: readonly string[];
  readonly rival: string;
  readonly rivalRules: readonly string[];
}

/** Only the user knows which rule matters more, so a count of rules cannot settle such a trade. */
export function ruleTradeOf(
  results: ScenarioResults,
  { chosen, ranked }: Choice<string, unknown>,
): RuleTrade | undefined {
  const broken = new Map(ranked.map((name) => [name, brokenRulesOf(results, name)]));
  const brokenOnlyBy = (name: string, other: string): string[] =>
    present(broken.get(name), "every policy is ranked").filter((rule) => !broken.get(other)?.includes(rule));
  return chosen
    .flatMap((policy) =>
      ranked.map((rival) => ({
        policy,
        rules: brokenOnlyBy(policy, rival),
        rival,
        rivalRules: brokenOnlyBy(rival, policy),
      })),
    )
    .find(({ rules, rivalRules }) => rules.length > 0 && rivalRules.length > 0);
}

/** Returns the required isolation rules that any run broke. */
function brokenRulesOf(results: ScenarioResults, policy: string): string[] {
  return [...new Set(coveredRunsOf(results, policy).flatMap(brokenRulesIn))];
}

/** Counts the failed Jobs of all runs. */
export function failedJobCount(results: ScenarioResults, policy: string): number {
  const conditions = coveredRunsOf(results, policy).flatMap((run) => run.conditions ?? []);
  return sumOf(conditions.filter(isJobFailure), ({ amount }) => amount ?? 1);
}

/** Counts the runs in which pods ran out of memory or disk, or kept failing for a reason other than an injected crash. */
export function podProblemRunCount(results: ScenarioResults, policy: string): number {
  return coveredRunsOf(results, policy).filter((run) => run.conditions?.some(isPodProblem)).length;
}

function isPodProblem({ facts: { problem } = {}, untilUs }: ConditionRow): boolean {
  if (problem === undefined) return false;
  const lastsUntilEnd = untilUs === null;
  return problem.shortage !== undefined || (lastsUntilEnd && problem.kind !== "crash");
}

/** Returns the outcomes of the scenario's failures that can decide a choice. */
export function coveredFailuresOf(results: ScenarioResults, policy: string): FailureOutcome[] {
  return failureOutcomesOf(results, policy).filter(({ isUncovered }) => !isUncovered);
}

function coveredRunsOf(results: ScenarioResults, policy: string): ScenarioResults["runs"] {
  const { runs, separateFailures = [] } = results;
  const uncovered = new Set<string | undefined>(
    failureOutcomesOf(results, policy).flatMap(({ failure, isUncovered }) => (isUncovered ? failure : [])),
  );
  return runs.filter(
    (run) => run.policy === policy && !uncovered.has(failureOfRun(run.replication, separateFailures)),
  );
}

function failureOutcomesOf({ recovery = [] }: ScenarioResults, policy: string): readonly FailureOutcome[] {
  return recovery.find((table) => table.policy === policy)?.failures ?? [];
}
