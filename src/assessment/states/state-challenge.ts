/** Challenges a scenario in one of its other states, and marks what is found there with that state. */

import type { ClusterState } from "../../base/metrics/cluster-state.ts";
import type { Version } from "../../experiments/input/derived-scenario.ts";
import type { ObjectiveOrRequirements } from "../challenge/baselines.ts";
import { type CertainFail, failingMiss } from "../challenge/certain-fail.ts";
import type { ChosenRun } from "../challenge/chosen-runs.ts";
import { looksForFailFirst } from "../challenge/passes.ts";
import type { Challenge, Risk } from "../challenge/risks.ts";
import type { ScenarioReading } from "../doubts/scenario-reading.ts";
import { challengeWithDoubts } from "../doubts/search.ts";
import { boundsHarm } from "./harm-objectives.ts";
import { withPlacementRisks } from "./joined-findings.ts";
import { readingIn, type StateReading } from "./state-reading.ts";
import { loadsIn, ownRunsIn, risksOfOwnRuns, type StateRuns, worseRunsIn } from "./state-runs.ts";
import { STATES } from "./table.ts";

/** A state whose own runs have been made. */
export interface BegunState extends StateReading {
  readonly state: ClusterState;
  readonly excluded: readonly ObjectiveOrRequirements[];
  readonly ownRuns: readonly StateRuns[];
  /** It is known only if the search {@link looksForFailFirst}. */
  readonly failsInOwnRun: boolean;
}

/** `--each-failure` and a plan ask whether the design survives a failure whenever it comes. */
export function countsForVerdict(
  { name }: ClusterState,
  { files, version, options }: ScenarioReading,
): boolean {
  const isAnyTime = version.compiled.model.onlyFailure?.isStandard ?? files.options.eachFailure === true;
  return STATES[name].isStated && (isAnyTime || options.purpose === "plan");
}

export async function beginState(
  state: ClusterState,
  { written, comparable }: Readonly<Record<"written" | "comparable", ScenarioReading>>,
  excluded: readonly ObjectiveOrRequirements[],
  hasEndedAtFail: boolean,
): Promise<BegunState> {
  let failsInOwnRun = false;
  const canFail = looksForFailFirst(written.options) && countsForVerdict(state, written);
  const onFail = ({ chosen, ...found }: CertainFail): void => {
    failsInOwnRun ||= !found.isOfPlacement;
    const run = chosen && runInState(chosen, { ...inOwnState, state }, written.version, !found.isOfPlacement);
    written.options.onFail?.({ ...found, state, ...(run && { chosen: run }) });
  };
  const inOwnState = await readingIn(state, written, {
    excluded,
    scaledFrom: state.scaledFrom,
    // These runs can be shown, and their response times tell whether the pods are overloaded.
    ownRunUse: "everything",
    // The search goes on after a miss, because the pods of a state can be in any place, and the own runs show only one.
    purpose: written.options.purpose === "plan" ? "plan" : "comparison",
    ...(canFail && { onFail }),
    endsAtFail: hasEndedAtFail,
  });
  const { reading } = inOwnState;
  const ownRuns = await ownRunsIn(reading, written, comparable, (ofFailure) => {
    const found = canFail && failIn(ofFailure, reading);
    if (found) onFail(found);
  });
  return { ...inOwnState, state, excluded, ownRuns, failsInOwnRun };
}

function failIn(ofFailure: StateRuns, reading: ScenarioReading): CertainFail | undefined {
  for (const { miss, results } of ofFailure.misses) {
    const missed = failingMiss(results, [miss]);
    const [chosen] = missed ? worseRunsIn(reading, [{ ...ofFailure, results: [results] }]) : [];
    if (missed && chosen) return { missed, chosen };
  }
  return undefined;
}

export async function challengeIn(
  begun: BegunState,
  written: ScenarioReading,
  { isPeak, hasEndedAtFail }: Readonly<Record<"isPeak" | "hasEndedAtFail", boolean>>,
): Promise<Challenge> {
  const { state, reading, inState, ownRuns } = begun;
  const found = await challengeWithDoubts(reading, hasEndedAtFail);
  const counts = countsForVerdict(state, written);
  const isShown = counts && written.options.purpose !== "plan";
  const ownChosen = isShown ? worseRunsIn(reading, ownRuns) : [];

  const riskState = { ...state, ...(!counts && { isWarningOnly: true as const }) };
  const withState = <Found extends Pick<Risk, "witness">>({ witness, ...finding }: Found) => ({
    ...finding,
    state: riskState,
    witness: { ...witness, fields: inState(witness.fields) },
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
      ...ownChosen.map((run) => runInState(run, begun, written.version, true)),
      ...(isShown ? found.chosenRuns.map((run) => runInState(run, begun, written.version, false)) : []),
    ],
  };
}

function runInState(
  { run, fields, ...chosen }: ChosenRun,
  { state, inState }: Pick<BegunState, "state" | "inState">,
  written: Version,
  isOwnRun: boolean,
): ChosenRun {
  return {
    ...chosen,
    fields: inState(fields),
    run: {
      ...run,
      metrics: run.metrics.filter(({ metric }) => !isSizeBounded(metric, written)),
      facts: { ...run.facts, state: { ...state, ...(isOwnRun && { isOwnRun }) } },
    },
  };
}

function isSizeBounded(metric: string, { objectives }: Version): boolean {
  return objectives.some((objective) => objective.metric === metric && !boundsHarm(objective));
}
