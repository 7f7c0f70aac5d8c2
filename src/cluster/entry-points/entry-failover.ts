/**
 * Moves users between centres if no entry point does. If a centre loses power, its users' requests fail until health
 * checks and DNS have moved the users to another powered centre, preferably in the same site. They move back after a
 * similar delay when the centre has recovered. With several clusters, they also leave the centres of one that has no
 * node up.
 */
import { assert } from "../../base/assert.ts";
import type { ClusterCore } from "../core.ts";
import type { Machines } from "./machines.ts";
import { nearestFirst } from "./rules/nearest.ts";

interface Entry {
  /** The centre at which the users of one home centre currently enter. */
  at: number;
  /** The centre to which these users are failing over, or -1 if no failover is in progress. */
  failoverTarget: number;
  generation: number;
}

export class EntryFailover {
  readonly #core: ClusterCore;
  readonly #machines: Machines;
  readonly #onMoved: () => void;
  readonly #entries: readonly Entry[];
  /** For each home centre, all centres in order of preference. */
  readonly #preferences: readonly (readonly number[])[];

  constructor(core: ClusterCore, machines: Machines, onMoved: () => void) {
    const { centres } = core.model.topology;
    this.#core = core;
    this.#machines = machines;
    this.#onMoved = onMoved;
    this.#entries = centres.map(({ id }) => ({ at: id, failoverTarget: -1, generation: 0 }));
    this.#preferences = centres.map(({ id }) => nearestFirst(core.model.topology, id, [...centres.keys()]));
  }

  /** Returns the centre to which the users of `home` send their requests. It may be down. */
  centreOf(home: number): number {
    return this.#entry(home).at;
  }

  /** Must be called when a centre may have started or stopped answering. */
  machinesChanged(): void {
    for (let home = 0; home < this.#entries.length; home++) this.#planFailover(home);
  }

  #planFailover(home: number): void {
    const { sim, noise, model } = this.#core;
    const entry = this.#entry(home);
    const wanted = this.#preferences[home]?.find((centre) => this.#machines.answersAt(centre)) ?? entry.at;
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

  /** Handles the event `entry-failover`, whose subject is the home centre. */
  complete(home: number, generation: number): void {
    const entry = this.#entry(home);
    if (entry.generation !== generation) return;
    entry.at = entry.failoverTarget;
    entry.failoverTarget = -1;
    this.#onMoved();
  }

  #entry(home: number): Entry {
    const entry = this.#entries[home];
    assert(entry !== undefined, `centre ${home} exists`);
    return entry;
  }
}
