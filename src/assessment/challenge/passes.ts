/**
 * Samples the placements at one start time, and runs the search of each family of failures over them.
 *
 * Each family gets two passes: the first over the placements of a new cluster, and the second over those after a history,
 * such as an upgrade. The order matters, because the first pass clears most suspects, and because a miss in a new cluster can
 * fail the scenario, while one after a history is only a risk.
 */

import type { OpenedScenario } from "../../experiments/input/open-scenario.js";
import { concurrently } from "../../experiments/runner/concurrency.js";
import { reaches } from "../depth.js";
import type { FailureFamily } from "./failure-families.js";
import { isOnEveryRun } from "./misses.js";
import type { ChallengeOptions } from "./placements.js";
import { screenedSamples } from "./screened-samples.js";
import { FamilySearch, familiesToTry, inTurns, type PlacementTrial, runSearch } from "./search.js";
import { areOwnRunsJudged, type FailureTrials, type TrialUse } from "./trials.js";

export interface PassResults {
  readonly sampleCount: number;
  /** The trials on new clusters precede those after a history. */
  readonly simulated: readonly PlacementTrial[];
  /** The suspects that no trial has had. */
  readonly untried: readonly { readonly of: string; readonly failure: string }[];
}

/** The harm of each family begins at the time of `trials`. `use` says what is read of the runs on new clusters. */
export async function searchInPasses(
  files: OpenedScenario,
  families: readonly FailureFamily[],
  trials: FailureTrials,
  options: ChallengeOptions,
  use: TrialUse,
): Promise<PassResults> {
  // Only a verdict has evaluated all own runs by now. Otherwise the number of samples would depend on the runs of this process.
  const openFamilies =
    options.purpose === "verdict" ? await familiesToTry(families, trials, false) : families;
  if (openFamilies.length === 0) return { sampleCount: 0, simulated: [], untried: [] };

  options.onSampling?.();
  const triesHistories = reaches(options.depth, "full");
  const screened = trials.isUnoptimised
    ? undefined
    : {
        inNewCluster: await familiesToTry(families, trials, false),
        afterHistory: triesHistories ? await familiesToTry(families, trials, true) : [],
      };
  const { own, samples, screening } = await screenedSamples(trials.original, trials, trials.rounds, screened);
  const searches = families.map((family) => new FamilySearch(family, screening));
  const inNewCluster = samples.filter(({ history }) => history === "new");
  const afterHistory = samples.filter(({ history }) => history !== "new");
  if (areOwnRunsJudged(options)) {
    // Under an objective on the mean, a placement that only some runs had can still be a risk.
    for (const search of searches) search.clear(own, !trials.original.objectives.every(isOnEveryRun));
  } else inNewCluster.push(...own);

  const byFamily = await concurrently(searches, trials.pool, async (search) => {
    search.offer(inNewCluster);
    const first = {
      simulated: await runSearch(search, trials, files, false, use),
      untried: search.untried(),
    };
    if (!triesHistories) return [first];
    search.offer(afterHistory);
    // A run after a history is never shown, so only its misses are read.
    return [first, { simulated: await runSearch(search, trials, files, true), untried: search.untried() }];
  });
  const byPass = [0, 1].map((pass) => byFamily.flatMap((passes) => passes[pass] ?? []));
  return {
    sampleCount: samples.length,
    simulated: byPass.flatMap((results) => inTurns(results.map(({ simulated }) => simulated))),
    untried: byPass.flat().flatMap(({ untried }) => untried),
  };
}
