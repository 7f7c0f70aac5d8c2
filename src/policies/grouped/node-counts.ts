const EMPTY = -1;
/** Fibonacci hashing: 2^32 divided by the golden ratio. */
const SPREAD = 0x9e3779b1;
/** Of the table; a smaller one is as near as a sieve would be. */
const SIFTED_FROM_WORDS = 512;
/** The sieve is made anew once it has a stale bit for so many words of the table. */
const WORDS_A_STALE_BIT = 8;

/** Hears of a node after it got its first one, and after it lost its last. */
export interface NodeWatcher {
  listed(node: number): void;
  unlisted(node: number): void;
}

const NOBODY: readonly NodeWatcher[] = [];

/** How many of something are on which nodes, for as few nodes as there are. Nothing is allocated as they come and go. */
export class NodeCounts {
  /** *Invariant:* `counts[i]`, above 0, belongs to `nodes[i]`; nodes with more come first. `counts` never gets shorter: the rest is ones. */
  readonly nodes: number[] = [];
  readonly counts: number[] = [];
  /** What the lists say, without the wait for them: how many nodes they have, how many the first one has, and how many have several. */
  size = 0;
  most = 0;
  #withSeveral = 0;
  /** The length of `counts`, likewise. */
  #countsEnd = 0;
  /** A hash table with linear probing: a node, then its place in `nodes`. At most half full. */
  #table = new Int32Array(2 * 8).fill(EMPTY);
  #shift = 32 - 3;
  /**
   * By slot of the table: the bits of the nodes whose home it is. Most nodes that are asked about have none of the counted; this says so
   * from an eighth of the memory. Of large tables only.
   */
  #sieve: Uint8Array | undefined;
  /** Of nodes that have left: such a bit costs a look at the table, no more. */
  #staleBits = 0;
  /** By number from 2 on: how many nodes have as many or more; missing at the end: none. */
  readonly #withMost: number[] = [0, 0, 0];
  #watchers = NOBODY;
  /** By number, where somebody has asked. */
  #above: Map<number, NodeCounts> | undefined;

  /** The nodes that have more than so many, kept from now on; its counts mean nothing. */
  above(most: number): NodeCounts {
    if (most === 0) return this;
    this.#above ??= new Map();
    let above = this.#above.get(most);
    if (above === undefined) {
      above = new NodeCounts();
      for (const node of this.nodes.slice(0, this.#withMost[most + 1] ?? 0)) above.add(node, 1);
      this.#above.set(most, above);
    }
    return above;
  }

  watch(watcher: NodeWatcher): void {
    this.#watchers = [...this.#watchers, watcher];
  }

  unwatch(watcher: NodeWatcher): void {
    this.#watchers = this.#watchers.filter((other) => other !== watcher);
  }

  of(node: number): number {
    if (this.#sifted(node) === 0) return 0;
    const at = this.#find(node);
    return this.#table[at] === EMPTY ? 0 : this.#countAt(at);
  }

  /** Of the first `count` nodes. The first loop decides nothing, so that its waits for memory overlap. */
  ofEach(nodes: Int32Array, count: number, found: Int32Array): void {
    for (let i = 0; i < count; i++) found[i] = this.#sifted(nodes[i] as number);
    for (let i = 0; i < count; i++) if (found[i] !== 0) found[i] = this.of(nodes[i] as number);
  }

  /** 0: the node is not listed. */
  #sifted(node: number): number {
    return this.#sieve === undefined ? 1 : (this.#sieve[this.#home(node)] as number) & this.#bit(node);
  }

  /** Most nodes have one, and their place says so. */
  #countAt(at: number): number {
    const place = this.#table[at + 1] as number;
    return place >= this.#withSeveral ? 1 : (this.counts[place] as number);
  }

  add(node: number, delta: 1 | -1): void {
    const at = this.#find(node);
    if (this.#table[at] === EMPTY) this.#list(node, at);
    else if (delta < 0 && this.#countAt(at) === 1) this.#unlist(node, at);
    else this.#recount(node, at, delta);
  }

  #list(node: number, at: number): void {
    this.#table[at] = node;
    this.#table[at + 1] = this.size++;
    this.nodes.push(node);
    if (this.size > this.#countsEnd) this.#countsEnd = this.counts.push(1);
    this.#sift(node);
    if (this.most === 0) this.most = 1;
    if (4 * this.size > this.#table.length) this.#grow();
    for (const watcher of this.#watchers) watcher.listed(node);
  }

  #unlist(node: number, at: number): void {
    this.#moveTo(--this.size, at);
    this.nodes.pop();
    if (this.size === 0) this.most = 0;
    this.#free(at);
    if (++this.#staleBits > this.#table.length / WORDS_A_STALE_BIT) this.#siftAnew();
    for (const watcher of this.#watchers) watcher.unlisted(node);
  }

  /** The node becomes first or last of those that have as many: there it may have one more or less. */
  #recount(node: number, at: number, delta: 1 | -1): void {
    const before = this.#countAt(at);
    const higher = Math.max(before, before + delta);
    const withMost = this.#withMost;
    if (higher === withMost.length) withMost.push(0);
    const border = withMost[higher] as number;
    const place = Math.min(border, border + delta);
    this.#moveTo(place, at);
    this.counts[place] = before + delta;
    withMost[higher] = border + delta;
    this.most = this.counts[0] as number;
    this.#withSeveral = withMost[2] as number;
    this.#above?.get(higher - 1)?.add(node, delta);
  }

  /** The node at `at` in the table changes places with another one that has as many. */
  #moveTo(place: number, at: number): void {
    const from = this.#table[at + 1] as number;
    if (from === place) return;
    const other = this.nodes[place] as number;
    this.nodes[from] = other;
    this.nodes[place] = this.#table[at] as number;
    this.#table[this.#find(other) + 1] = from;
    this.#table[at + 1] = place;
  }

  /** Where the node is in the table, or would be. */
  #find(node: number): number {
    const table = this.#table;
    const end = table.length - 2;
    let at = 2 * this.#home(node);
    while (table[at] !== node && table[at] !== EMPTY) at = at === end ? 0 : at + 2;
    return at;
  }

  #home(node: number): number {
    return Math.imul(node, SPREAD) >>> this.#shift;
  }

  /** One of eight, by the hash's next three bits. */
  #bit(node: number): number {
    return 1 << ((Math.imul(node, SPREAD) >>> (this.#shift - 3)) & 7);
  }

  #sift(node: number): void {
    if (this.#sieve === undefined) return;
    const home = this.#home(node);
    this.#sieve[home] = (this.#sieve[home] as number) | this.#bit(node);
  }

  #siftAnew(): void {
    this.#staleBits = 0;
    if (this.#sieve === undefined) return;
    this.#sieve.fill(0);
    for (const node of this.nodes) this.#sift(node);
  }

  /** Those behind that would not be found across the gap move up. */
  #free(gap: number): void {
    const table = this.#table;
    const mask = table.length - 1;
    let free = gap;
    for (let at = (gap + 2) & mask; table[at] !== EMPTY; at = (at + 2) & mask) {
      const home = 2 * this.#home(table[at] as number);
      if (((at - home) & mask) < ((at - free) & mask)) continue;
      table[free] = table[at] as number;
      table[free + 1] = table[at + 1] as number;
      free = at;
    }
    table[free] = EMPTY;
  }

  #grow(): void {
    this.#table = new Int32Array(2 * this.#table.length).fill(EMPTY);
    if (this.#table.length >= SIFTED_FROM_WORDS) this.#sieve = new Uint8Array(this.#table.length / 2);
    this.#shift--;
    this.#siftAnew();
    for (let i = 0; i < this.nodes.length; i++) {
      const at = this.#find(this.nodes[i] as number);
      this.#table[at] = this.nodes[i] as number;
      this.#table[at + 1] = i;
    }
  }
}
