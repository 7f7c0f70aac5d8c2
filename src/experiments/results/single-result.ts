/**
 * Writes a result that is one YAML file. Its folder can be anyone's, such as a shared one, so it gets neither a record nor
 * a lock. Instead, the file's last line has the hash of the lines before it.
 */
import { createHash } from "node:crypto";
import { lstatSync, readFileSync } from "node:fs";
import { basename, dirname } from "node:path";
import { BadInput, type Warn } from "../input/bad-input.ts";
import { writeFiles } from "../input/files.ts";
import { collisionLine } from "./results-folder.ts";
import { type SetAsideReason, setAsideInPlace } from "./set-aside.ts";
import { isSystemError, unlessSystemError } from "./system-errors.ts";

const SEAL = "# Seatrial replaces this file only while it is unchanged. SHA-256: ";

/**
 * Throws {@link BadInput} unless the path is free or has a result, and returns why that result must be kept, if it must.
 * `unsealed` recognises a result that has no hash.
 */
export function checkSingleResult(path: string, unsealed: RegExp): SetAsideReason | undefined {
  const stats = unlessSystemError(() => lstatSync(path));
  if (stats === undefined) return undefined;
  if (stats.isDirectory()) throw new BadInput([`--out: expected a file, got the folder "${path}"`]);
  const written = stats.isFile() ? unlessSystemError(() => readFileSync(path, "utf8")) : undefined;
  // Git can convert the line ends of a YAML file.
  const text = written?.replaceAll("\r\n", "\n") ?? "";
  const [content = "", hash] = text.split(SEAL);
  if (hash !== undefined) return text === sealed(content) ? undefined : "changed";
  if (unsealed.test(text)) return "unverified";
  throw new BadInput([collisionLine(path, "foreign")]);
}

/** Throws like {@link checkSingleResult}, and if the file cannot be written. */
export function writeSingleResult(path: string, text: string, unsealed: RegExp, onSetAside?: Warn): void {
  const reason = checkSingleResult(path, unsealed);
  try {
    if (reason !== undefined && readFileSync(path, "utf8") !== text)
      setAsideInPlace(path, reason, onSetAside);
  } catch (error) {
    if (!isSystemError(error)) throw error;
    throw new BadInput([`${path} could not be set aside: ${error.message}`]);
  }
  writeFiles(dirname(path), [{ path: basename(path), text: sealed(text) }], true);
}

function sealed(text: string): string {
  return `${text}${SEAL}${createHash("sha256").update(text).digest("hex").slice(0, 16)}\n`;
}
