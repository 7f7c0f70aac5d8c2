/** Keeps the stores whose members are centres up to date, and notifies the pods of their workloads of each change. */
import { present } from "../../base/assert.ts";
import type { CauseName } from "../../base/metrics/conditions.ts";
import type { Micros } from "../../base/units/time.ts";
import type { ClusterCore } from "../core.ts";
import { centreStoresOf } from "../model/data.ts";
import type { PodRecord } from "../store/records.ts";
import { type Access, CentreStore, type StorePods } from "./centre-store.ts";
import type { LinkShares } from "./link-shares.ts";

interface Entry {
  readonly store: CentreStore;
  readonly used: Set<PodRecord>;
  /** The access of each pod and the outage, as they were last announced. */
  readonly announced: WeakMap<PodRecord, string>;
  outage: CauseName | undefined;
  wakesUs: Micros;
}

interface Pods extends Pick<StorePods, "servingSinceUs"> {
  changed(pod: PodRecord): void;
}

export class CentreStores {
  readonly #core: ClusterCore;
  readonly #pods: Pods;
  readonly #entries: Entry[] = [];
  readonly #byWorkload = new Map<string, Entry>();
  /** The Services that users or pods call, as `namespace/name`. */
  readonly #requested: ReadonlySet<string>;

  constructor(core: ClusterCore, pods: Pods, shares: LinkShares) {
    const { traffic, discovery, applications = [] } = core.model;
    this.#core = core;
    this.#pods = pods;
    this.#requested = new Set(
      [...traffic, ...(discovery?.calls ?? [])].map((one) => `${one.namespace}/${one.service}`),
    );
    for (const model of centreStoresOf(core.model)) {
      const workloads = applications
        .map(({ members }) => members.map(({ workload }) => workload))
        .find((own) => own.includes(model.name));
      const used = new Set<PodRecord>();
      const store = new CentreStore(
        core,
        model,
        { ...pods, used, haveRule: workloads !== undefined },
        shares,
      );
      const entry: Entry = { store, used, announced: new WeakMap(), outage: undefined, wakesUs: Infinity };
      this.#entries.push(entry);
      for (const workload of workloads ?? [model.name]) this.#byWorkload.set(workload, entry);
    }
  }

  get all(): CentreStore[] {
    return this.#entries.map(({ store }) => store);
  }

  /** Returns undefined for a pod that belongs to no such store. */
  accessOf(pod: PodRecord): (Access & { readonly of: string }) | undefined {
    const store = this.#byWorkload.get(pod.workload)?.store;
    return store && { ...store.accessOf(pod), of: store.model.name };
  }

  /** Must be called for each pod at the start, and when one starts or stops serving. */
  podChanged(pod: PodRecord): void {
    const entry = this.#byWorkload.get(pod.workload);
    if (entry === undefined) return;
    const services = pod.services.map((id) => this.#core.store.service(id));
    const isRouted = this.#core.model.mesh !== undefined && services.length > 0;
    if (!isRouted && !services.some(({ namespace, name }) => this.#requested.has(`${namespace}/${name}`)))
      return;
    for (const one of entry.used)
      if (one.removed && this.#pods.servingSinceUs(one) === undefined) entry.used.delete(one);
    entry.used.add(pod);
    entry.announced.delete(pod);
    this.#wake(entry, this.#core.sim.now);
  }

  networkChanged(): void {
    for (const entry of this.#entries) {
      this.#update(entry, false);
      if (entry.used.size > 0) this.#wake(entry, this.#core.sim.now);
    }
  }

  /** Handles a `centre-store` event. */
  wakeUp(index: number): void {
    const entry = present(this.#entries[index], "the event names a store");
    if (entry.wakesUs !== this.#core.sim.now) return;
    entry.wakesUs = Infinity;
    this.#update(entry, true);
  }

  #update(entry: Entry, isSettled: boolean): void {
    const { store, used, announced } = entry;
    store.update(isSettled);
    this.#wake(entry, store.nextUs);
    if (isSettled && used.size > 0) this.#report(entry);
    for (const pod of used) {
      const access = JSON.stringify(store.accessOf(pod));
      if (announced.get(pod) === access) continue;
      announced.set(pod, access);
      this.#pods.changed(pod);
    }
  }

  #report(entry: Entry): void {
    const { observer } = this.#core;
    const { outage: cause, model } = entry.store;
    if (cause === entry.outage) return;
    entry.outage = cause;
    const key = `copies/${model.name}`;
    observer.condition(key, undefined);
    if (cause === undefined)
      observer.failedOver([...new Set([...entry.used].flatMap((pod) => pod.services))]);
    else
      observer.condition(key, {
        of: model.name,
        condition: "noPrimary",
        cause,
        amount: 1,
        unit: "times",
        detail: "",
      });
  }

  #wake(entry: Entry, atUs: Micros): void {
    if (atUs >= entry.wakesUs) return;
    const { sim } = this.#core;
    entry.wakesUs = atUs;
    sim.schedule(atUs, sim.kinds["centre-store"], this.#entries.indexOf(entry));
  }
}
