/**
 * The fast scan. The reference scan calls every plugin for every node, which takes milliseconds per pod on a
 * large cluster. The fast scan visits the same nodes and makes the same decision, including the rejections
 * and the tie-break, but each plugin handles a batch of nodes at once and mostly looks up stored results.
 *
 * It relies on groups of equivalent nodes. These are nodes with the same taints, the same `unschedulable`
 * flag and the same values for the labels that plugins read. Most plugins give all nodes of a group the same
 * result, so they run on only one of them.
 *
 * The identifiers in this folder use these words:
 *
 * - `group`: a group of equivalent nodes.
 * - `PodClass`: pods with the same namespace and labels, which no selector can distinguish.
 * - `shape`: the scheduling-relevant part of a pod's spec, shared by pods with the same template.
 * - `static`: a plugin that reads only the pod's spec and the Node object, such as TaintToleration.
 * - `rule`: a plugin's implementation for many nodes at once (`GroupedRule`).
 * - `total`: the weighted sum of a node's scores.
 */
import { dropFirst } from "../../base/units/lists.ts";
import type { SchedulerCache } from "../framework/cache.ts";
import type { Rejection } from "../framework/decision.ts";
import type { FilterRunner } from "../framework/filter-runner.ts";
import type { Nominator } from "../framework/nominator.ts";
import type { Plugin } from "../framework/plugin.ts";
import type { PodInfo } from "../framework/pod-info.ts";
import type { CycleState } from "../framework/post-filter.ts";
import type { ScanBuffers } from "../framework/scan-buffers.ts";
import type { ScorePlugin, ScoreRunner } from "../framework/score-runner.ts";
import { ClusterGroups } from "./cluster-groups.ts";
import { FeasibleSorter } from "./feasible-nodes.ts";
import { GroupScorer } from "./group-scorer.ts";
import type { GroupedRule } from "./grouped-rule.ts";
import { keepPassing } from "./keep-passing.ts";
import { StaticPluginCache } from "./static-plugin-cache.ts";

/**
 * The maximum number of nodes that are filtered in one batch. The plugins' results for a batch fit in the CPU
 * cache.
 */
const CHUNK = 1024;

/** The filter and score plugins of one profile, with the objects that run them. */
interface ScanPlugins {
  readonly filters: readonly Plugin[];
  readonly scorers: readonly ScorePlugin[];
  readonly filterRunner: FilterRunner;
  readonly scoreRunner: ScoreRunner;
}

/** A filter that is active for the current pod, with its PreFilter state. */
interface ActiveFilter {
  readonly plugin: Plugin;
  readonly state: unknown;
}

/**
 * A filter that may be active in an attempt. Its PreFilter function is copied here because plugin objects
 * have many different hidden classes in V8, while these records have one.
 */
interface CandidateFilter {
  readonly plugin: Plugin;
  /**
   * Set if the plugin has an implementation that filters many nodes at once (`Plugin.grouped`). Such a plugin
   * needs no PreFilter state, so all attempts share this record.
   */
  readonly ruleStep: ActiveFilter | undefined;
  readonly preFilter: Plugin["preFilter"];
}

export class FastScan {
  readonly #cache: SchedulerCache;
  readonly #nominator: Nominator;
  readonly #plugins: ScanPlugins;
  readonly #staticResults: StaticPluginCache;
  /** The plugins' implementations that handle many nodes at once (`Plugin.grouped`), without duplicates. */
  readonly #rules: readonly GroupedRule[];
  /**
   * The filters that apply to the current pod. The list leaves out the profile's first filters if they read
   * only the pod's spec and the Node object, because `#staticResults` runs those and caches their results.
   */
  readonly #activeFilters: ActiveFilter[] = [];
  readonly #candidateFilters: readonly CandidateFilter[];
  readonly #chunk = new Int32Array(CHUNK);
  readonly #verdicts: (Rejection | undefined)[] = new Array<Rejection | undefined>(CHUNK).fill(undefined);
  readonly #sorter = new FeasibleSorter();
  /** The number of nodes that the last {@link find} evaluated. */
  evaluatedCount = 0;
  readonly #scorer: GroupScorer;

  constructor(cache: SchedulerCache, nominator: Nominator, plugins: ScanPlugins) {
    this.#cache = cache;
    this.#nominator = nominator;
    this.#plugins = plugins;
    const { filters, scorers } = plugins;
    const end = filters.findIndex((plugin) => plugin.nodeLabelsAsked === undefined);
    // The profile's first filters, as long as they read only the pod's spec and the Node object.
    const first = end < 0 ? filters : filters.slice(0, end);
    const others = filters.slice(first.length);
    const all = [...new Set([...filters, ...scorers.map(({ plugin }) => plugin)])];
    this.#staticResults = new StaticPluginCache(
      all.filter((plugin) => plugin.nodeLabelsAsked !== undefined),
      first,
    );
    this.#scorer = new GroupScorer(cache, scorers, plugins.scoreRunner, this.#staticResults);
    this.#candidateFilters = others.flatMap((plugin): CandidateFilter[] => {
      const { grouped } = plugin;
      if (grouped !== undefined)
        return grouped.filter === undefined
          ? []
          : [{ plugin, ruleStep: { plugin, state: undefined }, preFilter: undefined }];
      return [{ plugin, ruleStep: undefined, preFilter: plugin.preFilter?.bind(plugin) }];
    });
    this.#rules = all.flatMap(({ grouped }) => grouped ?? []);
  }

  /**
   * Starts a scheduling attempt for the pod. Returns false if the fast scan cannot handle the pod,
   * so that every plugin must be called for every node.
   */
  begin(pod: PodInfo): boolean {
    const groups = ClusterGroups.of(this.#cache);
    if (!this.#staticResults.splitGroupsFor(groups, pod.shape)) return false;
    for (const rule of this.#rules) if (!rule.begin(groups, pod)) return false;
    const activeFilters = this.#activeFilters;
    dropFirst(activeFilters, activeFilters.length);
    for (const { plugin, ruleStep, preFilter } of this.#candidateFilters) {
      const result = preFilter?.(this.#cache, pod);
      if (result?.kind === "skip") continue;
      if (result?.kind === "reject" || result?.nodeNames !== undefined) return false;
      activeFilters.push(ruleStep ?? { plugin, state: result?.state });
    }
    return true;
  }

  /**
   * Like {@link scanWithRejections}, but does not record why nodes are rejected. Writes the feasible nodes
   * into `feasible`, returns their number and sets {@link evaluatedCount}. It must not be called while any
   * pod is nominated to a node.
   */
  find(pod: PodInfo, nodes: Int32Array, startIndex: number, wanted: number, feasible: Int32Array): number {
    const total = nodes.length;
    const start = total === 0 ? 0 : startIndex % total;
    let found = 0;
    let at = start;
    for (let evaluatedCount = 0; evaluatedCount < total;) {
      const count = Math.min(CHUNK, total - at, total - evaluatedCount, Math.max(32, wanted - found + 1));
      feasible.set(nodes.subarray(at, at + count), found);
      at = (at + count) % total;
      evaluatedCount += count;
      found = this.#keepFeasible(pod, feasible, found, found + count);
      if (found <= wanted) continue;
      // As in kube-scheduler, the scan ends at the first feasible node beyond the wanted number.
      const distance = this.#cache.nodePosition(feasible[wanted] as number) - start;
      this.evaluatedCount = distance < 0 ? distance + total : distance;
      return wanted;
    }
    this.evaluatedCount = total;
    return found;
  }

  /**
   * Filters `nodes` from the start index on, wrapping at the end, until it has found the wanted number of
   * feasible nodes and one more, which is dropped. Returns the number of feasible nodes. `cycle` supplies the
   * ordinary PreFilter states, which are needed for nodes with nominated pods.
   */
  scanWithRejections(
    pod: PodInfo,
    nodes: Int32Array,
    startIndex: number,
    wanted: number,
    { feasible, rejected, rejections }: ScanBuffers,
    cycle: () => CycleState,
  ): number {
    const total = nodes.length;
    const chunk = this.#chunk;
    const verdicts = this.#verdicts;
    let found = 0;
    let at = total === 0 ? 0 : startIndex % total;
    for (let evaluatedCount = 0; evaluatedCount < total;) {
      const count = Math.min(CHUNK, total - evaluatedCount, Math.max(32, wanted - found + 1));
      for (let i = 0; i < count; i++) {
        chunk[i] = nodes[at] as number;
        at = at + 1 === total ? 0 : at + 1;
      }
      this.#filterChunk(pod, count, cycle);
      for (let i = 0; i < count; i++) {
        const verdict = verdicts[i];
        if (verdict !== undefined) {
          rejected[rejections.length] = chunk[i] as number;
          rejections.push(verdict);
        } else {
          if (found === wanted) return found;
          feasible[found++] = chunk[i] as number;
        }
      }
      evaluatedCount += count;
    }
    return found;
  }

  /** Returns the weighted sum of the plugins' scores for each node, valid until the next call. */
  score(pod: PodInfo, nodes: Int32Array): Float64Array {
    const groups = ClusterGroups.of(this.#cache);
    return this.#scorer.score(pod, groups, this.#sorter.sort(nodes, groups.nodes));
  }

  #keepFeasible(pod: PodInfo, nodes: Int32Array, from: number, end: number): number {
    const cache = this.#cache;
    let kept = this.#staticResults.keep(ClusterGroups.of(cache).nodes, cache, pod, nodes, from, end);
    for (const { plugin, state } of this.#activeFilters) {
      const rule = plugin.grouped;
      if (rule?.keep !== undefined) {
        kept = rule.keep(nodes, from, kept);
        continue;
      }
      if (rule !== undefined) {
        kept = keepPassing(rule, nodes, from, kept);
        continue;
      }
      const inputEnd = kept;
      kept = from;
      for (let i = from; i < inputEnd; i++) {
        const node = nodes[i] as number;
        if (plugin.filter?.(cache, pod, node, state) === undefined) nodes[kept++] = node;
      }
    }
    return kept;
  }

  #filterChunk(pod: PodInfo, count: number, cycle: () => CycleState): void {
    const cache = this.#cache;
    const chunk = this.#chunk;
    const verdicts = this.#verdicts;
    const { nodes } = ClusterGroups.of(cache);
    this.#staticResults.filter(nodes, cache, pod, chunk, count, verdicts);
    for (const { plugin, state } of this.#activeFilters) {
      if (plugin.grouped !== undefined) {
        plugin.grouped.filter?.(chunk, count, verdicts);
        continue;
      }
      for (let i = 0; i < count; i++) verdicts[i] ??= plugin.filter?.(cache, pod, chunk[i] as number, state);
    }
    if (this.#nominator.isEmpty) return;
    for (let i = 0; i < count; i++) {
      const node = chunk[i] as number;
      if (this.#nominator.podsOn(node) === undefined) continue;
      verdicts[i] = this.#plugins.filterRunner.filter(cache, cycle(), pod, node);
    }
  }
}
