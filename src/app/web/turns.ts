/**
 * Finds the same run before and after a change. Its number can differ, because a change can alter the failures that take turns.
 *
 * For example, a file loses zone a and has an objective for `anyZone`, so its turns are "outage", "zone b lost" and "zone c lost".
 * If the user also powers off zone c, they are "outage and manual-1" and "zone b lost". Run 3 then continues as run 2.
 */

import { isDeepEqual } from "../../base/units/plain-data.ts";
import type { FailureModel } from "../../cluster/model/failures.ts";

export type Turn = Pick<FailureModel, "name"> & Partial<Pick<FailureModel, "isAdded" | "occurrence">>;

/** If no failures take turns, all runs belong to one turn. */
export function turnsOf(failures: readonly FailureModel[]): readonly Turn[] {
  const turns = failures.filter(({ separateRuns }) => separateRuns);
  return turns.length > 0 ? turns : [{ name: "" }];
}

/** Returns the turn among `others` that can be compared with this one of `turns`. */
export function counterpartOf(turn: Turn, turns: readonly Turn[], others: readonly Turn[]): Turn | undefined {
  const namesake = others.find(({ name, isAdded }) => name === turn.name && isAdded === turn.isAdded);
  // An added failure starts with the first failure of the file, so the user's change can move it.
  if (turn.isAdded) return isDeepEqual(namesake?.occurrence, turn.occurrence) ? namesake : undefined;
  // The file's only turn is named after its failures.
  const [listed, othersListed] = [turns.filter(isListed), others.filter(isListed)];
  return listed.length === 1 && othersListed.length === 1 ? othersListed[0] : namesake;
}

/** Returns the run of the other side that has the same round and a comparable turn, if there is such a turn. */
export function pairedRun(run: number, turns: readonly Turn[], others: readonly Turn[]): number | undefined {
  const turn = turns[run % turns.length];
  const other = turn && counterpartOf(turn, turns, others);
  return other && Math.floor(run / turns.length) * others.length + others.indexOf(other);
}

/** Returns the run that shows a change which was made in `run`. A change of the failures acts only in the file's turns, which come first. */
export function continuedRun(
  run: number,
  before: readonly Turn[],
  after: readonly Turn[],
  changesFailures: boolean,
): number {
  const isUnaffected = changesFailures && before[run % before.length]?.isAdded;
  const firstOfRound = Math.floor(run / before.length) * after.length;
  return isUnaffected ? firstOfRound : (pairedRun(run, before, after) ?? firstOfRound);
}

function isListed({ isAdded }: Turn): boolean {
  return !isAdded;
}
