/**
 * Judges the own runs of a scenario with one policy while they are still being made, so that a command can show what is known.
 *
 * Nothing here is part of a result. The runs end in any order, and each is judged again with all the others afterwards.
 */

import { present } from "../base/assert.ts";
import type { CompactRun } from "../base/metrics/replication.ts";
import { turnsOf } from "../cluster/horizon/failure-turns.ts";
import type { Version } from "../experiments/input/derived-scenario.ts";
import { heldRun } from "../experiments/runner/runs.ts";
import type { FailureOutcome } from "../outages/types.ts";
import { type CertainFail, failingMiss } from "./challenge/certain-fail.ts";
import { missesIn } from "./challenge/misses.ts";
import { coverageOf } from "./challenge/scope.ts";
import { withOnlyTurn } from "./challenge/trial-simulator.ts";
import { type VersionResults, versionResults } from "./version-results.ts";

export interface RunListener {
  /** Called once for each failure that takes turns with others, when its last run has ended. Its row takes time. */
  onFailureEnded(row: () => FailureOutcome | undefined): void;
  /** Called for the first run that fails the scenario. */
  onFail(found: CertainFail): void;
}

/** Returns the function that gets each run. */
export function watchOwnRuns(version: Version, listener: RunListener): (run: CompactRun) => void {
  const { model, replications } = version.compiled;
  const turns = turnsOf(model);
  const isCovered = coverageOf(version);
  const runsByTurn = turns.map((): CompactRun[] => []);
  // Without a failure, only all runs together show whether an objective has a value.
  let canFail = turns.length > 0 && (version.objectives.length > 0 || model.requirements !== undefined);
  return (run) => {
    if (turns.length === 0) return;
    const index = run.replication % turns.length;
    const [turn, runs] = [
      present(turns[index], "a run has a turn"),
      present(runsByTurn[index], "a turn has runs"),
    ];
    const ofTurn = withOnlyTurn(version, turn);
    let ofRun: VersionResults | undefined;
    // Alone, every failure would count as covered.
    const isUncovered = !isCovered(turn);
    if (canFail && !isUncovered) {
      ofRun = resultsOf(ofTurn, [run]);
      const missed = failingMiss(ofRun, missesIn(ofRun, turn.name));
      canFail = missed === undefined;
      if (missed) listener.onFail({ missed });
    }
    if (turns.length === 1 || runs.push(run) * turns.length !== replications) return;
    const ended = runs.splice(0);
    listener.onFailureEnded(() => {
      const [row] = ((ended.length === 1 && ofRun) || resultsOf(ofTurn, ended)).table.failures;
      return row && isUncovered ? { ...row, result: "none", isUncovered } : row;
    });
  };
}

function resultsOf({ compiled, objectives }: Version, runs: readonly CompactRun[]): VersionResults {
  const outcomes = runs.map((run, replication) =>
    heldRun({ variant: 0, policyIndex: 0, replication }, { ...run, replication }),
  );
  return versionResults(
    { objectives, compiled: { ...compiled, replications: runs.length } },
    outcomes,
    false,
  );
}
