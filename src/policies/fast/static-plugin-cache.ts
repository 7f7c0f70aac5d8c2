/**
 * Caches the results of static plugins, such as TaintToleration and NodeAffinity. A static plugin (one with
 * `nodeLabelsAsked`) depends only on the pod's spec and on the node's taints, `unschedulable` flag and
 * certain labels. It therefore gives one result for a whole group of equivalent nodes. Pods share the cached
 * results if they agree on everything that these plugins read from a pod (`podFactsAsked`).
 */
import type { BaseView } from "../framework/cache.ts";
import type { Rejection } from "../framework/decision.ts";
import type { Plugin } from "../framework/plugin.ts";
import type { PodInfo, PodShape } from "../framework/pod-info.ts";
import type { ClusterGroups } from "./cluster-groups.ts";
import type { NodeGroups } from "./node-groups.ts";
import { ShapeMap } from "./shape-map.ts";

/**
 * The cached filter result for each group of equivalent nodes: a rejection, null if the group passes, or
 * undefined if it has not been evaluated yet.
 */
type Verdicts = (Rejection | null | undefined)[];

/**
 * The cached filter results and scores for pods that agree on everything that the cached plugins read, such
 * as tolerations and node affinity.
 */
class CachedResults {
  /**
   * True once the groups of equivalent nodes have been split by all node labels that the cached plugins read
   * for these pods. It never becomes false again.
   */
  areGroupsSplit = false;
  generation = -1;
  verdicts: Verdicts = [];
  /** All groups of equivalent nodes with an id below this number pass the filters. */
  passingEnd = 0;
  /** Raw scores by plugin, then by group of equivalent nodes. */
  readonly scores = new Map<Plugin, (number | undefined)[]>();
}

/**
 * Runs the plugins that read only the pod's spec and the Node object. It calls them on one node per group of
 * equivalent nodes and caches the results. Call {@link splitGroupsFor} for a pod first, so that the nodes of
 * a group agree on all labels that the plugins read.
 */
export class StaticPluginCache {
  readonly #filters: readonly Plugin[];
  readonly #byShape = new ShapeMap<CachedResults>();
  readonly #byPodKey = new Map<string, CachedResults>();
  readonly #plugins: readonly Plugin[];

  /**
   * `plugins` are all plugins that read only the pod's spec and the Node object. `filters` are those among
   * them that run before any other filter, in order.
   */
  constructor(plugins: readonly Plugin[], filters: readonly Plugin[]) {
    this.#plugins = plugins;
    this.#filters = filters;
  }

  /**
   * Splits the groups of equivalent nodes by the node labels that the plugins read for pods with this spec.
   * Returns false if that is not possible, in which case each node must be evaluated.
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
   * Returns the plugin's cached raw scores for pods with this spec, with one entry per group of equivalent
   * nodes. The caller fills in the missing entries.
   */
  scoresOf(plugin: Plugin, shape: PodShape, groups: NodeGroups): (number | undefined)[] {
    const { scores } = this.#resultsOf(shape, groups);
    const byGroup = scores.getOrInsert(plugin, []);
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
