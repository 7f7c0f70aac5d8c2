import type { CounterBasedStream } from "../../engine/random.js";
import type { TiedNodes } from "../fast/winners.js";
import type { SchedulerCache } from "./cache.js";
import { podNumber } from "./pod-number.js";
import type { PodInfo, ProfileSpec } from "./types.js";

/** Chooses among nodes that are equally good for a pod: by chance as kube-scheduler does, or by the profile's rule. */
export class TieBreak {
  readonly #cache: SchedulerCache;
  readonly #rule: ProfileSpec["tieBreak"];
  readonly #draws: CounterBasedStream;
  /** Reused. */
  #best = new Int32Array(0);

  constructor(cache: SchedulerCache, rule: ProfileSpec["tieBreak"], draws: CounterBasedStream) {
    this.#cache = cache;
    this.#rule = rule;
    this.#draws = draws;
  }

  /** `start`: the place in the order of nodes from which they are counted. */
  of(pod: PodInfo, equals: TiedNodes, start: number): number {
    const { count } = equals;
    if (count > 1 && this.#rule !== "random") return this.#first(equals.all());
    return equals.nth(this.#draw(pod, count), start);
  }

  /** `equals` come in the order of the walk. */
  ofListed(pod: PodInfo, equals: Int32Array): number {
    const count = equals.length;
    if (count > 1 && this.#rule !== "random") return this.#first(equals);
    return equals[this.#draw(pod, count)] as number;
  }

  /** Of the nodes with the highest total; they come in the order of the walk. */
  ofBest(pod: PodInfo, nodes: Int32Array, totals: Float64Array): number {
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
    return this.ofListed(pod, found.subarray(0, count));
  }

  #draw(pod: PodInfo, count: number): number {
    return count === 1 ? 0 : Math.floor(this.#draws.uniform(podNumber(pod)) * count);
  }

  #first(equals: Int32Array): number {
    return equals.reduce((a, b) => (this.#goesBefore(b, a) ? b : a));
  }

  #goesBefore(a: number, b: number): boolean {
    const cache = this.#cache;
    if (this.#rule === "name") return cache.node(a).name < cache.node(b).name;
    return cache.nodePosition(a) < cache.nodePosition(b);
  }
}
