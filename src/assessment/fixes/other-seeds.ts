/** Decides whether the trials with other seeds have confirmed a set of changes. */
import type { Reason } from "../judgement/reasons.js";
import { harmNameOf, isMiss } from "./problems.js";
import type { FixTrial } from "./trials.js";

/**
 * Returns the reasons that only the trials with other seeds have, the misses first. `trials` are those of one candidate.
 * A seed also decides which of several failures takes a pod, so a harm that the scenario's own seed has under any failure is
 * not among them.
 */
export function reasonsWithOtherSeeds(trials: readonly FixTrial[]): Reason[] {
  const reasonsOf = (hasOtherSeeds: boolean): Reason[] =>
    trials
      .filter(({ scope }) => (scope.depth === "seeds") === hasOtherSeeds)
      .flatMap(({ found }) => found.problems.flatMap(({ reason }) => reason ?? []));
  const known = reasonsOf(false);
  const isKnown = (reason: Reason): boolean =>
    known.some((other) => other.of === reason.of && harmNameOf(other) === harmNameOf(reason));
  return reasonsOf(true)
    .filter((reason) => !isKnown(reason))
    .sort((a, b) => Number(isMiss(b)) - Number(isMiss(a)));
}
