/**
 * client-go's rate-limited work queue: a key is waiting at most once, is worked on by one worker at a time, and comes
 * again later where its sync failed. A controller has so many workers; each has one key in hand until its requests are
 * answered, the waits of the client's rate limit included. One host for all controllers owns the events.
 */
import { assert, fail } from "../../base/assert.js";
import { dropFirst } from "../../base/units/lists.js";
import { MILLISECOND, type Micros, SECOND } from "../../base/units/time.js";
import { IdMap } from "../../engine/id-map.js";
import type { ClusterCore } from "../core.js";

/** workqueue.DefaultControllerRateLimiter: 5 ms doubling to 1000 s. */
const BACKOFF_BASE_US = 5 * MILLISECOND;
const BACKOFF_MAX_US = 1_000 * SECOND;
/** An event's detail is epoch × this + key. */
const KEYS_END = 0x1_0000_0000;

/** Workers of a queue where its controller says nothing else (--concurrent-deployment-syncs and its like). */
const WORKERS = 5;

/** Works on one key; calls `done` once, with whether it went well. A key is the id of a store's record. */
export type Sync = (key: number, done: (ok: boolean) => void) => void;

/** The queues of all controllers, and the handlers of their events (subject: queue; detail: epoch and key). */
export class WorkQueues {
  readonly #core: ClusterCore;
  readonly #queues: WorkQueue[] = [];

  constructor(core: ClusterCore) {
    this.#core = core;
  }

  /** A new queue, stopped. */
  create(name: string, sync: Sync, options: QueueOptions = {}): WorkQueue {
    const queue = new WorkQueue(this.#core, this.#queues.length, name, sync, options);
    this.#queues.push(queue);
    return queue;
  }

  readonly handlers = {
    "controller-sync": (queue: number, detail: number) => this.#queue(queue).work(detail),
    "controller-timer": (queue: number, detail: number) => this.#queue(queue).timeUp(detail),
  };

  #queue(id: number): WorkQueue {
    const queue = this.#queues[id];
    if (queue === undefined) fail(`work queue ${id} exists`);
    return queue;
  }
}

export interface QueueOptions {
  /** First delay after a failed sync. */
  readonly backoffBaseUs?: Micros;
  /** Keys that are worked on side by side. */
  readonly workers?: number;
}

interface KeyState {
  /** To be worked on (again). */
  dirty: boolean;
  processing: boolean;
  failures: number;
}

export class WorkQueue {
  readonly #core: ClusterCore;
  readonly #id: number;
  readonly #purpose: string;
  readonly #sync: Sync;
  readonly #backoffBaseUs: Micros;
  readonly #workers: number;
  #keys = new IdMap<KeyState>();
  /** When a key is added that waits. */
  readonly #delayed = new Map<number, Micros>();
  /** Keys whose time has come and that wait for a worker, first come first served. */
  readonly #ready: number[] = [];
  /** How many of them were taken. */
  #taken = 0;
  #taking = false;
  /** Workers with a key in hand. */
  #busy = 0;
  #running = false;
  /** Events of an earlier epoch belong to a process that died. */
  #epoch = 0;

  constructor(core: ClusterCore, id: number, name: string, sync: Sync, options: QueueOptions) {
    this.#core = core;
    this.#id = id;
    this.#purpose = `sync/${name}`;
    this.#sync = sync;
    this.#backoffBaseUs = options.backoffBaseUs ?? BACKOFF_BASE_US;
    this.#workers = options.workers ?? WORKERS;
  }

  /** Empty, and taking keys. */
  start(): void {
    this.stop();
    this.#running = true;
  }

  /** Forgets everything and takes no keys. */
  stop(): void {
    this.#running = false;
    this.#epoch++;
    this.#keys = new IdMap();
    this.#delayed.clear();
    this.#ready.length = 0;
    this.#taken = 0;
    this.#busy = 0;
  }

  /** Something happened to the key: it is synced soon, once for all that happens until then. */
  add(key: number): void {
    if (!this.#running) return;
    const state = this.#state(key);
    if (state.dirty) return;
    state.dirty = true;
    if (!state.processing) this.#scheduleSync(key);
  }

  /** As {@link add}, so much later. Of several waits the earliest counts, and the key is added once. */
  addAfter(key: number, delayUs: Micros): void {
    if (!this.#running) return;
    const { sim } = this.#core;
    const atUs = sim.now + delayUs;
    if ((this.#delayed.get(key) ?? Number.POSITIVE_INFINITY) <= atUs) return;
    this.#delayed.set(key, atUs);
    sim.after(delayUs, sim.kinds["controller-timer"], this.#id, this.#epoch * KEYS_END + key);
  }

  /** A sync's time has come. */
  work(detail: number): void {
    if (!this.#isCurrent(detail)) return;
    const key = keyOf(detail);
    this.#ready.push(key);
    this.#takeReady();
  }

  /** A loop, not a recursion: syncs that end at once hand on to the next one. */
  #takeReady(): void {
    if (this.#taking) return;
    this.#taking = true;
    while (this.#busy < this.#workers && this.#taken < this.#ready.length) {
      this.#take(this.#ready[this.#taken++] as number);
    }
    if (this.#taken === this.#ready.length) {
      dropFirst(this.#ready, this.#taken);
      this.#taken = 0;
    }
    this.#taking = false;
  }

  /** A free worker begins with a key. */
  #take(key: number): void {
    const state = this.#state(key);
    assert(state.dirty && !state.processing, "a key is worked on once at a time, and only when it was added");
    state.dirty = false;
    state.processing = true;
    this.#busy++;
    const epoch = this.#epoch;
    this.#sync(key, (ok) => {
      if (epoch === this.#epoch) this.#done(key, state, ok);
    });
  }

  /** A delayed key's time has come. */
  timeUp(detail: number): void {
    const key = keyOf(detail);
    if (!this.#isCurrent(detail) || this.#delayed.get(key) !== this.#core.sim.now) return;
    this.#delayed.delete(key);
    this.add(key);
  }

  #done(key: number, state: KeyState, ok: boolean): void {
    assert(state.processing, "a sync ends once");
    state.processing = false;
    this.#busy--;
    if (ok) state.failures = 0;
    else this.addAfter(key, Math.min(BACKOFF_MAX_US, this.#backoffBaseUs * 2 ** state.failures++));
    if (state.dirty) this.#scheduleSync(key);
    else if (ok) this.#keys.delete(key);
    this.#takeReady();
  }

  #scheduleSync(key: number): void {
    const { sim, noise, model } = this.#core;
    const delay = noise.us(this.#purpose, model.controlPlane.controllerManager.syncUs);
    sim.after(delay, sim.kinds["controller-sync"], this.#id, this.#epoch * KEYS_END + key);
  }

  #isCurrent(detail: number): boolean {
    return this.#running && Math.floor(detail / KEYS_END) === this.#epoch;
  }

  #state(key: number): KeyState {
    let state = this.#keys.get(key);
    if (state === undefined) {
      state = { dirty: false, processing: false, failures: 0 };
      this.#keys.set(key, state);
    }
    return state;
  }
}

/** Its low 32 bits. A remainder would be a double, here and in every record that gets the key. */
function keyOf(detail: number): number {
  return detail | 0;
}
