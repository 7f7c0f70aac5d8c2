/** What the results hear of an API server that refuses requests: how many, from the first one until it has had room for a while. */
import { type Micros, SECOND } from "../../base/units/time.js";
import type { ClusterCore } from "../core.js";
import type { ListQueue } from "./in-flight.js";

/** Whether the server has room again is looked at so often. */
const LOOK_US = 2 * SECOND;

interface RefusingServer {
  readonly id: number;
  readonly name: string;
  readonly lists: ListQueue;
}

export class Refusals {
  readonly #core: ClusterCore;
  readonly #server: RefusingServer;
  /** Since it last had room for all. */
  #requests = 0;
  #lastUs: Micros = 0;

  constructor(core: ClusterCore, server: RefusingServer) {
    this.#core = core;
    this.#server = server;
  }

  /** So many more were refused now. */
  add(requests: number): void {
    const { sim, observer } = this.#core;
    const { id, name } = this.#server;
    if (this.#requests === 0) sim.after(LOOK_US, sim.kinds["api-room"], id);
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

  /** Handler of `api-room`. */
  lookForRoom(): void {
    const { sim, observer } = this.#core;
    const { id, lists } = this.#server;
    if (lists.isFull(sim.now) || sim.now - this.#lastUs < LOOK_US) {
      sim.after(LOOK_US, sim.kinds["api-room"], id);
      return;
    }
    this.#requests = 0;
    observer.condition(`in-flight/${id}`, undefined);
  }
}
