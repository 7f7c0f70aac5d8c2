/** Fits the timeline's texts into the space that they have. */
import { fittedText, textWidth } from "../charts/text.ts";

/** As in timeline.css. */
const FONT_PX = 11.5;
export const BOLD = 600;

export function labelWidth(text: string, weight = 400): number {
  return textWidth(text, FONT_PX, weight);
}

/** Shortens a name in the middle. */
export function fittedName(name: string, width: number, weight = 400): string {
  return fittedText(name, width, FONT_PX, weight);
}

/**
 * Drops words from the end of a phrase until it fits, because a row of cut-off words is hard to read. A phrase
 * that ends at a comma or a similar mark needs no ellipsis, as in `leader` for `leader, term 3`.
 */
export function fittedPhrase(phrase: string, width: number, weight = 400): string {
  // No word fits, which is the case for most segments of a busy lane.
  if (width < 12) return "";
  const words = phrase.split(" ");
  for (let count = words.length; count > 0; count--) {
    const kept = words.slice(0, count).join(" ");
    const isWhole = count === words.length || /[,:;·]$/.test(kept) || words[count]?.startsWith("(");
    const text = isWhole ? kept.replace(/ ?[,:;·]$/, "") : `${kept}…`;
    if (labelWidth(text, weight) <= width) return text;
  }
  return "";
}
