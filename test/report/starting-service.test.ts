import { expect, it } from "vitest";
import type { ConditionRow } from "../../src/base/metrics/conditions.js";
import { summaryOf } from "../../src/report/summary/summary.js";
import { seconds } from "../hand-made.js";
import { inputOf, RTO, runOf } from "./hand-made-runs.js";

it.each([
  [0, 50, "pass", 228],
  [0, 72, "warn", undefined],
  [60, 72, "warn", undefined],
])("judges an RTO after a failure at 60 s, with a start from %i s to %i s, as %s", (from, until, status, spareSeconds) => {
  const start: ConditionRow = {
    of: "service/shop/web",
    condition: "notStarted",
    cause: null,
    amount: 1,
    unit: "share",
    fromUs: seconds(from),
    untilUs: seconds(until),
    detail: "",
  };
  const run = runOf(0, [{ name: "web", seconds: 12 }], { conditions: [start] });
  const [objective] = summaryOf(inputOf([run], [RTO])).objectives;
  expect([objective?.status, objective?.spareSeconds]).toEqual([status, spareSeconds]);
});
