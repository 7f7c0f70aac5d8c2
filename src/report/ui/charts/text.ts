/** SVG neither wraps nor shortens text, so the charts measure it. */
import { displayed } from "../../../base/display-names.ts";

/** The font size of the charts' labels, as in charts.css. */
const LABEL_PX = 13;

let context: CanvasRenderingContext2D | null | undefined;
let family = "";

export function textWidth(text: string, sizePx = LABEL_PX, weight = 400): number {
  context ??= document.createElement("canvas").getContext("2d");
  family ||= getComputedStyle(document.body).fontFamily;
  if (context === null) return 0.6 * sizePx * text.length;
  context.font = `${weight} ${sizePx}px ${family}`;
  return context.measureText(displayed(text)).width;
}

export function widestText(texts: readonly string[], sizePx = LABEL_PX, weight = 400): number {
  return Math.ceil(Math.max(0, ...texts.map((text) => textWidth(text, sizePx, weight))));
}

/** Cuts a text in the middle, because similar names differ at either end. */
export function fittedText(label: string, width: number, sizePx = LABEL_PX, weight = 400): string {
  const text = displayed(label);
  let fitted = text;
  for (
    let half = Math.min(100, text.length >> 1);
    half > 1 && textWidth(fitted, sizePx, weight) > width;
    half--
  )
    fitted = `${text.slice(0, half)}…${text.slice(1 - half)}`;
  return fitted;
}

/** Breaks a text into lines. Only a word that is longer than a line is shortened. */
export function wrappedText(text: string, width: number, sizePx = LABEL_PX, weight = 400): string[] {
  const lines: string[] = [];
  for (const word of wordsOf(text)) {
    const joined = `${lines.at(-1)}${word}`;
    if (lines.length > 0 && textWidth(joined.trimEnd(), sizePx, weight) <= width)
      lines[lines.length - 1] = joined;
    else lines.push(word);
  }
  return lines.map((line) => fittedText(line.trimEnd(), width, sizePx, weight));
}

/** Splits a text after spaces, hyphens, slashes and equals signs, but not inside a value such as `1m 07s`, `> 13s` or `34 %`. */
export function wordsOf(text: string): string[] {
  return displayed(text).split(/(?<=[ /=-])(?!(?<=(?:\d[dhm]|>) )\d|%)/);
}
