/**
 * Evaluates the own runs of a state, before any search for placements in it.
 *
 * For example, the loss of centre a takes 1m 08s as written, and 6m 14s at the peak, against an objective of 3m. That is a risk
 * which needs no particular placement. If the state counts for the verdict, its runs also join the scenario's results.
 */

import { present } from "../../base/assert.js";
import type { ClusterState, StateName } from "../../base/metrics/cluster-state.js";
import { groupedBy } from "../../base/units/lists.js";
import type { FailureModel } from "../../cluster/model/failures.js";
import { concurrently } from "../../experiments/runner/concurrency.js";
import type { StateLoad } from "../../outages/survivor-types.js";
import type { ChosenRun } from "../challenge/chosen-runs.js";
import { fixForMisses } from "../challenge/first-fix.js";
import { isOnEveryRun, measuredMiss, missesIn } from "../challenge/misses.js";
import type { Risk, SubjectMiss } from "../challenge/risks.js";
import { TrialSimulator, withOnlyTurn } from "../challenge/trial-simulator.js";
import { stateFile } from "../challenge/witness.js";
import { isWorseThanEach } from "../challenge/worse-runs.js";
import { challengedFailures } from "../doubts/as-written.js";
import { isSameBound } from "../doubts/counterexamples.js";
import type { ScenarioReading } from "../doubts/scenario-reading.js";
import { withSurvivors } from "../survivors.js";
import type { VersionResults } from "../version-results.js";

export interface StateRuns {
  readonly failure: FailureModel;
  /** One for each round. */
  readonly results: readonly VersionResults[];
  /** What these runs miss, and those of the scenario as written do not. */
  readonly misses: readonly SubjectMiss[];
  readonly isWorse: boolean;
}

export function ownRunsIn(reading: ScenarioReading, written: ScenarioReading): Promise<StateRuns[]> {
  const { excluded = [] } = reading.options;
  return concurrently(challengedFailures(reading), reading.options, async (failure) => {
    const results = await reading.ownResults(failure);
    const writtenResults = await written.ownResults(failure);
    const writtenMisses = certainMisses(writtenResults, failure);
    const misses = certainMisses(results, failure).filter(
      (miss) => !excluded.includes(miss.objective) && !writtenMisses.some((known) => isSameMiss(known, miss)),
    );
    const isWorse = misses.length > 0 || results.every((round) => isWorseThanEach(writtenResults, round));
    return { failure, results, misses, isWorse };
  });
}

/** Returns one risk for each subject that misses something. Its witness lacks the fields of the state. */
export function risksOfOwnRuns(
  reading: ScenarioReading,
  all: readonly StateRuns[],
  state: ClusterState,
): Risk[] {
  const policy = present(reading.version.compiled.policies[0], "a version has a policy").name;
  const found = all.flatMap((runs) => runs.misses.map((miss) => ({ runs, miss })));
  return Array.from(
    groupedBy(found, ({ miss }) => miss.of),
    ([of, ofSubject]) => {
      const { runs, miss } = present(ofSubject[0], "a group is not empty");
      const missing = runs.results.find((results) =>
        missesIn(results, miss.failure).some((other) => isSameMiss(other, miss)),
      );
      const results = present(missing, "a run has the miss");
      return {
        policy,
        of,
        history: "new",
        kind: "anyPlacement",
        count: 0,
        size: 0,
        place: "",
        missed: measuredMiss(miss, results),
        misses: ofSubject.map((entry) => entry.miss),
        witness: { ...reading.witnessOf(runs.failure, miss), file: stateFile(of, state.name) },
        needs: [],
        fix: fixForMisses(reading.files, results, [miss], of),
      };
    },
  );
}

/** Repeats the runs that went worse than those of the written scenario, with all that it takes to show them. */
export async function worseRunsIn(reading: ScenarioReading, all: readonly StateRuns[]): Promise<ChosenRun[]> {
  const { version, options } = reading;
  const simulator = new TrialSimulator(version, 0, options);
  const wanted = all.flatMap(({ failure, results, misses, isWorse }) =>
    isWorse ? results.map((_, round) => ({ failure, round, misses })) : [],
  );
  return concurrently(wanted, options, async ({ failure, round, misses }) => {
    const { run } = await simulator.simulate(withOnlyTurn(version, failure).compiled, "everything", round);
    const { fields } = reading.witnessOf(failure, misses[0] ?? { failure: failure.name, of: "cluster" });
    return { failure: failure.name, run, fields };
  });
}

/** A run that misses an objective without an overload does not show that the load is carried. */
export function loadsIn(all: readonly StateRuns[], state: StateName, isPeak: boolean): StateLoad[] {
  return all.flatMap(({ failure, results, misses }) =>
    results.flatMap(({ whole, model }) => {
      const [table] = withSurvivors(whole, model).recovery ?? [];
      const { survivors, busiest } = table?.failures[0] ?? {};
      if (table === undefined || survivors?.load === undefined) return [];
      const load =
        survivors.load.kind === "carried" && misses.length > 0
          ? ({ kind: "notRecovered" } as const)
          : survivors.load;
      return {
        policy: table.policy,
        failure: failure.name,
        state,
        isPeak,
        load,
        ...(busiest && { busiest }),
      };
    }),
  );
}

export function isSameMiss(a: SubjectMiss, b: SubjectMiss): boolean {
  return a.of === b.of && isSameBound(a.objective, b.objective);
}

/** One run decides an objective on every run. Any other must be missed in each of them. */
function certainMisses(rounds: readonly VersionResults[], { name }: FailureModel): SubjectMiss[] {
  const misses = rounds.flatMap((results) => missesIn(results, name));
  const distinct = misses.filter(
    (miss, index) => misses.findIndex((other) => isSameMiss(other, miss)) === index,
  );
  return distinct.filter(
    (miss) =>
      isOnEveryRun(miss.objective) ||
      misses.filter((other) => isSameMiss(other, miss)).length === rounds.length,
  );
}
