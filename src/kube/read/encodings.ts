/**
 * Reads tables in the code pages in which spreadsheets save "CSV" on Windows. A file does not say which one it has, so
 * the likely one is only ever proposed to the user.
 */
import { originalBytes } from "../../base/units/text.js";
import { loadChardet } from "./lazy-dependencies.js";

/** By their labels in the WHATWG Encoding Standard. Of two that are equally likely, the earlier one is proposed. */
export const CODE_PAGES: ReadonlyMap<string, string> = new Map([
  ["gbk", "Simplified Chinese"],
  ["windows-1252", "Western European"],
  ["windows-1251", "Cyrillic"],
  ["windows-1250", "Central European"],
  ["big5", "Traditional Chinese"],
  ["shift_jis", "Japanese"],
  ["euc-kr", "Korean"],
  ["windows-1253", "Greek"],
  ["windows-1254", "Turkish"],
  ["windows-1255", "Hebrew"],
  ["windows-1256", "Arabic"],
  ["windows-1257", "Baltic"],
]);

/** Decodes a text that has invalid bytes again. Returns undefined if they are invalid in that encoding too. */
export function decodedAs(text: string, encoding: string): string | undefined {
  // The standard decodes GBK as its superset GB18030, but Node.js does so only under that name.
  const decoder = new TextDecoder(encoding === "gbk" ? "gb18030" : encoding, { fatal: true });
  try {
    return decoder.decode(originalBytes(text));
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    return undefined;
  }
}

export interface Decoding {
  readonly encoding: string;
  readonly text: string;
}

/** Returns the text in each code page in which it is valid, the likeliest first. */
export function decodingsOf(text: string): Decoding[] {
  const matches = loadChardet().analyse(sampleOf(text));
  const confidenceOf = (encoding: string): number =>
    matches.find(({ name }) => codePageOf(name) === encoding)?.confidence ?? 0;
  return [...CODE_PAGES.keys()]
    .flatMap((encoding) => {
      const decoded = decodedAs(text, encoding);
      return decoded === undefined ? [] : { encoding, text: decoded };
    })
    .sort((a, b) => confidenceOf(b.encoding) - confidenceOf(a.encoding));
}

/** chardet names the ISO encoding of a script, unless the text has a character that only Windows has. */
const DETECTED_NAMES: ReadonlyMap<string, string> = new Map([
  ["GB18030", "gbk"],
  ["ISO-8859-1", "windows-1252"],
  ["ISO-8859-2", "windows-1250"],
  ["ISO-8859-7", "windows-1253"],
  ["ISO-8859-8", "windows-1255"],
  ["ISO-8859-9", "windows-1254"],
]);

function codePageOf(detected: string): string {
  return DETECTED_NAMES.get(detected) ?? detected.toLowerCase();
}

const SAMPLE_LENGTH = 2000;

/**
 * Most of a table is English words and numbers, which would outvote one Chinese remark. The sample therefore has only
 * the other cells. They are repeated, because chardet does not judge fewer than ten double-byte characters.
 */
function sampleOf(text: string): Uint8Array {
  const cells = text.split(/[,;\t\r\n]/).filter((cell) => /\P{ASCII}/u.test(cell));
  const once = `${cells.slice(0, SAMPLE_LENGTH).join(" ")} `;
  return originalBytes(once.repeat(Math.ceil(SAMPLE_LENGTH / once.length)));
}
