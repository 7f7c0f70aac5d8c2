/**
 * The watches of one process (server/mvcc/watchable_store.go and watcher_group.go in etcd 3.5). A synced
 * watch receives every change as it is applied. An unsynced watch is caught up from history by
 * {@link WatchHub.sync}, which the process calls every 100 ms while there are any. Watches end with the process.
 * Slow clients are not modelled, so every delivery is accepted.
 *
 * Deliveries to different watches are ordered by the creation of the watches, whereas etcd uses the iteration
 * order of a map.
 */
import { assert } from "../../base/assert.ts";
import { MILLISECOND, MINUTE, type Micros } from "../../base/units/time.ts";
import { isInRange } from "../member/request-checks.ts";
import type { Key, ResponseBody, WatchEvent, WatchRequest } from "../requests.ts";

/**
 * The interval at which watches that are behind the store (unsynced watches) are sent the events that they
 * missed.
 */
export const WATCH_SYNC_US: Micros = 100 * MILLISECOND;

/**
 * The interval of progress notifications. etcd adds a random jitter of up to 10% for each watch stream
 * (v3rpc/watch.go).
 */
export const WATCH_PROGRESS_US: Micros = 10 * MINUTE;

/**
 * The limits of one catch-up pass (`WatchHub.sync`): the number of watches that it serves, and the number of
 * revisions that it sends to each.
 */
const SYNC_WATCHES_MAX = 512;
const SYNC_REVISIONS_MAX = 1000;

/** A response to send to one watch. */
export interface WatchDelivery {
  readonly watch: number;
  /**
   * The events of one or more complete revisions, in order. The list is empty for a progress notification or
   * a cancellation.
   */
  readonly events: readonly WatchEvent[];
  /** The store's revision, for the response header. */
  readonly revision: number;
  /** Positive if the watch was cancelled because it needs compacted revisions. */
  readonly compactRevision: number;
}

/** The history from which watches catch up. {@link import("./store.ts").Store} implements it. */
export interface WatchHistory {
  readonly revision: number;
  readonly compactRevision: number;
  eventsFrom(revision: number): readonly WatchEvent[];
}

interface Watcher {
  readonly watch: number;
  /** The creation order, which determines the order of deliveries. */
  readonly order: number;
  readonly key: Key;
  readonly rangeEnd: Key | undefined;
  /** The requested start revision. 0 means from the creation of the watch. */
  readonly startRevision: number;
  /** The lowest revision that the watch still needs. */
  nextRevision: number;
  isSynced: boolean;
  readonly wantsProgress: boolean;
  /** Whether the watch has received no event since the last progress check. */
  isIdle: boolean;
}

const CREATED: ResponseBody = Object.freeze({ type: "watchCreated" });
const REFUSED: ResponseBody = Object.freeze({ type: "watchCanceled", compactRevision: 0 });
const NO_EVENTS: readonly WatchEvent[] = Object.freeze([]);
const NO_DELIVERIES: readonly WatchDelivery[] = Object.freeze([]);

export class WatchHub {
  readonly #watchers = new Map<number, Watcher>();
  /**
   * The watches that are up to date (synced). `#byKey` holds those on a single key and `#ranges` those on a
   * key range, each in the order in which they became synced.
   */
  readonly #byKey = new Map<Key, Watcher[]>();
  readonly #ranges: Watcher[] = [];
  #unsynced: Watcher[] = [];
  #createdCount = 0;
  #history: WatchHistory;

  constructor(history: WatchHistory) {
    this.#history = history;
  }

  get count(): number {
    return this.#watchers.size;
  }

  /** Number of watches that {@link sync} still has to catch up. */
  get unsyncedCount(): number {
    return this.#unsynced.length;
  }

  has(watch: number): boolean {
    return this.#watchers.has(watch);
  }

  /** Creates a watch. The caller chooses `watch`, which must be a unique id. */
  create(watch: number, request: WatchRequest): ResponseBody {
    assert(!this.#watchers.has(watch), "the watch id is already in use");
    const { rangeEnd, startRevision } = request;
    const { revision } = this.#history;
    // An empty key is replaced by the smallest key.
    const key = request.key === "" ? "\0" : request.key;
    if (startRevision < 0 || isEmptyRange(key, rangeEnd)) return REFUSED;
    const watcher: Watcher = {
      watch,
      order: this.#createdCount++,
      key,
      rangeEnd,
      startRevision,
      nextRevision: startRevision === 0 ? revision + 1 : startRevision,
      isSynced: false,
      wantsProgress: request.progressNotify === true,
      isIdle: true,
    };
    this.#watchers.set(watch, watcher);
    if (watcher.nextRevision > revision) this.#enterSynced(watcher);
    else this.#unsynced.push(watcher);
    return CREATED;
  }

  /** Cancels a watch, and returns whether it existed. */
  cancel(watch: number): boolean {
    const watcher = this.#watchers.get(watch);
    if (watcher === undefined) return false;
    this.#watchers.delete(watch);
    if (watcher.isSynced) this.#leaveSynced(watcher);
    else remove(this.#unsynced, watcher);
    return true;
  }

  /**
   * Returns the deliveries to synced watches for a newly applied revision. `events` must be all of its
   * changes.
   */
  notify(events: readonly WatchEvent[]): readonly WatchDelivery[] {
    const revision = events[0]?.kv.modRevision;
    if (revision === undefined || (this.#byKey.size === 0 && this.#ranges.length === 0)) return NO_DELIVERIES;
    const batches = new Map<Watcher, WatchEvent[]>();
    for (const event of events) {
      for (const watcher of this.#byKey.get(event.kv.key) ?? []) addTo(batches, watcher, event);
      for (const watcher of this.#ranges)
        if (isInRange(event.kv.key, watcher.key, watcher.rangeEnd)) addTo(batches, watcher, event);
    }
    if (batches.size === 0) return NO_DELIVERIES;
    const deliveries: WatchDelivery[] = [];
    for (const [watcher, batch] of inOrder(batches)) {
      watcher.nextRevision = revision + 1;
      watcher.isIdle = false;
      deliveries.push({ watch: watcher.watch, events: batch, revision, compactRevision: 0 });
    }
    return deliveries;
  }

  /**
   * Sends missed events to up to 512 watches that are behind the store, at most 1,000 revisions to each. A
   * watch that needs compacted revisions is cancelled instead.
   */
  sync(): readonly WatchDelivery[] {
    if (this.#unsynced.length === 0) return NO_DELIVERIES;
    const chosen = this.#unsynced.slice(0, SYNC_WATCHES_MAX);
    this.#unsynced = this.#unsynced.slice(SYNC_WATCHES_MAX);
    const { revision, compactRevision } = this.#history;
    let from = Number.POSITIVE_INFINITY;
    for (const { nextRevision } of chosen)
      if (nextRevision >= compactRevision) from = Math.min(from, nextRevision);
    const events = from <= revision ? this.#history.eventsFrom(from) : NO_EVENTS;
    const deliveries: WatchDelivery[] = [];
    for (const watcher of chosen) {
      if (watcher.nextRevision < compactRevision) {
        this.#watchers.delete(watcher.watch);
        deliveries.push({ watch: watcher.watch, events: NO_EVENTS, revision, compactRevision });
        continue;
      }
      const batch = eventsFor(watcher, events);
      const more = batch.moreRevision;
      watcher.nextRevision = more > 0 ? more : Math.max(revision + 1, watcher.nextRevision);
      if (batch.events.length > 0) {
        watcher.isIdle = false;
        deliveries.push({ watch: watcher.watch, events: batch.events, revision, compactRevision: 0 });
      }
      if (more > 0) this.#unsynced.push(watcher);
      else this.#enterSynced(watcher);
    }
    return deliveries;
  }

  /**
   * Switches to a store that was restored from another member's snapshot. All watches are marked as unsynced,
   * so that they catch up from the new store's history.
   */
  switchHistory(history: WatchHistory): void {
    this.#history = history;
    const behind = [...this.#watchers.values()].filter((watcher) => watcher.isSynced);
    for (const watcher of behind) {
      watcher.isSynced = false;
      this.#unsynced.push(watcher);
    }
    this.#byKey.clear();
    this.#ranges.length = 0;
  }

  /**
   * Returns progress notifications for the synced watches that requested them and had no events since the
   * last call. `watches` selects those of one stream; the default is all.
   */
  progress(watches: Iterable<number> = this.#watchers.keys()): readonly WatchDelivery[] {
    const { revision } = this.#history;
    const deliveries: WatchDelivery[] = [];
    for (const watch of watches) {
      const watcher = this.#watchers.get(watch);
      if (watcher === undefined || !watcher.wantsProgress) continue;
      if (watcher.isIdle && watcher.isSynced && watcher.startRevision <= revision)
        deliveries.push({ watch, events: NO_EVENTS, revision, compactRevision: 0 });
      watcher.isIdle = true;
    }
    return deliveries;
  }

  #enterSynced(watcher: Watcher): void {
    watcher.isSynced = true;
    if (isRangeWatch(watcher)) {
      this.#ranges.push(watcher);
      return;
    }
    this.#byKey.getOrInsert(watcher.key, []).push(watcher);
  }

  #leaveSynced(watcher: Watcher): void {
    if (isRangeWatch(watcher)) {
      remove(this.#ranges, watcher);
      return;
    }
    const others = this.#byKey.get(watcher.key) ?? [];
    remove(others, watcher);
    if (others.length === 0) this.#byKey.delete(watcher.key);
  }
}

function isRangeWatch(watcher: Watcher): boolean {
  return watcher.rangeEnd !== undefined && watcher.rangeEnd !== "";
}

function isEmptyRange(key: Key, rangeEnd: Key | undefined): boolean {
  return rangeEnd !== undefined && rangeEnd !== "" && rangeEnd !== "\0" && key >= rangeEnd;
}

function addTo(batches: Map<Watcher, WatchEvent[]>, watcher: Watcher, event: WatchEvent): void {
  if (event.kv.modRevision < watcher.nextRevision) return;
  batches.getOrInsert(watcher, []).push(event);
}

function inOrder(batches: Map<Watcher, WatchEvent[]>): Iterable<[Watcher, WatchEvent[]]> {
  return batches.size === 1 ? batches : [...batches].sort(([a], [b]) => a.order - b.order);
}

/**
 * Returns the next batch of events that a watch has missed. `moreRevision` is the first revision that did not
 * fit, or 0 if all did.
 */
function eventsFor(
  watcher: Watcher,
  events: readonly WatchEvent[],
): { readonly events: readonly WatchEvent[]; readonly moreRevision: number } {
  const batch: WatchEvent[] = [];
  let revisions = 0;
  let last = -1;
  for (const event of events) {
    const { key, modRevision } = event.kv;
    if (modRevision < watcher.nextRevision || !isInRange(key, watcher.key, watcher.rangeEnd)) continue;
    if (modRevision !== last) {
      if (revisions === SYNC_REVISIONS_MAX) return { events: batch, moreRevision: modRevision };
      revisions++;
      last = modRevision;
    }
    batch.push(event);
  }
  return { events: batch, moreRevision: 0 };
}

function remove(list: Watcher[], watcher: Watcher): void {
  const position = list.indexOf(watcher);
  assert(position >= 0, "the watch is missing from the list for its state");
  list.splice(position, 1);
}
