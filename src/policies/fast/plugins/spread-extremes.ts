/**
 * Finds the lowest and the highest raw PodTopologySpread score among the feasible nodes, which normalisation
 * needs, while visiting only a few nodes.
 *
 * Within a node group, the raw score rises with the number of matching pods on the node. So the minimum is
 * usually that of a node without matching pods, and counting shows that such a node exists. Only a crowded
 * group, in which every represented node may have matching pods, has to be searched. The maximum comes from
 * visiting the nodes with matching pods, in descending order of count where possible, until no remaining node
 * can exceed it.
 */
import type { ClusterGroups } from "../cluster-groups.js";
import type { FeasibleNodes, RepresentedNodes } from "../feasible-nodes.js";
import type { RawSpreadScores } from "./spread-raw-scores.js";

/**
 * The probe for a node without matching pods tries one node per this many nodes that have some, so that a
 * failed probe costs little.
 */
const MATCHED_NODES_PER_PROBE = 8;
/** Visiting this many nodes of a list costs about as much as descending a usage tree. */
const BASE_VISIT_BUDGET = 16;

export class SpreadExtremes {
  min = 0;
  /**
   * After an approximate {@link includeRepresented}, the true maximum lies between `max` and `maxAtMost`
   * until {@link resolveMax} is called. Otherwise the two are equal.
   */
  max = 0;
  maxAtMost = 0;
  readonly #raw: RawSpreadScores;
  /** By group: the smallest number of matching pods on any of its represented nodes. */
  #fewest = new Int32Array(0);
  /**
   * By group: the number of represented nodes that have matching pods, and the smallest pod count among them.
   */
  #matched = new Int32Array(0);
  #minCounts = new Float64Array(0);
  /**
   * By group: the raw score for the pod count last passed to `#scoreGroupsAt`, or -Infinity if the group has
   * no represented nodes to score.
   */
  #groupScores = new Float64Array(0);
  /** By group: 1 if all its represented nodes may have matching pods. */
  #isCrowded = new Uint8Array(0);

  constructor(raw: RawSpreadScores) {
    this.#raw = raw;
  }

  clear(): void {
    this.min = Number.POSITIVE_INFINITY;
    this.max = Number.NEGATIVE_INFINITY;
    this.maxAtMost = Number.NEGATIVE_INFINITY;
  }

  include(raw: number): void {
    if (raw < this.min) this.min = raw;
    if (raw > this.max) this.max = raw;
    if (raw > this.maxAtMost) this.maxAtMost = raw;
  }

  /**
   * Includes the represented nodes in the extremes. Returns, by group, the smallest number of matching pods
   * on a represented node, or a lower bound on it if `isApproximate` is set. The approximate mode requires
   * sorted pod counts and no scan window.
   */
  includeRepresented(
    groups: ClusterGroups,
    feasible: FeasibleNodes,
    represented: RepresentedNodes,
    isApproximate: boolean,
  ): Int32Array {
    const { pods, isIgnored } = this.#raw;
    this.#clearGroups(groups.nodes.count);
    let crowded = 0;
    for (const group of feasible.groups) {
      const count = represented.counts[group] as number;
      if (count === 0 || isIgnored[group] === true) continue;
      // At least one represented node has no matching pods.
      if (count > pods.maxNodesIn(group)) this.include(this.#raw.of(group, 0));
      else {
        this.#isCrowded[group] = 1;
        crowded++;
      }
    }
    if (isApproximate) {
      if (crowded > 0) this.#findLowest(feasible, represented);
      this.maxAtMost = this.#scoreGroupsAt(pods.most, feasible, represented);
      return this.#fewest;
    }
    if (crowded > 0) this.#findFewest(groups, feasible, represented, crowded);
    if (!pods.isEmpty) this.#findMax(groups, feasible, represented);
    return this.#fewest;
  }

  /** Computes the exact maximum after an approximate run. */
  resolveMax(groups: ClusterGroups, feasible: FeasibleNodes, represented: RepresentedNodes): void {
    this.#findMax(groups, feasible, represented);
    this.maxAtMost = this.max;
  }

  /** Searches only the crowded groups that may contain the minimum, the most promising one first. */
  #findLowest({ groups }: FeasibleNodes, represented: RepresentedNodes): void {
    const isCrowded = this.#isCrowded;
    for (;;) {
      let next = -1;
      let lowest = this.min;
      for (const group of groups) {
        if (isCrowded[group] === 0) continue;
        const emptyNodeScore = this.#raw.of(group, 0);
        if (emptyNodeScore > this.max) this.max = emptyNodeScore;
        if (emptyNodeScore >= lowest) continue;
        next = group;
        lowest = emptyNodeScore;
      }
      if (next < 0) return;
      isCrowded[next] = 0;
      this.#findFewestIn(next, represented);
    }
  }

  #clearGroups(count: number): void {
    if (this.#fewest.length < count) {
      this.#fewest = new Int32Array(2 * count);
      this.#matched = new Int32Array(2 * count);
      this.#minCounts = new Float64Array(2 * count);
      this.#groupScores = new Float64Array(2 * count);
      this.#isCrowded = new Uint8Array(2 * count);
    }
    for (let group = 0; group < count; group++) {
      this.#fewest[group] = 0;
      this.#isCrowded[group] = 0;
      this.#groupScores[group] = Number.NEGATIVE_INFINITY;
    }
  }

  /**
   * Finds the maximum by looking for feasible nodes among those with matching pods. That is slow if few of
   * them are feasible. So once it has cost as much as the opposite approach, it switches to looking for
   * matching pods on the feasible nodes.
   */
  #findMax({ nodes: { of } }: ClusterGroups, feasible: FeasibleNodes, represented: RepresentedNodes): void {
    const { pods } = this.#raw;
    const { turns, isSorted } = pods;
    const raw = this.#groupScores;
    let maxOnHost = pods.most;
    // An upper bound on the raw scores of the nodes that are still to be visited.
    let upperLimit = this.#scoreGroupsAt(maxOnHost, feasible, represented);
    let budget = this.#visitBudget(feasible, represented);
    for (let step = 0, visits = 0; step < turns; step++) {
      const node = pods.nodeAt(step);
      if (node < 0) continue;
      const onHost = pods.countAt(step);
      if (isSorted && onHost !== maxOnHost) {
        maxOnHost = onHost;
        upperLimit = this.#scoreGroupsAt(onHost, feasible, represented);
        budget = this.#visitBudget(feasible, represented);
      }
      if (upperLimit <= this.max) return;
      if (visits++ > budget) {
        for (const group of feasible.groups)
          if ((raw[group] as number) > this.max) this.#findMaxIn(group, represented);
        return;
      }
      const group = of[node] as number;
      // Each feasibility check costs a cache miss, so skip the nodes that cannot raise the maximum.
      if ((raw[group] as number) <= this.max) continue;
      const nodeScore = isSorted ? (raw[group] as number) : this.#raw.of(group, onHost);
      if (nodeScore > this.max && represented.includes(node)) this.include(nodeScore);
    }
  }

  /**
   * Returns how many nodes with matching pods can be visited for the cost of visiting all feasible nodes that
   * may raise the maximum.
   */
  #visitBudget({ groups }: FeasibleNodes, { counts, start }: RepresentedNodes): number {
    // With a scan window, never switch to visiting the feasible nodes.
    if (start !== undefined) return Number.POSITIVE_INFINITY;
    let nodes = 0;
    for (const group of groups)
      if ((this.#groupScores[group] as number) > this.max) nodes += counts[group] as number;
    return BASE_VISIT_BUDGET + (nodes >> 1);
  }

  #findMaxIn(group: number, represented: RepresentedNodes): void {
    let upperLimit = 0;
    represented.some(group, (node) => {
      const onHost = this.#raw.pods.on(node, group);
      if (onHost <= upperLimit) return false;
      upperLimit = onHost;
      this.include(this.#raw.of(group, onHost));
      return (this.#groupScores[group] as number) <= this.max;
    });
  }

  /** Fills `#groupScores` for nodes with `onHost` matching pods, and returns the highest of these scores. */
  #scoreGroupsAt(onHost: number, { groups }: FeasibleNodes, { counts }: RepresentedNodes): number {
    let upperLimit = Number.NEGATIVE_INFINITY;
    for (let i = 0; i < groups.length; i++) {
      const group = groups[i] as number;
      if (counts[group] === 0 || this.#raw.isIgnored[group] === true) continue;
      const raw = this.#raw.of(group, onHost);
      this.#groupScores[group] = raw;
      if (raw > upperLimit) upperLimit = raw;
    }
    return upperLimit;
  }

  /** Finds the smallest pod count in each crowded group. */
  #findFewest(
    groups: ClusterGroups,
    feasible: FeasibleNodes,
    represented: RepresentedNodes,
    crowded: number,
  ): void {
    const pods = this.#raw.pods;
    const isCrowded = this.#isCrowded;
    if (pods.isSorted && pods.size === groups.cache.nodeOrder.length) {
      this.#findFewestFromEnd(groups, represented, crowded);
      return;
    }
    if (represented.start === undefined) {
      for (const group of feasible.groups) if (isCrowded[group] === 1) this.#findFewestIn(group, represented);
      return;
    }
    if (this.#probeForEmptyNodes(groups, represented, crowded)) return;
    const { of } = groups.nodes;
    const matched = this.#matched.fill(0, 0, groups.nodes.count);
    const minCounts = this.#minCounts.fill(Number.POSITIVE_INFINITY, 0, groups.nodes.count);
    for (let i = 0; i < pods.size; i++) {
      const node = pods.nodes[i] as number;
      const group = of[node] as number;
      if (isCrowded[group] === 0 || !represented.includes(node)) continue;
      matched[group] = (matched[group] as number) + 1;
      minCounts[group] = Math.min(minCounts[group] as number, pods.countAt(i));
    }
    for (const group of feasible.groups) {
      if (isCrowded[group] === 0) continue;
      const hasEmptyNode = (represented.counts[group] as number) > (matched[group] as number);
      this.#fewest[group] = hasEmptyNode ? 0 : (minCounts[group] as number);
      this.include(this.#raw.of(group, this.#fewest[group] as number));
    }
  }

  #findFewestIn(group: number, represented: RepresentedNodes): void {
    let fewest = Number.POSITIVE_INFINITY;
    represented.some(group, (node) => {
      fewest = Math.min(fewest, this.#raw.pods.on(node, group));
      return fewest === 0;
    });
    this.#fewest[group] = fewest;
    this.include(this.#raw.of(group, fewest));
  }

  /**
   * For the case that every node has matching pods and the list is sorted: the last represented node of each
   * group has the fewest.
   */
  #findFewestFromEnd({ nodes: { of } }: ClusterGroups, represented: RepresentedNodes, crowded: number): void {
    const { pods } = this.#raw;
    const { nodes } = pods;
    for (let i = nodes.length - 1, left = crowded; i >= 0 && left > 0; i--) {
      const group = of[nodes[i] as number] as number;
      if (this.#isCrowded[group] === 0 || !represented.includes(nodes[i] as number)) continue;
      this.#isCrowded[group] = 0;
      this.#fewest[group] = pods.countAt(i);
      this.include(this.#raw.of(group, pods.countAt(i)));
      left--;
    }
  }

  /**
   * Probes the first nodes of the scan window, which usually include a node without matching pods for every
   * group. Returns false if some groups remain in `#isCrowded`.
   */
  #probeForEmptyNodes(
    { cache, nodes: { of } }: ClusterGroups,
    represented: RepresentedNodes,
    crowded: number,
  ): boolean {
    const { nodeOrder } = cache;
    const isCrowded = this.#isCrowded;
    const tries = Math.min(nodeOrder.length, this.#raw.pods.size / MATCHED_NODES_PER_PROBE);
    let position = represented.start ?? 0;
    for (let i = 0, left = crowded; i < tries; i++) {
      const node = nodeOrder[position] as number;
      const group = of[node] as number;
      if (isCrowded[group] === 1 && this.#raw.pods.on(node, group) === 0 && represented.includes(node)) {
        isCrowded[group] = 0;
        this.include(this.#raw.of(group, 0));
        if (--left === 0) return true;
      }
      position = position + 1 === nodeOrder.length ? 0 : position + 1;
    }
    return false;
  }
}
