/** Prints the changes that lead to a PASS, in the place of the next step. */

import { commandLine, withProgram } from "../../base/command-line.ts";
import { counted } from "../../base/text-table.ts";
import { alignedRight, widthOf } from "../../base/text-width.ts";
import { listText } from "../../base/words.ts";
import { FIXED_FILE } from "../../experiments/results/fix-file-names.ts";
import type { Improvements, Solution, SolutionChange } from "../../remedies/improvements/types.ts";
import { changeNotes, leftOutTexts, type NoteDepth, rejectedText } from "../change-text.ts";
import {
  applyCommand,
  assumedSentence,
  byHandSentences,
  effectSentences,
  patchAloneSentences,
  placeText,
  pricedChanges,
  priceSentences,
  solutionTitle,
  untriedSentences,
} from "../solution-text.ts";
import type { ScreenLayout } from "./first-screen.ts";
import { growing, type Paragraph, type Section, whole } from "./screen.ts";
import { type Line, labelledLines, styledLines } from "./styles.ts";
import { commandLines, proseWidth, wrapped } from "./wrap.ts";

/** A screen has room for this many changes, and for more if the tables leave it. */
const CHANGES_MIN = 4;
/** The objects of further work by hand take two lines at most. */
const OBJECTS_MAX = 4;
/** The first two sentences have the verdict with the changes, and its cause or condition. */
const REMAINING_RANKS = [0, 0, 0.15, 0.15];
/** improvements.csv has all. */
const REPLACED_MAX = 3;
const COST_RANKS = [0, 0.1, 0.2, 0.2, 0.4, 0.4];

export function solutionSections(
  improvements: Improvements,
  layout: ScreenLayout,
  showAll: boolean,
): Paragraph {
  const {
    solution,
    helpful: [best],
  } = improvements;
  if (solution === undefined || best === undefined) return [];
  const { remaining } = solution;
  const changes = pricedChanges(solution);
  const width = proseWidth(layout.width);
  const labelled = (label: string, texts: readonly string[]): Line[] =>
    texts.length === 0
      ? []
      : labelledLines(
          { text: `${label}:`.padEnd("Cause: ".length), style: "bold" },
          { text: texts.join(" ") },
          width,
        );
  const price = priceSentences(solution, best);
  const main = new Set([0, 1].flatMap((index) => changes.flatMap((one) => one.costs[index] ?? [])));
  const all = new Set(changes.flatMap((change) => change.costs));
  const costs = [price.join(" "), ...(showAll ? all : main)];
  return [
    whole(0, styledLines(wrapped(`${solutionTitle(solution)}:`, width), "bold")),
    showAll ? whole(0, listLines(changes, changes.length, width, "all")) : changeSection(changes, width),
    whole(
      0,
      effectSentences(solution, best).flatMap((text) => wrapped(text, width, "  ")),
    ),
    growing(COST_RANKS, costs.length, showAll, (count) =>
      labelled("Cost", [...costs.slice(0, count), ...(count <= all.size ? ["--details has more."] : [])]),
    ),
    whole(0, wrapped(assumedSentence(solution), width, "  ")),
    growing(REMAINING_RANKS, remaining.length, showAll, (count) =>
      labelled("Left", remaining.slice(0, count)),
    ),
    showAll ? whole(0, allLeftOutLines(improvements, width)) : leftOutSection(improvements, width),
    whole(
      0.3,
      (showAll ? [] : untriedSentences(improvements)).flatMap((text) =>
        wrapped(`Not tried: ${text}`, width, "  "),
      ),
    ),
    whole(0, nextLines(solution, layout, showAll)),
  ];
}

/** The first reason for which changes that would help are not recommended. */
export function leftOutSection(improvements: Improvements, width: number): Section {
  const [first] = leftOutTexts(improvements);
  if (first === undefined) return [];
  const linesOf = (text: string): Line[] => wrapped(`${first.label}: ${text}`, width, "  ");
  return [
    { rank: 0, lines: linesOf(first.brief) },
    { rank: 0.15, lines: linesOf(first.text) },
  ];
}

/** It also has the first rejected changes for which the search has found others. */
export function allLeftOutLines(improvements: Improvements, width: number): Line[] {
  const replaced = improvements.unhelpful
    .flatMap(({ changes, blocks }) => (blocks ? rejectedText({ changes, blocks }) : []))
    .slice(0, improvements.rejected.length > 0 ? 0 : REPLACED_MAX);
  return [...leftOutTexts(improvements), ...replaced].flatMap(({ label, text }) =>
    wrapped(`${label}: ${text}`, width, "  "),
  );
}

/** A change is never shown without its questions. Its manual steps give way to further changes, because the patch has them too. */
function changeSection(changes: readonly SolutionChange[], width: number): Section {
  const brief = changes.map((_, index) => ({
    rank: index < CHANGES_MIN ? 0 : 0.1,
    lines: listLines(changes, index + 1, width, "questions"),
  }));
  return [...brief, { rank: 0.1, lines: listLines(changes, changes.length, width, "steps") }];
}

/**
 * Lists `count` changes, and says which questions and manual steps it leaves out. The patch does not make the work by hand, so its
 * first change is always among them, and the objects of the others are named.
 */
function listLines(
  changes: readonly SolutionChange[],
  count: number,
  width: number,
  depth: NoteDepth,
): string[] {
  const patched = changes.filter(({ isWorkByHand }) => !isWorkByHand);
  const byHand = changes.filter(({ isWorkByHand }) => isWorkByHand);
  const byHandCount = Math.min(byHand.length, Math.max(1, count - patched.length));
  const patchedCount = count - byHandCount;
  const linesOf = (shown: readonly SolutionChange[]): string[] =>
    shown.flatMap((change) => changeLines(change, changes.indexOf(change), width, depth));
  const indented = (text: string): string[] => wrapped(text, width - 2).map((line) => `  ${line}`);
  const numbers = patched.flatMap(({ manualSteps }, index) => (manualSteps.length > 0 ? `${index + 1}` : []));
  const steps =
    depth === "questions" && numbers.length > 0
      ? `${numbers.length === 1 ? "Change" : "Changes"} ${listText(numbers)} also ${numbers.length === 1 ? "needs" : "need"} steps by hand (--details).`
      : "";
  const restating = patched.flatMap(({ restatesLoad }, index) => (restatesLoad ? `${index + 1}` : []));
  const load =
    depth === "questions" && restating.length > 0
      ? `For ${restating.length === 1 ? "change" : "changes"} ${listText(restating)}, cpu replaces busy, so that the total work stays.`
      : "";
  return [
    ...linesOf(patched.slice(0, patchedCount)),
    ...indented(hiddenText(patched.slice(patchedCount))),
    ...linesOf(byHand.slice(0, byHandCount)),
    ...indented(hiddenText(byHand.slice(byHandCount))),
    ...indented(load),
    ...indented(steps),
  ];
}

/** Returns "" if no change is hidden. */
function hiddenText(hidden: readonly SolutionChange[]): string {
  if (hidden.length === 0) return "";
  const asking = hidden.filter(({ questions }) => questions.length > 0).length;
  const objects = hidden.flatMap(({ of }) => of ?? []);
  const work = `${hidden[0]?.isWorkByHand ? " by hand" : ""}${objects.length > 0 ? `, for ${listText(objects, OBJECTS_MAX)}` : ""}`;
  return `… and ${hidden.length} more${work}${asking > 0 ? `, ${asking} with a question` : ""} (--details)`;
}

/** The place stands at the right margin of the last line, or below it. */
function changeLines(change: SolutionChange, index: number, width: number, depth: NoteDepth): string[] {
  const lines = wrapped(`${index + 1}. ${change.text}`, width - 2, "   ").map((line) => `  ${line}`);
  const [last = "", place] = [lines.pop(), placeText(change)];
  const fits = place === "" || widthOf(last) + 2 + widthOf(place) <= width;
  const notes = changeNotes(change, depth).flatMap((text) => wrapped(text, width - 5, "  "));
  return [
    ...lines,
    ...(fits
      ? [(last + alignedRight(place, width - widthOf(last))).trimEnd()]
      : [last, alignedRight(place, width)]),
    ...notes.map((line) => `     ${line}`),
  ];
}

function nextLines(solution: Solution, { folder, program, width }: ScreenLayout, showAll: boolean): string[] {
  const line = proseWidth(width);
  const withCommand = (label: string, command: string): string[] =>
    `${label}: ${command}`.length <= line
      ? [`${label}: ${command}`]
      : [`${label}:`, ...commandLines(command, line)];
  if (!solution.isConfirmed) return [];
  const apply = applyCommand(solution, folder);
  const byHand = byHandSentences(solution);
  const them = solution.changes.length === 1 ? "it" : "them";
  const short = `${apply ? "The patch lacks" : "No patch could be written for"} ${counted(byHand.length, "edit")}: ${solution.byHand[0]?.reason}. --details describes ${byHand.length === 1 ? "it" : "them"}.`;
  return [
    ...(apply ? withCommand(`Apply ${solution.patchAlone ? "the patch" : them}`, apply) : []),
    ...patchAloneSentences(solution).flatMap((text) => wrapped(text, line, "  ")),
    ...(showAll ? byHand.map((text) => `By hand: ${text}`) : byHand.length > 0 ? [short] : []).flatMap(
      (text) => wrapped(text, line, "  "),
    ),
    ...(showAll || solution.byHand.length > 0
      ? withCommand(
          `With the same flags, this runs ${them}`,
          withProgram(commandLine(["run", `${folder}/${FIXED_FILE}`]), program),
        )
      : []),
  ];
}
