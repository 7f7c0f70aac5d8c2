/** Prints the timeline of a disaster, the way back, and what the disaster leaves behind. */
import type { FailureOutcome } from "../../outages/types.js";
import { briefCourse, type CourseTable, recoveryCourse, wayBackCourse, withCourses } from "../course-text.js";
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

/** The numbers of rows that a table can have. */
const ROW_COUNTS = [3, 4, 5, 6, 7, 8, 9, 10, 12, 16, 20];
/** The shortest form comes before the first rows of the recovery table. So does a row for each long step of the only failure. */
const RANKS = { shortest: 0.45, header: 0.52, longSteps: 0.55, recovery: 1.5, wayBack: 1.6 };
const NOTE_RANKS = [0.6, 0.6, 0.6, 0.9, 0.9, 2, 2];

/** The first screen has the timeline of one failure. `showAll` prints those of all. */
export function courseParagraphs(
  failures: readonly FailureOutcome[],
  width: number,
  showAll: boolean,
): Paragraph[] {
  const shown = withCourses(failures).slice(0, showAll ? undefined : 1);
  const prose = (sentences: readonly string[]): Line[] => paragraphLines(sentences, width, "  ");
  // Other failures, and the fix for a missed RPO, matter more than the single steps.
  const hasRoom =
    failures.length === 1 && !failures[0]?.stores.some(({ objective }) => objective === "missed");
  const table = (
    tableOf: (max: number) => CourseTable | undefined,
    rank: number,
    hasHeader: boolean,
  ): Section => {
    if (showAll) return whole(0, tableLines(tableOf(Infinity), width, true));
    const forms = ROW_COUNTS.map((rows) => tableOf(rows));
    const readable = forms.findIndex((one) => !one?.rows.some(({ hidesLongStep }) => hidesLongStep));
    const bare = { rank: RANKS.shortest, lines: tableLines(forms[0], width, false) };
    return [
      bare,
      ...forms.map((form, index) => ({
        rank: index === 0 ? RANKS.header : index === readable && hasRoom ? RANKS.longSteps : rank,
        lines: tableLines(form, width, hasHeader),
      })),
    ];
  };
  const notes = failures
    .filter((outcome) => !shown.includes(outcome))
    .map((outcome) => namedSentences(troubleSentences(outcome, failures), outcome, failures))
    .filter((sentences) => sentences.length > 0);
  return [
    ...shown.flatMap((outcome) => {
      const brief = whole(RANKS.shortest, wrapped(briefCourse(outcome), width, "  "));
      const sentences = aftermathSentences(outcome, failures);
      return [
        [[...brief, ...table((max) => recoveryCourse(outcome, max), RANKS.recovery, true)]],
        [table((max) => wayBackCourse(outcome, max), RANKS.wayBack, recoveryCourse(outcome) === undefined)],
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
