/** The timelines of the recoveries in a report. */
import { secondsText } from "../../base/units/duration-text.ts";
import { SECOND } from "../../base/units/time.ts";
import { nameText } from "../../base/words.ts";
import type { FailureOutcome } from "../../outages/types.ts";
import { type CourseTable, recoveryCourse, wayBackCourse, withCourses } from "../course-text.ts";
import { aftermathSentences } from "../disaster-text.ts";
import { shownStages } from "../phrases/stages.ts";
import type { WorstRun } from "../summary/types.ts";
import type { FailureResults } from "./run-failures.ts";

export interface Course {
  readonly failure: string;
  /** The name of the Service that recovers, if the course is about one. */
  readonly name?: string | undefined;
  /** The recovery and the way back, as far as the run has them. */
  readonly tables: readonly CourseTable[];
  readonly notes: readonly string[];
}

/** More rows would push the notes off the first screen. */
const ROWS_MAX = 12;

/** The one for the first screen comes first. */
export function coursesOf(failures: readonly FailureOutcome[], rowsMax = ROWS_MAX): Course[] {
  return withCourses(failures).map((outcome) => ({
    failure: outcome.failure,
    name: outcome.timeline ? nameText(outcome.timeline.of) : undefined,
    tables: [recoveryCourse(outcome, rowsMax), wayBackCourse(outcome, rowsMax)].flatMap(
      (table) => table ?? [],
    ),
    notes: aftermathSentences(outcome),
  }));
}

/** The slowest recovery from each failure, by the stages of the cluster. It needs no runbook. */
export function stageCourses(byFailure: readonly FailureResults[]): Course[] {
  return byFailure.flatMap(
    ({ summary: { worstRun, recovery }, failure = recovery?.failures[0]?.failure }) => {
      if (failure === undefined || !worstRun?.stages.length) return [];
      const tables = [stageTable(`Under ${failure}, ${worstRun.text}`, worstRun.stages)];
      return [{ failure, name: worstRun.service, tables, notes: [] }];
    },
  );
}

export function stageTable(title: string, all: WorstRun["stages"]): CourseTable {
  const stages = shownStages(all.map(({ stage, seconds }) => ({ stage, durationUs: seconds * SECOND })));
  const rows = stages.map(({ seconds, text }, index) => {
    const start = secondsText(stages.slice(0, index).reduce((sum, one) => sum + one.seconds, 0));
    return { kind: "cluster" as const, start, length: secondsText(seconds), seconds, text };
  });
  return { title, rows };
}

/** For readers without JavaScript. */
export function courseTexts({ tables, notes }: Course): string[] {
  const texts = tables.map(
    ({ title, rows }) =>
      `${title}: ${rows.map(({ start, length, text }) => `at ${start}, ${length} ${text}`).join("; ")}.`,
  );
  return [...texts, ...notes];
}
