/**
 * The timers of one TCP endpoint. Simulation events cannot be cancelled, so a timer gets a new generation
 * number each time it is armed. An event that carries any other number is ignored.
 */
import type { Micros } from "../../base/units/time.ts";
import type { KernelEvents } from "./kernel.ts";

/** In all methods, `timer` is one of the constants in `EndpointTimer`. */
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

  /**
   * Handles a timer event. If the event has the timer's current generation, this disarms the timer and
   * returns true. It returns false for a stale event.
   */
  expire(timer: number, generation: number): boolean {
    if (!this.isCurrent(timer, generation)) return false;
    this.disarm(timer);
    return true;
  }
}
