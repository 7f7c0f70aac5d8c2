/** The next step and the assumptions, with which the first screen of the terminal and of the report ends. */

import { placeholderSentences } from "../../base/assumption.ts";
import { unmodelledIn } from "../../base/released-problems.ts";
import { hasLeftOut, wasTriedInVain } from "../improvement-text.ts";
import { assumptionsText } from "./prose.ts";
import type { Summary } from "./types.ts";
import { outsideInventory, unmodelledSentences } from "./unmodelled.ts";

/** Everything on which the result rests besides the gaps of its inventory, with at most `max` of the assumptions. */
export function assumedSentences(summary: Summary, max?: number): string[] {
  const { assumptions, opening, choice } = summary;
  const omitted = choice
    ? []
    : unmodelledSentences(outsideInventory(unmodelledIn(summary), summary)).slice(0, 1);
  // The sentence about the placeholders names one, but only counts several.
  const placeholders = new Set(assumptions.flatMap(({ text, isPlaceholder }) => (isPlaceholder ? text : [])));
  const unnamed = assumptions.filter(({ isPlaceholder }) => !isPlaceholder || placeholders.size > 1);
  return [
    ...placeholderSentences(assumptions),
    max === 0 ? "" : assumptionsText({ assumptions: unnamed }, max),
    ...omitted.filter((text) => !opening.sentences.includes(text)),
  ].filter((text) => text !== "");
}

/** Advice that was not simulated begins with "Try". `hasTryFixes` says that the command has the flag that simulates it. */
export function stepTexts(
  { explanation, improvements, recovery, verdict }: Summary,
  hasTryFixes: boolean,
): { label: "Try" | "Fix" | "Decide it"; text: string }[] {
  if (explanation.isBeyondFixes && explanation.remedy) return [{ label: "Try", text: explanation.remedy }];
  if (improvements?.solution) return [];
  const { isSimulated, location, decides, witness, setting = "" } = explanation;
  // The changes that were simulated take the place of the advice.
  const isReplaced =
    !isSimulated &&
    (improvements?.helpful.length ||
      (improvements && hasLeftOut(improvements)) ||
      wasTriedInVain({ setting, failure: recovery?.failures[0]?.failure }, improvements));
  const remedy = isReplaced ? undefined : explanation.remedy;
  const where = location === undefined ? "" : ` See ${location}.`;
  const canTest = hasTryFixes && !improvements && (witness !== undefined || verdict.status === "fail");
  const test = canTest ? " To simulate fixes, add --try-fixes." : "";
  return [
    ...(remedy === undefined
      ? []
      : [{ label: isSimulated ? "Fix" : "Try", text: remedy + where + test } as const]),
    ...(decides === undefined ? [] : [{ label: "Decide it", text: decides } as const]),
  ];
}
