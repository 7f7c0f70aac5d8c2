/** The parts that only the short report of a scenario with objectives or failures has. */

import type { VerdictStatus } from "../../assessment/label.ts";
import { secondsText } from "../../base/units/duration-text.ts";
import { listText } from "../../base/words.ts";
import type { FailureOutcome } from "../../outages/types.ts";
import { withCourses } from "../course-text.ts";
import { type MarginText, marginRows, marginsNote } from "../margin-text.ts";
import { type PlaceholderNames, restsOnSentences } from "../print/placeholder-text.ts";
import type { PlaceholderValue } from "../print/placeholders.ts";
import { assumedSentences } from "../summary/closing-text.ts";
import { decidingCauses, objectiveResultCell } from "../summary/prose.ts";
import type { ObjectiveResult, Summary } from "../summary/types.ts";
import { loadSentences } from "../survivor-text.ts";
import type { Chart } from "./chart-types.ts";
import { type Course, coursesOf, stageCourses } from "./run-courses.ts";
import type { FailureResults } from "./run-failures.ts";
import { type ServiceTable, showsObjective } from "./service-table.ts";
import { placeText } from "./verdict.ts";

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
  /** The objectives whose result the table of services does not show, such as those on other metrics. */
  readonly otherObjectives: Brief["objectives"];
  /** The sentences below the headline. Unlike the verdict's detail, they leave the placeholders to `caveats`. */
  readonly detail: string;
  /**
   * Short sentences on what could make the result false. The warnings about the input are not among them: those that could are
   * doubts, or parts that are not simulated, and so the verdict already states them.
   */
  readonly caveats: readonly string[];
  /** Whether the scenario has objectives or requirements. */
  readonly isJudged: boolean;
  /** The stages of the recovery from each failure that has any. */
  readonly courses: readonly Course[];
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
  readonly source: "given" | "placeholder" | "assumed";
  /** The setting that a cause blames, such as `spec.replicas`. */
  readonly setting?: string;
}

/** With the limits on the failures, the stages and the remedies, this keeps the report short. */
const INPUTS_MAX = 8;

/** Returns null if the scenario has neither objectives nor failures. */
export function briefOf(
  summary: Summary,
  byFailure: readonly FailureResults[],
  table: ServiceTable | null = null,
  runWarnings: readonly string[] = [],
  placeholders: PlaceholderNames = { all: [], deciding: [] },
  placeholderValues: readonly PlaceholderValue[] = [],
): Brief | null {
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
    otherObjectives: objectives.filter((one) => !showsObjective(table, one)).map(objectiveRow),
    detail: [
      ...summary.opening.sentences.slice(1),
      ...(summary.unchallenged === undefined ? [] : [summary.unchallenged]),
      ...loadSentences(summary),
      ...assumedSentences({ ...summary, assumptions: [] }, 0),
    ].join(" "),
    caveats: [
      ...restsOnSentences(placeholders),
      ...doubtSentences(summary),
      ...runWarnings.map((text) => `Warning: ${text}`),
    ],
    isJudged: objectives.length > 0 || summary.judgement.result !== "none",
    courses: courses.filter((one) => one === courses.find(({ failure }) => failure === one.failure)),
    course: course && { ...course, notes: [...course.notes, ...endless] },
    inputs: [
      ...withCourses(failures)
        .filter(({ failure }) => failure === course?.failure)
        .flatMap((outcome) => runbookInputs(outcome, placeholderValues)),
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
    status: one.hasNoSubject ? "none" : one.status,
  };
}

/** Kubernetes' defaults have no line in a file, and are left to the list of assumptions. */
function doubtSentences({ assumptions }: Summary): string[] {
  const doubts = assumptions.filter(
    (one) => one.decidesResult && !one.isPlaceholder && one.line !== undefined,
  );
  // What follows a semicolon says how to change the files.
  return doubts.map(({ text }) => `Assumed: ${text.replace(/; .*/s, "")}.`);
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

/** The sum is a placeholder while one of its times is. */
function runbookInputs(
  { timeline }: FailureOutcome,
  placeholders: readonly PlaceholderValue[],
): DecidingInput[] {
  const stages = (timeline?.stages ?? []).filter(({ runbook }) => runbook !== undefined);
  const seconds = stages.reduce((sum, { fromSeconds, toSeconds }) => sum + toSeconds - fromSeconds, 0);
  const isInvented = placeholders.some(({ owner }) => stages.some(({ runbook }) => runbook === owner));
  const text = `the runbook's trigger, decision and steps take ${secondsText(Math.round(seconds))}`;
  return seconds === 0 ? [] : [{ text, place: "actors", source: isInvented ? "placeholder" : "given" }];
}

function settingInputs({ causes }: Summary): DecidingInput[] {
  return decidingCauses(causes)
    .filter(({ location }) => location !== "")
    .map(({ setting, location }) => ({
      text: `the setting ${setting}`,
      place: location,
      source: "given",
      setting,
    }));
}

function assumedInputs({ assumptions }: Summary): DecidingInput[] {
  const deciding = new Set([
    ...assumptions.filter((one) => one.decidesResult),
    ...assumptions.filter((one) => one.isKey),
  ]);
  return Array.from(deciding, (assumption) => ({
    text: assumption.text,
    place: placeText(assumption),
    source: assumption.isPlaceholder ? "placeholder" : "assumed",
  }));
}
