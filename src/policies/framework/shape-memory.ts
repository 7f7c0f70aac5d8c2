import type { PodShape } from "./types.js";

/**
 * What is known of pods by shape. Shapes have dense ids: where there are a thousand of them, an array answers in a part of the time that
 * a WeakMap takes. *Invariant:* a value is of the shape object beside it; ids alone prove nothing.
 */
export class ShapeMemory<T extends NonNullable<unknown>> {
  /** By id: a shape, then its value. */
  readonly #pairs: (PodShape | T | undefined)[] = [];

  get(shape: PodShape): T | undefined {
    const pairs = this.#pairs;
    const at = 2 * shape.id;
    return at < pairs.length && pairs[at] === shape ? (pairs[at + 1] as T) : undefined;
  }

  set(shape: PodShape, value: T): void {
    const pairs = this.#pairs;
    const at = 2 * shape.id;
    // Arrays with holes are slower.
    while (pairs.length <= at) pairs.push(undefined, undefined);
    pairs[at] = shape;
    pairs[at + 1] = value;
  }
}
