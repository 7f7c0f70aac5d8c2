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

/** "Payment Service (EU)" becomes `payment-service-eu`. Other symbols stay, so that `#REF!` is no valid name. */
export function kubernetesName(text: string): string {
  const plain = text
    .toLowerCase()
    .normalize("NFC")
    .replace(/\p{Script=Cyrillic}/gu, (letter) => LATIN[CYRILLIC.indexOf(letter)] ?? letter)
    .normalize("NFKD")
    .replace(/[\p{M}'’]/gu, "")
    .replaceAll("ß", "ss");
  const words = plain.split(/(?:\s-\s|[\s_()[\]{}.,:/&+*`–—])+/);
  return words.filter((word) => word !== "").join("-") || text;
}
