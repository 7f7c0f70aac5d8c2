/**
 * The first screen of `run`. It has fixed parts, in this order: the verdict, at most two tables, one cause, one
 * next step, the assumptions and the files. Only the rows of the tables and the list of assumptions give way to its height.
 */

import { REQUEST_METRICS } from "../../assessment/judgement/requirements.js";
import { nameText } from "../../base/words.js";
import { marginRows } from "../margin-text.js";
import { assumedSentences, stepTexts } from "../summary/closing-text.js";
import { unstated, verdictOf } from "../summary/prose.js";
import { isHarmed } from "../summary/services.js";
import type { Summary } from "../summary/types.js";
import { loadSentences } from "../survivor-text.js";
import { uncoveredNotes } from "../uncovered-text.js";
import { courseSection, wayBackLines } from "./course.js";
import { improvementLines } from "./improvements.js";
import { marginSection } from "./margins.js";
import { objectiveSection } from "./objectives.js";
import { recoverySection } from "./recovery.js";
import { replayLines } from "./risks.js";
import { FIRST_SCREEN_LINES, fittedLines, growing, type Paragraph, type Section, whole } from "./screen.js";
import { solutionSections } from "./solution.js";
import { type Line, labelledLines, styledLines } from "./styles.js";
import { verdictLines } from "./summary.js";
import { keyNumberLines, serviceLines } from "./summary-tables.js";
import { proseLines, proseWidth, wrapped } from "./wrap.js";

export interface ScreenLayout {
  readonly width: number;
  /** The shell words that start Seatrial. */
  readonly program?: string | undefined;
  /** The results folder. */
  readonly folder: string;
  readonly hasTryFixes?: boolean | undefined;
}

/** The parts that do not come from the summary. */
export interface ScreenFrame {
  /** Follows the verdict. */
  readonly incomplete: readonly Line[];
  readonly isolation: readonly Line[];
  readonly files: readonly Line[];
}

const NO_MARGINS = "No objective is met, so there are no margins.";
const TABLES_MAX = 2;
const CAUSE_RANKS = [0, 0.5, 0.5, 2.5];
const ASSUMPTION_RANKS = [0, 2.5, 2.5, 7];
const ASSUMPTION_LINES_MAX = 3;
const SOLUTION_RANK = 0.45;

export function firstScreenLines(summary: Summary, layout: ScreenLayout, frame: ScreenFrame): Line[] {
  const width = proseWidth(layout.width);
  const { verdict, opening, unchallenged, recovery, terms } = summary;
  const shown = { ...verdict, ...verdictOf(verdict.status, opening.sentences) };
  const solution = summary.improvements ? solutionSections(summary.improvements, layout, false) : [];
  // A solution takes the room of all but the first table, and of the notes.
  const yielding = (section: Section): Section =>
    solution.length === 0 ? section : section.map((form) => ({ ...form, rank: form.rank + SOLUTION_RANK }));
  const tables = tableSections(summary, layout.width, frame.isolation).map((table, index) =>
    index > 0 ? yielding(table) : table,
  );
  const notes = [
    whole(
      0,
      uncoveredNotes(recovery, terms).flatMap((note) => wrapped(note, width, "  ")),
    ),
    whole(0, wrapped(summary.margins && marginRows(summary).length === 0 ? NO_MARGINS : "", width)),
    whole(1, proseLines(loadSentences(summary), width)),
  ];
  return fittedLines(
    [
      [
        whole(0, [
          ...verdictLines(shown, layout.width),
          ...proseLines([unchallenged ?? ""], width),
          ...frame.incomplete,
        ]),
      ],
      ...tables.slice(0, -1).map((table) => [table]),
      [tables.at(-1) ?? [], ...notes.map(yielding)],
      explanationSections(summary, layout),
      solution,
      [assumptionSection(summary, width), whole(0, frame.files)],
    ],
    FIRST_SCREEN_LINES,
  );
}

function tableSections(summary: Summary, width: number, isolation: readonly Line[]): Section[] {
  const { objectives, keyNumbers, services } = summary;
  const line = proseWidth(width);
  const margins = marginRows(summary);
  const bounds =
    margins.length > 0
      ? marginSection(margins, line, false)
      : objectiveSection(objectives, "study", line, false, summary.improvements?.solution?.reached);
  const rules = isolation.length === 0 ? [] : whole(1, isolation);
  const table = summary.recovery;
  const recovery = recoverySection(table, summary, width, false);
  const course = courseSection(table?.failures ?? [], line);
  // With one failure, the objectives have its figures. Only its own table shows harm that they do not bound.
  const isRepeated = isShown(bounds) && isShown(course) && table?.failures[0]?.result !== "warn";
  const plain = services.some(isHarmed)
    ? serviceLines(summary, width, false)
    : keyNumberLines(
        keyNumbers.filter(({ metric }) => !REQUEST_METRICS.includes(metric)),
        summary.runs,
      );
  const incident = styledLines(wrapped(unstated(summary).incident, line), "dim");
  const others = isShown(recovery) || plain.length === 0 ? [] : whole(1, [...plain, ...incident]);
  const shown = [bounds, isRepeated ? [] : recovery, course, rules, others]
    .filter(isShown)
    .slice(0, TABLES_MAX);
  const wayBack = shown.includes(course) ? [] : wayBackLines(table?.failures ?? [], line);
  return shown.map((section) =>
    section === recovery ? section.map((form) => ({ ...form, lines: [...form.lines, ...wayBack] })) : section,
  );
}

function isShown(section: Section): boolean {
  return section.length > 0;
}

function explanationSections(
  summary: Summary,
  { width, program, folder, hasTryFixes }: ScreenLayout,
): Paragraph {
  const { explanation, improvements } = summary;
  const { cause, witness } = explanation;
  const { solution } = improvements ?? {};
  const line = proseWidth(width);
  const labelled = (label: string, text: string): Line[] =>
    labelledLines({ text: `${label}:`.padEnd("Cause:".length).concat(" "), style: "bold" }, { text }, line);
  const steps = stepTexts(summary, hasTryFixes === true);
  // Several reasons about one subject are one problem.
  const subjects = new Set(summary.judgement.reasons.map(({ of }) => nameText(of)));
  const further = summary.verdict.status === "warn" && !solution ? subjects.size - 1 : 0;
  return [
    growing(CAUSE_RANKS, cause.length, false, (count) => labelled("Cause", cause.slice(0, count).join(" "))),
    whole(0, [
      ...steps.flatMap(({ label, text }) => labelled(label, text)),
      ...(witness && !solution ? replayLines(witness, { folder, program, width: line }) : []),
      ...(improvements && !solution ? improvementLines(improvements, width, false) : []),
      ...styledLines(further > 0 ? ["--details has more reasons for the WARN."] : [], "dim"),
    ]),
  ];
}

export function assumptionSection(summary: Summary, width: number): Section {
  const forms = growing(ASSUMPTION_RANKS, Math.max(1, summary.assumptions.length), false, (count) =>
    wrapped(assumedSentences(summary, count).join(" "), width, "  "),
  );
  return forms.filter(({ lines }, index) => index === 0 || lines.length <= ASSUMPTION_LINES_MAX);
}
