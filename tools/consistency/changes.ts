/**
 * The committed changes of a store by revision, against which stale reads and watches are checked. The
 * changes come from the members' logs, or from {@link replayChanges} applied to the order that the
 * linearizability check found.
 */
import { assert } from "../../src/base/assert.ts";
import type { Micros } from "../../src/base/units/time.ts";
import { covers, type KeyRange, type KeyValue, type Operation } from "./history.ts";
import { applyRequest, KeyTable } from "./store.ts";
import { keysOf } from "./store-model.ts";

export interface ChangeEvent {
  readonly type: "put" | "delete";
  /** For a delete, only `key` and `modRevision` (the revision of the delete) are meaningful. */
  readonly kv: KeyValue;
}

/** The events of one revision, in the order in which a watcher receives them. */
export interface RevisionChanges {
  readonly revision: number;
  readonly events: readonly ChangeEvent[];
  /**
   * When the request that made this change was issued, if known. No client can observe the change earlier.
   */
  readonly calledUs?: Micros;
}

/** The contents of the store at every revision. */
export class StoreHistory {
  readonly changes: readonly RevisionChanges[];
  readonly firstRevision: number;
  readonly lastRevision: number;
  /** The versions of each key in ascending order of revision. An undefined `kv` is a deletion. */
  readonly #versions = new Map<string, { readonly revision: number; readonly kv: KeyValue | undefined }[]>();
  readonly #keys: readonly string[];
  /**
   * For each change, the latest `calledUs` (the time at which the request was issued) of that change and all
   * earlier ones.
   */
  readonly #calledUs: number[] = [];

  /**
   * `changes` must have consecutive revisions starting at `initial.revision` + 1. The default initial state
   * is an empty store at revision 1.
   */
  constructor(
    changes: readonly RevisionChanges[],
    initial: { readonly revision: number; readonly kvs: readonly KeyValue[] } = { revision: 1, kvs: [] },
  ) {
    this.changes = changes;
    this.firstRevision = initial.revision;
    this.lastRevision = initial.revision + changes.length;
    for (const kv of initial.kvs) this.#addVersion(kv.key, initial.revision, kv);
    let calledUs = Number.NEGATIVE_INFINITY;
    for (const [at, change] of changes.entries()) {
      assert(change.revision === initial.revision + 1 + at, "changes have consecutive revisions");
      for (const { type, kv } of change.events)
        this.#addVersion(kv.key, change.revision, type === "put" ? kv : undefined);
      calledUs = Math.max(calledUs, change.calledUs ?? calledUs);
      this.#calledUs.push(calledUs);
    }
    this.#keys = [...this.#versions.keys()].sort((a, b) => (a < b ? -1 : 1));
  }

  /**
   * Returns the keys in the range at a revision, sorted by key. `revision` must be between `firstRevision`
   * and `lastRevision`.
   */
  at(range: KeyRange, revision: number): KeyValue[] {
    assert(revision >= this.firstRevision && revision <= this.lastRevision, "the revision is in the history");
    const found: KeyValue[] = [];
    const keys = range.rangeEnd === undefined ? [range.key] : this.#keys.filter((key) => covers(range, key));
    for (const key of keys) {
      const kv = this.#versionAt(key, revision);
      if (kv !== undefined) found.push(kv);
    }
    return found;
  }

  /** Returns the change that created the revision, or undefined if it is outside the history. */
  change(revision: number): RevisionChanges | undefined {
    return this.changes[revision - this.firstRevision - 1];
  }

  /**
   * Returns the earliest time at which the store can have reached the revision. That is the time by which all
   * writes up to that revision had been issued.
   */
  notBeforeUs(revision: number): Micros {
    return this.#calledUs[revision - this.firstRevision - 1] ?? Number.NEGATIVE_INFINITY;
  }

  #addVersion(key: string, revision: number, kv: KeyValue | undefined): void {
    this.#versions.getOrInsert(key, []).push({ revision, kv });
  }

  #versionAt(key: string, revision: number): KeyValue | undefined {
    const versions = this.#versions.get(key) ?? [];
    let low = 0;
    let high = versions.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((versions[middle]?.revision ?? 0) <= revision) low = middle + 1;
      else high = middle;
    }
    return versions[low - 1]?.kv;
  }
}

/**
 * Applies the operations in sequence and returns the resulting changes. The sequence is usually the `order`
 * that the linearizability check found. Values are taken from the requests, so writes that received no
 * response are replayed too.
 */
export function replayChanges(
  order: readonly Operation[],
  initial: { readonly revision: number; readonly kvs: readonly KeyValue[] } = { revision: 1, kvs: [] },
): StoreHistory {
  const table = new KeyTable([...initial.kvs.map((kv) => kv.key), ...keysOf(order)]);
  let state = table.state(initial.revision, initial.kvs);
  const changes: RevisionChanges[] = [];
  for (const { request, callUs } of order) {
    const after = applyRequest(table, state, request).state;
    if (after === state) continue;
    const events: ChangeEvent[] = [];
    for (const [number, kv] of after.kvs.entries()) {
      const before = state.kvs[number];
      if (kv === before) continue;
      if (kv !== undefined) events.push({ type: "put", kv });
      else if (before !== undefined)
        events.push({ type: "delete", kv: tombstone(before.key, after.revision) });
    }
    changes.push({ revision: after.revision, events, calledUs: callUs });
    state = after;
  }
  return new StoreHistory(changes, initial);
}

/** The key-value that a watcher receives for a deleted key. etcd sets only `key` and `modRevision`. */
export function tombstone(key: string, revision: number): KeyValue {
  return { key, value: "", createRevision: 0, modRevision: revision, version: 0, lease: 0 };
}
