import type { PodShape } from "../framework/pod-info.ts";

/**
 * A map keyed by `PodShape`, the scheduling-relevant part of a pod's spec. Shape ids are small consecutive
 * integers, and with a thousand shapes an array lookup is much faster than a WeakMap. Different shapes may
 * have the same id, so each value is stored next to its shape, and `get` compares the shape.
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
    // Fill the gap, because V8 is slower on arrays with holes.
    while (pairs.length <= at) pairs.push(undefined, undefined);
    pairs[at] = shape;
    pairs[at + 1] = value;
  }
}
