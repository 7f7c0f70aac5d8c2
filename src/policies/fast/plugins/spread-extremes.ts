import type { ClusterGroups } from "../cluster-groups.js";
import type { FeasibleNodes, UnnamedNodes } from "../feasible-nodes.js";
import type { RawSpread } from "./spread-raw.js";

/** Looked at is one node for so many with matching pods: in vain that must cost little. */
const LOOKS_A_TRY = 8;
/** So many nodes of a list cost as much as the way down a tree. */
const LOOKS_ANYWAY = 16;

/**
 * The lowest and the highest raw score of spreading among the feasible nodes, by which all are normalised, from a look at few of them. A
 * raw score rises with the matching pods on the node.
 */
export class SpreadExtremes {
  min = 0;
  /** Where {@link includeUnnamed} was rough, the highest lies between these two until {@link settle}. Otherwise they are equal. */
  max = 0;
  maxAtMost = 0;
  readonly #raw: RawSpread;
  /** By group: matching pods on those of its unnamed nodes that have fewest. */
  #fewest = new Int32Array(0);
  /** By group: feasible unnamed nodes with matching pods, and the fewest pods on one of them. */
  #matched = new Int32Array(0);
  #least = new Float64Array(0);
  /** By group: the raw score of its unnamed nodes with a certain number of matching pods; -Infinity where there are none. */
  #rawWith = new Float64Array(0);
  /** By group: may all its unnamed nodes have matching pods? */
  #isCrowded = new Uint8Array(0);

  constructor(raw: RawSpread) {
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
   * Includes the nodes for which samples stand. Returns, by group, the matching pods on those of them that have fewest; where it
   * `isRough`, no more than that. Rough only of sorted pods, and not of a sample.
   */
  includeUnnamed(
    groups: ClusterGroups,
    feasible: FeasibleNodes,
    unnamed: UnnamedNodes,
    isRough: boolean,
  ): Int32Array {
    const { pods, isIgnored } = this.#raw;
    this.#clearGroups(groups.nodes.count);
    let crowded = 0;
    for (const group of feasible.groups) {
      const count = unnamed.counts[group] as number;
      if (count === 0 || isIgnored[group] === true) continue;
      // One at least is without matching pods.
      if (count > pods.mostNodesIn(group)) this.include(this.#raw.of(group, 0));
      else {
        this.#isCrowded[group] = 1;
        crowded++;
      }
    }
    if (isRough) {
      if (crowded > 0) this.#findLowest(feasible, unnamed);
      this.maxAtMost = this.#reckonWith(pods.most, feasible, unnamed);
      return this.#fewest;
    }
    if (crowded > 0) this.#findFewest(groups, feasible, unnamed, crowded);
    if (!pods.isEmpty) this.#findMost(groups, feasible, unnamed);
    return this.#fewest;
  }

  /** Finds the highest after all. */
  settle(groups: ClusterGroups, feasible: FeasibleNodes, unnamed: UnnamedNodes): void {
    this.#findMost(groups, feasible, unnamed);
    this.maxAtMost = this.max;
  }

  /** Of the crowded groups only those are looked into that may have the lowest, the most promising first. */
  #findLowest({ groups }: FeasibleNodes, unnamed: UnnamedNodes): void {
    const isCrowded = this.#isCrowded;
    for (;;) {
      let next = -1;
      let lowest = this.min;
      for (const group of groups) {
        if (isCrowded[group] === 0) continue;
        const bare = this.#raw.of(group, 0);
        if (bare > this.max) this.max = bare;
        if (bare >= lowest) continue;
        next = group;
        lowest = bare;
      }
      if (next < 0) return;
      isCrowded[next] = 0;
      this.#findFewestIn(next, unnamed);
    }
  }

  #clearGroups(count: number): void {
    if (this.#fewest.length < count) {
      this.#fewest = new Int32Array(2 * count);
      this.#matched = new Int32Array(2 * count);
      this.#least = new Float64Array(2 * count);
      this.#rawWith = new Float64Array(2 * count);
      this.#isCrowded = new Uint8Array(2 * count);
    }
    for (let group = 0; group < count; group++) {
      this.#fewest[group] = 0;
      this.#isCrowded[group] = 0;
      this.#rawWith[group] = Number.NEGATIVE_INFINITY;
    }
  }

  /**
   * Looks through the nodes with matching pods for feasible ones. Where those are rare that takes long: once it has cost as much as the
   * other way round would, the feasible nodes are looked through for matching pods.
   */
  #findMost({ nodes: { of } }: ClusterGroups, feasible: FeasibleNodes, unnamed: UnnamedNodes): void {
    const { pods } = this.#raw;
    const { turns, isSorted } = pods;
    const raw = this.#rawWith;
    let onHostMost = pods.most;
    // No node that is still to come has a higher raw score.
    let most = this.#reckonWith(onHostMost, feasible, unnamed);
    let patience = this.#patience(feasible, unnamed);
    for (let turn = 0, looks = 0; turn < turns; turn++) {
      const node = pods.nodeAt(turn);
      if (node < 0) continue;
      const onHost = pods.countAt(turn);
      if (isSorted && onHost !== onHostMost) {
        onHostMost = onHost;
        most = this.#reckonWith(onHost, feasible, unnamed);
        patience = this.#patience(feasible, unnamed);
      }
      if (most <= this.max) return;
      if (looks++ > patience) {
        for (const group of feasible.groups)
          if ((raw[group] as number) > this.max) this.#findMostIn(group, unnamed);
        return;
      }
      const group = of[node] as number;
      // What is known of nodes is far apart in memory: those that make no difference are not asked about.
      if ((raw[group] as number) <= this.max) continue;
      const own = isSorted ? (raw[group] as number) : this.#raw.of(group, onHost);
      if (own > this.max && unnamed.includes(node)) this.include(own);
    }
  }

  /** Nodes with matching pods that cost as much to look at as the feasible ones that may have a higher raw score. */
  #patience({ groups }: FeasibleNodes, { counts, start }: UnnamedNodes): number {
    // Those of a sample would be looked for among all.
    if (start !== undefined) return Number.POSITIVE_INFINITY;
    let nodes = 0;
    for (const group of groups)
      if ((this.#rawWith[group] as number) > this.max) nodes += counts[group] as number;
    return LOOKS_ANYWAY + (nodes >> 1);
  }

  #findMostIn(group: number, unnamed: UnnamedNodes): void {
    let most = 0;
    unnamed.some(group, (node) => {
      const onHost = this.#raw.pods.on(node, group);
      if (onHost <= most) return false;
      most = onHost;
      this.include(this.#raw.of(group, onHost));
      return (this.#rawWith[group] as number) <= this.max;
    });
  }

  /** Fills `#rawWith` for nodes with so many matching pods; returns the highest of them. */
  #reckonWith(onHost: number, { groups }: FeasibleNodes, { counts }: UnnamedNodes): number {
    let most = Number.NEGATIVE_INFINITY;
    for (let i = 0; i < groups.length; i++) {
      const group = groups[i] as number;
      if (counts[group] === 0 || this.#raw.isIgnored[group] === true) continue;
      const raw = this.#raw.of(group, onHost);
      this.#rawWith[group] = raw;
      if (raw > most) most = raw;
    }
    return most;
  }

  /** Where all unnamed nodes of a group may have matching pods. */
  #findFewest(groups: ClusterGroups, feasible: FeasibleNodes, unnamed: UnnamedNodes, crowded: number): void {
    const pods = this.#raw.pods;
    const isCrowded = this.#isCrowded;
    if (pods.isSorted && pods.size === groups.cache.nodeOrder.length) {
      this.#findLast(groups, unnamed, crowded);
      return;
    }
    if (unnamed.start === undefined) {
      for (const group of feasible.groups) if (isCrowded[group] === 1) this.#findFewestIn(group, unnamed);
      return;
    }
    if (this.#findBare(groups, unnamed, crowded)) return;
    const { of } = groups.nodes;
    const matched = this.#matched.fill(0, 0, groups.nodes.count);
    const least = this.#least.fill(Number.POSITIVE_INFINITY, 0, groups.nodes.count);
    for (let i = 0; i < pods.size; i++) {
      const node = pods.nodes[i] as number;
      const group = of[node] as number;
      if (isCrowded[group] === 0 || !unnamed.includes(node)) continue;
      matched[group] = (matched[group] as number) + 1;
      least[group] = Math.min(least[group] as number, pods.countAt(i));
    }
    for (const group of feasible.groups) {
      if (isCrowded[group] === 0) continue;
      const isAnyBare = (unnamed.counts[group] as number) > (matched[group] as number);
      this.#fewest[group] = isAnyBare ? 0 : (least[group] as number);
      this.include(this.#raw.of(group, this.#fewest[group] as number));
    }
  }

  #findFewestIn(group: number, unnamed: UnnamedNodes): void {
    let fewest = Number.POSITIVE_INFINITY;
    unnamed.some(group, (node) => {
      fewest = Math.min(fewest, this.#raw.pods.on(node, group));
      return fewest === 0;
    });
    this.#fewest[group] = fewest;
    this.include(this.#raw.of(group, fewest));
  }

  /** Where all nodes have matching pods, sorted: the last unnamed one of each group has the fewest. */
  #findLast({ nodes: { of } }: ClusterGroups, unnamed: UnnamedNodes, crowded: number): void {
    const { pods } = this.#raw;
    const { nodes } = pods;
    for (let i = nodes.length - 1, left = crowded; i >= 0 && left > 0; i--) {
      const group = of[nodes[i] as number] as number;
      if (this.#isCrowded[group] === 0 || !unnamed.includes(nodes[i] as number)) continue;
      this.#isCrowded[group] = 0;
      this.#fewest[group] = pods.countAt(i);
      this.include(this.#raw.of(group, pods.countAt(i)));
      left--;
    }
  }

  /** Mostly the first few nodes of a sample have one of each group without matching pods. False: groups are left in `#isCrowded`. */
  #findBare({ cache, nodes: { of } }: ClusterGroups, unnamed: UnnamedNodes, crowded: number): boolean {
    const { nodeOrder } = cache;
    const isCrowded = this.#isCrowded;
    const tries = Math.min(nodeOrder.length, this.#raw.pods.size / LOOKS_A_TRY);
    let place = unnamed.start ?? 0;
    for (let i = 0, left = crowded; i < tries; i++) {
      const node = nodeOrder[place] as number;
      const group = of[node] as number;
      if (isCrowded[group] === 1 && this.#raw.pods.on(node, group) === 0 && unnamed.includes(node)) {
        isCrowded[group] = 0;
        this.include(this.#raw.of(group, 0));
        if (--left === 0) return true;
      }
      place = place + 1 === nodeOrder.length ? 0 : place + 1;
    }
    return false;
  }
}
