/** Finds the ways in which an opened workbook, or a table in a code page, can be read. The page lets the user choose. */
import { readXlsx } from "hucre/xlsx";
import { findInvalidByte } from "../../base/units/text.js";
import { CODE_PAGES } from "../../kube/read/encodings.js";
import { FORECAST } from "../../kube/read/forecast.js";
import { PRICES } from "../../kube/read/prices.js";
import { likelyDecodings } from "../../kube/read/table-file.js";
import { NO_FILES, type TextFile, withTexts } from "../../kube/read/texts.js";
import { isWorkbook } from "../../kube/read/workbooks.js";
import {
  damagedWorkbook,
  excerptWithinLimit,
  unpackedWorkbook,
  type WorkbookError,
  XLSX_OPTIONS,
} from "../../kube/read/xlsx.js";
import type { Parts } from "../../kube/read/xlsx-excerpt.js";
import { type HeaderOf, type SheetTable, sheetTables } from "../../kube/read/xlsx-sheets.js";
import { hasServiceColumns, isTable, SERVICES } from "../../scenario/init/table/table-files.js";
import type { TableReading, TableReadings } from "./messages.js";

export async function tableReadings(files: readonly TextFile[]): Promise<TableReadings[]> {
  const from = withTexts(NO_FILES, "", files);
  const found: TableReadings[] = [];
  for (const { path, text } of files.filter((file) => isTable(file.path, from))) {
    const isSheet = isWorkbook(text);
    if (!isSheet && findInvalidByte(text) === undefined) continue;
    const readings = isSheet ? await sheetReadings(text) : encodingReadings(text);
    const [first] = readings;
    if (first === undefined) continue;
    const isClear = isSheet && readings.length === 1 && first.errors.length === 0;
    // A folder can hold any spreadsheet. It is worth a question only if it is a table of services.
    const isWanted = !path.includes("/") || readings.some((reading) => hasServiceColumns(reading.text));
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
  const refusal = (error: string, label = ""): TableReading[] => [
    { label, text: "", errors: [error], warnings: [] },
  ];
  const workbook = unpackedWorkbook(text);
  if ("error" in workbook) return refusal(workbook.error);
  const starts = await parsedSheets(workbook.parts);
  if ("error" in starts) return refusal(starts.error);
  const { sheets, shortened } = starts;
  const visible = sheets.filter(({ isHidden }) => !isHidden);
  // A hidden sheet is offered only if no other has the services, and then with a warning.
  const offered = visible.some((sheet) => hasServiceColumns(sheet.text))
    ? visible
    : sheets.filter((sheet) => !sheet.isHidden || hasServiceColumns(sheet.text));
  if (offered.length === 0) return refusal("expected a table, but the workbook shows no cells");
  const hasServices = offered.some((sheet) => hasServiceColumns(sheet.text));
  const readings: TableReading[] = [];
  for (const start of offered.filter((sheet) => !hasServices || hasServiceColumns(sheet.text))) {
    const { name, position } = start;
    const whole = shortened.has(position) ? await parsedSheets(workbook.parts, position) : starts;
    if ("error" in whole) readings.push(...refusal(whole.error, name));
    else readings.push(...whole.sheets.filter((sheet) => sheet.position === position).map(readingOf));
  }
  return readings;
}

/** The page does not know yet what a workbook is for. */
const headerOf: HeaderOf = (text) =>
  ([SERVICES, PRICES, FORECAST].find((kind) => kind.missingCount(text) === 0) ?? SERVICES).headerOf(text);

async function parsedSheets(
  parts: Parts,
  wholeSheet?: number,
): Promise<{ readonly sheets: SheetTable[]; readonly shortened: ReadonlySet<number> } | WorkbookError> {
  const excerpt = excerptWithinLimit(parts, wholeSheet);
  if ("error" in excerpt) return excerpt;
  const parsed = await readXlsx(excerpt.archive, XLSX_OPTIONS).catch((error: Error) =>
    damagedWorkbook(error.message),
  );
  return "error" in parsed ? parsed : { sheets: sheetTables(parsed, headerOf), shortened: excerpt.shortened };
}

function readingOf({ name, isHidden, text, problems }: SheetTable): TableReading {
  const messages = (wanted: string): string[] =>
    problems.filter(({ severity }) => severity === wanted).map(({ message }) => message);
  const warnings = [...(isHidden ? ["this sheet is hidden"] : []), ...messages("warning")];
  return { label: name, text, errors: messages("error"), warnings };
}
