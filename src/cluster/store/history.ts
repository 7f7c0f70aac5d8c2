/** What was written to the API, in order, so that its objects can be made again as they were at some moment. */
import type { Micros } from "../../base/units/time.js";
import type { Model } from "../model.js";
import { applyInitialObjects } from "./initial-objects.js";
import { ClusterStore } from "./store.js";
import type { ApiWrite } from "./writes.js";

type Step =
  | { readonly atUs: Micros; readonly write: ApiWrite }
  /** The objects went back to how they were before that many steps. */
  | { readonly atUs: Micros; readonly backTo: number; readonly lit: ReadonlySet<number> };

export class StoreHistory {
  readonly #model: Model;
  readonly #steps: Step[] = [];

  constructor(model: Model) {
    this.#model = model;
  }

  /** Somebody in the scenario may have the objects go back. */
  static isNeeded({ actors }: Model): boolean {
    return actors.some(({ steps }) =>
      steps.some(({ kind }) => kind === "forceNewCluster" || kind === "restore"),
    );
  }

  /** Steps so far. */
  get length(): number {
    return this.#steps.length;
  }

  /** One that was done: `write` is applied again in its place. */
  add(write: ApiWrite, atUs: Micros): void {
    this.#steps.push({ atUs, write });
  }

  /** When the step of that number was taken; undefined: there is none yet. */
  atUs(step: number): Micros | undefined {
    return this.#steps[step]?.atUs;
  }

  /** The store goes back to how it was after `length` steps. `lit`: nodes that run now. */
  goBack(store: ClusterStore, length: number, lit: ReadonlySet<number>, atUs: Micros): void {
    store.restore(this.#after(length), lit, atUs);
    this.#steps.push({ atUs, backTo: length, lit });
  }

  #after(length: number): ClusterStore {
    const store = new ClusterStore();
    applyInitialObjects(store, this.#model);
    for (const step of this.#steps.slice(0, length)) {
      if ("write" in step) store.apply(step.write, step.atUs);
      else store.restore(this.#after(step.backTo), step.lit, step.atUs);
    }
    return store;
  }
}
