/**
 * Preferred anti-affinity over hosts in one attempt. Pods that are shunned only ever lower a node's raw score: so their nodes need not be
 * judged one by one, and the extremes by which scores are normalised come from a look at few of them.
 */
import { LABEL_HOSTNAME } from "../../../topology/topology.js";
import type { ClusterGroups } from "../cluster-groups.js";
import type { UnnamedNodes } from "../feasible-nodes.js";
import type { PodClass } from "../pod-class.js";
import type { Concern } from "./affinity-plan.js";

/** Each class costs a look for each node that is asked about, and where they are on many nodes it takes long to find one without. */
const MOST_CLASSES = 8;
const UP_TO_ONE_NODE_IN = 4;

interface Shunned {
  readonly pods: PodClass;
  /** Of each, below 0. */
  readonly weight: number;
}

export class ShunnedHosts {
  readonly #groups: ClusterGroups;
  readonly #shunned: readonly Shunned[];

  /** undefined where the concerns weigh on no host, or where such hosts have to be judged one by one. */
  static of(groups: ClusterGroups, concerns: readonly Concern[]): ShunnedHosts | undefined {
    const shunned: Shunned[] = [];
    for (const { topologyKey, weight, classes } of concerns) {
      if (topologyKey !== LABEL_HOSTNAME) continue;
      for (const pods of classes()) {
        const nodes = pods.on.size;
        if (nodes === 0) continue;
        if (weight >= 0 || nodes * UP_TO_ONE_NODE_IN > groups.cache.nodeOrder.length) return undefined;
        if (shunned.push({ pods, weight }) > MOST_CLASSES) return undefined;
      }
    }
    return shunned.length > 0 && groups.nodes.isEachHostNamed ? new ShunnedHosts(groups, shunned) : undefined;
  }

  private constructor(groups: ClusterGroups, shunned: readonly Shunned[]) {
    this.#groups = groups;
    this.#shunned = shunned;
  }

  /** Their nodes, some in several lists. */
  get lists(): (readonly number[])[] {
    return this.#shunned.map(({ pods }) => pods.on.nodes);
  }

  /** What the pods on the node add to its raw score. */
  on(node: number, group: number): number {
    let sum = 0;
    for (const { pods, weight } of this.#shunned) sum += weight * pods.onNode(node, group);
    return sum;
  }

  /** The highest of that among the unnamed nodes of a group that has some. */
  highestIn(group: number, unnamed: UnnamedNodes): number {
    const count = unnamed.counts[group] as number;
    if (count > this.#shunned.reduce((sum, { pods }) => sum + pods.inGroup(group), 0)) return 0;
    let highest = Number.NEGATIVE_INFINITY;
    unnamed.some(group, (node) => {
      highest = Math.max(highest, this.on(node, group));
      return highest === 0;
    });
    return highest;
  }

  /**
   * The lowest raw score of an unnamed node with such pods, or `known` where that is lower. `ordinary`: by group, raw scores without
   * them; `floor` is the lowest of those. Nodes with most pods come first in all lists: it ends where none that is left can be lower
   * (Fagin's threshold algorithm).
   */
  lowest(known: number, ordinary: readonly number[], floor: number, unnamed: UnnamedNodes): number {
    const { of } = this.#groups.nodes;
    let lowest = known;
    for (let nth = 0; ; nth++) {
      let most = 0;
      for (const { pods, weight } of this.#shunned)
        if (nth < pods.on.size) most += weight * pods.on.countAt(nth);
      if (most === 0 || floor + most >= lowest) return lowest;
      for (const { pods } of this.#shunned) {
        if (nth >= pods.on.size) continue;
        const node = pods.on.nodes[nth] as number;
        const group = of[node] as number;
        const bare = ordinary[group] as number;
        if (unnamed.counts[group] !== 0 && bare + most < lowest && unnamed.includes(node))
          lowest = Math.min(lowest, bare + this.on(node, group));
      }
    }
  }
}
