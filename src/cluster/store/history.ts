/**
 * The successful writes to the API, in order. Replaying them rebuilds the objects as they were at an earlier
 * time.
 */

import { isStep } from "../../base/step-kinds.ts";
import type { Micros } from "../../base/units/time.ts";
import type { Model } from "../model/model.ts";
import { applyInitialObjects } from "./initial-objects.ts";
import { ClusterStore } from "./store.ts";
import type { ApiWrite, TimedWrite } from "./writes.ts";

type Step =
  | TimedWrite
  /** A rollback by an etcd restore, to the state after the first `backTo` entries of this history. */
  | { readonly atUs: Micros; readonly backTo: number; readonly poweredNodes: ReadonlySet<number> };

export class StoreHistory {
  readonly #model: Model;
  #steps: Step[] = [];

  constructor(model: Model) {
    this.#model = model;
  }

  takeOver(warm: StoreHistory): void {
    this.#steps = [...warm.#steps];
  }

  /**
   * Returns whether the scenario has a manual action that can roll the API objects back, in which case the
   * history must be kept.
   */
  static isNeeded({ actors }: Model): boolean {
    return actors.some(({ steps }) => steps.some(({ kind }) => isStep(kind, "rollsBackEtcd")));
  }

  /** The number of writes and rollbacks recorded so far. */
  get length(): number {
    return this.#steps.length;
  }

  /** Records a successful write. */
  add(write: ApiWrite, atUs: Micros): void {
    this.#steps.push({ atUs, write });
  }

  /** Returns the time of the write or rollback with this index, or undefined if there is none yet. */
  atUs(step: number): Micros | undefined {
    return this.#steps[step]?.atUs;
  }

  /**
   * Rolls the store back to its state after the first `length` entries of the history. `poweredNodes` are the
   * nodes that currently have power.
   */
  rollBack(store: ClusterStore, length: number, poweredNodes: ReadonlySet<number>, atUs: Micros): void {
    store.restore(this.#replay(length), poweredNodes, atUs);
    this.#steps.push({ atUs, backTo: length, poweredNodes });
  }

  #replay(length: number): ClusterStore {
    const store = new ClusterStore();
    applyInitialObjects(store, this.#model);
    for (const step of this.#steps.slice(0, length)) {
      if ("write" in step) store.apply(step.write, step.atUs);
      else store.restore(this.#replay(step.backTo), step.poweredNodes, step.atUs);
    }
    return store;
  }
}
