/** The timelines of the disasters in a report. */
import type { FailureOutcome } from "../../outages/types.js";
import { type CourseTable, recoveryCourse, wayBackCourse, withCourses } from "../course-text.js";
import { aftermathSentences } from "../disaster-text.js";

export interface Course {
  readonly failure: string;
  /** The recovery and the way back, as far as the run has them. */
  readonly tables: readonly CourseTable[];
  readonly notes: readonly string[];
}

/** More rows would push the notes off the first screen. */
const ROWS_MAX = 12;

/** The one for the first screen comes first. */
export function coursesOf(failures: readonly FailureOutcome[]): Course[] {
  return withCourses(failures).map((outcome) => ({
    failure: outcome.failure,
    tables: [recoveryCourse(outcome, ROWS_MAX), wayBackCourse(outcome, ROWS_MAX)].flatMap(
      (table) => table ?? [],
    ),
    notes: aftermathSentences(outcome, failures),
  }));
}

/** For readers without JavaScript. */
export function courseTexts({ tables, notes }: Course): string[] {
  const texts = tables.map(
    ({ title, rows }) =>
      `${title}: ${rows.map(({ start, length, text }) => `at ${start}, ${length} ${text}`).join("; ")}.`,
  );
  return [...texts, ...notes];
}
