/**
 * Lists the kinds of run that a scenario has, each of which is challenged by itself.
 *
 * Failures with `separateRuns` take turns: run 0 has the first, run 1 the second, and so on, until the next round begins. The
 * other failures are in every run. A "turn" is the failure that stands for one kind of run. If no failure has runs of its
 * own, all runs are alike, and the first failure is their turn.
 */

import { cross, min } from "d3-array";
import { MINUTE, type Micros } from "../../base/units/time.ts";
import { type FailureModel, failuresWith } from "../model/failures.ts";
import type { Model } from "../model/model.ts";

/** An estimate of the time that pods need to return after a repair. A failure within it can add to the harm. */
const RETURN_US = 5 * MINUTE;

/** Returns the turns in the order of the replications. */
export function turnsOf({ failures }: Model): FailureModel[] {
  const separate = failures.filter(({ separateRuns }) => separateRuns);
  return separate.length > 0 ? separate : failures.slice(0, 1);
}

/** A scenario without failures still has one kind of run, whose only outages are those of steps. */
export function turnCountOf(model: Model): number {
  return Math.max(1, turnsOf(model).length);
}

/** Returns when the first failure of a turn's runs begins, or undefined if one of them has random times. */
export function firstFailureUs(turn: FailureModel, model: Model): Micros | undefined {
  const failures = failuresWith(turn, model);
  const haveFixedTimes = failures.every(({ occurrence }) => occurrence.kind === "at");
  return haveFixedTimes ? min(failures.flatMap(fixedTimesUs)) : undefined;
}

/** Returns the failures that are in effect whenever one begins, both without and with those that were just repaired. */
export function overlapping(failures: readonly FailureModel[]): FailureModel[][] {
  const startTimesUs = new Set(failures.flatMap(fixedTimesUs));
  return cross(startTimesUs, [0, RETURN_US], (nowUs, afterRepairUs) =>
    failures.filter((failure) => isInEffect(failure, nowUs, afterRepairUs)),
  );
}

/** A failure without a fixed duration counts as never repaired. */
function isInEffect(failure: FailureModel, nowUs: Micros, afterRepairUs: Micros): boolean {
  const durationUs =
    failure.repairUs?.kind === "constant" ? failure.repairUs.value + afterRepairUs : Infinity;
  return fixedTimesUs(failure).some((startUs) => startUs <= nowUs && nowUs < startUs + durationUs);
}

function fixedTimesUs({ occurrence }: FailureModel): readonly Micros[] {
  return occurrence.kind === "at" ? occurrence.timesUs : [];
}
