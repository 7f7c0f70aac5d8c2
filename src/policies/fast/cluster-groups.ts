/**
 * How many pods of which class are in which group of nodes and on which node, kept as pods and nodes come and go. Rules about
 * topology domains read it instead of walking over the cluster's pods in every attempt.
 */
import type { CacheFollower, SchedulerCache } from "../framework/cache.js";
import type { NodeInfo, PodInfo } from "../framework/types.js";
import { KnownRoom } from "./known-room.js";
import { NodeGroups } from "./node-groups.js";
import { PodClasses } from "./pod-classes.js";

export class ClusterGroups implements CacheFollower {
  readonly cache: SchedulerCache;
  readonly nodes = new NodeGroups();
  #pods: PodClasses | undefined;
  #room: KnownRoom | undefined;
  /** Grows when namespaces' labels change: what selectors said of pods ends. */
  namespacesVersion = 0;
  /** Grows when a node joins, leaves or has other facts. */
  nodesVersion = 0;
  readonly #allLive = (): Iterable<NodeInfo> => this.#liveNodes();
  static readonly #byCache = new WeakMap<SchedulerCache, ClusterGroups>();

  /** The one of this cache, made for whoever asks first. */
  static of(cache: SchedulerCache): ClusterGroups {
    let groups = ClusterGroups.#byCache.get(cache);
    if (groups === undefined) {
      groups = new ClusterGroups(cache);
      ClusterGroups.#byCache.set(cache, groups);
      cache.follow(groups);
    }
    return groups;
  }

  private constructor(cache: SchedulerCache) {
    this.cache = cache;
  }

  /** Counted from when a rule first asks: a profile without rules about other pods pays nothing for them. */
  get pods(): PodClasses {
    if (this.#pods === undefined) {
      this.#pods = new PodClasses(this.nodes);
      for (const node of this.cache.nodeOrder) this.#countAll(node, 1);
    }
    return this.#pods;
  }

  /** Kept from the first walk on. */
  get room(): KnownRoom {
    this.#room ??= new KnownRoom(this.cache);
    return this.#room;
  }

  /** Are nodes told apart by all these labels? They are from now on, unless a key would leave each node alone. */
  ask(keys: readonly string[]): boolean {
    const { generation } = this.nodes;
    let able = true;
    for (const key of keys) able &&= this.nodes.ask(key, this.#allLive);
    if (this.nodes.generation !== generation) this.#recount();
    return able;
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
    for (const pods of this.pods.all) pods.regroup();
    for (const pods of this.pods.withTerms) pods.regroup();
  }

  *#liveNodes(): Iterable<NodeInfo> {
    for (const node of this.cache.nodeOrder) yield this.cache.node(node);
  }
}
