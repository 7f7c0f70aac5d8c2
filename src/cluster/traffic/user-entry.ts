/**
 * Determines the centre at which users enter when a scenario defines no entry points. If a centre loses
 * power, its users' requests fail until health checks and DNS have moved the users to another powered centre,
 * preferably in the same site. They move back after a similar delay when the centre has recovered. With several
 * clusters, they also leave the centres of one that has no node up.
 */
import { assert } from "../../base/assert.js";
import type { ClusterCore } from "../core.js";
import type { CentreFraction } from "../entry-points/entry-point.js";
import type { EntryLoss } from "../entry-points/entry-point-chain.js";
import { Machines } from "../entry-points/machines.js";
import { nearestFirst } from "../entry-points/rules/nearest.js";
import { DelayedViews } from "./delayed-views.js";

interface Entry {
  /** The centre at which the users of one home centre currently enter. */
  at: number;
  /** The centre to which these users are failing over, or -1 if no failover is in progress. */
  failoverTarget: number;
  generation: number;
}

export class UserEntries {
  readonly #core: ClusterCore;
  readonly #entries: readonly Entry[];
  /** For each home centre, all centres in order of preference. */
  readonly #preferences: readonly (readonly number[])[];
  /** For each centre, the value that `entriesOf` returns when all requests enter at that centre. */
  readonly #allToCentre: readonly (readonly CentreFraction[])[];
  readonly #listeners: (() => void)[] = [];
  readonly #views: DelayedViews;
  readonly #machines: Machines;

  constructor(core: ClusterCore) {
    const { centres } = core.model.topology;
    this.#core = core;
    this.#views = new DelayedViews(core, "entry-point-view");
    this.#machines = new Machines(core, this.#views, () => {
      this.networkChanged();
      for (const listener of this.#listeners) listener();
    });
    this.#entries = centres.map(({ id }) => ({ at: id, failoverTarget: -1, generation: 0 }));
    this.#allToCentre = centres.map(({ id }) => [{ centre: id, fraction: 1 }]);
    this.#preferences = centres.map(({ id }) => nearestFirst(core.model.topology, id, [...centres.keys()]));
  }

  /**
   * Returns the centre at which the users of `home` enter. If that centre is down, the result is empty
   * and their requests fail.
   */
  entriesOf(home: number): readonly CentreFraction[] {
    const { at } = this.#entry(home);
    return this.answersAt(at) ? (this.#allToCentre[at] ?? []) : [];
  }

  /** Returns where the requests fail that {@link entriesOf} leaves out. */
  lossesOf(home: number): EntryLoss[] {
    const { at } = this.#entry(home);
    return this.answersAt(at) ? [] : [{ kind: "centre", centre: at, fraction: 1 }];
  }

  /** See {@link Machines.answersAt}. */
  answersAt(centre: number): boolean {
    return this.#machines.answersAt(centre);
  }

  /** `listener` is called when users move to another centre. */
  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Must be called when a centre may have lost or regained power. */
  networkChanged(): void {
    this.#machines.refresh([], false);
    for (let home = 0; home < this.#entries.length; home++) this.#planFailover(home);
  }

  readonly handlers = {
    "entry-point-view": () => this.#views.applyDue(),
    /** The event's subject is the home centre. */
    "entry-failover": (home: number, generation: number) => this.#completeFailover(home, generation),
  };

  #planFailover(home: number): void {
    const { sim, noise, model } = this.#core;
    const entry = this.#entry(home);
    const wanted = this.#preferences[home]?.find((centre) => this.answersAt(centre)) ?? entry.at;
    if (wanted === entry.at) {
      // Cancel any pending failover: the centre recovered in time, or there is no other centre to use.
      entry.failoverTarget = -1;
      entry.generation++;
    } else if (wanted !== entry.failoverTarget) {
      entry.failoverTarget = wanted;
      const delay = noise.us("entry-failover", model.network.entryFailoverUs);
      sim.after(delay, sim.kinds["entry-failover"], home, ++entry.generation);
    }
  }

  #completeFailover(home: number, generation: number): void {
    const entry = this.#entry(home);
    if (entry.generation !== generation) return;
    entry.at = entry.failoverTarget;
    entry.failoverTarget = -1;
    for (const listener of this.#listeners) listener();
  }

  #entry(home: number): Entry {
    const entry = this.#entries[home];
    assert(entry !== undefined, `centre ${home} exists`);
    return entry;
  }
}
