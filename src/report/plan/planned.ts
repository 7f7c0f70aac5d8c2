/** Says what a run of `planned.yaml` tests, and what it does not. */

import { listText } from "../../base/words.js";
import type { MultiPoolPlan, MultiPoolReport } from "../../capacity/multi-pool.js";
import type { PlannedFile } from "../../capacity/planned.js";
import type { SinglePoolPlan } from "../../capacity/single-pool.js";
import type { Note } from "../data/report.js";
import { wrapped } from "../terminal/wrap.js";
import { monthName } from "./months.js";
import { lossesText } from "./multi-pool.js";

export function plannedNotes(plan: SinglePoolPlan | MultiPoolPlan): Note[] {
  const { planned } = plan;
  if (planned === undefined) return [];
  const month = monthOf(plan, planned);
  const what = month === undefined ? "the plan" : `${month}, the month that needs most`;
  const load = planned.isResized ? ", with the load that it was made for" : "";
  return [
    { text: `To test ${what}${month === undefined ? load : ""}:`, command: planned.command },
    ...(plan.kind === "multiPool" ? untestedLines(plan.report) : []).map((text) => ({ text })),
  ];
}

/** The first line is the question that `seatrial run` shows above its answer. */
export function plannedComment(plan: SinglePoolPlan | MultiPoolPlan, planned: PlannedFile): string {
  const survive = plan.kind === "multiPool" ? plan.report.survive : undefined;
  const goal = !survive?.length
    ? survive
      ? "run all pods"
      : "meet the objectives"
    : `survive the loss of ${lossesText(survive, plan.kind === "multiPool" ? plan.terms : undefined)}`;
  const month = monthOf(plan, planned);
  const sentences = [
    "Written by seatrial plan. The next plan replaces this file, so edit a copy.",
    ...(month === undefined ? [] : [`It has the nodes and the load of ${month}, the month that needs most.`]),
    ...(planned.isResized
      ? ["workload.overrides changes the workloads to the load that the plan is for."]
      : []),
    ...(plan.kind === "multiPool" ? untestedLines(plan.report) : []),
  ];
  const lines = sentences.flatMap((text) => wrapped(text, 100)).map((line) => `# ${line}\n`);
  return `# Do the planned nodes ${goal}${month === undefined ? "" : ` in ${month}`}?\n#\n${lines.join("")}`;
}

function monthOf(plan: SinglePoolPlan | MultiPoolPlan, { month }: PlannedFile): string | undefined {
  const byMonth = plan.kind === "multiPool" ? plan.report.byMonth : undefined;
  return byMonth === undefined || month === undefined ? undefined : monthName(byMonth, month);
}

function untestedLines(report: MultiPoolReport): string[] {
  const { drained = 0, growth, byMonth } = report;
  const { unreachable = [] } = byMonth ?? report;
  const omitted = [
    ...(drained > 0 ? ["the drained nodes"] : []),
    ...(growth === undefined ? [] : ["the growth"]),
    ...unreachable.map((name) => `the objective for ${name}`),
  ];
  return omitted.length === 0 ? [] : [`That run leaves out ${listText(omitted, omitted.length)}.`];
}
