/**
 * Handles preferred anti-affinity over hostnames in one scheduling attempt. The pods that the incoming pod
 * prefers to avoid can only lower a node's raw score. So their nodes are not scored individually. Each gets
 * the score of its group of equivalent nodes, minus a deduction for those pods. The lowest and highest raw
 * scores, which normalisation needs, are found by visiting only a few of these nodes.
 */
import { LABEL_HOSTNAME } from "../../../topology/topology.js";
import type { ClusterGroups } from "../cluster-groups.js";
import type { RepresentedNodes } from "../feasible-nodes.js";
import type { PodClass } from "../pod-class.js";
import type { TermMatch } from "./affinity-plan.js";

/**
 * Pods are counted in sets that have the same namespace and labels (`PodClass`). This optimisation is used
 * only if the incoming pod avoids at most MAX_CLASSES such sets, and each set runs on at most a quarter of
 * the nodes. Each set costs one lookup per node. If a set runs on more nodes, it takes long to find a node
 * without its pods.
 */
const MAX_CLASSES = 8;
const MIN_NODES_PER_AVOIDED_HOST = 4;

interface AvoidedClass {
  readonly pods: PodClass;
  /** What each of these pods adds to its node's raw score. It is negative. */
  readonly weight: number;
}

export class AvoidedHosts {
  readonly #groups: ClusterGroups;
  readonly #avoided: readonly AvoidedClass[];

  /**
   * Collects the existing pods that the incoming pod prefers not to share a node with, according to the
   * hostname terms among `matches`. Returns undefined if no hostname term matches any pod, or if this
   * optimisation does not apply and the affected nodes must be scored individually.
   */
  static of(groups: ClusterGroups, matches: readonly TermMatch[]): AvoidedHosts | undefined {
    const avoided: AvoidedClass[] = [];
    for (const { topologyKey, weight, classes } of matches) {
      if (topologyKey !== LABEL_HOSTNAME) continue;
      for (const pods of classes()) {
        const nodes = pods.on.size;
        if (nodes === 0) continue;
        if (weight >= 0 || nodes * MIN_NODES_PER_AVOIDED_HOST > groups.cache.nodeOrder.length)
          return undefined;
        if (avoided.push({ pods, weight }) > MAX_CLASSES) return undefined;
      }
    }
    return avoided.length > 0 && groups.nodes.isEachHostNamed ? new AvoidedHosts(groups, avoided) : undefined;
  }

  private constructor(groups: ClusterGroups, avoided: readonly AvoidedClass[]) {
    this.#groups = groups;
    this.#avoided = avoided;
  }

  /**
   * The nodes that run pods which the incoming pod prefers to avoid. There is one list per set of pods with
   * the same namespace and labels, so a node may be in several lists.
   */
  get lists(): (readonly number[])[] {
    return this.#avoided.map(({ pods }) => pods.on.nodes);
  }

  /**
   * Returns what the pods that the incoming pod prefers to avoid add to this node's raw score (0 or less).
   */
  on(node: number, group: number): number {
    let sum = 0;
    for (const { pods, weight } of this.#avoided) sum += weight * pods.onNode(node, group);
    return sum;
  }

  /**
   * Returns the highest value of {@link on} among the feasible nodes in a group of equivalent nodes, ignoring
   * the nodes that are scored individually. At least one node must remain.
   */
  highestIn(group: number, represented: RepresentedNodes): number {
    const count = represented.counts[group] as number;
    if (count > this.#avoided.reduce((sum, { pods }) => sum + pods.inGroup(group), 0)) return 0;
    let highest = Number.NEGATIVE_INFINITY;
    represented.some(group, (node) => {
      highest = Math.max(highest, this.on(node, group));
      return highest === 0;
    });
    return highest;
  }

  /**
   * Returns the lowest raw score among the feasible nodes that run pods which the incoming pod prefers to
   * avoid, or `lowestSoFar` if that is lower. Nodes that are scored individually are ignored. `groupScores`
   * holds the raw score of each group of equivalent nodes without those pods, and `floor` is the minimum of
   * these scores.
   *
   * Each list of nodes is sorted by descending pod count, so the loop stops as soon as no remaining node can
   * score lower (Fagin's threshold algorithm).
   */
  lowest(
    lowestSoFar: number,
    groupScores: readonly number[],
    floor: number,
    represented: RepresentedNodes,
  ): number {
    const { of } = this.#groups.nodes;
    let lowest = lowestSoFar;
    for (let nth = 0; ; nth++) {
      let threshold = 0;
      for (const { pods, weight } of this.#avoided)
        if (nth < pods.on.size) threshold += weight * pods.on.countAt(nth);
      if (threshold === 0 || floor + threshold >= lowest) return lowest;
      for (const { pods } of this.#avoided) {
        if (nth >= pods.on.size) continue;
        const node = pods.on.nodes[nth] as number;
        const group = of[node] as number;
        const groupScore = groupScores[group] as number;
        if (represented.counts[group] !== 0 && groupScore + threshold < lowest && represented.includes(node))
          lowest = Math.min(lowest, groupScore + this.on(node, group));
      }
    }
  }
}
