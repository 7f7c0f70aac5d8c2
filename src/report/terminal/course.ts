/** Prints the timeline of a disaster, the way back, and what the disaster leaves behind. */
import type { FailureOutcome } from "../../outages/types.js";
import { type CourseTable, recoveryCourse, wayBackCourse, withCourses } from "../course-text.js";
import {
  aftermathSentences,
  capacitySentences,
  copySentences,
  idleRunbookSentences,
  namedSentences,
} from "../disaster-text.js";
import { growing, type Paragraph, type Section, whole } from "./screen.js";
import { type Line, styledLines } from "./styles.js";
import { paragraphLines, wrapped } from "./wrap.js";

/** The number of rows of each form of a table, and its rank. The shortest forms come before any further row of the recovery table. */
const FORMS = [
  { rows: 4, rank: 0.5 },
  { rows: 6, rank: 0.8 },
  { rows: 8, rank: 1 },
  { rows: 12, rank: 2 },
  { rows: 20, rank: 3 },
] as const;

const NOTE_RANKS = [0.6, 0.6, 0.6, 0.9, 0.9, 2, 2];

/** The first screen has the timeline of one failure. `showAll` prints those of all. */
export function courseParagraphs(
  failures: readonly FailureOutcome[],
  width: number,
  showAll: boolean,
): Paragraph[] {
  const shown = withCourses(failures).slice(0, showAll ? undefined : 1);
  const prose = (sentences: readonly string[]): Line[] => paragraphLines(sentences, width, "  ");
  const table = (tableOf: (max: number) => CourseTable | undefined, hasHeader: boolean): Section =>
    showAll
      ? whole(0, tableLines(tableOf(Infinity), width, true))
      : FORMS.map(({ rows, rank }) => ({ rank, lines: tableLines(tableOf(rows), width, hasHeader) }));
  const notes = failures
    .filter((outcome) => !shown.includes(outcome))
    .map((outcome) => namedSentences(troubleSentences(outcome, failures), outcome, failures))
    .filter((sentences) => sentences.length > 0);
  return [
    ...shown.flatMap((outcome) => {
      const sentences = aftermathSentences(outcome, failures);
      return [
        [table((max) => recoveryCourse(outcome, max), true)],
        [table((max) => wayBackCourse(outcome, max), recoveryCourse(outcome) === undefined)],
        [growing(NOTE_RANKS, sentences.length, showAll, (count) => prose(sentences.slice(0, count)))],
      ];
    }),
    ...notes.slice(0, showAll ? undefined : 1).map((sentences) => [whole(2, prose(sentences))]),
  ];
}

/** Without a timeline, enough capacity is not worth a sentence. */
function troubleSentences(outcome: FailureOutcome, failures: readonly FailureOutcome[]): string[] {
  return [
    ...idleRunbookSentences(outcome),
    ...((outcome.carriedLoad?.fraction ?? 1) < 1 ? capacitySentences(outcome, failures) : []),
    ...copySentences(outcome),
  ];
}

function tableLines(table: CourseTable | undefined, width: number, hasHeader: boolean): Line[] {
  if (table === undefined) return [];
  const rows = [{ start: "AT", length: "TAKES", text: "" }, ...table.rows];
  const startWidth = Math.max(...rows.map(({ start }) => start.length));
  const lengthWidth = Math.max(...rows.map(({ length }) => length.length));
  const [header = "", ...lines] = rows.flatMap(({ start, length, text }) => {
    const times = `  ${start.padStart(startWidth)}  ${length.padStart(lengthWidth)}`;
    const [first, ...others] = wrapped(text, width - times.length - 2);
    return [
      `${times}  ${first ?? ""}`.trimEnd(),
      ...others.map((line) => `${" ".repeat(times.length + 2)}${line}`),
    ];
  });
  return [
    ...styledLines(wrapped(`${table.title}:`, width, "  "), "bold"),
    ...styledLines(hasHeader ? [header] : [], "dim"),
    ...lines,
  ];
}
