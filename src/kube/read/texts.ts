/** In-memory files, such as those that a command is about to write or that the user gave to the web page. */
import { posix } from "node:path";
import type { ByteRange, FileSource } from "./files.ts";

export interface TextFile {
  /** The "/"-separated path relative to the folder. */
  readonly path: string;
  readonly text: string;
  /** The web page keeps them for a file that `text` does not reproduce: a workbook, or a table in a code page. */
  readonly bytes?: Uint8Array;
}

/** An empty FileSource. */
export const NO_FILES: FileSource = { readFile: () => undefined, list: () => undefined };

/** Overlays `from` with `files`, as if they had been written to `folder`. */
export function withTexts(from: FileSource, folder: string, files: readonly TextFile[]): FileSource {
  const byPath = new Map(files.map((file) => [posix.join(folder, file.path), file]));
  const fileAt = (path: string): TextFile | undefined => byPath.get(posix.normalize(path));
  return {
    shippedFolder: from.shippedFolder,
    renderings: from.renderings,
    readFile: (path) => fileAt(path)?.text ?? from.readFile(path),
    readBytes: (path) => (fileAt(path) === undefined ? from.readBytes?.(path) : fileAt(path)?.bytes),
    readChunks: (path, range) => {
      const text = fileAt(path)?.text ?? (from.readChunks === undefined ? from.readFile(path) : undefined);
      return text === undefined ? from.readChunks?.(path, range) : chunksOfText(text, range);
    },
    list: (path) => {
      const prefix = path === "" || path === "." ? "" : `${posix.normalize(path).replace(/\/$/, "")}/`;
      const inside = [...byPath.keys()].filter((each) => each.startsWith(prefix));
      const existing = from.list(path);
      if (inside.length === 0) return existing;
      const names = inside.map((each) => each.slice(prefix.length).replace(/\/.*$/, "/"));
      return [...new Set([...(existing ?? []), ...names])];
    },
  };
}

/** Returns what `readChunks` gives for a file with this text. */
export function chunksOfText(text: string, range: ByteRange | undefined): Uint8Array[] {
  return [new TextEncoder().encode(text).subarray(range?.offset, range && range.offset + range.length)];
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
    readBytes: (path) => record(path, from.readBytes?.(path)),
    ...(readChunks === undefined
      ? {}
      : { readChunks: (path, range) => record(path, readChunks(path, range)) }),
  };
  return { from: recording, read };
}
