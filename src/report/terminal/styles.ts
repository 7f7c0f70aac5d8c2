/** Lines of terminal output with styles. The CLI turns the styles into colours, or drops them. */
import type { VerdictStatus } from "../../assessment/label.ts";
import { wrapped } from "./wrap.ts";

export type Style = "good" | "warning" | "bad" | "bold" | "dim";

export const STATUS_STYLES: Readonly<Record<VerdictStatus, Style | undefined>> = {
  pass: "good",
  warn: "warning",
  fail: "bad",
  none: undefined,
};

export interface Span {
  readonly text: string;
  readonly style?: Style | undefined;
}

export type Line = string | readonly Span[];

export function styledLines(lines: readonly string[], style: Style): Line[] {
  return lines.map((text) => [{ text, style }]);
}

/** Wraps `text` to the right of a label, which includes its trailing spaces. */
export function labelledLines(label: Span, text: Span, width: number): Line[] {
  const indent = { text: " ".repeat(label.text.length) };
  return wrapped(text.text, width - label.text.length).map((line, index) => [
    index === 0 ? label : indent,
    { text: line, style: text.style },
  ]);
}

/** Joins the sections that are not empty, with an empty line between them. */
export function joinedSections(sections: readonly (readonly Line[])[]): Line[] {
  return sections
    .filter((lines) => lines.length > 0)
    .flatMap((lines, index) => (index === 0 ? lines : ["", ...lines]));
}

export function plainText(line: Line): string {
  return typeof line === "string" ? line : line.map(({ text }) => text).join("");
}
