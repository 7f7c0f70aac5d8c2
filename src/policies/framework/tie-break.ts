import type { CounterBasedStream } from "../../engine/random.ts";
import type { SchedulerCache } from "./cache.ts";
import { topOfHeap } from "./node-heap.ts";
import type { PodInfo } from "./pod-info.ts";
import { podNumber } from "./pod-number.ts";
import type { ProfileSpec } from "./profile-spec.ts";

/**
 * Chooses among the nodes that share the best total score. The profile's `tieBreak` selects the rule.
 */
export class TieBreak {
  readonly #cache: SchedulerCache;
  readonly #rule: ProfileSpec["tieBreak"];
  readonly #random: CounterBasedStream;
  /** A reused buffer. */
  #best = new Int32Array(0);

  constructor(cache: SchedulerCache, rule: ProfileSpec["tieBreak"], random: CounterBasedStream) {
    this.#cache = cache;
    this.#rule = rule;
    this.#random = random;
  }

  /**
   * Returns one of the nodes with the highest total score. `nodes` must be in the order in which they were
   * filtered.
   */
  chooseBest(pod: PodInfo, nodes: Int32Array, totals: Float64Array): number {
    if (this.#rule === "heap") return topOfHeap(nodes, totals);
    if (this.#best.length < nodes.length) this.#best = new Int32Array(2 * nodes.length);
    const found = this.#best;
    let best = Number.NEGATIVE_INFINITY;
    let count = 0;
    for (let i = 0; i < nodes.length; i++) {
      const total = totals[i] as number;
      if (total < best) continue;
      if (total > best) count = 0;
      best = total;
      found[count++] = nodes[i] as number;
    }
    if (count === 1) return found[0] as number;
    if (this.#rule !== "random") return this.#first(found.subarray(0, count));
    return found[Math.floor(this.#random.uniform(podNumber(pod)) * count)] as number;
  }

  #first(ties: Int32Array): number {
    return ties.reduce((a, b) => (this.#goesBefore(b, a) ? b : a));
  }

  #goesBefore(a: number, b: number): boolean {
    const cache = this.#cache;
    if (this.#rule === "name") return cache.node(a).name < cache.node(b).name;
    return cache.nodePosition(a) < cache.nodePosition(b);
  }
}
