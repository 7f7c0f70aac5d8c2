/**
 * PodTopologySpread's ScheduleAnyway constraints scored for many nodes at once: a raw score depends on a node's group and on how
 * many matching pods are on the node itself.
 */
import { present } from "../../../base/assert.js";
import { MAX_NODE_SCORE } from "../../framework/types.js";
import type { ClusterGroups } from "../cluster-groups.js";
import type { FeasibleNodes, UnnamedNodes } from "../feasible-nodes.js";
import type { Candidates, Deduction } from "../winners.js";
import { SpreadExtremes } from "./spread-extremes.js";
import type { SpreadPlan } from "./spread-plan.js";
import { RawSpread } from "./spread-raw.js";

/**
 * To find the highest raw score takes looks at nodes with matching pods, and seldom changes who is best. That is put off where they are
 * more than so many, yet at most one node in so many.
 */
const ROUGH_FROM_NODES = 16;
const ROUGH_UP_TO_ONE_IN = 4;

interface Scored {
  readonly groups: ClusterGroups;
  readonly feasible: FeasibleNodes;
  readonly unnamed: UnnamedNodes;
  readonly weight: number;
}

export class SpreadScoring implements Deduction {
  /** What nodes without a name of their own are worth less than their group's sample, after {@link score}. */
  less: Deduction | undefined;
  isRough = false;
  /** What {@link less} is about. */
  #scored: Scored | undefined;
  /** By group: the weighted score of a node without matching pods. */
  #bare = new Float64Array(0);
  /** By group: the score of its sample, not weighted. */
  #given = new Int32Array(0);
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
    if (plan.rules.soft.length === 0) return;
    this.#raw.begin(groups, plan, feasible);
    this.#extremes.clear();
    if (this.#bare.length < groups.nodes.count) {
      this.#bare = new Float64Array(2 * groups.nodes.count);
      this.#given = new Int32Array(2 * groups.nodes.count);
      this.#matched = new Int32Array(2 * groups.nodes.count);
    }
    const { nodes, groupOf, unnamed } = feasible;
    if (unnamed === undefined) {
      this.#scoreNamed(groups, feasible, totals, weight);
      return;
    }
    const pods = this.#raw.pods;
    const isIgnored = this.#raw.isIgnored;
    const matched = pods.size;
    const isRough =
      unnamed.mayOverrate &&
      pods.isSorted &&
      matched > ROUGH_FROM_NODES &&
      matched * ROUGH_UP_TO_ONE_IN <= groups.cache.nodeOrder.length;
    const fewest = this.#extremes.includeUnnamed(groups, feasible, unnamed, isRough);
    const first = unnamed.samples;
    for (let i = first; i < nodes.length; i++) {
      const group = groupOf[i] as number;
      if (isIgnored[group] === true) continue;
      const onHost = pods.on(nodes[i] as number, group);
      this.#extremes.include(this.#raw.of(group, onHost));
    }
    for (let i = 0; i < nodes.length; i++) {
      const group = groupOf[i] as number;
      const score = this.#normalized(
        group,
        i < first ? (fewest[group] as number) : pods.on(nodes[i] as number, group),
      );
      if (i < first) this.#given[group] = score;
      totals[i] = (totals[i] as number) + weight * score;
    }
    if (pods.isEmpty) return;
    this.#scored = { groups, feasible, unnamed, weight };
    this.isRough = isRough;
    this.less = this;
  }

  get lists(): Deduction["lists"] {
    return [this.#raw.pods.nodes];
  }

  get listed(): number {
    return this.#raw.pods.size;
  }

  of(node: number): number {
    const { groups, weight } = present(this.#scored, "samples were scored");
    const group = groups.nodes.of[node] as number;
    const onHost = this.#raw.pods.on(node, group);
    if (onHost === 0) return 0;
    return weight * ((this.#given[group] as number) - this.#normalized(group, onHost));
  }

  mark(candidates: Candidates, marks: Uint8Array): void {
    if (this.#mark(candidates, marks)) return;
    const { groups, feasible, unnamed } = present(this.#scored, "samples were scored");
    this.#extremes.settle(groups, feasible, unnamed);
    this.#mark(candidates, marks);
  }

  /**
   * Marks nodes that score less than their samples were given. A score never falls as the highest raw score rises: false where the bounds
   * of that leave one in doubt.
   */
  #mark({ nodes, groups: groupOf, count }: Candidates, marks: Uint8Array): boolean {
    const { pods } = this.#raw;
    const { max } = this.#extremes;
    for (let i = 0, before = 0, isLess = false; i < count; i++) {
      const group = groupOf[i] as number;
      const onHost = pods.on(nodes[i] as number, group);
      if (i === 0 || group !== groupOf[i - 1] || onHost !== before) {
        before = onHost;
        const given = this.#given[group] as number;
        isLess = this.#normalized(group, onHost) < given;
        if (!isLess && this.#normalized(group, onHost, Math.max(max, this.#raw.of(group, onHost))) < given)
          return false;
      }
      if (isLess) marks[i] = 1;
    }
    return true;
  }

  /** As {@link score} where each node is listed. */
  #scoreNamed(
    { cache, nodes: { count } }: ClusterGroups,
    { nodes, groupOf, groups, counts }: FeasibleNodes,
    totals: Float64Array,
    weight: number,
  ): void {
    const onHosts = this.#raw.pods.onEach(nodes, groupOf, cache.nodeIdsEnd);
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
  #normalized(group: number, onHost: number, max = this.#extremes.maxAtMost): number {
    if (this.#raw.isIgnored[group] === true) return 0;
    if (max === 0) return MAX_NODE_SCORE;
    return Math.trunc((MAX_NODE_SCORE * (max + this.#extremes.min - this.#raw.of(group, onHost))) / max);
  }
}
