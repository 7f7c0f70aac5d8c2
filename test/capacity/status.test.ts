import { expect, it } from "vitest";
import { decidingMisses } from "../../src/assessment/challenge/risks.ts";
import { type PlanEnd, planFails } from "../../src/assessment/exit-code.ts";
import type { JudgedResult, ReasonKind } from "../../src/assessment/judgement/reasons.ts";
import type { DesignPlan } from "../../src/capacity/designs/plan-designs.ts";
import type { MultiPoolPlan } from "../../src/capacity/multi-pool-report.ts";
import type { CapacityPlan } from "../../src/capacity/plan-capacity.ts";
import { judgeDesign, judgePlan } from "../../src/capacity/plan-evidence.ts";
import { type Partly, partly } from "../hand-made.ts";

const SAFE = { inNewCluster: "met", risks: [], untried: [] } as const;
const AT_RISK = { ...SAFE, risks: [{}] };
const REFUTED = { ...AT_RISK, inNewCluster: "missed" } as const;

const WARNING = { kind: "dataLoss", of: "statefulset/shop/db" } as const;
const MONTHS = { simulated: [1], months: [], projection: { exceptions: { unmanaged: [] } } };
const POOLS = (["hourly", "none"] as const).map((priced) => ({ group: priced, priced, max: 1 }));

it.each<[Partly<MultiPoolPlan>, JudgedResult, ReasonKind[]]>([
  [{ placements: SAFE }, "met", []],
  [{ report: { decidingAssumptions: ["pods can move"], pools: POOLS } }, "met", []],
  [{ report: { simulated: false } }, "untested", ["unsimulated"]],
  [{ report: { byMonth: { ...MONTHS, simulated: [] } } }, "untested", ["unsimulated"]],
  [{ report: { setAside: [{}] } }, "untested", ["setAside"]],
  [{ placements: AT_RISK }, "warn", ["atRisk"]],
  [{ placements: { ...SAFE, untried: [{}] } }, "warn", ["untriedPlacement"]],
  [{ report: { reasons: [WARNING] } }, "warn", ["dataLoss"]],
  [{ report: { uncounted: ["no sidecars"] } }, "warn", ["uncountedPods"]],
  [{ report: { blockedDrains: ["web"] } }, "warn", ["blockedDrain"]],
  [{ report: { outagesAsToday: [{}] } }, "warn", ["outageAsToday"]],
  [{ report: { autoscaled: [{ today: { source: "minReplicas" } }] } }, "warn", ["minReplicas"]],
  [{ report: { autoscaled: [{ today: { source: "measured" } }] } }, "met", []],
  [{ report: { byMonth: { ...MONTHS, reasons: [WARNING] } } }, "warn", ["dataLoss"]],
  [{ report: { byMonth: { ...MONTHS, months: [{ missing: {} }] } } }, "warn", ["lateNodes"]],
  [{ report: { byMonth: MONTHS, pools: POOLS } }, "warn", ["unpriced"]],
  [{ report: { byMonth: MONTHS, pools: POOLS.slice(1) } }, "met", []],
  [
    { report: { byMonth: { ...MONTHS, projection: { exceptions: { unmanaged: ["shop/job"] } } } } },
    "warn",
    ["unmanagedPods"],
  ],
  [{ isFeasible: false, report: { reasons: [WARNING] } }, "missed", ["infeasible"]],
  [{ isFeasible: false, placements: REFUTED }, "missed", ["refuted", "atRisk"]],
  [{ isFeasible: false, report: { stopped: true } }, "untested", ["interrupted"]],
])("a plan with %j is judged as %s", ({ report, ...fields }, result, kinds) => {
  const usual = { simulated: true, autoscaled: [], pools: [] };
  const plan = { kind: "multiPool", isFeasible: true, report: { ...usual, ...report }, ...fields } as const;
  const judgement = judgePlan(partly<CapacityPlan>(plan));
  expect([judgement.result, judgement.reasons.map(({ kind }) => kind)]).toEqual([result, kinds]);
});

it.each<[Partly<DesignPlan>, JudgedResult]>([
  [{}, "met"],
  [{ reasons: [WARNING] }, "warn"],
  [{ untested: [{}] }, "untested"],
  [{ placements: AT_RISK }, "warn"],
  [{ placements: REFUTED }, "missed"],
  [{ best: undefined }, "missed"],
])("a plan of designs with %j is judged as %s", (fields, result) => {
  expect(judgeDesign(partly({ best: {}, reasons: [], untested: [], ...fields })).result).toBe(result);
});

it("any risk refutes a plan that must have none", () => {
  expect(
    [{}, { placements: SAFE }, { placements: AT_RISK }].map((plan) =>
      planFails({ isFeasible: true, ...partly<Partial<PlanEnd>>(plan) }, true),
    ),
  ).toEqual([false, false, true]);
});

it("only a new cluster's miss of a bound on every run decides a plan", () => {
  const deciding = [{ of: "cluster" }, { objective: { runsFraction: 1 } }];
  const misses = [...deciding, { objective: { runsFraction: 0.9 } }, { needsHistory: true } as const];
  expect(decidingMisses(partly({ history: "new", misses }))).toEqual(deciding);
  expect(decidingMisses(partly({ history: "upgrade", misses }))).toEqual([]);
});
