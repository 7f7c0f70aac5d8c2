/**
 * A chosen run is a run on a placement that the challenge has chosen, and that went worse than the scenario's own runs
 * (worse-runs.ts). It can be the worst run, but is part of no mean or median, because it is no random sample. It has no
 * row in the run tables, and a recording only if it is part of a scenario's own verdict.
 */

import type { CompactRun } from "../../base/metrics/replication.ts";
import type { ScenarioFields } from "../../scenario/schema/scenario.ts";

export interface ChosenRun {
  readonly failure: string;
  readonly run: CompactRun;
  /** The fields with which the scenario repeats the run. */
  readonly fields: ScenarioFields;
  /** Set if the run went no worse than the own runs. It is then no part of the results, and only margins repeat it. */
  readonly isOrdinary?: true | undefined;
}

export function isChosen(run: Partial<Pick<CompactRun, "facts">> | undefined): boolean {
  return run?.facts?.hasChosenPlacement === true;
}

/**
 * Marks the runs as chosen, and numbers them as further rounds after the `plannedCount` runs of each policy. `failures` are
 * those that take turns, and a run's number tells which of them it had. With 3 failures and 6 planned runs, the chosen runs of
 * the second failure get the numbers 7, 10 and so on.
 */
export function numberedRuns(
  chosenRuns: readonly ChosenRun[],
  failures: readonly string[],
  plannedCount: number,
): CompactRun[] {
  const turnCount = Math.max(1, failures.length);
  const firstFreeRound = Math.ceil(plannedCount / turnCount);
  const byPolicyAndFailure = Map.groupBy(chosenRuns, ({ failure, run }) => `${run.policy} ${failure}`);
  return [...byPolicyAndFailure.values()].flatMap((runsOfFailure) =>
    runsOfFailure.map(({ failure, run }, index) => ({
      ...run,
      replication: (firstFreeRound + index) * turnCount + Math.max(0, failures.indexOf(failure)),
      facts: { ...run.facts, hasChosenPlacement: true },
    })),
  );
}
