/**
 * The cluster as the Cluster Autoscaler tries things out on it: nodes and pods come and go in a scheduler cache and
 * the real filters say what fits; everything since a fork can be taken back. Rule: simulator/clustersnapshot.
 */
import { assert } from "../../../../base/assert.js";
import type { SchedulerCache } from "../../../../policies/framework/cache.js";
import type { FilterRunner } from "../../../../policies/framework/filter-runner.js";
import { compileNode, type NodeFacts } from "../../../../policies/framework/node.js";
import type { PodInfo, Rejection } from "../../../../policies/framework/types.js";
import type { NodeTemplate } from "./types.js";

const HOSTNAME = "kubernetes.io/hostname";

export class ClusterSimulation {
  readonly cache: SchedulerCache;
  readonly #filters: FilterRunner;
  /** What takes back each change since the outermost fork, last one first. */
  readonly #undo: (() => void)[] = [];
  /** Nodes in the order in which the autoscaler lists them: as they came. */
  readonly #nodes: number[];
  /** Ids of nodes that were tried out and taken back. */
  readonly #free: number[] = [];
  /** Where the last search for any node ended; the next one begins behind it. */
  #lastMatch = 0;
  #created = 0;

  /** `nodes`: ids of the cache's nodes in the autoscaler's order. The cache is given back unchanged after a revert. */
  constructor(cache: SchedulerCache, filters: FilterRunner, nodes: Iterable<number>) {
    this.cache = cache;
    this.#filters = filters;
    this.#nodes = [...nodes];
  }

  get nodes(): readonly number[] {
    return this.#nodes;
  }

  /** The host's own cache has this node from now on, or no longer. Only between passes. */
  follow(node: number, live: boolean): void {
    assert(this.#undo.length === 0, "the cluster changes only between the autoscaler's passes");
    const at = this.#nodes.indexOf(node);
    if (live && at < 0) this.#nodes.push(node);
    if (!live && at >= 0) this.#nodes.splice(at, 1);
  }

  /** A mark for {@link revert}. */
  fork(): number {
    return this.#undo.length;
  }

  /** Takes back everything since the mark. */
  revert(mark: number): void {
    while (this.#undo.length > mark) this.#undo.pop()?.();
  }

  /** A new node of the template with its DaemonSets' pods, under a name of its own. Returns its id. */
  addFromTemplate({ facts, pods }: NodeTemplate): number {
    const name = `${facts.name}-simulated-${this.#created++}`;
    const node = this.addNode({ ...facts, name, labels: { ...facts.labels, [HOSTNAME]: name } });
    for (const pod of pods) this.place(pod, node);
    return node;
  }

  addNode(facts: NodeFacts): number {
    const { cache } = this;
    let id = this.#free.pop();
    while (id !== undefined && cache.nodePosition(id) >= 0) id = this.#free.pop();
    const node = id ?? cache.nodeIdsEnd;
    cache.addNode(compileNode(facts, node, cache.resources));
    this.#nodes.push(node);
    this.#undo.push(() => {
      cache.removeNode(node);
      this.#nodes.splice(this.#nodes.lastIndexOf(node), 1);
      this.#free.push(node);
      this.#created = Math.max(0, this.#created - 1);
    });
    return node;
  }

  /** The node is no longer among those that take pods or count as a domain. Its pods must have left it. */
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

  /** Why the node does not take the pod; undefined where it does. */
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

  /** Puts the pod on the node if that takes it; says why not otherwise. */
  schedule(pod: PodInfo, node: number): Rejection | undefined {
    const rejection = this.check(pod, node);
    if (rejection === undefined) this.place(pod, node);
    return rejection;
  }

  /** Puts the pod on the next acceptable node that takes it, from behind the last match on; -1 where none does. */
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
