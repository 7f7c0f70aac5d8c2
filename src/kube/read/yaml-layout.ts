/** Writes new YAML in the layout of the document that it is added to. */
import { isMapping } from "../../base/units/plain-data.ts";
import { isPlainString } from "./yaml-scalars.ts";

export interface Layout {
  /** The number of spaces by which a nested mapping is indented. */
  readonly mappingIndent: number;
  /** The number of spaces by which the dashes of a list are indented below its key. */
  readonly listIndent: number;
}

/** Returns the lines of a mapping or list in block style, without indentation at the top level. */
export function blockLines(value: unknown, layout: Layout): string[] {
  if (!isFilledCollection(value)) return [flowText(value)];
  if (Array.isArray(value)) {
    return value.flatMap((item) =>
      blockLines(item, layout).map((line, index) => `${index === 0 ? "-" : " "} ${line}`),
    );
  }
  return Object.entries(value).flatMap(([key, member]) => {
    if (isFilledCollection(member)) return [`${flowText(key)}:`, ...nestedLines(member, layout)];
    if (typeof member !== "string" || !LITERAL_BLOCK.test(member))
      return [`${flowText(key)}: ${flowText(member)}`];
    const lines = member.split("\n").slice(0, -1);
    return [`${flowText(key)}: |`, ...lines.map((line) => " ".repeat(layout.mappingIndent) + line)];
  });
}

/** Lines that a literal block holds without further indicators, such as those of an inline patch. */
const LITERAL_BLOCK = /^(?! )(?: *[!-~][ -~]*\n)+$/;

/** Returns the lines of a mapping or list, indented as the value of a key. */
export function nestedLines(value: unknown, layout: Layout): string[] {
  const indent = " ".repeat(Array.isArray(value) ? layout.listIndent : layout.mappingIndent);
  return blockLines(value, layout).map((line) => indent + line);
}

/** Returns any value on one line. */
export function flowText(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(flowText).join(", ")}]`;
  if (isMapping(value)) {
    const pairs = Object.entries(value).map(([key, member]) => `${flowText(key)}: ${flowText(member)}`);
    return `{${pairs.join(", ")}}`;
  }
  if (typeof value !== "string") return String(value);
  return /^[\w/$][\w./%-]*$/.test(value) && isPlainString(value) ? value : JSON.stringify(value);
}

export function quotedLike(style: string | undefined, value: string): string {
  // Single quotes fold a line break into a space.
  if (style === "QUOTE_SINGLE" && value.includes("\n")) return JSON.stringify(value);
  if (style === "QUOTE_SINGLE") return `'${value.replaceAll("'", "''")}'`;
  return style === "QUOTE_DOUBLE" ? JSON.stringify(value) : flowText(value);
}

export function isFilledCollection(value: unknown): value is object {
  return typeof value === "object" && value !== null && Object.keys(value).length > 0;
}
