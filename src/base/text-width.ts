/** Measures and pads text in the columns of a terminal, as it will be displayed. A Chinese character takes two. */
import { eastAsianWidth } from "get-east-asian-width";
import { displayed } from "./display-names.ts";

const ASCII = /^\p{ASCII}*$/u;
/** Accents and joiners are drawn in the column of another character. */
const ZERO_WIDTH = /[\p{Mn}\p{Me}\p{Cf}]/u;

export function widthOf(text: string): number {
  const shown = displayed(text);
  if (ASCII.test(shown)) return shown.length;
  let width = 0;
  for (const letter of shown) width += letterWidth(letter);
  return width;
}

/** It is 0 without any text. */
export function widestOf(texts: readonly string[]): number {
  return texts.reduce((widest, text) => Math.max(widest, widthOf(text)), 0);
}

export function alignedLeft(text: string, width: number): string {
  return displayed(text) + " ".repeat(Math.max(0, width - widthOf(text)));
}

export function alignedRight(text: string, width: number): string {
  return " ".repeat(Math.max(0, width - widthOf(text))) + displayed(text);
}

/** Returns as much of the text's start or end as fits. */
export function cutToWidth(text: string, width: number, kept: "start" | "end" = "start"): string {
  const letters = [...displayed(text)];
  let used = 0;
  const fitting = (kept === "start" ? letters : letters.reverse()).filter((letter) => {
    used += letterWidth(letter);
    return used <= width;
  });
  return (kept === "start" ? fitting : fitting.reverse()).join("");
}

function letterWidth(letter: string): number {
  return ZERO_WIDTH.test(letter) ? 0 : eastAsianWidth(Number(letter.codePointAt(0)));
}
