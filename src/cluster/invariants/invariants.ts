/**
 * Invariants that must hold after every event of every run, whatever failures are injected.
 * The checks are enabled in tests. A violation is a bug in Seatrial.
 */

import { assert } from "../../base/assert.ts";
import type { Quantity } from "../../base/units/quantity.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import { isProvidedByDevices } from "../../kube/api/devices.ts";
import { TAINT_NOT_READY, TAINT_UNREACHABLE } from "../../kube/api/well-known.ts";
import { podRequestsOf, type Requests } from "../../policies/framework/pod-requests.ts";
import { RaftInvariants } from "../../raft/checkers.ts";
import type { RaftNode } from "../../raft/node.ts";
import { checkPodNetwork } from "../container-network/network-invariants.ts";
import type { PodRecord } from "../store/records.ts";
import type { ApiChange } from "../store/writes.ts";
import { AutoscalingInvariants } from "./autoscaling-invariants.ts";
import type { CheckedCluster } from "./checked-cluster.ts";
import { ControlPlaneInvariants } from "./control-plane-invariants.ts";
import { PodInvariants, STALE_US } from "./pod-invariants.ts";
import { TrafficInvariants } from "./traffic-invariants.ts";

/**
 * When a node changes between not-ready and unreachable, the node lifecycle controller adds the new NoExecute
 * taint before it removes the old one (SwapNodeControllerTaint). Even with retries, a node may have both for
 * at most this long.
 */
const SWAP_MAX_US = 30 * SECOND;

export class Invariants {
  readonly #cluster: CheckedCluster;
  #raft = new RaftInvariants();
  #etcdRecoveries = 0;
  readonly #pods: PodInvariants;
  readonly #controlPlane: ControlPlaneInvariants;
  readonly #traffic: TrafficInvariants;
  /**
   * The number of pod IP allocations and releases at the last check. It is used to skip the pod network check
   * when nothing has changed.
   */
  #addressChanges = -1;
  readonly #autoscaling: AutoscalingInvariants | undefined;
  /**
   * The `RaftNode` object last seen for each etcd member. A different object means that the member crashed
   * and restarted.
   */
  readonly #raftNodes = new Map<number, RaftNode>();
  readonly #dirtyNodes = new Set<number>();
  readonly #terminal = new Map<number, string>();
  readonly #boundTo = new Map<number, number>();
  /**
   * Pods that bypassed the scheduler, because they were bound from the start or set `nodeName`. They may
   * overcommit their node.
   */
  readonly #placedByName = new Set<number>();
  readonly #requests = new Map<object, Requests>();
  /**
   * The nodes that have both the not-ready and the unreachable NoExecute taint, each with the time at which
   * it got the second one.
   */
  readonly #swapping = new Map<number, Micros>();
  #revision: number;
  /** The number of checks so far, so that tests can verify that checks ran. */
  checks = 0;

  constructor(cluster: CheckedCluster) {
    this.#cluster = cluster;
    this.#revision = cluster.store.revision;
    this.#pods = new PodInvariants(cluster);
    this.#controlPlane = new ControlPlaneInvariants(cluster);
    this.#traffic = new TrafficInvariants(cluster);
    this.#autoscaling = cluster.parts && new AutoscalingInvariants(cluster.parts);
    for (const pod of cluster.store.pods) this.#adopt(pod);
    cluster.store.listen((change) => this.#onChange(change));
    cluster.etcd.observe(() => {
      this.#checkRaft();
      this.#controlPlane.checkQuorum();
    });
  }

  /** Records a pod that exists at the start of the run or is created already bound. */
  #adopt(pod: PodRecord): void {
    if (pod.node >= 0) {
      this.#boundTo.set(pod.id, pod.node);
      this.#placedByName.add(pod.id);
    }
    if (pod.phase === "Succeeded" || pod.phase === "Failed") this.#terminal.set(pod.id, pod.phase);
  }

  #checkPodNetwork(): void {
    const { pods, store, model } = this.#cluster;
    if (pods === undefined || model.network.podAddresses === undefined) return;
    const { changes } = pods.addresses;
    if (changes === this.#addressChanges && this.#dirtyNodes.size === 0) return;
    this.#addressChanges = changes;
    checkPodNetwork(store.livePods, pods, model.topology);
  }

  /**
   * Checks all invariants and throws an AssertionError that names the violated one. Call it after every
   * event.
   */
  check(): void {
    this.checks++;
    this.#checkLeaders();
    this.#checkPodNetwork();
    this.#pods.check();
    this.#controlPlane.check();
    this.#traffic.check();
    this.#autoscaling?.check();
    for (const node of this.#dirtyNodes) this.#checkNode(node);
    this.#dirtyNodes.clear();
    for (const [node, sinceUs] of this.#swapping) {
      const name = this.#cluster.model.topology.nodes[node]?.name;
      assert(
        this.#cluster.now() - sinceUs <= SWAP_MAX_US,
        `${name}: the not-ready and unreachable NoExecute taints must exclude each other`,
      );
    }
  }

  #onChange(change: ApiChange): void {
    const { store } = this.#cluster;
    assert(store.revision === this.#revision + 1, "each change must increase the revision by one");
    this.#revision = store.revision;
    this.#controlPlane.onChange(change);
    this.#pods.onChange(change);
    switch (change.type) {
      case "podBound":
        this.#podBound(change.pod);
        break;
      case "podStatus":
        this.#podStatus(change.pod);
        break;
      case "podAdded":
        this.#podAdded(change.pod);
        break;
      case "nodeTaints":
        this.#dirtyNodes.add(change.node);
        break;
      default:
        break;
    }
  }

  #podBound(pod: PodRecord): void {
    assert(!this.#boundTo.has(pod.id), `${pod.name}: spec.nodeName must be set at most once`);
    this.#boundTo.set(pod.id, pod.node);
    // The scheduler may not have seen recent bindings to this node, so only older ones count towards its
    // capacity here. If the node is overcommitted as a result, the kubelet rejects the pod
    // (node-admission.ts).
    const bound = this.#cluster.now() - STALE_US;
    this.#checkCapacity(pod.node, (other) => other === pod || other.boundUs <= bound);
    assert(
      pod.onlyNode < 0 || pod.onlyNode === pod.node,
      `${pod.name} must be bound to the node it is pinned to`,
    );
    this.#dirtyNodes.add(pod.node);
  }

  #podStatus(pod: PodRecord): void {
    const before = this.#terminal.get(pod.id);
    assert(
      before === undefined || before === pod.phase,
      `${pod.name}: the terminal phase ${before} must not change`,
    );
    if (pod.phase === "Succeeded" || pod.phase === "Failed") this.#terminal.set(pod.id, pod.phase);
    assert(!(pod.ready && pod.node < 0), `${pod.name} is Ready without a node`);
    if (pod.node >= 0) this.#dirtyNodes.add(pod.node);
  }

  #podAdded(pod: PodRecord): void {
    if (pod.node >= 0) {
      this.#adopt(pod);
      return;
    }
    if (pod.owner.kind !== "StatefulSet") return;
    let objects = 0;
    for (const other of this.#cluster.store.statefulSet(pod.owner.id).pods) {
      if (other.ordinal === pod.ordinal) objects++;
    }
    assert(objects === 1, `${pod.name}: a StatefulSet must have one pod per ordinal`);
  }

  /**
   * Checks that the running pods fit on the node, and tracks whether the node has both the not-ready and the
   * unreachable NoExecute taint.
   */
  #checkNode(id: number): void {
    const { store, parts } = this.#cluster;
    if (parts !== undefined) this.#checkCapacity(id, (pod) => parts.kubelets.isServing(pod));
    const has = (key: string): boolean =>
      store.node(id).taints.some((taint) => taint.key === key && taint.effect === "NoExecute");
    if (!has(TAINT_NOT_READY) || !has(TAINT_UNREACHABLE)) this.#swapping.delete(id);
    else if (!this.#swapping.has(id)) this.#swapping.set(id, this.#cluster.now());
  }

  /**
   * Checks that the resource requests of a node's pods do not exceed its allocatable resources. It sums only
   * the non-terminal pods that a scheduler placed and for which `counts` returns true.
   */
  #checkCapacity(id: number, counts: (pod: PodRecord) => boolean): void {
    const { store, model } = this.#cluster;
    const node = store.node(id);
    const machine = model.topology.nodes[id];
    assert(machine !== undefined, `node ${id} exists`);
    const sums = new Map<string, Quantity>();
    let pods = 0n;
    for (const pod of node.pods) {
      if (this.#terminal.has(pod.id) || this.#placedByName.has(pod.id) || !counts(pod)) continue;
      pods += 1_000_000_000n;
      for (const [name, amount] of this.#requestsOf(pod)) sums.set(name, (sums.get(name) ?? 0n) + amount);
    }
    sums.set("pods", pods);
    for (const [name, sum] of sums) {
      const limit = machine.allocatable[name] ?? 0n;
      if (limit === 0n && isProvidedByDevices(name, model.objects)) continue;
      assert(
        sum <= limit,
        `${machine.name}: ${name} requested ${sum} exceeds allocatable ${limit} (nano-units)`,
      );
    }
  }

  /** Checks Raft's safety invariants. It is called after each event of the nested etcd simulation. */
  #checkRaft(): void {
    const { recoveries } = this.#cluster.etcd;
    if (recoveries !== this.#etcdRecoveries) {
      // A recovered cluster is a new Raft group, which need not keep the terms and entries of the old one.
      this.#etcdRecoveries = recoveries;
      this.#raft = new RaftInvariants();
      this.#raftNodes.clear();
    }
    for (const node of this.#cluster.etcd.nodes()) {
      if (this.#raftNodes.size === 0) this.#raft.adoptSnapshot(node);
      const before = this.#raftNodes.get(node.id);
      if (before !== undefined && before !== node) this.#raft.crashed(node.id);
      this.#raftNodes.set(node.id, node);
      this.#raft.observe(node);
    }
  }

  #checkLeaders(): void {
    for (const election of this.#cluster.elections) {
      assert(election.leaders().length <= 1, "a lease must have at most one active leader");
    }
  }

  #requestsOf(pod: PodRecord): Requests {
    return this.#requests.getOrInsertComputed(
      pod.template.spec,
      () => podRequestsOf(pod.template.spec).effective,
    );
  }
}
