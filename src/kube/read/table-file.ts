/** Gives the CSV text of a table that people keep in a spreadsheet, whether its file is a workbook or is in a code page. */
import { ENCODING_EXPECTED, encodingNamed } from "../../base/units/encoding-names.ts";
import { decodeText, markedEncoding, undecodedMessage } from "../../base/units/text.ts";
import { listText } from "../../base/words.ts";
import type { FileSource } from "./file-source.ts";
import type { Problems } from "./problems.ts";
import { undecodedError } from "./undecoded.ts";
import { isWorkbook, otherFormatError } from "./workbooks.ts";
import { excerptWithinLimit, unpackedWorkbook, type WorkbookError } from "./xlsx.ts";
import { type HeaderOf, type SheetTable, sheetTables } from "./xlsx-sheets.ts";
import { parseXlsx } from "./xlsx-thread.ts";

export interface TableKind {
  /** What a sheet of this kind holds, as in "one sheet with prices". */
  readonly content: string;
  /** Returns how many of the required columns a text lacks. */
  readonly missingCount: (text: string) => number;
  readonly headerOf: HeaderOf;
}

export interface EncodingOption {
  /** The encoding of the tables that have no byte order mark, such as `gbk` or `windows-1252`. */
  readonly encoding?: string | undefined;
}

/** A table's file, as text or as bytes. */
export type TableContent = string | Uint8Array;

/** Returns the bytes only if they are needed, because a `FileSource` may lack them. A missing file gives undefined. */
export function readTableContent(
  path: string,
  from: FileSource,
  { encoding }: EncodingOption = {},
): TableContent | undefined {
  const text = from.readFile(path);
  const needsBytes = text !== undefined && (encoding !== undefined || isWorkbook(text));
  return needsBytes ? (from.readBytes?.(path) ?? text) : text;
}

/** `option` is undefined for a file that a scenario names, which every command must read alike. Errors give undefined. */
export function tableText(
  content: TableContent,
  file: string,
  kind: TableKind,
  problems: Problems,
  option: EncodingOption | undefined,
): string | undefined {
  if (isWorkbook(decodedTable(content))) return sheetText(content, file, kind, problems);
  if (option?.encoding !== undefined && encodingNamed(option.encoding) === undefined) {
    problems.addFileError("--encoding", `${ENCODING_EXPECTED}, got "${option.encoding}"`);
    return undefined;
  }
  const text = decodedTable(content, option);
  const error = undecodedError(text, file, undecodedTableMessage(content, option));
  if (error === undefined) return text;
  problems.add(error);
  return undefined;
}

/** An unknown encoding counts as none here. {@link tableText} reports it. */
export function decodedTable(content: TableContent, { encoding }: EncodingOption = {}): string {
  return typeof content === "string" ? content : decodeText(content, encodingNamed(encoding ?? "utf-8"));
}

function undecodedTableMessage(content: TableContent, option: EncodingOption | undefined): string {
  const save = 'save the table as .xlsx or "CSV UTF-8"';
  if (option === undefined) return undecodedMessage(save);
  const marked = typeof content === "string" ? null : markedEncoding(content);
  if (marked !== null) return undecodedMessage(save, marked);
  const flag = "name its encoding, as in --encoding gbk or --encoding windows-1252";
  return undecodedMessage(`${save}, or ${flag}`, option.encoding);
}

const NO_BYTES = "expected the bytes of a workbook, but its FileSource has only text: implement readBytes";

function sheetText(
  content: TableContent,
  file: string,
  kind: TableKind,
  problems: Problems,
): string | undefined {
  if (typeof content === "string") {
    problems.addFileError(file, otherFormatError(content) ?? NO_BYTES);
    return undefined;
  }
  if (last?.kind !== kind || !areSameBytes(last.bytes, content))
    last = { bytes: content, kind, found: wantedSheet(content, kind) };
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
  | { readonly bytes: Uint8Array; readonly kind: TableKind; readonly found: WantedSheet | WorkbookError }
  | undefined;

function areSameBytes(a: Uint8Array, b: Uint8Array): boolean {
  return a.length === b.length && a.every((byte, index) => byte === b[index]);
}

interface WantedSheet {
  readonly choice: SheetTable;
  readonly others: readonly SheetTable[];
}

function wantedSheet(bytes: Uint8Array, kind: TableKind): WantedSheet | WorkbookError {
  const workbook = unpackedWorkbook(bytes);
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
