/** The content of a drill's sheet, which the page, drill.csv and the terminal share. */
import { infiniteText } from "../../base/metrics/run-values.ts";
import { durationText } from "../../base/units/duration-text.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import { estimateOf } from "../../drill/expected.ts";
import { printedTimes } from "../../drill/printed-times.ts";
import { isRestoreDrill } from "../../drill/restore-stages.ts";
import { type Section, sheetStages } from "../../drill/sheet-stages.ts";
import { BEGIN, isAmount, type Stage } from "../../drill/stages.ts";
import type { Prediction } from "../../drill/types.ts";
import type { Table } from "../../experiments/results/columns.ts";
import { summaryOf } from "../summary/summary.ts";
import type { Headline } from "../summary/types.ts";
import { type FailureInstructions, failureInstructions } from "./failure-instructions.ts";
import { type Safety, safetyOf } from "./safety.ts";
import { stageInstruction } from "./stage-instructions.ts";

export const SHEET_FILE = "drill.csv";

export interface SheetRow {
  readonly row: number;
  readonly id: string;
  readonly section: Section;
  readonly stage: string;
  /** The row from whose end the stage counts. */
  readonly since: string;
  readonly expected: string;
  /** Empty unless the runs differ. */
  readonly range: string;
  readonly endsAt: string;
  readonly how: string;
}

export interface Sheet extends FailureInstructions, Safety {
  readonly scenario: string;
  readonly failure: string;
  readonly runs: number;
  /** The run whose times are expected, counted from 0 for the slowest. */
  readonly rank: number;
  /** Set if the drill takes place on a separate system, of which the cluster records nothing. */
  readonly isSeparate?: true;
  /** That of the model, under this failure. */
  readonly verdict: Headline;
  readonly rows: readonly SheetRow[];
}

export function sheetOf(prediction: Prediction): Sheet {
  const { exercise, model, expectation, objectives } = prediction;
  const stages = sheetStages(expectation, objectives);
  const instructions = failureInstructions(exercise, prediction);
  const timesOf = printedTimes(expectation, objectives);
  const safety = safetyOf(stages, (id) => timesOf(id).endUs, prediction);
  const ids = [BEGIN, ...stages.map(({ id }) => id)];
  const first: SheetRow = {
    row: 1,
    id: `${BEGIN}/${exercise.name}`,
    section: "Recovery",
    stage: `the ${exercise.isDrain ? "drain" : exercise.failure && !isRestoreDrill(exercise) ? "failure" : "drill"} begins (clock time)`,
    since: "",
    expected: "",
    range: "",
    endsAt: "0s",
    how: `Target: ${instructions.target}. ${instructions.cause}`,
  };
  const rows = stages.map((stage, index): SheetRow => {
    const { id, section, text, detail } = stage;
    const { after, takesUs, endUs } = timesOf(id);
    const takes = estimateOf(expectation, id, after);
    const varies = takes && takes.maxUs - takes.minUs > Math.max(5 * SECOND, 0.1 * takes.medianUs);
    return {
      row: index + 2,
      id,
      section,
      stage: text,
      since: isAmount(stage) ? "" : `row ${ids.indexOf(after) + 1}`,
      expected: takesUs < Infinity ? durationText(takesUs) : endlessText(stage),
      range: varies ? `${timeText(takes.minUs)} to ${timeText(takes.maxUs)}` : "",
      endsAt: endUs < Infinity && !isAmount(stage) ? durationText(endUs) : "",
      how: `${stageInstruction(stage, prediction)}${detail ? ` The slowest run has ${detail}.` : ""}`,
    };
  });
  return {
    scenario: model.name,
    failure: exercise.name,
    runs: expectation.runs.length,
    rank: expectation.rank ?? 0,
    ...(isRestoreDrill(exercise) && { isSeparate: true }),
    verdict: modelVerdict(prediction),
    target: instructions.target,
    cause: instructions.cause,
    undo: safety.undoSteps.join(" "),
    ...safety,
    rows: [first, ...rows].map((one) =>
      one.row === safety.noReturn?.row ? { ...one, how: `POINT OF NO RETURN. ${one.how}` } : one,
    ),
  };
}

export function modelVerdict({ results }: Prediction): Headline {
  return summaryOf(results, () => "").verdict;
}

/** Stands in the place of the time of a stage that has no end. `parseSheetTime` reads it as a failure. */
export function endlessText({ kind }: Stage): string {
  return kind === "dataLoss" ? infiniteText("rpo") : "no end";
}

/** People measure whole seconds. */
export function timeText(us: Micros): string {
  const seconds = Math.round(Math.abs(us) / SECOND);
  return `${us < 0 && seconds > 0 ? "-" : ""}${durationText(seconds * SECOND)}`;
}

export function sheetTable({ rows, harm, prepare, abort, undoSteps }: Sheet): Table {
  const notes = [
    ...harm.map((text) => ["Expected harm", text]),
    ...prepare.map((text) => ["Before you begin", text]),
    ...abort.map((text) => ["When to abort", text]),
    ...undoSteps.map((text) => ["To undo it", text]),
  ];
  return {
    file: SHEET_FILE,
    header: ["row", "stage", "since", "expected", "expectedEnd", "measured", "how", "id"],
    // A note has no id, and its text is in the column of the instructions.
    about: (cell) => [cell(cell("id") === "" ? "how" : "stage")],
    displayNameAfter: "stage",
    rows: [
      ...rows.map(({ row, stage, since, expected, endsAt, how, id }) => [
        row,
        stage,
        since,
        expected,
        endsAt,
        "",
        how,
        id,
      ]),
      ...notes.map(([label = "", text = ""]) => ["", label, "", "", "", "", text, ""]),
    ],
  };
}
