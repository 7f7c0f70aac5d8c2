import { withLength } from "../../units/columns.js";
import { Steps } from "./steps.js";

/** More different requests than this are counted in the tree each time. */
const MOST_REQUESTS = 2048;

/** A pool's counts, by request; the owner keeps them, this file writes them. */
export interface Counted {
  fitting: Int32Array;
}

/**
 * How many nodes of each pool have room for a request, for every request that was asked about: counted once, then kept as nodes
 * fill and empty. A change costs a comparison a request, however many nodes there are.
 */
export class FittingCounts {
  /** By cpu, then memory. */
  readonly #ids = new Map<number, Map<number, number>>();
  #count = 0;
  /** All amounts that requests ask for, each once, rising. */
  readonly #cpuSteps = new Steps();
  readonly #memorySteps = new Steps();
  /** By request: so many steps a node needs to have room for. */
  #cpu = new Int32Array(64);
  #memory = new Int32Array(64);

  /** The request's number, or -1 where there are too many to keep. `recount` is told of a new one. */
  idOf(cpuMilli: number, memoryBytes: number, recount: (id: number) => void): number {
    let byMemory = this.#ids.get(cpuMilli);
    const known = byMemory?.get(memoryBytes);
    if (known !== undefined) return known;
    if (this.#count === MOST_REQUESTS) return -1;
    if (byMemory === undefined) {
      byMemory = new Map();
      this.#ids.set(cpuMilli, byMemory);
    }
    const id = this.#count++;
    byMemory.set(memoryBytes, id);
    if (id === this.#cpu.length) {
      this.#cpu = withLength(this.#cpu, 2 * id);
      this.#memory = withLength(this.#memory, 2 * id);
    }
    this.#cpu[id] = this.#cpuSteps.add(cpuMilli, this.#cpu.subarray(0, id));
    this.#memory[id] = this.#memorySteps.add(memoryBytes, this.#memory.subarray(0, id));
    recount(id);
    return id;
  }

  /** All requests are asked about anew. */
  forget(): void {
    this.#ids.clear();
    this.#count = 0;
    this.#cpuSteps.clear();
    this.#memorySteps.clear();
  }

  /** A pool's counts with room for all requests. */
  roomIn(pool: Counted): Int32Array {
    if (pool.fitting.length < this.#cpu.length) pool.fitting = withLength(pool.fitting, this.#cpu.length);
    return pool.fitting;
  }

  /** A node of the pool had so much to give, and has now so much. NaN for cpu: takes no pod. */
  changed(pool: Counted, cpuBefore: number, memoryBefore: number, cpuNow: number, memoryNow: number): void {
    const fitting = this.roomIn(pool);
    const cpuSteps = this.#cpuSteps;
    const memorySteps = this.#memorySteps;
    const hadCpu = cpuSteps.upTo(cpuBefore);
    const hadMemory = memorySteps.upTo(memoryBefore);
    const hasCpu = cpuSteps.upTo(cpuNow);
    const hasMemory = memorySteps.upTo(memoryNow);
    if (hadCpu === hasCpu && hadMemory === hasMemory) return;
    const cpu = this.#cpu;
    const memory = this.#memory;
    for (let id = 0; id < this.#count; id++) {
      const needsCpu = cpu[id] as number;
      const needsMemory = memory[id] as number;
      // The sign of what is missing, -1 or 0: as many requests fit as do not, and a wrong guess costs more than the arithmetic.
      const lacked = ((hadCpu - needsCpu) | (hadMemory - needsMemory)) >> 31;
      const lacks = ((hasCpu - needsCpu) | (hasMemory - needsMemory)) >> 31;
      fitting[id] = (fitting[id] as number) + lacks - lacked;
    }
  }
}
