/** Turns a summary into the verdict at the top of a page. */
import type { Assumption } from "../../base/assumption.js";
import { runValueText } from "../summary/spread.js";
import type { Answer, KeyNumber, Summary } from "../summary/types.js";
import type { LargeNumber, VerdictData } from "./report.js";

/** The verdict of any experiment. The first sentence of the answer becomes the headline. */
export function verdictOf(
  { verdict, question }: Pick<Answer, "verdict" | "question">,
  numbers: readonly LargeNumber[],
  assumptions: readonly Assumption[] = [],
): VerdictData {
  const [headline = "", ...rest] = verdict.text.split(/(?<=\.) (?=\S)/);
  return {
    status: verdict.status,
    question,
    headline,
    detail: rest.join(" "),
    numbers,
    assumptions: [...assumptions]
      .sort((a, b) => Number(b.isKey ?? false) - Number(a.isKey ?? false))
      .map(assumptionText),
  };
}

export function scenarioVerdict(summary: Summary): VerdictData {
  return verdictOf(summary, summary.keyNumbers.map(largeNumber), summary.assumptions);
}

function largeNumber({ label, unit, worst, median, runs, objective }: KeyNumber): LargeNumber {
  return {
    label,
    value: runValueText(worst, unit),
    notes: [
      ...(runs > 1 ? [`worst of ${runs} runs; median ${runValueText(median, unit)}`] : []),
      ...(objective ? [`objective: ${objective.bound}`] : []),
    ],
    ...(objective && { health: objective.met ? "ok" : "down" }),
  };
}

/** Only the file's name is shown, so that a report does not depend on the folder in which it was made. */
function assumptionText({ text, file, line }: Assumption): string {
  return `${text} (${file.split(/[/\\]/).at(-1)}${line === undefined ? "" : `:${line}`})`;
}
