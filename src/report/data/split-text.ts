/** Divides a verdict's sentences between the first screen and the rest of the page. */

/** The verdict has room for about three lines beside its large numbers. */
export const DETAIL_LENGTH_MAX = 270;

/** Returns the sentences that fit into `lengthMax` characters, but at least one, and the others. */
export function splitText(sentences: readonly string[], lengthMax: number): { shown: string; rest: string } {
  const count = sentences.findIndex(
    (_, index) => index > 0 && sentences.slice(0, index + 1).join(" ").length > lengthMax,
  );
  if (count < 0) return { shown: sentences.join(" "), rest: "" };
  return { shown: sentences.slice(0, count).join(" "), rest: sentences.slice(count).join(" ") };
}
