/** Rewrites what a Chinese keyboard types into the forms that the readers of numbers and times know. */

/** The distance from the block U+FF01 to U+FF5E to the ASCII characters that it repeats. */
const FULL_WIDTH_OFFSET = 0xfee0;

/** Converts full-width digits, letters and punctuation. Unicode's NFKC would also turn 10² into 102. */
export function halfWidth(text: string): string {
  return text
    .replaceAll(/[！-～]/g, (character) => String.fromCharCode(character.charCodeAt(0) - FULL_WIDTH_OFFSET))
    .replaceAll("\u3000", " ")
    .replaceAll("￥", "¥")
    .replaceAll("〜", "~")
    .replaceAll(/(?<=\d)。(?=\d)/g, ".");
}

/** 时 alone is missing, because 22时16分 is a clock time. */
const TIME_UNITS: readonly (readonly [RegExp, string])[] = [
  [/半个?小时/g, "30m"],
  [/毫秒/g, "ms"],
  [/秒[钟鐘]?/g, "s"],
  [/分[钟鐘]?/g, "m"],
  [/[个個]?小[时時]/g, "h"],
  [/天/g, "d"],
];

/** `1小时30分钟` becomes `1h30m`. */
export function withLatinTimeUnits(text: string): string {
  return TIME_UNITS.reduce((result, [unit, symbol]) => result.replaceAll(unit, symbol), text);
}
