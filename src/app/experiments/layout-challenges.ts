/** Decides whose placements a comparison of layouts challenges. */

import { rankLayouts, withWorstLosses } from "../../outages/choices/layout-ranking.js";
import type { LayoutsView } from "../../outages/choices/layouts-view.js";
import type { ChallengedCandidate } from "./candidate-challenges.js";
import type { ChallengedScenario } from "./challenge.js";

/** By the name of the layout. */
export type LayoutChallenges = ReadonlyMap<string, ChallengedScenario>;

/**
 * Returns the next layout to challenge. A challenge can cost the winner its place, so `view` must include those that are
 * `done`. With `needsAll`, the result of every layout decides the exit code.
 */
export function nextToChallenge(
  view: LayoutsView,
  done: LayoutChallenges,
  needsAll: boolean,
): string | undefined {
  const { chosen, ranked } = rankLayouts(withWorstLosses(view));
  return (needsAll ? ranked : chosen).find(({ name }) => !done.has(name))?.name;
}

/** The best layout comes first. */
export function layoutCandidates(challenges: LayoutChallenges, view: LayoutsView): ChallengedCandidate[] {
  return rankLayouts(view).ranked.flatMap(({ name }) => {
    const challenge = challenges.get(name);
    return challenge ? { ...challenge, name, filePrefix: name } : [];
  });
}
