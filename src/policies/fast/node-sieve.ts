import type { Slabs } from "./slabs.js";

const enum Sieve {
  /** Fibonacci hashing: 2^32 divided by the golden ratio. */
  Spread = 0x9e3779b1,
  /** With so many, about one in a hundred of the others passes. */
  NodesAWord = 2,
}

/**
 * Lets some nodes pass, and few others: a Bloom filter with three bits of one word for each. Those of a group of nodes have their words
 * side by side, for the best nodes for a pod are mostly of one: a wait or two for memory answers for all of them.
 */
export class NodeSieve {
  #words: Int32Array;
  #start = 0;
  /** Words of a group, and of all; powers of two. Groups go around, and so may share theirs. */
  #width = 0;
  #length = 0;
  readonly #slabs: Slabs;

  constructor(slabs: Slabs) {
    this.#slabs = slabs;
    this.#words = slabs.words;
  }

  /** Nobody passes. It is to get about so many nodes, and so many of the group that has most. */
  clear(nodes: number, ofOneGroup: number): void {
    this.#width = wordsFor(ofOneGroup);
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

  passes(node: number, group: number): boolean {
    return (bitsOf(node) & ~(this.#words[this.#wordOf(node, group)] as number)) === 0;
  }

  #wordOf(node: number, group: number): number {
    const inGroup = (Math.imul(node, Sieve.Spread) >>> 1) >>> Math.clz32(this.#width);
    return this.#start + ((Math.imul(group, this.#width) + inGroup) & (this.#length - 1));
  }
}

function wordsFor(nodes: number): number {
  return 1 << (32 - Math.clz32(nodes / Sieve.NodesAWord));
}

/** By a second hash: ids of a group often have a stride, which the low bits of the first would show. */
function bitsOf(node: number): number {
  const first = Math.imul(node, Sieve.Spread);
  const hash = Math.imul(first ^ (first >>> 16), Sieve.Spread);
  return (1 << (hash >> 17)) | (1 << (hash >> 22)) | (1 << (hash >> 27));
}
