/** Helpers for the generated parts of the manual. */
import { assert } from "../../src/base/assert.ts";
import { wrapped } from "../../src/report/terminal/wrap.ts";

const PAGE_WIDTH = 120;

export function markdownTable(header: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string =>
    `|${cells.map((cell) => (cell === "" ? " " : ` ${cell.replaceAll("|", "\\|")} `)).join("|")}|\n`;
  return `${line(header)}|${"---|".repeat(header.length)}\n${rows.map(line).join("")}`;
}

/** Breaks prose into lines, so that a change to it shows as a short diff. A list or a table keeps its lines. */
export function paragraph(text: string): string {
  return text.includes("\n") ? text : wrapped(text, PAGE_WIDTH).join("\n");
}

export function code(text: string): string {
  return `\`${text}\``;
}

/** Escapes the characters outside code spans that Markdown would read as HTML or emphasis. */
export function escaped(text: string): string {
  return text.replace(/`[^`]*`|[<*]/g, (match) => (match.length === 1 ? `\\${match}` : match));
}

/** Returns a link to a heading, by default on the same page, with the anchor that GitHub derives from it. */
export function headingLink(text: string, heading: string, page = ""): string {
  const anchor = heading
    .toLowerCase()
    .replace(/[^\w -]/g, "")
    .replaceAll(" ", "-");
  return `[${text}](${page}#${anchor})`;
}

/** Replaces the text between the lines `<!-- generated: NAME -->` and `<!-- end -->` of a page. */
export function withGenerated(page: string, name: string, text: string): string {
  const marker = `<!-- generated: ${name} -->\n`;
  const start = page.indexOf(marker);
  const end = page.indexOf("<!-- end -->", start);
  assert(start >= 0 && end >= 0, `the page has no generated section "${name}"`);
  return `${page.slice(0, start)}${marker}\n${text}\n${page.slice(end)}`;
}
