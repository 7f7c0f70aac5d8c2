/** Plans a cluster's capacity, and writes `plan.json`, the report and, for several months, `plan.csv`. */
import { type CapacityPlan, findPlan } from "../../analysis/capacity/plan-capacity.js";
import type { PlanExecution, PlanOptions } from "../../analysis/capacity/plan-options.js";
import { writeFiles } from "../../analysis/input/files.js";
import { omitReasons } from "../../base/metrics/pending-reasons.js";
import { VERSION } from "../../base/version.js";
import { planReport } from "../../report/data/plan.js";
import { monthsCsv } from "../../report/data/plan-months.js";
import { reportFile } from "./report-page.js";

/** Calls {@link findPlan}, and writes the result into the plan's folder. */
export async function planCapacity(
  file: string,
  options: PlanOptions,
  execution: PlanExecution,
): Promise<CapacityPlan> {
  const plan = await findPlan(file, options, execution);
  const { file: page, chunks } = reportFile(planReport(plan));
  writeFiles(plan.folder, [
    { path: "plan.json", text: `${planJson(plan)}\n` },
    { path: page, text: [...chunks].join("") },
    ...(plan.kind === "multiPool" && plan.report.byMonth !== undefined
      ? [{ path: "plan.csv", text: monthsCsv(plan, plan.report.byMonth) }]
      : []),
  ]);
  return plan;
}

/** The content of `plan.json`. */
export function planJson({ report, kubernetesVersion }: CapacityPlan): string {
  return JSON.stringify({ seatrial: VERSION, kubernetesVersion, ...report }, omitReasons, 2);
}
