import { expect, it } from "vitest";
import { goalFor } from "../../../src/assessment/fixes/recommendation.ts";
import type { VersionResults } from "../../../src/assessment/version-results.ts";
import type { Problem } from "../../../src/base/problem.ts";
import { partly } from "../../hand-made.ts";
import { inputOf, RTO, runOf } from "../../report/hand-made-runs.ts";

it.each([
  ["optimisticSetting", [RTO], "pass"],
  ["optimisticSetting", [], "gain"],
  ["schedulerExtension", [RTO], "gain"],
] as const)("with the warning %s and the objectives %j, the goal is %s", (warning, objectives, goal) => {
  const unmodelled = [partly<Problem>({ severity: "warning", warning })];
  const whole = inputOf([runOf(0, [])], objectives, { unmodelled });
  expect(goalFor(partly<VersionResults>({ whole, model: {} }))).toBe(goal);
});
