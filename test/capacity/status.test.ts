import { expect, it } from "vitest";
import type { DesignPlan } from "../../src/capacity/designs/plan-designs.js";
import type { CapacityPlan } from "../../src/capacity/plan-capacity.js";
import { decidingMisses } from "../../src/capacity/risks.js";
import { designStatus, isRefuted, planStatus } from "../../src/capacity/status.js";
import { type Partly, partly } from "../hand-made.js";

const SAFE = { inNewCluster: "met", risks: [], untried: [] } as const;
const AT_RISK = { ...SAFE, risks: [{}] };
const REFUTED = { ...AT_RISK, inNewCluster: "missed" } as const;

it.each<[Partly<Extract<CapacityPlan, { kind: "multiPool" }>>, object, string, string?]>([
  [{ placements: SAFE }, {}, "pass", "CONFIRMED"],
  [{}, { isConfirmed: false }, "warn", "NOT SIMULATED"],
  [{}, { hasCaveats: true }, "warn"],
  [{ placements: AT_RISK }, {}, "warn"],
  [{ placements: { ...SAFE, untried: [{}] } }, {}, "warn"],
  [{ report: { doubts: [{}] } }, {}, "warn"],
  [{ report: { byMonth: { doubts: [{}] } } }, {}, "warn"],
  [{ isFeasible: false }, {}, "fail", "NOT ENOUGH"],
  [{ isFeasible: false, placements: REFUTED }, {}, "fail", "NOT CONFIRMED"],
  [{ isFeasible: false, report: { stopped: true } }, {}, "warn", "INTERRUPTED"],
])("a plan with %j and %j has the status %s", (fields, search, status, label = undefined) => {
  const plan = partly<CapacityPlan>({ kind: "multiPool", isFeasible: true, report: {}, ...fields });
  expect(planStatus(plan, { isConfirmed: true, hasCaveats: false, ...search })).toEqual({
    status,
    label,
    challenged: label !== "INTERRUPTED",
  });
});

it.each<[Partly<DesignPlan>, string]>([
  [{}, "pass"],
  [{ doubts: [{}] }, "warn"],
  [{ untested: [{}] }, "warn"],
  [{ placements: AT_RISK }, "warn"],
  [{ placements: REFUTED }, "fail"],
  [{ best: undefined }, "fail"],
])("a plan of designs with %j has the status %s", (fields, status) => {
  expect(designStatus(partly({ best: {}, doubts: [], untested: [], ...fields })).status).toBe(status);
});

it("any risk refutes a plan that must have none", () => {
  expect(
    [{}, { placements: SAFE }, { placements: AT_RISK }].map((plan) => isRefuted(partly(plan), true)),
  ).toEqual([false, false, true]);
});

it("only a new cluster's miss of a bound on every run decides a plan", () => {
  const deciding = [{ of: "cluster" }, { objective: { runsFraction: 1 } }];
  const misses = [...deciding, { objective: { runsFraction: 0.9 } }, { needsHistory: true } as const];
  expect(decidingMisses(partly({ history: "new", misses }))).toEqual(deciding);
  expect(decidingMisses(partly({ history: "upgrade", misses }))).toEqual([]);
});
