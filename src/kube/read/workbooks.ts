/** Recognises a spreadsheet's own file formats by their content, because some programs export CSV under the name .xls. */
import type { Problems } from "./problems.ts";

/** The start of .xlsx, .ods and .numbers. */
const ZIP_ARCHIVE = "PK\x03\x04";
/** The start of .xls, and of .xlsx with a password, as `decodeText` gives it: D0 CF 11 E0 A1 B1 1A. */
const COMPOUND_FILE = "\uFFFD\uFFFD\x11\u0871\x1A";
/** The XML formats of Excel and LibreOffice. */
const XML = /^\s*<.{0,2000}urn:(?:schemas-microsoft-com:office|oasis:names:tc:opendocument)/s;
/** The name of the stream that holds an encrypted workbook ([MS-OFFCRYPTO] 2.3.4.4), in UTF-16. */
const ENCRYPTED_PACKAGE = [..."EncryptedPackage"].join("\0");

export function isWorkbook(text: string): boolean {
  return text.startsWith(ZIP_ARCHIVE) || text.startsWith(COMPOUND_FILE) || XML.test(text);
}

/** Returns what to do about a workbook that cannot be .xlsx, or undefined if it is a ZIP archive. */
export function otherFormatError(text: string): string | undefined {
  if (text.startsWith(ZIP_ARCHIVE)) return undefined;
  if (text.includes(ENCRYPTED_PACKAGE))
    return "expected a workbook without a password or a protection label: save an unprotected copy as .xlsx";
  return formatError(text.startsWith(COMPOUND_FILE) ? "the older format .xls" : "an XML format");
}

export function formatError(format: string): string {
  return `expected .xlsx or CSV, found a workbook in ${format}: save it as .xlsx`;
}

export const ARCHIVE_ERROR = "expected CSV, found a ZIP archive: unpack it";

/** Returns the error message if the text is the start of a workbook, for the readers that accept only CSV. */
export function workbookError(text: string, file: string): string | undefined {
  if (!isWorkbook(text)) return undefined;
  return /\.zip$/i.test(file) ? ARCHIVE_ERROR : "expected CSV, found a workbook: save the sheet as CSV";
}

/** Reports a workbook, and returns whether the text is one. */
export function refuseWorkbook(text: string, file: string, problems: Problems): boolean {
  const error = workbookError(text, file);
  if (error !== undefined) problems.addFileError(file, error);
  return error !== undefined;
}
