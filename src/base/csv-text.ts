/**
 * The cells of the CSV files that Seatrial writes. Text that would become a formula in a spreadsheet gets a leading
 * apostrophe, as OWASP recommends against CSV injection. A negative number stays as it is.
 */

/** Leading apostrophes are part of the pattern, so that adding one can always be undone. */
const FORMULA = /^'*(?:[\t\r]|\s*[=+@-])/;
const HARMLESS = /^[+-](?:(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?%?)?$/i;

export function asTextCell(text: string): string {
  return FORMULA.test(text) && !HARMLESS.test(text) ? `'${text}` : text;
}

/** Undoes {@link asTextCell}. */
export function fromTextCell(cell: string): string {
  return cell.startsWith("'") && asTextCell(cell.slice(1)) === cell ? cell.slice(1) : cell;
}

const CELL = /((?:"[^"]*"|[^,])*),/g;

/** Splits one record of the CSV that Seatrial writes. The cells keep their quotes. */
export function writtenCells(record: string): string[] {
  return Array.from(`${record},`.matchAll(CELL), ([, cell = ""]) => cell);
}

export function unquoted(cell: string): string {
  return /^".*"$/s.test(cell) ? cell.slice(1, -1).replaceAll('""', '"') : cell;
}

/** Stands for a line break in a workbook's cell, where a real one would shift the line numbers of the rows below. */
export const BREAK_IN_CELL = "\u2028";
