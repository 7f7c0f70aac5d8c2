/** Says what a run of `planned.yaml` tests, and what it does not. */

import { listText } from "../../base/words.ts";
import type { CapacityPlan } from "../../capacity/plan-capacity.ts";
import type { PlannedFile } from "../../capacity/planned.ts";
import type { Note } from "../data/report.ts";
import { wrapped } from "../terminal/wrap.ts";
import { monthName } from "./months.ts";
import { lossesText } from "./words.ts";

/** For example `survive the loss of any zone`. */
export function goalText(plan: CapacityPlan): string {
  if (plan.kind === "singlePool") return "meet the objectives";
  const { survive } = plan.report;
  return survive.length === 0 ? "run all pods" : `survive the loss of ${lossesText(survive, plan.terms)}`;
}

export function plannedNote(plan: CapacityPlan, planned: PlannedFile): Note {
  return { text: `To test ${subjectText(plan, planned)}:`, command: planned.command };
}

/** The first line is the question that `seatrial run` shows above its answer. */
export function plannedComment(plan: CapacityPlan, planned: PlannedFile): string {
  const text = [
    `Written by seatrial plan. A run of this file tests ${subjectText(plan, planned)}.`,
    ...(planned.isResized
      ? ["workload.overrides has the workloads and the traffic that the plan is for."]
      : []),
    "The next plan replaces the file, so edit a copy.",
  ];
  const lines = [`Do the planned nodes ${goalText(plan)}?`, "", ...wrapped(text.join(" "), 100)];
  return lines.map((line) => `${`# ${line}`.trim()}\n`).join("");
}

function subjectText(plan: CapacityPlan, { month, isResized }: PlannedFile): string {
  if (plan.kind === "singlePool") return "the plan";
  const { growth, byMonth } = plan.report;
  const { setAside = [] } = byMonth ?? plan.report;
  const omitted = [
    ...(growth === undefined ? [] : ["growth"]),
    ...(setAside.length > 0 ? ["the objectives that it misses"] : []),
  ];
  const limits = omitted.length === 0 ? "" : `, without ${listText(omitted)}`;
  if (byMonth === undefined || month === undefined)
    return `the plan${isResized ? " with the resized workloads" : ""}${limits}`;
  const { requested = 0 } = byMonth.months[month] ?? {};
  const isPeak = byMonth.months.every((other) => other.missing === undefined || other.requested <= requested);
  return `the load of ${monthName(byMonth, month)}${isPeak ? ", the month that needs most" : ""}${limits}`;
}
