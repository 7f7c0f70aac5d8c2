import type { Rejection } from "../../framework/decision.ts";
import type { Plugin } from "../../framework/plugin.ts";
import type { PodInfo } from "../../framework/pod-info.ts";
import type { VolumesView } from "../../framework/volumes.ts";
import type { PodClaims } from "../../kubernetes/volume-claims.ts";
import type { ClusterGroups } from "../cluster-groups.ts";
import type { GroupedRule } from "../grouped-rule.ts";
import { VolumeNodes } from "./volume-nodes.ts";
import { type NodeFilter, VolumeVerdictCache } from "./volume-verdict-cache.ts";

/**
 * An optimised implementation of VolumeBinding. It has no volume logic of its own, and calls the plugin's
 * filter for each node whose result is not cached.
 */
export class VolumeBindingRule implements GroupedRule {
  readonly #plugin: Plugin<PodClaims>;
  readonly #verdicts = new VolumeVerdictCache();
  /** Filters one node for the current pod. It is undefined if the plugin skips the pod. */
  #nodeFilter: NodeFilter | undefined;

  constructor(plugin: Plugin<PodClaims>) {
    this.#plugin = plugin;
  }

  begin(groups: ClusterGroups, pod: PodInfo): boolean {
    this.#nodeFilter = undefined;
    const { cache } = groups;
    if (pod.shape.volumes.length === 0 || cache.volumes === undefined) return true;
    return this.#beginWithVolumes(groups, cache.volumes, pod);
  }

  /**
   * This code is split from `begin` for speed. It contains a closure, and V8 would allocate its context on
   * every call, even for pods without volumes.
   */
  #beginWithVolumes(groups: ClusterGroups, volumes: VolumesView, pod: PodInfo): boolean {
    const { cache } = groups;
    const result = this.#plugin.preFilter?.(cache, pod);
    if (result?.kind !== "state") return result?.kind === "skip";
    const runFilter: NodeFilter = (node) => this.#plugin.filter?.(cache, pod, node, result.state);
    this.#nodeFilter = this.#verdicts.memoize(VolumeNodes.of(cache), volumes, result.state, runFilter);
    return true;
  }

  filter(nodes: Int32Array, count: number, verdicts: (Rejection | undefined)[]): void {
    const nodeFilter = this.#nodeFilter;
    if (nodeFilter === undefined) return;
    for (let i = 0; i < count; i++) verdicts[i] ??= nodeFilter(nodes[i] as number);
  }

  keep(nodes: Int32Array, from: number, end: number): number {
    const nodeFilter = this.#nodeFilter;
    if (nodeFilter === undefined) return end;
    let kept = from;
    for (let i = from; i < end; i++) {
      const node = nodes[i] as number;
      if (nodeFilter(node) === undefined) nodes[kept++] = node;
    }
    return kept;
  }
}
