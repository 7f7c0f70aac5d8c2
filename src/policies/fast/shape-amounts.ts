import { withLength } from "../../base/units/columns.ts";
import { orEmpty } from "../../base/units/lists.ts";
import type { PodShape } from "../framework/pod-info.ts";
import { CPU, MEMORY } from "../framework/resource-ids.ts";
import { ShapeMap } from "./shape-map.ts";

/**
 * The number of values per distinct pod spec: the CPU and memory requests, and the same two with defaults for
 * missing requests.
 */
const ROW = 4;

/**
 * Stores the CPU and memory requests of each distinct pod spec (`PodShape`) in one row of a typed array.
 * Reading them from the `PodShape` itself means following pointers to separate heap objects, which causes CPU
 * cache misses when there are thousands of specs.
 */
export class ShapeAmounts {
  #rows = new Float64Array(0);
  #at = 0;
  readonly #others = new ShapeMap<PodShape["requests"]>();

  /**
   * Selects the pod spec that the getters refer to. Returns its requests for resources other than CPU and
   * memory.
   */
  select(shape: PodShape): PodShape["requests"] {
    this.#at = ROW * shape.id;
    return this.#others.get(shape) ?? this.#register(shape);
  }

  get cpuMilli(): number {
    return this.#rows[this.#at] as number;
  }

  get memoryBytes(): number {
    return this.#rows[this.#at + 1] as number;
  }

  get nonZeroCpuMilli(): number {
    return this.#rows[this.#at + 2] as number;
  }

  get nonZeroMemoryBytes(): number {
    return this.#rows[this.#at + 3] as number;
  }

  #register(shape: PodShape): PodShape["requests"] {
    if (this.#at >= this.#rows.length) this.#rows = withLength(this.#rows, 2 * this.#at + ROW);
    this.#rows.set(
      [shape.requestOf(CPU), shape.requestOf(MEMORY), shape.nonZeroCpuMilli, shape.nonZeroMemoryBytes],
      this.#at,
    );
    const others = orEmpty(shape.requests.filter(({ resource }) => resource !== CPU && resource !== MEMORY));
    this.#others.set(shape, others);
    return others;
  }
}
