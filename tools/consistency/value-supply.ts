/**
 * Detects dead ends in the linearization search. For each key and value, it counts the remaining responses
 * that return the value and the remaining requests that may put it. A value that must still be read must not
 * be overwritten, unless a remaining request can put it again.
 */
import { type KvRequest, type Operation, returnedKvs } from "./history.ts";
import type { StoreState } from "./store.ts";

/**
 * The key-value pairs that an operation returns or may put. Each distinct pair is identified by a number,
 * called its slot.
 */
interface SlotUse {
  readonly reads: readonly number[];
  readonly puts: readonly number[];
}

export class ValueSupply {
  readonly #uses: readonly SlotUse[];
  /** Maps a key and a value to the number (slot) that identifies the pair. */
  readonly #slots = new Map<string, Map<string, number>>();
  /**
   * For each key-value pair, the number of remaining responses that return it. `#putsLeft` counts the
   * remaining puts.
   */
  readonly #readsLeft: number[] = [];
  readonly #putsLeft: number[] = [];

  /** `requests` are the requests that the search applies, one for each operation. */
  constructor(operations: readonly Operation[], requests: readonly KvRequest[]) {
    this.#uses = operations.map(({ answer }, number) => ({
      reads:
        answer === undefined ? [] : returnedKvs(answer.outcome).map((kv) => this.#slot(kv.key, kv.value)),
      puts: this.#putsOf(requests[number] as KvRequest),
    }));
    for (const number of operations.keys()) this.placed(number, 1);
  }

  /**
   * Updates the counts. `by` is -1 when the search appends the operation to its order, and +1 when it removes
   * it.
   */
  placed(operation: number, by: -1 | 1): void {
    const { reads, puts } = this.#uses[operation] as SlotUse;
    for (const slot of reads) this.#readsLeft[slot] = (this.#readsLeft[slot] as number) + by;
    for (const slot of puts) this.#putsLeft[slot] = (this.#putsLeft[slot] as number) + by;
  }

  /**
   * Whether the operation overwrites or deletes a value that a remaining operation must read and that no
   * remaining request can put again.
   */
  losesNeededValue(before: StoreState, after: StoreState, operation: number): boolean {
    for (const [number, kv] of before.kvs.entries()) {
      const next = after.kvs[number];
      if (kv === undefined || next === kv || next?.value === kv.value) continue;
      const slot = this.#slots.get(kv.key)?.get(kv.value);
      if (slot === undefined) continue;
      const { reads, puts } = this.#uses[operation] as SlotUse;
      const own = (slots: readonly number[]) => slots.filter((one) => one === slot).length;
      if ((this.#readsLeft[slot] as number) > own(reads) && this.#putsLeft[slot] === own(puts)) return true;
    }
    return false;
  }

  #putsOf(request: KvRequest): readonly number[] {
    if (request.type === "put") return [this.#slot(request.key, request.value)];
    if (request.type !== "txn") return [];
    return [...request.success, ...request.failure].flatMap((part) => this.#putsOf(part));
  }

  #slot(key: string, value: string): number {
    const values = this.#slots.getOrInsertComputed(key, () => new Map<string, number>());
    let slot = values.get(value);
    if (slot === undefined) {
      slot = this.#readsLeft.length;
      values.set(value, slot);
      this.#readsLeft.push(0);
      this.#putsLeft.push(0);
    }
    return slot;
  }
}
