/**
 * Keeps text from becoming a formula when a CSV file is opened in a spreadsheet. Such a cell gets a leading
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
