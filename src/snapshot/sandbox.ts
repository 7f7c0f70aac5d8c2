/** A copy of the cluster in which changes can be tried for one pod and then rolled back. */

import { assert } from "../base/assert.ts";
import type { Node } from "../kube/api/nodes.ts";
import type { Pod } from "../kube/api/pods.ts";
import type { PlacedPod, PlacementCluster } from "../placement/cluster.ts";
import { daemonPodsFor, nodeLike } from "../placement/nodes.ts";
import type { Rejection } from "../policies/framework/decision.ts";
import type { PodInfo } from "../policies/framework/pod-info.ts";
import {
  type Change,
  changeNode,
  changePod,
  isNodeChange,
  isPodChange,
  labelledNode,
  movedPod,
} from "./changes.ts";

/**
 * A cost estimate for the search budget. A plugin that counts this many pods for an affinity or spread
 * constraint takes about as long as checking one pod against one node.
 */
const PODS_PER_CHECK = 700;

/**
 * The sandbox works on one pod at a time, called the current pod. That pod is unbound in the sandbox's copy
 * of the cluster, and is checked with its own scheduler profile. After a rollback, the order of nodes and
 * pods may differ from the original cluster's, which does not affect feasibility.
 */
export class Sandbox {
  readonly cluster: PlacementCluster;
  #pod: PlacedPod | undefined;
  readonly #undo: (() => void)[] = [];
  #work = 0;
  /**
   * A cached copy of the current pod without its pod affinity and spread constraints. {@link check} uses it
   * for a cheap first check.
   */
  #plain: { readonly of: PodInfo; readonly info: PodInfo } | undefined;

  constructor(cluster: PlacementCluster) {
    this.cluster = cluster.copy();
  }

  /**
   * The cost of all feasibility checks so far, which searches use as their budget. Checking one pod against
   * one node costs 1. A pod with affinity or spread constraints costs more, because the plugins count the
   * cluster's pods.
   */
  get work(): number {
    return this.#work;
  }

  get pod(): Pod {
    return this.#current().object;
  }

  get info(): PodInfo {
    return this.#current().info;
  }

  /**
   * Makes this the current pod and unbinds it from its node. The changes made for the previous pod are rolled
   * back.
   */
  selectPod(key: string): void {
    this.release();
    const before = this.cluster.removePod(key);
    const { nodeName, ...spec } = before.object.spec;
    const { nominatedNodeName, ...status } = before.object.status;
    this.#pod = this.cluster.addPod({ ...before.object, spec, status }, { single: true });
    this.#undo.push(() => {
      this.cluster.removePod(key);
      this.#putBack(before);
      this.#pod = undefined;
    });
  }

  /** Rolls back all changes and releases the current pod. */
  release(): void {
    this.#rewind(0);
  }

  /** Refreshes the current pod after a caller has removed it from `cluster` and added it again unchanged. */
  resume(key: string): void {
    assert(this.#pod?.key === key, "the pod is the sandbox's current pod");
    this.#pod = this.cluster.pod(key);
  }

  /** Returns a checkpoint. Passing it to {@link rollBack} undoes the changes made after this call. */
  mark(): number {
    return this.#undo.length;
  }

  rollBack(mark: number): void {
    assert(mark >= 1, "a rollback keeps the current pod");
    this.#rewind(mark);
  }

  /** Returns why the node rejects the current pod, or undefined if it is feasible. */
  check(node: string): Rejection | undefined {
    const counting = this.#countingWork(this.info);
    // First check the pod without its affinity and spread constraints, which are expensive to evaluate.
    // kube-scheduler also runs the other filters first.
    const plain = counting > 0 ? this.#check(this.#withoutRules(), node) : undefined;
    if (plain !== undefined) return plain;
    this.#work += counting;
    return this.#check(this.info, node);
  }

  /** Like {@link check}, with changes that are rolled back afterwards. */
  checkWith(changes: readonly Change[], node: string): Rejection | undefined {
    const mark = this.mark();
    for (const change of changes) this.apply(change);
    const rejection = this.check(node);
    this.rollBack(mark);
    return rejection;
  }

  /** Like {@link check}, for any pod that is not on that node. */
  checkPod(info: PodInfo, node: string): Rejection | undefined {
    if (info === this.#pod?.info) return this.check(node);
    this.#work += this.#countingWork(info);
    return this.#check(info, node);
  }

  #check(info: PodInfo, node: string): Rejection | undefined {
    this.#work++;
    const framework = this.cluster.framework(info);
    assert(framework !== undefined, "the pod has a profile");
    return framework.check(info, this.cluster.nodeId(node));
  }

  /**
   * Returns a copy of the current pod without pod affinity, anti-affinity and topology spread constraints.
   */
  #withoutRules(): PodInfo {
    if (this.#plain?.of !== this.info) {
      const { shape } = this.info;
      const bare = {
        ...shape,
        requiredAffinity: [],
        requiredAntiAffinity: [],
        preferredAffinity: [],
        preferredAntiAffinity: [],
        spreadConstraints: [],
        defaultSpreadSelector: undefined,
      };
      this.#plain = { of: this.info, info: { ...this.info, shape: bare } };
    }
    return this.#plain.info;
  }

  /** Returns the PreEnqueue rejection, or undefined if the pod may enter the queue. */
  gate(): Rejection | undefined {
    return this.cluster.framework(this.info)?.preEnqueue(this.info);
  }

  /** Returns the names of the feasible nodes, in node order. */
  feasible(): string[] {
    const framework = this.cluster.framework(this.info);
    const { cache } = this.cluster;
    return (framework?.diagnose(this.info).nodes ?? []).flatMap(({ kind, node }) =>
      kind === "feasible" ? [cache.node(node).name] : [],
    );
  }

  apply(change: Change): void {
    const { cluster } = this;
    if (isPodChange(change)) {
      this.#replacePod(changePod(this.pod, change));
    } else if (isNodeChange(change)) {
      this.#replaceNode(changeNode(this.#node(change.node), change));
    } else if (change.kind === "removePod") {
      const removed = cluster.removePod(change.pod);
      this.#undo.push(() => this.#putBack(removed));
    } else if (change.kind === "movePod") {
      const moved = cluster.removePod(change.pod);
      cluster.addPod(movedPod(moved.object, change.to), { single: true });
      this.#undo.push(() => {
        cluster.removePod(change.pod);
        this.#putBack(moved);
      });
    } else if (change.kind === "labelNodes") {
      for (const node of cluster.nodes) this.#replaceNode(labelledNode(node, change));
    } else {
      cluster.addNode(nodeLike(this.#node(change.like), change.name, change.labels));
      const likes = cluster.podsOn(change.like).map(({ object }) => object);
      for (const pod of daemonPodsFor(change.name, change.like, likes)) cluster.addPod(pod, { single: true });
      this.#undo.push(() => cluster.removeNode(change.name));
    }
  }

  /**
   * Returns the extra cost of PreFilter, which counts all pods for a pod with affinity or spread constraints.
   */
  #countingWork({ shape }: PodInfo): number {
    const { requiredAffinity, requiredAntiAffinity, spreadConstraints } = shape;
    const counts = requiredAffinity.length + requiredAntiAffinity.length + spreadConstraints.length > 0;
    return counts ? this.cluster.podCount / PODS_PER_CHECK : 0;
  }

  /** A pod that was scheduled after the snapshot was read has a node, although its object names none. */
  #putBack({ key, object, node }: PlacedPod): void {
    if (this.cluster.addPod(object).node === undefined && node !== undefined) this.cluster.bind(key, node);
  }

  #node(name: string): Node {
    const node = this.cluster.node(name);
    assert(node !== undefined, `${name} is a node of the cluster`);
    return node;
  }

  #replacePod(after: Pod): void {
    const { key, object: before } = this.#current();
    const put = (object: Pod): void => {
      this.cluster.removePod(key);
      this.#pod = this.cluster.addPod(object, { single: true });
    };
    put(after);
    this.#undo.push(() => put(before));
  }

  #replaceNode(after: Node): void {
    const before = this.#node(after.metadata.name);
    this.cluster.replaceNode(after);
    this.#undo.push(() => this.cluster.replaceNode(before));
  }

  #rewind(mark: number): void {
    while (this.#undo.length > mark) this.#undo.pop()?.();
  }

  #current(): PlacedPod {
    assert(this.#pod !== undefined, "the sandbox has a current pod");
    return this.#pod;
  }
}
