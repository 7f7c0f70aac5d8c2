/**
 * Handles preferred anti-affinity over hostnames in one attempt. Pods that the incoming pod prefers to avoid
 * can only lower a node's raw score. So their nodes get a penalty instead of being scored individually, and
 * the minimum and maximum that normalisation needs are found by visiting only a few of them.
 */
import { LABEL_HOSTNAME } from "../../../topology/topology.js";
import type { ClusterGroups } from "../cluster-groups.js";
import type { RepresentedNodes } from "../feasible-nodes.js";
import type { PodClass } from "../pod-class.js";
import type { TermMatch } from "./affinity-plan.js";

/**
 * Limits for this shortcut. Each class costs one lookup per queried node, and if a class runs on more than a
 * quarter of the nodes, it takes long to find a node without it.
 */
const MAX_CLASSES = 8;
const MIN_NODES_PER_AVOIDED_HOST = 4;

interface AvoidedClass {
  readonly pods: PodClass;
  /** The weight per pod, which is negative. */
  readonly weight: number;
}

export class AvoidedHosts {
  readonly #groups: ClusterGroups;
  readonly #avoided: readonly AvoidedClass[];

  /**
   * Returns undefined if no hostname term matches any pod, or if the affected nodes must be scored
   * individually.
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

  /** The nodes that have avoided pods, one list per class. A node may be in several lists. */
  get lists(): (readonly number[])[] {
    return this.#avoided.map(({ pods }) => pods.on.nodes);
  }

  /** Returns what the pods on the node add to its raw score (0 or less). */
  on(node: number, group: number): number {
    let sum = 0;
    for (const { pods, weight } of this.#avoided) sum += weight * pods.onNode(node, group);
    return sum;
  }

  /** Returns the highest value of {@link on} among the represented nodes of a group, which must have some. */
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
   * Returns the lowest raw score of a represented node with avoided pods, or `lowestSoFar` if that is lower.
   * `groupScores` are the groups' raw scores without these pods, and `floor` is their minimum. Every list is
   * sorted by descending pod count, so the loop stops as soon as no remaining node can be lower (Fagin's
   * threshold algorithm).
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
