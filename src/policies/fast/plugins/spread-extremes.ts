/**
 * Finds the lowest and the highest raw PodTopologySpread score among the feasible nodes, which normalisation
 * needs, while visiting only a few nodes. A "matching pod" is one that the ScheduleAnyway constraint over
 * hostnames selects.
 *
 * Within a group of equivalent nodes (same taints and relevant labels), the raw score rises with the number
 * of matching pods on the node. So the minimum is usually that of a node without matching pods, and counting
 * shows that such a node exists. A group has to be searched only if all of its feasible nodes may have
 * matching pods. The code calls such a group crowded.
 *
 * The maximum comes from visiting the nodes with matching pods, in descending order of count where possible,
 * until no remaining node can exceed it.
 */
import type { ClusterGroups } from "../cluster-groups.js";
import type { FeasibleNodes, RepresentedNodes } from "../feasible-nodes.js";
import type { RawSpreadScores } from "./spread-raw-scores.js";

/**
 * Limits `#probeForEmptyNodes`, which looks for nodes without matching pods. It tries one node for every 8
 * nodes that have matching pods, so that a failed probe costs little compared with visiting those nodes.
 */
const MATCHED_NODES_PER_PROBE = 8;
/**
 * Visiting this many cluster nodes in a list costs about as much as one descent from the root to a leaf of a
 * k-d tree of node usage.
 */
const BASE_VISIT_BUDGET = 16;

export class SpreadExtremes {
  min = 0;
  /**
   * The highest raw score found. After {@link includeRepresented} ran with `isApproximate`, the true maximum
   * lies between `max` and `maxAtMost` until {@link resolveMax} is called. Otherwise the two are equal.
   */
  max = 0;
  maxAtMost = 0;
  readonly #raw: RawSpreadScores;
  /**
   * For each group of equivalent nodes, the smallest number of pods matching the hostname constraint on any
   * of its feasible nodes. Nodes that are scored individually do not count.
   */
  #fewest = new Int32Array(0);
  /**
   * Two buffers for `#findFewest`, with one entry per group of equivalent nodes. `#matched` is the number of
   * feasible nodes that run pods matching the hostname constraint, and `#minCounts` is the smallest pod count
   * among them.
   */
  #matched = new Int32Array(0);
  #minCounts = new Float64Array(0);
  /**
   * For each group of equivalent nodes, the raw score of a node with the pod count that was last passed to
   * `#scoreGroupsAt`. It is -Infinity if the group has no nodes to score.
   */
  #groupScores = new Float64Array(0);
  /**
   * For each group of equivalent nodes, 1 if all of its feasible nodes may have pods that match the hostname
   * constraint, so that its smallest pod count still has to be searched for.
   */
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
   * Updates `min` and `max` with the raw scores of the feasible nodes that are not scored individually. For
   * each group of equivalent nodes, it returns the smallest number of pods matching the hostname constraint
   * on such a node.
   *
   * If `isApproximate` is set, the returned numbers are only lower bounds. That option requires sorted pod
   * counts, and an attempt that `percentageOfNodesToScore` does not limit.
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
      // If these equivalent nodes include more feasible nodes than nodes with matching pods, at least one
      // feasible node has no matching pods.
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

  /** Computes the exact highest raw score after {@link includeRepresented} ran with `isApproximate`. */
  resolveMax(groups: ClusterGroups, feasible: FeasibleNodes, represented: RepresentedNodes): void {
    this.#findMax(groups, feasible, represented);
    this.maxAtMost = this.max;
  }

  /**
   * Finds the lowest raw score in the groups of equivalent nodes whose feasible nodes may all run pods that
   * match the hostname constraint. It searches the group with the lowest possible score first, and stops when
   * no remaining group can lower `min`.
   */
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
   * Finds the highest raw score. It visits the nodes with matching pods and checks whether each is feasible,
   * which is slow if few of them are. Once it has used up the budget from `#visitBudget`, it visits the
   * feasible nodes instead and looks up their pod counts.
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
      // Each feasibility check costs a CPU cache miss, so skip the nodes that cannot raise the maximum.
      if ((raw[group] as number) <= this.max) continue;
      const nodeScore = isSorted ? (raw[group] as number) : this.#raw.of(group, onHost);
      if (nodeScore > this.max && represented.includes(node)) this.include(nodeScore);
    }
  }

  /**
   * Returns how many nodes with matching pods `#findMax` may visit before it switches to visiting the
   * feasible nodes. The limit is where both approaches cost about the same.
   */
  #visitBudget({ groups }: FeasibleNodes, { counts, start }: RepresentedNodes): number {
    // If `percentageOfNodesToScore` restricts the attempt to a range of nodes, return no limit, so that
    // `#findMax` never switches to visiting the feasible nodes.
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

  /**
   * Computes, for each group of equivalent nodes, the raw score of a node with `onHost` matching pods. Stores
   * these scores in `#groupScores` and returns the highest.
   */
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

  /**
   * Finds the smallest number of matching pods on a feasible node, for each group of equivalent nodes that is
   * flagged in `#isCrowded`. The other groups are known to have a feasible node without matching pods.
   */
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
   * Implements `#findFewest` for the case that every node has matching pods and the nodes are sorted by
   * descending pod count. It reads the list backwards, so the first feasible node that it meets in each group
   * of equivalent nodes has the fewest.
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
   * Tries to find a feasible node without matching pods in each group of equivalent nodes that is flagged in
   * `#isCrowded`. It checks only the first few nodes that the attempt evaluates, and clears the flag of each
   * group in which it finds such a node. Returns true if it cleared all flags, which is the usual case.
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
