/**
 * Reads a large `kubectl get -o yaml` list item by item. An item is passed to the slow, full YAML parser only
 * if the fast parser (yaml-plain.ts) cannot read it. One unusual item or error therefore does not require a
 * syntax tree of the whole file.
 */
import { readFullYaml, YamlLocator, type YamlSyntaxError } from "./yaml.ts";
import type { YamlPath } from "./yaml-document.ts";
import { type Part, type Position, positionInFile, splitItems } from "./yaml-parts.ts";
import { readPlainYaml } from "./yaml-plain.ts";

/** Reading stops after this many syntax errors. */
const LIST_ERRORS_MAX = 20;

/**
 * Returns the parsed list and the syntax errors in its items, or undefined if the text is not a list with a
 * top-level `items:`. Items are parsed separately, so a YAML alias that refers to another item counts as an
 * error.
 */
export function readLargeList(
  part: Part,
): { readonly data: unknown; readonly errors: readonly YamlSyntaxError[] } | undefined {
  const split = splitItems(part);
  if (split === undefined) return undefined;
  const frame = readFullYaml(split.frame);
  if (frame.errors.length > 0 || typeof frame.data !== "object" || frame.data === null) return undefined;
  const items: unknown[] = [];
  const errors: YamlSyntaxError[] = [];
  let offset = split.offset;
  for (const [index, item] of split.items.entries()) {
    const plain = readPlainYaml(item.text);
    const read = plain === undefined ? readFullYaml(item.text) : { data: plain.data, errors: [] };
    if (Array.isArray(read.data)) items.push(...(read.data as unknown[]));
    for (const error of read.errors) {
      const path = error.path.replace(/^(\[0\])?/, `items[${index}]`);
      errors.push({ ...error, path, offset: offset + error.offset });
    }
    if (errors.length >= LIST_ERRORS_MAX) break;
    offset += item.text.length;
  }
  return { data: { ...frame.data, items }, errors };
}

/**
 * Returns a function that finds the position of a path in a large list, or undefined if the text is not such
 * a list.
 */
export function listPositionFinder(part: Part): ((path: YamlPath) => Position) | undefined {
  const split = splitItems(part);
  if (split === undefined) return undefined;
  let open: { readonly item: Part; readonly locator: YamlLocator } | undefined;
  return ([first, index, ...rest]) => {
    const item = first === "items" && typeof index === "number" ? split.items[index] : undefined;
    if (item === undefined) return { line: part.firstLine + 1, column: 1 };
    if (open?.item !== item) open = { item, locator: new YamlLocator(item.text) };
    return positionInFile(item, open.locator.offsetOf([0, ...rest]));
  };
}
