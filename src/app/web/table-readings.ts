/** Finds the ways in which an opened workbook, or a table in a code page, can be read. The page lets the user choose. */
import { readXlsx } from "hucre/xlsx";
import { findInvalidByte } from "../../base/units/text.js";
import { CODE_PAGES } from "../../kube/read/encodings.js";
import { likelyDecodings } from "../../kube/read/table-file.js";
import { NO_FILES, type TextFile, withTexts } from "../../kube/read/texts.js";
import { isWorkbook } from "../../kube/read/workbooks.js";
import { damagedWorkbook, XLSX_OPTIONS, xlsxBytes } from "../../kube/read/xlsx.js";
import { sheetTables } from "../../kube/read/xlsx-sheets.js";
import { hasServiceColumns, isTable, SERVICES } from "../../scenario/init/table/table-files.js";
import type { TableReading, TableReadings } from "./messages.js";

export async function tableReadings(files: readonly TextFile[]): Promise<TableReadings[]> {
  const from = withTexts(NO_FILES, "", files);
  const found: TableReadings[] = [];
  for (const { path, text } of files.filter((file) => isTable(file.path, from))) {
    const isSheet = isWorkbook(text);
    if (!isSheet && findInvalidByte(text) === undefined) continue;
    const all = isSheet ? await sheetReadings(text) : encodingReadings(text);
    const fitting = all.filter((sheet) => hasServiceColumns(sheet.text));
    const readings = isSheet && fitting.length > 0 ? fitting : all;
    const [first] = readings;
    if (first === undefined) continue;
    const isClear = isSheet && readings.length === 1 && first.errors.length === 0;
    // A folder can hold any spreadsheet. It is worth a question only if it is a table of services.
    const isWanted = !path.includes("/") || fitting.length > 0;
    const needsChoice = isWanted && (!isClear || first.warnings.length > 0);
    if (needsChoice || isClear)
      found.push({ path, subject: isSheet ? "Sheet" : "Encoding", readings, needsChoice });
  }
  return found;
}

function encodingReadings(text: string): TableReading[] {
  return likelyDecodings(text, SERVICES).map(({ encoding, text: decoded }) => ({
    label: `${CODE_PAGES.get(encoding)} (${encoding})`,
    text: decoded,
    errors: [],
    warnings: [],
  }));
}

async function sheetReadings(text: string): Promise<TableReading[]> {
  const bytes = xlsxBytes(text);
  const workbook =
    "error" in bytes
      ? bytes
      : await readXlsx(bytes, XLSX_OPTIONS).catch((error: Error) => damagedWorkbook(error.message));
  const refusal = (error: string): TableReading[] => [{ label: "", text: "", errors: [error], warnings: [] }];
  if ("error" in workbook) return refusal(workbook.error);
  const sheets = sheetTables(workbook);
  const visible = sheets.filter(({ isHidden }) => !isHidden);
  // A hidden sheet is offered only if no other has the services, and then with a warning.
  const offered = visible.some((sheet) => hasServiceColumns(sheet.text))
    ? visible
    : sheets.filter((sheet) => !sheet.isHidden || hasServiceColumns(sheet.text));
  if (offered.length === 0) return refusal("expected a table, but the workbook shows no cells");
  return offered.map(({ name, isHidden, text: csv, problems }) => {
    const messages = (wanted: string): string[] =>
      problems.filter(({ severity }) => severity === wanted).map(({ message }) => message);
    const warnings = [...(isHidden ? ["this sheet is hidden"] : []), ...messages("warning")];
    return { label: name, text: csv, errors: messages("error"), warnings };
  });
}
