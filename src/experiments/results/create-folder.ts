import { mkdirSync, realpathSync } from "node:fs";
import { isAbsolute } from "node:path";

/**
 * Creates a folder and its parents. If the current folder has been deleted, a recursive mkdirSync of a relative path
 * retries forever and blocks every signal, so that case throws first.
 */
export function createFolder(path: string): void {
  if (!isAbsolute(path)) realpathSync.native(".");
  mkdirSync(path, { recursive: true });
}
