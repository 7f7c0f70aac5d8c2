/**
 * kube-proxy, by centre: the endpoints that a centre's nodes send requests to. They follow the EndpointSlices as the
 * centre's watchers see them, one sync later; a centre that hears nothing keeps what it believes.
 *
 * A proxy has one runner for all services (pkg/proxy/runner): the first change after a quiet time is written at once;
 * what comes within `minSyncPeriod` of the last sync's end waits for the rest of it, and is written together.
 */
import type { Micros } from "../../base/units/time.js";
import type { ClusterCore } from "../core.js";

interface Belief {
  /** What requests are sent to, ascending pod ids. */
  pods: readonly number[];
  /** What the watch showed last. */
  seen: readonly number[];
}

/** The runner of a centre's proxies. All of them hear the same at the same time, so that one stands for all. */
interface Runner {
  state: "idle" | "waiting" | "syncing";
  /** When the last sync ended. */
  endedUs: Micros;
  /** Services that changed since the last sync began, in the order in which they did. */
  changed: Set<number>;
  /** What the sync under way writes. */
  readonly writing: { readonly service: number; readonly pods: readonly number[] }[];
}

export class Proxies {
  readonly #core: ClusterCore;
  readonly #centres: number;
  readonly #beliefs: Belief[] = [];
  readonly #runners: readonly Runner[];
  readonly #listeners: ((service: number, centre: number) => void)[] = [];

  constructor(core: ClusterCore) {
    this.#core = core;
    this.#centres = core.model.topology.centres.length;
    this.#runners = core.model.topology.centres.map(() => ({
      state: "idle",
      endedUs: Number.NEGATIVE_INFINITY,
      changed: new Set(),
      writing: [],
    }));
    core.api.onDispatch((centre, change) => {
      if (change.type === "endpoints") this.#see(change.service, centre, change.pods);
    });
  }

  /** Before the run: all centres believe what the EndpointSlices say. */
  start(): void {
    for (const { id, endpoints } of this.#core.store.services) {
      for (let centre = 0; centre < this.#centres; centre++) {
        const belief = this.#belief(id, centre);
        belief.pods = endpoints;
        belief.seen = endpoints;
        if (endpoints.length > 0) this.#core.observer.proxies(id, centre, endpoints);
      }
    }
  }

  /** Ids of the pods that users in this centre are sent to. */
  endpoints(service: number, centre: number): readonly number[] {
    return this.#belief(service, centre).pods;
  }

  /** `listener` hears of each change of {@link endpoints}. */
  onChange(listener: (service: number, centre: number) => void): void {
    this.#listeners.push(listener);
  }

  readonly handlers = {
    "proxy-sync": (centre: number) => this.#turn(centre),
  };

  #see(service: number, centre: number, pods: readonly number[]): void {
    const { sim, model } = this.#core;
    const runner = this.#runner(centre);
    this.#belief(service, centre).seen = pods;
    runner.changed.add(service);
    if (runner.state !== "idle") return;
    const restUs = runner.endedUs + model.network.proxyMinSyncPeriodUs - sim.now;
    if (restUs > 0) this.#wait(centre, restUs);
    else this.#begin(centre);
  }

  /** A wait or a sync is over. */
  #turn(centre: number): void {
    const runner = this.#runner(centre);
    if (runner.state === "waiting") {
      this.#begin(centre);
      return;
    }
    runner.endedUs = this.#core.sim.now;
    runner.state = "idle";
    if (runner.changed.size > 0) this.#wait(centre, this.#core.model.network.proxyMinSyncPeriodUs);
    for (const { service, pods } of runner.writing.splice(0)) this.#write(service, centre, pods);
  }

  #wait(centre: number, delayUs: Micros): void {
    const { sim } = this.#core;
    this.#runner(centre).state = "waiting";
    sim.after(delayUs, sim.kinds["proxy-sync"], centre);
  }

  /** Writes what is known now; later changes are the next sync's. */
  #begin(centre: number): void {
    const { sim, noise, model } = this.#core;
    const runner = this.#runner(centre);
    runner.state = "syncing";
    for (const service of runner.changed) {
      runner.writing.push({ service, pods: this.#belief(service, centre).seen });
    }
    runner.changed.clear();
    sim.after(noise.us("proxy-sync", model.network.proxySyncUs), sim.kinds["proxy-sync"], centre);
  }

  #write(service: number, centre: number, pods: readonly number[]): void {
    const belief = this.#belief(service, centre);
    if (belief.pods === pods) return;
    belief.pods = pods;
    this.#core.observer.proxies(service, centre, pods);
    for (const listener of this.#listeners) listener(service, centre);
  }

  #runner(centre: number): Runner {
    return this.#runners[centre] as Runner;
  }

  #belief(service: number, centre: number): Belief {
    const index = service * this.#centres + centre;
    let belief = this.#beliefs[index];
    if (belief === undefined) {
      belief = { pods: [], seen: [] };
      this.#beliefs[index] = belief;
    }
    return belief;
  }
}
