/**
 * Opens an .xlsx workbook, within limits. hucre parses it, and never evaluates a formula. Only its call differs between
 * the command, which waits for it (`xlsx-thread.ts`), and the web page.
 */
import type { ReadOptions, Workbook } from "hucre/xlsx";
import { originalBytes } from "../../base/units/text.js";
import { loadFflate } from "./lazy-dependencies.js";
import { WORKBOOK_LIMITS } from "./size-limits.js";
import { ARCHIVE_ERROR, formatError, otherFormatError } from "./workbooks.js";

export type ParsedWorkbook = Pick<Workbook, "sheets" | "dateSystem">;

export interface WorkbookError {
  readonly error: string;
}

export const XLSX_OPTIONS = {
  // The number format tells a percentage or a time from a number.
  readStyles: true,
  sparse: true,
  maxDecompressedBytes: WORKBOOK_LIMITS.unpackedBytes,
} as const satisfies ReadOptions;

export const SMALLER_WORKBOOK = "copy the table into a new workbook, or save it as CSV";

/** Returns the bytes of a workbook that may be parsed. It unpacks nothing. */
export function xlsxBytes(text: string): Uint8Array | WorkbookError {
  const error = otherFormatError(text);
  if (error !== undefined) return { error };
  const bytes = originalBytes(text);
  const parts = partsOf(bytes);
  if (parts === undefined) return damagedWorkbook("it is no complete ZIP archive");
  if (parts.has("content.xml")) return { error: formatError("the format .ods") };
  if (parts.has("xl/workbook.bin")) return { error: formatError("the format .xlsb") };
  if (parts.has("Index/Document.iwa")) return { error: formatError("the format of Numbers") };
  if (!parts.has("[Content_Types].xml")) return { error: ARCHIVE_ERROR };
  const unpackedBytes = [...parts.values()].reduce((sum, size) => sum + size, 0);
  if (unpackedBytes <= WORKBOOK_LIMITS.unpackedBytes) return bytes;
  const [limitMB, foundMB] = [WORKBOOK_LIMITS.unpackedBytes / 1e6, Math.ceil(unpackedBytes / 1e6)];
  return {
    error: `expected a workbook that unpacks to at most ${limitMB} MB, got ${foundMB} MB: ${SMALLER_WORKBOOK}`,
  };
}

export function damagedWorkbook(reason: string): WorkbookError {
  return {
    error: `expected an .xlsx workbook, but it cannot be read (${reason}): open it and save it again as .xlsx or CSV`,
  };
}

/** The largest ratio of DEFLATE, according to zlib's technical details. */
const COMPRESSION_RATIO_MAX = 1032;

/** Returns the unpacked size of each part. hucre stops at the size that the archive states, unless that is 0. */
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
