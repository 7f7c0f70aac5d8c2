/**
 * Caches the results of a node autoscaler's periodic computations. A pass is one run of such a computation,
 * for example planning a scale-up. The cluster rarely changes between two iterations of the autoscaler's
 * loop, so most passes can be skipped.
 */
import type { Micros } from "../../base/units/time.ts";
import type { ClusterCore } from "../core.ts";
import type { NodeGroups } from "./node-groups.ts";
import type { NodeRemovals } from "./node-removals.ts";

/**
 * The result of one step of the autoscaler's loop, such as planning a scale-up. Until `untilUs`, running the
 * step again with the same inputs would return the same result.
 */
export interface PassResult<T> {
  readonly result: T;
  readonly untilUs: Micros;
}

/**
 * Returns a cache key that changes with the API objects, the requested machines and the nodes being removed.
 */
export function inputsOf({ store }: ClusterCore, groups: NodeGroups, removals: NodeRemovals): unknown[] {
  const failedZones = groups.groups.filter((group) => groups.isInFailedZone(group));
  return [store.revision, groups.version, [...removals.nodes].join(), failedZones.length, ...failedZones];
}

/**
 * Caches the last result of one step of the autoscaler's loop, such as planning a scale-up or a scale-down.
 */
export class PassCache<T> {
  readonly #isReference: boolean;
  #inputs: readonly unknown[] = [];
  #cached: PassResult<T> | undefined;

  /** `isReference` disables the cache, so that tests can compare cached results with recomputed ones. */
  constructor(isReference: boolean) {
    this.#isReference = isReference;
  }

  /**
   * Returns the cached result if it is still valid, and otherwise calls `pass` to compute a new one. `inputs`
   * must cover everything that `pass` reads except the clock. The inputs are compared with `===`.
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
