/** Challenges the placements of the layouts that decide a comparison. */

import type { Version } from "../../challenges/trials.js";
import type { FollowUpOptions } from "../../experiments/execution/kind.js";
import type { OpenedScenario } from "../../experiments/input/open-scenario.js";
import { rankLayouts, withWorstLosses } from "../../outages/choices/layout-ranking.js";
import type { LayoutsView } from "../../outages/choices/layouts-view.js";
import { withDerivedScenario } from "../../scenario/scenario.js";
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

/** As in the comparison, each failure has `replications` runs of its own, under the first policy. */
export async function challengeLayout(
  opened: OpenedScenario,
  { compiled, objectives }: Version,
  runner: FollowUpOptions,
): Promise<ChallengedScenario> {
  // This module loads the simulator, which the main thread otherwise does not need.
  const { challengeScenario } = await import("./challenge.js");
  const { scenario } = opened.parsed;
  const { model, policies, replications } = compiled;
  const spec = { ...scenario.spec, failures: scenario.spec.failures?.map(inOwnRuns) };
  return challengeScenario(
    {
      ...opened,
      parsed: withDerivedScenario(opened.parsed, { ...scenario, spec }),
      policies: opened.policies.slice(0, 1),
    },
    {
      compiled: {
        ...compiled,
        model: { ...model, failures: model.failures.map(inOwnRuns) },
        policies: policies.slice(0, 1),
        replications: replications * model.failures.length,
      },
      objectives,
    },
    [],
    runner,
  );
}

function inOwnRuns<Failure>(failure: Failure): Failure & { separateRuns: true } {
  return { ...failure, separateRuns: true };
}

/** The best layout comes first. */
export function layoutCandidates(challenges: LayoutChallenges, view: LayoutsView): ChallengedCandidate[] {
  return rankLayouts(view).ranked.flatMap(({ name }) => {
    const challenge = challenges.get(name);
    return challenge ? { ...challenge, name, filePrefix: name } : [];
  });
}
