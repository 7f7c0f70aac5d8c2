/** The timers of one end. They are stamped, not cancelled: an event that has not its timer's last stamp is let go by. */
import type { Micros } from "../../base/units/time.js";
import type { EndEvents } from "./kernel.js";

/** Timers are named as in `EndTimer`. */
export class EndTimers {
  readonly #events: EndEvents;
  readonly #end: number;
  /** By timer; 0 or undefined: not armed. */
  readonly #stamps: number[] = [];

  /** `end`: its number in events. */
  constructor(events: EndEvents, end: number) {
    this.#events = events;
    this.#end = end;
  }

  /** Fires then, and no more at the time it was armed for before. */
  arm(timer: number, atUs: Micros): void {
    const stamp = this.#events.stamp();
    this.#stamps[timer] = stamp;
    this.#events.scheduleTimer(atUs, this.#end, timer, stamp);
  }

  disarm(timer: number): void {
    this.#stamps[timer] = 0;
  }

  isArmed(timer: number): boolean {
    return (this.#stamps[timer] ?? 0) !== 0;
  }

  /** Whether the event of this timer is still wanted. */
  isWanted(timer: number, stamp: number): boolean {
    return this.#stamps[timer] === stamp;
  }

  /** Whether the event of this timer is still wanted; it is not armed any more then. */
  expire(timer: number, stamp: number): boolean {
    if (!this.isWanted(timer, stamp)) return false;
    this.disarm(timer);
    return true;
  }
}
