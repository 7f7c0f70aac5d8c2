/**
 * The first screen of `run`. It has fixed parts, in this order: the verdict, at most two tables, one cause, one
 * next step, what was simulated and what is missing, the assumptions and the files.
 * Only the rows of the tables and the list of assumptions give way to its height.
 *
 * `--details` is the same screen uncut. It continues after the next step with what the screen has no part for (details.ts).
 */

import { REQUEST_METRICS } from "../../assessment/judgement/requirements.ts";
import { nameText } from "../../base/words.ts";
import { UNSEARCHED_NOTE } from "../data/service-states.ts";
import { type ServiceTable, showsObjective } from "../data/service-table.ts";
import { inventoryLines } from "../inventory-text.ts";
import { marginRows } from "../margin-text.ts";
import { yearlySentences } from "../recovery-text.ts";
import { assumedSentences, stepTexts } from "../summary/closing-text.ts";
import { hasFurtherReasons } from "../summary/details.ts";
import { unstated, verdictOf } from "../summary/prose.ts";
import { isHarmed } from "../summary/services.ts";
import type { Summary } from "../summary/types.ts";
import { loadSentence, shortageSentence } from "../survivor-text.ts";
import { uncoveredNotes } from "../uncovered-text.ts";
import { allCourseLines, courseSection, wayBackLines } from "./course.ts";
import { allAssumptionLines, detailParagraphs } from "./details.ts";
import { addedText, scopeSentences, troubleSentences } from "./failure-notes.ts";
import { improvementLines } from "./improvements.ts";
import { accountLines } from "./inventory.ts";
import { marginSection } from "./margins.ts";
import { objectiveSection, spareLines } from "./objectives.ts";
import { recoveryLines } from "./recovery.ts";
import { replayLines } from "./risks.ts";
import { FIRST_SCREEN_LINES, fittedLines, growing, type Paragraph, type Section, whole } from "./screen.ts";
import { allServiceLines, serviceSection, type TableNotes } from "./service-table.ts";
import { solutionSections } from "./solution.ts";
import { joinedSections, type Line, labelledLines, styledLines } from "./styles.ts";
import { verdictLines } from "./summary.ts";
import { keyNumberLines, serviceLines } from "./summary-tables.ts";
import { proseLines, proseWidth, wrapped } from "./wrap.ts";

export interface ScreenLayout {
  readonly width: number;
  /** The shell words that start Seatrial. */
  readonly program?: string | undefined;
  /** The results folder. */
  readonly folder: string;
  readonly hasTryFixes?: boolean | undefined;
  /** Set by `--details`. */
  readonly showAll?: boolean | undefined;
}

/** The parts that do not come from the summary. */
interface ScreenFrame {
  readonly serviceTable: ServiceTable | null;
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
  const { showAll = false } = layout;
  const shown = { ...verdict, ...verdictOf(verdict.status, opening.sentences) };
  const solution = summary.improvements ? solutionSections(summary.improvements, layout, showAll) : [];
  // A solution takes the room of all but the first table, and of the notes.
  const yielding = (section: Section): Section =>
    solution.length === 0 ? section : section.map((form) => ({ ...form, rank: form.rank + SOLUTION_RANK }));
  const tables = tableSections(summary, layout, frame).map((table, index) =>
    index > 0 ? yielding(table) : table,
  );
  const notes = [
    whole(
      0,
      uncoveredNotes(recovery, terms).flatMap((note) => wrapped(note, width, "  ")),
    ),
    whole(0, wrapped(summary.margins && marginRows(summary).length === 0 ? NO_MARGINS : "", width)),
    whole(1, proseLines([shortageSentence(summary)], width)),
    whole(0, showAll ? spareLines(summary, width) : []),
  ];
  const answer: Paragraph[] = [
    [
      whole(0, [
        ...verdictLines(shown, layout.width),
        ...proseLines([unchallenged ?? ""], width),
        ...frame.incomplete,
      ]),
    ],
    ...tables.slice(0, -1).map((table) => [table]),
    [tables.at(-1) ?? [], whole(0, proseLines([loadSentence(summary)], width)), ...notes.map(yielding)],
    ...(showAll ? allCourseLines(recovery?.failures ?? [], width).map((lines) => [whole(0, lines)]) : []),
    explanationSections(summary, layout),
    solution,
  ];
  const account = whole(0, accountLines(inventoryLines(summary.inventory), width));
  const closing = [account, assumptionSection(summary, width, showAll), whole(0, frame.files)];
  if (!showAll) return fittedLines([...answer, closing], FIRST_SCREEN_LINES);
  const uncut = fittedLines(answer, Infinity);
  return joinedSections([
    uncut,
    ...detailParagraphs(summary, layout, uncut),
    fittedLines([closing], Infinity),
  ]);
}

function tableSections(
  summary: Summary,
  { width, showAll = false }: ScreenLayout,
  { serviceTable, isolation }: ScreenFrame,
): Section[] {
  const line = proseWidth(width);
  const margins = marginSection(marginRows(summary), line, showAll);
  const objectives = objectiveTable(summary, showAll ? null : serviceTable, line, showAll);
  const rules = isolation.length === 0 ? [] : whole(1, isolation);
  if (showAll) {
    const failures = recoveryLines(summary.recovery, summary, width);
    const services = serviceTable ? allServiceLines(serviceTable, width) : [];
    const others = failures.length === 0 ? harmSection(summary, width, showAll) : [];
    return [whole(0, services), objectives, margins, rules, others, whole(0, failures)].filter(isShown);
  }
  const failures = summary.recovery?.failures ?? [];
  const course = courseSection(failures, line);
  const notes = failureNotes(summary, serviceTable?.isUnsearched === true, isShown(course));
  const services = serviceTable ? serviceSection(serviceTable, notes, width) : [];
  const others = serviceTable ? [] : harmSection(summary, width, showAll);
  const bounds = isShown(margins) ? margins : objectives;
  // A timeline has only one failure, whose figures the margins have. Only the table of services shows harm that they do not bound.
  const isRepeated = isShown(margins) && isShown(course) && failures[0]?.result !== "warn";
  const shown = [bounds, isRepeated ? [] : services, course, rules, others]
    .filter(isShown)
    .slice(0, TABLES_MAX);
  const wayBack = shown.includes(course) ? [] : wayBackLines(failures, line);
  return shown.map((section) =>
    section === services ? section.map((form) => ({ ...form, lines: [...form.lines, ...wayBack] })) : section,
  );
}

/** Has the objectives that neither the margins nor `table` show. Beside the values with fixes, it has all. */
function objectiveTable(
  summary: Summary,
  table: ServiceTable | null,
  width: number,
  showAll: boolean,
): Section {
  const margins = marginRows(summary);
  const fixed = summary.improvements?.solution?.reached ?? [];
  const objectives = summary.objectives
    .filter((objective) => objective.status === "warn" || margins.every(({ result }) => result !== objective))
    .filter((objective) => fixed.length > 0 || !showsObjective(table, objective));
  return objectiveSection(objectives, width, showAll, fixed);
}

/** The notes of the table of services, which are about the failures that an objective covers. */
function failureNotes(summary: Summary, isUnsearched: boolean, hasTimeline: boolean): TableNotes {
  const { recovery, unchallenged } = summary;
  if (recovery === null) return { required: [], optional: [] };
  const covered = recovery.failures.filter(({ isUncovered }) => !isUncovered);
  const failures = covered.length === 0 ? recovery.failures : covered;
  return {
    required: [
      ...scopeSentences(recovery, failures, summary),
      ...(hasTimeline ? [] : troubleSentences(failures)),
      ...yearlySentences(recovery).slice(0, 1),
    ],
    optional: [isUnsearched && unchallenged === undefined ? UNSEARCHED_NOTE : "", addedText(recovery)],
  };
}

/** Without a table of services, this has the Services whose requests failed, or else the key numbers. */
function harmSection(summary: Summary, width: number, showAll: boolean): Section {
  const { facts, keyNumbers, services, recovery, runs } = summary;
  const numbers = showAll ? facts.flatMap(({ metric }) => metric ?? []) : keyNumbers;
  const table = services.some(isHarmed)
    ? serviceLines(summary, width, showAll)
    : keyNumberLines(
        numbers.filter(({ metric }) => !REQUEST_METRICS.includes(metric)),
        runs,
      );
  const trouble = troubleSentences(recovery?.failures ?? []);
  if (table.length === 0 && trouble.length === 0) return [];
  const notes = [unstated(summary).incident, ...trouble].join(" ");
  return whole(1, [...table, ...styledLines(wrapped(notes, proseWidth(width)), "dim")]);
}

function isShown(section: Section): boolean {
  return section.some(({ lines }) => lines.length > 0);
}

function explanationSections(
  summary: Summary,
  { width, program, folder, hasTryFixes, showAll = false }: ScreenLayout,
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
  const isCut = summary.verdict.status === "warn" && !solution && !showAll && subjects.size > 1;
  return [
    growing(CAUSE_RANKS, cause.length, showAll, (count) =>
      labelled("Cause", cause.slice(0, count).join(" ")),
    ),
    whole(0, [
      ...steps.flatMap(({ label, text }) => labelled(label, text)),
      ...(witness && !solution ? replayLines(witness, { folder, program, width: line }) : []),
      ...(improvements && !solution ? improvementLines(improvements, width, showAll) : []),
      ...styledLines(
        isCut && hasFurtherReasons(summary) ? ["--details has more reasons for the WARN."] : [],
        "dim",
      ),
    ]),
  ];
}

/** People act on a PASS, so the assumptions that decide it do not give way to the rows of a table. */
function assumptionSection(summary: Summary, width: number, showAll: boolean): Section {
  if (showAll) return whole(0, allAssumptionLines(summary, width));
  const { assumptions, verdict } = summary;
  const deciding = verdict.status === "pass" ? assumptions.filter(({ decidesResult }) => decidesResult) : [];
  const countMin = Math.max(1, Math.min(deciding.length, ASSUMPTION_RANKS.length));
  const ranks = ASSUMPTION_RANKS.map((rank, index) => (index < countMin ? 0 : rank));
  const forms = growing(ranks, Math.max(1, assumptions.length), false, (count) =>
    wrapped(assumedSentences(summary, count).join(" "), width, "  "),
  );
  return forms.filter(({ lines }, index) => index < countMin || lines.length <= ASSUMPTION_LINES_MAX);
}
