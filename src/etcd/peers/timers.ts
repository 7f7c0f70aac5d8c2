/** Handles the "peer-timer" events, which run the delayed actions of the members' transports. */

import type { Micros } from "../../base/units/time.ts";
import { SlotTable } from "../../engine/slots.ts";
import type { EtcdClock, EtcdHandlers } from "../events.ts";

/**
 * One instance serves the whole group. Register its `handlers` with the simulation behind `clock`. Timers
 * cannot be cancelled, so each action must check that it is still needed.
 */
export class PeerTimers {
  readonly handlers: EtcdHandlers<"peer-timer">;
  readonly #clock: EtcdClock;
  readonly #actions = new SlotTable<() => void>();

  constructor(clock: EtcdClock) {
    this.#clock = clock;
    this.handlers = { "peer-timer": (_member, slot) => this.#actions.take(slot)() };
  }

  get nowUs(): Micros {
    return this.#clock.now;
  }

  after(delayUs: Micros, member: number, action: () => void): void {
    this.#clock.after(delayUs, this.#clock.kinds["peer-timer"], member, this.#actions.put(action));
  }
}
