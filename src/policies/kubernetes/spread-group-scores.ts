/**
 * PodTopologySpread's ScheduleAnyway constraints scored for many nodes at once: a raw score depends on a node's group and on how
 * many matching pods are on the node itself.
 */
import { MAX_NODE_SCORE } from "../framework/types.js";
import type { ClusterGroups } from "../grouped/cluster-groups.js";
import type { FeasibleNodes } from "../grouped/feasible-nodes.js";
import type { Deduction } from "../grouped/winners.js";
import { SpreadExtremes } from "./spread-extremes.js";
import type { SpreadPlan } from "./spread-plan.js";
import { RawSpread } from "./spread-raw.js";

export class SpreadScoring {
  /** What nodes without a name of their own are worth less than their group's sample, after {@link score}. */
  less: Deduction | undefined;
  /** By group: the weighted score of a node without matching pods. */
  #bare = new Float64Array(0);
  /** By group: nodes with matching pods. */
  #matched = new Int32Array(0);
  readonly #raw = new RawSpread();
  readonly #extremes = new SpreadExtremes(this.#raw);

  /** Adds `weight` times the normalised score of each node to its total. */
  score(
    groups: ClusterGroups,
    plan: SpreadPlan,
    feasible: FeasibleNodes,
    totals: Float64Array,
    weight: number,
  ): void {
    this.less = undefined;
    if (plan.soft.length === 0) return;
    this.#raw.begin(groups, plan, feasible);
    this.#extremes.clear();
    if (this.#bare.length < groups.nodes.count) {
      this.#bare = new Float64Array(2 * groups.nodes.count);
      this.#matched = new Int32Array(2 * groups.nodes.count);
    }
    const { nodes, groupOf, unnamed } = feasible;
    if (unnamed === undefined) {
      this.#scoreNamed(groups, feasible, totals, weight);
      return;
    }
    const pods = this.#raw.pods;
    const isIgnored = this.#raw.isIgnored;
    const fewest = this.#extremes.includeUnnamed(groups, feasible, unnamed);
    const first = unnamed.samples;
    for (let i = first; i < nodes.length; i++) {
      const group = groupOf[i] as number;
      if (isIgnored[group] === true) continue;
      const onHost = pods.on(nodes[i] as number);
      this.#extremes.include(this.#raw.of(group, onHost));
    }
    // Most nodes have no matching pod: what follows for them is the same in all of a group.
    const bare = this.#bare;
    for (const group of feasible.groups) bare[group] = weight * this.#normalized(group, 0);
    for (let i = 0; i < nodes.length; i++) {
      const group = groupOf[i] as number;
      const onHost = i < first ? (fewest[group] as number) : pods.on(nodes[i] as number);
      const score = onHost === 0 ? (bare[group] as number) : weight * this.#normalized(group, onHost);
      totals[i] = (totals[i] as number) + score;
    }
    if (pods.isEmpty) return;
    const { of } = groups.nodes;
    this.less = {
      nodes: pods.nodes,
      of: (node) => {
        const onHost = pods.on(node);
        if (onHost === 0) return 0;
        const group = of[node] as number;
        if (onHost === fewest[group]) return 0;
        return weight * (this.#normalized(group, fewest[group] as number) - this.#normalized(group, onHost));
      },
    };
  }

  /** As {@link score} where each node is listed. */
  #scoreNamed(
    { cache, nodes: { count } }: ClusterGroups,
    { nodes, groupOf, groups, counts }: FeasibleNodes,
    totals: Float64Array,
    weight: number,
  ): void {
    const onHosts = this.#raw.pods.onEach(nodes, cache.nodeIdsEnd);
    const matched = this.#matched.fill(0, 0, count);
    for (let i = 0; i < nodes.length; i++) {
      const onHost = onHosts[i] as number;
      if (onHost === 0) continue;
      const group = groupOf[i] as number;
      matched[group] = (matched[group] as number) + 1;
      if (this.#raw.isIgnored[group] !== true) this.#extremes.include(this.#raw.of(group, onHost));
    }
    for (const group of groups)
      if (this.#raw.isIgnored[group] !== true && (matched[group] as number) < (counts[group] as number))
        this.#extremes.include(this.#raw.of(group, 0));
    const bare = this.#bare;
    for (const group of groups) bare[group] = weight * this.#normalized(group, 0);
    for (let i = 0; i < nodes.length; i++) {
      const group = groupOf[i] as number;
      const onHost = onHosts[i] as number;
      const score = onHost === 0 ? (bare[group] as number) : weight * this.#normalized(group, onHost);
      totals[i] = (totals[i] as number) + score;
    }
  }

  /** As normalizeSoft of spread-score.ts. */
  #normalized(group: number, onHost: number): number {
    if (this.#raw.isIgnored[group] === true) return 0;
    const max = this.#extremes.max;
    if (max === 0) return MAX_NODE_SCORE;
    return Math.trunc((MAX_NODE_SCORE * (max + this.#extremes.min - this.#raw.of(group, onHost))) / max);
  }
}
