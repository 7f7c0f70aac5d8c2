/**
 * Changes a hand-written YAML document so that it holds other data, and touches only the text that must change.
 *
 * Writing a syntax tree back would normalise the indentation, spacing and line breaks of the whole document.
 * Instead, the tree is compared with the old and the new data, and each difference replaces a range of the text.
 * The caller must parse the result again: a value with an anchor changes wherever an alias refers to it.
 */
import {
  isAlias,
  isCollection,
  isMap,
  isNode,
  isScalar,
  isSeq,
  type Node,
  type Pair,
  type Scalar,
  visit,
  type YAMLMap,
  type YAMLSeq,
} from "yaml";
import { isDeepEqual, isMapping, isReordered, valueAt } from "../../base/units/plain-data.ts";
import { asNode, isMergeKey, parseLeniently } from "./yaml.ts";
import {
  blockLines,
  flowText,
  isFilledCollection,
  type Layout,
  nestedLines,
  quotedLike,
} from "./yaml-layout.ts";
import { YamlLines } from "./yaml-lines.ts";

export interface SplicedYaml {
  readonly text: string;
  readonly layout: Layout;
  /** The anchors of changed values that an alias refers to, with their offsets in the old text. */
  readonly sharedAnchors: readonly { readonly name: string; readonly offset: number }[];
}

export interface SpliceOptions {
  /** If the value of an anchor changes, an alias that must keep the old one is replaced by a copy. */
  readonly expandsAliases?: boolean;
  /** The key of the mappings whose order matters. Any other mapping keeps its order, and gets new keys at its end. */
  readonly orderedKey?: string;
}

/** `before` is the data that `text` holds. The text must end with a line break, and `newline` ends new lines. */
export function spliceYaml(
  text: string,
  before: unknown,
  after: unknown,
  newline: string,
  options: SpliceOptions = {},
): SplicedYaml {
  return new Splicer(text, newline, options).run(before, after);
}

type Mapping = Readonly<Record<string, unknown>>;

interface Span {
  readonly start: number;
  readonly end: number;
}

/** A pair of a mapping or an item of a list. */
interface Entry extends Span {
  readonly isRemoved: boolean;
}

class Splicer {
  readonly #text: string;
  readonly #lines: YamlLines;
  readonly #newline: string;
  readonly #root: Node | undefined;
  readonly #originalOffset: (offset: number) => number;
  readonly #aliases = new Set<string>();
  /** A copy is written in the style of its anchor's node. */
  readonly #anchors = new Map<string, Node>();
  /** With `expandsAliases`: the new values of the anchors that have changed. It is undefined for a removed one. */
  readonly #changedAnchors: Map<string, unknown> | undefined;
  readonly #orderedKey: string | undefined;
  readonly #layout: Layout;
  readonly #splices: (Span & { readonly text: string })[] = [];
  readonly #sharedAnchors: { name: string; offset: number }[] = [];

  constructor(text: string, newline: string, { expandsAliases, orderedKey }: SpliceOptions) {
    const { document, originalOffset } = parseLeniently(text);
    this.#text = text;
    this.#lines = new YamlLines(text);
    this.#newline = newline;
    this.#root = asNode(document.contents);
    this.#originalOffset = originalOffset;
    this.#orderedKey = orderedKey;
    this.#changedAnchors = expandsAliases ? new Map() : undefined;
    let mappingIndent: number | undefined;
    let listIndent: number | undefined;
    visit(document, {
      Alias: (_, alias) => void this.#aliases.add(alias.source),
      Value: (_, node) => void (node.anchor && this.#anchors.set(node.anchor, node)),
      Pair: (_, { key, value }) => {
        if (!isBlockCollection(value) || !isNode(key)) return;
        const indent = this.#lines.columnOf(this.#startOf(value)) - this.#lines.columnOf(this.#startOf(key));
        if (isMap(value)) mappingIndent ??= indent;
        else listIndent ??= indent;
      },
    });
    this.#layout = { mappingIndent: mappingIndent ?? 2, listIndent: listIndent ?? 0 };
  }

  run(before: unknown, after: unknown): SplicedYaml {
    if (this.#root !== undefined) this.#change(this.#root, before, after);
    // The sort is stable, so at one offset the lines of an inner collection stay before those of an outer one.
    const splices = this.#splices.sort((a, b) => a.start - b.start || a.end - b.end);
    let [text, copied] = ["", 0];
    for (const splice of splices) {
      text += this.#text.slice(copied, splice.start) + splice.text;
      copied = splice.end;
    }
    return {
      text: text + this.#text.slice(copied),
      layout: this.#layout,
      sharedAnchors: this.#sharedAnchors,
    };
  }

  /** `blockKey` is the node's key if the node is a value in a block mapping. */
  #change(node: Node, before: unknown, after: unknown, blockKey?: Node): void {
    if (isAlias(node)) {
      if (!isDeepEqual(this.#aliased(node, before), after)) this.#replace(node, after, blockKey);
      return;
    }
    const isKept = isDeepEqual(before, after);
    // An unchanged collection can hold the alias of a changed anchor.
    if (isKept && !(this.#changedAnchors?.size && isFilledCollection(before))) return;
    if (!isKept && node.anchor !== undefined && this.#aliases.has(node.anchor)) {
      const offset = this.#text.lastIndexOf(`&${node.anchor}`, this.#startOf(node));
      this.#sharedAnchors.push({ name: node.anchor, offset });
      this.#changedAnchors?.set(node.anchor, after);
    }
    const areFilled = isFilledCollection(before) && isFilledCollection(after);
    if (areFilled && isMap(node) && isMapping(before) && isMapping(after))
      this.#changeMapping(node, before, after);
    else if (areFilled && isSeq(node) && Array.isArray(before) && Array.isArray(after))
      this.#changeList(node, before, after);
    else this.#replace(node, after, blockKey);
  }

  /** Returns the value that an alias will have in the new text. */
  #aliased(node: unknown, before: unknown): unknown {
    return isAlias(node) && this.#changedAnchors?.has(node.source)
      ? this.#changedAnchors.get(node.source)
      : before;
  }

  #removeAnchors(removed: Node | undefined): void {
    if (removed === undefined) return;
    visit(removed, {
      Value: (_, { anchor }) => void (anchor && this.#changedAnchors?.set(anchor, undefined)),
    });
  }

  #changeMapping(map: YAMLMap, before: Mapping, after: Mapping): void {
    const written = new Set<string>();
    const entries = map.items.map((pair): Entry => {
      const [key, value] = [asNode(pair.key), asNode(pair.value)];
      const name = isScalar(key) ? String(key.value) : "";
      const isOwn = !isMergeKey(key) && Object.hasOwn(before, name);
      const isRemoved = isOwn && !Object.hasOwn(after, name);
      if (isOwn) written.add(name);
      if (isRemoved) this.#removeAnchors(value);
      const blockKey = map.flow ? undefined : key;
      if (isOwn && !isRemoved && value !== undefined) {
        if (name === this.#orderedKey && isReordered(before[name], after[name]))
          this.#replace(value, after[name], blockKey);
        else this.#change(value, before[name], after[name], blockKey);
      }
      return { start: this.#startOf(key ?? map), end: this.#pairEnd(pair), isRemoved };
    });
    // A key that comes from a merge key (`<<`) is changed by overriding it.
    const merge = map.items.find(({ key }) => isMergeKey(asNode(key)));
    const inherited = this.#aliased(merge?.value, before);
    const added = Object.entries(after).filter(
      ([name, value]) => !written.has(name) && !isDeepEqual(valueAt(inherited, [name]), value),
    );
    if (map.flow) {
      this.#changeFlow(entries, added.length === 0 ? "" : flowText(Object.fromEntries(added)).slice(1, -1));
      return;
    }
    const column = this.#lines.columnOf(this.#startOf(map));
    const [first, ...others] = entries;
    // If no entry is kept, the new ones take the place of the first, so that its dash does not stand alone.
    if (
      first !== undefined &&
      entries.every(({ isRemoved }) => isRemoved) &&
      !this.#lines.beginsLine(first.start)
    ) {
      const text = blockLines(Object.fromEntries(added), this.#layout).join(
        this.#newline + " ".repeat(column),
      );
      this.#splice(first.start, this.#lines.lineEnd(first.end), text + this.#newline);
      this.#removeBlockEntries(others);
      return;
    }
    for (const [name, value] of added) {
      const isLast = merge !== undefined || isFilledCollection(value);
      const at = (isLast ? undefined : this.#beforeFirstBlock(entries)) ?? this.#endOfBlock(map, column);
      this.#insertLines(at, column, blockLines({ [name]: value }, this.#layout));
    }
    this.#removeBlockEntries(entries);
  }

  #changeList(list: YAMLSeq, before: readonly unknown[], after: readonly unknown[]): void {
    const column = this.#lines.columnOf(this.#startOf(list));
    let next = 0;
    const entries = list.items.map((item, index): Entry => {
      const node = asNode(item) ?? list;
      const start = list.flow ? this.#startOf(node) : this.#lines.dashBefore(this.#startOf(node));
      const missingCount = after.length - next - (before.length - index);
      // An anchor comes before the start of its node, and must stay with it.
      const canInsert = list.flow ? isAlias(node) || !node.anchor : this.#lines.beginsLine(start);
      const candidates = canInsert ? after.slice(next, next + Math.max(missingCount, 0) + 1) : [];
      const inserted = candidates.slice(0, Math.max(indexOfItem(candidates, before[index]), 0));
      if (inserted.length > 0 && list.flow)
        this.#splice(start, start, `${flowText(inserted).slice(1, -1)}, `);
      else if (inserted.length > 0)
        this.#insertLines(this.#lines.aboveComments(start), column, this.#itemLines(inserted, list));
      next += inserted.length;
      const isRemoved = missingCount < 0 && !isDeepEqual(before[index], after[next]);
      if (isRemoved) this.#removeAnchors(node);
      else this.#change(node, before[index], after[next++]);
      return { start, end: this.#endOf(node), isRemoved };
    });
    const added = after.slice(next);
    if (list.flow) {
      this.#changeFlow(entries, flowText(added).slice(1, -1));
      return;
    }
    if (added.length > 0)
      this.#insertLines(this.#endOfBlock(list, column), column, this.#itemLines(added, list));
    this.#removeBlockEntries(entries);
  }

  /** New items are written in flow style if all items of `like` are. */
  #itemLines(items: readonly unknown[], like: YAMLSeq): string[] {
    const isFlow = like.items.every((item) => isMap(item) && item.flow);
    return isFlow ? items.map((item) => `- ${flowText(item)}`) : blockLines(items, this.#layout);
  }

  #changeFlow(entries: readonly Entry[], added: string): void {
    const lastKept = entries.findLastIndex(({ isRemoved }) => !isRemoved);
    for (const [index, { start, isRemoved }] of entries.entries()) {
      if (isRemoved && index < lastKept) this.#splice(start, entries[index + 1]?.start ?? start, "");
    }
    const start = entries[lastKept]?.end ?? entries[0]?.start ?? 0;
    const separator = lastKept >= 0 && added !== "" ? ", " : "";
    this.#splice(start, entries.at(-1)?.end ?? start, separator + added);
  }

  #removeBlockEntries(entries: readonly Entry[]): void {
    // If the first entry shares its line with a dash, the first entry that is kept moves up to that line.
    const [first] = entries;
    const firstKept = entries.find(({ isRemoved }) => !isRemoved);
    const movesUp =
      first?.isRemoved === true && firstKept !== undefined && !this.#lines.beginsLine(first.start);
    if (movesUp) this.#splice(first.start, firstKept.start, "");
    for (const { start, end, isRemoved } of entries) {
      if (!isRemoved || (movesUp && start < firstKept.start)) continue;
      if (this.#lines.beginsLine(start))
        this.#splice(this.#lines.lineStart(start), this.#lines.lineEnd(end), "");
      else this.#splice(start, this.#lines.lineEnd(end), this.#newline);
    }
  }

  #replace(node: Node, value: unknown, blockKey: Node | undefined): void {
    const [start, end] = [this.#startOf(node), this.#endOf(node)];
    if (isScalar(node) && node.type === "BLOCK_LITERAL" && this.#replaceLiteral(node, value)) return;
    const text = isScalar(node) && typeof value === "string" ? quotedLike(node.type, value) : flowText(value);
    const original = isAlias(node) ? this.#anchors.get(node.source) : node;
    const isFlow = isCollection(original) && original.flow === true && original.items.length > 0;
    const isOneLine = isFlow || !isFilledCollection(value);
    const keepsPlace = start < end && !isBlockCollection(node) && isOneLine;
    if (!isScalar(node)) this.#removeAnchors(node);
    if (blockKey === undefined || keepsPlace) {
      this.#splice(start, end, text + (this.#text[end - 1] === "\n" ? this.#newline : ""));
      return;
    }
    const afterColon = this.#text.indexOf(":", this.#endOf(blockKey)) + 1;
    const valueEnd = start === end ? afterColon : this.#text.slice(0, end).trimEnd().length;
    this.#splice(afterColon, valueEnd, isFilledCollection(value) ? "" : ` ${text}`);
    if (isFilledCollection(value)) {
      const column = this.#lines.columnOf(this.#startOf(blockKey));
      const isCopy = isAlias(node) && isSeq(original) && Array.isArray(value);
      const lines = isCopy ? this.#itemLines(value, original) : nestedLines(value, this.#layout);
      this.#insertLines(
        this.#lines.lineEnd(valueEnd),
        column + (isCopy ? this.#layout.listIndent : 0),
        lines,
      );
    }
  }

  /** Keeps the header and the indentation of a literal block, if they fit the new text. */
  #replaceLiteral(node: Scalar, value: unknown): boolean {
    const start = this.#lines.lineEnd(this.#startOf(node) + 1);
    const old = String(node.value);
    const endingOf = (text: string): string => text.slice(text.trimEnd().length);
    if (typeof value !== "string" || ![old, value].every((text) => /^\n*\S/.test(text))) return false;
    if (endingOf(old) !== endingOf(value)) return false;
    const body = this.#text.slice(start, this.#endOf(node)).trimEnd();
    const indent = /^ *(?=\S)/m.exec(body)?.[0] ?? "";
    const lines = value.trimEnd().split("\n");
    this.#splice(start, start + body.length, lines.map((line) => line && indent + line).join(this.#newline));
    return true;
  }

  /** A new scalar reads best above the long values of its mapping, as `replicas` does above `template`. */
  #beforeFirstBlock(entries: readonly Entry[]): number | undefined {
    const index = entries.findIndex(({ start, end }) => this.#lines.lineEnd(start + 1) < end);
    const [previous, block] = [entries[index - 1], entries[index]];
    if (block === undefined) return undefined;
    if (previous !== undefined) return this.#lines.lineEnd(previous.end);
    return this.#lines.beginsLine(block.start) ? this.#lines.aboveComments(block.start) : undefined;
  }

  /** Returns the offset after a block collection and the comment lines that are indented as part of its last entry. */
  #endOfBlock(collection: Node, column: number): number {
    const comments = new RegExp(`(?: {${column + 1},}#.*\\r?\\n)*`, "y");
    const end = this.#lines.lineEnd(this.#endOf(collection));
    comments.lastIndex = end;
    return end + (comments.exec(this.#text)?.[0].length ?? 0);
  }

  #insertLines(at: number, column: number, lines: readonly string[]): void {
    this.#splice(at, at, lines.map((line) => " ".repeat(column) + line + this.#newline).join(""));
  }

  #splice(start: number, end: number, text: string): void {
    this.#splices.push({ start, end, text });
  }

  #startOf(node: Node): number {
    return this.#originalOffset(node.range?.[0] ?? 0);
  }

  /** Returns the end of the node's last value. The range of a block collection can include later comments. */
  #endOf(node: Node): number {
    if (!isBlockCollection(node)) return this.#originalOffset(node.range?.[1] ?? 0);
    const last = node.items.at(-1);
    return isNode(last) ? this.#endOf(last) : this.#pairEnd(last as Pair);
  }

  #pairEnd({ key, value }: Pair): number {
    const node = asNode(value) ?? asNode(key);
    return node === undefined ? 0 : this.#endOf(node);
  }
}

/** Finds an item of the old list among those of the new one. A changed item is recognised by its name. */
function indexOfItem(items: readonly unknown[], item: unknown): number {
  const nameOf = (one: unknown): unknown =>
    valueAt(one, ["name"]) ?? [valueAt(one, ["kind"]), valueAt(one, ["metadata"]) ?? one];
  return items.findIndex((other) => isDeepEqual(nameOf(other), nameOf(item)));
}

function isBlockCollection(node: unknown): node is (YAMLMap | YAMLSeq) & { flow?: false } {
  return (isMap(node) || isSeq(node)) && node.flow !== true;
}
