import { assert, fail } from "../base/assert.ts";
import { dropFirst } from "../base/units/lists.ts";
import type { Entry, Snapshot } from "./state.ts";

/** A read-only view of a log. */
export interface LogView {
  /** Index of the first retained entry. Earlier entries were compacted (§7). */
  readonly firstIndex: number;
  /** Index of the last entry. Without entries, it is the snapshot's index, or 0 in a new log. */
  readonly lastIndex: number;
  /** Entries through this index are on this member's disk. */
  readonly stableIndex: number;
  /** Index of the highest entry known to be committed. */
  readonly commitIndex: number;
  /** The entry at `index`, which must be in the log. */
  entry(index: number): Entry;
  /**
   * Returns the term of the entry at `index`, which may be the last compacted entry. Returns 0 for index 0 of
   * an uncompacted log, and -1 for any other index outside the log.
   */
  termAt(index: number): number;
}

/**
 * A member's in-memory log. The entries through `stableIndex` are on disk, and those through `commitIndex`
 * are committed. Either index may be higher, because a leader can commit an entry on its followers'
 * acknowledgements before its own fsync completes.
 *
 * Invariants: terms never decrease along the log, and committed entries are never truncated.
 */
export class RaftLog implements LogView {
  /** Entry i is at position i - offset - 1. No other file depends on this layout. */
  readonly #entries: Entry[];
  /** Index and term of the last compacted entry. Both are 0 if nothing was compacted. */
  #offset = 0;
  #offsetTerm = 0;
  #stableIndex: number;
  #commitIndex: number;
  /**
   * Pending writes, oldest first. Once write `#unstableSequence[k]` is durable, the log is stable through
   * `#unstableLast[k]`.
   */
  readonly #unstableSequence: number[] = [];
  readonly #unstableLast: number[] = [];

  /** `entries` are the entries on disk that follow the snapshot. */
  constructor(entries: readonly Entry[], commitIndex: number, snapshot?: Snapshot) {
    if (snapshot !== undefined) {
      this.#offset = snapshot.index;
      this.#offsetTerm = snapshot.term;
    }
    const lastIndex = this.#offset + entries.length;
    assert(commitIndex <= lastIndex, `commit index ${commitIndex} is beyond the last index ${lastIndex}`);
    assert(
      commitIndex >= this.#offset,
      `commit index ${commitIndex} is below the snapshot index ${this.#offset}`,
    );
    this.#entries = entries.slice();
    this.#stableIndex = lastIndex;
    this.#commitIndex = commitIndex;
  }

  get firstIndex(): number {
    return this.#offset + 1;
  }

  get lastIndex(): number {
    return this.#offset + this.#entries.length;
  }

  get lastTerm(): number {
    return this.termAt(this.lastIndex);
  }

  get stableIndex(): number {
    return this.#stableIndex;
  }

  get commitIndex(): number {
    return this.#commitIndex;
  }

  termAt(index: number): number {
    if (index <= this.#offset) return index === this.#offset ? this.#offsetTerm : -1;
    const entry = this.#entries[index - this.#offset - 1];
    return entry === undefined ? -1 : entry.term;
  }

  entry(index: number): Entry {
    const entry = this.#entries[index - this.#offset - 1];
    if (entry === undefined) fail(`no entry ${index} in a log of ${this.firstIndex}..${this.lastIndex}`);
    return entry;
  }

  /** Returns a copy of up to `countMax` entries, starting at index `from`. */
  slice(from: number, countMax: number): readonly Entry[] {
    const start = from - this.#offset - 1;
    // The common case is the single entry that was just appended, for which an array literal is cheaper than
    // `slice`.
    if (start === this.#entries.length - 1 && countMax > 0) return [this.#entries[start] as Entry];
    return this.#entries.slice(start, start + countMax);
  }

  /** Whether a log that ends at (`term`, `index`) is at least as up-to-date as this one (§5.4.1). */
  isUpToDate(term: number, index: number): boolean {
    const lastTerm = this.lastTerm;
    return term > lastTerm || (term === lastTerm && index >= this.lastIndex);
  }

  /**
   * Returns the position of the first of `entries` that this log lacks, or `entries.length` if it has them
   * all.
   */
  firstNew(entries: readonly Entry[]): number {
    for (let i = 0; i < entries.length; i++) {
      const entry = entries[i] as Entry;
      if (this.termAt(entry.index) !== entry.term) return i;
    }
    return entries.length;
  }

  /**
   * Returns the highest index, at most `index`, whose entry has a term of at most `term`. Another log that
   * has `term` at `index` cannot match this one between the result and `index`, so whole terms can be skipped
   * when looking for the matching point (§5.3). An index beyond the end is returned unchanged. The search
   * stops at compacted entries, which are committed and so match in every log.
   */
  findConflictByTerm(index: number, term: number): number {
    if (index > this.lastIndex) return index;
    let i = index;
    while (i > 0 && this.termAt(i) > term) i--;
    return i;
  }

  /** Removes all entries after `index`. The next write must start there. */
  truncateAfter(index: number): void {
    assert(
      index >= this.#commitIndex,
      `cannot truncate committed entries: ${index} < commit index ${this.#commitIndex}`,
    );
    this.#entries.length = index - this.#offset;
    if (this.#stableIndex > index) this.#stableIndex = index;
    let last = this.#unstableLast.length - 1;
    while (last >= 0 && (this.#unstableLast[last] as number) > index) {
      const before = last === 0 ? this.#stableIndex : (this.#unstableLast[last - 1] as number);
      if (before < index) {
        this.#unstableLast[last] = index;
        break;
      }
      this.#unstableSequence.pop();
      this.#unstableLast.pop();
      last--;
    }
  }

  /** Appends one entry. The caller must register its write with {@link RaftLog.trackWrite}. */
  append(entry: Entry): void {
    if (entry.index !== this.lastIndex + 1)
      fail(`cannot append entry ${entry.index} after ${this.lastIndex}`);
    if (!(entry.term >= this.lastTerm))
      fail(`cannot append an entry of term ${entry.term} after one of term ${this.lastTerm}`);
    this.#entries.push(entry);
  }

  /** Appends entries that are already on disk, as all earlier ones must be. */
  appendStable(entries: readonly Entry[]): void {
    assert(this.#stableIndex === this.lastIndex, "stable entries cannot follow unstable ones");
    for (const entry of entries) this.append(entry);
    this.#stableIndex = this.lastIndex;
  }

  /**
   * Records that the write-ahead log record number `sequence` contains the entries up to the current end of
   * the log. They become stable when that record is durable.
   */
  trackWrite(sequence: number): void {
    if (this.lastIndex === this.#stableIndex) return;
    this.#unstableSequence.push(sequence);
    this.#unstableLast.push(this.lastIndex);
  }

  /** Discards the entries through `index`, which must be committed and covered by a snapshot. */
  compact(index: number): void {
    assert(index >= this.firstIndex && index <= this.#commitIndex, `cannot compact through index ${index}`);
    const term = this.termAt(index);
    this.#entries.splice(0, index - this.#offset);
    this.#offset = index;
    this.#offsetTerm = term;
  }

  /**
   * Replaces the log with `snapshot`, whose index must be above the commit index. The caller must register
   * its write with {@link RaftLog.trackWrite}.
   */
  restore(snapshot: Snapshot): void {
    assert(
      snapshot.index > this.#commitIndex,
      `a snapshot at ${snapshot.index} is not above the commit index`,
    );
    // Only the committed part of the old log is certain to match the new one.
    if (this.#stableIndex > this.#commitIndex) this.#stableIndex = this.#commitIndex;
    this.#unstableSequence.length = 0;
    this.#unstableLast.length = 0;
    this.#entries.length = 0;
    this.#offset = snapshot.index;
    this.#offsetTerm = snapshot.term;
    this.#commitIndex = snapshot.index;
  }

  /** Records that all writes through `sequence` are durable. */
  persisted(sequence: number): void {
    let done = 0;
    while (done < this.#unstableSequence.length && (this.#unstableSequence[done] as number) <= sequence)
      done++;
    if (done === 0) return;
    this.#stableIndex = this.#unstableLast[done - 1] as number;
    dropFirst(this.#unstableSequence, done);
    dropFirst(this.#unstableLast, done);
  }

  /** Raises the commit index to `index`. The commit index never decreases. */
  commitTo(index: number): void {
    if (index <= this.#commitIndex) return;
    if (!(index <= this.lastIndex)) fail(`commit index ${index} is beyond the last index ${this.lastIndex}`);
    this.#commitIndex = index;
  }
}
