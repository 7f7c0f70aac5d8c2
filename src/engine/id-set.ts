import { clearBit, hasBit, setBit } from "../base/units/bits.js";

/**
 * A set of dense ids, from 0 on: a bit each. Where ids are a million, a question costs a third of what it costs a Set, and the garbage
 * collector has nothing to walk over.
 */
export class IdSet {
  #words = new Int32Array(64);

  has(id: number): boolean {
    return id >>> 5 < this.#words.length && hasBit(this.#words, id);
  }

  /** False where it was in the set before. */
  add(id: number): boolean {
    const at = id >>> 5;
    if (at >= this.#words.length) {
      const longer = new Int32Array(2 * at);
      longer.set(this.#words);
      this.#words = longer;
    }
    if (this.has(id)) return false;
    setBit(this.#words, id);
    return true;
  }

  /** False where it was not in the set. */
  delete(id: number): boolean {
    if (!this.has(id)) return false;
    clearBit(this.#words, id);
    return true;
  }
}
