import type { Slabs } from "./slabs.js";

/** The node id that marks an empty slot of the hash table. */
export const enum Slot {
  Empty = -1,
}

const enum Hash {
  /** The multiplier for Fibonacci hashing: 2^32 divided by the golden ratio. */
  Multiplier = 0x9e3779b1,
  InitialSlots = 8,
}

/**
 * A hash table from node id to integer, with linear probing and a load factor of at most one half.
 * `NodeCounts` extends this class instead of holding an instance, because each extra object on the path to a
 * slot costs a CPU cache miss.
 */
export class NodeTable {
  /** The number of nodes in the table. Callers must not change it. */
  size = 0;
  /** The number of slots, a power of two. */
  protected slots: number = Hash.InitialSlots;
  #words: Int32Array;
  /** The offset of the table in `#words`. Each slot is two words: the node and its value. */
  #start = 0;
  protected readonly slabs: Slabs;

  constructor(slabs: Slabs) {
    this.slabs = slabs;
    this.#words = slabs.words;
    this.#allocate();
  }

  /**
   * Returns the node's slot, or the empty slot where it would be inserted. Valid until a node is inserted or
   * deleted.
   */
  protected slotOf(node: number): number {
    let slot = this.#home(node);
    while (this.nodeIn(slot) !== node && this.nodeIn(slot) !== Slot.Empty)
      slot = (slot + 1) & (this.slots - 1);
    return slot;
  }

  protected nodeIn(slot: number): number {
    return this.#words[this.#start + 2 * slot] as number;
  }

  protected valueIn(slot: number): number {
    return this.#words[this.#start + 2 * slot + 1] as number;
  }

  protected setValue(slot: number, value: number): void {
    this.#words[this.#start + 2 * slot + 1] = value;
  }

  /** `slot` must be the empty slot that {@link slotOf} returned. */
  protected insert(slot: number, node: number, value: number): void {
    this.#put(slot, node, value);
    if (2 * ++this.size > this.slots) this.#grow();
  }

  /**
   * Deletes the entry in this slot by backward shifting. Later entries move into the gap if linear probing
   * would otherwise no longer find them.
   */
  protected delete(slot: number): void {
    const mask = this.slots - 1;
    let free = slot;
    for (let next = (slot + 1) & mask; this.nodeIn(next) !== Slot.Empty; next = (next + 1) & mask) {
      const node = this.nodeIn(next);
      if (((next - this.#home(node)) & mask) < ((next - free) & mask)) continue;
      this.#put(free, node, this.valueIn(next));
      free = next;
    }
    this.#put(free, Slot.Empty, 0);
    this.size--;
  }

  #put(slot: number, node: number, value: number): void {
    this.#words[this.#start + 2 * slot] = node;
    this.setValue(slot, value);
  }

  get #end(): number {
    return this.#start + 2 * this.slots;
  }

  /** Returns the slot where probing starts: the top log2(slots) bits of the node's hash. */
  #home(node: number): number {
    return Math.imul(node, Hash.Multiplier) >>> (Math.clz32(this.slots) + 1);
  }

  #allocate(): void {
    this.#start = this.slabs.take(2 * this.slots);
    this.#words = this.slabs.words.fill(Slot.Empty, this.#start, this.#end);
  }

  #grow(): void {
    const before = this.#words.subarray(this.#start, this.#end);
    this.slots *= 2;
    this.#allocate();
    for (let at = 0; at < before.length; at += 2) {
      const node = before[at] as number;
      if (node !== Slot.Empty) this.#put(this.slotOf(node), node, before[at + 1] as number);
    }
  }
}
