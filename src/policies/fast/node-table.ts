import type { Slabs } from "./slabs.js";

/** In a slot: no node. */
export const enum Slot {
  Empty = -1,
}

const enum Hash {
  /** Fibonacci hashing: 2^32 divided by the golden ratio. */
  Spread = 0x9e3779b1,
  FirstSlots = 8,
}

/**
 * A whole number for each of some nodes: a hash table with linear probing, at most half full. It is there to be extended, not held:
 * each object on the way to a slot is a wait for memory.
 */
export class NodeTable {
  /** How many nodes it has. Read only. */
  size = 0;
  /** A power of two. */
  protected slots: number = Hash.FirstSlots;
  #words: Int32Array;
  /** From here on: a node, its number, and so on. */
  #start = 0;
  protected readonly slabs: Slabs;

  constructor(slabs: Slabs) {
    this.slabs = slabs;
    this.#words = slabs.words;
    this.#makeSpace();
  }

  /** The slot that the node has, or would have. It holds until a node comes or goes. */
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

  /** `slot`: the empty one that {@link slotOf} has found. */
  protected insert(slot: number, node: number, value: number): void {
    this.#put(slot, node, value);
    if (2 * ++this.size > this.slots) this.#grow();
  }

  /** Those behind that would not be found across the gap move up. */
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

  #home(node: number): number {
    return Math.imul(node, Hash.Spread) >>> (Math.clz32(this.slots) + 1);
  }

  #makeSpace(): void {
    this.#start = this.slabs.take(2 * this.slots);
    this.#words = this.slabs.words.fill(Slot.Empty, this.#start, this.#end);
  }

  #grow(): void {
    const before = this.#words.subarray(this.#start, this.#end);
    this.slots *= 2;
    this.#makeSpace();
    for (let at = 0; at < before.length; at += 2) {
      const node = before[at] as number;
      if (node !== Slot.Empty) this.#put(this.slotOf(node), node, before[at + 1] as number);
    }
  }
}
