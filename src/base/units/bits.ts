/** Bit sets, stored in 32-bit words. */

export function hasBit(bits: Int32Array, at: number): boolean {
  return ((bits[at >> 5] as number) & (1 << (at & 31))) !== 0;
}

export function setBit(bits: Int32Array, at: number): void {
  bits[at >> 5] = (bits[at >> 5] as number) | (1 << (at & 31));
}

export function clearBit(bits: Int32Array, at: number): void {
  bits[at >> 5] = (bits[at >> 5] as number) & ~(1 << (at & 31));
}

/** Counts the set bits by the usual parallel sums over groups of two, four and eight bits. */
export function countBits(word: number): number {
  let sums = word - ((word >>> 1) & 0x55555555);
  sums = (sums & 0x33333333) + ((sums >>> 2) & 0x33333333);
  return Math.imul((sums + (sums >>> 4)) & 0x0f0f0f0f, 0x01010101) >>> 24;
}

/** Returns the position of the word's `k`-th set bit, counting from 0. */
export function kthBit(word: number, k: number): number {
  let left = word;
  for (let i = 0; i < k; i++) left &= left - 1;
  return 31 - Math.clz32(left & -left);
}

/** Returns the mask that selects the positions in [`from`, `end`) within the word at index `word`. */
export function rangeMask(word: number, from: number, end: number): number {
  const first = 32 * word;
  let mask = -1;
  if (from > first) mask = from - first > 31 ? 0 : mask << (from - first);
  if (end < first + 32) mask = end <= first ? 0 : mask & ~(-1 << (end - first));
  return mask;
}
