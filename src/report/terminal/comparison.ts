/**
 * Draws a comparison of any kind in the terminal. The first screen has the parts of the description in a fixed order, and
 * leaves out rows, notes and assumptions by their ranks until it fits. `--details` is the same screen uncut.
 */

import { withProgram } from "../../base/command-line.ts";
import { displayed } from "../../base/display-names.ts";
import { counted } from "../../base/text-table.ts";
import { widthOf } from "../../base/text-width.ts";
import type { ComparisonNote, ComparisonView } from "../comparison/types.ts";
import { REPORT_FILE } from "../report-file-name.ts";
import { comparisonTableSection } from "./comparison-table.ts";
import { inventoryListLines } from "./inventory.ts";
import { FIRST_SCREEN_LINES, fittedLines, growing, type Section, whole } from "./screen.ts";
import { type Line, styledLines } from "./styles.ts";
import { verdictLines } from "./summary.ts";
import { commandLines, headedBlocks, proseLines, proseWidth, wrapped } from "./wrap.ts";

export interface ComparisonLayout {
  readonly width: number;
  /** The shell words that start Seatrial. */
  readonly program?: string | undefined;
  /** The results folder, and the files that were written to it. */
  readonly folder: string;
  readonly files: readonly string[];
  /** Set by `--details`. */
  readonly showAll: boolean;
  /** The height of the first screen, if it is not the usual one. */
  readonly linesMax?: number;
  /** Says where to find what the screen leaves out, for a command that has no `--details`. */
  readonly restIn?: string;
}

/** A table or a plot that only one kind of comparison has. Its rank has the meaning of a note's. */
export interface ComparisonExtra {
  readonly rank?: number | undefined;
  readonly lines: readonly Line[];
}

/** A paragraph of one kind of comparison that shortens itself. */
interface GrowingExtra {
  readonly sections: readonly Section[];
}

const ASSUMPTION_RANKS = [0, 2.5, 2.5, 7];
const ASSUMPTION_LINES_MAX = 3;
const TABLE_FILE_RANK = 1.25;

/** The `extras` follow the reasons. */
export function comparisonLines(
  view: ComparisonView,
  layout: ComparisonLayout,
  extras: readonly (ComparisonExtra | GrowingExtra)[] = [],
): Line[] {
  const { verdict, caveats, question, simulated, table, reasons, assumptions } = view;
  const { width, showAll, linesMax = FIRST_SCREEN_LINES } = layout;
  const asked = question === "" ? [] : [{ text: `Question: ${question}` }];
  return fittedLines(
    [
      [whole(0, [...verdictLines(verdict, width), ...proseLines(caveats, proseWidth(width))])],
      [notesSection([...asked, ...simulated], layout)],
      [table ? comparisonTableSection(table, width, showAll, layout.restIn) : []],
      ...reasons.map((notes) => [notesSection(notes, layout)]),
      ...extras.map((extra) => ("sections" in extra ? extra.sections : [extraSection(extra, showAll)])),
      [whole(0, showAll ? inventoryListLines(view.inventory, proseWidth(width)) : [])],
      [assumptionSection(assumptions, layout), fileSection(view, layout)],
    ],
    linesMax,
  );
}

function extraSection({ rank, lines }: ComparisonExtra, showAll: boolean): Section {
  return showAll ? whole(0, lines) : rank === undefined ? [] : whole(rank, lines);
}

/** The notes get space in the order of their ranks, so a sentence is never shown without the ones that it follows. */
function notesSection(notes: readonly ComparisonNote[], layout: ComparisonLayout): Section {
  const linesOf = (shown: readonly ComparisonNote[]): Line[] =>
    notes.filter((note) => shown.includes(note)).flatMap((note) => noteLines(note, layout));
  if (layout.showAll) return whole(0, linesOf(notes));
  const ranked = notes
    .flatMap((note) => (note.rank === undefined ? [] : { note, rank: note.rank }))
    .sort((a, b) => a.rank - b.rank);
  return ranked.map(({ rank }, index) => {
    const shown = ranked.slice(0, index + 1).map(({ note }) => note);
    const omitted = notes.filter((note) => !shown.includes(note));
    return { rank, lines: [...linesOf(shown), ...omissionLines(omitted, layout)] };
  });
}

function omissionLines(omitted: readonly ComparisonNote[], { restIn }: ComparisonLayout): Line[] {
  const risks = omitted.filter(({ rank, health }) => rank === undefined && health === "degraded").length;
  const causes = omitted.filter(({ isCause }) => isCause).length;
  const parts = [
    ...(risks > 0 ? [counted(risks, "further risk")] : []),
    ...(causes > 0 ? [counted(causes, "further cause")] : []),
  ].join(" and ");
  if (parts === "") return [];
  return styledLines([restIn === undefined ? `--details has ${parts}.` : `${parts} (${restIn}).`], "dim");
}

function noteLines(
  { text, command, table, continuesNote }: ComparisonNote,
  { width, program }: ComparisonLayout,
): Line[] {
  const line = proseWidth(width);
  const lines = [...wrapped(text, line, "  "), ...(table ? headedBlocks(table, width) : [])];
  if (command === undefined) return lines;
  const typed = withProgram(command, program);
  const joined = `${continuesNote ? "  " : ""}${text} ${typed}`;
  if (table === undefined && widthOf(joined) <= line) return [displayed(joined)];
  return [...(continuesNote ? [] : lines), ...commandLines(typed, width)];
}

function assumptionSection(
  assumptions: readonly string[],
  { width, showAll, restIn = "--details" }: ComparisonLayout,
): Section {
  const line = proseWidth(width);
  if (showAll && assumptions.length > 1)
    return whole(0, [
      "Assumed:",
      ...proseLines(
        assumptions.map((text) => `- ${text}`),
        line,
      ),
      "",
    ]);
  const forms = growing(ASSUMPTION_RANKS, assumptions.length, showAll, (count) => {
    const more = count < assumptions.length ? [`${assumptions.length - count} more (${restIn})`] : [];
    return wrapped(`Assumed: ${[...assumptions.slice(0, count), ...more].join("; ")}.`, line, "  ");
  });
  return forms.filter(({ lines }, index) => index === 0 || lines.length <= ASSUMPTION_LINES_MAX);
}

/** The name of the table's file gives way to the notes on the candidates that fail. */
function fileSection(view: ComparisonView, layout: ComparisonLayout): Section {
  const lines = fileLines(view, layout);
  if (layout.showAll || !view.table?.rows.some(({ isExplained }) => isExplained)) return whole(0, lines);
  return [...whole(0, fileLines({ ...view, table: undefined }, layout)), ...whole(TABLE_FILE_RANK, lines)];
}

function fileLines(
  { table, products = [] }: ComparisonView,
  { folder, files, width, showAll }: ComparisonLayout,
): Line[] {
  if (files.length === 0) return [];
  const named = [...products, ...(table ? [{ label: "Table", file: table.file }] : [])].filter(({ file }) =>
    files.includes(file),
  );
  const others = files.filter((name) => name !== REPORT_FILE && !named.some(({ file }) => file === name));
  const also = showAll && others.length > 0 ? `Also in ${folder}: ${others.join(", ")}` : "";
  return [
    ...named.map(({ label, file }) => `${`${label}:`.padEnd("Report:".length)} ${folder}/${file}`),
    files.includes(REPORT_FILE) ? `Report: ${folder}/${REPORT_FILE}` : `CSV files: ${folder}`,
    ...styledLines(wrapped(also, proseWidth(width), "  "), "dim"),
  ];
}
