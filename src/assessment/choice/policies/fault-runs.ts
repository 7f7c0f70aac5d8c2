/** Counts the runs that speak against a policy, because a reader weighs one bad run of eight differently from eight. */

import { present } from "../../../base/assert.js";
import {
  isClearlyLower,
  WORST_RTO_RESOLUTION_SECONDS,
} from "../../../experiments/statistics/clearly-better.js";
import { failureOfRun } from "../../../experiments/statistics/failure-runs.js";
import { recoveryTimeOf } from "../../../outages/recovery-time.js";
import { isChosen } from "../../challenge/chosen-runs.js";
import { brokenRulesIn } from "../../judgement/isolation.js";
import { isMissed } from "../../judgement/judge.js";
import { factsOf } from "../../judgement/judge-scenario.js";
import { isJobFailure } from "../../judgement/run-conditions.js";
import type { ScenarioResults } from "../../scenario-results.js";
import { otherOutcomes } from "../loss-trials.js";
import { type PolicyChoice, recoverySeconds } from "./policy-choice.js";
import { figuresOf } from "./policy-reliability.js";

export interface FaultRuns {
  /** It is 0 if only a sampled placement has the fault. Under another loss than the scenario's, only the worst run is known. */
  readonly count?: number;
  /** The runs that could have it, without those on sampled placements. */
  readonly runs: number;
}

type ResultRun = ScenarioResults["runs"][number];

/** Returns nothing if the policy is not ruled out, or if a mean rules it out. */
export function faultRunsOf(
  input: ScenarioResults,
  choice: PolicyChoice,
  policy: string,
): FaultRuns | undefined {
  const among = (failure: string | undefined, hasFault: (run: ResultRun) => boolean): FaultRuns => {
    const runs = input.runs.filter((run) => {
      const turn = failureOfRun(run.replication, input.separateFailures ?? []);
      return run.policy === policy && !isChosen(run) && (turn ?? failure) === (failure ?? turn);
    });
    return { count: runs.filter(hasFault).length, runs: runs.length };
  };
  const [missed] = input.objectives
    .filter((one) => one.policy === policy && isMissed(one) && one.missedRuns > 0)
    .sort((a, b) => b.missedRuns - a.missedRuns);
  switch (choice.steps.find(({ removed }) => removed.includes(policy))?.merit) {
    case "objectives":
      return missed && withoutSampled(missed, input);
    case "isolation":
      return among(undefined, (run) => brokenRulesIn(run).length > 0);
    case "failedJobs":
      return among(undefined, ({ conditions = [] }) => conditions.some(isJobFailure));
    case "recovery": {
      const [own, best = null] = [policy, choice.chosen[0]].map((name) => figuresOf(name, choice)?.slowest);
      if (!own?.rto) return undefined;
      if (own.isSampled) return among(undefined, () => false);
      if (own.isOtherLoss) {
        const outcomes = otherOutcomes(input.tried?.find((one) => one.policy === policy));
        return {
          runs: present(
            outcomes.find(({ failure }) => failure === own.failure),
            "the loss was tried",
          ).runs,
        };
      }
      return among(own.failure, (run) => {
        const seconds = recoverySeconds({ ...own, rto: recoveryTimeOf(run, own.of, factsOf(input)) });
        return (
          seconds >= recoverySeconds(own) ||
          isClearlyLower(recoverySeconds(best), seconds, WORST_RTO_RESOLUTION_SECONDS)
        );
      });
    }
    default:
      return undefined;
  }
}

/** The verdict also counts the runs on sampled placements, which the table's number of runs does not. */
function withoutSampled(
  { policy, objective, of, failure, missedRuns, runs }: ScenarioResults["objectives"][number],
  { runs: all, separateFailures = [] }: ScenarioResults,
): FaultRuns {
  const { metric, atLeast = -Infinity, atMost = Infinity } = objective;
  const sampled = all
    .filter(
      (run) =>
        run.policy === policy && isChosen(run) && failureOfRun(run.replication, separateFailures) === failure,
    )
    .flatMap(({ metrics }) => metrics.filter((one) => one.metric === metric && one.of === of));
  const missed = sampled.filter(({ value, censored }) => censored || value < atLeast || value > atMost);
  const own = all.filter(
    (run) =>
      run.policy === policy && !isChosen(run) && failureOfRun(run.replication, separateFailures) === failure,
  );
  return sampled.length === 0
    ? { count: missedRuns, runs }
    : { count: Math.max(0, missedRuns - missed.length), runs: own.length };
}
