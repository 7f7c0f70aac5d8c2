/** Recognises a spreadsheet's own file formats by their content, because some programs export CSV under the name .xls. */
import type { Problems } from "./problems.js";

/**
 * The start of a ZIP archive (.xlsx, .ods, .numbers), of a compound file (.xls, or .xlsx with a password) as `decodeText`
 * gives it, and of the XML formats of Excel and LibreOffice.
 */
const SIGNATURES = ["PK\x03\x04", "\uDCD0\uDCCF\x11"];
const XML = /^\s*<.{0,2000}urn:(?:schemas-microsoft-com:office|oasis:names:tc:opendocument)/s;

/** Returns the error message if the text is the start of a workbook. */
export function workbookError(text: string, file: string, sheet = "the sheet"): string | undefined {
  if (!SIGNATURES.some((start) => text.startsWith(start)) && !XML.test(text)) return undefined;
  return /\.zip$/i.test(file)
    ? "expected CSV, found a ZIP archive: unpack it"
    : `expected CSV, found a workbook: save ${sheet} as CSV`;
}

/** Reports a workbook, and returns whether the text is one. */
export function refuseWorkbook(text: string, file: string, problems: Problems, sheet?: string): boolean {
  const error = workbookError(text, file, sheet);
  if (error !== undefined) problems.addFileError(file, error);
  return error !== undefined;
}
