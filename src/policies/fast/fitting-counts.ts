/**
 * Counts how many nodes have enough free capacity for each distinct request size (CPU and memory). The counts
 * are kept per set of equivalent nodes with the same capacity. Every scheduling decision needs this number,
 * and one change to a node can affect the counts of thousands of request sizes.
 *
 * Each request size gets a bit. For each resource, a table maps a free amount to the bitmap of the requests
 * that it satisfies. The AND of the CPU bitmap and the memory bitmap gives the requests that fit on a node.
 * When a node changes, the bitmaps before and after are compared, and the counters are updated four at a
 * time.
 */
import { withLength } from "../../base/units/columns.js";
import { SortedAmounts } from "./sorted-amounts.js";

const enum Requests {
  /** The number of 32-bit words in a bitmap that has one bit per request. */
  Words = 64,
  /**
   * The maximum number of distinct request sizes (CPU and memory) that are tracked. For any further size, the
   * nodes that fit are counted again on every attempt, in the k-d trees of node usage.
   */
  Max = 32 * Words,
}

/**
 * Recent changes to the counts of fitting nodes are stored as deltas of one byte per request, in which 128
 * means zero. One 32-bit addition then updates four requests.
 */
const enum Delta {
  Zero = 128,
  Ones = 0x01010101,
  FourZeros = Ones << 7,
  /** After this many changes a byte could overflow, so the deltas are folded into the counts. */
  MaxChanges = 127,
}

/**
 * Counts the nodes that have enough free capacity for each tracked request size (a pair of CPU and memory
 * amounts). One instance covers one set of equivalent nodes with the same capacity.
 */
export class PoolCounts {
  #counts = new Int32Array(0);
  /**
   * The changes that have not been added to `#counts` yet, one byte per request. Each run of 32 requests uses
   * eight words: request n of the run is in word n mod 8, byte floor(n / 8).
   */
  #deltas = new Int32Array(0);
  #changes = 0;

  of(request: number): number {
    return request < this.#counts.length ? (this.#counts[request] as number) + this.#deltaOf(request) : 0;
  }

  set(request: number, nodes: number): void {
    this.#reserve((request >> 5) + 1);
    this.#counts[request] = nodes - this.#deltaOf(request);
  }

  /** Must be called before each change of a node. `words` is the length of the request bitmaps. */
  begin(words: number): void {
    this.#reserve(words);
    if (this.#changes++ < Delta.MaxChanges) return;
    for (let request = 0; request < this.#counts.length; request++) this.#counts[request] = this.of(request);
    this.#deltas.fill(Delta.FourZeros);
    this.#changes = 1;
  }

  /**
   * Updates the counts of 32 requests after a node changed. `had` and `has` are the bitmaps of the requests
   * that fit on the node before and after. The expression `(x >> bit) & Ones` extracts bits `bit`, `bit` + 8,
   * `bit` + 16 and `bit` + 24 into the four bytes of a word.
   */
  change(word: number, had: number, has: number): void {
    const deltas = this.#deltas;
    for (let bit = 0, at = word << 3; bit < 8; bit++, at++)
      deltas[at] = (deltas[at] as number) + ((has >> bit) & Delta.Ones) - ((had >> bit) & Delta.Ones);
  }

  #deltaOf(request: number): number {
    const packed = this.#deltas[((request >> 5) << 3) | (request & 7)] as number;
    return ((packed >> (request & 24)) & 0xff) - Delta.Zero;
  }

  #reserve(words: number): void {
    const { length } = this.#deltas;
    if (length >= 8 * words) return;
    this.#counts = withLength(this.#counts, 32 * words);
    this.#deltas = withLength(this.#deltas, 8 * words).fill(Delta.FourZeros, length);
  }
}

/** Maps a free amount of one resource to the bitmap of the requests that it satisfies. */
class SatisfiedRequests {
  /**
   * Row n is the bitmap of the requests that ask for one of the n smallest distinct amounts. Row 0 is empty.
   */
  rows = new Int32Array(Requests.Words);
  readonly #amounts = new SortedAmounts();

  /**
   * Returns the offset in `rows` of the bitmap of the requests that this free amount satisfies. NaN satisfies
   * no request.
   */
  rowOf(amount: number): number {
    return this.#amounts.countUpTo(amount) * Requests.Words;
  }

  add(request: number, amount: number): void {
    const before = this.rowOf(amount);
    const isNew = !this.#amounts.has(amount);
    if (isNew) this.#amounts.add(amount);
    const end = (this.#amounts.count + 1) * Requests.Words;
    if (end > this.rows.length) this.rows = withLength(this.rows, 2 * end);
    const { rows } = this;
    if (isNew) rows.copyWithin(before + Requests.Words, before, end - Requests.Words);
    for (let at = this.rowOf(amount) + (request >> 5); at < end; at += Requests.Words)
      rows[at] = (rows[at] as number) | (1 << request);
  }
}

/**
 * Tracks how many nodes have enough free capacity for each request size (CPU and memory), per set of
 * equivalent nodes with the same capacity. The nodes are counted once, when a size is first seen, and the
 * counts are then updated as nodes change. The cost of an update does not depend on the number of nodes.
 */
export class FittingCounts {
  /** Maps a CPU request, and then a memory request, to the id of that pair. */
  readonly #ids = new Map<number, Map<number, number>>();
  #count = 0;
  readonly #cpu = new SatisfiedRequests();
  readonly #memory = new SatisfiedRequests();

  /** Returns the id of a request, or undefined if it is not tracked. */
  idOf(cpuMilli: number, memoryBytes: number): number | undefined {
    return this.#ids.get(cpuMilli)?.get(memoryBytes);
  }

  /**
   * Starts tracking a request size and returns its id, or undefined if too many are tracked already. The
   * caller must then set the initial node count for this id in every {@link PoolCounts}.
   */
  add(cpuMilli: number, memoryBytes: number): number | undefined {
    if (this.#count === Requests.Max) return undefined;
    const id = this.#count++;
    this.#ids.set(cpuMilli, (this.#ids.get(cpuMilli) ?? new Map<number, number>()).set(memoryBytes, id));
    this.#cpu.add(id, cpuMilli);
    this.#memory.add(id, memoryBytes);
    return id;
  }

  /**
   * Updates the counts after a node's free capacity changed. `pool` holds the counts for the set of
   * equivalent nodes with the same capacity that the node belongs to. A CPU amount of NaN means that the node
   * accepts no pod.
   */
  changed(
    pool: PoolCounts,
    cpuBefore: number,
    memoryBefore: number,
    cpuNow: number,
    memoryNow: number,
  ): void {
    const hadCpu = this.#cpu.rowOf(cpuBefore);
    const hadMemory = this.#memory.rowOf(memoryBefore);
    const hasCpu = this.#cpu.rowOf(cpuNow);
    const hasMemory = this.#memory.rowOf(memoryNow);
    if (hadCpu === hasCpu && hadMemory === hasMemory) return;
    const cpu = this.#cpu.rows;
    const memory = this.#memory.rows;
    const words = (this.#count + 31) >> 5;
    pool.begin(words);
    for (let word = 0; word < words; word++) {
      const had = (cpu[hadCpu + word] as number) & (memory[hadMemory + word] as number);
      const has = (cpu[hasCpu + word] as number) & (memory[hasMemory + word] as number);
      if (had !== has) pool.change(word, had, has);
    }
  }
}
