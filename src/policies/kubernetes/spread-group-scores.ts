/**
 * PodTopologySpread's ScheduleAnyway constraints scored for many nodes at once: a raw score depends on a node's group and on how
 * many matching pods are on the node itself.
 */
import { MAX_NODE_SCORE } from "../framework/types.js";
import type { ClusterGroups } from "../grouped/cluster-groups.js";
import type { FeasibleNodes, UnnamedNodes } from "../grouped/feasible-nodes.js";
import { HostPods } from "../grouped/host-pods.js";
import type { Deduction } from "../grouped/winners.js";
import type { SpreadPlan } from "./spread-plan.js";

/** Looked at is one node for so many with matching pods: in vain that must cost little. */
const LOOKS_A_TRY = 8;

export class SpreadScoring {
  /** What nodes without a name of their own are worth less than their group's sample, after {@link score}. */
  less: Deduction | undefined;
  readonly #pods = new HostPods();
  /** By group: nodes that lack a key which scoring needs. */
  #isIgnored: readonly boolean[] = [];
  /** What a matching pod on the node itself adds to its raw score, and what a node adds that has the key. There is one such constraint. */
  #ofHostPod = 0;
  #ofHost = 0;
  /** By group: do its nodes have that key? */
  #hasHost = new Uint8Array(0);
  /** By group: what the constraints before that one add. */
  #before = new Float64Array(0);
  /** By constraint after it, then group. */
  readonly #after: Float64Array[] = [];
  #afterCount = 0;
  /** By domain. */
  #inDomain = new Float64Array(0);
  #isSeen = new Uint8Array(0);
  #min = 0;
  #max = 0;
  /** By group: matching pods on those of its unnamed nodes that have fewest. */
  #fewest = new Int32Array(0);
  /** By group: of a node without matching pods, first the raw score, then the weighted one. */
  #bare = new Float64Array(0);
  /** By group: feasible unnamed nodes with matching pods, and the fewest pods on one of them. */
  #matched = new Int32Array(0);
  #least = new Float64Array(0);
  /** By group: the raw score of its unnamed nodes with a certain number of matching pods; -Infinity where there are none. */
  #rawWith = new Float64Array(0);
  /** By group: may all its unnamed nodes have matching pods? */
  #isCrowded = new Uint8Array(0);
  /** A place in the order of nodes. */
  #bareAt = 0;

  /** Adds `weight` times the normalised score of each node to its total. */
  score(
    groups: ClusterGroups,
    plan: SpreadPlan,
    feasible: FeasibleNodes,
    totals: Float64Array,
    weight: number,
  ): void {
    this.less = undefined;
    if (plan.soft.length === 0) return;
    this.#begin(groups, plan, feasible);
    this.#min = Number.POSITIVE_INFINITY;
    this.#max = Number.NEGATIVE_INFINITY;
    const { nodes, groupOf, unnamed } = feasible;
    if (unnamed === undefined) {
      this.#scoreNamed(groups, feasible, totals, weight);
      return;
    }
    const pods = this.#pods;
    const isIgnored = this.#isIgnored;
    const fewest = this.#fewest.fill(0, 0, groups.nodes.count);
    const first = unnamed.samples;
    this.#boundUnnamed(groups, feasible, unnamed);
    // Most nodes have no matching pod: what follows for them is the same in all of a group.
    const bare = this.#bare;
    for (const group of feasible.groups) if (isIgnored[group] !== true) bare[group] = this.#raw(group, 0);
    for (let i = first; i < nodes.length; i++) {
      const group = groupOf[i] as number;
      if (isIgnored[group] === true) continue;
      const onHost = pods.on(nodes[i] as number);
      this.#include(onHost === 0 ? (bare[group] as number) : this.#raw(group, onHost));
    }
    for (const group of feasible.groups) bare[group] = weight * this.#normalized(group, 0);
    for (let i = 0; i < nodes.length; i++) {
      const group = groupOf[i] as number;
      const onHost = i < first ? (fewest[group] as number) : pods.on(nodes[i] as number);
      const score = onHost === 0 ? (bare[group] as number) : weight * this.#normalized(group, onHost);
      totals[i] = (totals[i] as number) + score;
    }
    if (pods.isEmpty) return;
    const { of } = groups.nodes;
    this.less = {
      nodes: pods.nodes,
      of: (node) => {
        const onHost = pods.on(node);
        if (onHost === 0) return 0;
        const group = of[node] as number;
        if (onHost === fewest[group]) return 0;
        return weight * (this.#normalized(group, fewest[group] as number) - this.#normalized(group, onHost));
      },
    };
  }

  /** As {@link score} where each node is listed. */
  #scoreNamed(
    { cache, nodes: { count } }: ClusterGroups,
    { nodes, groupOf, groups, counts }: FeasibleNodes,
    totals: Float64Array,
    weight: number,
  ): void {
    const onHosts = this.#pods.onEach(nodes, cache.nodeIdsEnd);
    const matched = this.#matched.fill(0, 0, count);
    for (let i = 0; i < nodes.length; i++) {
      const onHost = onHosts[i] as number;
      if (onHost === 0) continue;
      const group = groupOf[i] as number;
      matched[group] = (matched[group] as number) + 1;
      if (this.#isIgnored[group] !== true) this.#include(this.#raw(group, onHost));
    }
    for (const group of groups)
      if (this.#isIgnored[group] !== true && (matched[group] as number) < (counts[group] as number))
        this.#include(this.#raw(group, 0));
    const bare = this.#bare;
    for (const group of groups) bare[group] = weight * this.#normalized(group, 0);
    for (let i = 0; i < nodes.length; i++) {
      const group = groupOf[i] as number;
      const onHost = onHosts[i] as number;
      const score = onHost === 0 ? (bare[group] as number) : weight * this.#normalized(group, onHost);
      totals[i] = (totals[i] as number) + score;
    }
  }

  /** Counts by domain (countSoft of spread-score.ts). */
  #begin(groups: ClusterGroups, { soft, isIgnored }: SpreadPlan, feasible: FeasibleNodes): void {
    const { groups: present, counts: feasibleIn } = feasible;
    const { nodes, pods } = groups;
    this.#reserve(nodes.count, soft.length);
    this.#hasHost.fill(0, 0, nodes.count);
    this.#before.fill(0, 0, nodes.count);
    this.#afterCount = 0;
    let isAfter = false;
    this.#isIgnored = isIgnored.among(groups);
    this.#pods.clear();
    for (const { rule, counted, takesPart: fact } of soft) {
      const ofRule = rule.maxSkew - 1;
      const classes = counted.among(pods);
      if (rule.isHostname) {
        let hosts = 0;
        for (const group of present) {
          if (this.#isIgnored[group] === true) continue;
          hosts += feasibleIn[group] as number;
          if (nodes.hasHostname(group)) this.#hasHost[group] = 1;
        }
        this.#ofHostPod = Math.log(hosts + 2);
        this.#ofHost = ofRule;
        isAfter = true;
        // Pods that keep this one off their nodes make no difference to the others.
        const near = classes.filter(({ on }) => feasible.unnamed?.refuse(on) !== true);
        this.#pods.set(near, groups.cache.nodeIdsEnd);
        continue;
      }
      const domains = nodes.domains(rule.topologyKey);
      // A missing label reads as the value "", and so shares its domain.
      const missing = domains.ofValue("");
      const takesPart = fact.among(groups);
      if (this.#inDomain.length < domains.count) {
        this.#inDomain = new Float64Array(2 * domains.count);
        this.#isSeen = new Uint8Array(2 * domains.count);
      }
      const counts = this.#inDomain.fill(0, 0, domains.count);
      for (const { byGroup } of classes) {
        for (let group = 0; group < byGroup.length; group++) {
          if (takesPart[group] !== true) continue;
          const domain = domains.of[group] as number;
          const at = domain < 0 ? missing : domain;
          counts[at] = (counts[at] as number) + (byGroup[group] as number);
        }
      }
      const isSeen = this.#isSeen.fill(0, 0, domains.count);
      let seen = 0;
      for (const group of present) {
        if (this.#isIgnored[group] === true) continue;
        const domain = domains.of[group] as number;
        const at = domain < 0 ? missing : domain;
        if (isSeen[at] === 0) seen++;
        isSeen[at] = 1;
      }
      const weight = Math.log(seen + 2);
      const adds = isAfter ? (this.#after[this.#afterCount++] as Float64Array) : this.#before;
      for (const group of present) {
        const domain = domains.of[group] as number;
        const added = domain < 0 ? 0 : (counts[domain] as number) * weight + ofRule;
        adds[group] = isAfter ? added : (adds[group] as number) + added;
      }
    }
  }

  #reserve(groupCount: number, constraints: number): void {
    if (this.#fewest.length < groupCount) {
      this.#fewest = new Int32Array(2 * groupCount);
      this.#matched = new Int32Array(2 * groupCount);
      this.#bare = new Float64Array(2 * groupCount);
      this.#least = new Float64Array(2 * groupCount);
      this.#rawWith = new Float64Array(2 * groupCount);
      this.#hasHost = new Uint8Array(2 * groupCount);
      this.#isCrowded = new Uint8Array(2 * groupCount);
      this.#before = new Float64Array(2 * groupCount);
      this.#after.length = 0;
    }
    while (this.#after.length < constraints) this.#after.push(new Float64Array(this.#fewest.length));
  }

  /** Extremes over the nodes for which samples stand. A raw score rises with the matching pods on the node. */
  #boundUnnamed(groups: ClusterGroups, feasible: FeasibleNodes, unnamed: UnnamedNodes): void {
    const { nodes, counts, isSorted } = this.#pods;
    let isCrowded = false;
    for (const group of feasible.groups) {
      const count = unnamed.counts[group] as number;
      if (count === 0 || this.#isIgnored[group] === true) continue;
      // One at least is without matching pods.
      if (count > nodes.length) this.#include(this.#raw(group, 0));
      else isCrowded = true;
    }
    if (nodes.length === 0) return;
    if (isCrowded) this.#findFewest(groups, feasible, unnamed);
    const { of } = groups.nodes;
    const raw = this.#rawWith.fill(Number.NEGATIVE_INFINITY, 0, groups.nodes.count);
    let onHostMost = -1;
    // No node that is still to come has a higher raw score.
    let most = isSorted ? 0 : this.#reckonWith(highest(counts), feasible, unnamed);
    for (let i = 0; i < nodes.length; i++) {
      const onHost = counts[i] as number;
      if (isSorted && onHost !== onHostMost) {
        onHostMost = onHost;
        most = this.#reckonWith(onHost, feasible, unnamed);
      }
      if (most <= this.#max) break;
      const node = nodes[i] as number;
      const group = of[node] as number;
      // What is known of nodes is far apart in memory: those that make no difference are not asked about.
      if ((raw[group] as number) <= this.#max) continue;
      const own = isSorted ? (raw[group] as number) : this.#raw(group, onHost);
      if (own > this.#max && unnamed.includes(node)) this.#include(own);
    }
  }

  /** Fills `#rawWith` for nodes with so many matching pods; returns the highest of them. */
  #reckonWith(onHost: number, { groups }: FeasibleNodes, { counts }: UnnamedNodes): number {
    let most = Number.NEGATIVE_INFINITY;
    for (let i = 0; i < groups.length; i++) {
      const group = groups[i] as number;
      if (counts[group] === 0 || this.#isIgnored[group] === true) continue;
      const raw = this.#raw(group, onHost);
      this.#rawWith[group] = raw;
      if (raw > most) most = raw;
    }
    return most;
  }

  /** Where all unnamed nodes of a group may have matching pods. */
  #findFewest(groups: ClusterGroups, feasible: FeasibleNodes, unnamed: UnnamedNodes): void {
    const pods = this.#pods;
    const isCrowded = this.#isCrowded.fill(0, 0, groups.nodes.count);
    let crowded = 0;
    for (const group of feasible.groups) {
      const count = unnamed.counts[group] as number;
      if (count === 0 || count > pods.nodes.length || this.#isIgnored[group] === true) continue;
      isCrowded[group] = 1;
      crowded++;
    }
    if (pods.isSorted && pods.nodes.length === groups.cache.nodeOrder.length) {
      this.#findLast(groups, unnamed, crowded);
      return;
    }
    if (this.#findBare(groups, unnamed, crowded)) return;
    const { of } = groups.nodes;
    const matched = this.#matched.fill(0, 0, groups.nodes.count);
    const least = this.#least.fill(Number.POSITIVE_INFINITY, 0, groups.nodes.count);
    for (let i = 0; i < pods.nodes.length; i++) {
      const node = pods.nodes[i] as number;
      const group = of[node] as number;
      if (isCrowded[group] === 0 || !unnamed.includes(node)) continue;
      matched[group] = (matched[group] as number) + 1;
      least[group] = Math.min(least[group] as number, pods.counts[i] as number);
    }
    for (const group of feasible.groups) {
      if (isCrowded[group] === 0) continue;
      const isAnyBare = (unnamed.counts[group] as number) > (matched[group] as number);
      this.#fewest[group] = isAnyBare ? 0 : (least[group] as number);
      this.#include(this.#raw(group, this.#fewest[group] as number));
    }
  }

  /** Where all nodes have matching pods, sorted: the last unnamed one of each group has the fewest. */
  #findLast({ nodes: { of } }: ClusterGroups, unnamed: UnnamedNodes, crowded: number): void {
    const { nodes, counts } = this.#pods;
    for (let i = nodes.length - 1, left = crowded; i >= 0 && left > 0; i--) {
      const group = of[nodes[i] as number] as number;
      if (this.#isCrowded[group] === 0 || !unnamed.includes(nodes[i] as number)) continue;
      this.#isCrowded[group] = 0;
      this.#fewest[group] = counts[i] as number;
      this.#include(this.#raw(group, counts[i] as number));
      left--;
    }
  }

  /** Mostly a few nodes in a row have one of each group without matching pods. False: groups are left in `#isCrowded`. */
  #findBare({ cache, nodes: { of } }: ClusterGroups, unnamed: UnnamedNodes, crowded: number): boolean {
    const { nodeOrder } = cache;
    const isCrowded = this.#isCrowded;
    const tries = Math.min(nodeOrder.length, this.#pods.nodes.length / LOOKS_A_TRY);
    let place = unnamed.start ?? this.#bareAt % nodeOrder.length;
    for (let i = 0, left = crowded; i < tries; i++) {
      const node = nodeOrder[place] as number;
      const group = of[node] as number;
      if (isCrowded[group] === 1 && this.#pods.on(node) === 0 && unnamed.includes(node)) {
        isCrowded[group] = 0;
        this.#include(this.#raw(group, 0));
        if (--left === 0) return true;
      }
      place = place + 1 === nodeOrder.length ? 0 : place + 1;
    }
    // Next time they are looked for elsewhere.
    this.#bareAt = place;
    return false;
  }

  #include(raw: number): void {
    if (raw < this.#min) this.#min = raw;
    if (raw > this.#max) this.#max = raw;
  }

  /** Of a node of the group with so many matching pods on it. The order of operations is scoreSoft's. */
  #raw(group: number, onHost: number): number {
    let score = this.#before[group] as number;
    if (this.#hasHost[group] === 1) score += onHost * this.#ofHostPod + this.#ofHost;
    for (let i = 0; i < this.#afterCount; i++) score += (this.#after[i] as Float64Array)[group] as number;
    return Math.round(score);
  }

  /** As normalizeSoft of spread-score.ts. */
  #normalized(group: number, onHost: number): number {
    if (this.#isIgnored[group] === true) return 0;
    const max = this.#max;
    if (max === 0) return MAX_NODE_SCORE;
    return Math.trunc((MAX_NODE_SCORE * (max + this.#min - this.#raw(group, onHost))) / max);
  }
}

function highest(counts: readonly number[]): number {
  let most = 0;
  for (let i = 0; i < counts.length; i++) most = Math.max(most, counts[i] as number);
  return most;
}
