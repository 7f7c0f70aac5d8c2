import type { Slabs } from "./slabs.js";

const enum Bloom {
  /** The multiplier for Fibonacci hashing: 2^32 divided by the golden ratio. */
  Multiplier = 0x9e3779b1,
  /** With this many nodes per 32-bit word, the filter's false-positive rate is about 1 %. */
  NodesPerWord = 2,
}

/**
 * A Bloom filter over the nodes that run pods with a given namespace and labels. For most other nodes it
 * answers "no" without a hash table lookup. Each node sets up to three bits in one word. The words for a
 * group of equivalent nodes are adjacent. The best nodes for a pod are mostly in one group, so one or two CPU
 * cache misses serve all of them.
 */
export class NodeBloomFilter {
  #words: Int32Array;
  #start = 0;
  /**
   * `#width` is the number of words per group of equivalent nodes, and `#length` is the total number of
   * words. Both are powers of two. The word ranges of the groups wrap around and may overlap.
   */
  #width = 0;
  #length = 0;
  readonly #slabs: Slabs;

  constructor(slabs: Slabs) {
    this.#slabs = slabs;
    this.#words = slabs.words;
  }

  /**
   * Empties the filter and sizes it for about `nodes` nodes, of which at most `maxPerGroup` are in the same
   * group of equivalent nodes.
   */
  clear(nodes: number, maxPerGroup: number): void {
    this.#width = wordsFor(maxPerGroup);
    if (wordsFor(nodes) > this.#length) {
      this.#length = wordsFor(nodes);
      this.#start = this.#slabs.take(this.#length);
      this.#words = this.#slabs.words;
    }
    this.#words.fill(0, this.#start, this.#start + this.#length);
  }

  add(node: number, group: number): void {
    const at = this.#wordOf(node, group);
    this.#words[at] = (this.#words[at] as number) | bitsOf(node);
  }

  mayContain(node: number, group: number): boolean {
    return (bitsOf(node) & ~(this.#words[this.#wordOf(node, group)] as number)) === 0;
  }

  /**
   * Returns the index of the word that holds the node's bits. Each group of equivalent nodes has a range of
   * words, and the top bits of the node's hash select a word in that range.
   */
  #wordOf(node: number, group: number): number {
    const inGroup = (Math.imul(node, Bloom.Multiplier) >>> 1) >>> Math.clz32(this.#width);
    return this.#start + ((Math.imul(group, this.#width) + inGroup) & (this.#length - 1));
  }
}

/** Returns the smallest power of two that is greater than `nodes / NodesPerWord`. */
function wordsFor(nodes: number): number {
  return 1 << (32 - Math.clz32(nodes / Bloom.NodesPerWord));
}

/**
 * Returns the node's Bloom filter bits: a mask of up to three bits, each chosen by five bits of a second
 * hash. One hash is not enough, because the ids of equivalent nodes are often evenly spaced, and that pattern
 * would remain in the low bits of the first hash.
 */
function bitsOf(node: number): number {
  const first = Math.imul(node, Bloom.Multiplier);
  const hash = Math.imul(first ^ (first >>> 16), Bloom.Multiplier);
  return (1 << (hash >> 17)) | (1 << (hash >> 22)) | (1 << (hash >> 27));
}
