/** Finds the ways in which an opened workbook, or a table in a code page, can be read. The page lets the user choose. */
import { readXlsx } from "hucre/xlsx";
import { decodeText } from "../../base/units/text.ts";
import { FORECAST } from "../../kube/read/forecast.ts";
import { PRICES } from "../../kube/read/prices.ts";
import { NO_FILES, type TextFile, withTexts } from "../../kube/read/texts.ts";
import { undecodedError } from "../../kube/read/undecoded.ts";
import { isWorkbook } from "../../kube/read/workbooks.ts";
import {
  damagedWorkbook,
  excerptWithinLimit,
  unpackedWorkbook,
  type WorkbookError,
  XLSX_OPTIONS,
} from "../../kube/read/xlsx.ts";
import type { Parts } from "../../kube/read/xlsx-excerpt.ts";
import { type HeaderOf, type SheetTable, sheetTables } from "../../kube/read/xlsx-sheets.ts";
import { hasServiceColumns, isTable, SERVICES } from "../../scenario/init/table/table-files.ts";
import type { TableReading, TableReadings } from "./messages.ts";

/** The encodings in which spreadsheets save CSV. UTF-8 comes first, with its error, so that the user has to choose. */
const ENCODINGS: ReadonlyMap<string, string> = new Map([
  ["utf-8", "Unicode"],
  ["windows-1256", "Arabic"],
  ["windows-1257", "Baltic"],
  ["windows-1250", "Central European"],
  ["gbk", "Chinese, Simplified"],
  ["big5", "Chinese, Traditional"],
  ["windows-1251", "Cyrillic"],
  ["windows-1253", "Greek"],
  ["windows-1255", "Hebrew"],
  ["shift_jis", "Japanese"],
  ["euc-kr", "Korean"],
  ["windows-1254", "Turkish"],
  ["windows-1252", "Western European"],
]);

export async function tableReadings(files: readonly TextFile[]): Promise<TableReadings[]> {
  const from = withTexts(NO_FILES, "", files);
  const found: TableReadings[] = [];
  for (const { path, text, bytes } of files) {
    if (bytes === undefined || !ENCODINGS.keys().some((encoding) => isTable(path, from, { encoding })))
      continue;
    const isSheet = isWorkbook(text);
    const readings = isSheet ? await sheetReadings(bytes) : encodingReadings(path, bytes);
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

function encodingReadings(path: string, bytes: Uint8Array): TableReading[] {
  return Array.from(ENCODINGS, ([encoding, script]) => {
    const text = decodeText(bytes, encoding);
    const line = undecodedError(text, path)?.line;
    const errors =
      line === undefined ? [] : [`line ${line} has a character that is not valid in this encoding`];
    return { label: `${script} (${encoding})`, text, errors, warnings: [] };
  });
}

async function sheetReadings(bytes: Uint8Array): Promise<TableReading[]> {
  const refusal = (error: string, label = ""): TableReading[] => [
    { label, text: "", errors: [error], warnings: [] },
  ];
  const workbook = unpackedWorkbook(bytes);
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
