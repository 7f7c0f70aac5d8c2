import { expect, it } from "vitest";
import type { ConditionRow } from "../../../src/base/metrics/conditions.ts";
import { measurement } from "../../../src/base/metrics/metric-table.ts";
import type { Model } from "../../../src/cluster/model/model.ts";
import { withLossesByFailure } from "../../../src/cluster/results/losses-in-turn.ts";
import { DB, failureRow, partly, seconds } from "../../hand-made.ts";

const lossAt = (at: number, amount: number) =>
  partly<ConditionRow>({ of: DB, condition: "dataLost", amount, fromUs: seconds(at), untilUs: null });

/** The failure `far` begins at 100s, and `a` at 2000s. The store gets 10 writes a second, and its RPO is 5s. */
function partsOf(farEnd: number, writes: number, conditions: ConditionRow[]) {
  const failures = [
    failureRow({ failure: "far", atUs: seconds(100), endedUs: seconds(farEnd) }),
    failureRow({ failure: "a", atUs: seconds(2000), endedUs: null }),
  ];
  const metrics = [measurement("rpo", DB, 5), measurement("writesLost", DB, writes)];
  const model = partly<Model>({ data: [{ of: DB, writesPerSecond: 10 }] });
  return withLossesByFailure({ metrics, failures, conditions }, model).map(({ byFailure }) =>
    byFailure?.map(({ value, sharedWith }) => [value, ...sharedWith].join(" with ")).join(", "),
  );
}

it("gives each loss to the failure during which it occurred", () => {
  expect(partsOf(200, 50, [lossAt(2000, 50)])).toEqual(["0, 5", "0, 50"]);
  expect(partsOf(200, 70, [lossAt(100, 20), lossAt(2000, 50)])).toEqual(["2, 5", "20, 50"]);
});

it("lets failures that overlap share a loss, whose writes count once", () => {
  expect(partsOf(2100, 50, [lossAt(2000, 50)])).toEqual(["5 with a, 5 with far", "50 with a, 0 with far"]);
});

it("divides nothing if a loss has no failure, or no condition", () => {
  expect(partsOf(200, 50, [lossAt(1000, 50)])).toEqual([undefined, undefined]);
  expect(partsOf(200, 70, [lossAt(2000, 50)])).toEqual([undefined, undefined]);
});
