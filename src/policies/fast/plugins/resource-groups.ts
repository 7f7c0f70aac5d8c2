/** NodeResourcesFit and NodeResourcesBalancedAllocation for many nodes at once: plain loops over the cache's columns. */
import { assert } from "../../../base/assert.js";
import type { ScoringStrategy } from "../../args.js";
import type { BaseView, CacheColumns } from "../../framework/cache.js";
import { ShapeMemory } from "../../framework/shape-memory.js";
import type { RejectionTally } from "../../framework/tally.js";
import type { GroupedRule, Plugin, PodInfo, Rejection } from "../../framework/types.js";
import { CPU, MAX_NODE_SCORE, MEMORY } from "../../framework/types.js";
import type { ScoredResource } from "../../kubernetes/allocation.js";
import { leastAllocatedScore, mostAllocatedScore } from "../../kubernetes/fit-scorers.js";
import { type FitState, insufficient, MOST_MEMORABLE, TOO_MANY_PODS } from "../../kubernetes/fit-state.js";
import type { ClusterGroups } from "../cluster-groups.js";
import type { FeasibleNodes } from "../feasible-nodes.js";
import type { RoomRequest } from "../known-room.js";
import type { WorthTerms } from "../resource-worth.js";
import type { Lacking } from "../room-counts.js";

const NO_NODES = new Int32Array(0);

/** What both rules do: turn to a pod, and score by the plugin itself where no loop fits. */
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

export class FitGroups extends ResourceRule implements GroupedRule {
  readonly #strategy: ScoringStrategy;
  /** The plugin's own states: they say nothing of a pod but what its shape asks for. */
  readonly #states = new ShapeMemory<FitState>();
  readonly #requests = new ShapeMemory<RoomRequest>();
  /** Reused. */
  #lacking = new Float64Array(0);
  #isBeyond = new Uint8Array(0);
  #nothing = new Float64Array(0);

  constructor(plugin: Plugin, strategy: ScoringStrategy) {
    super(plugin);
    this.#strategy = strategy;
  }

  filter(nodes: Int32Array, count: number, verdicts: (Rejection | undefined)[]): void {
    const { plugin, groups, pod } = this;
    if (groups === undefined || pod === undefined) return;
    const { cache } = groups;
    const state = this.#stateFor(cache, pod);
    if (state.requests.length > MOST_MEMORABLE) {
      for (let i = 0; i < count; i++) verdicts[i] ??= plugin.filter?.(cache, pod, nodes[i] as number, state);
      return;
    }
    const lacking = this.#lackingOn(nodes, count, cache.columns, state);
    for (let i = 0; i < count; i++) {
      const what = lacking[i] as number;
      if (what === 0 || verdicts[i] !== undefined) continue;
      // The plugin remembers what it said of nodes that lack the same.
      verdicts[i] = state.rejections.get(what) ?? plugin.filter?.(cache, pod, nodes[i] as number, state);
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
    const asked = plugin.preScore?.(groups.cache, pod, nodes);
    if (asked?.kind === "skip") return;
    const { type } = this.#strategy;
    const scored = asked?.state as readonly ScoredResource[];
    const columns = groups.cache.columns;
    if (type === "RequestedToCapacityRatio" || !isCpuAndMemory(scored)) {
      this.scoreEach(nodes, totals, weight, asked?.state);
      return;
    }
    const share = type === "LeastAllocated" ? leastAllocatedScore : mostAllocatedScore;
    const [cpu, memory] = scored;
    const cpuMax = columns.allocatable[CPU] as Float64Array;
    const memoryMax = columns.allocatable[MEMORY] as Float64Array;
    const { nonZeroCpuMilli, nonZeroMemoryBytes } = columns;
    for (let i = 0; i < nodes.length; i++) {
      const node = nodes[i] as number;
      const ofCpu = cpuMax[node] as number;
      const ofMemory = memoryMax[node] as number;
      let sum = 0;
      let weights = 0;
      if (ofCpu !== 0) {
        sum += cpu.weight * share((nonZeroCpuMilli[node] as number) + cpu.request, ofCpu);
        weights += cpu.weight;
      }
      if (ofMemory !== 0) {
        sum += memory.weight * share((nonZeroMemoryBytes[node] as number) + memory.request, ofMemory);
        weights += memory.weight;
      }
      if (weights > 0) totals[i] = (totals[i] as number) + weight * Math.trunc(sum / weights);
    }
  }

  weighResources(worth: WorthTerms, weight: number): boolean {
    const { groups, pod } = this;
    if (groups === undefined || pod === undefined) return false;
    if (pod.shape.requests.some(({ resource }) => resource > MEMORY)) return false;
    const { type } = this.#strategy;
    const asked = this.plugin.preScore?.(groups.cache, pod, NO_NODES);
    if (asked?.kind === "skip") return true;
    const scored = asked?.state as readonly ScoredResource[];
    if (type === "RequestedToCapacityRatio" || !isCpuAndMemory(scored)) return false;
    if (weight === 0) return true;
    const [cpu, memory] = scored;
    worth.fitWeight = weight;
    worth.fit = {
      cpuWeight: cpu.weight,
      memoryWeight: memory.weight,
      cpuMilli: cpu.request,
      memoryBytes: memory.request,
      prefersFree: type === "LeastAllocated",
    };
    return true;
  }

  tallyLacking(tally: RejectionTally, { nodes, tooSmall, pods, cpu, memory }: Lacking): void {
    const plugin = this.plugin.name;
    tally.add({ plugin, code: "Unschedulable", reasons: [] }, nodes - tooSmall);
    tally.add({ plugin, code: "UnschedulableAndUnresolvable", reasons: [] }, tooSmall);
    tally.addReason(TOO_MANY_PODS, pods);
    tally.addReason(insufficient("cpu"), cpu);
    tally.addReason(insufficient("memory"), memory);
  }

  #stateFor(cache: BaseView, pod: PodInfo): FitState {
    let state = this.#states.get(pod.shape);
    if (state === undefined) {
      const asked = this.plugin.preFilter?.(cache, pod);
      assert(asked?.kind === "state", "NodeResourcesFit has a state for every pod");
      state = asked.state as FitState;
      this.#states.set(pod.shape, state);
    }
    return state;
  }

  /** The column of a resource that no node has, or nobody uses. */
  #zeros(length: number): Float64Array {
    if (this.#nothing.length < length) this.#nothing = new Float64Array(length);
    return this.#nothing;
  }

  /** For each node what it lacks, in the bits that the plugin's own filter sets; 0: there is room. */
  #lackingOn(nodes: Int32Array, count: number, columns: CacheColumns, state: FitState): Float64Array {
    if (this.#lacking.length < count) {
      this.#lacking = new Float64Array(count);
      this.#isBeyond = new Uint8Array(count);
    }
    const lacking = this.#lacking;
    const isBeyond = this.#isBeyond.fill(0, 0, count);
    const { podCount, podsMax } = columns;
    for (let i = 0; i < count; i++) {
      const node = nodes[i] as number;
      lacking[i] = (podCount[node] as number) >= (podsMax[node] as number) ? 1 : 0;
    }
    if (state.bestEffort) return lacking;
    let bit = 2;
    let anyBeyond = false;
    for (const { resource, amount } of state.requests) {
      const max = columns.allocatable[resource] ?? this.#zeros(podsMax.length);
      const used = columns.requested[resource] ?? this.#zeros(podsMax.length);
      for (let i = 0; i < count; i++) {
        const node = nodes[i] as number;
        const allocatable = max[node] as number;
        if (amount <= allocatable - (used[node] as number)) continue;
        lacking[i] = (lacking[i] as number) + bit;
        if (amount <= allocatable) continue;
        isBeyond[i] = 1;
        anyBeyond = true;
      }
      bit *= 2;
    }
    if (anyBeyond)
      for (let i = 0; i < count; i++) if (isBeyond[i] === 1) lacking[i] = (lacking[i] as number) + bit;
    return lacking;
  }
}

export class BalanceGroups extends ResourceRule implements GroupedRule {
  weighResources(worth: WorthTerms, weight: number): boolean {
    const { groups, pod } = this;
    if (groups === undefined || pod === undefined) return false;
    const asked = this.plugin.preScore?.(groups.cache, pod, NO_NODES);
    if (asked?.kind === "skip") return true;
    const scored = asked?.state as readonly ScoredResource[];
    if (!isCpuAndMemory(scored)) return false;
    const [cpu, memory] = scored;
    worth.balanceWeight = weight;
    worth.balance = { cpuMilli: cpu.request, memoryBytes: memory.request };
    return true;
  }

  score({ nodes }: FeasibleNodes, totals: Float64Array, weight: number): void {
    const { plugin, groups, pod } = this;
    if (groups === undefined || pod === undefined) return;
    const asked = plugin.preScore?.(groups.cache, pod, nodes);
    if (asked?.kind === "skip") return;
    const scored = asked?.state as readonly ScoredResource[];
    const columns = groups.cache.columns;
    if (!isCpuAndMemory(scored)) {
      this.scoreEach(nodes, totals, weight, asked?.state);
      return;
    }
    const [cpu, memory] = scored;
    const cpuMax = columns.allocatable[CPU] as Float64Array;
    const memoryMax = columns.allocatable[MEMORY] as Float64Array;
    const cpuUsed = columns.requested[CPU] as Float64Array;
    const memoryUsed = columns.requested[MEMORY] as Float64Array;
    for (let i = 0; i < nodes.length; i++) {
      const node = nodes[i] as number;
      const ofCpu = cpuMax[node] as number;
      const ofMemory = memoryMax[node] as number;
      let deviation = 0;
      if (ofCpu !== 0 && ofMemory !== 0) {
        const cpuShare = Math.min(1, ((cpuUsed[node] as number) + cpu.request) / ofCpu);
        const memoryShare = Math.min(1, ((memoryUsed[node] as number) + memory.request) / ofMemory);
        deviation = Math.abs((cpuShare - memoryShare) / 2);
      }
      totals[i] = (totals[i] as number) + weight * Math.trunc((1 - deviation) * MAX_NODE_SCORE);
    }
  }
}

/** The default resources in the default order. They always have columns. */
function isCpuAndMemory(
  scored: readonly ScoredResource[],
): scored is readonly [ScoredResource, ScoredResource] {
  return scored.length === 2 && scored[0]?.resource === CPU && scored[1]?.resource === MEMORY;
}
