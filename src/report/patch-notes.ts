/**
 * Writes the comment at the top of fixes.patch. A reviewer sees the patch without the output of the command, so it has all that
 * the screen says about the changes. Git ignores the text before the first header.
 */
import { placeholderSentences } from "../base/assumption.ts";
import type { Solution, SolutionChange } from "../remedies/improvements/types.ts";
import { fullQuestion, restatedLoadSentences, simulatedSentences, unblocksText } from "./change-text.ts";
import {
  byHandSentences,
  effectSentences,
  patchAloneSentences,
  pricedChanges,
  priceSentences,
  solutionTitle,
  textWithPlace,
} from "./solution-text.ts";
import type { Summary } from "./summary/types.ts";
import { wrapped } from "./terminal/wrap.ts";

export interface PatchNotes extends Pick<Solution, "changes" | "byHand"> {
  /** What the changes achieve, as a sentence without its full stop. */
  readonly title: string;
  /** What holds for all the changes together. Each entry is a paragraph. */
  readonly remarks: readonly string[];
  /** Set if the changes failed their confirmation. The patch then does not say how to apply it. */
  readonly isUnconfirmed?: boolean;
}

/** With `# `, a line has 80 columns. */
const WIDTH = 78;

export function solutionNotes({ improvements, assumptions }: Summary): PatchNotes | undefined {
  const { solution, helpful: [best] = [] } = improvements ?? {};
  if (solution === undefined || best === undefined) return undefined;
  const { byHand, reached, remaining } = solution;
  const changes = pricedChanges(solution);
  const remarks = [
    `In all: ${priceSentences(solution, best).join(" ")}`,
    ...reached.map(({ label, value }) => `Objective: ${label}. With the changes: ${value}.`),
    ...patchAloneSentences(solution),
    ...effectSentences(solution, best),
    ...(remaining.length > 0 ? [`Left: ${remaining.join(" ")}`] : []),
    ...placeholderSentences(assumptions),
  ];
  return { title: solutionTitle(solution), changes, byHand, remarks, isUnconfirmed: !solution.isConfirmed };
}

/** Returns lines that all begin with `#`, whatever names the user's files have. */
export function patchComment({ title, changes, byHand, remarks }: PatchNotes): string[] {
  const lacking = byHandSentences({ byHand }).flatMap((text) => wrapped(`- ${text}`, WIDTH, "  "));
  const paragraphs = [
    wrapped(`${title}:`, WIDTH),
    ...changes.map(changeLines),
    lacking.length > 0 ? ["The patch is not the whole fix. Make these edits by hand:", ...lacking] : [],
    remarks.flatMap((text) => wrapped(text, WIDTH, "  ")),
  ];
  return paragraphs.flatMap((lines) => (lines.length > 0 ? ["#", ...lines.map((line) => `# ${line}`)] : []));
}

function changeLines(change: SolutionChange, index: number): string[] {
  const { unblocks, costs, questions, manualSteps, assumes, isWorkByHand } = change;
  const notes = [
    ...simulatedSentences(change),
    ...(unblocks ? [unblocksText(unblocks)] : []),
    ...restatedLoadSentences(change),
    ...(costs.length > 0 ? [`Cost: ${costs.join(" ")}`] : []),
    ...questions.map(
      (question) => `${question.objection ? "Unsafe" : "Question"}: ${fullQuestion(question)}`,
    ),
    ...manualSteps.map((step) => `${isWorkByHand ? "Step" : "By hand"}: ${step}`),
    ...(assumes === undefined || isWorkByHand ? [] : [`Assumed: ${assumes}. Enter your own values.`]),
  ];
  return [
    ...wrapped(`${index + 1}. ${textWithPlace(change)}`, WIDTH, "   "),
    ...notes.flatMap((note) => wrapped(note, WIDTH - 3, "  ").map((line) => `   ${line}`)),
  ];
}
