/** Compares and judges drills that were undone. Times are in seconds. */
import { describe, expect, it } from "vitest";
import { compareStages } from "../../src/drill/compare.ts";
import { totalsOf } from "../../src/drill/objectives.ts";
import type { Observation, Stage } from "../../src/drill/stages.ts";
import { comparedUntil, overdueUs, undoOf } from "../../src/drill/undo.ts";
import { DB, SERVICE, seconds } from "../hand-made.ts";
import { expecting, stage } from "./hand-made-stages.ts";

const REPAIR = stage("repair", "", 600);

/** `times` has the measured end of each stage, Infinity if it failed, or undefined if it was not observed. */
function held(
  stages: readonly Stage[],
  times: readonly (number | undefined)[],
  undoTime: number,
  repair = REPAIR,
) {
  const expectation = expecting([...stages, repair]);
  const observations = [...stages, repair].flatMap((one, index): Observation | [] => {
    const time = one === repair ? undoTime : times[index];
    if (time === Infinity) return { ...one, atUs: undefined, openAtUs: time, source: "" };
    return time === undefined ? [] : { ...one, atUs: seconds(time), source: "" };
  });
  const undo = undoOf(expectation, observations);
  return {
    undo,
    results: comparedUntil(undo, compareStages(expectation, observations, stages), expectation)
      .slice(0, stages.length)
      .map(({ result }) => result),
    totals: totalsOf(expectation, observations, [], new Map(), undo),
  };
}

it.each([
  [539, REPAIR, true],
  [540, REPAIR, false],
  [900, REPAIR, false],
  [900, { ...REPAIR, isPlanned: true } as const, true],
])("an undo after %is of %j is early: %s", (time, repair, isEarly) => {
  expect(held([], [], time, repair).undo).toEqual({ atUs: seconds(time), isEarly, isAbort: time < 540 });
});

describe("a drill that was undone after 150s", () => {
  const stages = [
    stage("detection", "", 50),
    stage("eviction", DB, 350, { after: "detection" }),
    stage("step", "back", 620, { after: "repair" }),
  ];

  it.each([
    [
      [50, 160, 170],
      ["agrees", "after the undo", "agrees"],
    ],
    [
      [50, undefined, 250],
      ["agrees", "after the undo", "longer"],
    ],
    [
      [20, 100, undefined],
      ["shorter", "shorter", "not observed"],
    ],
    [
      [155, undefined, 170],
      ["not reached", "after the undo", "agrees"],
    ],
    [
      [undefined, undefined, 170],
      ["not observed", "after the undo", "agrees"],
    ],
  ])("with the times %j is compared up to then, and on the way back: %j", (times, results) => {
    expect(held(stages, times, 150).results).toEqual(results);
  });

  it.each([
    [160, 0, "after the undo", true],
    [160, 60, "longer", true],
    [100, 0, "agrees", false],
  ])("with writes that resume after %is and a loss of %is: %s", (writes, loss, result, isLowerBound) => {
    const { results, totals } = held(
      [stage("writes", DB, 300), stage("dataLoss", DB, 5)],
      [writes, loss],
      150,
    );
    expect([results[1], totals[1]?.isLowerBound]).toEqual([result, isLowerBound]);
  });
});

it.each<[string, boolean, Stage, number, number]>([
  ["ended before an early undo", false, stage("recovery", SERVICE, 300), 100, 150],
  ["outlasted an early undo", true, stage("recovery", SERVICE, 300), 160, 150],
  [
    "ended with the repair, as in the runs",
    true,
    stage("recovery", SERVICE, 630, { needsRepair: true }),
    630,
    600,
  ],
  ["lasted until the repair, unlike in the runs", true, stage("recovery", SERVICE, 300), 630, 600],
  ["took its own time after the repair, as in the runs", false, stage("recovery", SERVICE, 700), 700, 600],
  ["follows the repair", false, stage("outage", SERVICE, 16, { beginsUs: seconds(600) }), 16, 600],
  [
    "was not yet due at an early undo",
    true,
    stage("outage", SERVICE, 16, { beginsUs: seconds(340) }),
    0,
    150,
  ],
  ["did not occur before the nodes were NotReady", true, stage("recovery", SERVICE, 0), 0, 20],
  ["did not occur", false, stage("recovery", SERVICE, 0), 0, 150],
])("an outage that %s is a lower bound: %s", (_, expected, one, time, undoTime) => {
  expect(held([one, stage("detection", "", 50)], [time], undoTime).totals[0]?.isLowerBound).toBe(expected);
});

it.each([
  [916, undefined, [16, true]],
  [40, undefined, [40, false]],
  [916, 20, [20, false]],
])(
  "a late outage that ended at %is and lasted %ss has the total %j",
  (end, length, [time = 0, isLowerBound]) => {
    const late = { beginsUs: seconds(900) };
    const stages = [stage("recovery", SERVICE, 916, late), stage("outage", SERVICE, 16, late)];
    expect(held(stages, [end, length], 900, stage("repair", "", 900)).totals).toMatchObject([
      { us: seconds(Number(time)), isLowerBound },
    ]);
  },
);

it.each([
  [150, 150],
  [600, Infinity],
])("a recovery that had failed at an undo after %is lasted at least %ss", (undoTime, time) => {
  const { totals } = held([stage("recovery", SERVICE, 300)], [Infinity], undoTime, {
    ...REPAIR,
    isPlanned: true,
  });
  expect(totals).toMatchObject([{ us: time * 1e6, isLowerBound: true }]);
});

it.each([
  [undefined, "after the undo", true],
  [140, "agrees", false],
])("with a restore of etcd at %ss and an abort at 150s, no loss %s", (time, result, isLowerBound) => {
  const { results, totals } = held(
    [stage("step", "dr", 300), stage("dataLoss", "etcd/objects", 60)],
    [time, 0],
    150,
  );
  expect([results[1], totals[0]?.isLowerBound]).toEqual([result, isLowerBound]);
});

it("writes that would stop again after an abort are a lower bound", () => {
  const { results, totals } = held([stage("writes", DB, 41, { beginsUs: seconds(360) })], [32], 150);
  expect([results[0], totals[0]?.isLowerBound]).toEqual(["after the undo", true]);
});

it("waits for the longest outage even if it begins as late as in another run", () => {
  const outage = (length: number, begins: number) => [
    stage("outage", SERVICE, length, { beginsUs: seconds(begins) }),
  ];
  expect(overdueUs(expecting(outage(600, 0), outage(60, 600)))).toBe(seconds(1800));
});
