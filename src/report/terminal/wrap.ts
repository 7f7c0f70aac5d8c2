/** Fits sentences, commands and table headers into the width of the terminal. */

import { displayed } from "../../base/display-names.ts";
import { type TextTable, tableLines } from "../../base/text-table.ts";
import { widestOf, widthOf } from "../../base/text-width.ts";

/** Sentences are wrapped at this many columns even in a wider terminal, because longer lines are hard to read. */
const PROSE_WIDTH_MAX = 100;

export function proseWidth(width: number): number {
  return Math.min(width, PROSE_WIDTH_MAX);
}

/** Splits at spaces, but not inside a value such as `6m 27s`, `99.5 %` or `> 18m`. */
const WORD_BREAK = /(?<![0-9][dhm](?= [0-9.]+[hms]\b)|[0-9](?= %)|>(?= [0-9]))\s+/;

/** Wraps text at `width` columns and indents all lines but the first. A longer word gets a line of its own. */
export function wrapped(text: string, width: number, indent = ""): string[] {
  const lines = filledLines(displayed(text).split(WORD_BREAK), width, width - indent.length);
  return lines.map((line, index) => (index === 0 ? line : indent + line));
}

/** Starts each text on a new line, and indents its further lines. */
export function proseLines(texts: readonly string[], width: number): string[] {
  return texts.flatMap((text) => wrapped(text, width, "  "));
}

/** The space before an option, if an even number of quotes follows it. */
const UNQUOTED_OPTION = / (?=--)(?=(?:[^']*'[^']*')*[^']*$)/;

/** Indents a shell command, and continues it with backslashes before an option that does not fit. */
export function commandLines(command: string, width: number): string[] {
  // A break inside a quoted word would change the word.
  const parts = command.includes("\\'") ? [command] : command.split(UNQUOTED_OPTION);
  const lines = command.length + 2 <= width ? [command] : filledLines(parts, width - 4, width - 6);
  return lines.map(
    (line, index) => `${index === 0 ? "  " : "    "}${line}${index < lines.length - 1 ? " \\" : ""}`,
  );
}

/** Formats a table. If it is too wide, its headers are wrapped over several lines, the widest first. */
export function headedLines(table: TextTable, width: number, headerWidthMin = HEADER_WIDTH_MIN): string[] {
  const { header, rows } = table;
  const cellWidths = header.map((_, column) => widestOf(rows.map((row) => row[column] ?? "")));
  for (let limit = widestOf(header); ; limit--) {
    const stacks = header.map((title, column) =>
      headerLines(title, Math.max(limit, cellWidths[column] ?? 0)),
    );
    const height = Math.max(1, ...stacks.map(({ length }) => length));
    const [top = [], ...below] = Array.from({ length: height }, (_, line) =>
      stacks.map((stack) => stack[line - height + stack.length] ?? ""),
    );
    const lines = tableLines({ ...table, header: top, rows: [...below, ...rows] });
    if (limit <= headerWidthMin || widestOf(lines) <= width) return lines;
  }
}

const HEADER_WIDTH_MIN = 12;

/** A field name that is too long for one line breaks before a capital letter. */
function headerLines(title: string, width: number): string[] {
  return wrapped(title, width).flatMap((line) =>
    widthOf(line) <= width ? [line] : filledLines(line.split(/(?<=[a-z])(?=[A-Z])/), width, width, ""),
  );
}

/** Like {@link headedLines}, but columns that still do not fit move to further tables, after an empty line. */
export function headedBlocks(table: TextTable, width: number): string[] {
  return columnBlocks(table, width).flatMap((block, index) => (index === 0 ? block : ["", ...block]));
}

/** The lines of each table of {@link headedBlocks}. */
export function columnBlocks(table: TextTable, width: number, headerWidthMin?: number): string[][] {
  const { header, rows, labelColumns = 1 } = table;
  const keeping = (keep: (column: number) => boolean): TextTable => {
    const pick = (row: readonly string[]): string[] =>
      row.filter((_, column) => column < labelColumns || keep(column));
    return { ...table, header: pick(header), rows: rows.map(pick), labelColumns };
  };
  for (let end = header.length; ; end--) {
    const lines = headedLines(
      keeping((column) => column < end),
      width,
      headerWidthMin,
    );
    if (end > labelColumns + 1 && widestOf(lines) > width) continue;
    return end >= header.length
      ? [lines]
      : [
          lines,
          ...columnBlocks(
            keeping((column) => column >= end),
            width,
            headerWidthMin,
          ),
        ];
  }
}

function filledLines(words: readonly string[], firstWidth: number, otherWidth: number, gap = " "): string[] {
  const lines: string[] = [];
  for (const word of words.filter((part) => part !== "")) {
    const last = lines.at(-1);
    const width = lines.length === 1 ? firstWidth : otherWidth;
    if (last === undefined || widthOf(last + gap + word) > width) lines.push(word);
    else lines[lines.length - 1] = last + gap + word;
  }
  return lines;
}
