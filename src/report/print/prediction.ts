/** What the printed report of a run needs beyond the data of its screen. */

import type { FailureOutcome } from "../../outages/types.js";
import type { RunReportInput } from "../data/run.js";
import type { Brief } from "../data/run-brief.js";
import { objectiveRow } from "../data/run-brief.js";
import { type Course, coursesOf, stageCourses } from "../data/run-courses.js";
import type { FailureResults } from "../data/run-failures.js";
import { aftermathSentences } from "../disaster-text.js";
import { assumedSentences } from "../summary/closing-text.js";
import { assumptionsText, tableRemarks } from "../summary/prose.js";
import type { Summary } from "../summary/types.js";
import { uncoveredNotes } from "../uncovered-text.js";
import type { SourcedInputs } from "./inputs.js";
import { type LoadRow, loadRows } from "./load.js";
import { type SystemDrawing, systemOf } from "./system.js";
import { untriedSentences } from "./untried.js";

export interface Prediction {
  /** All that follows the headline of the verdict, including the sentences for which the screen has no room. */
  readonly detail: string;
  readonly objectives: Brief["objectives"];
  readonly system: SystemDrawing;
  /** Names the failures, for a report that has no table of them. */
  readonly incident: string;
  readonly remarks: readonly string[];
  readonly untried: readonly string[];
  readonly load: readonly LoadRow[];
  readonly courses: readonly Course[];
  readonly hasMargins: boolean;
  readonly inputs: SourcedInputs["rows"];
  /** Those that `inputs` lacks. */
  readonly assumptions: readonly string[];
  readonly hash: string | undefined;
  readonly command: string;
}

/** Two timelines of this length fit on a page. */
const [COURSES_MAX, ROWS_MAX] = [3, 24];

/** `deciding` is the failure whose timeline the screen shows. */
export function predictionOf(
  parts: RunReportInput,
  byFailure: readonly FailureResults[],
  deciding: string | undefined,
): Prediction {
  const { summary, model, input, runs, sourcedInputs, hash } = parts;
  const failures = summary.recovery?.failures ?? [];
  const { rows = [], placeholders = [] } = sourcedInputs ?? {};
  const { sentences, reasons, notes } = summary.opening;
  const caveats = [
    summary.unchallenged ?? [],
    assumedSentences(summary, 0),
    decidingSentences(summary),
  ].flat();
  const flags = [summary.improvements && "--try-fixes", summary.margins && "--margins"];
  return {
    detail: [...new Set([...sentences.slice(1), ...reasons, ...notes, ...caveats])].join(" "),
    objectives: summary.objectives.map(objectiveRow),
    system: systemOf(model, runs[0]),
    incident: summary.incident || "No failure was simulated.",
    remarks: tableRemarks(summary),
    untried: [
      uncoveredNotes(summary.recovery, summary.terms),
      untriedSentences(model, input, failures),
    ].flat(),
    load: loadRows(failures),
    courses: printedCourses(failures, byFailure, deciding),
    hasMargins: summary.margins !== undefined,
    inputs: rows,
    assumptions: [...new Set(summary.assumptions.map(({ text }) => text))].filter(
      (text) => !placeholders.includes(text),
    ),
    hash,
    command: [parts.command(), ...flags].filter(Boolean).join(" "),
  };
}

/** As many as the terminal's first screen has. The last section lists all. */
const DECIDING_MAX = 4;

/** People act on objectives that are met, and many read only the first page. */
function decidingSentences({ verdict, assumptions }: Summary): string[] {
  const deciding = assumptions.filter(({ decidesResult }) => decidesResult).slice(0, DECIDING_MAX);
  return verdict.status !== "fail" && deciding.length > 0 ? [assumptionsText({ assumptions: deciding })] : [];
}

/** A reviewer asks for the disaster and its runbook, even if a smaller failure is nearer to its objective. */
function printedCourses(
  failures: readonly FailureOutcome[],
  byFailure: readonly FailureResults[],
  deciding: string | undefined,
): Course[] {
  const runbooks = coursesOf(failures, ROWS_MAX);
  const endless = failures
    .filter(({ rto }) => rto?.censored)
    .map((one): Course => {
      const text = `Under ${one.failure}, requests still fail when the run ends, and no runbook has performed a step.`;
      return { failure: one.failure, tables: [], notes: [text, ...aftermathSentences(one)] };
    });
  const all = [...runbooks, ...endless, ...stageCourses(byFailure)];
  const disasters = failures.flatMap((one) => (one.class === "anySite" ? one.failure : []));
  return [...new Set([disasters[0], deciding, runbooks[0]?.failure, ...disasters])]
    .flatMap((name) => all.find(({ failure }) => failure === name) ?? [])
    .slice(0, COURSES_MAX);
}
