/**
 * Handles preferred anti-affinity over hostnames in one scheduling attempt. The pods that the incoming pod
 * prefers to avoid can only lower a node's raw score. So their nodes are not scored individually, but get a
 * penalty that is subtracted from their group's score. The lowest and highest raw scores, which normalisation
 * needs, are found by visiting only a few of these nodes.
 */
import { LABEL_HOSTNAME } from "../../../topology/topology.js";
import type { ClusterGroups } from "../cluster-groups.js";
import type { RepresentedNodes } from "../feasible-nodes.js";
import type { PodClass } from "../pod-class.js";
import type { TermMatch } from "./affinity-plan.js";

/**
 * This fast path is used only if the incoming pod avoids at most MAX_CLASSES pod classes, and each of them
 * runs on at most a quarter of the nodes. Each class costs one lookup per node, and with a more widespread
 * class it takes long to find a node without its pods.
 */
const MAX_CLASSES = 8;
const MIN_NODES_PER_AVOIDED_HOST = 4;

interface AvoidedClass {
  readonly pods: PodClass;
  /** What each pod of the class adds to its node's raw score. It is negative. */
  readonly weight: number;
}

export class AvoidedHosts {
  readonly #groups: ClusterGroups;
  readonly #avoided: readonly AvoidedClass[];

  /**
   * Collects the pod classes that the hostname terms among `matches` tell the incoming pod to avoid. Returns
   * undefined if no hostname term matches any pod, or if this fast path does not apply and the affected nodes
   * must be scored individually.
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
   * The nodes that run pods which the incoming pod prefers to avoid, one list per pod class. A node may be in
   * several lists.
   */
  get lists(): (readonly number[])[] {
    return this.#avoided.map(({ pods }) => pods.on.nodes);
  }

  /** Returns what the pods on the node add to its raw score (0 or less). */
  on(node: number, group: number): number {
    let sum = 0;
    for (const { pods, weight } of this.#avoided) sum += weight * pods.onNode(node, group);
    return sum;
  }

  /**
   * Returns the highest value of {@link on} among the feasible nodes that the group's representative stands
   * for. There must be at least one such node.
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
   * Returns the lowest raw score among the represented nodes (see feasible-nodes.ts) that run avoided pods,
   * or `lowestSoFar` if that is lower. `groupScores` are the groups' raw scores without these pods, and
   * `floor` is their minimum.
   *
   * The nodes of each pod class are sorted by descending pod count, so the loop stops as soon as no remaining
   * node can score lower (Fagin's threshold algorithm).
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
