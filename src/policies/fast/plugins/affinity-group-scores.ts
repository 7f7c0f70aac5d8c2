/** InterPodAffinity's score for many nodes at once: a raw score is that of the node's group, and what the pods on the node itself weigh. */
import { LABEL_HOSTNAME } from "../../../topology/topology.js";
import { normalizedAffinity } from "../../kubernetes/affinity-score.js";
import type { ClusterGroups } from "../cluster-groups.js";
import type { FeasibleNodes } from "../feasible-nodes.js";
import { NodeMarks } from "../node-marks.js";
import type { Deduction } from "../winners.js";
import type { ShunnedHosts } from "./affinity-hosts.js";
import type { Concern } from "./affinity-plan.js";

export class AffinityScoring {
  readonly #marks = new NodeMarks();
  /** Of the nodes that are scored. */
  #raw = new Float64Array(0);

  /**
   * Adds `weight` times the normalised score of each node to its total, and returns what unnamed ones are worth less. Without `shunned` all
   * nodes are named on which pods weigh.
   */
  score(
    groups: ClusterGroups,
    concerns: readonly Concern[],
    shunned: ShunnedHosts | undefined,
    feasible: FeasibleNodes,
    totals: Float64Array,
    weight: number,
  ): Deduction | undefined {
    const { nodes, groupOf, unnamed } = feasible;
    const samples = unnamed?.samples ?? 0;
    const marks = this.#marks;
    marks.clear(groups.cache.nodeIdsEnd);
    const ordinary = byGroup(groups, concerns, feasible.groups, nodes.length > samples ? marks : undefined);
    if (this.#raw.length < nodes.length) this.#raw = new Float64Array(2 * nodes.length);
    const raw = this.#raw;
    let min = Number.POSITIVE_INFINITY;
    let max = Number.NEGATIVE_INFINITY;
    let floor = Number.POSITIVE_INFINITY;
    for (let i = 0; i < nodes.length; i++) {
      const group = groupOf[i] as number;
      let score = ordinary[group] as number;
      if (i >= samples) score += marks.values[nodes[i] as number] as number;
      else if (shunned !== undefined && unnamed !== undefined) {
        floor = Math.min(floor, score);
        score += shunned.highestIn(group, unnamed);
      }
      raw[i] = score;
      if (score < min) min = score;
      if (score > max) max = score;
    }
    const lowest =
      shunned === undefined || unnamed === undefined ? min : shunned.lowest(min, ordinary, floor, unnamed);
    const range = max - lowest;
    if (!(range > 0)) return undefined;
    for (let i = 0; i < nodes.length; i++)
      totals[i] = (totals[i] as number) + weight * normalizedAffinity(raw[i] as number, lowest, range);
    if (shunned === undefined || samples === 0) return undefined;
    const highest = ordinary.slice();
    for (let i = 0; i < samples; i++) highest[groupOf[i] as number] = raw[i] as number;
    return deduction(groups, shunned, (node, group) => {
      const onHost = shunned.on(node, group);
      if (onHost === 0) return 0;
      const own = normalizedAffinity((ordinary[group] as number) + onHost, lowest, range);
      return weight * (normalizedAffinity(highest[group] as number, lowest, range) - own);
    });
  }
}

function deduction(
  { nodes: all }: ClusterGroups,
  { lists }: ShunnedHosts,
  of: (node: number, group: number) => number,
): Deduction {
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

/** Raw scores of the groups that are `present`, hosts aside. */
function byGroup(
  groups: ClusterGroups,
  concerns: readonly Concern[],
  present: readonly number[],
  marks: NodeMarks | undefined,
): number[] {
  const byKey = new Map<string, number[]>();
  for (const concern of concerns) weigh(groups, concern, byKey, marks);
  const ordinary = new Array<number>(groups.nodes.count).fill(0);
  for (const [key, weights] of byKey) {
    const { of } = groups.nodes.domains(key);
    for (const group of present) {
      const domain = of[group] as number;
      if (domain >= 0) ordinary[group] = (ordinary[group] as number) + (weights[domain] as number);
    }
  }
  return ordinary;
}

/** Adds what the concern's pods weigh: on hosts as marks where there are any, in other domains to those of their key. All are whole numbers. */
function weigh(
  groups: ClusterGroups,
  { topologyKey, weight, classes }: Concern,
  byKey: Map<string, number[]>,
  marks: NodeMarks | undefined,
): void {
  const { nodes } = groups;
  for (const some of classes()) {
    const { on } = some;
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
    // Many pods may have terms of their own: where each is on a node or two, that is all to look at.
    if (on.size < some.groupsEnd) {
      for (let i = 0; i < on.size; i++) {
        const domain = domains.of[nodes.of[on.nodes[i] as number] as number] as number;
        if (domain >= 0) weights[domain] = (weights[domain] as number) + weight * on.countAt(i);
      }
      continue;
    }
    for (let group = 0; group < some.groupsEnd; group++) {
      const domain = domains.of[group] as number;
      if (domain >= 0) weights[domain] = (weights[domain] as number) + weight * some.inGroup(group);
    }
  }
}
