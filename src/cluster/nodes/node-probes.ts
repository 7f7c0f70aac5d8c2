/**
 * Tracks when the node lifecycle controller last saw each node renew (its probe timestamp), and which nodes a
 * monitor pass has to visit. Visiting a healthy node that renews on time only updates that timestamp. Such
 * visits are skipped, and the timestamp is reconstructed from the times of the passes when it is needed.
 */
import type { Micros } from "../../base/units/time.js";
import type { NodeLeases } from "./leases.js";

export class NodeProbes {
  readonly #leases: NodeLeases;
  #graceUs: Micros = 0;
  /**
   * For each node, the last renewal that was observed and the time at which it was first observed (-1 before
   * the first probe).
   */
  #seenUs: Float64Array = new Float64Array(0);
  #probeUs: Float64Array = new Float64Array(0);
  /**
   * The times of recent passes in ascending order, as far back as they are needed to reconstruct probe
   * timestamps.
   */
  #passesUs: Micros[] = [];

  constructor(leases: NodeLeases) {
    this.#leases = leases;
  }

  /**
   * Resets all state for a new leader, which waits for `graceUs` before it treats any node as unresponsive.
   */
  start(nodes: number, graceUs: Micros): void {
    this.#graceUs = graceUs;
    this.#seenUs = new Float64Array(nodes).fill(Number.NEGATIVE_INFINITY);
    this.#probeUs = new Float64Array(nodes).fill(-1);
    this.#passesUs = [];
  }

  /** Restarts the grace period of every node. */
  restartGrace(now: Micros): void {
    for (let node = 0; node < this.#seenUs.length; node++) this.#catchUp(node, now);
    this.#probeUs.fill(now);
  }

  /**
   * Returns the nodes that may have missed renewals, or undefined if any node may time out because the grace
   * period is shorter than the renewal interval.
   */
  irregularNodes(): Iterable<number> | undefined {
    return this.#graceUs < this.#leases.longestGapUs ? undefined : this.#leases.irregular;
  }

  /** Records a pass, which counts as a probe of every node that it does not visit. */
  recordPass(now: Micros): void {
    const passes = this.#passesUs;
    const since = (passes[passes.length - 1] ?? now) - this.#leases.longestGapUs;
    // Old entries are dropped in batches, because each splice moves the remaining entries.
    if (passes.length > 64 && (passes[32] as number) < since) passes.splice(0, 32);
    passes.push(now);
  }

  /** Probes the node and returns whether it has not renewed for longer than the grace period. */
  probeTimedOut(node: number, now: Micros): boolean {
    const renewedUs = this.#catchUp(node, now);
    if (renewedUs > (this.#seenUs[node] as number)) {
      this.#seenUs[node] = renewedUs;
      this.#probeUs[node] = now;
    }
    return now > (this.#probeUs[node] as number) + this.#graceUs;
  }

  /** Returns what {@link probeTimedOut} would return, without recording a probe. */
  wouldTimeOut(node: number, now: Micros): boolean {
    if (this.#catchUp(node, now) > (this.#seenUs[node] as number)) return false;
    return now > (this.#probeUs[node] as number) + this.#graceUs;
  }

  /**
   * Reconstructs what the passes that skipped the node would have observed. Returns the node's last renewal
   * up to `now`.
   */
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
