/**
 * Models client-go's rate-limited work queue. A key is queued at most once, is processed by one worker at a
 * time, and is requeued with back-off if its sync fails. A controller has a fixed number of workers. A worker
 * stays busy until the API requests of its sync have completed, which includes the time spent in the client's
 * rate limiter. {@link WorkQueues} handles the simulation events of all queues.
 */
import { assert, fail } from "../../base/assert.ts";
import { dropFirst, everyPair } from "../../base/units/lists.ts";
import { MILLISECOND, type Micros, SECOND } from "../../base/units/time.ts";
import { IdMap } from "../../engine/id-map.ts";
import type { ClusterCore } from "../core.ts";
import type { EventRecorder } from "./event-recorder.ts";

/** The back-off of workqueue.DefaultControllerRateLimiter: 5 ms, doubling up to 1000 s. */
const BACKOFF_BASE_US = 5 * MILLISECOND;
const BACKOFF_MAX_US = 1_000 * SECOND;
/**
 * A simulation event carries the queue's epoch and the key in one number, `epoch × KEYS_END + key`. All keys
 * are below this value.
 */
const KEYS_END = 0x1_0000_0000;

/** The default number of workers (--concurrent-deployment-syncs and similar flags). */
const WORKERS = 5;

/**
 * Processes one key, which is the id of a record in the store, and calls `done` once with whether it
 * succeeded.
 */
export type Sync = (key: number, done: (ok: boolean) => void) => void;

/**
 * Holds the work queues of one controller-manager process and handles their simulation events. An event
 * carries two numbers: the id of the queue, and a `detail` that encodes the queue's epoch and the key.
 */
export class WorkQueues {
  readonly #core: ClusterCore;
  readonly #queues: WorkQueue[] = [];
  /** Those of the queues' controllers. */
  readonly eventRecorders: EventRecorder[] = [];

  constructor(core: ClusterCore) {
    this.#core = core;
  }

  takeOver(warm: WorkQueues): boolean {
    for (const [index, other] of warm.eventRecorders.entries()) this.eventRecorders[index]?.takeOver(other);
    return everyPair(this.#queues, warm.#queues, (own, other) => own.takeOver(other));
  }

  /** Creates a queue, which is initially stopped. */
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
  /** The initial back-off after a failed sync. */
  readonly backoffBaseUs?: Micros;
  /** The number of keys that are processed concurrently. */
  readonly workers?: number;
}

interface KeyState {
  /** The key needs a sync. */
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
  /** For each key that was passed to `addAfter`, the time at which it will be added to the queue. */
  readonly #delayed = new Map<number, Micros>();
  /** Keys that are due and wait for a worker, in FIFO order. */
  readonly #ready: number[] = [];
  /** The number of keys at the front of `#ready` that workers have taken. */
  #taken = 0;
  #taking = false;
  /** The number of busy workers. */
  #busy = 0;
  #running = false;
  /** Incremented when the queue stops. Events from an earlier epoch are ignored. */
  #epoch = 0;

  constructor(core: ClusterCore, id: number, name: string, sync: Sync, options: QueueOptions) {
    this.#core = core;
    this.#id = id;
    this.#purpose = `sync/${name}`;
    this.#sync = sync;
    this.#backoffBaseUs = options.backoffBaseUs ?? BACKOFF_BASE_US;
    this.#workers = options.workers ?? WORKERS;
  }

  /** Copies the syncs that are due later, such as the check of a progress deadline. It refuses those in back-off. */
  takeOver(warm: WorkQueue): boolean {
    for (const [key, atUs] of warm.#delayed) this.addAfter(key, atUs - this.#core.sim.now);
    return [...warm.#delayed.keys()].every((key) => warm.#keys.get(key) === undefined);
  }

  /** Empties the queue and starts accepting keys. */
  start(): void {
    this.stop();
    this.#running = true;
  }

  /** Empties the queue and stops accepting keys. */
  stop(): void {
    this.#running = false;
    this.#epoch++;
    this.#keys = new IdMap();
    this.#delayed.clear();
    this.#ready.length = 0;
    this.#taken = 0;
    this.#busy = 0;
  }

  /** Schedules a sync of the key. Further additions before the sync starts are merged into it. */
  add(key: number): void {
    if (!this.#running) return;
    const state = this.#state(key);
    if (state.dirty) return;
    state.dirty = true;
    if (!state.processing) this.#scheduleSync(key);
  }

  /** Adds the key after a delay. If the key is already delayed, only the earlier time counts. */
  addAfter(key: number, delayUs: Micros): void {
    if (!this.#running) return;
    const { sim } = this.#core;
    const atUs = sim.now + delayUs;
    if ((this.#delayed.get(key) ?? Number.POSITIVE_INFINITY) <= atUs) return;
    this.#delayed.set(key, atUs);
    sim.after(delayUs, sim.kinds["controller-timer"], this.#id, this.#epoch * KEYS_END + key);
  }

  /** Hands a key whose sync is due to the workers. */
  work(detail: number): void {
    if (!this.#isCurrent(detail)) return;
    const key = keyOf(detail);
    this.#ready.push(key);
    this.#takeReady();
  }

  /**
   * Starts syncs while workers are free. It loops instead of recursing, because many syncs finish
   * synchronously.
   */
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

  /** Starts the sync of a key on a free worker. */
  #take(key: number): void {
    const state = this.#state(key);
    assert(state.dirty && !state.processing, "a key is synced only if it is dirty and idle");
    state.dirty = false;
    state.processing = true;
    this.#busy++;
    const epoch = this.#epoch;
    this.#sync(key, (ok) => {
      if (epoch === this.#epoch) this.#done(key, state, ok);
    });
  }

  /** Adds a key whose delay has ended. The event arrives late if the process was paused at that time. */
  timeUp(detail: number): void {
    const key = keyOf(detail);
    const dueUs = this.#delayed.get(key) ?? Number.POSITIVE_INFINITY;
    if (!this.#isCurrent(detail) || dueUs > this.#core.sim.now) return;
    this.#delayed.delete(key);
    this.add(key);
  }

  #done(key: number, state: KeyState, ok: boolean): void {
    assert(state.processing, "a sync calls done only once");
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

/**
 * Extracts the work queue key from the low 32 bits of an event's detail. It uses `| 0` instead of `%`,
 * because V8 would represent the result of `%` as a double, here and in every record that stores the key.
 */
function keyOf(detail: number): number {
  return detail | 0;
}
