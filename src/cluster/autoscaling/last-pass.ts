/** What an autoscaler's pass found, kept for as long as another one would find the same: most of the time nothing has changed. */
import type { Micros } from "../../base/units/time.js";
import type { ClusterCore } from "../core.js";
import type { NodeGroups } from "./node-groups.js";
import type { NodeRemovals } from "./node-removals.js";

/** What a pass found. With the same inputs it finds the same before `untilUs`. */
export interface Finding<T> {
  readonly found: T;
  readonly untilUs: Micros;
}

/** Stand for the API's objects, the machines that were ordered, and the nodes that are going. */
export function inputsOf({ store }: ClusterCore, groups: NodeGroups, removals: NodeRemovals): unknown[] {
  return [store.revision, groups.version, [...removals.nodes].join()];
}

/** Of one kind of pass. */
export class LastPass<T> {
  readonly #literal: boolean;
  #inputs: readonly unknown[] = [];
  #finding: Finding<T> | undefined;

  /** `literal`: each pass is made. */
  constructor(literal: boolean) {
    this.#literal = literal;
  }

  /** What `pass` would find now. `inputs` stand for all that it reads besides the clock; they are compared by identity. */
  find(nowUs: Micros, inputs: readonly unknown[], pass: () => Finding<T>): T {
    const isSame = inputs.length === this.#inputs.length && inputs.every((one, i) => one === this.#inputs[i]);
    if (this.#literal || !isSame || this.#finding === undefined || nowUs >= this.#finding.untilUs) {
      this.#finding = pass();
      this.#inputs = inputs;
    }
    return this.#finding.found;
  }
}
