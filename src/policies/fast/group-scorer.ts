import type { SchedulerCache } from "../framework/cache.ts";
import { normalize } from "../framework/normalize.ts";
import type { PodInfo } from "../framework/pod-info.ts";
import type { ScorePlugin, ScoreRunner } from "../framework/score-runner.ts";
import type { ClusterGroups } from "./cluster-groups.ts";
import type { FeasibleNodes } from "./feasible-nodes.ts";
import type { StaticPluginCache } from "./static-plugin-cache.ts";

/**
 * Runs score plugins in the cheapest way that each one allows. A plugin with a batch implementation
 * (`Plugin.grouped`) is called once for all nodes. A plugin that reads only the pod's spec and the Node
 * object, such as TaintToleration, is called once per group of equivalent nodes, unless it has its own
 * `normalizeScore`. Any other plugin is called for each node.
 */
export class GroupScorer {
  readonly #cache: SchedulerCache;
  readonly #scorers: readonly ScorePlugin[];
  readonly #runner: ScoreRunner;
  readonly #staticResults: StaticPluginCache;
  /** A reused buffer with the weighted score of each group of equivalent nodes. It is all 0 between calls. */
  #groupTotals = new Float64Array(0);
  #scores = new Float64Array(0);

  constructor(
    cache: SchedulerCache,
    scorers: readonly ScorePlugin[],
    runner: ScoreRunner,
    staticResults: StaticPluginCache,
  ) {
    this.#cache = cache;
    this.#scorers = scorers;
    this.#runner = runner;
    this.#staticResults = staticResults;
  }

  /**
   * Returns the weighted sum of the plugins' scores for each node, valid until the next call. A plugin that
   * gives all nodes the same score may be left out of the sum.
   */
  score(pod: PodInfo, groups: ClusterGroups, feasible: FeasibleNodes): Float64Array {
    const { nodes, groupOf } = feasible;
    const totals = this.#runner.totalsFor(nodes);
    let hasGroupTotals = false;
    for (const scorer of this.#scorers) {
      const { plugin, weight } = scorer;
      if (plugin.grouped?.score !== undefined) plugin.grouped.score(feasible, totals, weight);
      else if (plugin.nodeLabelsAsked !== undefined && plugin.normalizeScore === undefined)
        hasGroupTotals = this.#scoreGroups(groups, scorer, pod, feasible) || hasGroupTotals;
      else this.#runner.add(scorer, this.#cache, pod, nodes);
    }
    if (!hasGroupTotals) return totals;
    const groupTotals = this.#groupTotals;
    for (let i = 0; i < nodes.length; i++)
      totals[i] = (totals[i] as number) + (groupTotals[groupOf[i] as number] as number);
    groupTotals.fill(0);
    return totals;
  }

  /**
   * Runs a plugin that reads only the pod's spec and the Node object. It scores one node per group of
   * equivalent nodes and adds the weighted scores to `#groupTotals`. Normalising over the groups gives the
   * same result as normalising over their nodes. Returns false if nothing was added, because the plugin skips
   * the pod or scores all groups equally.
   */
  #scoreGroups(
    { nodes }: ClusterGroups,
    { plugin, weight }: ScorePlugin,
    pod: PodInfo,
    { groups, samples, nodes: feasible }: FeasibleNodes,
  ): boolean {
    const cache = this.#cache;
    if (this.#groupTotals.length < nodes.count) {
      this.#groupTotals = new Float64Array(2 * nodes.count);
      this.#scores = new Float64Array(2 * nodes.count);
    }
    const cached = this.#staticResults.scoresOf(plugin, pod.shape, nodes);
    const scores = this.#scores;
    let state: unknown;
    let hasPreScored = false;
    let isUniform = true;
    for (let i = 0; i < groups.length; i++) {
      const group = groups[i] as number;
      let score = cached[group];
      if (score === undefined) {
        if (!hasPreScored) {
          const result = plugin.preScore?.(cache, pod, feasible);
          if (result?.kind === "skip") return false;
          state = result?.state;
          hasPreScored = true;
        }
        score = plugin.score?.(cache, pod, samples[i] as number, state) ?? 0;
        cached[group] = score;
      }
      scores[i] = score;
      isUniform &&= score === scores[0];
    }
    if (isUniform) return false;
    normalize(plugin.normalizer ?? "none", scores, groups.length);
    const groupTotals = this.#groupTotals;
    for (let i = 0; i < groups.length; i++) {
      const group = groups[i] as number;
      groupTotals[group] = (groupTotals[group] as number) + weight * (scores[i] as number);
    }
    return true;
  }
}
