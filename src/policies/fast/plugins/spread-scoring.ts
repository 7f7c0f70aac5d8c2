/**
 * Scores PodTopologySpread's ScheduleAnyway constraints for many nodes at once. A raw score depends only on
 * the node's group of equivalent nodes and on the number of matching pods on the node itself. Most nodes have
 * no matching pod, so their score is computed once per group.
 */
import { MAX_NODE_SCORE } from "../../framework/plugin.ts";
import type { ClusterGroups } from "../cluster-groups.ts";
import type { FeasibleNodes } from "../feasible-nodes.ts";
import type { SpreadPlan } from "./spread-plan.ts";
import { RawSpreadScores } from "./spread-raw-scores.ts";

export class SpreadScoring {
  readonly #raw = new RawSpreadScores();
  /** The lowest and highest raw score of the feasible nodes that are not ignored. */
  #min = 0;
  #max = 0;
  /** For each group of equivalent nodes, the weighted score of a node without matching pods. */
  #emptyNodeScores = new Float64Array(0);
  /** For each group of equivalent nodes, the number of feasible nodes with matching pods. */
  #matchedIn = new Int32Array(0);
  /** The indexes of the feasible nodes with matching pods, and the raw scores of those nodes. */
  #matched = new Int32Array(0);
  #matchedScores = new Float64Array(0);

  /** Adds `weight` times each node's normalised score to its total. */
  score(
    cluster: ClusterGroups,
    plan: SpreadPlan,
    feasible: FeasibleNodes,
    totals: Float64Array,
    weight: number,
  ): void {
    if (plan.rules.soft.length === 0) return;
    const { nodes, groupOf, groups } = feasible;
    const raw = this.#raw;
    raw.begin(cluster, plan, feasible);
    this.#reserve(cluster.nodes.count, nodes.length);
    const matchedCount = this.#findRawScores(feasible);
    const emptyNodeScores = this.#emptyNodeScores;
    for (const group of groups)
      emptyNodeScores[group] =
        raw.isIgnored[group] === true ? 0 : weight * this.#normalized(raw.of(group, 0));
    for (let i = 0; i < nodes.length; i++)
      totals[i] = (totals[i] as number) + (emptyNodeScores[groupOf[i] as number] as number);
    for (let nth = 0; nth < matchedCount; nth++) {
      const i = this.#matched[nth] as number;
      const score = weight * this.#normalized(this.#matchedScores[nth] as number);
      totals[i] = (totals[i] as number) + score - (emptyNodeScores[groupOf[i] as number] as number);
    }
  }

  /** Lists the nodes with matching pods and returns their number. It also sets `#min` and `#max`. */
  #findRawScores({ nodes, groupOf, groups, counts }: FeasibleNodes): number {
    const raw = this.#raw;
    const { pods, isIgnored } = raw;
    const matchedIn = this.#matchedIn;
    for (const group of groups) matchedIn[group] = 0;
    this.#min = Number.POSITIVE_INFINITY;
    this.#max = 0;
    let count = 0;
    for (let i = 0; i < nodes.length; i++) {
      const onHost = pods.on(nodes[i] as number);
      if (onHost === 0) continue;
      const group = groupOf[i] as number;
      if (isIgnored[group] === true) continue;
      matchedIn[group] = (matchedIn[group] as number) + 1;
      this.#matched[count] = i;
      this.#matchedScores[count++] = this.#include(raw.of(group, onHost));
    }
    for (const group of groups)
      if (isIgnored[group] !== true && matchedIn[group] !== counts[group]) this.#include(raw.of(group, 0));
    return count;
  }

  #include(rawScore: number): number {
    if (rawScore < this.#min) this.#min = rawScore;
    if (rawScore > this.#max) this.#max = rawScore;
    return rawScore;
  }

  /** The result equals that of `normalizeSoft` in spread-score.ts. */
  #normalized(rawScore: number): number {
    const max = this.#max;
    return max === 0 ? MAX_NODE_SCORE : Math.trunc((MAX_NODE_SCORE * (max + this.#min - rawScore)) / max);
  }

  #reserve(groups: number, nodes: number): void {
    if (this.#matchedIn.length < groups) {
      this.#emptyNodeScores = new Float64Array(2 * groups);
      this.#matchedIn = new Int32Array(2 * groups);
    }
    if (this.#matched.length < nodes) {
      this.#matched = new Int32Array(2 * nodes);
      this.#matchedScores = new Float64Array(2 * nodes);
    }
  }
}
