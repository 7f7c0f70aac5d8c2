/**
 * Converts the names that people use to Kubernetes names.
 *
 * A name in Latin or Cyrillic letters is spelled in ASCII: "Łódź Portal" becomes `lodz-portal`. Any other keeps what ASCII it has,
 * and gets a hash of its text, so that it depends on no other name and on no dictionary: "CRM系统" becomes `crm-` and eight hex
 * digits. A name that brings its own ID, as in "订单服务 (order-svc)", gets that.
 */

import { DISPLAY_NAME_LENGTH_MAX } from "../../base/display-names.ts";
import { avalanche } from "../../engine/digest.ts";

export interface Named {
  /** A DNS label. */
  readonly name: string;
  /** The text without its ID. */
  readonly label: string;
}

const DNS_LABEL = /^[a-z\d](?:[a-z\d-]{0,61}[a-z\d])?$/;
/** What a spreadsheet leaves of a failed formula, and what a wrong encoding leaves of a name. */
const DAMAGED = /^#[\p{Lu}\d/_]+[!?]?$|\?\?|[\ufffd\p{Cs}]/u;
const ID = "(?!v\\d)[a-z](?:[a-z\\d-]{0,38}[a-z\\d])?";
const WITH_ID = [
  new RegExp(`^(?<label>.+?)\\s*[(（](?<name>${ID})[)）]$`),
  new RegExp(`^(?<name>${ID})\\s*[(（](?<label>.+)[)）]$`),
];
/** With the hash, a name then has at most 40 characters, which leaves room for those of its pods and nodes. */
const STEM_LENGTH_MAX = 31;

/** `stem` begins the name of a text without ASCII letters. The result is undefined if the text is no name at all. */
export function named(text: string, stem: string): Named | undefined {
  const name = kubernetesName(text);
  if (DNS_LABEL.test(name)) return { name, label: labelOf(text) };
  if (DAMAGED.test(text) || !/[\p{L}\p{N}]/u.test(text)) return undefined;
  const parts = WITH_ID.map((pattern) => pattern.exec(text)?.groups).find(Boolean);
  if (parts?.name !== undefined && parts.label !== undefined)
    return { name: parts.name, label: labelOf(parts.label) };
  return { name: hashedName(text, stem), label: labelOf(text) };
}

/** Returns a valid display name: one line, without the marks of a table in Markdown. */
function labelOf(text: string): string {
  const line = text
    .replace(/`|\*\*/g, "")
    .replace(/[\s\p{Cc}\p{Cs}\ufffe\uffff\u202a-\u202e\u2066-\u2069]+/gu, " ");
  const letters = [...line.trim()];
  const isLong = letters.length > DISPLAY_NAME_LENGTH_MAX;
  return (isLong ? [...letters.slice(0, DISPLAY_NAME_LENGTH_MAX - 1), "…"] : letters).join("");
}

/** Texts that differ only in case, width, spaces, brackets or separators give the same name. Never change the hash. */
export function hashedName(text: string, stem: string): string {
  const plain = kubernetesName(text).replace(/[^a-z\d]+/g, "-");
  const own = scenarioName(plain.replace(/^[^a-z]+/, "").slice(0, STEM_LENGTH_MAX), stem);
  // FNV-1a over the code points.
  let hash = 0x811c9dc5;
  for (const letter of spellingOf(text)) hash = Math.imul(hash ^ Number(letter.codePointAt(0)), 0x01000193);
  return `${own}-${(avalanche(hash) >>> 0).toString(16).padStart(8, "0")}`;
}

/** It is the same for two texts that a reader would take for the same name. */
export function spellingOf(text: string): string {
  return text
    .normalize("NFKC")
    .toLowerCase()
    .replace(/[\s_()[\],\p{Cf}-]/gu, "");
}

/**
 * Converts any text to a valid `metadata.name`. Returns `fallback` if the text has no ASCII letters or
 * digits.
 */
export function scenarioName(text: string, fallback: string): string {
  const name = text
    .toLowerCase()
    .replace(/[^a-z0-9-]+/g, "-")
    .replace(/^-+/, "")
    .slice(0, 63)
    .replace(/-+$/, "");
  return name === "" ? fallback : name;
}

const CYRILLIC = "абвгдеёжзийклмнопрстуфхцчшщъыьэюяґєіїўђјљњћџ";
/** The transliteration of passports (ICAO Doc 9303), without the hard sign. */
const LATIN =
  "a b v g d e e zh z i i k l m n o p r s t u f kh ts ch sh shch  y  e iu ia g ie i i u d j lj nj c dz".split(
    " ",
  );

/** The Latin letters that Unicode does not decompose into a letter and a mark. */
const UNDECOMPOSED = new Map(
  Object.entries({
    ß: "ss",
    æ: "ae",
    œ: "oe",
    ø: "o",
    ł: "l",
    ı: "i",
    đ: "d",
    ð: "d",
    þ: "th",
    ħ: "h",
    ə: "e",
  }),
);

/** "Payment Service (EU)" becomes `payment-service-eu`. Other symbols stay, so that `#REF!` is no valid name. */
export function kubernetesName(text: string): string {
  const plain = text
    .toLowerCase()
    .normalize("NFC")
    .replace(/\p{Script=Cyrillic}/gu, (letter) => LATIN[CYRILLIC.indexOf(letter)] ?? letter)
    .normalize("NFKD")
    .replace(/[\p{M}'’]/gu, "")
    .replace(/\P{ASCII}/gu, (letter) => UNDECOMPOSED.get(letter) ?? letter);
  const words = plain.split(/(?:\s-\s|[\s_()[\]{}.,:/&+*`–—])+/);
  return words.filter((word) => word !== "").join("-") || text;
}
