/**
 * Caches the result of an autoscaler pass. The cluster rarely changes between two passes, so most passes can
 * be skipped.
 */
import type { Micros } from "../../base/units/time.js";
import type { ClusterCore } from "../core.js";
import type { NodeGroups } from "./node-groups.js";
import type { NodeRemovals } from "./node-removals.js";

/** The result of a pass. Until `untilUs`, another pass with the same inputs would return the same result. */
export interface PassResult<T> {
  readonly result: T;
  readonly untilUs: Micros;
}

/**
 * Returns a cache key that changes with the API objects, the requested machines and the nodes being removed.
 */
export function inputsOf({ store }: ClusterCore, groups: NodeGroups, removals: NodeRemovals): unknown[] {
  return [store.revision, groups.version, [...removals.nodes].join()];
}

/** The cached result of one kind of pass. */
export class PassCache<T> {
  readonly #isReference: boolean;
  #inputs: readonly unknown[] = [];
  #cached: PassResult<T> | undefined;

  /** With `isReference`, the cache is bypassed and every pass runs. */
  constructor(isReference: boolean) {
    this.#isReference = isReference;
  }

  /**
   * Returns the cached result if it is still valid, and otherwise runs `pass`. `inputs` must cover everything
   * that the pass reads except the clock. They are compared by identity.
   */
  getOrRun(nowUs: Micros, inputs: readonly unknown[], pass: () => PassResult<T>): T {
    const isSame =
      inputs.length === this.#inputs.length && inputs.every((input, i) => input === this.#inputs[i]);
    if (this.#isReference || !isSame || this.#cached === undefined || nowUs >= this.#cached.untilUs) {
      this.#cached = pass();
      this.#inputs = inputs;
    }
    return this.#cached.result;
  }
}
