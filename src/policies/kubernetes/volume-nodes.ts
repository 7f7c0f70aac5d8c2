/** The lists of live nodes by which the volume plugins say whom no sample of a group stands for. Kept from the first such pod on. */
import { labelOf } from "../../kube/api/selectors.js";
import { NodeCounts } from "../fast/node-counts.js";
import { Slabs } from "../fast/slabs.js";
import type { CacheFollower, SchedulerCache } from "../framework/cache.js";
import type { NodeInfo, PodInfo } from "../framework/types.js";
import type { Pin } from "../framework/volume-places.js";

/** A label with fewer nodes to a value than this makes no groups that are worth having. */
const NODES_A_VALUE = 4;

/** Follows one cache. */
export class VolumeNodes implements CacheFollower {
  readonly #slabs = new Slabs();
  /** Each once. */
  readonly all = new NodeCounts(this.#slabs);
  /** By how many volumes their pods name together; one that several share counts for each. */
  readonly byVolumes = new NodeCounts(this.#slabs);
  /** By node id, from 1: grows when the node joins, when its facts change, and by {@link stamp}. Read only. */
  readonly stamps: number[] = [];
  readonly #pinned = new NodeCounts(this.#slabs);
  /** By the label keys that were asked about, then by value. */
  readonly #byLabel = new Map<string, Map<string, Set<number>>>();
  readonly #cache: SchedulerCache;
  static readonly #byCache = new WeakMap<SchedulerCache, VolumeNodes>();

  /** The one of this cache, made for whoever asks first. */
  static of(cache: SchedulerCache): VolumeNodes {
    const nodes = VolumeNodes.#byCache.get(cache) ?? new VolumeNodes(cache);
    VolumeNodes.#byCache.set(cache, nodes);
    return nodes;
  }

  private constructor(cache: SchedulerCache) {
    this.#cache = cache;
    cache.follow(this);
  }

  /** Does the label tell nearly all nodes apart, as a host's name does? */
  isFine(key: string): boolean {
    return this.#valuesOf(key).size * NODES_A_VALUE > this.all.size;
  }

  /** Those that have one of the labels. Valid until the next call. */
  withAny(pins: readonly Pin[]): NodeCounts {
    const pinned = this.#pinned;
    for (const node of [...pinned.nodes]) pinned.add(node, -1);
    for (const { key, value } of pins) {
      for (const node of this.#valuesOf(key).get(value) ?? []) if (pinned.of(node) === 0) pinned.add(node, 1);
    }
    return pinned;
  }

  /** Gives a new stamp to those that have one of the labels. */
  stamp(pins: readonly Pin[]): void {
    for (const { key, value } of pins)
      for (const node of this.#valuesOf(key).get(value) ?? []) this.#stamp(node);
  }

  nodeJoined(node: NodeInfo): void {
    this.#stamp(node.id);
    this.all.add(node.id, 1);
    for (const pod of this.#cache.podsOn(node.id)) this.podJoined(pod, node.id);
    for (const [key, values] of this.#byLabel) list(values, key, node);
  }

  nodeLeaves({ id, labels }: NodeInfo): void {
    for (const pod of this.#cache.podsOn(id)) this.podLeft(pod, id);
    this.all.add(id, -1);
    for (const [key, values] of this.#byLabel) {
      const value = labelOf(labels, key);
      if (value !== undefined) values.get(value)?.delete(id);
    }
  }

  podJoined(pod: PodInfo, node: number): void {
    this.#count(pod, node, 1);
  }

  podLeft(pod: PodInfo, node: number): void {
    this.#count(pod, node, -1);
  }

  namespacesChanged(): void {}

  #stamp(node: number): void {
    while (this.stamps.length <= node) this.stamps.push(0);
    this.stamps[node] = (this.stamps[node] as number) + 1;
  }

  #count({ shape: { volumes } }: PodInfo, node: number, delta: 1 | -1): void {
    if (volumes.length === 0 || this.all.of(node) === 0) return;
    for (let i = 0; i < volumes.length; i++) this.byVolumes.add(node, delta);
  }

  #valuesOf(key: string): ReadonlyMap<string, ReadonlySet<number>> {
    let values = this.#byLabel.get(key);
    if (values === undefined) {
      values = new Map();
      this.#byLabel.set(key, values);
      for (const node of this.#cache.nodeOrder) list(values, key, this.#cache.node(node));
    }
    return values;
  }
}

function list(values: Map<string, Set<number>>, key: string, { id, labels }: NodeInfo): void {
  const value = labelOf(labels, key);
  if (value !== undefined) values.set(value, (values.get(value) ?? new Set<number>()).add(id));
}
