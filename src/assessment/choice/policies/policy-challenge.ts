/**
 * Decides which policies of a comparison must be tried under the other losses, and what those trials say about the winner.
 *
 * The answer says how the winner recovers in comparison with its rivals. That must not depend on which centre or node the
 * scenario happens to fail. To try every policy would take too long, so only those that the answer mentions are tried.
 *
 * For example, of the policies `default`, `BestFit` and `WorstFit`, `BestFit` wins by the nodes in use. It is tried, and so
 * is the baseline `default`. `WorstFit` is tried only if it recovers clearly faster than `BestFit` and fastest of all. If
 * another loss harms `BestFit` clearly more than `default` (weakness.ts), the choice gets that weakness.
 */
import { isImprovedByHarm, wholeRunMetric } from "../../../base/metrics/before-failure.ts";
import type { ScenarioResults } from "../../scenario-results.ts";
import type { TriedPolicy } from "../loss-trials.ts";
import { type Contender, givenWeaknessOf, luckOf, type PolicyWeakness, weaknessOf } from "../weakness.ts";
import { choosePolicy, type PolicyChallenge, type PolicyChoice } from "./policy-choice.ts";
import { gainOf, lastFault } from "./policy-gain.ts";
import { coveredFailuresOf } from "./policy-harms.ts";
import { slowerThanRival } from "./policy-reliability.ts";

/** Chooses a policy, and adds what the other losses have shown about it. This is the choice that a comparison reports. */
export function challengedChoice(results: ScenarioResults): PolicyChoice {
  const choice = choosePolicy(results);
  const contenders = contendersOf(choice, results);
  const hasLosses = choice.hasFailures === true || results.tried !== undefined;
  if (contenders.length === 0 || !hasLosses) return choice;

  const [untried] = contenders
    .map((policy) => withOutcomes(policy, results))
    .flatMap(({ policy, error }) => (error === undefined ? [] : { policy, error }));
  const weakness = firstWeakness(choice, results);
  return { ...choice, challenge: { ...coveredLosses(results.tried ?? []), weakness, untried } };
}

/** Returns the policies whose recovery the answer mentions. There are none if all tie, none passes, or a run had an error. */
export function contendersOf(choice: PolicyChoice, results: ScenarioResults): string[] {
  if (!choice.passes || choice.steps.length === 0 || results.failedRuns?.length) return [];
  const fastest = slowerThanRival(choice)?.fastest.policy;
  return [...choice.chosen, ...rivalsOf(choice, results), ...(fastest === undefined ? [] : [fastest])];
}

export function untriedContenders(results: ScenarioResults): string[] {
  const contenders = contendersOf(choosePolicy(results), results);
  return contenders.filter((name) => !results.tried?.some(({ policy }) => policy === name));
}

/** Returns the baseline, and the policy over which the winner is preferred if that is another. */
function rivalsOf(choice: PolicyChoice, { policies, rankings = [] }: ScenarioResults): string[] {
  const [baseline = ""] = policies;
  const runnerUp = choice.chosen.includes(baseline) ? choice.ranked[choice.chosen.length] : undefined;
  const rival = gainOf(choice, rankings)?.rival.name ?? runnerUp ?? baseline;
  return rival === baseline ? [baseline] : [baseline, rival];
}

function firstWeakness(choice: PolicyChoice, results: ScenarioResults): PolicyWeakness | undefined {
  const checks = [
    weaknessOf,
    // The answer already says so if the winner's slowest recovery is longer than a rival's.
    ...(slowerThanRival(choice) ? [] : [givenWeaknessOf]),
    ...(canWinByLuck(choice, results) ? [luckOf] : []),
  ];
  const winners = choice.chosen.map((policy) => withOutcomes(policy, results));
  const rivals = rivalsOf(choice, results).map((policy) => withOutcomes(policy, results));
  for (const winner of winners) {
    for (const rival of rivals) {
      const [weakness] = checks.flatMap((check) => check(winner, rival) ?? []);
      if (weakness !== undefined) return weakness;
    }
  }
  return undefined;
}

/** The place of the failure cannot decide a metric that is measured before it, or the nodes of a plan. */
function canWinByLuck(choice: PolicyChoice, { rankings = [] }: ScenarioResults): boolean {
  const gainMetric = gainOf(choice, rankings)?.ranking.metric ?? "";
  return !isImprovedByHarm({ metric: wholeRunMetric(gainMetric) }) && lastFault(choice) !== "servers";
}

function withOutcomes(policy: string, results: ScenarioResults): Contender {
  // If there were other losses to try, a contender lacks its trials only because they were interrupted.
  const withoutTrials = { policy, trials: [], ...(results.tried && { error: "stopped" }) };
  const tried = results.tried?.find((candidate) => candidate.policy === policy) ?? withoutTrials;
  return { ...tried, given: coveredFailuresOf(results, policy) };
}

/** A milder failure does not count, because it does not show that a policy survives a loss. */
function coveredLosses(tried: readonly TriedPolicy[]): Pick<PolicyChallenge, "survivals" | "policies"> {
  const withLosses = tried.filter(({ trials }) =>
    trials.some(({ isLoss, searched }) => isLoss && searched.length > 0),
  );
  const lossTrials = withLosses.flatMap(({ trials }) => trials).filter(({ isLoss }) => isLoss);
  return {
    survivals: [...new Set(lossTrials.map(({ survival }) => survival))],
    policies: withLosses.map(({ policy }) => policy),
  };
}
