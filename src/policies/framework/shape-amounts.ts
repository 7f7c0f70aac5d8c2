import { withLength } from "../../base/units/columns.js";
import { orEmpty } from "../../base/units/lists.js";
import { ShapeMemory } from "./shape-memory.js";
import { CPU, MEMORY, type PodShape } from "./types.js";

/** Amounts of a shape. */
const ROW = 4;

/**
 * What pods ask for, side by side in a row for each shape. In the shape itself each request is an object, and each amount of memory
 * another one: among a thousand shapes, a wait for memory each.
 */
export class ShapeAmounts {
  #rows = new Float64Array(0);
  #at = 0;
  readonly #others = new ShapeMemory<PodShape["requests"]>();

  /** The getters are about this shape from now on. Returns its requests of other resources than cpu and memory. */
  turnTo(shape: PodShape): PodShape["requests"] {
    this.#at = ROW * shape.id;
    return this.#others.get(shape) ?? this.#meet(shape);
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

  #meet(shape: PodShape): PodShape["requests"] {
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
