/**
 * Gives the bytes with which the page saves a file. The page holds a workbook as the CSV text of one sheet, which the user
 * may have chosen or edited. Scenarios and commands refer to it by its name, so it is saved as a workbook again.
 */
import { strFromU8, strToU8, unzipSync, zipSync } from "fflate";
import { writeXlsx } from "hucre/xlsx";
import { present } from "../../base/assert.ts";
import { BREAK_IN_CELL, unquoted, writtenCells } from "../../base/csv-text.ts";
import type { TextFile } from "../../kube/read/texts.ts";

/** ZIP stores local times. A date without an offset is parsed as local time, so it gives the same bytes in every time zone. */
export const MODIFIED_AT = "1980-01-01T00:00:00";

/** A quoted cell can have line breaks. */
const RECORD = /((?:"[^"]*"|[^\r\n])*)(?:\r\n|\n|\r|$)/g;

export async function savedBytes({ path, text, bytes }: TextFile): Promise<Uint8Array<ArrayBuffer>> {
  if (bytes !== undefined) return new Uint8Array(bytes);
  if (!/\.xls[xm]$/i.test(path)) return new TextEncoder().encode(text);
  // Each cell stays text, so that it is read again exactly as the page has read it.
  const rows = Array.from(text.matchAll(RECORD), ([, record = ""]) =>
    writtenCells(record).map((cell) => unquoted(cell).replaceAll(BREAK_IN_CELL, "\n")),
  );
  const workbook = await writeXlsx({
    sheets: [{ name: "Sheet1", rows }],
    properties: { modified: new Date(`${MODIFIED_AT}Z`) },
  });
  return new Uint8Array(/m$/i.test(path) ? asMacroEnabled(workbook) : workbook);
}

const CONTENT_TYPES = "[Content_Types].xml";

/** Excel opens a workbook only if the content type of its main part agrees with its extension. */
function asMacroEnabled(workbook: Uint8Array): Uint8Array {
  const parts = unzipSync(workbook);
  const types = strFromU8(present(parts[CONTENT_TYPES], "a workbook lists its content types")).replace(
    "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet.main+xml",
    "application/vnd.ms-excel.sheet.macroEnabled.main+xml",
  );
  return zipSync({ ...parts, [CONTENT_TYPES]: strToU8(types) }, { mtime: MODIFIED_AT });
}
