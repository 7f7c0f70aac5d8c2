/**
 * Computes InterPodAffinity's score for many nodes at once. Terms over zones and similar domains give the
 * same raw score to a whole group of equivalent nodes. Terms over hostnames then add their weights for the
 * matching pods on the node itself.
 */
import { LABEL_HOSTNAME } from "../../../topology/topology.ts";
import { normalizedAffinity } from "../../kubernetes/affinity-score.ts";
import type { ClusterGroups } from "../cluster-groups.ts";
import type { FeasibleNodes } from "../feasible-nodes.ts";
import { NodeMarks } from "../node-marks.ts";
import type { TermMatch } from "./affinity-plan.ts";

export class AffinityScoring {
  readonly #marks = new NodeMarks();
  /** A reused buffer for the raw score of each node in `feasible.nodes`. */
  #raw = new Float64Array(0);

  /** Adds `weight` times each node's normalised score to `totals`. */
  score(
    groups: ClusterGroups,
    matches: readonly TermMatch[],
    feasible: FeasibleNodes,
    totals: Float64Array,
    weight: number,
  ): void {
    const { nodes, groupOf } = feasible;
    const marks = this.#marks;
    marks.clear(groups.cache.nodeIdsEnd);
    const groupScores = rawScoresByGroup(groups, matches, feasible.groups, marks);
    if (this.#raw.length < nodes.length) this.#raw = new Float64Array(2 * nodes.length);
    const raw = this.#raw;
    let min = Number.POSITIVE_INFINITY;
    let max = Number.NEGATIVE_INFINITY;
    for (let i = 0; i < nodes.length; i++) {
      const score =
        (groupScores[groupOf[i] as number] as number) + (marks.values[nodes[i] as number] as number);
      raw[i] = score;
      if (score < min) min = score;
      if (score > max) max = score;
    }
    const range = max - min;
    if (!(range > 0)) return;
    for (let i = 0; i < nodes.length; i++)
      totals[i] = (totals[i] as number) + weight * normalizedAffinity(raw[i] as number, min, range);
  }
}

/**
 * Returns the raw score of each group of equivalent nodes in `present`, leaving out the terms over hostnames.
 * The weights of those terms are added to `marks` per node.
 */
function rawScoresByGroup(
  groups: ClusterGroups,
  matches: readonly TermMatch[],
  present: readonly number[],
  marks: NodeMarks,
): number[] {
  const byKey = new Map<string, number[]>();
  for (const match of matches) addWeights(groups, match, byKey, marks);
  const groupScores = new Array<number>(groups.nodes.count).fill(0);
  for (const [key, weights] of byKey) {
    const { of } = groups.nodes.domains(key);
    for (const group of present) {
      const domain = of[group] as number;
      if (domain >= 0) groupScores[group] = (groupScores[group] as number) + (weights[domain] as number);
    }
  }
  return groupScores;
}

/**
 * Adds the term's weight once for each matching pod. For a term over hostnames, it is added to the pod's node
 * in `marks`. For any other term, it is added to the pod's topology domain in `byKey`. All weights
 * are integers, so the order of additions does not matter.
 */
function addWeights(
  groups: ClusterGroups,
  { topologyKey, weight, classes }: TermMatch,
  byKey: Map<string, number[]>,
  marks: NodeMarks,
): void {
  const { nodes } = groups;
  for (const podClass of classes()) {
    const { on } = podClass;
    if (on.size === 0) continue;
    if (topologyKey === LABEL_HOSTNAME) {
      for (const [node, pods] of on)
        if (nodes.hasHostname(nodes.of[node] as number)) marks.add(node, weight * pods);
      continue;
    }
    const domains = nodes.domains(topologyKey);
    const weights = byKey.getOrInsertComputed(topologyKey, () => new Array<number>(domains.count).fill(0));
    // Pods with a given namespace and labels often run on only one or two nodes. Visiting those nodes is then
    // cheaper than visiting all groups of equivalent nodes.
    if (on.size < podClass.groupsEnd) {
      for (const [node, pods] of on) {
        const domain = domains.of[nodes.of[node] as number] as number;
        if (domain >= 0) weights[domain] = (weights[domain] as number) + weight * pods;
      }
      continue;
    }
    for (let group = 0; group < podClass.groupsEnd; group++) {
      const domain = domains.of[group] as number;
      if (domain >= 0) weights[domain] = (weights[domain] as number) + weight * podClass.inGroup(group);
    }
  }
}
