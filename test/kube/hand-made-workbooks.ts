/** Writes small workbooks by hand, in the form in which a `FileSource` gives them. */
import { readFileSync } from "node:fs";
import { strToU8, zipSync } from "fflate";

const MAIN = 'xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main"';
const TYPES = "http://schemas.openxmlformats.org/officeDocument/2006/relationships";

export interface HandMadeSheet {
  readonly name?: string;
  readonly isHidden?: boolean;
  /** A cell that starts with `<` is XML, and any other is a text. */
  readonly rows: readonly (readonly string[])[];
}

/** `formats` are the number formats of the styles from 1 on, each as its code or its built-in number. */
export function workbookParts(
  sheets: readonly HandMadeSheet[],
  formats: readonly (string | number)[] = [],
  properties = "",
  sharedTexts: readonly string[] = [],
): Record<string, string> {
  const relations = (...list: (readonly [type: string, target: string])[]): string =>
    `<Relationships>${list.map(([type, target], index) => `<Relationship Id="r${index}" Type="${TYPES}/${type}" Target="${target}"/>`).join("")}</Relationships>`;
  const tabs = sheets.map(
    ({ name = "Sheet1", isHidden }, index) =>
      `<sheet name="${name}" sheetId="${index + 1}" r:id="r${index}"${isHidden ? ' state="hidden"' : ""}/>`,
  );
  const codes = formats.map((code, index) =>
    typeof code === "number" ? "" : `<numFmt numFmtId="${164 + index}" formatCode='${code}'/>`,
  );
  const styles = formats.map(
    (code, index) => `<xf numFmtId="${typeof code === "number" ? code : 164 + index}"/>`,
  );
  return {
    "[Content_Types].xml": "<Types/>",
    "_rels/.rels": relations(["officeDocument", "xl/workbook.xml"]),
    "xl/workbook.xml": `<workbook ${MAIN} xmlns:r="${TYPES}">${properties}<sheets>${tabs.join("")}</sheets></workbook>`,
    "xl/_rels/workbook.xml.rels": relations(
      ...sheets.map((_, index) => ["worksheet", `sheet${index}.xml`] as const),
      ["styles", "styles.xml"],
      ["sharedStrings", "texts.xml"],
    ),
    "xl/texts.xml": `<sst ${MAIN}>${sharedTexts.map((text) => `<si><t>${text}</t></si>`).join("")}</sst>`,
    "xl/styles.xml": `<styleSheet ${MAIN}><numFmts>${codes.join("")}</numFmts><cellXfs><xf/>${styles.join("")}</cellXfs></styleSheet>`,
    ...Object.fromEntries(sheets.map((sheet, index) => [`xl/sheet${index}.xml`, sheetXml(sheet)])),
  };
}

function sheetXml({ rows }: HandMadeSheet): string {
  const cellXml = (cell: string): string =>
    cell.startsWith("<") ? cell : `<c t="inlineStr"><is><t>${cell}</t></is></c>`;
  const body = rows.map((cells, index) => `<row r="${index + 1}">${cells.map(cellXml).join("")}</row>`);
  return `<worksheet ${MAIN}><sheetData>${body.join("")}</sheetData></worksheet>`;
}

export function zipped(parts: Readonly<Record<string, string>>, level: 0 | 6 = 6): Uint8Array {
  return zipSync(Object.fromEntries(Object.entries(parts).map(([name, text]) => [name, strToU8(text)])), {
    level,
  });
}

export function workbookOf(...sheets: HandMadeSheet[]): Uint8Array {
  return zipped(workbookParts(sheets));
}

/**
 * One spreadsheet, as LibreOffice Calc and Gnumeric have saved it. It has services, a forecast, prices and a drill.
 * LibreOffice's also has a hidden sheet of other services, which Gnumeric cannot save as hidden.
 */
export const SAVED_WORKBOOKS = ["libreoffice.xlsx", "gnumeric.xlsx"];

export function savedWorkbook(name: string): Uint8Array {
  return readFileSync(`test/kube/workbooks/${name}`);
}

/** "服务名称,副本数,CPU(核),内存(GB)" and one row, in GBK. */
export const GBK_TABLE = Buffer.concat([
  Buffer.from("b7fecef1c3fbb3c62cb8b1b1becafd2c43505528bacb292cc4dab4e628474229", "hex"),
  Buffer.from("\r\nweb,2,0.5,1\r\n"),
]);
