/**
 * Gives the CSV text of a table that people keep in a spreadsheet, whether its file is a workbook or is in a code page.
 * The input is the text of `decodeText`, from which the file's bytes can be restored, so any `FileSource` will do.
 */
import { ENCODING_EXPECTED, encodingNamed } from "../../base/units/encoding-names.js";
import { findInvalidByte, invalidByteMessage } from "../../base/units/text.js";
import { listText } from "../../base/words.js";
import { CODE_PAGES, type Decoding, decodedAs, decodingsOf } from "./encodings.js";
import type { Problems } from "./problems.js";
import { isWorkbook } from "./workbooks.js";
import { excerptWithinLimit, unpackedWorkbook, type WorkbookError } from "./xlsx.js";
import { type HeaderOf, type SheetTable, sheetTables } from "./xlsx-sheets.js";
import { parseXlsx } from "./xlsx-thread.js";
import { lineAndColumn } from "./yaml-parts.js";

export interface TableKind {
  /** What a sheet of this kind holds, as in "one sheet with prices". */
  readonly content: string;
  /** Returns how many of the required columns a text lacks. */
  readonly missingCount: (text: string) => number;
  readonly headerOf: HeaderOf;
}

export interface EncodingOption {
  /** The encoding of the tables that are neither UTF-8 nor UTF-16, such as `gbk` or `windows-1252`. */
  readonly encoding?: string | undefined;
}

/** `option` is undefined for a file that a scenario names, which every command must read alike. Errors give undefined. */
export function tableText(
  text: string,
  file: string,
  kind: TableKind,
  problems: Problems,
  option: EncodingOption | undefined,
): string | undefined {
  if (isWorkbook(text)) return sheetText(text, file, kind, problems);
  const stray = findInvalidByte(text);
  if (stray === undefined) return text;
  const encoding = option?.encoding === undefined ? undefined : encodingNamed(option.encoding);
  if (option?.encoding !== undefined && encoding === undefined) {
    problems.addFileError("--encoding", `${ENCODING_EXPECTED}, got "${option.encoding}"`);
    return undefined;
  }
  const decoded = encoding === undefined ? undefined : decodedAs(text, encoding);
  if (decoded !== undefined) return decoded;
  const { line } = lineAndColumn(text, stray.offset);
  const [likely] = likelyDecodings(text, kind);
  const remedy = `${option === undefined ? "" : `add --encoding ${likely?.encoding}, or `}save it as .xlsx or "CSV UTF-8"`;
  const message = likely
    ? `expected ${encoding ?? "UTF-8"}, but the file seems to be in ${likely.encoding} (${CODE_PAGES.get(likely.encoding)}), in which this line has "${excerptOf(likely.text, line)}": ${remedy}`
    : invalidByteMessage(stray.byte);
  problems.add({ file, line, path: "", message, severity: "error" });
  return undefined;
}

/** A header that is recognised says more than the frequencies of the characters. */
export function likelyDecodings(text: string, { missingCount }: TableKind): Decoding[] {
  return decodingsOf(text)
    .map((decoding) => ({ decoding, missing: missingCount(decoding.text) }))
    .sort((a, b) => a.missing - b.missing)
    .map(({ decoding }) => decoding);
}

const EXCERPT_LENGTH = 40;

/** Returns the cells of a line that depend on the encoding. */
function excerptOf(text: string, line: number): string {
  const cells = text.split(/\r\n|\n|\r/, line)[line - 1]?.split(/[,;\t]/) ?? [];
  const excerpt = cells.filter((cell) => /\P{ASCII}/u.test(cell)).join(", ");
  return [...excerpt.replaceAll(/[\p{C}"]/gu, "")].slice(0, EXCERPT_LENGTH).join("");
}

function sheetText(text: string, file: string, kind: TableKind, problems: Problems): string | undefined {
  if (last?.text !== text || last.kind !== kind) last = { text, kind, found: wantedSheet(text, kind) };
  if ("error" in last.found) {
    problems.addFileError(file, last.found.error);
    return undefined;
  }
  const { choice, others } = last.found;
  if (others.length > 0) {
    const message = `the sheet "${choice.name}" is read, and not ${namesOf(others)}`;
    problems.add({ file, path: "", message, severity: "warning", warning: "noEffect" });
  }
  for (const problem of choice.problems) problems.add({ file, path: "", ...problem, warning: "noEffect" });
  return choice.problems.some(({ severity }) => severity === "error") ? undefined : choice.text;
}

/** A search compiles a scenario many times, and each compilation reads its prices. */
let last:
  | { readonly text: string; readonly kind: TableKind; readonly found: WantedSheet | WorkbookError }
  | undefined;

interface WantedSheet {
  readonly choice: SheetTable;
  readonly others: readonly SheetTable[];
}

function wantedSheet(text: string, kind: TableKind): WantedSheet | WorkbookError {
  const workbook = unpackedWorkbook(text);
  if ("error" in workbook) return workbook;
  const chosenIn = (wholeSheet?: number): WantedSheet | WorkbookError => {
    const excerpt = excerptWithinLimit(workbook.parts, wholeSheet);
    if ("error" in excerpt) return excerpt;
    const parsed = parseXlsx(excerpt.archive);
    if ("error" in parsed) return parsed;
    const sheets = sheetTables(parsed, kind.headerOf);
    const choice = sheets.find(({ position }) => position === wholeSheet) ?? chooseSheet(sheets, kind);
    if ("error" in choice) return choice;
    if (excerpt.shortened.has(choice.position)) return chosenIn(choice.position);
    return { choice, others: sheets.filter((sheet) => sheet !== choice) };
  };
  return chosenIn();
}

/** If no sheet has the columns, the result is the closest one, so that its reader can say which are missing. */
function chooseSheet(sheets: readonly SheetTable[], kind: TableKind): SheetTable | WorkbookError {
  const fitting = sheets.filter(({ text }) => kind.missingCount(text) === 0);
  const [only, ...rivals] = fitting.filter(({ isHidden }) => !isHidden);
  if (only !== undefined && rivals.length === 0) return only;
  const expected = `expected one sheet with ${kind.content}`;
  if (only !== undefined)
    return {
      error: `${expected}, but ${namesOf([only, ...rivals])} could each be meant: hide the others, or save that one as a file of its own`,
    };
  if (fitting.length > 0)
    return {
      error: `${expected}, but found only ${namesOf(fitting)}: unhide it, or correct the header of a visible one`,
    };
  const [closest] = sheets
    .filter(({ isHidden }) => !isHidden)
    .sort((a, b) => kind.missingCount(a.text) - kind.missingCount(b.text));
  return closest ?? { error: `${expected}, but the workbook shows no cells` };
}

const SHEETS_LISTED_MAX = 10;

function namesOf(sheets: readonly SheetTable[]): string {
  const names = sheets.map(({ name, isHidden }) => `"${name}"${isHidden ? " (hidden)" : ""}`);
  return listText(names, SHEETS_LISTED_MAX);
}
