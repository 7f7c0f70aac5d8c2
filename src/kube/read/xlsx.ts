/**
 * Opens an .xlsx workbook, within limits. hucre parses it, and never evaluates a formula. Only its call differs between
 * the command, which waits for it (`xlsx-thread.ts`), and the web page.
 */
import type { ReadOptions, Workbook } from "hucre/xlsx";
import { sumOf } from "../../base/units/lists.ts";
import { decodeText } from "../../base/units/text.ts";
import { loadFflate } from "./lazy-dependencies.ts";
import { WORKBOOK_LIMITS } from "./size-limits.ts";
import { ARCHIVE_ERROR, formatError, otherFormatError } from "./workbooks.ts";
import { type Excerpt, excerptOf, isNeededPart, type Parts } from "./xlsx-excerpt.ts";

export type ParsedWorkbook = Pick<Workbook, "sheets" | "dateSystem">;

export interface WorkbookError {
  readonly error: string;
}

export const XLSX_OPTIONS = {
  // The number format tells a percentage or a time from a number.
  readStyles: true,
  sparse: true,
} as const satisfies ReadOptions;

export const SMALLER_WORKBOOK = "copy the table into a new workbook, or save it as CSV";

/** It checks the size before it unpacks anything. */
export function unpackedWorkbook(bytes: Uint8Array): { readonly parts: Parts } | WorkbookError {
  const error = otherFormatError(decodeText(bytes));
  if (error !== undefined) return { error };
  const parts = partsOf(bytes);
  if (parts === undefined) return damagedWorkbook("it is no complete ZIP archive");
  if (parts.has("content.xml")) return { error: formatError("the format .ods") };
  if (parts.has("xl/workbook.bin")) return { error: formatError("the format .xlsb") };
  if (parts.has("Index/Document.iwa")) return { error: formatError("the format of Numbers") };
  if (!parts.has("[Content_Types].xml")) return { error: ARCHIVE_ERROR };
  const unpackedBytes = sumOf([...parts], ([name, size]) => (isNeededPart(name) ? size : 0));
  if (unpackedBytes > WORKBOOK_LIMITS.unpackedBytes)
    return tooLarge("a workbook", WORKBOOK_LIMITS.unpackedBytes, unpackedBytes);
  try {
    return { parts: loadFflate().unzipSync(bytes, { filter: ({ name }) => isNeededPart(name) }) };
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    return damagedWorkbook(error.message);
  }
}

/** Returns what hucre is to parse: the start of each sheet, and all of the one at the position `wholeSheet`. */
export function excerptWithinLimit(parts: Parts, wholeSheet?: number): Excerpt | WorkbookError {
  const excerpt = excerptOf(parts, wholeSheet);
  return "bytes" in excerpt ? tooLarge("a sheet", WORKBOOK_LIMITS.sheetBytes, excerpt.bytes) : excerpt;
}

function tooLarge(what: string, limitBytes: number, bytes: number): WorkbookError {
  return {
    error: `expected ${what} that unpacks to at most ${limitBytes / 1e6} MB, got ${Math.ceil(bytes / 1e6)} MB: ${SMALLER_WORKBOOK}`,
  };
}

export function damagedWorkbook(reason: string): WorkbookError {
  return {
    error: `expected an .xlsx workbook, but it cannot be read (${reason}): open it and save it again as .xlsx or CSV`,
  };
}

/** The largest ratio of DEFLATE, according to zlib's technical details. */
const COMPRESSION_RATIO_MAX = 1032;

/** Returns the unpacked size of each part. fflate stops at the size that the archive states, unless that is 0. */
function partsOf(bytes: Uint8Array): Map<string, number> | undefined {
  const { unzipSync } = loadFflate();
  const parts = new Map<string, number>();
  try {
    unzipSync(bytes, {
      filter: ({ name, size, originalSize }) => {
        parts.set(name, (parts.get(name) ?? 0) + (originalSize || size * COMPRESSION_RATIO_MAX));
        return false;
      },
    });
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    return undefined;
  }
  return parts;
}
