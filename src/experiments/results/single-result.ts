/**
 * Writes a result that is one YAML file. Its folder can be anyone's, such as a shared one, so it gets neither a record nor
 * a lock. Instead, the file's last line has the hash of the lines before it.
 */
import { createHash } from "node:crypto";
import { lstatSync, readFileSync } from "node:fs";
import { basename, dirname } from "node:path";
import { BadInput } from "../input/bad-input.js";
import { writeFiles } from "../input/files.js";
import { collisionLine } from "./results-folder.js";
import { unlessSystemError } from "./system-errors.js";

const SEAL = "# Seatrial replaces this file only while it is unchanged. SHA-256: ";

/**
 * Throws {@link BadInput} unless the path is free, or has an unchanged result. `unsealed` matches the whole file of a
 * version that wrote no hash.
 */
export function checkSingleResult(path: string, unsealed: RegExp): void {
  const stats = unlessSystemError(() => lstatSync(path));
  if (stats === undefined) return;
  if (stats.isDirectory()) throw new BadInput([`--out: expected a file, got the folder "${path}"`]);
  const written = stats.isFile() ? unlessSystemError(() => readFileSync(path, "utf8")) : undefined;
  // Git can convert the line ends of a YAML file.
  const text = written?.replaceAll("\r\n", "\n") ?? "";
  const [content = "", hash] = text.split(SEAL);
  if (hash === undefined ? unsealed.test(text) : text === sealed(content)) return;
  throw new BadInput([collisionLine(path, hash === undefined ? "foreign" : "changed")]);
}

/** Throws like {@link checkSingleResult}, and if the file cannot be written. */
export function writeSingleResult(path: string, text: string, unsealed: RegExp): void {
  checkSingleResult(path, unsealed);
  writeFiles(dirname(path), [{ path: basename(path), text: sealed(text) }], true);
}

function sealed(text: string): string {
  return `${text}${SEAL}${createHash("sha256").update(text).digest("hex").slice(0, 16)}\n`;
}
