/**
 * A 64-bit hash of a run's observable transitions, in order. Two runs with equal digests made the same
 * transitions at the same times. The hash is not cryptographic.
 */

export class RunDigest {
  #high = 0x811c9dc5 | 0;
  #low = 0x01000193 | 0;
  readonly #double = new Float64Array(1);
  readonly #words = new Uint32Array(this.#double.buffer);

  /** Adds a number (any double) to the hash. */
  add(value: number): void {
    if (Number.isNaN(value)) {
      // NaN has many bit patterns, so it is hashed as one fixed pattern that no other number has.
      this.#mix(0x7ff8_0000);
      this.#mix(0x7ff8_0000);
      return;
    }
    // Hash -0 and 0 as the same value.
    this.#double[0] = value === 0 ? 0 : value;
    this.#mix(this.#words[0] as number);
    this.#mix(this.#words[1] as number);
  }

  /** Adds a string's UTF-16 code units and its length to the hash. */
  addText(text: string): void {
    for (let i = 0; i < text.length; i++) this.#mix(text.charCodeAt(i));
    this.#mix(text.length);
  }

  /** Returns the hash as 16 hex digits. */
  hex(): string {
    return hexWord(avalanche(this.#high ^ this.#low)) + hexWord(avalanche(this.#low + 0x9e3779b9));
  }

  #mix(value: number): void {
    const high = Math.imul(this.#high ^ value, 0x85ebca6b);
    this.#high = (high << 13) | (high >>> 19);
    const low = Math.imul(this.#low ^ value ^ this.#high, 0xc2b2ae35);
    this.#low = (low << 15) | (low >>> 17);
  }

  takeOver(other: RunDigest): void {
    this.#high = other.#high;
    this.#low = other.#low;
  }
}

/**
 * The MurmurHash3 finaliser, in which every input bit affects every output bit. Returns a signed 32-bit
 * integer.
 */
export function avalanche(value: number): number {
  let h = value | 0;
  h = Math.imul(h ^ (h >>> 16), 0x85ebca6b);
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35);
  return h ^ (h >>> 16);
}

function hexWord(value: number): string {
  return (value >>> 0).toString(16).padStart(8, "0");
}
