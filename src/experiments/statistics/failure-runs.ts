/**
 * Failures with `separateRuns` are alternatives without probabilities, so a mean over their runs describes none of
 * them. These functions divide the runs, and the statistics over them, by failure.
 */

import { failureNameOf, NORMAL_OPERATION } from "../../base/failures/occurrence-names.ts";
import { type InjectedFailure, isOfStep, type Replication } from "../../base/metrics/replication.ts";
import { listText } from "../../base/words.ts";
import type { Model } from "../../cluster/model/model.ts";
import { type SummaryRow, summaryRow } from "./summary.ts";

export interface FailureRuns<Run> {
  readonly failure: string;
  readonly runs: readonly Run[];
}

/** Returns the names of the failures that take turns. */
export function separateFailuresOf({ failures }: Pick<Model, "failures">): string[] {
  return failures.filter(({ separateRuns }) => separateRuns).map(({ name }) => name);
}

/** Returns the name of the turn that injects no failure itself, as a field that is absent if there is none. */
export function emptyTurnOf({ failures }: Pick<Model, "failures">): { readonly emptyTurn?: string } {
  const turn = failures.find(({ isEmptyTurn }) => isEmptyTurn);
  return turn === undefined ? {} : { emptyTurn: turn.name };
}

/** Leaves out the turn in which nothing fails. */
export function failureTurnsOf(separateFailures: readonly string[]): string[] {
  return separateFailures.filter((name) => name !== NORMAL_OPERATION);
}

/** Returns the failure whose turn it is in a run, or undefined if the failures do not take turns. */
export function failureOfRun(replication: number, separateFailures: readonly string[]): string | undefined {
  return separateFailures.length > 1 ? separateFailures[replication % separateFailures.length] : undefined;
}

/**
 * Returns the runs of each failure that has any, in the order of the scenario. Failures that share their runs form one
 * group. If nothing failed, the steps that caused an outage form the group, and without those there is none.
 */
export function runsByFailure<Run extends Pick<Replication, "replication" | "failures" | "unfelt">>(
  runs: readonly Run[],
  separateFailures: readonly string[] = [],
): FailureRuns<Run>[] {
  if (separateFailures.length > 1) {
    const groups = Map.groupBy(runs, ({ replication }) => failureOfRun(replication, separateFailures));
    return failureTurnsOf(separateFailures).flatMap((failure) => {
      const own = groups.get(failure);
      return own === undefined ? [] : [{ failure, runs: own }];
    });
  }
  const injected = injectedIn(runs);
  const names = injected.length > 0 ? injected : namesIn(runs, isOfStep);
  return names.length === 0 ? [] : [{ failure: listText(names, 2), runs }];
}

/** Returns the names of the failures that occurred and found a target, in order of time. */
export function injectedIn(runs: readonly Pick<Replication, "failures" | "unfelt">[]): string[] {
  return namesIn(runs, (one) => one.scope !== "" && !isOfStep(one));
}

function namesIn(
  runs: readonly Pick<Replication, "failures" | "unfelt">[],
  matches: (one: InjectedFailure) => boolean,
): string[] {
  const injected = runs
    .flatMap(({ failures, unfelt = [] }) => [...failures, ...unfelt])
    .filter(matches)
    .sort((a, b) => a.atUs - b.atUs);
  return [...new Set(injected.map(({ failure }) => failureNameOf(failure)))];
}

/** Returns the row's statistics over the runs of each failure that has a value. The row must have kept its `runs`. */
export function rowsByFailure(row: SummaryRow, separateFailures: readonly string[]): Map<string, SummaryRow> {
  const groups = Map.groupBy(row.runs ?? [], ({ replication }) =>
    failureOfRun(replication, separateFailures),
  );
  return new Map(
    separateFailures.flatMap((failure) => {
      const values = groups.get(failure)?.map(({ replication, ...value }) => [replication, value] as const);
      const chosenRuns = row.chosenRuns?.filter(
        ({ replication }) => failureOfRun(replication, separateFailures) === failure,
      );
      if (values === undefined && !chosenRuns?.length) return [];
      return [
        [failure, { ...summaryRow(row.policy, row, new Map(values)), ...(chosenRuns && { chosenRuns }) }],
      ];
    }),
  );
}
