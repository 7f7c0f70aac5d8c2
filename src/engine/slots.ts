/**
 * Storage for event payloads that are not numbers, such as Raft messages and API requests. The event carries
 * a numeric handle, and a payload can be taken out only once.
 */
import { assert } from "../base/assert.ts";

/**
 * Stores values in reusable slots. A handle includes the slot's generation, so using it after `take` fails an
 * assertion instead of returning the slot's next value.
 */
export class SlotTable<T extends NonNullable<unknown>> {
  readonly #values: (T | undefined)[] = [];
  readonly #generations: number[] = [];
  readonly #free: number[] = [];

  /** Number of stored values. */
  get size(): number {
    return this.#values.length - this.#free.length;
  }

  /**
   * Stores a value and returns its handle, a non-negative integer below 2^53 that fits in an event's
   * `detail`.
   */
  put(value: T): number {
    const slot = this.#free.pop() ?? this.#values.length;
    this.#values[slot] = value;
    const generation = ((this.#generations[slot] ?? 0) + 1) % 0x10_0000;
    this.#generations[slot] = generation;
    return generation * 0x1_0000_0000 + slot;
  }

  /** Returns the value for a valid handle without removing it. */
  get(handle: number): T {
    const slot = handle % 0x1_0000_0000;
    const value = this.#values[slot];
    assert(
      value !== undefined && this.#generations[slot] === Math.floor(handle / 0x1_0000_0000),
      "a slot handle was used after its value was taken",
    );
    return value;
  }

  /** Removes and returns the value for a valid handle. */
  take(handle: number): T {
    const value = this.get(handle);
    const slot = handle % 0x1_0000_0000;
    this.#values[slot] = undefined;
    this.#free.push(slot);
    return value;
  }
}
