/** The names by which a user can choose an encoding. They are the labels of the WHATWG Encoding Standard. */
import { normalizeEncoding } from "@exodus/bytes/encoding-browser.js";

/** The names of Windows that the standard lacks. */
const WINDOWS_NAMES: ReadonlyMap<string, string> = new Map([
  ["cp932", "shift_jis"],
  ["cp936", "gbk"],
  ["cp949", "euc-kr"],
  ["cp950", "big5"],
]);

export const ENCODING_EXPECTED = "expected an encoding such as gbk, big5, shift_jis or windows-1252";

/** Returns the standard's name of an encoding, or undefined if it has none. */
export function encodingNamed(label: string): string | undefined {
  const name = normalizeEncoding(WINDOWS_NAMES.get(label.toLowerCase()) ?? label);
  // The standard maps labels such as iso-2022-kr to this encoding, which turns any file into one U+FFFD.
  return name === null || name === "replacement" ? undefined : name;
}
