/**
 * Takes a timer that a scenario leaves open from its manifests. The scenario has precedence, but gets a warning where it is
 * more optimistic than its manifests.
 */

import { durationText } from "../../base/units/duration-text.ts";
import { formatDuration, type Micros } from "../../base/units/time.ts";
import { addAssumption, KEY } from "../assumptions.ts";
import type { ObjectContext } from "../compile/objects.ts";
import { durationUs } from "../scalars.ts";
import { addProblem } from "../shape.ts";

/** `place` is the location of the mapping that has the timer. */
export type TimerContext = Pick<ObjectContext, "place" | "problems">;

export interface Timer {
  readonly us: Micros;
  /** The setting and its object. */
  readonly source: string;
}

/** The longest of the timers applies. */
export function withTimer<Key extends string, Input extends { [_ in Key]?: string | undefined }>(
  input: Input,
  key: Key,
  timers: readonly Timer[],
  context: TimerContext,
): Input {
  const [timer] = timers.filter(({ us }) => us > 0).sort((a, b) => b.us - a.us);
  if (timer === undefined) return input;
  const [stated, length] = [input[key], durationText(timer.us)];
  if (stated === undefined) {
    addAssumption(context.place, [key], `${key} is ${length}, from ${timer.source}`, context.problems, KEY);
    return { ...input, [key]: formatDuration(timer.us) };
  }
  if (durationUs(stated) < timer.us)
    warnOfOptimism(key, `${key} is simulated as ${stated}, but ${timer.source} makes it ${length}`, context);
  return input;
}

export function warnOfOptimism(key: string, message: string, { place, problems }: TimerContext): void {
  addProblem(place, [key], { message, warning: "optimisticSetting" }, problems);
}
