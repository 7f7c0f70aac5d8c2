/**
 * Keeps the pod counts that inter-pod affinity and topology spread need, so that these plugins do not have to
 * iterate over all pods in every attempt. Pods with the same namespace and labels are counted together (see
 * pod-class.ts), both per node and per group of equivalent nodes (see node-groups.ts). The counts are updated
 * as pods and nodes come and go.
 */
import type { CacheObserver, SchedulerCache } from "../framework/cache.ts";
import type { PodInfo } from "../framework/pod-info.ts";
import type { NodeInfo } from "../framework/view.ts";
import { NodeGroups } from "./node-groups.ts";
import { NodeResults } from "./node-results.ts";
import { PodClasses } from "./pod-classes.ts";

export class ClusterGroups implements CacheObserver {
  readonly cache: SchedulerCache;
  readonly nodes = new NodeGroups();
  #pods: PodClasses | undefined;
  #results: NodeResults | undefined;
  /** Incremented when a namespace's labels change, which invalidates cached selector results. */
  namespacesVersion = 0;
  /** Incremented when a node is added, removed or updated. */
  nodesVersion = 0;
  readonly #allLive = (): Iterable<NodeInfo> => this.#liveNodes();

  /** Returns the instance for this cache, and creates it on first use. */
  static of(cache: SchedulerCache): ClusterGroups {
    let groups = cache.observerOf(ClusterGroups);
    if (groups === undefined) {
      groups = new ClusterGroups(cache);
      cache.follow(groups);
    }
    return groups;
  }

  private constructor(cache: SchedulerCache) {
    this.cache = cache;
  }

  /**
   * The pod counts for each set of pods with the same namespace and labels. Counting starts at the first
   * access, so a profile without inter-pod affinity or topology spread does not pay for it.
   */
  get pods(): PodClasses {
    if (this.#pods === undefined) {
      this.#pods = new PodClasses();
      for (const node of this.cache.nodeOrder) this.#countAll(node, 1);
    }
    return this.#pods;
  }

  /** The stored results of the resource plugins. Created on first use. */
  get results(): NodeResults {
    this.#results ??= new NodeResults(this.cache);
    return this.#results;
  }

  /**
   * Registers node label keys that a plugin reads. The groups of equivalent nodes are split so that the nodes
   * of a group have the same values for these keys. Returns false if a key cannot be used because it would
   * create too many small groups.
   */
  ask(keys: readonly string[]): boolean {
    const { generation } = this.nodes;
    let areAllUsable = true;
    for (const key of keys) areAllUsable &&= this.nodes.ask(key, this.#allLive);
    if (this.nodes.generation !== generation) this.#recount();
    return areAllUsable;
  }

  nodeJoined(node: NodeInfo): void {
    this.nodesVersion++;
    this.nodes.add(node);
    this.#countAll(node.id, 1);
  }

  nodeLeaves(node: NodeInfo): void {
    this.nodesVersion++;
    this.#countAll(node.id, -1);
    this.nodes.remove(node);
  }

  podJoined(pod: PodInfo, node: number): void {
    this.#count(pod, node, 1);
  }

  podLeft(pod: PodInfo, node: number): void {
    this.#count(pod, node, -1);
  }

  namespacesChanged(): void {
    this.namespacesVersion++;
  }

  #countAll(node: number, delta: 1 | -1): void {
    if (this.#pods !== undefined) for (const pod of this.cache.podsOn(node)) this.#count(pod, node, delta);
  }

  #count(pod: PodInfo, node: number, delta: 1 | -1): void {
    if (this.#pods === undefined) return;
    const group = this.nodes.of[node] ?? -1;
    if (group < 0) return;
    this.#pods.of(pod.shape, pod.terminating).count(node, group, delta);
    this.#pods.withTermsOf(pod.shape, pod.terminating)?.count(node, group, delta);
  }

  #recount(): void {
    if (this.#pods === undefined) return;
    for (const pods of this.pods.all) pods.regroup(this.nodes);
    for (const pods of this.pods.withTerms) pods.regroup(this.nodes);
  }

  *#liveNodes(): Iterable<NodeInfo> {
    for (const node of this.cache.nodeOrder) yield this.cache.node(node);
  }
}
