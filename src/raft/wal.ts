import { assert, fail } from "../base/assert.ts";
import { dropFirst } from "../base/units/lists.ts";
import type { DurableImage, Entry, MemberId, Snapshot } from "./state.ts";

const NO_ENTRIES: readonly Entry[] = [];

/** One change to the durable state. */
interface WalRecord {
  readonly term: number;
  readonly votedFor: MemberId;
  readonly commitIndex: number;
  /** Entries after this index are truncated before `entries` are written. -1 leaves the log unchanged. */
  readonly lastKept: number;
  readonly entries: readonly Entry[];
  /**
   * A snapshot to store, if any. It discards the log entries through its index. If `lastKept` equals that
   * index, it discards the later entries too.
   */
  readonly snapshot: Snapshot | undefined;
}

/** The contents of the disk, to which records are applied. */
interface Disk {
  term: number;
  votedFor: MemberId;
  commitIndex: number;
  snapshot: Snapshot | undefined;
  /** The entries after the snapshot. */
  entries: Entry[];
}

/**
 * The disk writes that the Raft node has requested, in order, with sequence numbers from 1. A crash keeps a
 * prefix of these records, which includes at least those reported durable. The records that are not durable
 * yet are stored separately, so that a crash can be simulated with exactly what the disk contained.
 */
export class WriteAheadLog {
  readonly #disk: Disk;
  readonly #pending: WalRecord[] = [];
  /** Sequence number of the latest record. */
  writeSequence = 0;
  /** Sequence number of the latest record known to be durable. */
  durableSequence = 0;

  constructor(image: DurableImage) {
    const { hardState, snapshot, entries } = image;
    this.#disk = { ...hardState, snapshot, entries: entries.slice() };
  }

  /** The term that was last reported durable. */
  get durableTerm(): number {
    return this.#disk.term;
  }

  /** The vote that was last reported durable. */
  get durableVotedFor(): MemberId {
    return this.#disk.votedFor;
  }

  /** Appends a record of a new term or vote, and returns its sequence number. */
  writeHardState(term: number, votedFor: MemberId, commitIndex: number): number {
    return this.#write({
      term,
      votedFor,
      commitIndex,
      lastKept: -1,
      entries: NO_ENTRIES,
      snapshot: undefined,
    });
  }

  /**
   * Appends a record that replaces everything after `lastKept` with `entries`, and returns its sequence
   * number.
   */
  writeEntries(
    term: number,
    votedFor: MemberId,
    commitIndex: number,
    lastKept: number,
    entries: readonly Entry[],
  ): number {
    return this.#write({ term, votedFor, commitIndex, lastKept, entries, snapshot: undefined });
  }

  /**
   * Appends a snapshot record and returns its sequence number. With `replaces`, the snapshot replaces the
   * whole log instead of only a prefix.
   */
  writeSnapshot(
    term: number,
    votedFor: MemberId,
    commitIndex: number,
    snapshot: Snapshot,
    replaces: boolean,
  ): number {
    const lastKept = replaces ? snapshot.index : -1;
    return this.#write({ term, votedFor, commitIndex, lastKept, entries: NO_ENTRIES, snapshot });
  }

  /** Puts entries on the disk without a write. No write of entries may be pending. */
  appendDurable(lastKept: number, entries: readonly Entry[]): void {
    applyEntries(lastKept, entries, this.#disk);
  }

  /** Records that all writes through `sequence` are durable. */
  persisted(sequence: number): void {
    if (!(sequence <= this.writeSequence && sequence >= this.durableSequence))
      this.#failInvalidSequence(sequence);
    const count = sequence - this.durableSequence;
    for (let i = 0; i < count; i++) apply(this.#pending[i] as WalRecord, this.#disk);
    dropFirst(this.#pending, count);
    this.durableSequence = sequence;
  }

  /**
   * Returns a copy of the disk's contents after write `sequence`, which must be between the last durable
   * write and the last write. To simulate a partial write, the first `tornEntries` entries of the next write
   * survive too, with the commit index capped at the last of them. A partial write never keeps part of an
   * entry, because each entry has its own checksum.
   */
  imageAt(sequence: number, tornEntries = 0): DurableImage {
    assert(
      sequence >= this.durableSequence && sequence <= this.writeSequence,
      `no image at write ${sequence}: the disk is between ${this.durableSequence} and ${this.writeSequence}`,
    );
    const disk: Disk = { ...this.#disk, entries: this.#disk.entries.slice() };
    const count = sequence - this.durableSequence;
    for (let i = 0; i < count; i++) apply(this.#pending[i] as WalRecord, disk);
    const torn = this.#pending[count];
    if (torn !== undefined && tornEntries > 0) applyTorn(torn, tornEntries, disk);
    const { term, votedFor, commitIndex, snapshot, entries } = disk;
    const hardState = { term, votedFor, commitIndex };
    return snapshot === undefined ? { hardState, entries } : { hardState, snapshot, entries };
  }

  #failInvalidSequence(sequence: number): never {
    const why =
      sequence < this.durableSequence
        ? ` reported after ${this.durableSequence}`
        : `, but only ${this.writeSequence} were made`;
    fail(`fsync of write ${sequence}${why}`);
  }

  #write(record: WalRecord): number {
    this.#pending.push(record);
    this.writeSequence += 1;
    return this.writeSequence;
  }
}

function apply(record: WalRecord, disk: Disk): void {
  disk.term = record.term;
  disk.votedFor = record.votedFor;
  disk.commitIndex = record.commitIndex;
  if (record.snapshot !== undefined) applySnapshot(record.snapshot, record.lastKept >= 0, disk);
  else if (record.lastKept >= 0) applyEntries(record.lastKept, record.entries, disk);
}

/**
 * Applies the first `entryCount` entries of a write that a crash interrupted. An interrupted snapshot write
 * is lost completely, because a snapshot is a separate file.
 */
function applyTorn(record: WalRecord, entryCount: number, disk: Disk): void {
  if (record.snapshot !== undefined || record.lastKept < 0) return;
  const survivors = record.entries.slice(0, entryCount);
  applyEntries(record.lastKept, survivors, disk);
  const committed = Math.min(record.commitIndex, record.lastKept + survivors.length);
  disk.commitIndex = Math.max(disk.commitIndex, committed);
}

function applySnapshot(snapshot: Snapshot, replaces: boolean, disk: Disk): void {
  const compacted = snapshot.index - (disk.snapshot?.index ?? 0);
  disk.snapshot = snapshot;
  disk.entries = replaces ? [] : disk.entries.slice(compacted);
}

function applyEntries(lastKept: number, added: readonly Entry[], disk: Disk): void {
  const { entries } = disk;
  const kept = lastKept - (disk.snapshot?.index ?? 0);
  if (!(kept >= 0 && kept <= entries.length))
    fail(`a write begins after entry ${kept} of the ${entries.length} on disk`);
  if (entries.length > kept) entries.length = kept;
  for (const entry of added) entries.push(entry);
}
