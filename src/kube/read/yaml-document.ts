/** What the readers of YAML and JSON hand on: a document as plain data that knows where in its file each path stands. */
import type { Position } from "./yaml-parts.js";

/** Keys and numbers of items (from 0), from the document's top. */
export type YamlPath = readonly (string | number)[];

/** One document of a file. */
export interface YamlDocument {
  readonly file: string;
  /** Plain data: objects, arrays, strings, numbers (integers beyond 2^53 as bigint), booleans, null. */
  readonly data: unknown;
  /**
   * Where the value at `path` stands: a scalar itself, the key of a mapping or list; for a path that is not there, its
   * nearest parent that is. Reads the text again, so it is for messages only.
   */
  positionOf(path: YamlPath): Position;
  /** For an item of a list that is too long to be read as one document. */
  readonly itemOf?: ListOfItem;
}

/** What an item read by itself owes to its list. */
export interface ListOfItem {
  /** Of the item in the document, e.g. `items`, 1234. */
  readonly path: YamlPath;
  /** Of the list. */
  readonly kind: string | undefined;
  readonly apiVersion: unknown;
}
