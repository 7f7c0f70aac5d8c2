import type { PodShape } from "../framework/types.js";

/**
 * A map keyed by pod shape. Shapes have dense ids, and with a thousand shapes an array lookup is much faster
 * than a WeakMap. *Invariant:* a value belongs to the shape object stored next to it, because different
 * shapes may have the same id.
 */
export class ShapeMap<T extends NonNullable<unknown>> {
  /** Two entries per shape id: the shape and its value. */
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
