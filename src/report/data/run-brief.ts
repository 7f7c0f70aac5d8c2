/** The parts that only the short report of a scenario with objectives or failures has. */

import type { VerdictStatus } from "../../assessment/label.js";
import { secondsText } from "../../base/units/duration-text.js";
import { listText } from "../../base/words.js";
import type { FailureOutcome } from "../../outages/types.js";
import { withCourses } from "../course-text.js";
import { type MarginText, marginRows, marginsNote } from "../margin-text.js";
import { decidingCauses, objectiveResultCell } from "../summary/prose.js";
import type { ObjectiveResult, Summary } from "../summary/types.js";
import type { Chart } from "./chart-types.js";
import { type Course, coursesOf, stageCourses } from "./run-courses.js";
import type { FailureResults } from "./run-failures.js";
import { placeText } from "./verdict.js";

export interface Brief {
  /** The missed ones come first. */
  readonly objectives: readonly {
    readonly label: string;
    readonly reached: string;
    readonly result: string;
    /** Such as `34s to spare`, or "". */
    readonly spare: string;
    readonly status: VerdictStatus;
  }[];
  /** The recovery that decides the verdict. It is null if no outage ended. */
  readonly course: Course | null;
  readonly inputs: readonly DecidingInput[];
  readonly margins?: MarginChartData;
}

export interface MarginChartData extends Chart {
  readonly groups: readonly { readonly label: string; readonly margins: readonly MarginText[] }[];
}

interface DecidingInput {
  readonly text: string;
  /** The field or the line that sets it. */
  readonly place: string;
  readonly source: "given" | "assumed";
}

/** With the limits on the failures, the stages and the remedies, this keeps the report short. */
const INPUTS_MAX = 8;

/** Returns null if the scenario has neither objectives nor failures. */
export function briefOf(summary: Summary, byFailure: readonly FailureResults[]): Brief | null {
  const { objectives, recovery } = summary;
  if (objectives.length === 0 && recovery === null) return null;
  const failures = recovery?.failures ?? [];
  const courses = [...coursesOf(failures), ...stageCourses(byFailure)];
  const missed = failures.filter((one) => one.missed.includes("rto"));
  const [course = courses[0] ?? null] = missed.flatMap(({ failure }) =>
    courses.filter((one) => one.failure === failure),
  );
  const open = missed.flatMap(({ failure, rto }) =>
    rto?.censored && failure !== course?.failure ? failure : [],
  );
  const endless = open.length === 0 ? [] : [`Under ${listText(open, 2)}, there was no recovery to show.`];
  return {
    objectives: objectives.map(objectiveRow),
    course: course && { ...course, notes: [...course.notes, ...endless] },
    inputs: [
      ...withCourses(failures)
        .filter(({ failure }) => failure === course?.failure)
        .flatMap(runbookInputs),
      ...settingInputs(summary),
      ...assumedInputs(summary),
    ].slice(0, INPUTS_MAX),
    ...marginChart(summary),
  };
}

export function objectiveRow(one: ObjectiveResult): Brief["objectives"][number] {
  return {
    label: one.label,
    reached: one.measured,
    result: objectiveResultCell(one),
    spare: one.spareSeconds === undefined ? "" : `${secondsText(one.spareSeconds)} to spare`,
    status: one.status,
  };
}

function marginChart(summary: Summary): Pick<Brief, "margins"> {
  const groups = marginRows(summary).map(({ result, margins, notes }) => ({
    label: [result.label, ...notes].join(" "),
    margins,
  }));
  const all = groups.flatMap(({ margins }) => margins);
  const note = `A full bar has no margin left. ${marginsNote(all)}`;
  return all.length === 0 ? {} : { margins: { title: "The objectives hold while", note, groups } };
}

function runbookInputs({ timeline }: FailureOutcome): DecidingInput[] {
  const seconds = (timeline?.stages ?? [])
    .filter(({ runbook }) => runbook !== undefined)
    .reduce((sum, { fromSeconds, toSeconds }) => sum + toSeconds - fromSeconds, 0);
  const text = `the runbook's trigger, decision and steps take ${secondsText(Math.round(seconds))}`;
  return seconds === 0 ? [] : [{ text, place: "actors", source: "given" }];
}

function settingInputs({ causes }: Summary): DecidingInput[] {
  return decidingCauses(causes)
    .filter(({ location }) => location !== "")
    .map(({ setting, location }) => ({ text: `the setting ${setting}`, place: location, source: "given" }));
}

function assumedInputs({ assumptions }: Summary): DecidingInput[] {
  const deciding = new Set([
    ...assumptions.filter((one) => one.decidesResult),
    ...assumptions.filter((one) => one.isKey),
  ]);
  return Array.from(deciding, (one) => ({ text: one.text, place: placeText(one), source: "assumed" }));
}
