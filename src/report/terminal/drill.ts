/** The terminal output of `seatrial drill`. */

import { statusOf } from "../../assessment/label.ts";
import { tableLines } from "../../base/text-table.ts";
import { countText, listText } from "../../base/words.ts";
import { type ComparedStage, differences } from "../../drill/compare.ts";
import { isClusterStage } from "../../drill/stages.ts";
import type { DrillComparison } from "../../drill/types.ts";
import {
  jointNotes,
  missParts,
  modelMissSentences,
  stageCells,
  unexplainedTexts,
  verdictSentences,
} from "../drill/comparison.ts";
import { endlessText, modelVerdict, type Sheet, timeText } from "../drill/sheet.ts";
import { verdictOf } from "../summary/prose.ts";
import { fittedLines, growing, SCREEN_LINES, type Section, whole } from "./screen.ts";
import type { Line } from "./styles.ts";
import { verdictLines } from "./summary.ts";
import { proseLines, proseWidth, wrapped } from "./wrap.ts";

export interface DrillView {
  readonly width: number;
  readonly details: boolean;
  /** The lines that name the files and the next command. */
  readonly footer: readonly string[];
}

export function sheetLines(
  { failure, target, harm, noReturn, rows: [, ...rows] }: Sheet,
  view: DrillView,
): Line[] {
  const cells = rows.map(({ stage, expected, endsAt }) => [stage, expected, endsAt]);
  return screen(view, [
    [
      whole(
        0,
        proseLines(
          [`Drill "${failure}": ${target}.`, ...harm, ...(noReturn ? [noReturn.text] : [])],
          proseWidth(view.width),
        ),
      ),
    ],
    [firstOf(cells, 1, view, (shown) => table(["STAGE", "EXPECTED", "ENDS AT"], shown, view.width))],
  ]);
}

export function comparisonLines(comparison: DrillComparison, view: DrillView): Line[] {
  const { rows, missing, notes, judgement, calibrations, calibrated, misses } = comparison;
  const width = proseWidth(view.width);
  const prose = (...texts: string[]): string[] => proseLines(texts, width);
  const list = (title: string, items: readonly string[]): Section =>
    firstOf(items, 4, view, (shown) => [
      title,
      ...shown.flatMap((text) => wrapped(text, width - 2, "  ").map((line) => `  ${line}`)),
    ]);
  const observed = rows.filter(
    ({ result, observed }) => result !== "not observed" && (observed || result !== "after the undo"),
  );
  const ranked = [
    ...new Set([
      ...differences(rows),
      ...observed.filter(({ stage }) => !isClusterStage(stage)),
      ...observed,
      ...missing,
    ]),
  ];
  const changes = calibrations
    .toSorted((a, b) => Math.abs(b.valueUs - b.beforeUs) - Math.abs(a.valueUs - a.beforeUs))
    .map(({ label, beforeUs, valueUs }) => `${label}: ${timeText(beforeUs)} -> ${timeText(valueUs)}`);
  const unexplained = unexplainedTexts(comparison);
  const isExplained = unexplained.length === 0 && differences(rows).length > 0;
  const { headline } = modelVerdict(calibrated.prediction);
  // The objectives on recovery are not evaluated in a run whose drains are the work of actors.
  const showsModel =
    changes.length > 0 &&
    calibrated.prediction.exercise.failure &&
    modelMissSentences(comparison).length === 0;
  const services = missing.filter(({ stage }) => stage.of.startsWith("service/"));
  const unobserved = listText(
    [
      ...(services.length > 1 ? [`the requests to ${services.length} Services (--measured)`] : []),
      ...missing
        .filter((row) => services.length === 1 || !services.includes(row))
        .map(({ stage }) => `the time ${stage.text}`),
    ],
    2,
  );
  return screen(view, [
    [whole(0, verdictLines(verdictOf(statusOf(judgement), verdictSentences(comparison)), view.width))],
    [whole(0, missLines(misses, view.width))],
    [whole(0, prose(...notes))],
    [
      firstOf(ranked, 1, view, (shown) => stageLines(shown, view.width)),
      whole(0, missing.length > 0 ? prose(`Not observed: ${unobserved}.`) : []),
    ],
    [
      changes.length > 0
        ? list(`Calibrated, ${countText(changes.length, "input")}:`, changes)
        : whole(0, ["No input was calibrated."]),
      whole(0, showsModel ? prose(`Simulated again: ${headline}`) : []),
      isExplained
        ? whole(0, ["The simulation then agrees with every observed stage."])
        : list("No observed input explains that", unexplained),
      whole(
        0,
        misses.every(({ isReproduced }) => isReproduced)
          ? []
          : prose("The model cannot reproduce the miss, so the calibrated study records it and fails."),
      ),
    ],
  ]);
}

function screen({ details, footer }: DrillView, paragraphs: readonly (readonly Section[])[]): Line[] {
  return fittedLines([...paragraphs, [whole(0, footer)]], details ? Infinity : SCREEN_LINES);
}

/** Shows as many items as fit. A list with a larger `step` gets less of the screen. */
function firstOf<Item>(
  items: readonly Item[],
  step: number,
  view: DrillView,
  linesOf: (shown: Item[]) => string[],
): Section {
  if (items.length === 0) return [];
  const ranks = items.slice(0, SCREEN_LINES).map((_, index) => index * step);
  return growing(ranks, items.length, view.details, (count) => [
    ...linesOf(items.slice(0, count)),
    ...(count < items.length ? [`  and ${items.length - count} more (--details)`] : []),
  ]);
}

/** The verdict names only one miss. The others are never cut, whatever the size of the screen. */
function missLines(misses: DrillComparison["misses"], width: number): string[] {
  const cells = misses
    .map(missParts)
    .map(({ metric, name, bound, measured }) => [`${metric} of ${name}`, bound, measured]);
  // An objective can bound both a Service and its workload, which have one name and one time.
  const rows = [...new Map(cells.map((row) => [row.join(), row])).values()];
  return rows.length > 1 ? table(["MISSED OBJECTIVE", "AT MOST", "MEASURED"], rows, width) : [];
}

function stageLines(rows: readonly ComparedStage[], width: number): string[] {
  const cells = rows.map((row) =>
    row.result === "agrees"
      ? stageCells(row).with(3, row.measuredUs === undefined ? endlessText(row.stage) : "")
      : stageCells(row),
  );
  return [...table(["STAGE", "EXPECTED", "MEASURED", ""], cells, width), ...jointNotes(rows)];
}

/** Wraps the first column, so that the times always stay beside their stage. */
function table(header: readonly string[], rows: readonly (readonly string[])[], width: number): string[] {
  const format = (all: typeof rows) => tableLines({ header, rows: all, endsWithText: header.at(-1) === "" });
  const othersWidth = format(rows.map((row) => row.with(0, ""))).reduce(
    (max, line) => Math.max(max, line.length),
    0,
  );
  const ownWidth = Math.max(20, width - othersWidth + (header[0]?.length ?? 0));
  return format(
    rows.flatMap(([text = "", ...rest]) =>
      wrapped(text, ownWidth, "  ").map((line, index) => [
        line,
        ...rest.map((cell) => (index === 0 ? cell : "")),
      ]),
    ),
  );
}
