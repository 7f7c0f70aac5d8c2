/** Measures an outage from 100s to 150s in hand-made paired runs, up to 400s. */
import { expect, it } from "vitest";
import { quorumOutage, serviceOutage } from "../../../src/cluster/results/paired-periods.ts";
import {
  conditionRow,
  DB,
  failureRow,
  modelWith,
  partly,
  SERVICE,
  seconds,
  successHistory,
  WEB,
} from "../../hand-made.ts";

it.each<[[number, number][], number, boolean]>([
  [[[170, 0.495]], 70, false],
  [[[170, 0.49]], 300, true],
  [
    [
      [170, 1],
      [179, 0],
      [200, 1],
    ],
    91,
    true,
  ],
  [
    [
      [170, 1],
      [180, 0],
      [200, 1],
    ],
    70,
    false,
  ],
  [
    [
      [110, 1],
      [150, 0],
      [160, 1],
    ],
    20,
    false,
  ],
])(
  "a Service that served half of its requests, and then has the rates %j, is down for %ds",
  (steps, length, needsRepair) => {
    const row = failureRow({ preShare: 0.5 });
    const histories = new Map([[SERVICE, successHistory([0, 0.5], [100, 0], ...steps)]]);
    const failures = [
      { ...row, endedUs: seconds(200), users: [{ stage: "repaired" }] },
      { ...row, endedUs: seconds(105) },
    ] as const;
    const { measure } = serviceOutage(row, row, [SERVICE], modelWith().metrics);
    expect(measure(partly({ histories, failures, endUs: seconds(1000) }), seconds(400))).toEqual({
      lengthUs: seconds(length),
      needsRepair,
      ...(length === 300 && { isOngoing: true }),
    });
  },
);

it.each([
  [DB, 100, 199, 99, false],
  [DB, 149, 200, 100, true],
  [DB, 100, null, 300, true],
  [DB, 100, 900, 300, true],
  [DB, 150, 300, 0, false],
  [WEB, 100, 300, 0, false],
])("a gap of %s from %ds to %s makes the store's outage %ds long", (of, from, until, length, needsRepair) => {
  const run = {
    conditions: [conditionRow(of, "noQuorum", from, until)],
    failures: [{ endedUs: seconds(100) }, { endedUs: seconds(200) }],
  };
  const { measure } = quorumOutage(conditionRow(DB, "noQuorum", 100, 150), seconds(150));
  expect(measure(partly(run), seconds(400))).toEqual({ lengthUs: seconds(length), needsRepair });
});
