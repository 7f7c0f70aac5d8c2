/**
 * Evaluates the own runs of a state, before any search for placements in it.
 *
 * For example, the loss of centre a takes 1m 08s as written, and 6m 14s at the peak, against an objective of 3m. That is a risk
 * which needs no particular placement. If the state counts for the verdict, its runs also join the scenario's results.
 */

import { present } from "../../base/assert.ts";
import type { ClusterState, StateName } from "../../base/metrics/cluster-state.ts";
import type { FailureModel } from "../../cluster/model/failures.ts";
import { concurrently } from "../../experiments/runner/concurrency.ts";
import type { StateLoad } from "../../outages/survivor-types.ts";
import type { ChosenRun } from "../challenge/chosen-runs.ts";
import { fixForMisses } from "../challenge/first-fix.ts";
import { measuredMiss, missesIn } from "../challenge/misses.ts";
import { type Risk, STATE_HARMS, type SubjectMiss } from "../challenge/risks.ts";
import { stateFile } from "../challenge/witness.ts";
import { isWorseThanEach } from "../challenge/worse-runs.ts";
import { challengedFailures } from "../doubts/as-written.ts";
import { isSameBound } from "../doubts/counterexamples.ts";
import type { ScenarioReading } from "../doubts/scenario-reading.ts";
import { judgeResults } from "../judgement/judge-scenario.ts";
import { withSurvivors } from "../survivors.ts";
import type { VersionResults } from "../version-results.ts";

export interface StateRuns {
  readonly failure: FailureModel;
  /** One for each round. */
  readonly results: readonly VersionResults[];
  /** What these runs miss, and those of the scenario as written do not. Each comes with a run that has it. */
  readonly misses: readonly MissInRun[];
  readonly isWorse: boolean;
}

interface MissInRun {
  readonly miss: SubjectMiss;
  readonly results: VersionResults;
}

/**
 * `comparable` is the written scenario too, but makes its runs as a state does, whichever runs this process has. `onEnded` gets
 * the runs of each failure as they end.
 */
export function ownRunsIn(
  reading: ScenarioReading,
  written: ScenarioReading,
  comparable: ScenarioReading,
  onEnded: (ofFailure: StateRuns) => void,
): Promise<StateRuns[]> {
  const { excluded = [] } = reading.options;
  return concurrently(challengedFailures(reading), reading.options, async (failure) => {
    const results = await reading.ownResults(failure);
    const writtenResults = await written.ownResults(failure);
    const known = missesOfRounds(writtenResults, failure);
    const isNew = ({ miss }: MissInRun): boolean =>
      !excluded.includes(miss.objective) &&
      !known.some((entry) => isSameMiss(entry.miss, miss) && (entry.miss.isInEachRun || !miss.isInEachRun));
    const missed = missesOfRounds(results, failure);
    const misses = (missed.length > 0 ? missed : await newHarms(results, failure, comparable)).filter(isNew);
    const isWorse = misses.length > 0 || results.every((round) => isWorseThanEach(writtenResults, round));
    const ofFailure = { failure, results, misses, isWorse };
    onEnded(ofFailure);
    return ofFailure;
  });
}

/** Returns one risk for each subject that misses something. Its witness lacks the fields of the state. */
export function risksOfOwnRuns(
  reading: ScenarioReading,
  all: readonly StateRuns[],
  state: ClusterState,
): Risk[] {
  const policy = present(reading.version.compiled.policies[0], "a version has a policy").name;
  const found = all.flatMap(({ failure, misses }) => misses.map((entry) => ({ ...entry, failure })));
  // The witness is that of a miss which decides, if there is one.
  const certainFirst = found.toSorted(
    (a, b) => Number(b.miss.isInEachRun ?? false) - Number(a.miss.isInEachRun ?? false),
  );
  return Array.from(
    Map.groupBy(certainFirst, ({ miss }) => miss.of),
    ([of, ofSubject]) => {
      const { failure, miss, results } = present(ofSubject[0], "a group is not empty");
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
        witness: { ...reading.witnessOf(failure, miss), file: stateFile(of, state.name) },
        needs: [],
        fix: fixForMisses(reading.files, results, [miss], of),
      };
    },
  );
}

/** Returns the runs that went worse than those of the written scenario. */
export function worseRunsIn(reading: ScenarioReading, all: readonly StateRuns[]): ChosenRun[] {
  return all.flatMap(({ failure, results, misses, isWorse }) => {
    if (!isWorse) return [];
    const { fields } = reading.witnessOf(failure, misses[0]?.miss ?? {});
    return results.flatMap(({ runs }) => runs.map((run) => ({ failure: failure.name, run, fields })));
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

/** Lists each miss once. */
function missesOfRounds(rounds: readonly VersionResults[], { name }: FailureModel): MissInRun[] {
  const all = rounds.flatMap((results) => missesIn(results, name).map((miss) => ({ miss, results })));
  return all.flatMap((entry) => {
    const same = all.filter(({ miss }) => isSameMiss(miss, entry.miss));
    if (same[0] !== entry) return [];
    return same.length < rounds.length ? entry : { ...entry, miss: { ...entry.miss, isInEachRun: true } };
  });
}

/**
 * Returns the worst harm that only the state has, such as a drain that a budget blocks at the lowest scale. The written scenario
 * would get no PASS with it, although it misses no objective.
 */
async function newHarms(
  rounds: readonly VersionResults[],
  failure: FailureModel,
  comparable: ScenarioReading,
): Promise<MissInRun[]> {
  const found = rounds.flatMap((results) => harmsIn(results, failure));
  if (found.length === 0) return [];
  const known = (await comparable.ownResults(failure)).flatMap((results) => harmsIn(results, failure));
  // Which pod or node has a condition depends on the placement.
  const keyOf = ({ miss: { harm, of } }: MissInRun): string =>
    `${harm?.kind} ${harm?.condition} ${/^(node|pod)\//.test(of) || of}`;
  return found.filter((entry) => !known.map(keyOf).includes(keyOf(entry))).slice(0, 1);
}

function harmsIn(results: VersionResults, { name }: FailureModel): MissInRun[] {
  const objective = results.verdicts.find(({ untested }) => !untested)?.objective;
  return judgeResults(results.whole).reasons.flatMap((reason) => {
    const kind = STATE_HARMS.find((candidate) => candidate === reason.kind);
    if (kind === undefined) return [];
    const harm = { kind, ...("condition" in reason && { condition: reason.condition }) };
    return { results, miss: { failure: name, of: reason.of, ...(objective && { objective }), harm } };
  });
}
