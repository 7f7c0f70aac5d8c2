/**
 * The cluster snapshot on which a node autoscaler tries out changes (simulator/clustersnapshot). Nodes and
 * pods are added to and removed from a scheduler cache, and the scheduler's own filters decide what fits. All
 * changes since a fork can be reverted.
 */
import { assert } from "../../../../base/assert.ts";
import type { SchedulerCache } from "../../../../policies/framework/cache.ts";
import type { Rejection } from "../../../../policies/framework/decision.ts";
import type { FilterRunner } from "../../../../policies/framework/filter-runner.ts";
import { compileNode, type NodeFacts } from "../../../../policies/framework/node.ts";
import type { PodInfo } from "../../../../policies/framework/pod-info.ts";
import type { NodeTemplate } from "./types.ts";

const HOSTNAME = "kubernetes.io/hostname";

export class ClusterSimulation {
  readonly cache: SchedulerCache;
  readonly #filters: FilterRunner;
  /** The undo log of all changes since the outermost fork. It is applied in reverse order. */
  readonly #undo: (() => void)[] = [];
  /**
   * Node ids in the order in which they were added, which is the order in which the autoscaler lists them.
   */
  readonly #nodes: number[];
  /**
   * The ids of simulated nodes that a revert has removed again. They are reused for the next simulated nodes.
   */
  readonly #freeIds: number[] = [];
  /** The index at which `scheduleAnywhere` last found a node. The next search starts after it. */
  #lastMatch = 0;
  #created = 0;

  /**
   * `nodes` lists the ids of the cache's nodes in the order in which the autoscaler lists them. The
   * simulation modifies `cache` directly, and {@link revert} restores it.
   */
  constructor(cache: SchedulerCache, filters: FilterRunner, nodes: Iterable<number>) {
    this.cache = cache;
    this.#filters = filters;
    this.#nodes = [...nodes];
  }

  get nodes(): readonly number[] {
    return this.#nodes;
  }

  /** Returns a mark for the current state. Passing the mark to {@link revert} undoes all later changes. */
  fork(): number {
    return this.#undo.length;
  }

  /** Undoes all changes made since the mark. */
  revert(mark: number): void {
    while (this.#undo.length > mark) this.#undo.pop()?.();
  }

  /** Adds a uniquely named node from the template, with its DaemonSet pods, and returns its id. */
  addFromTemplate({ facts, pods }: NodeTemplate): number {
    const name = `${facts.name}-simulated-${this.#created++}`;
    const node = this.addNode({ ...facts, name, labels: { ...facts.labels, [HOSTNAME]: name } });
    for (const pod of pods) this.place(pod, node);
    return node;
  }

  addNode(facts: NodeFacts): number {
    const { cache } = this;
    let id = this.#freeIds.pop();
    while (id !== undefined && cache.nodePosition(id) >= 0) id = this.#freeIds.pop();
    const node = id ?? cache.nodeIdsEnd;
    cache.addNode(compileNode(facts, node, cache.resources));
    this.#nodes.push(node);
    this.#undo.push(() => {
      cache.removeNode(node);
      this.#nodes.splice(this.#nodes.lastIndexOf(node), 1);
      this.#freeIds.push(node);
      this.#created = Math.max(0, this.#created - 1);
    });
    return node;
  }

  /** Removes an empty node, so that it neither accepts pods nor counts as a topology domain. */
  removeNode(node: number, facts: NodeFacts): void {
    const { cache } = this;
    assert(cache.podCount(node) === 0, "a node is empty when it is taken out of the simulation");
    cache.removeNode(node);
    const at = this.#nodes.indexOf(node);
    this.#nodes.splice(at, 1);
    this.#undo.push(() => {
      cache.addNode(compileNode(facts, node, cache.resources));
      this.#nodes.splice(at, 0, node);
    });
  }

  place(pod: PodInfo, node: number): void {
    this.cache.addPod(pod, node);
    this.#undo.push(() => this.cache.removePod(pod, node));
  }

  unplace(pod: PodInfo, node: number): void {
    this.cache.removePod(pod, node);
    this.#undo.push(() => this.cache.addPod(pod, node));
  }

  /** Returns why the pod does not fit on the node, or undefined if it fits. */
  check(pod: PodInfo, node: number): Rejection | undefined {
    const { cache } = this;
    const preFilter = this.#filters.preFilter(cache, pod);
    if (preFilter.kind === "rejected") return preFilter.rejection;
    const { nodeNames, limitedBy, cycle } = preFilter;
    if (nodeNames !== undefined && !nodeNames.includes(cache.node(node).name)) {
      return { plugin: limitedBy.join(", "), code: "UnschedulableAndUnresolvable", reasons: [] };
    }
    return this.#filters.filter(cache, cycle, pod, node);
  }

  /** Places the pod on the node if it fits, and otherwise returns the rejection. */
  schedule(pod: PodInfo, node: number): Rejection | undefined {
    const rejection = this.check(pod, node);
    if (rejection === undefined) this.place(pod, node);
    return rejection;
  }

  /**
   * Places the pod on the first node that `isAcceptable` allows and where the pod fits. The search starts
   * after the node that the previous search found. Returns the node's id, or -1 if there is none.
   */
  scheduleAnywhere(pod: PodInfo, isAcceptable: (node: number) => boolean): number {
    const { cache } = this;
    const preFilter = this.#filters.preFilter(cache, pod);
    if (preFilter.kind === "rejected") return -1;
    const { nodeNames, cycle } = preFilter;
    const count = this.#nodes.length;
    for (let i = 0; i < count; i++) {
      const at = (i + 1 + this.#lastMatch) % count;
      const node = this.#nodes[at] as number;
      if (!isAcceptable(node)) continue;
      const { name, unschedulable } = cache.node(node);
      if (unschedulable || (nodeNames !== undefined && !nodeNames.includes(name))) continue;
      if (this.#filters.filter(cache, cycle, pod, node) !== undefined) continue;
      this.#lastMatch = at;
      this.place(pod, node);
      return node;
    }
    return -1;
  }
}
