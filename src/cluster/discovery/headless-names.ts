/**
 * Headless Services: no proxy stands before their pods. Clients have the pods' addresses from DNS, and ask those of before for as long as some
 * cache has them.
 */

import type { Micros } from "../../base/units/time.js";
import type { ClusterCore } from "../core.js";
import type { BelievedEndpoints } from "../traffic/endpoints.js";
import { CACHE_US, staleShare } from "./rules/answers.js";

/** Steps in which clients learn of a change. */
const STEPS = 20;
/** Services and centres are one number: service × this + centre. */
const CENTRES_END = 1000;

interface Version {
  readonly pods: readonly number[];
  readonly sinceUs: Micros;
}

export class HeadlessNames {
  readonly #core: ClusterCore;
  readonly #nodeLocal: boolean;
  readonly #cacheUs: Micros;
  /** By service and centre, oldest first; those that no client has any more are dropped. */
  readonly #versions = new Map<number, Version[]>();
  readonly #listeners: ((service: number, centre: number) => void)[] = [];

  constructor(core: ClusterCore, proxies: BelievedEndpoints) {
    this.#core = core;
    const { nodeLocal = false, cacheUs = CACHE_US } = core.model.discovery?.dns ?? {};
    this.#nodeLocal = nodeLocal;
    this.#cacheUs = cacheUs;
    // CoreDNS watches the EndpointSlices as a proxy does.
    proxies.onChange((service, centre) => {
      if (core.store.service(service).headless)
        this.#changed(service, centre, proxies.endpoints(service, centre));
    });
  }

  /** Before the run, once the proxies have taken over what is there. */
  start(proxies: BelievedEndpoints): void {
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

  /** `listener` hears when more clients of a centre have the newest addresses. */
  onChange(listener: (service: number, centre: number) => void): void {
    this.#listeners.push(listener);
  }

  readonly handlers = {
    "headless-step": (key: number) => {
      this.#next(key);
      const centre = key % CENTRES_END;
      for (const listener of this.#listeners) listener((key - centre) / CENTRES_END, centre);
    },
  };

  /** Some clients have older addresses than others, and each moment fewer. */
  get isMoving(): boolean {
    for (const { length } of this.#versions.values()) if (length > 1) return true;
    return false;
  }

  /** What the clients of a centre ask, with their shares; undefined: all have what the proxies have. */
  held(
    service: number,
    centre: number,
  ): readonly { readonly pods: readonly number[]; readonly share: number }[] | undefined {
    const versions = this.#versions.get(service * CENTRES_END + centre);
    if (versions === undefined || versions.length < 2) return undefined;
    const { now } = this.#core.sim;
    return versions.map(({ pods, sinceUs }, nth) => {
      const next = versions[nth + 1];
      const older = nth === 0 ? 0 : staleShare(this.#nodeLocal, this.#cacheUs, now - sinceUs);
      const all = next === undefined ? 1 : staleShare(this.#nodeLocal, this.#cacheUs, now - next.sinceUs);
      return { pods, share: all - older };
    });
  }

  #changed(service: number, centre: number, pods: readonly number[]): void {
    const { sim } = this.#core;
    const key = service * CENTRES_END + centre;
    const versions = this.#versions.get(key) ?? [{ pods: [], sinceUs: 0 }];
    const isWaiting = versions.length > 1;
    versions.push({ pods, sinceUs: sim.now });
    this.#versions.set(key, versions);
    if (!isWaiting) this.#next(key);
  }

  /** Drops what nobody has, and comes back while some are behind. */
  #next(key: number): void {
    const { sim } = this.#core;
    const lastsUs = (this.#nodeLocal ? 2 : 1) * this.#cacheUs;
    const versions = this.#versions.get(key) ?? [];
    while ((versions[1]?.sinceUs ?? Infinity) + lastsUs <= sim.now) versions.shift();
    if (versions.length > 1)
      sim.after(Math.max(1, Math.ceil(lastsUs / STEPS)), sim.kinds["headless-step"], key);
  }
}
