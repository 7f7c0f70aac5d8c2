/**
 * Decides whether the policy that has won a comparison is recommended, and on what ground. `report` words the result.
 *
 * Some policy always comes first, but that alone is no reason to adopt it. It is recommended only if it meets the
 * requirements, has a ground (policy-gain.ts), and nothing speaks against relying on that ground.
 *
 * For example, `BestFit` uses 1 node where `default` uses 6, in each of three runs. The advice has the ground `gain`, and
 * recommends `BestFit`. If `BestFit` had left pods Pending in one run, the advice would have a reservation and recommend
 * nothing, and the answer would say "Consider" in place of "Choose".
 */
import type { RankedRow, Ranking } from "../../../base/metrics/ranking.ts";
import type { PendingRisk } from "../../../experiments/statistics/placed-work.ts";
import type { ScenarioResults } from "../../scenario-results.ts";
import type { PolicyWeakness } from "../weakness.ts";
import type { PolicyChoice, PolicyFault } from "./policy-choice.ts";
import { decidingGainOf, type Gain, isConfirmed, lastFault, rowsOf } from "./policy-gain.ts";
import type { RuleTrade } from "./policy-harms.ts";

export type PolicyAdvice =
  /** The policies tie, or the winner had an unfair advantage. */
  | { readonly ground: "none" }
  /** No policy meets the requirements. */
  | { readonly ground: "nearest" }
  | AdviceByFault
  | AdviceByGain;

export interface AdviceByFault {
  readonly ground: "fault";
  /** What ruled out the last rival. */
  readonly fault: Exclude<PolicyFault, "finished">;
  readonly reservations: readonly ChoiceReservation[];
}

export interface AdviceByGain {
  readonly ground: "gain";
  readonly gain: Gain;
  /** The chosen policies whose mean is shown as the same value as that of the best. */
  readonly leaders: readonly string[];
  /** Set if the baseline is no leader, but is not clearly behind either. */
  readonly tiedBaseline: RankedRow | undefined;
  /** Whether the gain is a reason to adopt the leaders, apart from the reservations. */
  readonly favoursLeaders: boolean;
  readonly reservations: readonly ChoiceReservation[];
}

/** Something that speaks against the winner, but does not rule it out. */
export type ChoiceReservation =
  | { readonly kind: "brokenRule"; readonly trade: RuleTrade }
  | { readonly kind: "weakness"; readonly weakness: PolicyWeakness }
  | { readonly kind: "untried"; readonly policy: string; readonly error: string }
  | { readonly kind: "pendingPods"; readonly risk: PendingRisk }
  | { readonly kind: "clairvoyant"; readonly policy: string }
  | { readonly kind: "unconfirmedGain"; readonly gain: Gain };

/** `shownMean` rounds a mean as the reader will see it. Of two policies that look equal, neither is advised over the other. */
export function policyAdviceOf(
  choice: PolicyChoice,
  { rankings = [], lenientPolicies = [] }: Pick<ScenarioResults, "rankings" | "lenientPolicies">,
  shownMean: (row: RankedRow, ranking: Ranking) => string,
): PolicyAdvice {
  // A lenient policy turns off a filter, so other pods fit under it than under its rivals.
  if (lenientPolicies.some(({ policy }) => choice.chosen.includes(policy))) return { ground: "none" };
  if (!choice.passes) return { ground: "nearest" };

  const gain = decidingGainOf(choice, rankings);
  const reservations = reservationsAbout(choice, gain);
  if (gain === undefined) {
    const fault = lastFault(choice);
    return fault === undefined ? { ground: "none" } : { ground: "fault", fault, reservations };
  }

  const { ranking, best } = gain;
  const chosenRows = rowsOf(ranking, choice.chosen);
  const leaders = chosenRows
    .filter((row) => shownMean(row, ranking) === shownMean(best, ranking))
    .map(({ name }) => name);
  const tiedBaseline = chosenRows.find(({ name, isBaseline }) => isBaseline && !leaders.includes(name));
  // A gain over a third policy is no reason to replace the baseline.
  const favoursLeaders = !choice.isFairByDelay && tiedBaseline === undefined;
  return { ground: "gain", gain, leaders, tiedBaseline, favoursLeaders, reservations };
}

/** Returns the policies that the answer says to choose. */
export function recommendedPolicies({ chosen }: PolicyChoice, advice: PolicyAdvice): readonly string[] {
  switch (advice.ground) {
    case "none":
    case "nearest":
      return [];
    case "fault":
      return advice.reservations.length === 0 ? chosen : [];
    case "gain":
      return advice.reservations.length === 0 && advice.favoursLeaders ? advice.leaders : [];
  }
}

export function reservationsAbout(choice: PolicyChoice, gain: Gain | undefined): ChoiceReservation[] {
  const { challenge, risk, clairvoyant, ruleTrade } = choice;
  const reservations: ChoiceReservation[] = [];
  if (ruleTrade) reservations.push({ kind: "brokenRule", trade: ruleTrade });
  if (challenge?.weakness) reservations.push({ kind: "weakness", weakness: challenge.weakness });
  if (challenge?.untried) reservations.push({ kind: "untried", ...challenge.untried });
  if (risk) reservations.push({ kind: "pendingPods", risk });
  if (clairvoyant !== undefined) reservations.push({ kind: "clairvoyant", policy: clairvoyant });
  if (gain && !isConfirmed(gain)) reservations.push({ kind: "unconfirmedGain", gain });
  return reservations;
}
