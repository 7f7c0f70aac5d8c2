import { withLength } from "../../base/units/columns.js";
import { Steps } from "./steps.js";

const enum Requests {
  /** With a bit for each. */
  Words = 64,
  /** More different ones are counted in the tree each time. */
  Most = 32 * Words,
}

/** What counts have gained lately is a byte each, so that one addition serves four. */
const enum Lately {
  Nothing = 128,
  Ones = 0x01010101,
  FourNothings = Ones << 7,
  /** After so many a byte may be at its end. */
  Changes = 127,
}

/** Of one pool, by request: how many nodes have room. */
export class PoolCounts {
  #counts = new Int32Array(0);
  /** Of the requests of a word of bits, the n-th is in word n mod 8 of eight, and there in byte n / 8. */
  #lately = new Int32Array(0);
  #changes = 0;

  of(request: number): number {
    return request < this.#counts.length ? (this.#counts[request] as number) + this.#gained(request) : 0;
  }

  set(request: number, nodes: number): void {
    this.#reserve((request >> 5) + 1);
    this.#counts[request] = nodes - this.#gained(request);
  }

  /** Before one change of a node, which concerns so many words of requests. */
  begin(words: number): void {
    this.#reserve(words);
    if (this.#changes++ < Lately.Changes) return;
    for (let request = 0; request < this.#counts.length; request++) this.#counts[request] = this.of(request);
    this.#lately.fill(Lately.FourNothings);
    this.#changes = 1;
  }

  /** The node had room for these requests of a word, and has now for those. */
  change(word: number, had: number, has: number): void {
    const lately = this.#lately;
    for (let bit = 0, at = word << 3; bit < 8; bit++, at++)
      lately[at] = (lately[at] as number) + ((has >> bit) & Lately.Ones) - ((had >> bit) & Lately.Ones);
  }

  #gained(request: number): number {
    const four = this.#lately[((request >> 5) << 3) | (request & 7)] as number;
    return ((four >> (request & 24)) & 0xff) - Lately.Nothing;
  }

  #reserve(words: number): void {
    const { length } = this.#lately;
    if (length >= 8 * words) return;
    this.#counts = withLength(this.#counts, 32 * words);
    this.#lately = withLength(this.#lately, 8 * words).fill(Lately.FourNothings, length);
  }
}

/** For which requests an amount of one resource is enough. */
class Enough {
  /** A row of bits for each number of steps, from none on. */
  rows = new Int32Array(Requests.Words);
  readonly #steps = new Steps();

  /** Where the row of so much begins; NaN is enough for none. */
  rowOf(amount: number): number {
    return this.#steps.upTo(amount) * Requests.Words;
  }

  add(request: number, amount: number): void {
    const before = this.rowOf(amount);
    const isNew = !this.#steps.has(amount);
    if (isNew) this.#steps.add(amount);
    const end = (this.#steps.count + 1) * Requests.Words;
    if (end > this.rows.length) this.rows = withLength(this.rows, 2 * end);
    const { rows } = this;
    if (isNew) rows.copyWithin(before + Requests.Words, before, end - Requests.Words);
    for (let at = this.rowOf(amount) + (request >> 5); at < end; at += Requests.Words)
      rows[at] = (rows[at] as number) | (1 << request);
  }
}

/**
 * How many nodes of each pool have room for a request, for every request that was asked about: counted once, then kept as nodes
 * fill and empty. A change costs an addition for four requests, however many nodes there are.
 */
export class FittingCounts {
  /** By cpu, then memory. */
  readonly #ids = new Map<number, Map<number, number>>();
  #count = 0;
  readonly #cpu = new Enough();
  readonly #memory = new Enough();

  /** The number of a request that is kept. */
  idOf(cpuMilli: number, memoryBytes: number): number | undefined {
    return this.#ids.get(cpuMilli)?.get(memoryBytes);
  }

  /** Keeps a new one, whose counts the caller sets in all pools. undefined: there are too many. */
  add(cpuMilli: number, memoryBytes: number): number | undefined {
    if (this.#count === Requests.Most) return undefined;
    const id = this.#count++;
    this.#ids.set(cpuMilli, (this.#ids.get(cpuMilli) ?? new Map<number, number>()).set(memoryBytes, id));
    this.#cpu.add(id, cpuMilli);
    this.#memory.add(id, memoryBytes);
    return id;
  }

  /** A node of the pool had so much to give, and has now so much. NaN for cpu: takes no pod. */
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
