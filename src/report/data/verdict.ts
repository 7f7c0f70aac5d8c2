/** Turns a summary into the verdict at the top of a page. */
import type { Assumption } from "../../base/assumption.js";
import type { EvaluatedObjective, ReportInput } from "../report-input.js";
import type { Answer } from "../summary/types.js";
import type { Health, LargeNumber, VerdictData } from "./report.js";

/** The verdict of any experiment. */
export function verdictOf(
  { verdict: { status, headline, detail }, question }: Pick<Answer, "verdict" | "question">,
  numbers: readonly LargeNumber[],
  assumptions: readonly Assumption[] = [],
): VerdictData {
  const sorted = assumptions.toSorted((a, b) => Number(b.isKey ?? false) - Number(a.isKey ?? false));
  // A bare PASS would seem to contradict a headline about failed requests.
  const label = status === "pass" ? { label: "OBJECTIVES MET" } : {};
  return { status, ...label, question, headline, detail, numbers, assumptions: sorted.map(assumptionText) };
}

/** Whether the objectives were generated, and not chosen by the user. */
export function areObjectivesAssumed({ assumptions = [] }: Pick<ReportInput, "assumptions">): boolean {
  return assumptions.some(({ field }) => field === "objectives");
}

/** An objective counts as healthy only if the user chose it and every run met it. */
export function objectiveHealth(verdict: EvaluatedObjective, isAssumed: boolean): Health {
  if (verdict.judged === false) return "unknown";
  if (!verdict.met) return "down";
  if (verdict.missedRuns > 0) return "degraded";
  return isAssumed || verdict.runs === 0 ? "unknown" : "ok";
}

/** Only the file's name is shown, so that a report does not depend on the folder in which it was made. */
function assumptionText({ text, file, line }: Assumption): string {
  return `${text} (${file.split(/[/\\]/).at(-1)}${line === undefined ? "" : `:${line}`})`;
}
