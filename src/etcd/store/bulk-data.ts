/**
 * Data of which only the size is simulated. Gigabytes of small keys would cost millions of log entries, so one entry
 * stands for all the writes of a period. Sizes are bytes of the database file.
 */
import { type BackendSize, storedBytesOf } from "./backend-size.ts";

/** The values that one revision replaced or deleted. They take up space until that revision is compacted. */
interface ObsoleteValues {
  readonly revision: number;
  readonly bytes: number;
}

export interface BulkDataSnapshot {
  readonly liveBytes: number;
  readonly obsolete: readonly ObsoleteValues[];
}

export class BulkData {
  readonly #size: BackendSize;
  #liveBytes = 0;
  #obsolete: ObsoleteValues[] = [];
  /** This data's part of the bytes in use. */
  #storedBytes = 0;
  #totalBytes = 0;

  constructor(size: BackendSize) {
    this.#size = size;
  }

  get liveBytes(): number {
    return this.#liveBytes;
  }

  write(revision: number, newBytes: number, rewrittenBytes: number): void {
    this.#liveBytes += newBytes;
    if (rewrittenBytes > 0) this.#obsolete.push({ revision, bytes: rewrittenBytes });
    this.#resize(newBytes + rewrittenBytes);
  }

  delete(revision: number, keptBytes: number): void {
    if (keptBytes >= this.#liveBytes) return;
    this.#obsolete.push({ revision, bytes: this.#liveBytes - keptBytes });
    this.#liveBytes = keptBytes;
  }

  compact(revision: number): void {
    this.#resize(-sumOf(this.#obsolete.filter((values) => values.revision <= revision)));
    this.#obsolete = this.#obsolete.filter((values) => values.revision > revision);
  }

  snapshot(): BulkDataSnapshot {
    return { liveBytes: this.#liveBytes, obsolete: this.#obsolete.slice() };
  }

  /** Replaces the contents with those of the snapshot. */
  restore({ liveBytes, obsolete }: BulkDataSnapshot): void {
    this.#liveBytes = liveBytes;
    this.#obsolete = obsolete.slice();
    this.#resize(liveBytes + sumOf(obsolete) - this.#totalBytes);
  }

  /** Converts the total instead of the change, so that rounding errors do not add up. */
  #resize(byBytes: number): void {
    this.#totalBytes += byBytes;
    this.#size.free(this.#storedBytes);
    this.#storedBytes = storedBytesOf(this.#totalBytes);
    this.#size.add(this.#storedBytes);
  }
}

function sumOf(obsolete: readonly ObsoleteValues[]): number {
  return obsolete.reduce((sum, { bytes }) => sum + bytes, 0);
}
