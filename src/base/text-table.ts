/** Aligned text tables. */
import { alignedLeft, alignedRight, widestOf } from "./text-width.ts";

type Row = readonly string[];

export interface TextTable {
  readonly header: Row;
  readonly rows: readonly Row[];
  /** The number of leading columns that name a row; 1 by default. They are left-aligned, and the values right-aligned. */
  readonly labelColumns?: number;
  /** True if the last column holds text, which is left-aligned. */
  readonly endsWithText?: boolean;
  /** The number of spaces between columns. */
  readonly gap?: number;
  /** The indices of the rows that stay if the table has to be shortened. */
  readonly kept?: readonly number[];
}

const GAP = 3;

/** The table's lines, without trailing spaces. */
export function tableLines({
  header,
  rows,
  labelColumns = 1,
  endsWithText = false,
  gap,
}: TextTable): string[] {
  const isLeft = (column: number): boolean =>
    column < labelColumns || (endsWithText && column === header.length - 1);
  return alignedLines([header, ...rows], header.length, isLeft, gap);
}

/** Hiding fewer successive rows than this would save at most one line. */
const HIDDEN_ROWS_MIN = 3;

/** Returns the first `count` rows and the kept ones, with `...` in place of longer runs of the others. */
export function shortenedRows({ rows, kept = [] }: TextTable, count: number): Row[] {
  const shown: Row[] = [];
  let start = 0;
  for (let index = 0; index <= rows.length; index++) {
    if (index < rows.length && index >= count && !kept.includes(index)) continue;
    const others = index - start < HIDDEN_ROWS_MIN ? rows.slice(start, index) : [["..."]];
    shown.push(...others, ...rows.slice(index, index + 1));
    start = index + 1;
  }
  return shown;
}

/** Formats rows as lines of left-aligned columns, without a header. */
export function listLines(rows: readonly Row[]): string[] {
  return alignedLines(rows, Math.max(0, ...rows.map((row) => row.length)), () => true);
}

/** Splits the table into blocks of as many columns as fit in `width`. Every block repeats the label columns. */
export function tableBlocks(table: TextTable, width: number): string[][] {
  const blocks: string[][] = [];
  let first = table.labelColumns ?? 1;
  while (first < table.header.length || blocks.length === 0) {
    let last = Math.max(first, table.header.length - 1);
    while (last > first && widest(table, first, last) > width) last--;
    blocks.push(tableLines(columnsOf(table, first, last)));
    first = last + 1;
  }
  return blocks;
}

/** The blocks of {@link tableBlocks}, with an empty line between them. */
export function fittedTableLines(table: TextTable, width: number): string[] {
  return tableBlocks(table, width).flatMap((block, index) => (index === 0 ? block : ["", ...block]));
}

function alignedLines(
  rows: readonly Row[],
  columns: number,
  isLeft: (column: number) => boolean,
  gap = GAP,
): string[] {
  const widths = Array.from({ length: columns }, (_, column) =>
    widestOf(rows.map((row) => row[column] ?? "")),
  );
  return rows.map((row) =>
    widths
      .map((width, column) => {
        const cell = row[column] ?? "";
        return isLeft(column) ? alignedLeft(cell, width) : alignedRight(cell, width);
      })
      .join(" ".repeat(gap))
      .trimEnd(),
  );
}

function widest(table: TextTable, first: number, last: number): number {
  return widestOf(tableLines(columnsOf(table, first, last)));
}

function columnsOf(table: TextTable, first: number, last: number): TextTable {
  const { header, rows, labelColumns = 1 } = table;
  const pick = (row: Row): string[] => [...row.slice(0, labelColumns), ...row.slice(first, last + 1)];
  const endsWithText = table.endsWithText === true && last === header.length - 1;
  return { ...table, header: pick(header), rows: rows.map(pick), labelColumns, endsWithText };
}

/** Formats a count with its noun in the singular or plural, such as `1 node` or `2 policies`. */
export function counted(count: number, noun: string, plural = `${noun}s`): string {
  return `${count} ${count === 1 ? noun : plural}`;
}
