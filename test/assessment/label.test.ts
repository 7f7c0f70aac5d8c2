import { expect, it } from "vitest";
import { missingChallenge, type PlanReasonKind } from "../../src/assessment/judgement/reasons.ts";
import { fixLabelOf, labelOf, partialFailLabel, planLabelOf } from "../../src/assessment/label.ts";

const DECLINED = missingChallenge({ cause: "declined" });

it("gives a PASS only with the challenge, and keeps the status without it", () => {
  expect(labelOf({ result: "met" }, undefined)).toEqual({ status: "pass", challenged: true });
  expect(labelOf({ result: "met" }, DECLINED)).toEqual({ status: "pass", label: "MET", challenged: false });
  expect(labelOf({ result: "missed" }, DECLINED)).toEqual({ status: "fail", challenged: false });
});

it("confirms a plan only with the challenge", () => {
  const met = { result: "met", reasons: [] } as const;
  expect([planLabelOf(met, true), planLabelOf(met, false)]).toEqual(["CONFIRMED", "MET"]);
});

it.each<[PlanReasonKind[], string | undefined]>([
  [["lateNodes"], undefined],
  [["lateNodes", "unsimulated"], "NOT SIMULATED"],
  [["unsimulated", "blockedDrain"], "DRAIN BLOCKED"],
  [["blockedDrain", "uncountedPods"], "MAY BE TOO SMALL"],
  [["uncountedPods", "infeasible"], "NOT ENOUGH"],
  [["infeasible", "refuted"], "NOT CONFIRMED"],
  [["refuted", "interrupted"], "INTERRUPTED"],
])("derives the released label of a plan from %j", (kinds, label) => {
  const reasons = kinds.map((kind) => ({ kind, of: "cluster" }));
  expect(planLabelOf({ result: "warn", reasons })).toBe(label);
});

it("counts the failing candidates only if some others pass", () => {
  expect([0, 1, 3].map((missing) => partialFailLabel(missing, 3).label)).toEqual([
    undefined,
    "1 OF 3 FAIL",
    undefined,
  ]);
});

it("lets another seed turn only the pass of a fix into a warning", () => {
  const labels = (["met", "missed"] as const).map((result) => labelOf({ result }, DECLINED));
  expect(labels.map((label) => fixLabelOf(label, false))).toEqual(["MET", "FAIL"]);
  expect(labels.map((label) => fixLabelOf(label, true))).toEqual(["WARN", "FAIL"]);
});
