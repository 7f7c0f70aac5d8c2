/**
 * Large `kubectl get -o yaml` lists, item by item: only the odd ones cost a syntax tree, one at a time, and one mistake
 * does not cost a tree of the whole file.
 */
import { readCompleteYaml, type SyntaxMistake, YamlPlaces } from "./yaml.js";
import type { YamlPath } from "./yaml-document.js";
import { cutItems, type Part, type Position, positionInFile } from "./yaml-parts.js";
import { readPlainYaml } from "./yaml-plain.js";

/** More are hardly read by anybody, and each costs a message. */
const LIST_MISTAKES_MAX = 20;

/**
 * The list with its frame, and the mistakes of its items; one that refers to another by an alias is a mistake here.
 * Undefined where there is no such list.
 */
export function readLargeList(
  part: Part,
): { readonly data: unknown; readonly mistakes: readonly SyntaxMistake[] } | undefined {
  const cut = cutItems(part);
  if (cut === undefined) return undefined;
  const frame = readCompleteYaml(cut.frame);
  if (frame.mistakes.length > 0 || typeof frame.data !== "object" || frame.data === null) return undefined;
  const items: unknown[] = [];
  const mistakes: SyntaxMistake[] = [];
  let offset = cut.offset;
  for (const [index, item] of cut.items.entries()) {
    const plain = readPlainYaml(item.text);
    const read = plain === undefined ? readCompleteYaml(item.text) : { data: plain.data, mistakes: [] };
    if (Array.isArray(read.data)) items.push(...(read.data as unknown[]));
    for (const mistake of read.mistakes) {
      const path = mistake.path.replace(/^(\[0\])?/, `items[${index}]`);
      mistakes.push({ ...mistake, path, offset: offset + mistake.offset });
    }
    if (mistakes.length >= LIST_MISTAKES_MAX) break;
    offset += item.text.length;
  }
  return { data: { ...frame.data, items }, mistakes };
}

/** Where the paths of such a list stand in its file. Undefined where there is no such list. */
export function placesInItems(part: Part): ((path: YamlPath) => Position) | undefined {
  const cut = cutItems(part);
  if (cut === undefined) return undefined;
  let open: { readonly item: Part; readonly places: YamlPlaces } | undefined;
  return ([first, index, ...rest]) => {
    const item = first === "items" && typeof index === "number" ? cut.items[index] : undefined;
    if (item === undefined) return { line: part.firstLine + 1, column: 1 };
    if (open?.item !== item) open = { item, places: new YamlPlaces(item.text) };
    return positionInFile(item, open.places.offsetOf([0, ...rest]));
  };
}
