/**
 * Computes InterPodAffinity's score for many nodes at once. Terms over zones and similar domains give the
 * same raw score to a whole group of equivalent nodes. Terms over hostnames then add their weights for the
 * matching pods on the node itself.
 */
import { LABEL_HOSTNAME } from "../../../topology/topology.js";
import { normalizedAffinity } from "../../kubernetes/affinity-score.js";
import type { ClusterGroups } from "../cluster-groups.js";
import type { FeasibleNodes } from "../feasible-nodes.js";
import { NodeMarks } from "../node-marks.js";
import type { Penalty } from "../winners.js";
import type { AvoidedHosts } from "./affinity-avoided-hosts.js";
import type { TermMatch } from "./affinity-plan.js";

export class AffinityScoring {
  readonly #marks = new NodeMarks();
  /** A reused buffer for the raw score of each node in `feasible.nodes`. */
  #raw = new Float64Array(0);

  /**
   * Adds `weight` times each node's normalised score to `totals`. `avoided` describes the pods that the
   * incoming pod prefers not to share a node with. The return value says how many points the nodes with such
   * pods lose, compared with the score of their group of equivalent nodes. If `avoided` is undefined,
   * `feasible.nodes` must include every feasible node that a term over hostnames affects.
   */
  score(
    groups: ClusterGroups,
    matches: readonly TermMatch[],
    avoided: AvoidedHosts | undefined,
    feasible: FeasibleNodes,
    totals: Float64Array,
    weight: number,
  ): Penalty | undefined {
    const { nodes, groupOf, unnamed: represented } = feasible;
    const representativeCount = represented?.samples ?? 0;
    const marks = this.#marks;
    marks.clear(groups.cache.nodeIdsEnd);
    const groupScores = rawScoresByGroup(
      groups,
      matches,
      feasible.groups,
      nodes.length > representativeCount ? marks : undefined,
    );
    if (this.#raw.length < nodes.length) this.#raw = new Float64Array(2 * nodes.length);
    const raw = this.#raw;
    let min = Number.POSITIVE_INFINITY;
    let max = Number.NEGATIVE_INFINITY;
    let floor = Number.POSITIVE_INFINITY;
    for (let i = 0; i < nodes.length; i++) {
      const group = groupOf[i] as number;
      let score = groupScores[group] as number;
      if (i >= representativeCount) score += marks.values[nodes[i] as number] as number;
      else if (avoided !== undefined && represented !== undefined) {
        floor = Math.min(floor, score);
        score += avoided.highestIn(group, represented);
      }
      raw[i] = score;
      if (score < min) min = score;
      if (score > max) max = score;
    }
    const lowest =
      avoided === undefined || represented === undefined
        ? min
        : avoided.lowest(min, groupScores, floor, represented);
    const range = max - lowest;
    if (!(range > 0)) return undefined;
    for (let i = 0; i < nodes.length; i++)
      totals[i] = (totals[i] as number) + weight * normalizedAffinity(raw[i] as number, lowest, range);
    if (avoided === undefined || representativeCount === 0) return undefined;
    const highest = groupScores.slice();
    for (let i = 0; i < representativeCount; i++) highest[groupOf[i] as number] = raw[i] as number;
    return createPenalty(groups, avoided, (node, group) => {
      const onHost = avoided.on(node, group);
      if (onHost === 0) return 0;
      const nodeScore = normalizedAffinity((groupScores[group] as number) + onHost, lowest, range);
      return weight * (normalizedAffinity(highest[group] as number, lowest, range) - nodeScore);
    });
  }
}

function createPenalty(
  { nodes: all }: ClusterGroups,
  { lists }: AvoidedHosts,
  of: (node: number, group: number) => number,
): Penalty {
  return {
    lists,
    listed: lists.reduce((sum, { length }) => sum + length, 0),
    of: (node) => of(node, all.of[node] as number),
    mark: ({ nodes, groups, count }, marks) => {
      for (let i = 0; i < count; i++) if (of(nodes[i] as number, groups[i] as number) > 0) marks[i] = 1;
    },
    isRough: false,
  };
}

/**
 * Returns the raw score of each group of equivalent nodes in `present`, leaving out the terms over hostnames.
 * If `marks` is given, the weights of those terms are added to it per node.
 */
function rawScoresByGroup(
  groups: ClusterGroups,
  matches: readonly TermMatch[],
  present: readonly number[],
  marks: NodeMarks | undefined,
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
 * in `marks` (if given). For any other term, it is added to the pod's topology domain in `byKey`. All weights
 * are integers, so the order of additions does not matter.
 */
function addWeights(
  groups: ClusterGroups,
  { topologyKey, weight, classes }: TermMatch,
  byKey: Map<string, number[]>,
  marks: NodeMarks | undefined,
): void {
  const { nodes } = groups;
  for (const podClass of classes()) {
    const { on } = podClass;
    if (on.size === 0) continue;
    if (topologyKey === LABEL_HOSTNAME) {
      if (marks === undefined) return;
      for (let i = 0; i < on.size; i++) {
        const node = on.nodes[i] as number;
        if (nodes.hasHostname(nodes.of[node] as number)) marks.add(node, weight * on.countAt(i));
      }
      continue;
    }
    const domains = nodes.domains(topologyKey);
    let weights = byKey.get(topologyKey);
    if (weights === undefined) {
      weights = new Array<number>(domains.count).fill(0);
      byKey.set(topologyKey, weights);
    }
    // Pods with a given namespace and labels often run on only one or two nodes. Visiting those nodes is then
    // cheaper than visiting all groups of equivalent nodes.
    if (on.size < podClass.groupsEnd) {
      for (let i = 0; i < on.size; i++) {
        const domain = domains.of[nodes.of[on.nodes[i] as number] as number] as number;
        if (domain >= 0) weights[domain] = (weights[domain] as number) + weight * on.countAt(i);
      }
      continue;
    }
    for (let group = 0; group < podClass.groupsEnd; group++) {
      const domain = domains.of[group] as number;
      if (domain >= 0) weights[domain] = (weights[domain] as number) + weight * podClass.inGroup(group);
    }
  }
}
