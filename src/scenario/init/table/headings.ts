/**
 * Finds the section headings and notes in a table of services. Such a row has one cell, but so has a service whose
 * numbers were forgotten, and a missing service would make a plan too small. A row with only a name is therefore a
 * heading only if it is written unlike the services, or like the heading with which the table opens.
 */
import { type CsvRow, TOTALS } from "../../../kube/read/csv.ts";
import { textsOf } from "./cells.ts";

interface PossibleHeading {
  readonly line: number;
  readonly label: string;
  readonly isCertain: boolean;
}

export function headingsAmong(rows: readonly CsvRow[]): PossibleHeading[] {
  const labels = rows.filter(isLabel);
  const others = rows.filter((row) => !labels.includes(row));
  const usual = [...Map.groupBy(others, styleOf)].sort(([, a], [, b]) => b.length - a.length)[0]?.[0];
  const isHeading = (row: CsvRow): boolean => {
    const style = styleOf(row);
    if (style === "marked" && usual !== style) return true;
    if (row.optionalText("name") === "") return true;
    if (!others.some(({ line }) => line > row.line)) return false;
    const alike = labels.filter((one) => styleOf(one) === style);
    const opensTable = alike[0] === rows[0] && !alike.some((one) => one === rows[rows.indexOf(row) + 1]);
    return style === "lowerCase" ? opensTable && alike.length > 1 : opensTable || style !== usual;
  };
  return rows.flatMap((row) => {
    const found = { line: row.line, label: row.optionalText("name") || (textsOf(row)[0] ?? "") };
    if (repeatsHeader(row)) return { ...found, isCertain: true };
    return labels.includes(row) ? { ...found, isCertain: isHeading(row) } : [];
  });
}

/** A heading may have a remark in a column that is not used, or a location, but no amount such as a limit. */
function isLabel(row: CsvRow): boolean {
  const cells = row.header.columnNames.map((column, index) => ({ column, text: row.textAt(index) }));
  const values = cells.filter(({ column, text }) =>
    column === "" || column === "runsIn" ? /^\d/.test(text) : text !== "",
  );
  const [text = "", ...others] =
    row.optionalText("name") === "" ? textsOf(row) : values.map((one) => one.text);
  const hasAmount = ["replicas", "cpu", "memory"].some((column) => row.optionalText(column) !== "");
  return others.length === 0 && !hasAmount && !TOTALS.test(text);
}

/** The first cell of a repeated header often names the section. */
function repeatsHeader(row: CsvRow): boolean {
  return row.header.names.every((name, index) => index === 0 || row.textAt(index) === name);
}

/** A text is marked as no name by a leading symbol or section number, by a colon, or by its length. */
function styleOf(row: CsvRow): "marked" | "lowerCase" | "capitalised" | "upperCase" {
  const text = row.optionalText("name");
  if (/^[^\p{L}\d`]|^\d+[.)] |^[\d一二三四五六七八九十]+、|[:：]|(?:\S+ ){4}/u.test(text)) return "marked";
  if (/^`?\p{Ll}/u.test(text)) return "lowerCase";
  // A shorter word in capitals, such as API, is an abbreviation.
  return text.length > 4 && text === text.toUpperCase() ? "upperCase" : "capitalised";
}
