/**
 * A job carries copies of the input files, without what is not read. Its results must still name the user's files, so that its
 * shards merge with those of other machines. Each copy therefore has a record beside it, with its hash and that of its original.
 */
import { readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { unlessSystemError } from "../results/system-errors.ts";

export function recordOfCopy(
  path: string,
  hash: string,
  original: string,
): readonly [path: string, text: string] {
  return [recordPath(path), `${hash} ${original}`];
}

/** Returns `hash` unless the file is such a copy, and has not been edited. */
export function originalHash(path: string, hash: string): string {
  const [ofCopy, original] =
    unlessSystemError(() => readFileSync(recordPath(path), "utf8"))?.split(" ") ?? [];
  return ofCopy === hash && original !== undefined ? original : hash;
}

function recordPath(path: string): string {
  return join(dirname(path), `.${basename(path)}.seatrial-original`);
}
