/**
 * Optimised implementations of NodeResourcesFit and NodeResourcesBalancedAllocation. When the scheduler
 * visits the nodes one by one, these classes filter and score in plain loops over the scheduler cache's typed
 * arrays. When it searches the k-d trees of node usage instead, they only supply their scoring parameters
 * (see resource-query.ts).
 */

import { assert } from "../../../base/assert.js";
import type { ScoringStrategy } from "../../args.js";
import type { BaseView, CacheColumns } from "../../framework/cache.js";
import { type Rejection, resolvable, unresolvable } from "../../framework/decision.js";
import type { Plugin } from "../../framework/plugin.js";
import type { PodInfo } from "../../framework/pod-info.js";
import { CPU, MEMORY } from "../../framework/resource-ids.js";
import type { RejectionTally } from "../../framework/tally.js";
import { balanceChangeScore, balanceScore, type ScoredResource } from "../../kubernetes/allocation.js";
import { leastAllocatedScore, mostAllocatedScore } from "../../kubernetes/fit-scorers.js";
import {
  type FitState,
  insufficient,
  MAX_CACHEABLE_RESOURCES,
  TOO_MANY_PODS,
} from "../../kubernetes/fit-state.js";
import type { Shortages } from "../capacity-counts.js";
import type { ClusterGroups } from "../cluster-groups.js";
import type { FeasibleNodes } from "../feasible-nodes.js";
import type { FitRequest } from "../fit-cache.js";
import type { GroupedRule } from "../grouped-rule.js";
import type { ResourceTerms } from "../resource-query.js";
import { ShapeMap } from "../shape-map.js";

const NO_NODES = new Int32Array(0);

/**
 * The base class of the optimised NodeResourcesFit and NodeResourcesBalancedAllocation. It stores the current
 * pod, and can fall back to the plugin's own `score` for configurations without a specialised loop.
 */
class ResourceRule {
  protected readonly plugin: Plugin;
  protected groups: ClusterGroups | undefined;
  protected pod: PodInfo | undefined;

  constructor(plugin: Plugin) {
    this.plugin = plugin;
  }

  begin(groups: ClusterGroups, pod: PodInfo): boolean {
    this.groups = groups;
    this.pod = pod;
    return true;
  }

  protected scoreEach(nodes: Int32Array, totals: Float64Array, weight: number, state: unknown): void {
    const { plugin, groups, pod } = this;
    if (groups === undefined || pod === undefined) return;
    for (let i = 0; i < nodes.length; i++) {
      const score = plugin.score?.(groups.cache, pod, nodes[i] as number, state) ?? 0;
      totals[i] = (totals[i] as number) + weight * score;
    }
  }
}

export class GroupedFitRule extends ResourceRule implements GroupedRule {
  readonly #strategy: ScoringStrategy;
  /** The plugin's cached PreFilter states. They depend only on the pod's spec. */
  readonly #states = new ShapeMap<FitState>();
  readonly #requests = new ShapeMap<FitRequest>();
  /** Reused buffers. */
  #shortages = new Float64Array(0);
  #exceedsAllocatable = new Uint8Array(0);
  #zeroColumn = new Float64Array(0);

  constructor(plugin: Plugin, strategy: ScoringStrategy) {
    super(plugin);
    this.#strategy = strategy;
  }

  /** The loops below do not know about extended resources that a DeviceClass provides. */
  override begin(groups: ClusterGroups, pod: PodInfo): boolean {
    return super.begin(groups, pod) && groups.cache.devices?.isNeededBy(pod.shape) !== true;
  }

  filter(nodes: Int32Array, count: number, verdicts: (Rejection | undefined)[]): void {
    const { plugin, groups, pod } = this;
    if (groups === undefined || pod === undefined) return;
    const { cache } = groups;
    const state = this.#stateFor(cache, pod);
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
    const { groups, pod } = this;
    if (groups === undefined || pod === undefined) return end;
    let request = this.#requests.get(pod.shape);
    if (request === undefined) {
      request = groups.room.requestFor(this.#stateFor(groups.cache, pod).requests);
      this.#requests.set(pod.shape, request);
    }
    return groups.room.keep(request, nodes, from, end);
  }

  score({ nodes }: FeasibleNodes, totals: Float64Array, weight: number): void {
    const { plugin, groups, pod } = this;
    if (groups === undefined || pod === undefined) return;
    const result = plugin.preScore?.(groups.cache, pod, nodes);
    if (result?.kind === "skip") return;
    const { type } = this.#strategy;
    const scored = result?.state as readonly ScoredResource[];
    const columns = groups.cache.columns;
    if (type === "RequestedToCapacityRatio" || !isCpuAndMemory(scored)) {
      this.scoreEach(nodes, totals, weight, result?.state);
      return;
    }
    const scoreOf = type === "LeastAllocated" ? leastAllocatedScore : mostAllocatedScore;
    const [cpu, memory] = scored;
    const cpuMax = columns.allocatable[CPU] as Float64Array;
    const memoryMax = columns.allocatable[MEMORY] as Float64Array;
    const { nonZeroCpuMilli, nonZeroMemoryBytes } = columns;
    for (let i = 0; i < nodes.length; i++) {
      const node = nodes[i] as number;
      const nodeCpu = cpuMax[node] as number;
      const nodeMemory = memoryMax[node] as number;
      let sum = 0;
      let weights = 0;
      if (nodeCpu !== 0) {
        sum += cpu.weight * scoreOf((nonZeroCpuMilli[node] as number) + cpu.request, nodeCpu);
        weights += cpu.weight;
      }
      if (nodeMemory !== 0) {
        sum += memory.weight * scoreOf((nonZeroMemoryBytes[node] as number) + memory.request, nodeMemory);
        weights += memory.weight;
      }
      if (weights > 0) totals[i] = (totals[i] as number) + weight * Math.trunc(sum / weights);
    }
  }

  weighResources(terms: ResourceTerms, weight: number): boolean {
    const { groups, pod } = this;
    if (groups === undefined || pod === undefined) return false;
    if (pod.shape.requests.some(({ resource }) => resource > MEMORY)) return false;
    const { type } = this.#strategy;
    const result = this.plugin.preScore?.(groups.cache, pod, NO_NODES);
    if (result?.kind === "skip") return true;
    const scored = result?.state as readonly ScoredResource[];
    if (type === "RequestedToCapacityRatio" || !isCpuAndMemory(scored)) return false;
    if (weight === 0) return true;
    const [cpu, memory] = scored;
    terms.fitWeight = weight;
    terms.fit = {
      cpuWeight: cpu.weight,
      memoryWeight: memory.weight,
      cpuMilli: cpu.request,
      memoryBytes: memory.request,
      prefersFree: type === "LeastAllocated",
    };
    return true;
  }

  tallyLacking(tally: RejectionTally, { nodes, tooSmall, pods, cpu, memory }: Shortages): void {
    const plugin = this.plugin.name;
    tally.add(resolvable(plugin), nodes - tooSmall);
    tally.add(unresolvable(plugin), tooSmall);
    tally.addReason(TOO_MANY_PODS, pods);
    tally.addReason(insufficient("cpu"), cpu);
    tally.addReason(insufficient("memory"), memory);
  }

  #stateFor(cache: BaseView, pod: PodInfo): FitState {
    let state = this.#states.get(pod.shape);
    if (state === undefined) {
      const result = this.plugin.preFilter?.(cache, pod);
      assert(result?.kind === "state", "NodeResourcesFit has a state for every pod");
      state = result.state as FitState;
      this.#states.set(pod.shape, state);
    }
    return state;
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

export class GroupedBalanceRule extends ResourceRule implements GroupedRule {
  /** Whether the score is the change in balance, for which the k-d trees have no upper bound. */
  readonly #scoresChange: boolean;

  constructor(plugin: Plugin, scoresChange: boolean) {
    super(plugin);
    this.#scoresChange = scoresChange;
  }

  weighResources(terms: ResourceTerms, weight: number): boolean {
    const { groups, pod } = this;
    if (groups === undefined || pod === undefined) return false;
    const result = this.plugin.preScore?.(groups.cache, pod, NO_NODES);
    if (result?.kind === "skip") return true;
    const scored = result?.state as readonly ScoredResource[];
    if (this.#scoresChange || !isCpuAndMemory(scored)) return false;
    const [cpu, memory] = scored;
    terms.balanceWeight = weight;
    terms.balance = { cpuMilli: cpu.request, memoryBytes: memory.request };
    return true;
  }

  score({ nodes }: FeasibleNodes, totals: Float64Array, weight: number): void {
    const { plugin, groups, pod } = this;
    if (groups === undefined || pod === undefined) return;
    const result = plugin.preScore?.(groups.cache, pod, nodes);
    if (result?.kind === "skip") return;
    const scored = result?.state as readonly ScoredResource[];
    const columns = groups.cache.columns;
    if (!isCpuAndMemory(scored)) {
      this.scoreEach(nodes, totals, weight, result?.state);
      return;
    }
    const [cpu, memory] = scored;
    const cpuMax = columns.allocatable[CPU] as Float64Array;
    const memoryMax = columns.allocatable[MEMORY] as Float64Array;
    const cpuUsed = columns.requested[CPU] as Float64Array;
    const memoryUsed = columns.requested[MEMORY] as Float64Array;
    for (let i = 0; i < nodes.length; i++) {
      const node = nodes[i] as number;
      const nodeCpu = cpuMax[node] as number;
      const nodeMemory = memoryMax[node] as number;
      const usedCpu = cpuUsed[node] as number;
      const usedMemory = memoryUsed[node] as number;
      let score = balanceOf(usedCpu + cpu.request, nodeCpu, usedMemory + memory.request, nodeMemory);
      if (this.#scoresChange)
        score = balanceChangeScore(balanceOf(usedCpu, nodeCpu, usedMemory, nodeMemory), score);
      totals[i] = (totals[i] as number) + weight * score;
    }
  }
}

function balanceOf(cpu: number, cpuMax: number, memory: number, memoryMax: number): number {
  if (cpuMax === 0 || memoryMax === 0) return balanceScore(0);
  return balanceScore(Math.abs((Math.min(1, cpu / cpuMax) - Math.min(1, memory / memoryMax)) / 2));
}

/**
 * Returns true if the scored resources are exactly CPU and memory, in that order (the default). The scheduler
 * cache always has columns for these two.
 */
function isCpuAndMemory(
  scored: readonly ScoredResource[],
): scored is readonly [ScoredResource, ScoredResource] {
  return scored.length === 2 && scored[0]?.resource === CPU && scored[1]?.resource === MEMORY;
}
