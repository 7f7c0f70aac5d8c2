/** Formats the tables that a page offers for download. */
import { asTextCell } from "../../base/csv-text.ts";

export type CsvCell = string | number | boolean | null;

export function csvText(rows: readonly (readonly CsvCell[])[]): string {
  return rows.map((row) => `${row.map(cellText).join()}\n`).join("");
}

function cellText(cell: CsvCell): string {
  if (typeof cell !== "string") return String(cell ?? "");
  const text = asTextCell(cell);
  return /[",\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}
