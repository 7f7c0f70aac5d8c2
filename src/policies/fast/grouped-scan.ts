/**
 * One attempt over many nodes at once: plugins of facts are asked once a group of nodes, plugins with a rule for many
 * nodes all together, and all others node by node. Finds what the literal scan finds, to the last refusal and tie.
 */
import { dropFirst } from "../../base/units/lists.js";
import type { SchedulerCache } from "../framework/cache.js";
import type { Found } from "../framework/found.js";
import type { Nominator } from "../framework/nominator.js";
import type { RejectionTally } from "../framework/tally.js";
import type { CycleState, GroupedRule, Plugin, PodInfo, Rejection } from "../framework/types.js";
import type { BestNodes } from "./best-node.js";
import { ClusterGroups } from "./cluster-groups.js";
import { FeasibleSorter } from "./feasible-nodes.js";
import { GroupAnswers } from "./group-answers.js";
import { GroupScorer } from "./group-scorer.js";
import { keepUnrefused } from "./keep-unrefused.js";
import { NominatedNodes } from "./nominated-nodes.js";
import { ProfileSearch } from "./profile-search.js";
import type { Sample } from "./sample-window.js";
import type { ScanPlugins } from "./scan-plugins.js";

/** Nodes looked at in one go: what the plugins write about them stays close at hand. */
const CHUNK = 1024;

/** Where an attempt looks at fewer nodes, that costs less than keeping them in order. */
export const SEARCH_FROM_NODES = 200;

/** A filter that has something to say of the pod. */
interface Step {
  readonly plugin: Plugin;
  readonly state: unknown;
}

/** A filter that an attempt may have to ask, with what it is asked first: plugins have many shapes, these have one. */
interface OtherStep {
  readonly plugin: Plugin;
  /** Where it has a rule for many nodes: the step of every attempt. */
  readonly ofRule: Step | undefined;
  readonly preFilter: Plugin["preFilter"];
}

export class GroupedScan {
  readonly #cache: SchedulerCache;
  readonly #nominator: Nominator;
  readonly #plugins: ScanPlugins;
  readonly #answers: GroupAnswers;
  /** Rules for many nodes, each once. */
  readonly #rules: readonly GroupedRule[];
  /** Of this attempt: the other filters that have something to say, and their states. */
  readonly #steps: Step[] = [];
  #areAllRules = true;
  readonly #otherSteps: readonly OtherStep[];
  readonly #chunk = new Int32Array(CHUNK);
  readonly #verdicts: (Rejection | undefined)[] = new Array<Rejection | undefined>(CHUNK).fill(undefined);
  readonly #sorter = new FeasibleSorter();
  readonly #searchFromNodes: number;
  /** By the last {@link find}. */
  looked = 0;
  readonly #scorer: GroupScorer;
  readonly #search: ProfileSearch;

  constructor(cache: SchedulerCache, nominator: Nominator, plugins: ScanPlugins, searchFromNodes: number) {
    this.#searchFromNodes = searchFromNodes;
    this.#cache = cache;
    this.#nominator = nominator;
    this.#plugins = plugins;
    const { filters, scorers } = plugins;
    const end = filters.findIndex((plugin) => plugin.nodeLabelsAsked === undefined);
    // Filters of facts, as far as they come before all others.
    const first = end < 0 ? filters : filters.slice(0, end);
    const others = filters.slice(first.length);
    const all = [...new Set([...filters, ...scorers.map(({ plugin }) => plugin)])];
    this.#answers = new GroupAnswers(
      all.filter((plugin) => plugin.nodeLabelsAsked !== undefined),
      first,
    );
    this.#scorer = new GroupScorer(cache, scorers, plugins.scoreRunner, this.#answers);
    const nominated = new NominatedNodes(cache, nominator, plugins.filterRunner);
    this.#search = new ProfileSearch(cache, plugins, others, this.#answers, nominated);
    this.#otherSteps = others.flatMap((plugin): OtherStep[] => {
      const { grouped } = plugin;
      if (grouped !== undefined)
        return grouped.filter === undefined
          ? []
          : [{ plugin, ofRule: { plugin, state: undefined }, preFilter: undefined }];
      return [{ plugin, ofRule: undefined, preFilter: plugin.preFilter?.bind(plugin) }];
    });
    this.#rules = all.flatMap(({ grouped }) => grouped ?? []);
  }

  /** Turns to a pod; false: it has to be scanned for literally. */
  begin(pod: PodInfo): boolean {
    const groups = ClusterGroups.of(this.#cache);
    if (!this.#answers.tellApart(groups, pod.shape)) return false;
    for (const rule of this.#rules) if (!rule.begin(groups, pod)) return false;
    const steps = this.#steps;
    dropFirst(steps, steps.length);
    this.#areAllRules = true;
    for (const { plugin, ofRule, preFilter } of this.#otherSteps) {
      const asked = preFilter?.(this.#cache, pod);
      if (asked?.kind === "skip") continue;
      if (asked?.kind === "reject" || asked?.nodeNames !== undefined) return false;
      if (ofRule === undefined) this.#areAllRules = false;
      steps.push(ofRule ?? { plugin, state: asked?.state });
    }
    return true;
  }

  /**
   * As {@link walk} for a pod that some node takes, without asking why others refuse: returns how many of `feasible` do, and
   * leaves in {@link looked} how many nodes were looked at. Nobody is nominated to any node.
   */
  find(pod: PodInfo, nodes: Int32Array, startIndex: number, wanted: number, feasible: Int32Array): number {
    const total = nodes.length;
    const start = total === 0 ? 0 : startIndex % total;
    let found = 0;
    let at = start;
    for (let looked = 0; looked < total; ) {
      const count = Math.min(CHUNK, total - at, total - looked, Math.max(32, wanted - found + 1));
      feasible.set(nodes.subarray(at, at + count), found);
      at = (at + count) % total;
      looked += count;
      found = this.#keep(pod, feasible, found, found + count);
      if (found <= wanted) continue;
      // The one after the last ends the walk.
      const distance = this.#cache.nodePosition(feasible[wanted] as number) - start;
      this.looked = distance < 0 ? distance + total : distance;
      return wanted;
    }
    this.looked = total;
    return found;
  }

  /**
   * Filters `nodes` from the start on, wrapping, until enough feasible ones are found and one more, which is dropped.
   * Returns the number of feasible nodes. `cycle` gives the literal states, for nodes that pods are nominated to.
   */
  walk(
    pod: PodInfo,
    nodes: Int32Array,
    startIndex: number,
    wanted: number,
    { feasible, rejected, rejections }: Found,
    cycle: () => CycleState,
  ): number {
    const total = nodes.length;
    const chunk = this.#chunk;
    const verdicts = this.#verdicts;
    let found = 0;
    let at = total === 0 ? 0 : startIndex % total;
    for (let looked = 0; looked < total; ) {
      const count = Math.min(CHUNK, total - looked, Math.max(32, wanted - found + 1));
      for (let i = 0; i < count; i++) {
        chunk[i] = nodes[at] as number;
        at = at + 1 === total ? 0 : at + 1;
      }
      this.#judge(pod, count, cycle);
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
      looked += count;
    }
    return found;
  }

  /**
   * The nodes of the best total, of all or of a sample, found without looking at each. "none" takes the pod. undefined: each has
   * to be looked at; then {@link find} or {@link walk}.
   */
  best(pod: PodInfo, sample?: Sample): BestNodes | "none" | undefined {
    const looked = sample?.wanted ?? this.#cache.nodeOrder.length;
    if (looked < this.#searchFromNodes) return undefined;
    return this.#areAllRules ? this.#search.best(pod, sample) : undefined;
  }

  /** After {@link best} found none: why, by counts. undefined: {@link walk} knows. */
  refusals(): RejectionTally | undefined {
    return this.#search.refusals();
  }

  /** Those of the nodes that have the best total, in their order; valid until the next call. undefined: {@link score} knows. */
  bestAmong(pod: PodInfo, nodes: Int32Array): Int32Array | undefined {
    return this.#search.bestAmong(pod, nodes, this.#sorter);
  }

  /** Weighted totals of the nodes; valid until the next call. */
  score(pod: PodInfo, nodes: Int32Array): Float64Array {
    const groups = ClusterGroups.of(this.#cache);
    return this.#scorer.score(pod, groups, this.#sorter.sort(nodes, groups.nodes));
  }

  #keep(pod: PodInfo, nodes: Int32Array, from: number, end: number): number {
    const cache = this.#cache;
    let kept = this.#answers.keep(ClusterGroups.of(cache).nodes, cache, pod, nodes, from, end);
    for (const { plugin, state } of this.#steps) {
      const rule = plugin.grouped;
      if (rule?.keep !== undefined) {
        kept = rule.keep(nodes, from, kept);
        continue;
      }
      if (rule !== undefined) {
        kept = keepUnrefused(rule, nodes, from, kept);
        continue;
      }
      const asked = kept;
      kept = from;
      for (let i = from; i < asked; i++) {
        const node = nodes[i] as number;
        if (plugin.filter?.(cache, pod, node, state) === undefined) nodes[kept++] = node;
      }
    }
    return kept;
  }

  #judge(pod: PodInfo, count: number, cycle: () => CycleState): void {
    const cache = this.#cache;
    const chunk = this.#chunk;
    const verdicts = this.#verdicts;
    const { nodes } = ClusterGroups.of(cache);
    this.#answers.filter(nodes, cache, pod, chunk, count, verdicts);
    for (const { plugin, state } of this.#steps) {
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
