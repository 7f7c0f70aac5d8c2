/** Decides which policies of a comparison must be tried under the other losses, and what those say about the winner. */
import { isImprovedByHarm, wholeRunMetric } from "../../../base/metrics/before-failure.js";
import type { ScenarioResults } from "../../scenario-results.js";
import { type Contender, givenWeaknessOf, luckOf, weaknessOf } from "../loss-trials.js";
import { choosePolicy, failuresOf, type PolicyChoice } from "./policy-choice.js";
import { gainOf, lastFault, slowerThanRival } from "./policy-reliability.js";

export function untriedContenders(results: ScenarioResults): string[] {
  return contendersOf(choosePolicy(results), results).filter(
    (name) => !results.tried?.some(({ policy }) => policy === name),
  );
}

/** Chooses a policy, and adds the result of its challenge. */
export function challengedChoice(results: ScenarioResults): PolicyChoice {
  const choice = choosePolicy(results);
  const { tried = [], rankings = [] } = results;
  const contenders = contendersOf(choice, results);
  if (contenders.length === 0 || !(choice.hasFailures || results.tried)) return choice;
  const contender = (policy: string): Contender => ({
    ...(tried.find((one) => one.policy === policy) ?? {
      policy,
      trials: [],
      ...(results.tried && { error: "stopped" }),
    }),
    given: failuresOf(results, policy),
  });
  const [untried] = contenders
    .map(contender)
    .flatMap(({ policy, error }) => (error === undefined ? [] : { policy, error }));
  const gain = gainOf(choice, rankings)?.ranking.metric ?? "";
  const restsOnFailure =
    !isImprovedByHarm({ metric: wholeRunMetric(gain) }) && lastFault(choice) !== "servers";
  // A longer worst RTO is already part of the advice.
  const checks = [
    weaknessOf,
    ...(slowerThanRival(choice) ? [] : [givenWeaknessOf]),
    ...(restsOnFailure ? [luckOf] : []),
  ];
  const rivals = rivalsOf(choice, results).map(contender);
  const [weakness] = choice.chosen
    .map(contender)
    .flatMap((own) => rivals.flatMap((rival) => checks.flatMap((check) => check(own, rival) ?? [])));
  const done = tried.filter(({ trials }) =>
    trials.some(({ isLoss, searched }) => isLoss && searched.length > 0),
  );
  const survivals = [
    ...new Set(
      done.flatMap(({ trials }) => trials.flatMap(({ isLoss, survival }) => (isLoss ? survival : []))),
    ),
  ];
  return {
    ...choice,
    challenge: { survivals, policies: done.map(({ policy }) => policy), weakness, untried },
  };
}

/** These are all policies whose recovery the advice mentions. There is no advice if all tie, or if none passes. */
export function contendersOf(choice: PolicyChoice, results: ScenarioResults): string[] {
  if (!choice.passes || choice.steps.length === 0 || results.failedRuns?.length) return [];
  const fastest = slowerThanRival(choice)?.fastest.policy;
  return [...choice.chosen, ...rivalsOf(choice, results), ...(fastest === undefined ? [] : [fastest])];
}

/** The baseline, and if that is chosen itself, the policy over which it is preferred. */
function rivalsOf(choice: PolicyChoice, { policies, rankings = [] }: ScenarioResults): string[] {
  const [baseline = ""] = policies;
  const runnerUp = choice.chosen.includes(baseline) ? choice.ranked[choice.chosen.length] : undefined;
  return [...new Set([baseline, gainOf(choice, rankings)?.rival.name ?? runnerUp ?? baseline])];
}
