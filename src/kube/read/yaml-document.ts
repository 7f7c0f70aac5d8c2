/**
 * The result of reading YAML or JSON: a document's plain data, and a way to find the position of each path in
 * the file.
 */
import type { Problem } from "../../base/problem.ts";
import type { Generated } from "./generated-text.ts";
import type { Position } from "./yaml-parts.ts";

/** The keys and 0-based list indices that lead from the document's root to a value. */
export type YamlPath = readonly (string | number)[];

/** One document of a file. */
export interface YamlDocument {
  readonly file: string;
  /** Plain data: objects, arrays, strings, numbers (integers beyond 2^53 as bigint), booleans, null. */
  readonly data: unknown;
  /**
   * Returns the position of the scalar at `path`, or of the key if the value is a mapping or list. For a
   * missing path it returns the position of the nearest existing parent. It parses the text again, so use it
   * only for messages.
   */
  positionOf(path: YamlPath): Position;
  /** Whether the key at `path` has no text after it, which YAML reads as null. It parses the text again. */
  isEmptyAt?(path: YamlPath): boolean;
  /** The files that a scenario extends, nearest first. Their content is part of `data`. */
  readonly baseFiles?: readonly string[];
  /** The warnings about the merge of those files, which are reported when the scenario is compiled. */
  readonly warnings?: readonly Problem[];
  /** Set if this document is an item of a list that is too long to be read at once. */
  readonly itemOf?: ListItemContext;
  /** Set if a program has written the text, so that an edit would be overwritten. */
  readonly generated?: Generated;
  /** What may change the object before it is deployed, but is not at hand, such as "the remote component URL". */
  readonly doubt?: string;
}

/** Returns a document of data that no file holds. Every path is at its first line. */
export function generatedDocument(file: string, data?: unknown): YamlDocument {
  return { file, data, positionOf: () => ({ line: 1, column: 1 }) };
}

/** What an item needs to know about its list when a long list is read one item at a time. */
export interface ListItemContext {
  /** The item's path in the whole document, such as `["items", 1234]`. */
  readonly path: YamlPath;
  /** The kind of the list, such as `PodList`. */
  readonly kind: string | undefined;
  readonly apiVersion: unknown;
}
