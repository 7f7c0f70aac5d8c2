/**
 * Rounds the expected times for a sheet. People measure whole seconds, but a sheet that is filled in with these times must
 * still add up to the outages of the runs, and fall on the same side of each objective.
 */
import { present } from "../base/assert.ts";
import { MILLISECOND, type Micros, SECOND } from "../base/units/time.ts";
import type { Objective } from "../scenario/objectives.ts";
import { type Expectation, estimateOf, expectedEndUs } from "./expected.ts";
import { objectivesOf } from "./objectives.ts";
import { BEGIN, earlierIds, isAmount, isHarm, type Stage } from "./stages.ts";

/** The times are infinite if the stage has no end. */
export interface PrintedTimes {
  /** The id of the stage from whose end `takesUs` counts. */
  readonly after: string;
  readonly takesUs: Micros;
  readonly endUs: Micros;
}

/** Returns a function from the id of a stage to its times. */
export function printedTimes(
  expectation: Expectation,
  objectives: readonly Objective[],
): (id: string) => PrintedTimes {
  const { stages } = expectation;
  const times = new Map([[BEGIN, { after: BEGIN, takesUs: 0, endUs: 0 }]]);
  const depthOf = (stage: Stage): number => earlierIds(stage, (id) => stages.get(id)).length;
  for (const stage of [...stages.values()].sort((a, b) => depthOf(a) - depthOf(b))) {
    const { id, after } = stage;
    const fromUs = times.get(after)?.endUs ?? whole(expectedEndUs(expectation, after));
    const exactUs = expectedEndUs(expectation, id);
    const { minUs = Infinity, maxUs = Infinity } = estimateOf(expectation, id, after) ?? {};
    const [shortestUs, longestUs] = [Math.floor(minUs / SECOND) * SECOND, Math.ceil(maxUs / SECOND) * SECOND];
    const endUs = isHarm(stage)
      ? harmUs(stage, exactUs, objectivesOf(stage, objectives, expectation))
      : whole(exactUs);
    const takesUs = Math.min(longestUs, Math.max(shortestUs, endUs - fromUs));
    if (endUs === Infinity) times.set(id, { after, takesUs: Infinity, endUs });
    // The run that has this outage need not have waited for the step.
    else if (isHarm(stage) && fromUs + takesUs !== endUs)
      times.set(id, { after: BEGIN, takesUs: endUs, endUs });
    else times.set(id, { after, takesUs, endUs: fromUs + takesUs });
  }
  return (id) => present(times.get(id), "a sheet has only simulated stages");
}

function whole(us: Micros): Micros {
  return Math.round(us / SECOND) * SECOND;
}

function harmUs(stage: Stage, us: Micros, objectives: readonly Objective[]): Micros {
  if (us < SECOND && (isAmount(stage) || stage.after === BEGIN))
    return Math.ceil(us / MILLISECOND) * MILLISECOND;
  const hidesMiss = objectives.some(({ atMost = 0 }) => us > atMost * SECOND && whole(us) <= atMost * SECOND);
  return hidesMiss ? whole(us) + SECOND : whole(us);
}
