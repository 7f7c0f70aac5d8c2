/** The timelines on paper. Their times count from the failure. */

import type { FailureOutcome } from "../../outages/types.ts";
import { type CourseTable, recoveryCourse, wayBackCourse, withCourses } from "../course-text.ts";
import { type Course, stageCourses } from "../data/run-courses.ts";
import type { FailureResults } from "../data/run-failures.ts";
import { aftermathFacts } from "../disaster-text.ts";

/** Two timelines of this length fit on a page. */
const [COURSES_MAX, ROWS_MAX] = [3, 24];

/**
 * A reviewer asks for the disaster and its runbook, even if a smaller failure is nearer to its objective. `deciding` is the
 * failure that decides the verdict.
 */
export function printedCourses(
  failures: readonly FailureOutcome[],
  byFailure: readonly FailureResults[],
  deciding: string | undefined,
): Course[] {
  const runbooks = withCourses(failures).map(
    (outcome): Course => ({
      failure: outcome.failure,
      tables: [recoveryCourse(outcome, ROWS_MAX), wayBackOf(outcome)].flatMap((table) => table ?? []),
      notes: aftermathFacts(outcome),
    }),
  );
  const endless = failures
    .filter(({ rto }) => rto?.censored)
    .map((outcome): Course => {
      const text = `Under ${outcome.failure}, requests still fail when the run ends, and no runbook has performed a step.`;
      return { failure: outcome.failure, tables: [], notes: [text, ...aftermathFacts(outcome)] };
    });
  const all = [...runbooks, ...endless, ...stageCourses(byFailure)];
  const disasters = failures.flatMap((outcome) => (outcome.class === "anySite" ? outcome.failure : []));
  return [...new Set([disasters[0], deciding, runbooks[0]?.failure, ...disasters])]
    .flatMap((name) => all.find(({ failure }) => failure === name) ?? [])
    .slice(0, COURSES_MAX);
}

function wayBackOf(outcome: FailureOutcome): CourseTable | undefined {
  return wayBackCourse(outcome, ROWS_MAX, "had not ended when the run did");
}
