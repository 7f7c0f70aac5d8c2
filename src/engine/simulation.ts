/**
 * The simulation clock and event loop. An event is four numbers (time, kind, subject, detail), and each kind
 * has one handler.
 */
import { AssertionError, assert, present } from "../base/assert.ts";
import { formatDuration, type Micros } from "../base/units/time.ts";
import { EventList, type PoppedEvent } from "./event-list.ts";
import { type IdleHandler, type IdleHandlers, IdleTimerQueue } from "./idle-timers.ts";

export type Handler = (subject: number, detail: number) => void;

/** One handler for each event kind. A missing handler is a compile error. */
export type Handlers<Name extends string> = Readonly<Record<Name, Handler>>;

/** Maps the name of each event kind to its number. */
export type EventKinds<Name extends string> = Readonly<Record<Name, number>>;

/** Numbers a model's event kinds in the order given. */
export function eventKinds<const Name extends string>(names: readonly Name[], first = 0): EventKinds<Name> {
  return Object.fromEntries(names.map((name, index) => [name, first + index])) as Record<Name, number>;
}

/** Thrown when too many events occur at one instant without the clock advancing. */
export class LivelockError extends Error {
  override readonly name = "LivelockError";
}

/** Thrown when a run exceeds its event limit. */
export class StepLimitError extends Error {
  override readonly name = "StepLimitError";
}

/** A simulation with its own event list that shares the clock of its parent. */
export interface NestedSimulation {
  /** Time of the next event, or Infinity if none is scheduled. */
  readonly nextUs: Micros;
  /**
   * Handles the nested simulation's events at `nextUs`, before any of the parent's events at that time.
   * Afterwards `nextUs` must have increased.
   */
  advance(): void;
}

/** A part of a model that has its own handler for each kind of event, and shares the event list with the others. */
export type SimulationPart<Name extends string> = Pick<
  Simulation<Name>,
  "now" | "kinds" | "schedule" | "after" | "idleUntil" | "isDueNowBesides" | "handle" | "fastForward"
>;

export interface SimulationLimits {
  /** Maximum number of events in one run, including those that idle fast-forward skips. The default is 2^40. */
  readonly stepsMax?: number;
  /**
   * Maximum number of events at one instant; one more throws a {@link LivelockError}. The default is
   * 1,000,000.
   */
  readonly stepsPerInstantMax?: number;
}

/** Progress is reported after every 8,192 events. */
const PROGRESS_STEPS_MASK = 2 ** 13 - 1;

export class Simulation<Name extends string> {
  /** The name of each kind of event. They are repeated for each part. */
  readonly #names: Name[];
  readonly #kindsPerPart: number;
  readonly #list = new EventList();
  readonly #popped: PoppedEvent = { time: 0, kind: 0, subject: 0, detail: 0 };
  readonly #stepsMax: number;
  readonly #stepsPerInstantMax: number;
  readonly #handlers: (Handler | undefined)[];
  #unhandledParts = 1;
  readonly #idleHandlers: (IdleHandler | undefined)[];
  readonly #idleTimers = new IdleTimerQueue();
  #afterEvent: ((kind: Name, subject: number, detail: number) => void) | undefined;
  #onProgress: ((fraction: number) => void) | undefined;
  #nested: NestedSimulation | undefined;
  #now: Micros = 0;
  #until: Micros = 0;
  #steps = 0;
  #handledAndSkipped = 0;
  #stepsAtInstant = 0;
  #stopped = false;

  readonly kinds: EventKinds<Name>;

  constructor(names: readonly Name[], limits: SimulationLimits = {}) {
    this.#names = [...names];
    this.#kindsPerPart = names.length;
    this.#handlers = names.map(() => undefined);
    this.kinds = eventKinds(names);
    this.#idleHandlers = names.map(() => undefined);
    this.#stepsMax = limits.stepsMax ?? 2 ** 40;
    this.#stepsPerInstantMax = limits.stepsPerInstantMax ?? 1_000_000;
  }

  /** The current simulated time in whole µs. */
  get now(): Micros {
    return this.#now;
  }

  /** The end time of the current or most recent call of `run`. */
  get until(): Micros {
    return this.#until;
  }

  /** Number of events handled so far, without those that idle fast-forward skipped. */
  get steps(): number {
    return this.#steps;
  }

  /** Number of scheduled events. */
  get waiting(): number {
    return this.#list.size;
  }

  /** Time of the next event, or Infinity if none is scheduled. */
  get nextTime(): Micros {
    return this.#list.nextTime;
  }

  /**
   * Returns the time of the earliest event that is not `ignored`, or Infinity if there is none. This is cheap
   * when few events are ignored.
   */
  nextTimeExcept(ignored: (kind: number, subject: number, detail: number) => boolean): Micros {
    return this.#list.nextTimeExcept(ignored);
  }

  /** Returns the time of the earliest event of any other kind, in any part, or Infinity. */
  nextTimeBesides(names: ReadonlySet<Name>): Micros {
    return this.nextTimeExcept((kind) => names.has(this.#names[kind] as Name));
  }

  /** Removes all scheduled events, and returns them in order. The run cannot continue afterwards. */
  drain(): { readonly name: Name; readonly atUs: Micros }[] {
    return Array.from({ length: this.#list.size }, () => {
      this.#list.pop(this.#popped);
      return { name: this.#names[this.#popped.kind] as Name, atUs: this.#popped.time };
    });
  }

  /** Whether an event of another kind, in any part, is still due at the current time. */
  isDueNowBesides(name: Name): boolean {
    return (
      this.nextTime === this.#now && this.nextTimeExcept((kind) => this.#names[kind] === name) === this.#now
    );
  }

  /**
   * Returns the time of the earliest event that is not `ignored`, or the end of the run if that is earlier.
   * The event being handled is no longer in the list.
   *
   * This is cheap when few events are ignored.
   */
  idleUntil(ignored: (kind: number, subject: number, detail: number) => boolean): Micros {
    return Math.min(this.#until, this.#list.nextTimeExcept(ignored));
  }

  /** Registers the handlers. Call it once, before the first `run`. */
  handle(handlers: Handlers<Name>): void {
    this.#handleFrom(0, handlers);
  }

  /** Turns on idle fast-forward (idle-timers.ts) for these kinds of event, and turns it off for all others. */
  fastForward(handlers: IdleHandlers<Name>): void {
    this.#fastForwardFrom(0, handlers);
  }

  /** Adds a further copy of every kind of event. Call it before the first `run`. */
  addPart(): SimulationPart<Name> {
    const first = this.#names.length;
    const names = this.#namesOfPart;
    this.#names.push(...names);
    this.#handlers.push(...names.map(() => undefined));
    this.#idleHandlers.push(...names.map(() => undefined));
    this.#unhandledParts++;
    const whole = this;
    return {
      get now() {
        return whole.#now;
      },
      kinds: eventKinds(names, first),
      schedule: (at, kind, subject, detail) => this.schedule(at, kind, subject, detail),
      after: (delay, kind, subject, detail) => this.after(delay, kind, subject, detail),
      idleUntil: (ignored) => this.idleUntil(ignored),
      isDueNowBesides: (name) => this.isDueNowBesides(name),
      handle: (handlers) => this.#handleFrom(first, handlers),
      fastForward: (handlers) => this.#fastForwardFrom(first, handlers),
    };
  }

  get #namesOfPart(): Name[] {
    return this.#names.slice(0, this.#kindsPerPart);
  }

  #handleFrom(first: number, handlers: Handlers<Name>): void {
    assert(this.#handlers[first] === undefined, "handlers registered twice");
    for (const [index, name] of this.#namesOfPart.entries())
      this.#handlers[first + index] = present(handlers[name], `no handler for events of kind "${name}"`);
    this.#unhandledParts--;
  }

  #fastForwardFrom(first: number, handlers: IdleHandlers<Name>): void {
    for (const [index, name] of this.#namesOfPart.entries())
      this.#idleHandlers[first + index] = handlers[name];
  }

  /**
   * Attaches the nested simulation. At most one is allowed, and it must be attached before the first `run`.
   */
  attachNested(nested: NestedSimulation): void {
    assert(this.#nested === undefined, "a nested simulation is already attached");
    this.#nested = nested;
  }

  /** Registers a callback that runs after every handled event, for invariant checks and event logs. */
  observe(afterEvent: (kind: Name, subject: number, detail: number) => void): void {
    this.#afterEvent = afterEvent;
  }

  /** Registers a callback that regularly receives the fraction of the simulated time that has passed. */
  reportProgress(onProgress: ((fraction: number) => void) | undefined): void {
    this.#onProgress = onProgress;
  }

  /** Schedules an event. `at` must be whole µs and must not be in the past. */
  schedule(at: Micros, kind: number, subject: number, detail = 0): void {
    // Build the message only on failure, because this is the hottest line of the loop.
    if (!(at >= this.#now && Number.isSafeInteger(at) && kind < this.#names.length))
      this.#rejectEvent(at, kind);
    this.#list.push(at, kind, subject, detail);
  }

  /** Schedules an event `delay` whole µs from now. */
  after(delay: Micros, kind: number, subject: number, detail = 0): void {
    this.schedule(this.#now + delay, kind, subject, detail);
  }

  /** Ends the run after the current event. */
  stop(): void {
    this.#stopped = true;
  }

  /**
   * Handles every event up to and including `until`, then sets the clock to `until` unless the run was
   * stopped. Throws {@link StepLimitError} or {@link LivelockError} if a limit is exceeded.
   */
  run(until: Micros): void {
    const handlers = this.#handlers;
    assert(this.#unhandledParts === 0, "run was called before the handlers were registered");
    // Build the message only on failure, because a nested simulation calls `run` once per event.
    if (!(until >= this.#now && Number.isSafeInteger(until)))
      throw new AssertionError(`cannot run until ${until}: the time is not whole µs or is in the past`);
    this.#stopped = false;
    this.#until = until;
    const event = this.#popped;
    const nested = this.#nested;
    while (!this.#stopped) {
      const { nextTime } = this.#list;
      if (nested !== undefined && nested.nextUs <= nextTime && nested.nextUs <= until) {
        this.#setClock(nested.nextUs);
        nested.advance();
        continue;
      }
      if (nextTime > until) break;
      this.#list.pop(event);
      this.#setClock(event.time);
      if (this.#idleHandlers[event.kind] !== undefined && this.#skipIdleEvents(event)) continue;
      this.#countStep(event.kind);
      const { kind, subject, detail } = event;
      (handlers[kind] as Handler)(subject, detail);
      if (this.#afterEvent !== undefined) this.#afterEvent(this.#names[kind] as Name, subject, detail);
    }
    if (!this.#stopped) this.#setClock(until);
  }

  #setClock(now: Micros): void {
    if (now > this.#now) this.#stepsAtInstant = 0;
    this.#now = now;
  }

  /**
   * Skips `event` and the events after it for as long as they belong to idle timers. Returns false if `event` then
   * holds an event that has left the list and has to be handled.
   */
  #skipIdleEvents(event: PoppedEvent): boolean {
    const list = this.#list;
    const timers = this.#idleTimers;
    const endUs = Math.min(this.#until + 1, this.#nested?.nextUs ?? Number.POSITIVE_INFINITY);
    for (;;) {
      const timer = this.#idleHandlers[event.kind]?.(event.subject, event.detail);
      const isSkipped = timer !== undefined && timers.skipNew(timer, event.time);
      if (isSkipped) this.#countEvent();
      // The events in the list were scheduled before those of the idle timers, so they go first at equal times.
      if (!isSkipped || !this.#skipTimersBefore(Math.min(endUs, list.nextTime)) || list.nextTime >= endUs) {
        timers.resumeAll();
        return isSkipped;
      }
      list.pop(event);
      this.#setClock(event.time);
    }
  }

  /** Returns false if an idle timer finds work to do before `endUs`. */
  #skipTimersBefore(endUs: Micros): boolean {
    const timers = this.#idleTimers;
    while (timers.nextUs < endUs) {
      this.#setClock(timers.nextUs);
      if (!timers.skipFirst()) return false;
      this.#countEvent();
    }
    return true;
  }

  #rejectEvent(at: Micros, kind: number): never {
    const name = this.#names[kind];
    assert(name !== undefined, `event of unknown kind ${kind}`);
    assert(Number.isSafeInteger(at), `event ${name} scheduled at ${at}, which is not whole µs`);
    throw new AssertionError(
      `event ${name} scheduled at ${at} µs, which is in the past (the clock is at ${this.#now} µs)`,
    );
  }

  #countEvent(): void {
    if (++this.#handledAndSkipped > this.#stepsMax) {
      throw new StepLimitError(
        `more than ${this.#stepsMax} events by ${formatDuration(this.#now)} of simulated time; raise the step limit or shorten the horizon`,
      );
    }
    if ((this.#handledAndSkipped & PROGRESS_STEPS_MASK) === 0) this.#onProgress?.(this.#now / this.#until);
  }

  #countStep(kind: number): void {
    this.#steps++;
    this.#countEvent();
    if (++this.#stepsAtInstant > this.#stepsPerInstantMax) {
      throw new LivelockError(
        `more than ${this.#stepsPerInstantMax} events at ${formatDuration(this.#now)} without the clock moving, the last of kind "${this.#names[kind]}"; the model is in an infinite loop`,
      );
    }
  }
}
