/** The data of the report of `seatrial plan`. */
import type { CapacityPlan } from "../../capacity/plan-capacity.js";
import type { PlanBlock } from "../plan/questions.js";
import type { AnyChart } from "./chart-types.js";
import { monthsParts } from "./plan-months.js";
import { multiPoolParts } from "./plan-multi-pool.js";
import { singlePoolParts } from "./plan-single-pool.js";
import type { ReportBase } from "./report.js";

export interface PlanReport extends ReportBase {
  readonly kind: "plan";
  readonly charts: readonly AnyChart[];
  readonly blocks: readonly PlanBlock[];
  readonly method: string;
}

export type PlanParts = Pick<PlanReport, "verdict" | "charts" | "blocks">;

export function planReport(plan: CapacityPlan): PlanReport {
  const { verdict, charts, blocks } = partsOf(plan);
  const { name, policy = "default" } = plan.report;
  const method = `Pods were scheduled with policy ${policy}, as in Kubernetes ${plan.kubernetesVersion}.`;
  return {
    kind: "plan",
    name,
    verdict,
    text: blocks.flatMap(({ notes }) => notes.map(({ text }) => text)).filter((text) => text !== ""),
    charts,
    blocks: blocks.filter(({ notes }) => notes.length > 0),
    method,
  };
}

function partsOf(plan: CapacityPlan): PlanParts {
  if (plan.kind === "singlePool") return singlePoolParts(plan);
  return plan.report.byMonth === undefined ? multiPoolParts(plan) : monthsParts(plan, plan.report.byMonth);
}
