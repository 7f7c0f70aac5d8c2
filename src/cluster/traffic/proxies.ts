/**
 * Models kube-proxy per centre: the endpoints to which a centre's nodes send requests. They follow the
 * EndpointSlices that the centre's watches deliver, one sync later. A centre that receives no updates keeps
 * its stale endpoints.
 *
 * kube-proxy has one sync runner for all Services (pkg/proxy/runner). The first change after an idle period
 * is synced immediately. Changes within `minSyncPeriod` of the last sync's end wait for the rest of that
 * period and are synced together.
 */
import type { Micros } from "../../base/units/time.ts";
import type { ClusterCore } from "../core.ts";
import type { EndpointDetails, ServiceEndpoints } from "./rules/endpoint-choice.ts";

const NO_ENDPOINTS: ServiceEndpoints = { pods: [], details: undefined };

interface EndpointView {
  /** The endpoints in kube-proxy's current rules. */
  current: ServiceEndpoints;
  /** The latest EndpointSlice update that kube-proxy has received. */
  seen: ServiceEndpoints;
}

/**
 * The sync runner of a centre. All proxies in a centre receive the same events at the same time, so one
 * runner represents them all.
 */
interface Runner {
  state: "idle" | "waiting" | "syncing";
  /** When the last sync ended. */
  endedUs: Micros;
  /** The Services that have changed since the last sync began, in order of their first change. */
  changed: Set<number>;
  /** The endpoints that the current sync is writing. */
  readonly writing: { readonly service: number; readonly endpoints: ServiceEndpoints }[];
}

export class Proxies {
  readonly #core: ClusterCore;
  readonly #centres: number;
  readonly #views: EndpointView[] = [];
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
      if (change.type === "endpoints" && centre < core.model.topology.centres.length)
        this.#onEndpoints(change.service, centre, { pods: change.pods, details: change.details });
    });
  }

  /** Loads the initial EndpointSlices in every centre. Called before the run starts. */
  start(): void {
    for (const { id, endpoints, details } of this.#core.store.services) {
      for (let centre = 0; centre < this.#centres; centre++) {
        const view = this.#view(id, centre);
        view.current = { pods: endpoints, details };
        view.seen = view.current;
        if (endpoints.length > 0) this.#core.observer.proxies(id, centre, endpoints);
      }
    }
  }

  /** Returns the ids of the pods to which this centre's nodes send requests. */
  endpoints(service: number, centre: number): readonly number[] {
    return this.#view(service, centre).current.pods;
  }

  details(service: number, centre: number): EndpointDetails | undefined {
    return this.#view(service, centre).current.details;
  }

  /** `listener` is called whenever the result of {@link endpoints} or {@link details} changes. */
  onChange(listener: (service: number, centre: number) => void): void {
    this.#listeners.push(listener);
  }

  readonly handlers = {
    "proxy-sync": (centre: number) => this.#onTimer(centre),
  };

  #onEndpoints(service: number, centre: number, endpoints: ServiceEndpoints): void {
    const { sim, model } = this.#core;
    const runner = this.#runner(centre);
    this.#view(service, centre).seen = endpoints;
    runner.changed.add(service);
    if (runner.state !== "idle") return;
    const remainingUs = runner.endedUs + model.network.proxyMinSyncPeriodUs - sim.now;
    if (remainingUs > 0) this.#wait(centre, remainingUs);
    else this.#beginSync(centre);
  }

  /** Handles the end of a sync, or of the wait for `minSyncPeriod` before the next one. */
  #onTimer(centre: number): void {
    const runner = this.#runner(centre);
    if (runner.state === "waiting") {
      this.#beginSync(centre);
      return;
    }
    runner.endedUs = this.#core.sim.now;
    runner.state = "idle";
    if (runner.changed.size > 0) this.#wait(centre, this.#core.model.network.proxyMinSyncPeriodUs);
    for (const { service, endpoints } of runner.writing.splice(0)) this.#write(service, centre, endpoints);
  }

  #wait(centre: number, delayUs: Micros): void {
    const { sim } = this.#core;
    this.#runner(centre).state = "waiting";
    sim.after(delayUs, sim.kinds["proxy-sync"], centre);
  }

  /** Starts a sync with the endpoints known now. Later changes are left to the next sync. */
  #beginSync(centre: number): void {
    const { sim, noise, model } = this.#core;
    const runner = this.#runner(centre);
    runner.state = "syncing";
    for (const service of runner.changed) {
      runner.writing.push({ service, endpoints: this.#view(service, centre).seen });
    }
    runner.changed.clear();
    sim.after(noise.us("proxy-sync", model.network.proxySyncUs), sim.kinds["proxy-sync"], centre);
  }

  #write(service: number, centre: number, endpoints: ServiceEndpoints): void {
    const view = this.#view(service, centre);
    if (view.current.pods === endpoints.pods) return;
    view.current = endpoints;
    this.#core.observer.proxies(service, centre, endpoints.pods);
    for (const listener of this.#listeners) listener(service, centre);
  }

  #runner(centre: number): Runner {
    return this.#runners[centre] as Runner;
  }

  #view(service: number, centre: number): EndpointView {
    const index = service * this.#centres + centre;
    let view = this.#views[index];
    if (view === undefined) {
      view = { current: NO_ENDPOINTS, seen: NO_ENDPOINTS };
      this.#views[index] = view;
    }
    return view;
  }
}
