/**
 * Keeps the stores outside the cluster up to date, and notifies those that depend on them. Several can have one name, as
 * the volumes of a StorageClass do whose replicas are in different centres. Failures and steps act on all of these.
 */
import { present } from "../../base/assert.ts";
import { everyPair } from "../../base/units/lists.ts";
import type { Micros } from "../../base/units/time.ts";
import type { ClusterCore } from "../core.ts";
import { onAll, type StepDone } from "../manual-actions/step-outcomes.ts";
import type { LinkShares } from "./link-shares.ts";
import { type Machines, type PlacedState, PlacedStore } from "./placed-store.ts";
import type { DataStep } from "./rules/model.ts";
import type { PlacedStoreModel } from "./rules/places.ts";

interface Entry {
  readonly store: PlacedStore;
  announced: PlacedState;
  reported: PlacedState["outage"];
  wakesUs: Micros;
}

export class PlacedStores {
  readonly #core: ClusterCore;
  readonly #shares: LinkShares;
  readonly #machines: Machines;
  readonly #entries: Entry[] = [];
  readonly #listeners: ((store: PlacedStore, before: PlacedState) => void)[] = [];
  #onUpdate: ((store: PlacedStore) => void) | undefined;
  #isStarted = false;

  constructor(core: ClusterCore, shares: LinkShares, machines: Machines) {
    this.#machines = machines;
    this.#core = core;
    this.#shares = shares;
    for (const model of core.model.placedStores ?? []) this.add(model);
  }

  /** No store serves before this. */
  start(): void {
    this.#isStarted = true;
    for (const entry of this.#entries) this.#update(entry);
  }

  takeOver(warm: PlacedStores): boolean {
    return everyPair(
      this.all,
      warm.all,
      (own, other) => own.isUsed === other.isUsed && own.application.takeOver(other.application),
    );
  }

  get all(): PlacedStore[] {
    return this.#entries.map(({ store }) => store);
  }

  /** The stores that count in the results. Once a class has volumes, its other sets of replicas do not. */
  get counted(): PlacedStore[] {
    return this.#entries.flatMap((entry) => (this.#counts(entry) ? entry.store : []));
  }

  use(store: PlacedStore): void {
    if (store.isUsed) return;
    store.isUsed = true;
    for (const entry of this.#entries) this.#report(entry);
  }

  named(name: string): PlacedStore[] {
    return this.all.filter(({ model }) => model.name === name);
  }

  add(model: PlacedStoreModel): PlacedStore {
    const store = new PlacedStore(this.#core, model, this.#shares, this.#machines);
    if (this.#isStarted) store.update();
    const { state } = store;
    this.#entries.push({ store, announced: state, reported: state.outage, wakesUs: Infinity });
    if (this.#isStarted) this.#onUpdate?.(store);
    return store;
  }

  onChange(listener: (store: PlacedStore, before: PlacedState) => void): void {
    this.#listeners.push(listener);
  }

  /** For the playback, which also shows the members that no client notices. */
  onUpdate(listener: (store: PlacedStore) => void): void {
    this.#onUpdate = listener;
  }

  /** Begins or ends a failure of the store's own members in one centre, or in all. */
  setFailed(
    { of: name, centre: only }: { readonly of: string; readonly centre?: number },
    isFailed: boolean,
  ): void {
    const centres = only === undefined ? this.#core.model.topology.centres.map(({ id }) => id) : [only];
    for (const { failureCounts } of this.named(name))
      for (const centre of centres)
        failureCounts.set(centre, (failureCounts.get(centre) ?? 0) + (isFailed ? 1 : -1));
    this.networkChanged();
  }

  networkChanged(): void {
    for (const entry of this.#entries) this.#update(entry);
    this.wakeAll();
  }

  /** A failure may be only half injected, so steps and timers follow in events of their own. */
  wakeAll(): void {
    for (const entry of this.#entries) this.#wake(entry, this.#core.sim.now);
  }

  run(step: DataStep, done: StepDone): void {
    const entries = this.#entries.filter((one) => one.store.model.name === step.of && this.#counts(one));
    const runOn = (entry: Entry, done: StepDone): void => {
      entry.store.application.steps.add(step, done);
      this.#wake(entry, this.#core.sim.now);
    };
    onAll(entries, runOn, done);
  }

  /** Handles a `placed-store` event. */
  wakeUp(index: number): void {
    const entry = present(this.#entries[index], "the event names a store");
    if (entry.wakesUs !== this.#core.sim.now) return;
    entry.wakesUs = Infinity;
    const { application } = entry.store;
    this.#update(entry);
    application.steps.advance();
    this.#wake(entry, Math.min(application.nextUs, application.steps.nextUs));
  }

  #update(entry: Entry): void {
    entry.store.update();
    this.#onUpdate?.(entry.store);
    const { store, announced: before } = entry;
    const { state } = store;
    if (JSON.stringify(state) === JSON.stringify(before)) return;
    entry.announced = state;
    this.#report(entry);
    for (const listener of this.#listeners) listener(store, before);
  }

  #report(entry: Entry): void {
    const { store, announced } = entry;
    const outage = this.#counts(entry) ? announced.outage : undefined;
    if (outage?.cause === entry.reported?.cause) return;
    entry.reported = outage;
    const { observer } = this.#core;
    const key = `placed/${this.#entries.indexOf(entry)}`;
    observer.condition(key, undefined);
    if (outage)
      observer.condition(key, { of: store.model.name, ...outage, amount: 1, unit: "times", detail: "" });
  }

  #counts({ store }: Entry): boolean {
    return store.isUsed || this.named(store.model.name).every(({ isUsed }) => !isUsed);
  }

  #wake(entry: Entry, atUs: Micros): void {
    if (atUs >= entry.wakesUs) return;
    const { sim } = this.#core;
    entry.wakesUs = atUs;
    sim.schedule(atUs, sim.kinds["placed-store"], this.#entries.indexOf(entry));
  }
}
