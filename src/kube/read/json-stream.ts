/**
 * Reads JSON of any size, one object at a time. A snapshot of a large cluster does not fit into a string, so
 * long lists are split into their items. This handles the output of `kubectl get -o json`, nested Lists, and
 * concatenated documents such as JSON Lines. The reader keeps only the current object in memory.
 */

import { REPLACEMENT_CHARACTER } from "../../base/units/text.ts";
import { formatPath } from "./field.ts";
import { findJsonError, JsonLocator } from "./json-locator.ts";
import {
  CLOSE_LIST,
  CLOSE_OBJECT,
  COLON,
  COMMA,
  END,
  type JsonPosition,
  JsonScanner,
  OPEN_LIST,
  OPEN_OBJECT,
  QUOTE,
  type ScannedValue,
} from "./json-scanner.ts";
import type { Problems } from "./problems.ts";
import { undecodedAt } from "./undecoded.ts";
import type { ListItemContext, YamlDocument, YamlPath } from "./yaml-document.ts";
import { lineAndColumn, type Position } from "./yaml-parts.ts";

export interface JsonStreamOptions {
  /** An object of up to this many bytes is parsed at once. A longer list is read item by item. */
  readonly wholeLengthMax?: number;
  /**
   * Reads a byte range of the file again, to locate errors that are reported after the object's text was
   * discarded. Without it, such errors point to the start of the object.
   */
  readonly reread?: (offset: number, length: number) => string | undefined;
  /** Set if the file is known to be valid UTF-8, so that a U+FFFD is part of its content. */
  readonly isValidUtf8?: boolean;
}

/**
 * The default of `wholeLengthMax`, 4 MiB. It exceeds etcd's request limit of 1.5 MiB, so a longer JSON object
 * should be a list rather than one Kubernetes object.
 */
const WHOLE_LENGTH_MAX = 1 << 22;
/** Reading stops after this many syntax errors. */
const ERRORS_MAX = 20;

/**
 * Yields the documents of a JSON file. For a long list, it yields each item as a document with `itemOf` set,
 * and then the list itself without items. Syntax errors are reported in `problems`. Reading stops if an error
 * makes it impossible to find the start of the next object.
 */
export function readJsonStream(
  chunks: Iterable<Uint8Array>,
  file: string,
  problems: Problems,
  options: JsonStreamOptions = {},
): Iterable<YamlDocument> {
  return new JsonStream(new JsonScanner(chunks), file, problems, options).documents();
}

/** Thrown to stop reading a file after the reason has been reported. */
const STOP = new Error("cannot continue reading the file");

/** A list whose items are being read. Its `kind` and `apiVersion` may come after the items. */
interface OpenList {
  readonly path: YamlPath;
  kind: string | undefined;
  apiVersion: unknown;
}

class JsonStream {
  readonly #scanner: JsonScanner;
  readonly #file: string;
  readonly #problems: Problems;
  readonly #wholeLengthMax: number;
  readonly #reread: JsonStreamOptions["reread"];
  #errorCount = 0;
  #reportsUndecoded: boolean;
  /** The most recently read object, whose text is still in memory. */
  #last: { readonly offset: number; readonly text: string; locator: JsonLocator | undefined } | undefined;

  constructor(scanner: JsonScanner, file: string, problems: Problems, options: JsonStreamOptions) {
    this.#scanner = scanner;
    this.#file = file;
    this.#problems = problems;
    this.#wholeLengthMax = options.wholeLengthMax ?? WHOLE_LENGTH_MAX;
    this.#reread = options.reread;
    this.#reportsUndecoded = options.isValidUtf8 !== true;
  }

  *documents(): Generator<YamlDocument, void, undefined> {
    try {
      while (this.#scanner.peek() !== END) {
        const scanned = this.#scanner.value(this.#wholeLengthMax);
        if (scanned.kind === "longer") yield* this.#readLargeValue([], undefined);
        // Skip a `---` separator between documents.
        else if (scanned.text !== "---") yield* this.#document(scanned, [], undefined);
      }
    } catch (error) {
      if (error !== STOP) throw error;
    } finally {
      this.#scanner.close();
    }
  }

  *#document(
    scanned: ScannedValue,
    path: YamlPath,
    list: OpenList | undefined,
  ): Generator<YamlDocument, void, undefined> {
    const read = this.#parse(scanned, path);
    if (read === undefined || (read.data === null && list === undefined)) return;
    this.#last = { offset: scanned.offset, text: scanned.text, locator: undefined };
    yield this.#documentOf(read.data, scanned, list === undefined ? undefined : itemOf(path, list));
  }

  /**
   * Reads a value longer than `wholeLengthMax`. A list is yielded item by item, and anything else as one
   * document.
   */
  *#readLargeValue(path: YamlPath, parent: OpenList | undefined): Generator<YamlDocument, void, undefined> {
    const scanner = this.#scanner;
    if (scanner.peek() !== OPEN_OBJECT) {
      yield* this.#document(scanner.value(), path, parent);
      return;
    }
    const start = scanner.position;
    scanner.take();
    const members = new Map<string, unknown>();
    const list: OpenList = { path, kind: undefined, apiVersion: undefined };
    const held: YamlDocument[] = [];
    let itemCount: number | undefined;
    let kindPosition: JsonPosition = start;
    for (let isFirst = true; ; isFirst = false) {
      const next = scanner.peek();
      if (next === CLOSE_OBJECT && isFirst) break;
      if (next !== QUOTE) this.#stop(path, isFirst ? 'a key in quotes or "}"' : "a key in quotes");
      const key = this.#key(path);
      if (scanner.peek() !== COLON) this.#stop(path, '":"');
      scanner.take();
      const first = scanner.peek();
      if (key === "kind") kindPosition = scanner.position;
      const { kind } = list;
      if (key === "items" && first === OPEN_LIST && (kind === undefined || kind.endsWith("List"))) {
        itemCount = (itemCount ?? 0) + (yield* this.#items(list, held));
      } else {
        const value = this.#member([...path, key]);
        members.set(key, value);
        if (key === "kind" && typeof value === "string") list.kind = value;
        if (key === "apiVersion") list.apiVersion = value;
      }
      if (scanner.peek() === CLOSE_OBJECT) break;
      if (scanner.peek() !== COMMA) this.#stop(path, '"," or "}"');
      scanner.take();
      scanner.peek();
    }
    scanner.take();
    if (itemCount === undefined) {
      const length = scanner.position.offset - start.offset;
      this.#last = undefined;
      const found = { ...start, length };
      yield this.#documentOf(Object.fromEntries(members), found, parent && itemOf(path, parent));
      return;
    }
    for (const document of held) yield { ...document, itemOf: itemOf(document.itemOf?.path ?? path, list) };
    if (list.kind !== undefined && !list.kind.endsWith("List") && itemCount > 0) {
      const message = "expected a kind that ends in List for a large object with items";
      this.#report(kindPosition, [...path, "kind"], message, list.kind);
    }
    members.set("items", []);
    yield this.#documentOf(
      Object.fromEntries(members),
      { ...start, length: 0 },
      parent && itemOf(path, parent),
    );
  }

  /**
   * Yields the items of a list and returns their number. An item without a `kind` takes its kind from the
   * list. If the list's `kind` has not been read yet, such an item is put into `held` to be yielded later.
   */
  *#items(list: OpenList, held: YamlDocument[]): Generator<YamlDocument, number, undefined> {
    const scanner = this.#scanner;
    scanner.take();
    if (scanner.peek() === CLOSE_LIST) {
      scanner.take();
      return 0;
    }
    for (let index = 0; ; index++) {
      const path = [...list.path, "items", index];
      const next = scanner.peek();
      if (next === END || next === CLOSE_LIST || next === CLOSE_OBJECT || next === COMMA || next === COLON) {
        this.#stop(path, "a value");
      }
      const scanned = scanner.value(this.#wholeLengthMax);
      const documents =
        scanned.kind === "longer" ? this.#readLargeValue(path, list) : this.#document(scanned, path, list);
      for (const document of documents) {
        const isItem = document.itemOf?.path.length === path.length;
        if (isItem && list.kind === undefined && !hasKind(document.data)) held.push(document);
        else yield document;
      }
      const after = scanner.peek();
      if (after !== COMMA && after !== CLOSE_LIST) this.#stop([...list.path, "items"], '"," or "]"');
      scanner.take();
      if (after === CLOSE_LIST) return index + 1;
    }
  }

  #key(path: YamlPath): string {
    const read = this.#parse(this.#scanner.value(), path);
    if (typeof read?.data !== "string") throw STOP;
    return read.data;
  }

  #member(path: YamlPath): unknown {
    const read = this.#parse(this.#scanner.value(), path);
    // Stop after a syntax error here. If the value lacks a bracket, everything after it would be reported as
    // an error too.
    if (read === undefined) throw STOP;
    return read.data;
  }

  /**
   * Reports a syntax error and returns undefined if the value is malformed. Throws STOP if the end of the
   * value is also uncertain.
   */
  #parse(scanned: ScannedValue, path: YamlPath): { readonly data: unknown } | undefined {
    if (scanned.kind === "huge") {
      this.#report(scanned, path, "expected an object of less than 512 MB");
      throw STOP;
    }
    if (scanned.kind === "whole") {
      this.#reportFirstUndecoded(scanned);
      try {
        return { data: JSON.parse(scanned.text) as unknown };
      } catch {
        // The error is located and reported below.
      }
    }
    const { offset, expected } = findJsonError(scanned.text);
    const ends = scanned.kind === "ended" ? ", but the file ends" : "";
    this.#report(
      positionIn(scanned, scanned.text, offset),
      path,
      `expected well-formed JSON: ${expected}${ends}`,
    );
    if (scanned.kind !== "whole" || !hasMatchingEnds(scanned.text) || this.#errorCount >= ERRORS_MAX)
      throw STOP;
    return undefined;
  }

  #reportFirstUndecoded(scanned: ScannedValue): void {
    const offset = this.#reportsUndecoded ? scanned.text.indexOf(REPLACEMENT_CHARACTER) : -1;
    if (offset < 0) return;
    this.#reportsUndecoded = false;
    this.#problems.add(undecodedAt(this.#file, positionIn(scanned, scanned.text, offset)));
  }

  #stop(path: YamlPath, expected: string): never {
    const ends = this.#scanner.peek() === END ? ", but the file ends" : "";
    this.#report(this.#scanner.position, path, `expected well-formed JSON: ${expected}${ends}`);
    throw STOP;
  }

  #report({ line, column }: Position, path: YamlPath, message: string, value?: unknown): void {
    this.#errorCount += 1;
    this.#problems.add({
      file: this.#file,
      line,
      column,
      path: formatPath(path),
      ...(value === undefined ? {} : { value }),
      message,
      severity: "error",
    });
  }

  #documentOf(
    data: unknown,
    { offset, line, column, length }: JsonPosition & { readonly length: number },
    itemOf: ListItemContext | undefined,
  ): YamlDocument {
    const start = { offset, line, column };
    const positionOf = (path: YamlPath): Position => this.#positionOf(path, start, length);
    return { file: this.#file, data, positionOf, ...(itemOf === undefined ? {} : { itemOf }) };
  }

  #positionOf(path: YamlPath, start: JsonPosition, length: number): Position {
    if (this.#last?.offset !== start.offset) {
      const text = length === 0 ? undefined : this.#reread?.(start.offset, length);
      if (text === undefined) return { line: start.line, column: start.column };
      return positionIn(start, text, new JsonLocator(text).offsetOf(path));
    }
    this.#last.locator ??= new JsonLocator(this.#last.text);
    return positionIn(start, this.#last.text, this.#last.locator.offsetOf(path));
  }
}

function itemOf(path: YamlPath, { kind, apiVersion }: OpenList): ListItemContext {
  return { path, kind, apiVersion };
}

/**
 * Whether the last bracket of a malformed value matches its first. If not, a bracket is missing, and the
 * scanner may have consumed one that belongs to the enclosing collection.
 */
function hasMatchingEnds(text: string): boolean {
  const close = text.at(-1);
  return text.startsWith("{") ? close === "}" : text.startsWith("[") ? close === "]" : text !== "";
}

/** Whether a list item has its own `kind`. An item without one takes its kind from the list. */
function hasKind(data: unknown): boolean {
  return typeof data === "object" && data !== null && "kind" in data && data.kind !== null;
}

function positionIn(start: Position, text: string, offset: number): Position {
  const { line, column } = lineAndColumn(text, offset);
  return { line: start.line + line - 1, column: line === 1 ? start.column + column - 1 : column };
}
