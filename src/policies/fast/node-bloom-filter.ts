import type { Slabs } from "./slabs.js";

const enum Bloom {
  /** The multiplier for Fibonacci hashing: 2^32 divided by the golden ratio. */
  Multiplier = 0x9e3779b1,
  /** At this load the false-positive rate is about 1 %. */
  NodesPerWord = 2,
}

/**
 * A Bloom filter over nodes that sets three bits in one word per node. It answers "does this node have a pod
 * of the class?" with "no" for most nodes without a hash table lookup. The words of one node group are
 * adjacent, because the best nodes for a pod are mostly in one group, so one or two cache misses serve all of
 * them.
 */
export class NodeBloomFilter {
  #words: Int32Array;
  #start = 0;
  /**
   * The number of words per group and in total, both powers of two. Group ranges wrap around and may overlap.
   */
  #width = 0;
  #length = 0;
  readonly #slabs: Slabs;

  constructor(slabs: Slabs) {
    this.#slabs = slabs;
    this.#words = slabs.words;
  }

  /**
   * Empties the filter and sizes it for about `nodes` nodes, of which at most `maxPerGroup` are in one group.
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

  /** Returns the node's word: the top bits of its hash select an offset within its group's range. */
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
 * Returns a mask of up to three bits, each chosen by five bits of a second hash. The ids in a group often
 * have a constant stride, which would show in the low bits of the first hash.
 */
function bitsOf(node: number): number {
  const first = Math.imul(node, Bloom.Multiplier);
  const hash = Math.imul(first ^ (first >>> 16), Bloom.Multiplier);
  return (1 << (hash >> 17)) | (1 << (hash >> 22)) | (1 << (hash >> 27));
}
