/** In-memory files, such as those that a command is about to write or that the user gave to the web page. */
import { posix } from "node:path";
import type { FileSource } from "./files.js";

export interface TextFile {
  /** The "/"-separated path relative to the folder. */
  readonly path: string;
  readonly text: string;
}

/** An empty FileSource. */
export const NO_FILES: FileSource = { readFile: () => undefined, list: () => undefined };

/** Overlays `from` with `files`, as if they had been written to `folder`. */
export function withTexts(from: FileSource, folder: string, files: readonly TextFile[]): FileSource {
  const texts = new Map(files.map(({ path, text }) => [posix.join(folder, path), text]));
  const textOf = (path: string): string | undefined => texts.get(posix.normalize(path));
  return {
    shippedFolder: from.shippedFolder,
    renderings: from.renderings,
    readFile: (path) => textOf(path) ?? from.readFile(path),
    readChunks: (path, range) => {
      const text = textOf(path) ?? (from.readChunks === undefined ? from.readFile(path) : undefined);
      if (text === undefined) return from.readChunks?.(path, range);
      const { offset = 0, length } = range ?? {};
      const bytes = new TextEncoder().encode(text);
      return [bytes.subarray(offset, length === undefined ? undefined : offset + length)];
    },
    list: (path) => {
      const prefix = path === "" || path === "." ? "" : `${posix.normalize(path).replace(/\/$/, "")}/`;
      const inside = [...texts.keys()].filter((each) => each.startsWith(prefix));
      const existing = from.list(path);
      if (inside.length === 0) return existing;
      const names = inside.map((each) => each.slice(prefix.length).replace(/\/.*$/, "/"));
      return [...new Set([...(existing ?? []), ...names])];
    },
  };
}

/** Wraps a FileSource and records the path of every file that is read successfully. */
export function recorded(from: FileSource): {
  readonly from: FileSource;
  readonly read: ReadonlySet<string>;
} {
  const read = new Set<string>();
  const record = <Value>(path: string, value: Value | undefined): Value | undefined => {
    if (value !== undefined) read.add(path);
    return value;
  };
  const { readChunks } = from;
  const recording: FileSource = {
    ...(from.folder !== undefined && { folder: from.folder }),
    isUnwritten: from.isUnwritten,
    onRead: from.onRead,
    unrecorded: from.unrecorded ?? from,
    renderings: from.renderings,
    shippedFolder: from.shippedFolder,
    list: (folder) => from.list(folder),
    readFile: (path) => record(path, from.readFile(path)),
    ...(readChunks === undefined
      ? {}
      : { readChunks: (path, range) => record(path, readChunks(path, range)) }),
  };
  return { from: recording, read };
}
