/**
 * Knows which files in a results folder Seatrial wrote.
 *
 * The folder has a hidden record with the SHA-256 hash and the name of each, in the format of `sha256sum`. A file that
 * no longer has its hash holds the user's work. A line is appended before its file gets its name, so the record also
 * covers what a killed command has left.
 */
import { createHash } from "node:crypto";
import { appendFileSync, lstatSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { chunksOf } from "../../kube/read/files.ts";
import { unlessSystemError } from "./system-errors.ts";
import { isRelativeName, unrecordedResults } from "./unrecorded-results.ts";
import { RESERVED_PREFIX, writeTogether } from "./write-together.ts";

export const RECORD_FILE = `${RESERVED_PREFIX}files`;

/** An unverified file is a result that was found without a record, so it may or may not have been edited. */
export type FileState = "missing" | "own" | "changed" | "unverified" | "foreign";

const UNKNOWN_HASH = "0".repeat(64);

export class FileRecord {
  readonly #folder: string;
  /** A file has several hashes if a command was killed while it replaced the file. */
  readonly #hashes = new Map<string, Set<string>>();
  #isSaved = false;

  constructor(folder: string) {
    this.#folder = folder;
    const path = join(folder, RECORD_FILE);
    const text = isRegularFile(path) ? unlessSystemError(() => readFileSync(path, "utf8")) : undefined;
    for (const [, hash = "", name = ""] of text?.matchAll(/^([0-9a-f]{64}) {2}(.+)$/gm) ?? [])
      if (isRelativeName(name)) this.#add(name, hash);
    for (const name of unrecordedResults(folder, (index) => this.stateOf(index)))
      this.#add(name, UNKNOWN_HASH);
  }

  get names(): string[] {
    return [...this.#hashes.keys()];
  }

  /** Unlike `stateOf`, it does not read the file. */
  isForeign(name: string): boolean {
    const stats = unlessSystemError(() => lstatSync(join(this.#folder, name)));
    return stats !== undefined && !(stats.isFile() && this.#hashes.has(name));
  }

  stateOf(name: string): FileState {
    if (this.isForeign(name)) return "foreign";
    const [path, hashes] = [join(this.#folder, name), this.#hashes.get(name)];
    if (hashes === undefined || !isRegularFile(path)) return "missing";
    if (hashes.has(hashOfFile(path) ?? "")) return "own";
    return hashes.has(UNKNOWN_HASH) ? "unverified" : "changed";
  }

  /** Call it with the hashes of files before they are renamed into place. */
  announce(files: ReadonlyMap<string, string>): void {
    for (const [name, hash] of files) this.#add(name, hash);
    // The first save includes the unrecorded results, whose index is about to be replaced.
    if (!this.#isSaved) this.#save();
    else
      appendFileSync(
        join(this.#folder, RECORD_FILE),
        [...files].map(([name, hash]) => lineOf(name, hash)).join(""),
      );
  }

  /** Call it once the announced files are in place. */
  confirm(files: ReadonlyMap<string, string>): void {
    for (const [name, hash] of files) this.#hashes.set(name, new Set([hash]));
  }

  /** Call it once the file has been removed. */
  forget(name: string): void {
    this.#hashes.delete(name);
    if (!this.#isSaved) this.#save();
  }

  /** Drops the lines of files that are gone or replaced, so that equal results have equal records. */
  compact(): void {
    if (!this.#isSaved) return;
    for (const name of this.#hashes.keys())
      if (!isRegularFile(join(this.#folder, name))) this.#hashes.delete(name);
    unlessSystemError(() =>
      this.#hashes.size === 0 ? rmSync(join(this.#folder, RECORD_FILE), { force: true }) : this.#save(),
    );
  }

  #add(name: string, hash: string): void {
    this.#hashes.set(name, (this.#hashes.get(name) ?? new Set<string>()).add(hash));
  }

  #save(): void {
    const lines = [...this.#hashes.keys()]
      .sort()
      .flatMap((name) => [...(this.#hashes.get(name) ?? [])].map((hash) => lineOf(name, hash)));
    writeTogether([{ path: join(this.#folder, RECORD_FILE), chunks: [lines.join("")] }]);
    this.#isSaved = true;
  }
}

/** Passes the chunks on, and calls `onHash` after the last one. */
export function* hashing(
  chunks: Iterable<string | Uint8Array>,
  onHash: (hash: string) => void,
): Iterable<string | Uint8Array> {
  const hash = createHash("sha256");
  for (const chunk of chunks) {
    hash.update(chunk);
    yield chunk;
  }
  onHash(hash.digest("hex"));
}

export function hashOfFile(path: string): string | undefined {
  if (!isRegularFile(path)) return undefined;
  return unlessSystemError(() => {
    const hash = createHash("sha256");
    for (const chunk of chunksOf(path)) hash.update(chunk);
    return hash.digest("hex");
  });
}

/** Seatrial writes no links, so a link is always the user's. */
function isRegularFile(path: string): boolean {
  return unlessSystemError(() => lstatSync(path).isFile()) === true;
}

function lineOf(name: string, hash: string): string {
  return `${hash}  ${name}\n`;
}
