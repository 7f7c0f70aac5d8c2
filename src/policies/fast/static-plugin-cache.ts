/**
 * Caches the results of static plugins per node group. A static plugin (one with `nodeLabelsAsked`) depends
 * only on the pod's spec and on the node's taints, `unschedulable` flag and certain labels, so it gives the
 * same result for all nodes of a group. Pods for which `podFactsAsked` is equal in all static plugins share
 * one set of results.
 */
import type { BaseView } from "../framework/cache.js";
import type { Plugin, PodInfo, PodShape, Rejection } from "../framework/types.js";
import type { ClusterGroups } from "./cluster-groups.js";
import type { NodeGroups } from "./node-groups.js";
import { ShapeMap } from "./shape-map.js";

/**
 * The static filters' result for each node group: a rejection, null if the group passes, or undefined if it
 * has not been evaluated yet.
 */
type Verdicts = (Rejection | null | undefined)[];

/** The cached filter results and scores for a set of pods that all static plugins treat alike. */
class CachedResults {
  /**
   * True once the node groups have been split by all node labels that the static plugins read for these pods.
   * It never becomes false again.
   */
  areGroupsSplit = false;
  generation = -1;
  verdicts: Verdicts = [];
  /** All groups with an id below this number pass the filters. */
  passingEnd = 0;
  /** Raw scores by plugin, then by group. */
  readonly scores = new Map<Plugin, (number | undefined)[]>();
}

/**
 * Runs static plugins on one node per group and caches the results. Call {@link splitGroupsFor} for a pod
 * shape first, so that the nodes of a group agree on all labels that the plugins read.
 */
export class StaticPluginCache {
  readonly #filters: readonly Plugin[];
  readonly #byShape = new ShapeMap<CachedResults>();
  readonly #byPodKey = new Map<string, CachedResults>();
  readonly #plugins: readonly Plugin[];

  /**
   * `plugins` are all static plugins. `filters` are the static filters that run before any other filter, in
   * order.
   */
  constructor(plugins: readonly Plugin[], filters: readonly Plugin[]) {
    this.#plugins = plugins;
    this.#filters = filters;
  }

  /**
   * Splits the node groups by the node labels that the static plugins read for this pod shape. Returns false
   * if that is not possible, in which case each node must be evaluated.
   */
  splitGroupsFor(groups: ClusterGroups, shape: PodShape): boolean {
    if (this.#byShape.get(shape)?.areGroupsSplit === true) return true;
    for (const plugin of this.#plugins) {
      if (plugin.grouped !== undefined) continue;
      const labels = plugin.nodeLabelsAsked?.(shape);
      if (labels === undefined || !groups.ask(labels)) return false;
    }
    this.#resultsOf(shape, groups.nodes).areGroupsSplit = true;
    return true;
  }

  /** Returns true if the group is already known to reject pods of this shape. */
  isRejected(groups: NodeGroups, shape: PodShape, group: number): boolean {
    return Boolean(this.#resultsOf(shape, groups).verdicts[group]);
  }

  /** Writes each node's first rejection, or undefined, into `verdicts`. */
  filter(
    groups: NodeGroups,
    view: BaseView,
    pod: PodInfo,
    nodes: Int32Array,
    count: number,
    verdicts: (Rejection | undefined)[],
  ): void {
    const byGroup = this.#resultsOf(pod.shape, groups).verdicts;
    const { of } = groups;
    for (let i = 0; i < count; i++) {
      const node = nodes[i] as number;
      const group = of[node] as number;
      let verdict = byGroup[group];
      if (verdict === undefined) {
        verdict = this.#runFilters(view, pod, node);
        byGroup[group] = verdict;
      }
      verdicts[i] = verdict ?? undefined;
    }
  }

  /** Compacts `nodes[from..end)` to the nodes that pass, keeping their order, and returns the new end. */
  keep(
    groups: NodeGroups,
    view: BaseView,
    pod: PodInfo,
    nodes: Int32Array,
    from: number,
    end: number,
  ): number {
    const cached = this.#resultsOf(pod.shape, groups);
    const byGroup = cached.verdicts;
    while (byGroup[cached.passingEnd] === null) cached.passingEnd++;
    if (cached.passingEnd === groups.count) return end;
    const { of } = groups;
    let kept = from;
    for (let i = from; i < end; i++) {
      const node = nodes[i] as number;
      const group = of[node] as number;
      let verdict = byGroup[group];
      if (verdict === undefined) {
        verdict = this.#runFilters(view, pod, node);
        byGroup[group] = verdict;
      }
      if (verdict === null) nodes[kept++] = node;
    }
    return kept;
  }

  /**
   * Returns the plugin's cached raw scores for this shape, by group. The caller fills in the missing entries.
   */
  scoresOf(plugin: Plugin, shape: PodShape, groups: NodeGroups): (number | undefined)[] {
    const { scores } = this.#resultsOf(shape, groups);
    let byGroup = scores.get(plugin);
    if (byGroup === undefined) {
      byGroup = [];
      scores.set(plugin, byGroup);
    }
    for (let missing = byGroup.length; missing < groups.count; missing++) byGroup.push(undefined);
    return byGroup;
  }

  #resultsOf(shape: PodShape, { generation }: NodeGroups): CachedResults {
    const cached = this.#byShape.get(shape) ?? this.#register(shape);
    if (cached.generation === generation) return cached;
    cached.generation = generation;
    cached.verdicts = [];
    cached.passingEnd = 0;
    cached.scores.clear();
    return cached;
  }

  #register(shape: PodShape): CachedResults {
    const podKeys = this.#plugins.map((plugin) => plugin.podFactsAsked?.(shape));
    const key = JSON.stringify(podKeys);
    const cached = this.#byPodKey.get(key) ?? new CachedResults();
    if (!podKeys.includes(undefined)) this.#byPodKey.set(key, cached);
    this.#byShape.set(shape, cached);
    return cached;
  }

  #runFilters(view: BaseView, pod: PodInfo, node: number): Rejection | null {
    for (const plugin of this.#filters) {
      const rejection = plugin.filter?.(view, pod, node, undefined);
      if (rejection !== undefined) return rejection;
    }
    return null;
  }
}
