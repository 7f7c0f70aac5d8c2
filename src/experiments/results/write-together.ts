/** Replaces several files, or none of them. */
import { closeSync, existsSync, openSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { createFolder } from "./create-folder.ts";
import { unlessSystemError } from "./system-errors.ts";

/** Starts the names of Seatrial's locks, records and temporary files, so that none has the name of a user's file. */
export const RESERVED_PREFIX = ".seatrial-";

export interface FileToWrite {
  readonly path: string;
  readonly chunks: Iterable<string | Uint8Array>;
}

/** Writes every file under a temporary name. Once all have been written, it calls `onStaged` and renames them. */
export function writeTogether(files: readonly FileToWrite[], onStaged?: () => void): void {
  try {
    for (const { path, chunks } of files) {
      // Opening the target fails now if it is read-only or a folder, when nothing has been replaced yet.
      if (existsSync(path)) closeSync(openSync(path, "r+"));
      const descriptor = openPartial(path);
      try {
        for (const chunk of chunks) writeFileSync(descriptor, chunk);
      } finally {
        closeSync(descriptor);
      }
    }
    onStaged?.();
    for (const { path } of files) renameSync(partialPath(path), path);
  } catch (error) {
    for (const { path } of files) unlessSystemError(() => rmSync(partialPath(path), { force: true }));
    throw error;
  }
}

/** Where the content for `path` is kept until it is complete. */
export function partialPath(path: string): string {
  return join(dirname(path), `${RESERVED_PREFIX}partial-${basename(path)}`);
}

/** Creates the file at {@link partialPath}, and returns its descriptor. */
export function openPartial(path: string, mode?: number): number {
  createFolder(dirname(path));
  // A killed command may have left the file. Creating it anew applies `mode`, and follows no link.
  rmSync(partialPath(path), { force: true });
  return openSync(partialPath(path), "wx", mode);
}
