/**
 * Control-plane invariants: writes need an etcd quorum, watches deliver changes in order, and NoExecute
 * taints respect the eviction rate.
 */

import { assert } from "../../base/assert.ts";
import { hasTrait } from "../../base/failures/failure-kinds.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import { TAINT_NOT_READY, TAINT_UNREACHABLE } from "../../kube/api/well-known.ts";
import type { ApiChange } from "../store/writes.ts";
import type { CheckedCluster } from "./checked-cluster.ts";

/** A write can still commit this long after the quorum is lost, because acknowledgements may be in flight. */
const IN_FLIGHT_US = SECOND;
/**
 * The time that the node lifecycle controller is allowed to take to notice that no node is Ready any more and
 * to stop adding NoExecute taints. It includes taints that were already queued.
 */
const DETECTION_US = 30 * SECOND;

/**
 * Returns whether a paused process resumed recently. Such a process acts on its stale view of the cluster
 * until its leader election renew deadline has passed, and its requests may arrive even later. Some
 * invariants are relaxed during that time.
 */
export function hasRecentlyResumedProcess({ model, now }: CheckedCluster): boolean {
  const { renewDeadlineUs } = model.controlPlane.controllerManager.leaderElection;
  return model.failures.some(({ kind, occurrence, repairUs }) => {
    if (!hasTrait(kind, "pausesProcesses") || occurrence.kind !== "at" || repairUs?.kind !== "constant")
      return false;
    return occurrence.timesUs.some((atUs) => {
      const awakeUs = now() - atUs - repairUs.value;
      return awakeUs >= 0 && awakeUs <= renewDeadlineUs + DETECTION_US;
    });
  });
}

/**
 * Returns whether an etcd member's disk is slow or was slow recently. Writes that were sent at different
 * times may then be applied in a burst.
 */
function isDiskSlow({ model, now }: CheckedCluster): boolean {
  return model.failures.some(({ kind, targets, occurrence, repairUs }) => {
    if (!hasTrait(kind, "slowsDisks") || targets[0]?.kind !== "etcdMember" || occurrence.kind !== "at")
      return false;
    const durationUs = repairUs?.kind === "constant" ? repairUs.value : Number.POSITIVE_INFINITY;
    return occurrence.timesUs.some((atUs) => now() >= atUs && now() <= atUs + durationUs + DETECTION_US);
  });
}

export class ControlPlaneInvariants {
  readonly #cluster: CheckedCluster;
  #quorumLostUs: Micros | undefined;
  #noneReadyUs: Micros | undefined;
  /** The sequence number of each API change, in the order in which the store applied the changes. */
  readonly #order = new WeakMap<ApiChange, number>();
  #changes = 0;
  /** The sequence number of the last API change that was delivered to each centre's watchers. */
  readonly #delivered = new Map<number, number>();
  /**
   * A token bucket for each centre (zone), which mirrors the node lifecycle controller's rate limiter for
   * NoExecute taints.
   */
  readonly #tokens = new Map<number, { readonly left: number; readonly atUs: Micros }>();
  #leader = -1;
  /**
   * `#writtenUs` is the time of the last API write, and `#writeGapUs` is the length of the period without
   * writes before it.
   */
  #writtenUs: Micros = 0;
  #writeGapUs: Micros = 0;

  constructor(cluster: CheckedCluster) {
    this.#cluster = cluster;
    // Setting up the initial objects may already have produced changes.
    for (const change of cluster.store.changes) this.#order.set(change, ++this.#changes);
    cluster.parts?.api.onDispatch((centre, change) => this.#checkDispatch(centre, change));
  }

  onChange(change: ApiChange): void {
    this.#order.set(change, ++this.#changes);
    const { now, model } = this.#cluster;
    if (now() > this.#writtenUs) this.#writeGapUs = now() - this.#writtenUs;
    this.#writtenUs = now();
    if (model.controlPlane.mode === "ideal") return;
    // Check the quorum again, because it may have just returned. An etcd member that was restarted with
    // --force-new-cluster already applies writes while it boots.
    if (this.#quorumLostUs !== undefined) this.checkQuorum();
    assert(
      this.#quorumLostUs === undefined || now() - this.#quorumLostUs <= IN_FLIGHT_US,
      `a write is applied while etcd has no quorum (${change.type})`,
    );
    if (change.type === "nodeTaints") this.#checkEvictionRate(change.node);
  }

  check(): void {
    const { store, now, model, elections } = this.#cluster;
    if (model.controlPlane.mode === "ideal") return;
    this.checkQuorum();
    if (store.nodes.some(({ exists, ready }) => exists && ready === "True")) this.#noneReadyUs = undefined;
    else this.#noneReadyUs ??= now();
    const leader = elections[0]?.leaders()[0] ?? -1;
    // A new controller-manager leader starts with fresh eviction rate limiters.
    if (leader !== this.#leader) this.#tokens.clear();
    this.#leader = leader;
  }

  /**
   * Updates the time since which etcd has had no quorum. It is called after each event of the cluster and of
   * the nested etcd simulation.
   */
  checkQuorum(): void {
    if (this.#hasMajority()) this.#quorumLostUs = undefined;
    else this.#quorumLostUs ??= this.#cluster.now();
  }

  /**
   * Returns whether some running etcd member can reach a majority of the voting members, counting itself. The
   * network must work in both directions.
   */
  #hasMajority(): boolean {
    const { parts, etcd } = this.#cluster;
    const voters = etcd.voters();
    // An etcd outside the cluster has no simulated members.
    if (voters.length === 0) return true;
    const up = voters.flatMap((member) => (etcd.memberUp(member) ? [etcd.memberCentre(member)] : []));
    // This checks the network links rather than the members' TCP connections, which take a while to recover
    // after a partition heals.
    const isCut = (from: number, to: number): boolean =>
      parts !== undefined && (parts.network.isCut(from, to) || parts.network.isCut(to, from));
    const reached = (from: number): number => up.filter((to) => !isCut(from, to)).length;
    return up.some((centre) => 2 * reached(centre) > voters.length);
  }

  /** Checks that a centre receives changes in order, exactly once, and only while it has power. */
  #checkDispatch(centre: number, change: ApiChange): void {
    const { parts, now, model } = this.#cluster;
    if (parts === undefined || model.controlPlane.mode === "ideal") return;
    const order = this.#order.get(change) ?? 0;
    assert(order > 0, "a watcher receives a change that the store never made");
    assert(
      order > (this.#delivered.get(centre) ?? 0),
      `centre ${centre} receives a change twice or out of order (${now()})`,
    );
    this.#delivered.set(centre, order);
    assert(parts.network.isCentrePowered(centre), `centre ${centre} receives a change while it has no power`);
  }

  /**
   * Checks a zone's rate limit on NoExecute taints (RateLimitedTimedQueue in nodelifecycle). The first node
   * may be tainted at once, and further nodes no faster than --node-eviction-rate.
   */
  #checkEvictionRate(node: number): void {
    const { store, model, now } = this.#cluster;
    const taintCount = store
      .node(node)
      .taints.filter(
        ({ key, effect }) => effect === "NoExecute" && (key === TAINT_NOT_READY || key === TAINT_UNREACHABLE),
      ).length;
    const before = this.#taintCounts.get(node) ?? 0;
    this.#taintCounts.set(node, taintCount);
    // Only a node's first NoExecute taint is rate-limited. Swapping not-ready for unreachable, or the
    // reverse, is not.
    if (taintCount !== 1 || before !== 0) return;
    assert(
      this.#noneReadyUs === undefined ||
        now() - this.#noneReadyUs <= DETECTION_US ||
        hasRecentlyResumedProcess(this.#cluster),
      "a node gets a NoExecute taint while no node is Ready",
    );
    const centre = model.topology.nodes[node]?.centre ?? -1;
    const { nodeEvictionRate } = model.controlPlane.controllerManager;
    const last = this.#tokens.get(centre) ?? { left: 1, atUs: now() };
    const left = Math.min(1, last.left + ((now() - last.atUs) / SECOND) * nodeEvictionRate) - 1;
    // The check needs some slack. Request latency varies, especially with a slow etcd disk, so two taints can
    // be applied closer together than they were sent. A former leader that has resumed from a pause also adds
    // taints, using its own rate limiter.
    const stalledUs = isDiskSlow(this.#cluster) ? this.#writeGapUs : 0;
    const allowance =
      (stalledUs / SECOND) * nodeEvictionRate + (hasRecentlyResumedProcess(this.#cluster) ? 1 : 0);
    assert(
      left >= -TOKEN_TOLERANCE - allowance,
      `nodes of centre ${centre} are tainted faster than the eviction rate`,
    );
    this.#tokens.set(centre, { left, atUs: now() });
  }

  /** The number of not-ready and unreachable NoExecute taints on each node. */
  readonly #taintCounts = new Map<number, number>();
}

const TOKEN_TOLERANCE = 0.6;
