/**
 * When the node lifecycle controller last saw each node renew, and which nodes a monitor pass has to look at. A pass over a
 * node that is well and renews on time changes nothing but the moment of that look, and what it would have found follows
 * from the moments of the passes; so it is left out until somebody looks again.
 */
import type { Micros } from "../../base/units/time.js";
import type { LeaseBook } from "./leases.js";

export class NodeProbes {
  readonly #leases: LeaseBook;
  #graceUs: Micros = 0;
  /** Last renewal seen and when it was first seen, by node; -1: never looked. */
  #seenUs: Float64Array = new Float64Array(0);
  #probeUs: Float64Array = new Float64Array(0);
  /** Moments of passes that left nodes out, ascending; the latest and those that a renewal before it may need. */
  #passesUs: Micros[] = [];

  constructor(leases: LeaseBook) {
    this.#leases = leases;
  }

  /** A new leader has seen nobody; it waits for `graceUs` before it counts a node as silent. */
  start(nodes: number, graceUs: Micros): void {
    this.#graceUs = graceUs;
    this.#seenUs = new Float64Array(nodes).fill(Number.NEGATIVE_INFINITY);
    this.#probeUs = new Float64Array(nodes).fill(-1);
    this.#passesUs = [];
  }

  /** Every node's grace begins anew. */
  restartGrace(now: Micros): void {
    for (let node = 0; node < this.#seenUs.length; node++) this.#catchUp(node, now);
    this.#probeUs.fill(now);
  }

  /** Nodes that may be silent, or have been; undefined where any node may, since the grace is shorter than a renewal's interval. */
  doubtful(): Iterable<number> | undefined {
    return this.#graceUs < this.#leases.longestGapUs ? undefined : this.#leases.irregular;
  }

  /** A pass looks at this moment at every node that it does not visit one by one. */
  passed(now: Micros): void {
    const passes = this.#passesUs;
    const since = (passes[passes.length - 1] ?? now) - this.#leases.longestGapUs;
    // Seldom, since each time moves what stays.
    if (passes.length > 64 && (passes[32] as number) < since) passes.splice(0, 32);
    passes.push(now);
  }

  /** Takes in renewals; has the node been silent for longer than the grace period? */
  silent(node: number, now: Micros): boolean {
    const renewedUs = this.#catchUp(node, now);
    if (renewedUs > (this.#seenUs[node] as number)) {
      this.#seenUs[node] = renewedUs;
      this.#probeUs[node] = now;
    }
    return now > (this.#probeUs[node] as number) + this.#graceUs;
  }

  /** As {@link silent} would say now, without taking anything in. */
  wouldBeSilent(node: number, now: Micros): boolean {
    if (this.#catchUp(node, now) > (this.#seenUs[node] as number)) return false;
    return now > (this.#probeUs[node] as number) + this.#graceUs;
  }

  /** What the passes that left it out would have seen of the node. Returns its last renewal by `now`. */
  #catchUp(node: number, now: Micros): Micros {
    const renewedUs = this.#leases.lastRenewal(node, now);
    const passes = this.#passesUs;
    let first = passes.length;
    if (renewedUs <= (this.#seenUs[node] as number)) return renewedUs;
    while (first > 0 && (passes[first - 1] as number) >= renewedUs) first--;
    if (first < passes.length) {
      this.#seenUs[node] = renewedUs;
      this.#probeUs[node] = passes[first] as number;
    }
    return renewedUs;
  }
}
