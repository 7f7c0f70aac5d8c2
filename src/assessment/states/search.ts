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
 */

import type { ClusterState } from "../../base/metrics/cluster-state.js";
import type { Version } from "../../experiments/input/derived-scenario.js";
import type { OpenedScenario } from "../../experiments/input/open-scenario.js";
import { REQUIREMENTS } from "../../outages/types.js";
import type { ObjectiveOrRequirements } from "../challenge/baselines.js";
import type { ChosenRun } from "../challenge/chosen-runs.js";
import { ChallengeStopped, unlessStopped } from "../challenge/errors.js";
import type { ChallengeOptions } from "../challenge/placements.js";
import { type Challenge, decidingMisses, type Risk } from "../challenge/risks.js";
import { statesToTry } from "../challenge/scope.js";
import { reaches } from "../depth.js";
import { ScenarioReading } from "../doubts/scenario-reading.js";
import { challengeWithDoubts } from "../doubts/search.js";
import { boundsHarm } from "./harm-objectives.js";
import { joinedChallenges, withPlacementRisks } from "./joined-findings.js";
import { readingIn } from "./state-reading.js";
import { loadsIn, ownRunsIn, risksOfOwnRuns, worseRunsIn } from "./state-runs.js";
import { STATES } from "./table.js";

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
  return unlessStopped(async () => {
    let challenge = await challengeOf(written);
    for (const state of states) {
      const excluded = excludedBy(challenge, written);
      if (requiredOf(version).every((objective) => excluded.includes(objective))) break;
      // The table leaves out a peak that the written scenario or another state has.
      const isPeak = state.name === "peak" || states.every(({ name }) => name !== "peak");
      challenge = joinedChallenges(
        challenge,
        await challengeIn(state, { written, comparable }, excluded, isPeak),
      );
    }
    return challenge;
  });
}

/** `--each-failure` and a plan ask whether the design survives a failure whenever it comes. */
function countsForVerdict({ name }: ClusterState, { files, version, options }: ScenarioReading): boolean {
  const isAnyTime = version.compiled.model.onlyFailure?.isStandard ?? files.options.eachFailure === true;
  return STATES[name].isStated && (isAnyTime || options.purpose === "plan");
}

async function challengeIn(
  state: ClusterState,
  { written, comparable }: Readonly<Record<"written" | "comparable", ScenarioReading>>,
  excluded: readonly ObjectiveOrRequirements[],
  isPeak: boolean,
): Promise<Challenge> {
  const { reading, inState } = await readingIn(state, written, {
    excluded,
    scaledFrom: state.scaledFrom,
    // These runs can be shown, and their response times tell whether the pods are overloaded.
    ownRunUse: "everything",
    // The search goes on after a miss, because the pods of a state can be in any place, and the own runs show only one.
    purpose: written.options.purpose === "plan" ? "plan" : "comparison",
  });
  const ownRuns = await ownRunsIn(reading, written, comparable);
  const found = await challengeOf(reading);
  const counts = countsForVerdict(state, written);
  const isShown = counts && written.options.purpose !== "plan";
  const ownChosen = isShown ? worseRunsIn(reading, ownRuns) : [];

  const riskState = { ...state, ...(!counts && { isWarningOnly: true as const }) };
  const withState = <Found extends Pick<Risk, "witness">>({ witness, ...finding }: Found) => ({
    ...finding,
    state: riskState,
    witness: { ...witness, fields: inState(witness.fields) },
  });
  const runInState = ({ failure, run, fields }: ChosenRun, isOwnRun: boolean): ChosenRun => ({
    failure,
    fields: inState(fields),
    run: {
      ...run,
      metrics: run.metrics.filter(({ metric }) => !isSizeBounded(metric, written.version)),
      facts: { ...run.facts, state: { ...state, ...(isOwnRun && { isOwnRun }) } },
    },
  });
  return {
    ...found,
    states: [state],
    stateLoads: STATES[state.name].isStated ? loadsIn(ownRuns, state.name, isPeak) : [],
    simulations: found.simulations + ownRuns.flatMap(({ results }) => results).length,
    risks: withPlacementRisks(risksOfOwnRuns(reading, ownRuns, state), found.risks).map(withState),
    untried: found.untried.map(({ placement, witness, ...untried }) => ({
      ...untried,
      ...(placement && { placement: { ...placement, state: riskState } }),
      ...(witness && { witness: { ...witness, fields: inState(witness.fields) } }),
    })),
    ...(found.deciding && { deciding: found.deciding.map(withState) }),
    chosenRuns: [
      ...ownChosen.map((run) => runInState(run, true)),
      ...(isShown ? found.chosenRuns.map((run) => runInState(run, false)) : []),
    ],
  };
}

async function challengeOf(reading: ScenarioReading): Promise<Challenge> {
  const challenge = await challengeWithDoubts(reading);
  if (challenge === undefined) throw new ChallengeStopped();
  return challenge;
}

/** What needs no trial in a further state: the bounds on size and cost, and for a verdict whatever has failed already. */
function excludedBy(
  { searches = [], risks }: Challenge,
  { version, options }: ScenarioReading,
): ObjectiveOrRequirements[] {
  const ofSize = version.objectives.filter((objective) => !boundsHarm(objective));
  if (options.purpose !== "verdict") return ofSize;
  const missed = searches.flatMap((search) => search.missed ?? []);
  return [
    ...ofSize,
    ...missed.map((objective) => (objective === REQUIREMENTS ? undefined : objective)),
    ...risks.flatMap(decidingMisses).map(({ objective }) => objective),
  ];
}

function requiredOf({ objectives, compiled }: Version): ObjectiveOrRequirements[] {
  return compiled.model.requirements ? [...objectives, undefined] : [...objectives];
}

function isSizeBounded(metric: string, { objectives }: Version): boolean {
  return objectives.some((objective) => objective.metric === metric && !boundsHarm(objective));
}
