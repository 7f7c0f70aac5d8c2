import { expect, it } from "vitest";
import { goalFor } from "../../../src/assessment/fixes/recommendation.js";
import type { VersionResults } from "../../../src/assessment/version-results.js";
import type { Problem } from "../../../src/base/problem.js";
import { partly } from "../../hand-made.js";
import { inputOf, RTO, runOf } from "../../report/hand-made-runs.js";

it.each([
  ["optimisticSetting", [RTO], "pass"],
  ["optimisticSetting", [], "gain"],
  ["schedulerExtension", [RTO], "gain"],
] as const)("with the warning %s and the objectives %j, the goal is %s", (warning, objectives, goal) => {
  const unmodelled = [partly<Problem>({ severity: "warning", warning })];
  const whole = inputOf([runOf(0, [])], objectives, { unmodelled });
  expect(goalFor(partly<VersionResults>({ whole, model: {} }))).toBe(goal);
});
