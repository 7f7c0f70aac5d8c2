/**
 * Optimised implementations of NodeResourcesFit and NodeResourcesBalancedAllocation. They store the plugin's
 * own results for each node (see node-results.ts), and share them between pods with equal requests.
 */

import { assert } from "../../../base/assert.ts";
import type { CacheColumns } from "../../framework/cache.ts";
import type { Rejection } from "../../framework/decision.ts";
import { MAX_NODE_SCORE, type Plugin } from "../../framework/plugin.ts";
import type { PodInfo } from "../../framework/pod-info.ts";
import { type FitState, MAX_CACHEABLE_RESOURCES } from "../../kubernetes/fit-state.ts";
import type { ClusterGroups } from "../cluster-groups.ts";
import type { FeasibleNodes } from "../feasible-nodes.ts";
import type { GroupedRule } from "../grouped-rule.ts";
import { ResultTable } from "../node-results.ts";
import { ShapeMap } from "../shape-map.ts";

/** A PreFilter or PreScore state, with the results for all pods that have an equal state. */
interface StateResults<S> {
  readonly state: S;
  readonly table: ResultTable;
}

/** Finds the stored results for a pod. The state must depend only on the pod's spec. */
class ResultsByState<S> {
  readonly #byShape = new ShapeMap<StateResults<S>>();
  readonly #byKey = new Map<string, StateResults<S>>();

  get({ shape }: PodInfo): StateResults<S> | undefined {
    return this.#byShape.get(shape);
  }

  add({ shape }: PodInfo, state: S): StateResults<S> {
    const key = JSON.stringify(state);
    const results = this.#byKey.getOrInsertComputed(key, () => ({ state, table: new ResultTable() }));
    this.#byShape.set(shape, results);
    return results;
  }
}

/** Scores nodes for a plugin whose score depends only on its PreScore state and on the node's resources. */
export class ResourceScoreRule implements GroupedRule {
  protected readonly plugin: Plugin;
  protected groups: ClusterGroups | undefined;
  protected pod: PodInfo | undefined;
  readonly #scores = new ResultsByState<unknown>();

  constructor(plugin: Plugin) {
    this.plugin = plugin;
  }

  begin(groups: ClusterGroups, pod: PodInfo): boolean {
    this.groups = groups;
    this.pod = pod;
    return true;
  }

  score({ nodes }: FeasibleNodes, totals: Float64Array, weight: number): void {
    const { plugin, groups, pod } = this;
    if (groups === undefined || pod === undefined) return;
    const { cache } = groups;
    let results = this.#scores.get(pod);
    if (results === undefined) {
      const preScore = plugin.preScore?.(cache, pod, nodes);
      if (preScore?.kind !== "state") return;
      results = this.#scores.add(pod, preScore.state);
    }
    const scores = groups.results.current(results.table);
    const end = nodes.length;
    for (let i = 0; i < end;) {
      // The inner loop contains no function call, because V8 would then repeat its checks of the arrays for
      // every node.
      for (; i < end; i++) {
        const score = scores[nodes[i] as number] as number;
        if (score < 0) break;
        totals[i] = (totals[i] as number) + weight * score;
      }
      if (i === end) break;
      const node = nodes[i] as number;
      const score = plugin.score?.(cache, pod, node, results.state) ?? 0;
      assert(score >= 0 && score <= MAX_NODE_SCORE, "a resource score fits in the table of results");
      scores[node] = score;
    }
  }
}

export class GroupedFitRule extends ResourceScoreRule {
  readonly readsFreeCapacity = true;
  /** A result is 1 if the pod fits on the node, and 0 otherwise. */
  readonly #fits = new ResultsByState<FitState>();
  /** Reused buffers. */
  #shortages = new Float64Array(0);
  #exceedsAllocatable = new Uint8Array(0);
  #zeroColumn = new Float64Array(0);

  /** An extended resource that a DeviceClass provides depends on more than the node's resources. */
  override begin(groups: ClusterGroups, pod: PodInfo): boolean {
    return super.begin(groups, pod) && groups.cache.devices?.isNeededBy(pod.shape) !== true;
  }

  filter(nodes: Int32Array, count: number, verdicts: (Rejection | undefined)[]): void {
    const { plugin, groups, pod } = this;
    if (groups === undefined || pod === undefined) return;
    const { cache } = groups;
    const { state } = this.#fitsOf(groups, pod);
    if (state.requests.length > MAX_CACHEABLE_RESOURCES) {
      for (let i = 0; i < count; i++) verdicts[i] ??= plugin.filter?.(cache, pod, nodes[i] as number, state);
      return;
    }
    const shortages = this.#shortagesOn(nodes, count, cache.columns, state);
    for (let i = 0; i < count; i++) {
      const shortage = shortages[i] as number;
      if (shortage === 0 || verdicts[i] !== undefined) continue;
      // The plugin caches one rejection for each combination of insufficient resources.
      verdicts[i] = state.rejections.get(shortage) ?? plugin.filter?.(cache, pod, nodes[i] as number, state);
    }
  }

  keep(nodes: Int32Array, from: number, end: number): number {
    const { plugin, groups, pod } = this;
    if (groups === undefined || pod === undefined) return end;
    const { state, table } = this.#fitsOf(groups, pod);
    const fits = groups.results.current(table);
    let kept = from | 0;
    for (let i = kept; i < end;) {
      // As in `score`, the inner loop contains no function call.
      for (; i < end; i++) {
        const node = nodes[i] as number;
        const fit = fits[node] as number;
        if (fit < 0) break;
        nodes[kept] = node;
        kept += fit;
      }
      if (i === end) break;
      const node = nodes[i] as number;
      fits[node] = plugin.filter?.(groups.cache, pod, node, state) === undefined ? 1 : 0;
    }
    return kept;
  }

  #fitsOf({ cache }: ClusterGroups, pod: PodInfo): StateResults<FitState> {
    const known = this.#fits.get(pod);
    if (known !== undefined) return known;
    const preFilter = this.plugin.preFilter?.(cache, pod);
    assert(preFilter?.kind === "state", "NodeResourcesFit has a state for every pod");
    return this.#fits.add(pod, preFilter.state as FitState);
  }

  /** Returns a column of zeros, for a resource that no node has or no pod uses. */
  #zeros(length: number): Float64Array {
    if (this.#zeroColumn.length < length) this.#zeroColumn = new Float64Array(length);
    return this.#zeroColumn;
  }

  /**
   * Returns a bit mask of the insufficient resources for each node, with the same encoding as
   * NodeResourcesFit's own filter. 0 means that the pod fits.
   */
  #shortagesOn(nodes: Int32Array, count: number, columns: CacheColumns, state: FitState): Float64Array {
    if (this.#shortages.length < count) {
      this.#shortages = new Float64Array(count);
      this.#exceedsAllocatable = new Uint8Array(count);
    }
    const shortages = this.#shortages;
    const exceedsAllocatable = this.#exceedsAllocatable.fill(0, 0, count);
    const { podCount, podsMax } = columns;
    for (let i = 0; i < count; i++) {
      const node = nodes[i] as number;
      shortages[i] = (podCount[node] as number) >= (podsMax[node] as number) ? 1 : 0;
    }
    if (state.bestEffort) return shortages;
    let bit = 2;
    let anyExceeds = false;
    for (const { resource, amount } of state.requests) {
      const max = columns.allocatable[resource] ?? this.#zeros(podsMax.length);
      const used = columns.requested[resource] ?? this.#zeros(podsMax.length);
      for (let i = 0; i < count; i++) {
        const node = nodes[i] as number;
        const allocatable = max[node] as number;
        if (amount <= allocatable - (used[node] as number)) continue;
        shortages[i] = (shortages[i] as number) + bit;
        if (amount <= allocatable) continue;
        exceedsAllocatable[i] = 1;
        anyExceeds = true;
      }
      bit *= 2;
    }
    if (anyExceeds)
      for (let i = 0; i < count; i++)
        if (exceedsAllocatable[i] === 1) shortages[i] = (shortages[i] as number) + bit;
    return shortages;
  }
}
