/**
 * Counts the runs that show the fault for which a policy is ruled out, because a reader weighs one bad run of eight
 * differently from eight of eight. Runs on placements that the challenge chose are no random sample, and are not counted.
 */

import { present } from "../../../base/assert.ts";
import { ownRunCounts } from "../../../experiments/runner/objectives.ts";
import {
  isClearlyLower,
  WORST_RTO_RESOLUTION_SECONDS,
} from "../../../experiments/statistics/clearly-better.ts";
import { failureOfRun } from "../../../experiments/statistics/failure-runs.ts";
import { recoveryTimeOf } from "../../../outages/recovery-time.ts";
import { isChosen } from "../../challenge/chosen-runs.ts";
import { brokenRulesIn } from "../../judgement/isolation.ts";
import { isMissed } from "../../judgement/judge.ts";
import { judgePolicy } from "../../judgement/judge-scenario.ts";
import { isJobFailure } from "../../judgement/run-conditions.ts";
import { fails } from "../../label.ts";
import type { ScenarioResults } from "../../scenario-results.ts";
import { otherOutcomes } from "../loss-trials.ts";
import { resultsOfPolicy } from "./planned-results.ts";
import type { PolicyChoice } from "./policy-choice.ts";
import { figuresOf } from "./policy-figures.ts";
import { coveredFailuresOf, recoverySeconds, type SlowestRecovery } from "./policy-harms.ts";
import { worstFailureOf } from "./worst-failures.ts";

export interface FaultRuns {
  /** It is 0 if only a sampled placement has the fault. It is absent under another loss, of which only the worst run is known. */
  readonly count?: number;
  /** The number of runs that could have the fault. */
  readonly runs: number;
  /** If the failures take turns: the failure whose runs are counted. */
  readonly failure?: string;
  /** If the fault is a slow recovery: the slowest recovery among the counted runs. */
  readonly slowest?: SlowestRecovery;
}

type ResultRun = ScenarioResults["runs"][number];

/** Returns undefined if the policy is not ruled out, or if single runs do not show the reason. */
export function faultRunsOf(
  results: ScenarioResults,
  choice: PolicyChoice,
  policy: string,
): FaultRuns | undefined {
  switch (choice.steps.find(({ removed }) => removed.includes(policy))?.merit) {
    case "objectives":
      return missedObjectiveRuns(results, policy);
    case "isolation":
      // The answer names the rules, and counts the runs only to explain a FAIL.
      if (fails(judgePolicy(resultsOfPolicy(results, policy), policy)))
        return missedObjectiveRuns(results, policy);
      return countAmong(ownRunsUnder(results, policy), (run) => brokenRulesIn(run).length > 0);
    case "failedJobs":
      return countAmong(ownRunsUnder(results, policy), ({ conditions = [] }) =>
        conditions.some(isJobFailure),
      );
    case "recovery":
      return slowRecoveryRuns(results, choice, policy);
    default:
      return undefined;
  }
}

/**
 * Counts the misses of the objective that is missed most often. It does so under the failure that the table's means cover, unless
 * none of those runs has a miss.
 */
function missedObjectiveRuns(results: ScenarioResults, policy: string): FaultRuns | undefined {
  const worstFailure = worstFailureOf(resultsOfPolicy(results, policy), policy);
  const byMisses = results.objectives
    .filter((verdict) => verdict.policy === policy && isMissed(verdict) && verdict.missedRuns > 0)
    .map((verdict) => ({ failure: verdict.failure, ...ownRunCounts(verdict) }))
    .sort((a, b) => b.missedRuns - a.missedRuns);
  const counted =
    byMisses.find(({ failure, missedRuns }) => failure === worstFailure && missedRuns > 0) ?? byMisses[0];
  if (counted === undefined) return undefined;
  const { missedRuns, runs, failure } = counted;
  return { count: missedRuns, runs, ...(failure !== undefined && { failure }) };
}

/** Counts the runs that recover as slowly as the policy's worst, or clearly more slowly than the winner's worst. */
function slowRecoveryRuns(
  allResults: ScenarioResults,
  choice: PolicyChoice,
  policy: string,
): FaultRuns | undefined {
  const slowest = figuresOf(policy, choice)?.slowest;
  if (!slowest?.rto) return undefined;
  const results = resultsOfPolicy(allResults, policy);
  const winnerSeconds = recoverySeconds(figuresOf(choice.chosen[0], choice)?.slowest ?? null);
  const isSlow = (recovery: SlowestRecovery): boolean =>
    recoverySeconds(recovery) >= recoverySeconds(slowest) ||
    isClearlyLower(winnerSeconds, recoverySeconds(recovery), WORST_RTO_RESOLUTION_SECONDS);

  // The very slowest run can be one of the challenge, although the scenario's own runs show the fault too.
  const { isOtherLoss: _, isSampled: _isSampled, ...row } = slowest;
  const facts = results.trialFacts;
  const [mostOften] = coveredFailuresOf(results, policy)
    .map(({ failure }): FaultRuns & { readonly count: number } => {
      const runs = ownRunsUnder(results, policy, failure);
      const slow = runs
        .map((run) => ({ ...row, failure, rto: recoveryTimeOf(run, slowest.of, facts) }))
        .filter((recovery) => recovery.rto !== null && isSlow(recovery));
      // The difference of two infinite times is NaN, and they count as equal.
      const [slowestCounted] = slow.sort((a, b) => recoverySeconds(b) - recoverySeconds(a) || 0);
      return {
        count: slow.length,
        runs: runs.length,
        ...((results.separateFailures?.length ?? 0) > 1 && { failure }),
        ...(slowestCounted && { slowest: slowestCounted }),
      };
    })
    .sort((a, b) => b.count - a.count);
  if (mostOften?.slowest) return mostOften;
  if (slowest.isSampled || !slowest.isOtherLoss)
    return { count: 0, runs: ownRunsUnder(results, policy).length };

  const outcomes = otherOutcomes(results.tried?.find((tried) => tried.policy === policy));
  const outcome = outcomes.find(({ failure }) => failure === slowest.failure);
  return { runs: present(outcome, "the loss was tried").runs };
}

function countAmong(runs: readonly ResultRun[], hasFault: (run: ResultRun) => boolean): FaultRuns {
  return { count: runs.filter(hasFault).length, runs: runs.length };
}

/** Without `failure`, it returns the runs of all failures. */
export function ownRunsUnder(results: ScenarioResults, policy: string, failure?: string): ResultRun[] {
  const hasFailure = (run: ResultRun): boolean =>
    failure === undefined || (failureOf(run, results) ?? failure) === failure;
  return results.runs.filter((run) => run.policy === policy && !isChosen(run) && hasFailure(run));
}

/** It is undefined unless the failures take turns. Every run then has all of them. */
function failureOf(
  { replication }: ResultRun,
  { separateFailures = [] }: ScenarioResults,
): string | undefined {
  return failureOfRun(replication, separateFailures);
}
