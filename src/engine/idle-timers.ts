/**
 * Idle fast-forward for periodic timers, such as the renewals of a lease.
 *
 * Most events of a long run belong to timers that examine the same state again and find nothing to do. Only an event
 * of another kind can change that state. So when such a timer is due, its owner examines the state once and returns an
 * {@link IdleTimer}, which computes the following periods until the next event that is not idle. The timer is then
 * scheduled again, so a change of the state never has to wake it.
 *
 * The periods of all idle timers are computed in the order of their events, and ties keep the order of scheduling.
 * Idle timers may therefore share state and random numbers, and each returns to the event list in the position that
 * it would have had without fast-forward.
 */
import type { Micros } from "../base/units/time.ts";

export interface IdleTimer {
  /**
   * Has the effect of the event that is due now, and returns the delay until the next one. It must not schedule an
   * event, or change what the owner of another idle timer has examined. If the event has other work to do, it returns
   * undefined, and the event goes to its handler.
   */
  skip(): Micros | undefined;
  /** Schedules the timer's next event, which is due at `atUs`. */
  resume(atUs: Micros): void;
}

/** Is asked before the handler of an event, and returns undefined unless the event belongs to an idle timer. */
export type IdleHandler = (subject: number, detail: number) => IdleTimer | undefined;

export type IdleHandlers<Name extends string> = Readonly<Partial<Record<Name, IdleHandler>>>;

interface Entry {
  readonly timer: IdleTimer;
  dueUs: Micros;
}

/** The few timers that are being fast-forwarded, ordered by due time and then by the order of scheduling. */
export class IdleTimerQueue {
  readonly #entries: Entry[] = [];

  /** The time at which the first timer is due. The queue must not be empty. */
  get nextUs(): Micros {
    return (this.#entries[0] as Entry).dueUs;
  }

  /** Skips the event of a timer that is due at `now`, before all others, and adds it. Returns like {@link skipFirst}. */
  skipNew(timer: IdleTimer, now: Micros): boolean {
    this.#entries.unshift({ timer, dueUs: now });
    if (this.skipFirst()) return true;
    this.#entries.shift();
    return false;
  }

  /** Skips one event of the first timer. Returns false if that event has work to do. */
  skipFirst(): boolean {
    const entries = this.#entries;
    const first = entries[0] as Entry;
    const delayUs = first.timer.skip();
    if (delayUs === undefined) return false;
    first.dueUs += delayUs;
    let at = 0;
    for (; at + 1 < entries.length && (entries[at + 1] as Entry).dueUs <= first.dueUs; at++)
      entries[at] = entries[at + 1] as Entry;
    entries[at] = first;
    return true;
  }

  /** Returns all timers to the event list. */
  resumeAll(): void {
    for (const { timer, dueUs } of this.#entries) timer.resume(dueUs);
    this.#entries.length = 0;
  }
}
