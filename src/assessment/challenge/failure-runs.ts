/** The search challenges each kind of run that a scenario has: the failure whose turn it is, with those that are in every run. */
import { cross, min } from "d3-array";
import { MINUTE, type Micros } from "../../base/units/time.js";
import type { FailureModel } from "../../cluster/model/failures.js";
import type { Model } from "../../cluster/model/model.js";

/** Returns one failure for each kind of run, in the order of the replications. */
export function turnsOf({ failures }: Model): FailureModel[] {
  const separate = failures.filter(({ separateRuns }) => separateRuns);
  return separate.length > 0 ? separate : failures.slice(0, 1);
}

/** A scenario without failures still has one kind of run, whose only outages are those of steps. */
export function turnCountOf(model: Model): number {
  return Math.max(1, turnsOf(model).length);
}

/** `turn` replaces the model's failure of that name. */
export function failuresWith(turn: FailureModel, { failures }: Model): FailureModel[] {
  return failures.flatMap((one) => (one.name === turn.name ? turn : one.separateRuns ? [] : one));
}

/** Returns when the first failure of the run begins, or undefined if one has random times. */
export function firstFailureUs(turn: FailureModel, model: Model): Micros | undefined {
  const all = failuresWith(turn, model).map(({ occurrence }) => occurrence);
  return all.every((one) => one.kind === "at") ? min(all.flatMap(({ timesUs }) => timesUs)) : undefined;
}

/** An estimate of the time that pods need to return after a repair. A failure within it can add to the harm. */
const RETURN_US = 5 * MINUTE;

/** Returns the failures that are in effect whenever one begins, both without and with those that were just repaired. */
export function overlapping(failures: readonly FailureModel[]): FailureModel[][] {
  const timesOf = ({ occurrence }: FailureModel) => (occurrence.kind === "at" ? occurrence.timesUs : []);
  return cross(new Set(failures.flatMap(timesOf)), [0, RETURN_US], (nowUs, afterUs) =>
    failures.filter((one) => {
      const lastsUs = one.repairUs?.kind === "constant" ? one.repairUs.value + afterUs : Infinity;
      return timesOf(one).some((us) => us <= nowUs && nowUs < us + lastsUs);
    }),
  );
}
