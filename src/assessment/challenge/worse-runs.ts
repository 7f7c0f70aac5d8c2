/**
 * Selects the trials of a search that are added to the scenario's results as chosen runs.
 *
 * A new cluster could have had any of its sampled placements, so a trial on one is as real as an own run, and can be the worst
 * run. A trial is chosen if it misses an objective, or if one of its measures is clearly worse than in each own run. A trial
 * after a history is never chosen.
 *
 * For example, the own runs have one pod of `web` in centre a, and a trial has both there. Its RTO is minutes longer, so it is
 * chosen even if `web` has no objective.
 */

import type { FailureModel } from "../../cluster/model/failures.ts";
import type { OpenedScenario } from "../../experiments/input/open-scenario.ts";
import { effectsBetween } from "../fixes/effects.ts";
import type { VersionResults } from "../version-results.ts";
import type { OwnRunBaselines } from "./baselines.ts";
import type { ChosenRun } from "./chosen-runs.ts";
import type { PlacementSearch } from "./placements.ts";
import type { PlacementTrial } from "./search.ts";
import type { FailureTrials, TrialResult } from "./trials.ts";
import { witnessFields } from "./witness.ts";

/** The search must have been made for the use `everything`. This step simulates nothing. */
export async function worseRuns(
  { files, byStartTime }: PlacementSearch,
  keepsOrdinaryRuns = false,
): Promise<ChosenRun[]> {
  const chosen: ChosenRun[] = [];
  for (const { simulated, trials } of byStartTime)
    for (const trial of simulated) {
      if (trial.placement.history !== "new") continue;
      const isWorse = await isWorseThanOwnRuns(trial, trial.failure.turn, trials.baselines);
      if (isWorse) chosen.push(chosenRunOf(files, trial, trials));
      else if (keepsOrdinaryRuns) chosen.push({ ...chosenRunOf(files, trial, trials), isOrdinary: true });
    }
  return chosen;
}

export function chosenRunOf(files: OpenedScenario, trial: PlacementTrial, trials: FailureTrials): ChosenRun {
  const tested = trial.results.verdicts.filter(({ untested }) => !untested);
  return {
    failure: trial.failure.turn.name,
    run: trial.run,
    fields: witnessFields(files, trial, trials, tested),
  };
}

export async function isWorseThanOwnRuns(
  { misses, results }: TrialResult,
  turn: FailureModel,
  baselines: OwnRunBaselines,
): Promise<boolean> {
  return misses.length > 0 || isWorseThanEach((await baselines.of(turn)).results, results);
}

/** Whether one measure of a run is clearly worse than in each of `ownRuns`. */
export function isWorseThanEach(ownRuns: readonly VersionResults[], results: VersionResults): boolean {
  const worseEffects = ownRuns
    .flatMap((ownRun) => effectsBetween(ownRun, results).worse)
    .filter(({ failure }) => failure !== null);
  const byMeasure = Map.groupBy(worseEffects, ({ measure, of }) => `${measure} ${of}`);
  return [...byMeasure.values()].some((effects) => effects.length >= ownRuns.length);
}
