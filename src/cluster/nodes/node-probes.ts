/**
 * Tracks when the node lifecycle controller last saw each node renew its lease (the node's probe timestamp),
 * and which nodes a monitor pass has to visit. For a healthy node that renews on time, a visit only updates
 * that timestamp. The simulator skips such visits, and reconstructs the timestamp from the times of the
 * passes when it is needed.
 */
import type { Micros } from "../../base/units/time.ts";
import type { NodeLeases } from "./leases.ts";

export class NodeProbes {
  readonly #leases: NodeLeases;
  #graceUs: Micros = 0;
  /**
   * For each node, `#seenUs` is the time of the last lease renewal that the controller has observed.
   * `#probeUs` is the time at which it first observed that renewal, or -1 before its first check.
   */
  #seenUs: Float64Array = new Float64Array(0);
  #probeUs: Float64Array = new Float64Array(0);
  /**
   * The times of recent passes in ascending order, as far back as they are needed to reconstruct probe
   * timestamps.
   */
  #passesUs: Micros[] = [];
  /** When the controller last observed each node's return from Unknown. */
  readonly #returnedUs = new Map<number, Micros>();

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
    this.#returnedUs.clear();
  }

  /**
   * A transition of the Ready condition restarts the grace period (tryUpdateNodeHealth). The status report itself
   * counts only once its kubelet has the response, and a pass may run before that.
   */
  returned(node: number, now: Micros): void {
    this.#returnedUs.set(node, now);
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

  /**
   * Records when a node monitor pass ran. The simulator skips healthy nodes in a pass, and later derives their
   * probe timestamps from these times.
   */
  recordPass(now: Micros): void {
    const passes = this.#passesUs;
    const since = (passes[passes.length - 1] ?? now) - this.#leases.longestGapUs - 2 * this.#graceUs;
    // Old entries are dropped in batches, because each splice moves the remaining entries.
    if (passes.length > 64 && (passes[32] as number) < since) passes.splice(0, 32);
    passes.push(now);
  }

  /**
   * Updates the node's probe timestamp if it has renewed its lease. Returns whether the controller has seen
   * no renewal for longer than the grace period.
   */
  probeTimedOut(node: number, now: Micros): boolean {
    const renewedUs = this.#catchUp(node, now);
    if (renewedUs > (this.#seenUs[node] as number)) {
      this.#seenUs[node] = renewedUs;
      this.#probeUs[node] = now;
    }
    return this.#isOverdue(node, now);
  }

  /** Returns what {@link probeTimedOut} would return, without recording a probe. */
  wouldTimeOut(node: number, now: Micros): boolean {
    if (this.#catchUp(node, now) > (this.#seenUs[node] as number)) return false;
    return this.#isOverdue(node, now);
  }

  /**
   * A pass that sees a new node status but no new lease renewal drops its saved copy of the Lease
   * (tryUpdateNodeHealth). The next pass then takes the old Lease for a renewal. If a node's last heartbeat was
   * such a status report, its grace period therefore starts one pass later.
   */
  #isOverdue(node: number, now: Micros): boolean {
    const probeUs = this.#probeUs[node] as number;
    if (now <= Math.max(probeUs, this.#returnedUs.get(node) ?? probeUs) + this.#graceUs) return false;
    const passes = this.#passesUs;
    const probing = passes.findLastIndex((passUs) => passUs <= probeUs);
    const [beforeUs, afterUs] = [passes[probing - 1], passes[probing + 1]];
    if (beforeUs === undefined || afterUs === undefined) return true;
    const sawOnlyStatus =
      this.#leases.lastLeaseRenewal(node, now) <= beforeUs && this.#leases.reports(node).lastUs > beforeUs;
    return !sawOnlyStatus || now > afterUs + this.#graceUs;
  }

  /**
   * Updates the node's probe timestamp as if the earlier monitor passes had not skipped the node. Returns the
   * time of the node's last lease renewal up to `now`.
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
