/**
 * Challenges a scenario as it is written, and then in each of its other states (table.ts). Start here to read this folder.
 *
 * A state is an ordinary scenario, so it gets what the written one gets: own runs of each covered failure (state-runs.ts), a
 * search for placements, and the worse readings of its doubts. A miss becomes a risk that names the state, with a witness that
 * starts in it. {@link countsForVerdict} says whether that miss is a FAIL or a WARN.
 *
 * For example, six pods carry 1.6 cores of work at night and 4.8 at noon, and must recover within 3m from the loss of a centre.
 * As written, that takes 1m 08s. In the state `peak`, four pods are left, and it takes 6m 14s.
 * - With `--each-failure`, the runs at the peak join the results, and the answer is a FAIL.
 * - If the file lists the loss at 5m, the user has asked about the night. The answer is a WARN with the risk.
 *
 * Only the new clusters of the written scenario and of the states that count can give a FAIL. If the caller wants to know of one
 * early, they are all tried before any history or doubt. That order changes no result, unless `endsAtFail` leaves out the rest.
 */

import type { ClusterState } from "../../base/metrics/cluster-state.ts";
import type { Version } from "../../experiments/input/derived-scenario.ts";
import type { OpenedScenario } from "../../experiments/input/open-scenario.ts";
import { REQUIREMENTS } from "../../outages/types.ts";
import type { ObjectiveOrRequirements } from "../challenge/baselines.ts";
import { unlessStopped } from "../challenge/errors.ts";
import { looksForFailFirst } from "../challenge/passes.ts";
import type { ChallengeOptions } from "../challenge/placements.ts";
import { type Challenge, decidingMisses } from "../challenge/risks.ts";
import { statesToTry } from "../challenge/scope.ts";
import { reaches } from "../depth.ts";
import { ScenarioReading } from "../doubts/scenario-reading.ts";
import { challengeWithDoubts } from "../doubts/search.ts";
import { boundsHarm } from "./harm-objectives.ts";
import { joinedChallenges } from "./joined-findings.ts";
import { type BegunState, beginState, challengeIn, countsForVerdict } from "./state-challenge.ts";

/** `version` is `files`, compiled with one policy. Returns undefined if it was interrupted. */
export function challengeInAllStates(
  files: OpenedScenario,
  version: Version,
  options: ChallengeOptions,
): Promise<Challenge | undefined> {
  const written = new ScenarioReading(files, version, options);
  // The depth `placements` looks only for what can fail the scenario.
  const states = statesToTry(files.parsed.scenario.spec, version).filter(
    (state) => reaches(options.depth, "doubts") || countsForVerdict(state, written),
  );
  const { known: _known, ...withoutRuns } = options;
  const comparable = new ScenarioReading(files, version, { ...withoutRuns, ownRunUse: "everything" });
  const begun = new Map<ClusterState, BegunState>();
  const begin = async (
    state: ClusterState,
    excluded: readonly ObjectiveOrRequirements[],
    hasEndedAtFail = false,
  ) => {
    const known = begun.get(state);
    // An objective that an earlier state has missed on the mean is excluded only once that state has its risks.
    const isValid = known !== undefined && isSameSet(known.excluded, excluded);
    const current = isValid
      ? known
      : await beginState(state, { written, comparable }, excluded, hasEndedAtFail);
    begun.set(state, current);
    return current;
  };
  const failsInNewCluster = async (): Promise<boolean> => {
    if (await written.failsInNewCluster()) return true;
    const excluded = boundsOnSize(version);
    if (leavesNothing(excluded, version)) return false;
    for (const state of states.filter((candidate) => countsForVerdict(candidate, written))) {
      const { failsInOwnRun, reading } = await begin(state, excluded);
      if (failsInOwnRun || (await reading.failsInNewCluster())) return true;
    }
    return false;
  };

  return unlessStopped(async () => {
    const hasFailed = looksForFailFirst(options) && (await failsInNewCluster());
    const hasEndedAtFail = hasFailed && options.endsAtFail === true;
    if (hasEndedAtFail) options.progress?.dropPasses();
    let challenge = await challengeWithDoubts(written, hasEndedAtFail);
    for (const state of states) {
      const excluded = excludedBy(challenge, written);
      if (leavesNothing(excluded, version)) break;
      // The table leaves out a peak that the written scenario or another state has.
      const isPeak = state.name === "peak" || states.every(({ name }) => name !== "peak");
      const current = await begin(state, excluded, hasEndedAtFail);
      const found = await challengeIn(current, written, { isPeak, hasEndedAtFail });
      challenge = joinedChallenges(challenge, found);
    }
    return challenge;
  });
}

/** What needs no trial in a further state: the bounds on size and cost, and for a verdict whatever has failed already. */
function excludedBy(
  { searches, risks }: Challenge,
  { version, options }: ScenarioReading,
): ObjectiveOrRequirements[] {
  const ofSize = boundsOnSize(version);
  if (options.purpose !== "verdict") return ofSize;
  const missed = searches.flatMap((search) => search.missed ?? []);
  return [
    ...ofSize,
    ...missed.map((objective) => (objective === REQUIREMENTS ? undefined : objective)),
    ...risks.flatMap(decidingMisses).map(({ objective }) => objective),
  ];
}

function boundsOnSize({ objectives }: Version): ObjectiveOrRequirements[] {
  return objectives.filter((objective) => !boundsHarm(objective));
}

function leavesNothing(
  excluded: readonly ObjectiveOrRequirements[],
  { objectives, compiled }: Version,
): boolean {
  const required = compiled.model.requirements ? [...objectives, undefined] : objectives;
  return required.every((objective) => excluded.includes(objective));
}

function isSameSet<Item>(a: readonly Item[], b: readonly Item[]): boolean {
  return a.every((item) => b.includes(item)) && b.every((item) => a.includes(item));
}
