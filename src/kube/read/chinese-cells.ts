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
