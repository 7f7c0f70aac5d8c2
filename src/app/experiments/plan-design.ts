/** Finds the cheapest design, and writes `planned.yaml`, the CSV files, `plan.json`, the report and the replay of a failure. */

import { join, resolve } from "node:path";
import { WITH_JUDGEMENT } from "../../assessment/released-reasons.ts";
import { displayNamesIn } from "../../base/display-names.ts";
import { selects } from "../../base/failures/failure-selectors.ts";
import { withFormerNames } from "../../base/translation.ts";
import { VERSION } from "../../base/version.ts";
import { recoverySeconds } from "../../capacity/designs/misses.ts";
import { type DesignExecution, type DesignPlan, findDesign } from "../../capacity/designs/plan-designs.ts";
import { worstValue } from "../../capacity/designs/trade-offs.ts";
import { PLAN_FILES } from "../../capacity/plan-folder.ts";
import type { PlanHooks, PlanOptions } from "../../capacity/plan-options.ts";
import { withUnwritten } from "../../experiments/input/files.ts";
import type { ResultsFolder } from "../../experiments/results/results-folder.ts";
import { runPlan } from "../../experiments/runner/runner.ts";
import { changeText } from "../../remedies/fixes/change-set.ts";
import { designReport } from "../../report/data/designs.ts";
import type { ReportData } from "../../report/data/report.ts";
import { claimText, designAnswer } from "../../report/designs/answer.ts";
import { designChangeText } from "../../report/designs/changes.ts";
import { alternativesCsv, designRow, designsCsv, trialsCsv } from "../../report/designs/csv-files.ts";
import { stricterOf } from "../../report/designs/improvement.ts";
import { monthly, objectiveText } from "../../report/designs/words.ts";
import { libraryVerdict } from "../../report/plan/opening.ts";
import { placementsJson } from "../../report/plan/risks.ts";
import type { Headline } from "../../report/summary/types.ts";
import { writePlanFiles } from "./plan.ts";
import { reportFile } from "./report-page.ts";
import { runReport, SCENARIO } from "./scenario.ts";
import { openScenarioExperiment } from "./scenario-experiment.ts";

export function planDesign(
  file: string,
  options: PlanOptions,
  execution: DesignExecution,
): Promise<DesignPlan> {
  return findDesign(file, options, execution, (plan) => prepareFiles(plan, execution));
}

async function prepareFiles(
  plan: DesignPlan,
  execution: PlanHooks,
): Promise<(folder: ResultsFolder) => void> {
  const page = (data: ReportData): string =>
    [...reportFile(data, plan.basis.model.displayNames).chunks].join("");
  const planned = plan.planned && plannedComment(plan) + plan.planned.text;
  const replay = planned === undefined ? undefined : await replayOf(plan, planned, execution);
  const link = replay && { file: PLAN_FILES.replay, label: `Replay: ${replay.failure}` };
  const failed = plan.failed.flatMap(({ scenario }) =>
    scenario ? [[scenario.file, plannedComment(plan) + scenario.text] as const] : [],
  );
  const texts = {
    ...Object.fromEntries(failed),
    [PLAN_FILES.planned]: planned,
    [PLAN_FILES.improved]: plan.improved && plannedComment(plan) + plan.improved.text,
    [PLAN_FILES.json]: `${designJson(plan)}\n`,
    [PLAN_FILES.designs]: designsCsv(plan),
    [PLAN_FILES.trials]: trialsCsv(plan),
    [PLAN_FILES.alternatives]: alternativesCsv(plan),
    [PLAN_FILES.report]: page(designReport(plan, link)),
    [PLAN_FILES.replay]: replay && page(replay.report),
  };
  return (folder) => writePlanFiles(texts, plan.placements, folder);
}

export function designVerdict(plan: DesignPlan): Headline {
  return libraryVerdict(designAnswer(plan));
}

/** The content of `plan.json`. */
export function designJson(plan: DesignPlan): string {
  const { basis, goal, best, tradeOffs, conflict, otherCapacity } = plan;
  const { verdict, judgement, inventory, warnings, changes, assumptions } = designAnswer(plan);
  const summaryOf = ({ assessment, value }: NonNullable<DesignPlan["tradeOffs"][number]["looser"]>) => {
    const { layout, etcd, stores, pricePerMonth, writeLatencyMs, requestLatencyMs } = designRow(
      assessment,
      plan,
    );
    return { value: value ?? null, layout, etcd, stores, pricePerMonth, writeLatencyMs, requestLatencyMs };
  };
  const objectives = goal.objectives.map((objective, index) => {
    const { value = null, looser } = tradeOffs[index] ?? {};
    const stricter = stricterOf(index, plan);
    const conflicts = conflict.some((one) => one.objective === index);
    return {
      objective: objectiveText(objective, plan),
      value,
      conflicts,
      looser: looser ? summaryOf(looser) : null,
      stricter: stricter
        ? { ...summaryOf(stricter), withFixes: stricter.assessment.design.fixes !== undefined }
        : null,
    };
  });
  const other = otherCapacity?.best && {
    fraction: otherCapacity.fraction,
    pricePerMonth: designRow(otherCapacity.best, plan).pricePerMonth,
  };
  const designs = plan.designs.map((one) => designRow(one, plan));
  const { status, challenged } = verdict;
  const answer = {
    status,
    challenged,
    verdict: verdict.text,
    answer: withFormerNames({ verdict, judgement, inventory }, WITH_JUDGEMENT),
    warnings,
    chosen: best ? designRow(best, plan) : null,
    changes: changes.map(designChangeText),
  };
  const capacity = { fraction: goal.capacity, other: other ?? null };
  return JSON.stringify(
    {
      seatrial: VERSION,
      kind: "layouts",
      name: basis.model.name,
      ...displayNamesIn(basis.model),
      ...answer,
      capacity,
      objectives,
      fixes: fixesJson(plan),
      placements: plan.placements && placementsJson(plan.placements),
      designs,
      assumptions,
    },
    undefined,
    2,
  );
}

function fixesJson(plan: DesignPlan) {
  if (plan.improvement === undefined) return null;
  const { base, changes, reached } = plan.improvement;
  return {
    design: designRow(base, plan).design,
    changes: changes.map(changeText),
    reached: reached
      ? {
          file: PLAN_FILES.improved,
          met: reached.misses.length === 0,
          pricePerMonth: monthly(reached.assessment),
          values: plan.goal.objectives.map((one) => worstValue(one, reached.assessment) ?? null),
        }
      : null,
  };
}

/** The first line is the question that `seatrial run` shows above its answer. */
function plannedComment(plan: DesignPlan): string {
  const lines = [
    `Is this a design that ${claimText(plan)}?`,
    "",
    "Written by seatrial plan. The next plan replaces the file, so edit a copy.",
    "The failures take turns, so replications counts the runs of all of them. The runbooks lack the way back.",
  ];
  return lines.map((line) => `${`# ${line}`.trim()}\n`).join("");
}

/** Runs the failure of `planned.yaml` from which the design takes longest to recover. `text` is the file as users get it. */
async function replayOf(
  { best, planned, goal, folder, basis }: DesignPlan,
  text: string,
  { workers, signal, onSimulating }: PlanHooks,
) {
  const indexOf = (key: string | undefined): number =>
    planned?.failures.findIndex((one) => one.key === key) ?? -1;
  const seconds = (trial: NonNullable<typeof best>["trials"][number]): number =>
    Math.min(recoverySeconds(trial, goal) ?? 0, Number.MAX_VALUE);
  const [slowest] = (best?.trials ?? [])
    .filter(({ failure }) => indexOf(failure.key) >= 0)
    .sort((a, b) => seconds(b) - seconds(a));
  if (slowest === undefined) return undefined;
  const { traces } = basis.opened.options;
  const options = { replication: indexOf(slowest.failure.key), ...(traces && { traces }) };
  const file = join(folder, PLAN_FILES.planned);
  const from = withUnwritten(new Map([[resolve(file), text]]), basis.opened.from.renderings);
  const { plan, setup, head } = await openScenarioExperiment(file, options, "first", undefined, from);
  onSimulating?.("the replay");
  const outcomes = await runPlan(plan, { workers: Math.min(1, workers), ...(signal && { signal }) });
  if (outcomes.some(({ status }) => status !== "done")) return undefined;
  const { failure } = slowest;
  // The objectives for the other failures would show as not tested.
  const objectives = setup.objectives.flatMap((one) => {
    const under = one.under?.filter((selector) => selects(selector, failure)) ?? [];
    return under.length === 0 ? [] : { ...one, under };
  });
  const question = `What happens to the planned design under ${failure.name}?`;
  const { details } = SCENARIO.evaluate({ ...setup, objectives, question }, outcomes, head);
  return { failure: failure.name, report: runReport(details) };
}
