/** Cores and memory that the whole cluster may have (--cores-total, --memory-total). Rule: resourcequotas/tracker.go. */
import { machineOf } from "./amounts.js";
import type { NodeTemplate } from "./types.js";

export interface ClusterLimits {
  readonly cores?: number;
  readonly bytes?: number;
}

export class Quota {
  #cores: number;
  #bytes: number;

  /** What is left of the limits after these machines. */
  constructor(limits: ClusterLimits, machines: Iterable<Pick<NodeTemplate, "capacity">>) {
    this.#cores = limits.cores ?? Number.POSITIVE_INFINITY;
    this.#bytes = limits.bytes ?? Number.POSITIVE_INFINITY;
    for (const machine of machines) {
      const { cores, bytes } = machineOf(machine);
      this.#cores = Math.max(0, this.#cores - cores);
      this.#bytes = Math.max(0, this.#bytes - bytes);
    }
  }

  /** Resources of which one more such machine would be too much. */
  exceededBy(machine: Pick<NodeTemplate, "capacity">): readonly string[] {
    const { cores, bytes } = machineOf(machine);
    return [...(cores > this.#cores ? ["cpu"] : []), ...(bytes > this.#bytes ? ["memory"] : [])];
  }

  /** How many of `wanted` such machines there is room for. */
  allowed(machine: Pick<NodeTemplate, "capacity">, wanted: number): number {
    const { cores, bytes } = machineOf(machine);
    const byCores = cores > 0 ? Math.floor(this.#cores / cores) : wanted;
    const byBytes = bytes > 0 ? Math.floor(this.#bytes / bytes) : wanted;
    return Math.min(wanted, byCores, byBytes);
  }

  consume(machine: Pick<NodeTemplate, "capacity">, count: number): void {
    const { cores, bytes } = machineOf(machine);
    this.#cores = Math.max(0, this.#cores - count * cores);
    this.#bytes = Math.max(0, this.#bytes - count * bytes);
  }
}
