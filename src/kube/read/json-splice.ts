/**
 * Changes a JSON text so that it holds other data, and touches only the text that must change.
 *
 * `JSON.stringify` would lose the layout of the whole file, and its diff would show every line. Instead, a collection keeps the
 * text of its unchanged entries and the white space between them. A new value gets the file's indentation, or stays on one line
 * if its parent is on one. For example, a second replica changes only the `1` in `"replicas": 1`.
 */
import { present } from "../../base/assert.ts";
import { isDeepEqual, isMapping, valueAt } from "../../base/units/plain-data.ts";
import { isFilledCollection } from "./yaml-layout.ts";

interface JsonNode {
  readonly start: number;
  readonly end: number;
  readonly entries: readonly JsonEntry[];
}

/** A member of an object or an item of an array. It starts at its key, if it has one. */
interface JsonEntry {
  readonly key: string | number;
  readonly start: number;
  readonly value: JsonNode;
}

/** A string, a bracket or another scalar. Commas and colons say nothing in a text that is known to be valid. */
const TOKEN = /"(?:[^"\\]|\\.)*"|[{}[\]]|[^\s"{}[\],:]+/g;

/** `text` must be one valid JSON value, which holds `before`. */
export function spliceJson(text: string, before: unknown, after: unknown): string {
  const root = parseSpans(text);
  const indentation = /\n([ \t]+)\S/.exec(text)?.[1] ?? "  ";

  /** `lineBreak` is the break and the indentation of the value's own line. It is "" for a value that stays on one line. */
  const written = (value: unknown, lineBreak: string): string =>
    lineBreak === ""
      ? JSON.stringify(value)
      : JSON.stringify(value, null, indentation).replaceAll("\n", lineBreak);

  const changed = (node: JsonNode, old: unknown, value: unknown, lineBreak: string): string => {
    if (isDeepEqual(old, value)) return text.slice(node.start, node.end);
    const [first, last] = [node.entries[0], node.entries.at(-1)];
    if (!first || !last || !isFilledCollection(value) || isMapping(old) !== isMapping(value))
      return written(value, lineBreak);
    const opening = text.slice(node.start, first.start);
    const innerBreak = /\r?\n[ \t]*$/.exec(opening)?.[0] ?? "";
    const separator = `,${innerBreak || " "}`;
    const keys = Array.isArray(value) ? [...value.keys()] : keysInOrder(node, old, value);
    const parts = keys.map((key, position) => {
      const index = node.entries.findIndex((entry) => entry.key === key);
      const [previous, entry] = [node.entries[index - 1], node.entries[index]];
      const gap = previous && entry ? text.slice(previous.value.end, entry.start) : separator;
      const lead = position === 0 ? opening : gap;
      const member = valueAt(value, [key]);
      if (entry === undefined)
        return `${lead}${typeof key === "string" ? `${JSON.stringify(key)}: ` : ""}${written(member, innerBreak)}`;
      const name = text.slice(entry.start, entry.value.start);
      return lead + name + changed(entry.value, valueAt(old, [key]), member, innerBreak);
    });
    return parts.join("") + text.slice(last.value.end, node.end);
  };
  return text.slice(0, root.start) + changed(root, before, after, "") + text.slice(root.end);
}

/** New members go before a last one that is a scalar. Its line would otherwise change by a comma, and may hold a credential. */
function keysInOrder({ entries }: JsonNode, old: unknown, value: unknown): string[] {
  const wanted = Object.keys(value ?? {}).filter((key) => valueAt(value, [key]) !== undefined);
  const kept = entries.map(({ key }) => String(key)).filter((key) => wanted.includes(key));
  const added = wanted.filter((key) => !kept.includes(key));
  const endsWithScalar = !isFilledCollection(valueAt(old, kept.slice(-1)));
  return kept.toSpliced(endsWithScalar ? -1 : kept.length, 0, ...added);
}

function parseSpans(text: string): JsonNode {
  const tokens = text.matchAll(TOKEN);
  const next = (): RegExpExecArray => present(tokens.next().value, "the text is valid JSON");
  const nodeAt = ({ 0: token, index: start }: RegExpExecArray): JsonNode => {
    if (token !== "{" && token !== "[") return { start, end: start + token.length, entries: [] };
    const entries: JsonEntry[] = [];
    for (let first = next(); ; first = next()) {
      if (first[0] === "}" || first[0] === "]") return { start, end: first.index + 1, entries };
      const key = token === "{" ? String(JSON.parse(first[0])) : entries.length;
      entries.push({ key, start: first.index, value: nodeAt(token === "{" ? next() : first) });
    }
  };
  return nodeAt(next());
}
