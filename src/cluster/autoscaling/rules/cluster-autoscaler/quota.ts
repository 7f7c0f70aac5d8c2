/**
 * Cluster-wide limits on cores and memory (--cores-total, --memory-total). Follows resourcequotas/tracker.go.
 */
import { coresAndBytesOf } from "./amounts.ts";
import type { NodeTemplate } from "./types.ts";

export interface ClusterLimits {
  readonly cores?: number;
  readonly bytes?: number;
}

export class Quota {
  #cores: number;
  #bytes: number;

  /** Starts with the limits minus the capacity of `machines`. */
  constructor(limits: ClusterLimits, machines: Iterable<Pick<NodeTemplate, "capacity">>) {
    this.#cores = limits.cores ?? Number.POSITIVE_INFINITY;
    this.#bytes = limits.bytes ?? Number.POSITIVE_INFINITY;
    for (const machine of machines) {
      const { cores, bytes } = coresAndBytesOf(machine);
      this.#cores = Math.max(0, this.#cores - cores);
      this.#bytes = Math.max(0, this.#bytes - bytes);
    }
  }

  /**
   * Returns the resources (`cpu`, `memory`) whose quota would be exceeded by adding one machine of this size.
   */
  exceededBy(machine: Pick<NodeTemplate, "capacity">): readonly string[] {
    const { cores, bytes } = coresAndBytesOf(machine);
    return [...(cores > this.#cores ? ["cpu"] : []), ...(bytes > this.#bytes ? ["memory"] : [])];
  }

  /** Returns how many machines of this size the remaining quota allows, up to `wanted`. */
  allowed(machine: Pick<NodeTemplate, "capacity">, wanted: number): number {
    const { cores, bytes } = coresAndBytesOf(machine);
    const byCores = cores > 0 ? Math.floor(this.#cores / cores) : wanted;
    const byBytes = bytes > 0 ? Math.floor(this.#bytes / bytes) : wanted;
    return Math.min(wanted, byCores, byBytes);
  }

  consume(machine: Pick<NodeTemplate, "capacity">, count: number): void {
    const { cores, bytes } = coresAndBytesOf(machine);
    this.#cores = Math.max(0, this.#cores - count * cores);
    this.#bytes = Math.max(0, this.#bytes - count * bytes);
  }
}
