import { expect, it } from "vitest";
import { labelOf, planLabelOf } from "../../src/assessment/label.js";

const DECLINED = { kind: "declined" } as const;

it("gives a PASS only with the challenge, and keeps the status without it", () => {
  expect(labelOf({ result: "met" }, undefined)).toEqual({ status: "pass", challenged: true });
  expect(labelOf({ result: "met" }, DECLINED)).toEqual({ status: "pass", label: "MET", challenged: false });
  expect(labelOf({ result: "missed" }, DECLINED)).toEqual({ status: "fail", challenged: false });
});

it("confirms a plan only with the challenge", () => {
  expect(planLabelOf({ isInDoubt: false }, undefined)).toMatchObject({ status: "pass", label: "CONFIRMED" });
  expect(planLabelOf({}, DECLINED)).toEqual({ status: "pass", label: "MET", challenged: false });
});

it.each([
  [{ isInDoubt: true }, "warn", undefined],
  [{ isInDoubt: true, isUnsimulated: true }, "warn", "NOT SIMULATED"],
  [{ isUnsimulated: true, hasBlockedDrain: true }, "warn", "DRAIN BLOCKED"],
  [{ hasBlockedDrain: true, hasUncountedPods: true }, "warn", "MAY BE TOO SMALL"],
  [{ hasUncountedPods: true, isInfeasible: true }, "fail", "NOT ENOUGH"],
  [{ isInfeasible: true, isRefuted: true }, "fail", "NOT CONFIRMED"],
  [{ isRefuted: true, isStopped: true }, "warn", "INTERRUPTED"],
])("labels a plan with %j by its weightiest limit", (limits, status, label) => {
  expect(planLabelOf(limits, undefined)).toEqual({ status, label, challenged: true });
});
