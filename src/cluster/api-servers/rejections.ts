/**
 * Reports an API server's HTTP 429 responses in the results, as a `tooManyRequests` condition with the number
 * of rejected requests. The condition begins with the first rejection, and ends once the server has rejected
 * nothing for at least 2 s.
 */
import { type Micros, SECOND } from "../../base/units/time.ts";
import type { ClusterCore } from "../core.ts";
import type { ListQueue } from "./in-flight.ts";

/** The interval at which to check whether the overload has ended. */
const CHECK_PERIOD_US = 2 * SECOND;

interface OverloadedServer {
  readonly id: number;
  readonly name: string;
  readonly lists: ListQueue;
}

export class Rejections {
  readonly #core: ClusterCore;
  readonly #server: OverloadedServer;
  /** The number of requests rejected during the current overload. */
  #requests = 0;
  #lastUs: Micros = 0;

  constructor(core: ClusterCore, server: OverloadedServer) {
    this.#core = core;
    this.#server = server;
  }

  /** Records rejected requests. */
  add(requests: number): void {
    const { sim, observer } = this.#core;
    const { id, name } = this.#server;
    if (this.#requests === 0) sim.after(CHECK_PERIOD_US, sim.kinds["api-overload-check"], id);
    this.#requests += requests;
    this.#lastUs = sim.now;
    observer.condition(`in-flight/${id}`, {
      of: name,
      condition: "tooManyRequests",
      cause: null,
      detail: "",
      amount: this.#requests,
      unit: "requests",
    });
  }

  /**
   * Clears the `tooManyRequests` condition if the overload has ended, and otherwise schedules another check.
   * Handles the `api-overload-check` event.
   */
  checkOverload(): void {
    const { sim, observer } = this.#core;
    const { id, lists } = this.#server;
    if (lists.isFull(sim.now) || sim.now - this.#lastUs < CHECK_PERIOD_US) {
      sim.after(CHECK_PERIOD_US, sim.kinds["api-overload-check"], id);
      return;
    }
    this.#requests = 0;
    observer.condition(`in-flight/${id}`, undefined);
  }
}
