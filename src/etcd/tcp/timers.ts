/**
 * The timers of one endpoint. Events cannot be cancelled, so an event is ignored unless it carries its
 * timer's current generation.
 */
import type { Micros } from "../../base/units/time.js";
import type { KernelEvents } from "./kernel.js";

/** A `timer` argument is a value of `EndpointTimer`. */
export class EndpointTimers {
  readonly #events: KernelEvents;
  readonly #endpoint: number;
  /** The current generation of each timer. It is 0 or undefined if the timer is not armed. */
  readonly #generations: number[] = [];

  /** `endpoint` is the id that identifies the endpoint in events. */
  constructor(events: KernelEvents, endpoint: number) {
    this.#events = events;
    this.#endpoint = endpoint;
  }

  /** Arms the timer for `atUs`, replacing any earlier deadline. */
  arm(timer: number, atUs: Micros): void {
    const generation = this.#events.generation();
    this.#generations[timer] = generation;
    this.#events.scheduleTimer(atUs, this.#endpoint, timer, generation);
  }

  disarm(timer: number): void {
    this.#generations[timer] = 0;
  }

  isArmed(timer: number): boolean {
    return (this.#generations[timer] ?? 0) !== 0;
  }

  /** Whether an event with this generation belongs to the armed timer. */
  isCurrent(timer: number, generation: number): boolean {
    return this.#generations[timer] === generation;
  }

  /** Disarms the timer and returns true if the event belongs to it. Returns false for a stale event. */
  expire(timer: number, generation: number): boolean {
    if (!this.isCurrent(timer, generation)) return false;
    this.disarm(timer);
    return true;
  }
}
