/**
 * The multi-version key space (server/mvcc in etcd 3.5). Each request that changes something creates one
 * revision. The changes within a revision are ordered, and each key changes at most once. All changes since
 * the last compaction are kept, so that past revisions can be read and watched. A deletion leaves a
 * tombstone, which is a {@link KeyValue} with version 0.
 */
import { assert } from "../../base/assert.ts";
import type { Key, KeyValue, WatchEvent } from "../requests.ts";
import { type BackendSize, revisionBytes } from "./backend-size.ts";
import { COMPACTED, type ErrorOutcome, FUTURE_REVISION } from "./store-errors.ts";

/** Tracks which keys are attached to each lease. */
export interface LeaseKeys {
  attach(lease: number, key: Key): void;
  detach(lease: number, key: Key): void;
}

export interface RangeResult {
  readonly kvs: readonly KeyValue[];
  /** The number of keys in the range, regardless of the limit. */
  readonly count: number;
}

/** An immutable copy of the key space: its revisions, and the retained changes in order with their sizes. */
export interface KeySpaceSnapshot {
  readonly revision: number;
  readonly compactRevision: number;
  readonly changes: readonly KeyValue[];
  readonly changeBytes: readonly number[];
}

/** The latest change to one key, and its retained earlier changes, oldest first. */
interface KeyHistory {
  readonly key: Key;
  latest: KeyValue;
  past: KeyValue[] | undefined;
}

/**
 * Up to this many new keys are inserted into the sorted key list one by one. A larger number is merged into
 * the list in a single pass.
 */
const INSERTED_ONE_BY_ONE = 8;

const EMPTY_RANGE: RangeResult = Object.freeze({ kvs: Object.freeze([]), count: 0 });
const NO_EVENTS: readonly WatchEvent[] = Object.freeze([]);

export class KeySpace {
  #revision = 1;
  #compactRevision = -1;
  readonly #histories = new Map<Key, KeyHistory>();
  /** All retained key changes, sorted by revision and then by their order within the revision. */
  #changes: KeyValue[] = [];
  /** The size of each element of `#changes`. */
  #changeBytes: number[] = [];
  /** How many of `#changes` belong to finished revisions. */
  #committed = 0;
  /** The key histories, sorted by key. New keys stay in `#unsorted` until a range operation needs them. */
  #sorted: KeyHistory[] = [];
  #unsorted: KeyHistory[] = [];
  readonly #leases: LeaseKeys;
  readonly #size: BackendSize;

  constructor(leases: LeaseKeys, size: BackendSize) {
    this.#leases = leases;
    this.#size = size;
  }

  /** The revision of the last change, or 1 in a new store. */
  get revision(): number {
    return this.#revision;
  }

  /** The oldest readable revision, or -1 if the key space was never compacted. */
  get compactRevision(): number {
    return this.#compactRevision;
  }

  /** The bytes of the keys' current values. It traverses the whole history. */
  get liveBytes(): number {
    return this.#changes.reduce(
      (sum, kv, i) => (this.get(kv.key) === kv ? sum + (this.#changeBytes[i] as number) : sum),
      0,
    );
  }

  /** Creates a revision that changes none of the simulated keys, and returns it. */
  addEmptyRevision(): number {
    return ++this.#revision;
  }

  /**
   * Returns the key's current value, including changes by the request in progress, or undefined if it does
   * not exist.
   */
  get(key: Key): KeyValue | undefined {
    const latest = this.#histories.get(key)?.latest;
    return latest === undefined || latest.version === 0 ? undefined : latest;
  }

  /**
   * Reads the keys in a range. A `revision` of 0 means the latest revision, and a `limit` of 0 means no
   * limit.
   */
  range(key: Key, rangeEnd: Key | undefined, revision: number, limit: number): RangeResult | ErrorOutcome {
    const now = this.#writingRevision();
    if (revision > now) return FUTURE_REVISION;
    const at = revision <= 0 ? now : revision;
    if (at < this.#compactRevision) return COMPACTED;
    if (rangeEnd === undefined || rangeEnd === "") {
      const kv = valueAt(this.#histories.get(key), at);
      return kv === undefined ? EMPTY_RANGE : { kvs: [kv], count: 1 };
    }
    const kvs: KeyValue[] = [];
    let count = 0;
    const sorted = this.#sortedHistories();
    const end = endOf(sorted, rangeEnd);
    for (let i = lowerBound(sorted, key); i < end; i++) {
      const kv = valueAt(sorted[i], at);
      if (kv === undefined) continue;
      if (limit <= 0 || count < limit) kvs.push(kv);
      count++;
    }
    return { kvs, count };
  }

  /** Adds a put to the revision being written. `bytes` is the size of the value. */
  put(key: Key, value: string, bytes: number, lease: number): void {
    const revision = this.#revision + 1;
    const history = this.#histories.get(key);
    const latest = history?.latest;
    const isAlive = latest !== undefined && latest.version !== 0;
    const kv: KeyValue = {
      key,
      value,
      createRevision: isAlive ? latest.createRevision : revision,
      modRevision: revision,
      version: isAlive ? latest.version + 1 : 1,
      lease,
    };
    if (isAlive && latest.lease !== 0) this.#leases.detach(latest.lease, key);
    if (lease !== 0) this.#leases.attach(lease, key);
    this.#record(history, kv, revisionBytes(key.length, bytes));
  }

  /** Adds a range deletion to the revision being written, and returns the number of deleted keys. */
  deleteRange(key: Key, rangeEnd: Key | undefined): number {
    if (rangeEnd === undefined || rangeEnd === "") {
      return this.#delete(this.#histories.get(key)) ? 1 : 0;
    }
    let deleted = 0;
    const sorted = this.#sortedHistories();
    const end = endOf(sorted, rangeEnd);
    for (let i = lowerBound(sorted, key); i < end; i++) if (this.#delete(sorted[i])) deleted++;
    return deleted;
  }

  /**
   * Finishes the current request, which creates the next revision if anything changed. Returns the watch
   * events.
   */
  commit(): readonly WatchEvent[] {
    if (this.#committed === this.#changes.length) return NO_EVENTS;
    this.#revision++;
    const events: WatchEvent[] = [];
    for (; this.#committed < this.#changes.length; this.#committed++)
      events.push(toEvent(this.#changes[this.#committed] as KeyValue));
    return events;
  }

  /**
   * Discards the versions that are not readable at `revision` or later. A deletion at exactly that revision
   * is kept (as in etcd 3.5.16 and later), so that a watch can start there.
   */
  compact(revision: number): ErrorOutcome | undefined {
    assert(this.#committed === this.#changes.length, "cannot compact during a request");
    if (revision <= this.#compactRevision) return COMPACTED;
    if (revision > this.#revision) return FUTURE_REVISION;
    this.#compactRevision = revision;
    const end = firstChangeFrom(this.#changes, revision + 1);
    const changes: KeyValue[] = [];
    const changeBytes: number[] = [];
    for (let i = 0; i < end; i++) {
      const kv = this.#changes[i] as KeyValue;
      const bytes = this.#changeBytes[i] as number;
      if (this.#isKept(kv, revision)) {
        changes.push(kv);
        changeBytes.push(bytes);
      } else this.#size.free(bytes);
    }
    for (let i = end; i < this.#changes.length; i++) {
      changes.push(this.#changes[i] as KeyValue);
      changeBytes.push(this.#changeBytes[i] as number);
    }
    this.#changes = changes;
    this.#changeBytes = changeBytes;
    this.#committed = changes.length;
    this.#sorted = this.#sortedHistories().filter((history) => this.#histories.has(history.key));
    return undefined;
  }

  /** Returns all retained changes from `revision` on, in order. */
  eventsFrom(revision: number): readonly WatchEvent[] {
    const events: WatchEvent[] = [];
    for (let i = firstChangeFrom(this.#changes, revision); i < this.#committed; i++)
      events.push(toEvent(this.#changes[i] as KeyValue));
    return events;
  }

  /** Yields all retained changes through `revision`, in order. */
  *changesThrough(revision: number): Generator<KeyValue> {
    for (const kv of this.#changes) {
      if (kv.modRevision > revision) return;
      yield kv;
    }
  }

  snapshot(): KeySpaceSnapshot {
    assert(this.#committed === this.#changes.length, "cannot take a snapshot during a request");
    return {
      revision: this.#revision,
      compactRevision: this.#compactRevision,
      changes: this.#changes.slice(),
      changeBytes: this.#changeBytes.slice(),
    };
  }

  /** Restores a snapshot into an empty key space. The leases must have been restored first. */
  restore(snapshot: KeySpaceSnapshot): void {
    assert(this.#changes.length === 0, "cannot restore a snapshot into a non-empty key space");
    snapshot.changes.forEach((kv, i) => {
      this.#record(this.#histories.get(kv.key), kv, snapshot.changeBytes[i] as number);
    });
    this.#committed = this.#changes.length;
    this.#revision = snapshot.revision;
    this.#compactRevision = snapshot.compactRevision;
    for (const { latest } of this.#histories.values())
      if (latest.lease !== 0) this.#leases.attach(latest.lease, latest.key);
  }

  /**
   * Returns the revision that a read sees. If the current request has already written something, this is the
   * new revision that the request will create.
   */
  #writingRevision(): number {
    return this.#committed === this.#changes.length ? this.#revision : this.#revision + 1;
  }

  #delete(history: KeyHistory | undefined): boolean {
    if (history === undefined || history.latest.version === 0) return false;
    const { key, latest } = history;
    const modRevision = this.#revision + 1;
    if (latest.lease !== 0) this.#leases.detach(latest.lease, key);
    const tombstone = { key, value: "", createRevision: 0, modRevision, version: 0, lease: 0 };
    this.#record(history, tombstone, revisionBytes(key.length, 0));
    return true;
  }

  #record(history: KeyHistory | undefined, kv: KeyValue, bytes: number): void {
    if (history === undefined) {
      const created: KeyHistory = { key: kv.key, latest: kv, past: undefined };
      this.#histories.set(kv.key, created);
      this.#unsorted.push(created);
    } else {
      assert(history.latest.modRevision < kv.modRevision, "a request changed a key twice");
      if (history.past === undefined) history.past = [history.latest];
      else history.past.push(history.latest);
      history.latest = kv;
    }
    this.#changes.push(kv);
    this.#changeBytes.push(bytes);
    this.#size.add(bytes);
  }

  /**
   * Returns whether compaction at `revision` keeps this change, which is at or before that revision. It also
   * removes the discarded changes from the key's history.
   */
  #isKept(kv: KeyValue, revision: number): boolean {
    const history = this.#histories.get(kv.key);
    if (history === undefined) return false;
    const { past } = history;
    if (past !== undefined && past[0] === kv) {
      let last = 0;
      while (last + 1 < past.length && (past[last + 1] as KeyValue).modRevision <= revision) last++;
      if (last + 1 === past.length && history.latest.modRevision <= revision) history.past = undefined;
      else if (isObsoleteTombstone(past[last] as KeyValue, revision)) last++;
      if (last === past.length) history.past = undefined;
      else if (last > 0 && history.past !== undefined) history.past = past.slice(last);
    }
    if (history.past !== undefined) return history.past[0] === kv;
    if (history.latest !== kv) return false;
    if (!isObsoleteTombstone(kv, revision)) return true;
    this.#histories.delete(kv.key);
    return false;
  }

  #sortedHistories(): readonly KeyHistory[] {
    if (this.#unsorted.length === 0) return this.#sorted;
    const added = this.#unsorted.sort((a, b) => (a.key < b.key ? -1 : 1));
    this.#unsorted = [];
    const last = this.#sorted.at(-1);
    const first = added[0] as KeyHistory;
    if (last === undefined || last.key < first.key) {
      for (const history of added) this.#sorted.push(history);
    } else if (added.length <= INSERTED_ONE_BY_ONE) {
      for (const history of added) this.#sorted.splice(lowerBound(this.#sorted, history.key), 0, history);
    } else this.#sorted = merge(this.#sorted, added);
    return this.#sorted;
  }
}

function valueAt(history: KeyHistory | undefined, revision: number): KeyValue | undefined {
  if (history === undefined) return undefined;
  const { latest, past } = history;
  if (latest.modRevision <= revision) return latest.version === 0 ? undefined : latest;
  if (past === undefined) return undefined;
  const kv = past[firstChangeFrom(past, revision + 1) - 1];
  return kv === undefined || kv.version === 0 ? undefined : kv;
}

/** Whether the change is a tombstone before the compaction revision, which no read or watch can observe. */
function isObsoleteTombstone(kv: KeyValue, revision: number): boolean {
  return kv.version === 0 && kv.modRevision < revision;
}

/** Returns the position of the first change at or after `revision`. */
function firstChangeFrom(changes: readonly KeyValue[], revision: number): number {
  let low = 0;
  let high = changes.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((changes[middle] as KeyValue).modRevision < revision) low = middle + 1;
    else high = middle;
  }
  return low;
}

function lowerBound(sorted: readonly KeyHistory[], key: Key): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((sorted[middle] as KeyHistory).key < key) low = middle + 1;
    else high = middle;
  }
  return low;
}

function endOf(sorted: readonly KeyHistory[], rangeEnd: Key): number {
  return rangeEnd === "\0" ? sorted.length : lowerBound(sorted, rangeEnd);
}

/** Merges two sorted lists that have no key in common. */
function merge(a: readonly KeyHistory[], b: readonly KeyHistory[]): KeyHistory[] {
  const merged: KeyHistory[] = [];
  let i = 0;
  let j = 0;
  while (i < a.length && j < b.length) {
    const inA = a[i] as KeyHistory;
    const inB = b[j] as KeyHistory;
    if (inA.key < inB.key) {
      merged.push(inA);
      i++;
    } else {
      merged.push(inB);
      j++;
    }
  }
  for (; i < a.length; i++) merged.push(a[i] as KeyHistory);
  for (; j < b.length; j++) merged.push(b[j] as KeyHistory);
  return merged;
}

function toEvent(kv: KeyValue): WatchEvent {
  return { type: kv.version === 0 ? "delete" : "put", kv };
}
