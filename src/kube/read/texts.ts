/** Files that are texts in memory: those that a command is about to write, and those that a browser was given. */
import { posix } from "node:path";
import type { FileSource } from "./files.js";

export interface TextFile {
  /** Within the folder, "/"-separated. */
  readonly path: string;
  readonly text: string;
}

/** Where no file is. */
export const NO_FILES: FileSource = { readFile: () => undefined, list: () => undefined };

/** The files of `from`, and these in `folder` as if they were written already. */
export function withTexts(from: FileSource, folder: string, files: readonly TextFile[]): FileSource {
  const texts = new Map(files.map(({ path, text }) => [posix.join(folder, path), text]));
  const textOf = (path: string): string | undefined => texts.get(posix.normalize(path));
  return {
    readFile: (path) => textOf(path) ?? from.readFile(path),
    readChunks: (path, stretch) => {
      const text = textOf(path);
      if (text === undefined) return from.readChunks?.(path, stretch);
      const { offset = 0, length } = stretch ?? {};
      const bytes = new TextEncoder().encode(text);
      return [bytes.subarray(offset, length === undefined ? undefined : offset + length)];
    },
    list: (path) => {
      const prefix = path === "" || path === "." ? "" : `${posix.normalize(path).replace(/\/$/, "")}/`;
      const inside = [...texts.keys()].filter((each) => each.startsWith(prefix));
      const there = from.list(path);
      if (inside.length === 0) return there;
      const names = inside.map((each) => each.slice(prefix.length).replace(/\/.*$/, "/"));
      return [...new Set([...(there ?? []), ...names])];
    },
  };
}

/** The same files, and the paths of those that were there and were read. */
export function recorded(from: FileSource): {
  readonly from: FileSource;
  readonly read: ReadonlySet<string>;
} {
  const read = new Set<string>();
  const noted = <Value>(path: string, value: Value | undefined): Value | undefined => {
    if (value !== undefined) read.add(path);
    return value;
  };
  const { readChunks } = from;
  const recording: FileSource = {
    list: (folder) => from.list(folder),
    readFile: (path) => noted(path, from.readFile(path)),
    ...(readChunks === undefined
      ? {}
      : { readChunks: (path, stretch) => noted(path, readChunks(path, stretch)) }),
  };
  return { from: recording, read };
}
