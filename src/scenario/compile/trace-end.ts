/** Implements `spec.endWithTraces`, with which one scenario suits both a short sample and a trace of several months. */
import { DAY, formatDuration, HOUR, MINUTE, type Micros, SECOND } from "../../base/units/time.ts";
import type { ArrivalModel } from "../../cluster/model/workload.ts";
import { mean } from "../../engine/variates.ts";
import type { Problems } from "../../kube/read/problems.ts";
import { checkTimes } from "../checks.ts";
import { durationUs } from "../scalars.ts";
import type { ScenarioSpec } from "../schema/scenario.ts";
import { addProblem, type Place } from "../shape.ts";

/** Returns the scenario's horizon, shortened to the end of its traces if it asks for that. */
export function horizonWithTraces(
  spec: ScenarioSpec,
  traces: readonly ArrivalModel[],
  place: Place,
  problems: Problems,
): Micros {
  const horizonUs = durationUs(spec.horizon);
  if (spec.endWithTraces !== true || traces.length === 0) return horizonUs;
  const endUs = traceEndUs(traces);
  if (!Number.isFinite(endUs)) {
    const message = "this has no effect, because some pods of the traces never finish";
    addProblem(place, ["endWithTraces"], { message, warning: "noEffect" }, problems);
  }
  if (endUs >= horizonUs) return horizonUs;
  checkTimes({ ...spec, horizon: formatDuration(endUs) }, (path, message, details) =>
    addProblem(
      place,
      path,
      { message: `${message} (endWithTraces shortened the horizon)`, ...details },
      problems,
    ),
  );
  return endUs;
}

/**
 * Returns the time at which the last pod would finish if no pod had to wait, rounded up to a whole minute. It is
 * infinite if a pod never finishes.
 */
function traceEndUs(traces: readonly ArrivalModel[]): Micros {
  const endUs = traces.reduce((latest, trace) => Math.max(latest, endOf(trace, Number.POSITIVE_INFINITY)), 0);
  return (Math.floor(endUs / MINUTE) + 1) * MINUTE;
}

/** `endlessUs` is the lifetime with which a pod counts that never finishes. */
function endOf({ process: arrival, classes, order }: ArrivalModel, endlessUs: Micros): Micros {
  if (arrival.kind !== "times") return endlessUs;
  const lifetimesUs = classes.map((one) => (one.durationUs ? mean(one.durationUs) : endlessUs));
  const latest = (timesUs: readonly Micros[]): Micros => timesUs.reduce((a, b) => Math.max(a, b), 0);
  // In a random order, the longest pod can be the last to arrive.
  return order === "sequence"
    ? latest(arrival.atUs.map((atUs, index) => atUs + (lifetimesUs[index] ?? 0)))
    : latest(arrival.atUs) + latest(lifetimesUs);
}

const SERIES_ROWS_MAX = 300;
const INTERVALS_US = [10 * SECOND, MINUTE, 10 * MINUTE, HOUR, 6 * HOUR];

/**
 * If the length of a run depends on its workload, returns the shortest round interval that gives it at most a few
 * hundred rows, or else a day.
 */
export function fittingIntervalUs(
  { endWithTraces, finishJobs }: ScenarioSpec,
  horizonUs: Micros,
  traces: readonly ArrivalModel[],
): Micros | undefined {
  if (endWithTraces !== true && finishJobs !== true) return undefined;
  const endUs = Math.max(horizonUs, ...(finishJobs ? traces.map((trace) => endOf(trace, 0)) : []));
  return INTERVALS_US.find((intervalUs) => endUs / intervalUs <= SERIES_ROWS_MAX) ?? DAY;
}
