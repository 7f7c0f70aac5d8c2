/** Hand-made stages of a drill. All times are given in seconds. */
import type { ComparedStage } from "../../src/drill/compare.ts";
import { type Expectation, spreadOf } from "../../src/drill/expected.ts";
import { BEGIN, type Stage, type StageKind, stageId } from "../../src/drill/stages.ts";
import type { Exercise } from "../../src/outages/exercises.ts";
import { failureModel, seconds } from "../hand-made.ts";

/** Centre a loses power at 100s. */
export const OUTAGE: Exercise = {
  name: "outage",
  atUs: seconds(100),
  isDrain: false,
  nodes: ["a-web-0", "a-web-1"],
  failure: failureModel("power", [{ kind: "centre", centre: 0 }], { name: "outage" }),
};

/** Work without a failure, which begins at 100s. */
export const PLANNED: Exercise = { name: "move", atUs: seconds(100), isDrain: false, nodes: [] };

/** Without `end`, the stage does not end. */
export function stage(kind: StageKind, of = "", end?: number, fields: Partial<Stage> = {}): Stage {
  const atUs = end === undefined ? undefined : seconds(end);
  return {
    id: stageId(kind, of, fields.index),
    kind,
    of,
    text: `for ${kind}`,
    after: BEGIN,
    index: 0,
    atUs,
    ...fields,
  };
}

/** Each argument has the stages of one run. */
export function expecting(...all: (readonly Stage[])[]): Expectation {
  const runs = all.map((stages) => new Map(stages.map((one) => [one.id, one])));
  return {
    stages: runs[0] ?? new Map(),
    runs,
    affected: new Set(),
    podCounts: new Map(),
    backends: {},
    caches: [],
    losesLeader: false,
    lengthUs: seconds(900),
  };
}

/** A row of a sheet on which the stage took `time`. It agrees only if that is exactly the expected time. */
export function took(one: Stage, time: number, fields: Partial<ComparedStage> = {}): ComparedStage {
  const [measuredUs, expectedAtUs = 0] = [seconds(time), one.atUs];
  const differenceUs = measuredUs - expectedAtUs;
  return {
    stage: one,
    observed: { ...one, atUs: measuredUs, object: "", source: "drill.csv:2" },
    from: one.after,
    expected: spreadOf([expectedAtUs]),
    expectedAtUs,
    measuredUs,
    differenceUs,
    sizeUs: Math.abs(differenceUs),
    result: differenceUs === 0 ? "agrees" : differenceUs > 0 ? "longer" : "shorter",
    ...fields,
  };
}

export function unobserved(one: Stage): ComparedStage {
  const expected = spreadOf(one.atUs === undefined ? [] : [one.atUs]);
  return { stage: one, from: one.after, expected, expectedAtUs: one.atUs, result: "not observed" };
}

export function moment(time: number) {
  return { atUs: seconds(time), source: "events.json" };
}
