/** Decides whether output is coloured, and turns styles into ANSI escape sequences. */
import { type Line, plainText, type Style } from "../../report/terminal/styles.ts";
import { printable } from "./terminal-text.ts";

/** The parameters of the "select graphic rendition" sequence. */
const STYLE_CODES: Readonly<Record<Style, string>> = {
  good: "1;32",
  warning: "1;33",
  bad: "1;31",
  bold: "1",
  dim: "2",
};

/** Follows no-color.org and force-color.org: an empty variable counts as unset, and `NO_COLOR` wins. */
export function usesColour(isTerminal: boolean, { NO_COLOR, FORCE_COLOR, TERM }: NodeJS.ProcessEnv): boolean {
  if (NO_COLOR) return false;
  if (FORCE_COLOR) return FORCE_COLOR !== "0" && FORCE_COLOR !== "false";
  return isTerminal && TERM !== "dumb";
}

export function renderedLine(line: Line, hasColour: boolean): string {
  if (!hasColour || typeof line === "string") return printable(plainText(line));
  return line
    .map(({ text, style }) =>
      style === undefined ? printable(text) : `\x1b[${STYLE_CODES[style]}m${printable(text)}\x1b[0m`,
    )
    .join("");
}
