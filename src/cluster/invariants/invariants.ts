/**
 * What must hold after every event of every run, whatever fails (docs/concepts/control-plane.md). On in tests; a
 * violation is a bug in Seatrial.
 */

import { assert } from "../../base/assert.js";
import type { Quantity } from "../../base/units/quantity.js";
import { type Micros, SECOND } from "../../base/units/time.js";
import { TAINT_NOT_READY, TAINT_UNREACHABLE } from "../../kube/api/well-known.js";
import { podRequestsOf, type Requests } from "../../policies/framework/pod-requests.js";
import { RaftInvariants } from "../../raft/checkers.js";
import type { RaftNode } from "../../raft/node.js";
import { checkPodNetwork } from "../container-network/network-invariants.js";
import type { PodRecord } from "../store/records.js";
import type { ApiChange } from "../store/writes.js";
import { ControlRules } from "./invariants-control.js";
import { ElasticityRules } from "./invariants-elasticity.js";
import { PodRules, STALE_US } from "./invariants-pods.js";
import { UserRules } from "./invariants-users.js";
import type { Watched } from "./watched.js";

/** One NoExecute taint is put on before the other is taken off (SwapNodeControllerTaint); with retries that is soon. */
const SWAP_MAX_US = 30 * SECOND;

export class Invariants {
  readonly #watched: Watched;
  readonly #raft = new RaftInvariants();
  readonly #pods: PodRules;
  readonly #control: ControlRules;
  readonly #users: UserRules;
  /** Of the pods' addresses, when they were last looked at. */
  #addresses = -1;
  readonly #elasticity: ElasticityRules | undefined;
  /** Of each member the node seen last: another one means that it crashed. */
  readonly #raftNodes = new Map<number, RaftNode>();
  readonly #dirtyNodes = new Set<number>();
  readonly #terminal = new Map<number, string>();
  readonly #boundTo = new Map<number, number>();
  /** Pods that no scheduler placed: they were there from the start, or named their node. They may overcommit it. */
  readonly #placedByName = new Set<number>();
  readonly #requests = new Map<object, Requests>();
  /** Nodes with both of the controller's NoExecute taints, and since when. */
  readonly #swapping = new Map<number, Micros>();
  #revision: number;
  /** Looks taken, for tests that want to know that there were any. */
  checks = 0;

  constructor(watched: Watched) {
    this.#watched = watched;
    this.#revision = watched.store.revision;
    this.#pods = new PodRules(watched);
    this.#control = new ControlRules(watched);
    this.#users = new UserRules(watched);
    this.#elasticity = watched.parts && new ElasticityRules(watched.parts);
    for (const pod of watched.store.pods) this.#takeOver(pod);
    watched.store.listen((change) => this.#onChange(change));
    watched.etcd.observe(() => {
      this.#checkRaft();
      this.#control.checkQuorum();
    });
  }

  /** A pod of the objects that the run begins with. */
  #takeOver(pod: PodRecord): void {
    if (pod.node >= 0) {
      this.#boundTo.set(pod.id, pod.node);
      this.#placedByName.add(pod.id);
    }
    if (pod.phase === "Succeeded" || pod.phase === "Failed") this.#terminal.set(pod.id, pod.phase);
  }

  #checkPodNetwork(): void {
    const { pods, store, model } = this.#watched;
    if (pods === undefined || model.network.podAddresses === undefined) return;
    const { changes } = pods.addresses;
    if (changes === this.#addresses && this.#dirtyNodes.size === 0) return;
    this.#addresses = changes;
    checkPodNetwork(store.livePods, pods, model.topology);
  }

  /** To be called after every event. Throws an AssertionError that names the broken rule. */
  check(): void {
    this.checks++;
    this.#checkLeaders();
    this.#checkPodNetwork();
    this.#pods.check();
    this.#control.check();
    this.#users.check();
    this.#elasticity?.check();
    for (const node of this.#dirtyNodes) this.#checkNode(node);
    this.#dirtyNodes.clear();
    for (const [node, sinceUs] of this.#swapping) {
      const name = this.#watched.model.topology.nodes[node]?.name;
      assert(
        this.#watched.now() - sinceUs <= SWAP_MAX_US,
        `${name}: NoExecute not-ready and unreachable exclude each other`,
      );
    }
  }

  #onChange(change: ApiChange): void {
    const { store } = this.#watched;
    assert(store.revision === this.#revision + 1, "revisions grow by one, change by change");
    this.#revision = store.revision;
    this.#control.onChange(change);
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
      case "endpoints":
        for (const id of change.pods) {
          assert(
            store.pod(id).services.includes(change.service) && store.pod(id).readyUs >= 0,
            `endpoint ${store.pod(id).name} is a pod of its service that was Ready once`,
          );
        }
        break;
      default:
        break;
    }
  }

  #podBound(pod: PodRecord): void {
    assert(!this.#boundTo.has(pod.id), `${pod.name}: spec.nodeName is set at most once`);
    this.#boundTo.set(pod.id, pod.node);
    // What its scheduler could not know of its kubelet turns away (node-admission.ts).
    const bound = this.#watched.now() - STALE_US;
    this.#checkRoom(pod.node, (other) => other === pod || other.boundUs <= bound);
    assert(pod.onlyNode < 0 || pod.onlyNode === pod.node, `${pod.name} is bound to the node it is made for`);
    this.#dirtyNodes.add(pod.node);
  }

  #podStatus(pod: PodRecord): void {
    const before = this.#terminal.get(pod.id);
    assert(before === undefined || before === pod.phase, `${pod.name}: phase ${before} is for good`);
    if (pod.phase === "Succeeded" || pod.phase === "Failed") this.#terminal.set(pod.id, pod.phase);
    assert(!(pod.ready && pod.node < 0), `${pod.name} is Ready without a node`);
    if (pod.node >= 0) this.#dirtyNodes.add(pod.node);
  }

  #podAdded(pod: PodRecord): void {
    if (pod.node >= 0) {
      this.#takeOver(pod);
      return;
    }
    if (pod.owner.kind !== "StatefulSet") return;
    let objects = 0;
    for (const other of this.#watched.store.statefulSet(pod.owner.id).pods) {
      if (other.ordinal === pod.ordinal) objects++;
    }
    assert(objects === 1, `${pod.name}: a StatefulSet has one object an ordinal`);
  }

  /** What runs on a node fits there; no contradictory taints. */
  #checkNode(id: number): void {
    const { store, parts } = this.#watched;
    if (parts !== undefined) this.#checkRoom(id, (pod) => parts.kubelets.isServing(pod));
    const has = (key: string): boolean =>
      store.node(id).taints.some((taint) => taint.key === key && taint.effect === "NoExecute");
    if (!has(TAINT_NOT_READY) || !has(TAINT_UNREACHABLE)) this.#swapping.delete(id);
    else if (!this.#swapping.has(id)) this.#swapping.set(id, this.#watched.now());
  }

  /** Requested ≤ allocatable, over those pods that `counts` names and a scheduler placed. */
  #checkRoom(id: number, counts: (pod: PodRecord) => boolean): void {
    const { store, model } = this.#watched;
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
      assert(sum <= limit, `${machine.name}: ${name} requested ${sum} ≤ allocatable ${limit} (nano-units)`);
    }
  }

  /** After each event of etcd's own. */
  #checkRaft(): void {
    for (const node of this.#watched.etcd.nodes()) {
      const before = this.#raftNodes.get(node.id);
      if (before !== undefined && before !== node) this.#raft.crashed(node.id);
      this.#raftNodes.set(node.id, node);
      this.#raft.observe(node);
    }
  }

  #checkLeaders(): void {
    for (const election of this.#watched.elections) {
      assert(election.leaders().length <= 1, "at most one active leader a lease");
    }
  }

  #requestsOf(pod: PodRecord): Requests {
    let requests = this.#requests.get(pod.template.spec);
    if (requests === undefined) {
      requests = podRequestsOf(pod.template.spec).effective;
      this.#requests.set(pod.template.spec, requests);
    }
    return requests;
  }
}
