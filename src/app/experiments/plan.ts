/** Plans a cluster's capacity, and writes `plan.json`, the report and, for several months, `plan.csv`. */

import { omitReasons } from "../../base/metrics/pending-reasons.js";
import { VERSION } from "../../base/version.js";
import { type CapacityPlan, findPlan } from "../../capacity/plan-capacity.js";
import { PLAN_FILES } from "../../capacity/plan-folder.js";
import type { PlanExecution, PlanOptions } from "../../capacity/plan-options.js";
import type { ResultsFolder } from "../../experiments/results/results-folder.js";
import { unlessSystemError } from "../../experiments/results/system-errors.js";
import { planReport } from "../../report/data/plan.js";
import { monthsCsv } from "../../report/data/plan-months.js";
import { reportFile } from "./report-page.js";

/** Calls {@link findPlan}, and writes the result into the plan's folder. */
export function planCapacity(
  file: string,
  options: PlanOptions,
  execution: PlanExecution,
): Promise<CapacityPlan> {
  return findPlan(file, options, execution, writePlan);
}

function writePlan(plan: CapacityPlan, folder: ResultsFolder): void {
  const months = plan.kind === "multiPool" && plan.report.byMonth && monthsCsv(plan, plan.report.byMonth);
  folder.writeTexts([
    { path: PLAN_FILES.json, text: `${planJson(plan)}\n` },
    { path: PLAN_FILES.report, text: [...reportFile(planReport(plan)).chunks].join("") },
    ...(months ? [{ path: PLAN_FILES.months, text: months }] : []),
  ]);
  if (!months) unlessSystemError(() => folder.removeEarlier(PLAN_FILES.months));
}

/** The content of `plan.json`. */
export function planJson({ report, kubernetesVersion }: CapacityPlan): string {
  return JSON.stringify({ seatrial: VERSION, kubernetesVersion, ...report }, omitReasons, 2);
}
