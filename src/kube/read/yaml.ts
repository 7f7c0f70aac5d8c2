/**
 * This module and yaml-splice.ts use the yaml package. It parses any YAML as kubectl does (sigs.k8s.io/yaml on
 * top of go-yaml v2), finds the position of a path, writes YAML, and edits hand-written YAML.
 *
 * As in kubectl, unquoted scalars follow YAML 1.1 (see yaml-scalars.ts), keys become strings, aliases are
 * expanded within go-yaml's limits, and timestamps stay strings. `<<` merges are applied in the order
 * written, so they override earlier keys of the same mapping. The last of two equal keys wins, and the
 * caller is told about it.
 */
import {
  Document,
  isAlias,
  isMap,
  isPair,
  isScalar,
  isSeq,
  type Node,
  type ParsedNode,
  parseDocument,
  type Scalar,
  visit,
  type YAMLMap,
} from "yaml";
import { AliasBudget } from "./yaml-aliases.ts";
import { indentContinuations } from "./yaml-continuations.ts";
import type { YamlPath } from "./yaml-document.ts";
import {
  fitsTag,
  isPlainString,
  keyText,
  resolvePlain,
  SHORT_TAGS,
  type YamlScalar,
} from "./yaml-scalars.ts";

/** An error that the full parser found at an offset in its text. */
export interface YamlSyntaxError {
  readonly offset: number;
  readonly path: string;
  readonly value?: unknown;
  readonly message: string;
  /** Set if a mapping has this key twice. The data is valid all the same. */
  readonly isDuplicateKey?: true;
}

/**
 * The options for the yaml package. Its failsafe schema leaves every scalar as a string, so that go-yaml's
 * rules for booleans and numbers can be applied afterwards.
 */
const PARSE_OPTIONS = {
  schema: "failsafe",
  uniqueKeys: false,
  merge: false,
  keepSourceTokens: false,
  prettyErrors: false,
  logLevel: "silent",
} as const;

/**
 * The full parser, which supports all YAML syntax. It parses one document. `data` is meaningless if there are
 * errors other than duplicate keys.
 */
export function readFullYaml(text: string): {
  readonly data: unknown;
  readonly errors: readonly YamlSyntaxError[];
} {
  try {
    const { document, originalOffset } = parseLeniently(text);
    // The yaml package reports some stack overflows as syntax errors. Rethrow them, so that they get the
    // message about deep nesting below.
    if (document.errors.some(({ message }) => /call stack/i.test(message))) throw new RangeError("nested");
    const errors = document.errors.map(
      ({ pos, message }): YamlSyntaxError => ({
        offset: pos[0],
        path: "",
        message: `expected well-formed YAML: ${lowerFirst(withoutSource(message))}`,
      }),
    );
    if (errors.length > 0) return { data: null, errors };
    const converter = new Converter();
    const data = document.contents === null ? null : converter.convert(document.contents, "");
    return { data, errors: converter.errors.map((one) => ({ ...one, offset: originalOffset(one.offset) })) };
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    return { data: null, errors: [{ offset: 0, path: "", message: "expected YAML nested less deeply" }] };
  }
}

interface ParsedText {
  readonly document: Document.Parsed;
  /** Converts an offset in `document` to one in the text that was given. */
  readonly originalOffset: (offset: number) => number;
}

/** Parses a document, and accepts the indentation that go-yaml accepts (see yaml-continuations.ts). */
export function parseLeniently(text: string): ParsedText {
  const strict = { document: parseDocument(text, PARSE_OPTIONS), originalOffset: (offset: number) => offset };
  if (strict.document.errors.length === 0) return strict;
  const { text: indented, originalOffset } = indentContinuations(text);
  if (indented === text) return strict;
  const document = parseDocument(indented, PARSE_OPTIONS);
  // If a quote or bracket is really missing, the first errors are closer to it.
  return document.errors.length === 0 ? { document, originalOffset } : strict;
}

/** The ways in which the yaml package quotes the text. An unquoted password is a common cause of these errors. */
const QUOTED_SOURCE: readonly (readonly [pattern: RegExp, replacement: string])[] = [
  [/^(Invalid escape sequence|Unsupported YAML version) .*/s, "$1"],
  [/^The \S+ tag has no suffix/, "The tag has no suffix"],
  [/^(Verbatim tags aren't resolved), .*/s, "$1"],
  [/(?<=\w): .*/s, ""],
];

function withoutSource(message: string): string {
  return QUOTED_SOURCE.reduce((text, [pattern, replacement]) => text.replace(pattern, replacement), message);
}

function lowerFirst(message: string): string {
  return message.charAt(0).toLowerCase() + message.slice(1);
}

/** Thrown to stop converting a document whose aliases expand excessively. */
const ALIAS_BOMB = new Error("alias bomb");

/** Converts the package's syntax tree to plain data by go-yaml's rules. */
class Converter {
  readonly errors: YamlSyntaxError[] = [];
  readonly #anchors = new Map<string, Node>();
  readonly #open = new Set<Node>();
  readonly #budget = new AliasBudget();
  #aliasDepth = 0;

  convert(root: ParsedNode, path: string): unknown {
    try {
      return this.#value(root, path);
    } catch (error) {
      if (error !== ALIAS_BOMB) throw error;
      this.#reportError(
        root,
        path,
        "expected fewer aliases: most of the document comes from alias expansion",
      );
      return null;
    }
  }

  #value(node: Node | null | undefined, path: string): unknown {
    if (!this.#budget.allows(this.#aliasDepth > 0)) throw ALIAS_BOMB;
    if (node === null || node === undefined) return null;
    if (isAlias(node)) return this.#alias(node.source, node, path);
    if ("anchor" in node && typeof node.anchor === "string") this.#anchors.set(node.anchor, node);
    if (isScalar(node)) return this.#scalar(node, path);
    this.#open.add(node);
    let data: unknown = null;
    if (isSeq(node)) data = node.items.map((item, index) => this.#value(asNode(item), `${path}[${index}]`));
    else if (isMap(node)) data = this.#mapping(node, path);
    this.#open.delete(node);
    return data;
  }

  #alias(name: string, node: Node, path: string): unknown {
    const target = this.#anchors.get(name);
    if (target === undefined)
      return this.#reportError(
        node,
        path,
        "expected an anchor before this alias (put text that starts with * in quotes)",
      );
    if (this.#open.has(target))
      return this.#reportError(node, path, `expected an anchor that does not contain its own alias *${name}`);
    this.#aliasDepth += 1;
    const data = this.#value(target, path);
    this.#aliasDepth -= 1;
    return data;
  }

  #mapping(node: YAMLMap, path: string): Record<string, unknown> {
    const object: Record<string, unknown> = {};
    const written = new Set<string>();
    for (const pair of node.items) {
      const keyNode = asNode(pair.key);
      if (isMergeKey(keyNode)) {
        this.#merge(object, asNode(pair.value), path);
        continue;
      }
      const key = this.#key(keyNode, node, path);
      if (key === undefined) continue;
      const inner = path === "" ? key : `${path}.${key}`;
      if (written.has(key)) {
        const offset = (keyNode ?? node).range?.[0] ?? 0;
        this.errors.push({ offset, path: inner, message: `duplicate key "${key}"`, isDuplicateKey: true });
      }
      written.add(key);
      setOwn(object, key, this.#value(asNode(pair.value), inner));
    }
    return object;
  }

  #key(node: Node | undefined, parent: Node, path: string): string | undefined {
    const value = this.#value(node, path);
    const scalar = typeof value === "object" && value !== null ? undefined : (value as YamlScalar);
    const key = scalar === undefined ? undefined : keyText(scalar);
    if (key === undefined) this.#reportError(node ?? parent, path, "expected a string as key", value);
    return key;
  }

  /**
   * Applies a YAML merge key (`<<`). As in go-yaml v2, the merged keys override the keys written before the
   * `<<`. If the value is a list of mappings, earlier mappings take precedence.
   */
  #merge(object: Record<string, unknown>, node: Node | undefined, path: string): void {
    const value = this.#value(node, path);
    const sources = (Array.isArray(value) ? value : [value]) as readonly unknown[];
    for (const source of [...sources].reverse()) {
      if (typeof source !== "object" || source === null || Array.isArray(source)) {
        if (node !== undefined)
          this.#reportError(
            node,
            path,
            "expected a mapping, or a list of mappings, as the value of the merge key <<",
          );
        return;
      }
      for (const [key, merged] of Object.entries(source)) setOwn(object, key, merged);
    }
  }

  #scalar(node: Scalar, path: string): YamlScalar {
    const text = String(node.value ?? "");
    const tag = SHORT_TAGS.get(node.tag ?? "");
    if (tag === undefined && node.tag !== undefined) return text;
    if (tag === "str" || (tag === undefined && node.type !== "PLAIN")) return text;
    const value = tag === "timestamp" ? text : resolvePlain(text);
    if (typeof value === "number" && !Number.isFinite(value)) {
      this.#reportError(node, path, "expected a finite number", text);
    } else if (tag !== undefined && !fitsTag(tag, value)) {
      this.#reportError(node, path, `expected a value that matches its tag !!${tag}`);
    }
    return value;
  }

  #reportError(node: Node, path: string, message: string, value?: unknown): null {
    this.errors.push({
      offset: node.range?.[0] ?? 0,
      path,
      ...(value === undefined ? {} : { value }),
      message,
    });
    return null;
  }
}

/** Sets an own property, even if the key is `__proto__`. */
function setOwn(object: Record<string, unknown>, key: string, value: unknown): void {
  if (key === "__proto__")
    Object.defineProperty(object, key, { value, enumerable: true, writable: true, configurable: true });
  else object[key] = value;
}

/**
 * Narrows a collection item to a syntax node. The yaml package types such items as unknown, although they are
 * nodes in a parsed document.
 */
export function asNode(item: unknown): Node | undefined {
  return isScalar(item) || isAlias(item) || isMap(item) || isSeq(item) ? item : undefined;
}

export function isMergeKey(key: Node | undefined): boolean {
  return (
    isScalar(key) &&
    key.value === "<<" &&
    key.type === "PLAIN" &&
    (key.tag === undefined || key.tag.endsWith(":merge"))
  );
}

/** The entry of a mapping or list that one step of a path selects. */
interface Entry {
  /** The offset of the key or the list item. */
  readonly at: number;
  readonly value: Node | undefined;
}

/** Finds the offsets of paths in one document. */
export class YamlLocator {
  readonly #document: Document.Parsed;
  readonly #originalOffset: ParsedText["originalOffset"];

  constructor(text: string) {
    const { document, originalOffset } = parseLeniently(text);
    this.#document = document;
    this.#originalOffset = originalOffset;
  }

  offsetOf(path: YamlPath): number {
    return this.#originalOffset(this.#find(path).offset);
  }

  isEmpty(path: YamlPath): boolean {
    const { node } = this.#find(path);
    return isScalar(node) && node.type === "PLAIN" && node.source === "";
  }

  #find(path: YamlPath): { offset: number; node?: Node | undefined } {
    let node: Node | undefined = asNode(this.#document.contents);
    let offset = node?.range?.[0] ?? 0;
    for (const [depth, step] of path.entries()) {
      if (isAlias(node)) node = asNode(node.resolve(this.#document));
      const found: Entry | undefined = isSeq(node)
        ? itemAt(node.items, step)
        : isMap(node)
          ? this.#entry(node, String(step))
          : undefined;
      if (found === undefined) return { offset };
      const last = depth === path.length - 1;
      offset =
        last && isScalar(found.value) && found.value.source !== ""
          ? (found.value.range?.[0] ?? found.at)
          : found.at;
      node = found.value;
    }
    return { offset, node };
  }

  #entry(map: YAMLMap, key: string): Entry | undefined {
    let written: Entry | undefined;
    let merged: Entry | undefined;
    for (const pair of map.items) {
      if (!isPair(pair)) continue;
      const keyNode = asNode(pair.key);
      const value = asNode(pair.value);
      if (isMergeKey(keyNode)) {
        const sources = isSeq(value) ? value.items.map(asNode) : [value];
        for (const source of sources) {
          const target = isAlias(source) ? source.resolve(this.#document) : source;
          if (isMap(target)) merged ??= this.#entry(target, key);
        }
      } else if (isScalar(keyNode)) {
        const source = String(keyNode.value ?? "");
        const text = keyNode.type === "PLAIN" ? keyText(resolvePlain(source)) : source;
        if (text === key) written = { at: keyNode.range?.[0] ?? 0, value };
      }
    }
    return written ?? merged;
  }
}

function itemAt(items: readonly unknown[], step: string | number): Entry | undefined {
  const value = typeof step === "number" ? asNode(items[step]) : undefined;
  return value === undefined ? undefined : { at: value.range?.[0] ?? 0, value };
}

/** Writes plain data as a YAML document that both Seatrial and kubectl read back unchanged. */
export function writeYaml(data: unknown): string {
  const document = new Document(data, { version: "1.2", aliasDuplicateObjects: false });
  visit(document, {
    Scalar: (_, node) => {
      // Quote strings that go-yaml would resolve to another type, even if the yaml package would not.
      if (typeof node.value === "string" && !isPlainString(node.value)) node.type = "QUOTE_DOUBLE";
      if (node.value === "<<") node.type = "QUOTE_DOUBLE";
    },
  });
  return document.toString({ lineWidth: 0 });
}

/** An edit that sets the value at `path` or appends to the list at `path`. Missing parents are created. */
export type YamlChange =
  | { readonly path: YamlPath; readonly value: unknown }
  | { readonly path: YamlPath; readonly append: unknown }
  /**
   * Removes the items of the list at `path` for which `without` returns true. `without` receives each item as
   * plain data in which every scalar is a string.
   */
  | { readonly path: YamlPath; readonly without: (item: unknown) => boolean };

/** Applies edits to one document, and preserves its comments, anchors and scalar styles. */
export function changedYaml(text: string, changes: readonly YamlChange[]): string {
  // With the failsafe schema every scalar is a string, and is written back unchanged.
  const parsed = (from: string) => parseDocument(from, { schema: "failsafe", keepSourceTokens: false });
  const document = parsed(text);
  for (const change of changes) {
    if ("without" in change) {
      makeEditable(document, change.path, false);
      const list = document.getIn(change.path, true);
      if (isSeq(list)) list.items = list.items.filter((item) => !change.without(plainOf(item, document)));
      continue;
    }
    const isAdded = "append" in change;
    const node = parsed(writeYaml(isAdded ? change.append : change.value)).contents;
    change.path.forEach((_, depth) => {
      makeEditable(document, change.path.slice(0, depth + 1), depth + 1 < change.path.length);
    });
    const list = document.getIn(change.path, true);
    if (isAdded && isSeq(list)) list.items.push(node);
    else document.setIn(change.path, isAdded ? document.createNode([node]) : node);
  }
  return document.toString({ lineWidth: 0 });
}

function plainOf(item: unknown, document: Document.Parsed): unknown {
  return isAlias(item) || isMap(item) || isScalar(item) ? item.toJS(document) : undefined;
}

/**
 * Replaces an alias at `path` with a copy of its target, so that an edit does not affect other uses. If
 * `isParent` is true, it also replaces a scalar such as null with an empty mapping.
 */
function makeEditable(document: Document.Parsed, path: YamlPath, isParent: boolean): void {
  const part = document.getIn(path, true);
  if (isAlias(part)) {
    const target = part.resolve(document);
    if (!isMap(target) && !isSeq(target)) return;
    const copy = target.clone();
    delete copy.anchor;
    document.setIn(path, copy);
  } else if (isParent && isScalar(part)) document.setIn(path, document.createNode({}));
}
