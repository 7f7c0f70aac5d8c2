/** Prints the timeline of a disaster, the way back, and what the disaster leaves behind. */
import type { FailureOutcome } from "../../outages/types.ts";
import { type CourseTable, recoveryCourse, wayBackCourse, withCourses } from "../course-text.ts";
import type { Section } from "./screen.ts";
import { type Line, styledLines } from "./styles.ts";
import { wrapped } from "./wrap.ts";

/** The numbers of rows that the timeline can have, with their ranks. */
const FORMS = [
  { rank: 0, rows: 3 },
  { rank: 1, rows: 5 },
  { rank: 1.5, rows: 7 },
  { rank: 2, rows: 7, rowsBack: 3 },
  { rank: 3, rows: 9, rowsBack: 5 },
  { rank: 6, rows: 16, rowsBack: 9 },
];

/** The timeline of the runbooks, if there is only one failure. The shortest forms have one sentence for the way back. */
export function courseSection(failures: readonly FailureOutcome[], width: number): Section {
  const [outcome] = failures.length === 1 ? withCourses(failures) : [];
  if (outcome === undefined) return [];
  return FORMS.map(({ rank, rows, rowsBack }) => {
    const back =
      rowsBack === undefined
        ? wayBackLines(failures, width)
        : tableLines(wayBackCourse(outcome, rowsBack), width);
    return { rank, lines: [...tableLines(recoveryCourse(outcome, rows), width), ...back] };
  });
}

/** For a screen that has no room for the timeline. */
export function wayBackLines(failures: readonly FailureOutcome[], width: number): Line[] {
  const [only, second] = failures;
  const wayBack = only && second === undefined ? wayBackCourse(only) : undefined;
  return wayBack ? wrapped(`${wayBack.title}.`, width, "  ") : [];
}

/** The timelines of all failures, and of their ways back. */
export function allCourseLines(failures: readonly FailureOutcome[], width: number): Line[][] {
  return withCourses(failures).flatMap((outcome) => [
    tableLines(recoveryCourse(outcome), width),
    tableLines(wayBackCourse(outcome), width),
  ]);
}

function tableLines(table: CourseTable | undefined, width: number): Line[] {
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
    ...styledLines([header], "dim"),
    ...lines,
  ];
}
