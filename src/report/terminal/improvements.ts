/** Prints the changes that `--try-fixes` has simulated. */

import { cutToWidth } from "../../base/text-width.ts";
import { capitalised } from "../../base/words.ts";
import type { Improvement, Improvements } from "../../remedies/improvements/types.ts";
import { effectText, improvementText, remainderTexts, triedText, unfixedText } from "../improvement-text.ts";
import { allLeftOutLines, leftOutSection } from "./solution.ts";
import { type Line, labelledLines, styledLines } from "./styles.ts";
import { proseWidth, wrapped } from "./wrap.ts";

/** The lines below the heading, without `showAll`. */
const LINES_MAX = 5;
const TITLE_LINES_MAX = 2;

export function improvementLines(improvements: Improvements, fullWidth: number, showAll: boolean): Line[] {
  const width = proseWidth(fullWidth);
  const { helpful } = improvements;
  const heading = `Tried (--try-fixes): ${triedText(improvements)}.`;
  const unfixed = styledLines(wrapped(unfixedText(improvements), width, "  "), "warning");
  const remainder = remainderTexts(improvements).map((text) =>
    wrapped(text, width - 2, "  ").map((line) => `  ${line}`),
  );
  if (showAll) {
    // A solution has these lines itself.
    const leftOut = improvements.solution ? [] : allLeftOutLines(improvements, width);
    const all = helpful.flatMap((improvement, index) => detailLines(improvement, index, improvements, width));
    return [...wrapped(heading, width, "  "), ...unfixed, ...leftOut, ...all, ...remainder.flat()];
  }
  const blocks =
    helpful.length > 0
      ? helpful.map((improvement, index) => briefLines(improvement, index, improvements, width))
      : remainder;
  const fitting = leftOutSection(improvements, width).filter(
    ({ rank, lines }) => rank === 0 || lines.length <= LINES_MAX,
  );
  const lines: Line[] = [...(fitting.at(-1)?.lines ?? [])];
  for (const block of blocks) {
    if (lines.length + block.length > LINES_MAX) break;
    lines.push(...block);
  }
  const hint = helpful.length > 0 && improvements.stoppedBy === null ? " --details has edits and risks." : "";
  return [...wrapped(heading + hint, width, "  "), ...unfixed, ...lines];
}

function briefLines(improvement: Improvement, index: number, all: Improvements, width: number): Line[] {
  const { title, better, worse, cost } = improvementText(improvement, all);
  const head = cut(wrapped(`${index + 1}. ${title}`, width - 2, "   "), TITLE_LINES_MAX, width - 2);
  // What becomes worse has its own lines, so that it is never the part that is cut off.
  const warnings = [
    ...(improvement.objections ?? []).map((text) => `Unsafe: ${text}`),
    ...(worse ? [`Worse: ${worse}.`] : []),
  ];
  const harm = cut(wrapped(warnings.join(" "), width - 5), 2, width - 5);
  const gain = wrapped(`${capitalised(better)}. ${cost}`, width - 5);
  const indented = (lines: readonly string[]): string[] => lines.map((line) => `     ${line}`);
  return [
    ...styledLines(
      head.map((line) => `  ${line}`),
      "bold",
    ),
    ...indented(cut(gain, LINES_MAX - head.length - harm.length, width - 5)),
    ...styledLines(indented(harm), "warning"),
  ];
}

function detailLines(improvement: Improvement, index: number, all: Improvements, width: number): Line[] {
  const { title, cost, edits } = improvementText(improvement, all);
  // The first is the solution, if there is one. That is printed with its cost, its questions and its manual steps.
  const isSolution = index === 0 && all.solution !== undefined;
  const labelled = (label: string, texts: readonly string[]): Line[] =>
    texts.flatMap((text, nth) =>
      labelledLines({ text: `     ${(nth === 0 ? label : "").padEnd(8)}` }, { text }, width),
    );
  return [
    ...styledLines(
      wrapped(`${index + 1}. ${title}`, width - 2, "   ").map((line) => `  ${line}`),
      "bold",
    ),
    ...labelled("Edit", edits),
    ...labelled("Better", improvement.better.map(effectText)),
    ...labelled("Worse", improvement.worse.map(effectText)),
    ...labelled("Cost", isSolution ? [] : [cost]),
    ...labelled(
      "Risk",
      !isSolution && improvement.caveats.length > 0
        ? [`Not simulated: ${improvement.caveats.join(" ")}`]
        : [],
    ),
  ];
}

function cut(lines: readonly string[], count: number, width: number): string[] {
  if (lines.length <= count) return [...lines];
  return [...lines.slice(0, count - 1), `${cutToWidth(lines[count - 1] ?? "", width - 2)} …`];
}
