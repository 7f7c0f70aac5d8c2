/**
 * Tracks which nodes have changed for VolumeBinding, and indexes them by label, so that a change to a local
 * volume invalidates the cached results of its node only. It is created when the first pod with claims needs it.
 */
import { labelOf } from "../../../kube/api/selectors.ts";
import type { CacheObserver, SchedulerCache } from "../../framework/cache.ts";
import type { NodeInfo } from "../../framework/view.ts";
import type { Pin } from "../volume-pins.ts";

export class VolumeNodes implements CacheObserver {
  /**
   * A version per node id, starting at 1, which tells whether a cached filter result is still valid. It
   * increases when the node is added or updated, and through {@link invalidate}. Callers must not change it.
   */
  readonly versions: number[] = [];
  /** Nodes by label key and then by value, for the keys that have been queried. */
  readonly #byLabel = new Map<string, Map<string, Set<number>>>();
  readonly #cache: SchedulerCache;

  /** Returns the instance for this cache, and creates it on first use. */
  static of(cache: SchedulerCache): VolumeNodes {
    return cache.observerOf(VolumeNodes) ?? new VolumeNodes(cache);
  }

  private constructor(cache: SchedulerCache) {
    this.#cache = cache;
    cache.follow(this);
  }

  /**
   * Increments the version of the nodes that have one of the labels in `pins`, which invalidates their cached
   * filter results.
   */
  invalidate(pins: readonly Pin[]): void {
    for (const { key, value } of pins)
      for (const node of this.#valuesOf(key).get(value) ?? []) this.#bumpVersion(node);
  }

  nodeJoined(node: NodeInfo): void {
    this.#bumpVersion(node.id);
    for (const [key, values] of this.#byLabel) addToIndex(values, key, node);
  }

  nodeLeaves({ id, labels }: NodeInfo): void {
    for (const [key, values] of this.#byLabel) {
      const value = labelOf(labels, key);
      if (value !== undefined) values.get(value)?.delete(id);
    }
  }

  podJoined(): void {}

  podLeft(): void {}

  namespacesChanged(): void {}

  #bumpVersion(node: number): void {
    while (this.versions.length <= node) this.versions.push(0);
    this.versions[node] = (this.versions[node] as number) + 1;
  }

  #valuesOf(key: string): ReadonlyMap<string, ReadonlySet<number>> {
    let values = this.#byLabel.get(key);
    if (values === undefined) {
      values = new Map();
      this.#byLabel.set(key, values);
      for (const node of this.#cache.nodeOrder) addToIndex(values, key, this.#cache.node(node));
    }
    return values;
  }
}

function addToIndex(values: Map<string, Set<number>>, key: string, { id, labels }: NodeInfo): void {
  const value = labelOf(labels, key);
  if (value !== undefined) values.set(value, (values.get(value) ?? new Set<number>()).add(id));
}
