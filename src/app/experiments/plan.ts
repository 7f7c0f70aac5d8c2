/** Plans a cluster's capacity, and writes `plan.json`, `planned.yaml`, the report and its CSV files. */

import { PLAN_REPORT, WITH_JUDGEMENT } from "../../assessment/released-reasons.ts";
import { displayNamesIn } from "../../base/display-names.ts";
import { omitReasons } from "../../base/metrics/pending-reasons.ts";
import { withFormerNames } from "../../base/translation.ts";
import { VERSION } from "../../base/version.ts";
import type { MultiPoolPlan } from "../../capacity/multi-pool-report.ts";
import { type CapacityExecution, type CapacityPlan, findPlan } from "../../capacity/plan-capacity.ts";
import { FAILED_DESIGN_FILES, PLAN_FILES } from "../../capacity/plan-folder.ts";
import type { PlanOptions } from "../../capacity/plan-options.ts";
import type { PlanRisks } from "../../capacity/risks.ts";
import { FIX_FILES, FIXED_FILE, PLAN_NOTICE } from "../../experiments/results/fix-file-names.ts";
import type { ResultFile, ResultsFolder } from "../../experiments/results/results-folder.ts";
import { unlessSystemError } from "../../experiments/results/system-errors.ts";
import { planReport } from "../../report/data/plan.ts";
import { monthsCsv } from "../../report/data/plan-months.ts";
import { ordersCsv } from "../../report/data/plan-orders.ts";
import { tenantsCsv } from "../../report/data/plan-tenants.ts";
import { usageCsv } from "../../report/data/plan-usage.ts";
import { planAnswer } from "../../report/plan/answer.ts";
import { libraryVerdict } from "../../report/plan/opening.ts";
import { plannedComment } from "../../report/plan/planned.ts";
import { placementsJson } from "../../report/plan/risks.ts";
import { planPatchNotes } from "../../report/plan/second-plan.ts";
import type { Headline } from "../../report/summary/types.ts";
import { patchFiles } from "./fix-files.ts";
import { reportFile } from "./report-page.ts";
import { witnessFiles } from "./witness-files.ts";

/** Calls {@link findPlan}, and writes the result into the plan's folder. */
export function planCapacity(
  file: string,
  options: PlanOptions,
  execution: CapacityExecution,
): Promise<CapacityPlan> {
  return findPlan(file, options, execution, writePlan);
}

function writePlan(plan: CapacityPlan, folder: ResultsFolder): void {
  const isOfPools = plan.kind === "multiPool";
  const texts = {
    [PLAN_FILES.json]: `${planJson(plan)}\n`,
    [PLAN_FILES.report]: [...reportFile(planReport(plan), plan.displayNames).chunks].join(""),
    [PLAN_FILES.months]: isOfPools && plan.report.byMonth && monthsCsv(plan, plan.report.byMonth),
    [PLAN_FILES.orders]: isOfPools && plan.report.byMonth && ordersCsv(plan, plan.report.byMonth),
    [PLAN_FILES.usage]: isOfPools && plan.report.usage && usageCsv(plan.report.usage, plan.displayNames),
    [PLAN_FILES.tenants]: plan.hasTenantsFile && plan.report.tenants && tenantsCsv(plan, plan.report.tenants),
    [PLAN_FILES.planned]: plan.planned && plannedComment(plan, plan.planned) + plan.planned.text,
  };
  writePlanFiles(texts, plan.placements, folder, isOfPools ? filesOfChanges(plan) : []);
}

const CHANGED_COMMENT = `# Are fewer nodes enough with the changed manifests?
#
${PLAN_NOTICE} It has copies of the changed manifests.
# The next plan replaces the file, so edit a copy.
`;

function filesOfChanges({ changedFiles: files, report }: MultiPoolPlan): ResultFile[] {
  if (files === undefined || report.withChanges === undefined) return [];
  const notes = planPatchNotes(report.withChanges, report);
  const scenario = { file: FIXED_FILE, chunks: [CHANGED_COMMENT, files.planned.text] };
  return [scenario, ...(files.patch ? patchFiles(files.patch, PLAN_NOTICE, notes) : [])];
}

/** Removes the files that an earlier plan wrote and this one lacks. */
export function writePlanFiles(
  texts: Readonly<Record<string, string | false | undefined>>,
  placements: PlanRisks | undefined,
  folder: ResultsFolder,
  fixes: readonly ResultFile[] = [],
): void {
  const witnesses = witnessFiles(placements, placements?.bases ?? {}, folder);
  folder.writeOrRefuse([
    ...Object.entries(texts).flatMap(([file, text]) => (text ? { file, chunks: [text] } : [])),
    ...witnesses,
    ...fixes,
  ]);
  for (const path of [...Object.values(PLAN_FILES), ...FAILED_DESIGN_FILES, ...FIX_FILES])
    if (!texts[path] && !fixes.some(({ file }) => file === path))
      unlessSystemError(() => folder.removeEarlier(path));
}

export function planVerdict(plan: CapacityPlan): Headline {
  return libraryVerdict(planAnswer(plan));
}

/** The content of `plan.json`. */
export function planJson(plan: CapacityPlan): string {
  const { report, kubernetesVersion, isFeasible, placements } = plan;
  const { verdict, judgement, inventory } = planAnswer(plan);
  const { status, challenged } = verdict;
  const head = {
    seatrial: VERSION,
    kubernetesVersion,
    isFeasible,
    status,
    challenged,
    ...displayNamesIn(plan),
  };
  return JSON.stringify(
    {
      ...head,
      answer: withFormerNames({ verdict, judgement, inventory }, WITH_JUDGEMENT),
      ...withFormerNames(report, PLAN_REPORT),
      placements: placements && placementsJson(placements),
    },
    omitReasons,
    2,
  );
}
