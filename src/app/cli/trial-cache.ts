/**
 * Keeps the results of trials between checks, in one file for each job.
 *
 * A file is named after a hash of the build and of the job's key, which is the whole job as a worker receives it. The
 * name therefore covers whatever can decide the results. It depends on no secret, because a job's manifests are reduced.
 *
 * A file holds a checksum of its name and results, followed by the results in V8's serialization format. Workers reply
 * in that format too, so it preserves all that a check relies on, such as Infinity and the identity of objects.
 *
 * There are no locks. A file gets its name only when it is complete, and all writers of a name have the same results.
 * A check gives the same output without its cache, so errors of the file system are ignored.
 */
import { createHash, randomUUID } from "node:crypto";
import * as fs from "node:fs";
import { join } from "node:path";
import { deserialize, serialize } from "node:v8";
import type { KnownResults } from "../../check/assess.ts";
import type { TrialResults } from "../../check/trials/types.ts";
import { unlessSystemError } from "../../experiments/results/system-errors.ts";

const SIZE_MAX_BYTES = 100 * 2 ** 20;
/** Listing the folder is slow, so each eviction frees this fraction of the limit for the entries that follow. */
const EVICTED_FRACTION = 0.1;
export const CHECKSUM_BYTES = 32;
/** Matches the entries, and the temporary files that a killed process leaves. No other file is ever deleted. */
const OWN_FILE = /^[0-9a-f]{64}(?:\.[0-9a-f-]{36})?$/;

export class TrialCache implements KnownResults {
  readonly #results = new Map<string, readonly TrialResults[]>();
  readonly #folder: string;
  readonly #build: string;
  readonly #sizeMaxBytes: number;
  /** What this process may write before it evicts again. */
  #freeBytes = 0;

  constructor(folder: string, build: string, sizeMaxBytes = SIZE_MAX_BYTES) {
    this.#folder = folder;
    this.#build = build;
    this.#sizeMaxBytes = sizeMaxBytes;
  }

  get(key: string): readonly TrialResults[] | undefined {
    const results = this.#results.get(key) ?? unlessSystemError(() => this.#read(this.#nameOf(key)));
    if (results !== undefined) this.#results.set(key, results);
    return results;
  }

  set(key: string, results: readonly TrialResults[]): void {
    this.#results.set(key, results);
    unlessSystemError(() => this.#write(this.#nameOf(key), serialize(results)));
  }

  #nameOf(key: string): string {
    return createHash("sha256").update(`${this.#build}\n`).update(key).digest("hex");
  }

  #read(name: string): TrialResults[] | undefined {
    const path = join(this.#folder, name);
    const bytes = fs.readFileSync(path);
    const content = bytes.subarray(CHECKSUM_BYTES);
    if (!checksumOf(name, content).equals(bytes.subarray(0, CHECKSUM_BYTES))) return undefined;
    // Eviction goes by the time of the last use. A read-only cache is still of use.
    unlessSystemError(() => fs.utimesSync(path, new Date(), new Date()));
    return deserialize(content) as TrialResults[];
  }

  #write(name: string, content: Buffer): void {
    const bytes = Buffer.concat([checksumOf(name, content), content]);
    if (bytes.length > this.#sizeMaxBytes) return;
    fs.mkdirSync(this.#folder, { recursive: true, mode: 0o700 });
    if (bytes.length > this.#freeBytes) {
      this.#freeBytes = Math.max(bytes.length, this.#sizeMaxBytes * EVICTED_FRACTION);
      evict(this.#folder, this.#sizeMaxBytes - this.#freeBytes);
    }
    this.#freeBytes -= bytes.length;
    const temporary = join(this.#folder, `${name}.${randomUUID()}`);
    try {
      fs.writeFileSync(temporary, bytes);
      fs.renameSync(temporary, join(this.#folder, name));
    } finally {
      fs.rmSync(temporary, { force: true });
    }
  }
}

/** Deletes the least recently used files until the others fit. */
function evict(folder: string, keptBytes: number): void {
  const files = fs.readdirSync(folder).flatMap((name) => {
    const path = join(folder, name);
    // Another process may have deleted the file since the folder was listed.
    const stats = OWN_FILE.test(name) ? fs.statSync(path, { throwIfNoEntry: false }) : undefined;
    return stats?.isFile() ? [{ path, size: stats.size, usedMs: stats.mtimeMs }] : [];
  });
  let totalBytes = 0;
  for (const { path, size } of files.sort((a, b) => b.usedMs - a.usedMs)) {
    totalBytes += size;
    if (totalBytes > keptBytes) fs.rmSync(path, { force: true });
  }
}

function checksumOf(name: string, content: Buffer): Buffer {
  return createHash("sha256").update(name).update(content).digest();
}
