/**
 * Models DNS for headless Services. There is no proxy, so clients connect to the pod addresses that DNS
 * returned, and keep using old addresses until the cached records expire.
 */

import type { Micros } from "../../base/units/time.ts";
import type { ClusterCore } from "../core.ts";
import type { ObservedEndpoints } from "../traffic/endpoints.ts";
import { CACHE_US, type DnsCaches, staleFraction, staleMaxUs } from "./rules/dns-cache.ts";

/**
 * Clients see a change of endpoints gradually, as their cached DNS records expire. The simulation
 * approximates this in this many steps.
 */
const STEPS = 20;
/** A Service and a centre are packed into one key: service × this value + centre. */
const CENTRES_END = 1000;

interface Version {
  readonly pods: readonly number[];
  readonly sinceUs: Micros;
}

export class HeadlessNames {
  readonly #core: ClusterCore;
  readonly #caches: DnsCaches;
  /**
   * The successive endpoint lists of each headless Service in each centre, oldest first. An old list is
   * dropped once no client has it in its DNS cache.
   */
  readonly #versions = new Map<number, Version[]>();
  readonly #listeners: ((service: number, centre: number) => void)[] = [];

  constructor(core: ClusterCore, proxies: ObservedEndpoints) {
    this.#core = core;
    this.#caches = core.model.discovery?.dns ?? { nodeLocal: false, cacheUs: CACHE_US };
    // CoreDNS watches EndpointSlices just as kube-proxy does, so the endpoints that kube-proxy has observed
    // are used for DNS too.
    proxies.onChange((service, centre) => {
      if (core.store.service(service).headless)
        this.#changed(service, centre, proxies.endpoints(service, centre));
    });
  }

  /**
   * Records the initial endpoints. Must be called before the run starts, after kube-proxy's view (`proxies`)
   * has been initialised.
   */
  start(proxies: ObservedEndpoints): void {
    const { store, model } = this.#core;
    for (const { id, headless } of store.services) {
      if (!headless) continue;
      for (const centre of model.topology.centres) {
        this.#versions.set(id * CENTRES_END + centre.id, [
          { pods: proxies.endpoints(id, centre.id), sinceUs: 0 },
        ]);
      }
    }
  }

  /**
   * `listener` is called with a Service and a centre each time more of the centre's clients have resolved the
   * Service's latest pod addresses.
   */
  onChange(listener: (service: number, centre: number) => void): void {
    this.#listeners.push(listener);
  }

  readonly handlers = {
    "headless-step": (key: number) => {
      this.#advance(key);
      const centre = key % CENTRES_END;
      for (const listener of this.#listeners) listener((key - centre) / CENTRES_END, centre);
    },
  };

  /** True while some clients still have stale addresses. */
  get isChanging(): boolean {
    for (const { length } of this.#versions.values()) if (length > 1) return true;
    return false;
  }

  /**
   * Returns each cached endpoint list with the fraction of the centre's clients that use it, or undefined if
   * all clients are up to date.
   */
  cachedEndpoints(
    service: number,
    centre: number,
  ): readonly { readonly pods: readonly number[]; readonly fraction: number }[] | undefined {
    const versions = this.#versions.get(service * CENTRES_END + centre);
    if (versions === undefined || versions.length < 2) return undefined;
    const { now } = this.#core.sim;
    return versions.map(({ pods, sinceUs }, index) => {
      const next = versions[index + 1];
      const older = index === 0 ? 0 : staleFraction(this.#caches, now - sinceUs);
      const all = next === undefined ? 1 : staleFraction(this.#caches, now - next.sinceUs);
      return { pods, fraction: all - older };
    });
  }

  #changed(service: number, centre: number, pods: readonly number[]): void {
    const { sim } = this.#core;
    const key = service * CENTRES_END + centre;
    const versions = this.#versions.get(key) ?? [{ pods: [], sinceUs: 0 }];
    const isStepScheduled = versions.length > 1;
    versions.push({ pods, sinceUs: sim.now });
    this.#versions.set(key, versions);
    if (!isStepScheduled) this.#advance(key);
  }

  /**
   * Drops the endpoint lists that have expired from all DNS caches, and schedules another step if some
   * clients still use an old list.
   */
  #advance(key: number): void {
    const { sim } = this.#core;
    const maxAgeUs = staleMaxUs(this.#caches);
    const versions = this.#versions.get(key) ?? [];
    while ((versions[1]?.sinceUs ?? Infinity) + maxAgeUs <= sim.now) versions.shift();
    if (versions.length > 1)
      sim.after(Math.max(1, Math.ceil(maxAgeUs / STEPS)), sim.kinds["headless-step"], key);
  }
}
