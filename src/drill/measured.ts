/** Reads a filled-in drill.csv. Rows are found by their ids, so they may have been sorted, deleted or reworded. */

import { fromTextCell } from "../base/csv-text.ts";
import { DAY, type Micros } from "../base/units/time.ts";
import { type CsvRow, HEAD_LENGTH, missingColumns, readCsv } from "../kube/read/csv.ts";
import type { FileSource } from "../kube/read/files.ts";
import type { Problems } from "../kube/read/problems.ts";
import { type EncodingOption, readTableContent, type TableKind, tableText } from "../kube/read/table-file.ts";
import { splitHeader } from "../kube/read/time-formats.ts";
import { type Expectation, estimateOf } from "./expected.ts";
import { type ClockTime, elapsedUs, parseSheetTime, type SheetTime, TIME_EXPECTED } from "./sheet-times.ts";
import { BEGIN, COARSE_US, earlierIds, isAmount, type Observation, type Stage } from "./stages.ts";
import {
  type Cell,
  fitsAsDuration,
  HALF_OF_DAY_EXPECTED,
  twoReadings,
  withoutHalfOfDay,
} from "./two-readings.ts";

type Runs = Pick<Expectation, "stages" | "runs" | "lengthUs">;

interface Entry {
  readonly row: CsvRow;
  readonly time: SheetTime;
}

/** A longer time is a typing error. */
const TIME_MAX_US = 30 * DAY;

export interface FilledSheet {
  readonly file: string;
  /** The failure for which the sheet was written. */
  readonly failure: string | undefined;
  readonly began: ClockTime | undefined;
  /** By the id of the stage. */
  readonly entries: ReadonlyMap<string, Entry>;
}

const COLUMNS = ["id", "measured"];
const columnNames = (headers: readonly string[]): string[] =>
  headers.map((header) => splitHeader(header).title.toLowerCase());
const DRILL_SHEET: TableKind = {
  content: "the columns id and measured",
  missingCount: (text) => missingColumns(text.slice(0, HEAD_LENGTH), COLUMNS, { columnNames }).missing.length,
  headerOf: (text) => ({
    ...missingColumns(text.slice(0, HEAD_LENGTH), COLUMNS, { columnNames }),
    meaningOf: (header) => columnNames([header]).find((name) => COLUMNS.includes(name)) ?? "",
  }),
};

export function readSheet(
  file: string,
  from: FileSource,
  problems: Problems,
  option: EncodingOption = {},
): FilledSheet {
  const content = readTableContent(file, from, option);
  if (content === undefined)
    problems.addFileError(file, "expected a filled-in drill.csv, but the file cannot be read");
  const text = content === undefined ? undefined : tableText(content, file, DRILL_SHEET, problems, option);
  const entries = new Map<string, Entry>();
  let failure: string | undefined;
  for (const row of text === undefined ? [] : readCsv(text, file, COLUMNS, problems, { columnNames })) {
    const written = row.optionalText("id");
    const id = written.startsWith(`${BEGIN}/`) ? BEGIN : written;
    if (id !== written) failure = written.slice(BEGIN.length + 1);
    const { names, columnNames: columns } = row.header;
    // The beginning is a time of day, whatever the format of the durations is.
    const { format } = splitHeader(id === BEGIN ? "" : (names[columns.indexOf("measured")] ?? ""));
    const time = parseSheetTime(row.optionalText("measured"), format);
    const earlier = entries.get(id);
    if (time === undefined) row.problem("measured", TIME_EXPECTED);
    else if ("us" in time && time.us > TIME_MAX_US)
      row.problem("measured", "expected a time of at most 30 days");
    else if (earlier) row.problem("id", `expected each stage once, but line ${earlier.row.line} has it too`);
    else if (id !== "" || time.kind !== "empty") entries.set(id, { row, time });
  }
  const { time, row } = entries.get(BEGIN) ?? {};
  if (time?.kind === "failed" || (time && "us" in time && time.us > 0))
    row?.problem("measured", 'expected the clock time at which the failure began, such as "23:58:10"');
  return { file, failure, began: time?.kind === "clock" ? time : undefined, entries };
}

/** Errors go to the `problems` with which the sheet was read. `began` applies if the sheet has no such time. */
export function sheetObservations(sheet: FilledSheet, expectation: Runs, began?: ClockTime): Observation[] {
  const filled = filledStages(sheet, expectation.stages);
  const earlierOf = (stage: Stage): string[] =>
    earlierIds(stage, (id) => filled.get(id)?.stage ?? expectation.stages.get(id));
  const ends = new Map([[BEGIN, 0]]);
  const inOrder = [...filled.values()].sort((a, b) => earlierOf(a.stage).length - earlierOf(b.stage).length);
  const [start, beginning] = [sheet.began ?? began, sheet.entries.get(BEGIN)];
  const unclear = withoutHalfOfDay([...sheet.entries.values()], start);
  for (const { row } of unclear) row.problem("measured", HALF_OF_DAY_EXPECTED);
  // The times after such a cell would only seem to be out of order.
  if (unclear.length > 0) return [];
  const coarseLines = new Map<string, number>();
  const cells: Cell[] = [];
  const observations = inOrder.map(({ stage, ...entry }) => {
    const { row } = entry;
    const knownId = earlierOf(stage).find((id) => ends.has(id)) ?? BEGIN;
    const knownUs = ends.get(knownId) ?? 0;
    const likelyUs = knownUs + (estimateOf(expectation, stage.id, knownId)?.medianUs ?? 0);
    const time = timeOf(entry, start, likelyUs, stage, expectation);
    const atUs = time.takesUs !== undefined && knownId === stage.after ? knownUs + time.takesUs : time.atUs;
    const known = expectation.stages.get(knownId);
    // Only the steps of one runbook have a fixed order.
    const follows = known?.of === stage.of;
    if (
      atUs !== undefined &&
      atUs < (follows ? knownUs - (coarseLines.has(knownId) || isCoarse(entry.time) ? COARSE_US - 1 : 0) : 0)
    ) {
      const earlier = follows ? `the stage "${known.text}"` : "the beginning";
      row.problem("measured", `expected a time after that of ${earlier}; write a duration as "2m 10s"`);
    } else {
      if (atUs !== undefined) ends.set(stage.id, atUs);
      cells.push({ ...entry, stage, fromId: knownId, atUs, likelyUs });
    }
    const beginLine =
      start?.hasSeconds === false ? ((sheet.began && beginning?.row.line) ?? row.line) : undefined;
    const clockLine = isCoarse(entry.time) ? row.line : entry.time.kind === "clock" ? beginLine : undefined;
    const coarseLine = time.takesUs === undefined ? clockLine : coarseLines.get(knownId);
    if (coarseLine !== undefined) coarseLines.set(stage.id, coarseLine);
    return {
      ...stage,
      object: "",
      ...time,
      atUs,
      source: `${sheet.file}:${row.line}`,
      ...(coarseLine && { coarseLine }),
    };
  });
  const startsAtZero = beginning !== undefined && "us" in beginning.time;
  for (const [{ row }, message] of twoReadings(cells, { began: start, startsAtZero }, expectation))
    row.problem("measured", message);
  return observations;
}

function isCoarse(time: SheetTime): boolean {
  return time.kind === "clock" && !time.hasSeconds;
}

/** A duration counts from the row that the sheet names, even if a changed scenario now orders its stages otherwise. */
function filledStages(
  { entries }: FilledSheet,
  stages: Expectation["stages"],
): Map<string, Entry & { stage: Stage }> {
  const idsByNumber = new Map(Array.from(entries, ([id, { row }]) => [`row ${row.optionalText("row")}`, id]));
  const steps = [...stages.values()].filter(({ kind }) => kind === "step");
  const filled = new Map<string, Entry & { stage: Stage }>();
  for (const [id, { row, time }] of entries) {
    if (id === BEGIN || time.kind === "empty") continue;
    const stage = stages.get(id);
    const text = fromTextCell(row.optionalText("stage"));
    if (stage === undefined || (stage.text !== text && steps.some((step) => step.text === text)))
      row.problem(
        "id",
        "expected a stage of this drill; the row was added, or the scenario has changed since the sheet was written",
      );
    else
      filled.set(id, {
        row,
        time,
        stage: { ...stage, after: idsByNumber.get(row.optionalText("since")) ?? stage.after },
      });
  }
  return filled;
}

function timeOf(
  { row, time }: Entry,
  began: ClockTime | undefined,
  likelyUs: Micros,
  stage: Stage,
  runs: Runs,
): Pick<Observation, "atUs" | "takesUs" | "openAtUs"> {
  if (time.kind === "duration") return { takesUs: time.us };
  if (time.kind === "elapsed") return { atUs: time.us };
  if (time.kind !== "clock") return { openAtUs: Infinity };
  // Writes stop when the failure begins, so the time at which they resume gives their amount.
  if (began && (!isAmount(stage) || stage.kind === "writes"))
    return { atUs: elapsedUs(began, time, likelyUs) };
  if (!began && fitsAsDuration(time, runs)) return { takesUs: time.dayUs };
  const otherwise = isAmount(stage)
    ? ""
    : "; a clock time needs that of the beginning too, in row 1 or with --began";
  row.problem("measured", `expected a duration such as "2m 10s"${otherwise}`);
  return {};
}
