/**
 * Evaluates a DoNotSchedule constraint over hostnames in one attempt: it finds the nodes that already have
 * too many matching pods.
 */
import type { ClusterGroups } from "../cluster-groups.js";
import { HostPods } from "../host-pods.js";
import type { NodeCounts } from "../node-counts.js";
import type { PodClass } from "../pod-class.js";
import type { GroupedConstraint } from "./spread-plan.js";

export class CrowdedHosts {
  #classes: readonly PodClass[] = [];
  /**
   * For each group of equivalent nodes, whether its nodes are eligible for the constraint. Pods on other
   * nodes are not counted.
   */
  #isEligible: readonly boolean[] = [];
  /** A node with more matching pods than this would violate `maxSkew`. */
  #maxCount = 0;
  /**
   * The number of matching pods per node. It is computed on first use, because it is expensive if the
   * selector matches pods with several different label sets.
   */
  readonly #pods = new HostPods();
  #isSummed = false;
  #nodeIdsEnd = 0;

  begin(
    groups: ClusterGroups,
    { rule, isEligible: eligibility }: GroupedConstraint,
    counted: readonly PodClass[],
  ): void {
    const { nodes } = groups;
    const isEligible = eligibility.byGroup(groups);
    this.#isEligible = isEligible;
    this.#classes = counted.filter(({ on }) => on.size > 0);
    this.#isSummed = false;
    this.#nodeIdsEnd = groups.cache.nodeIdsEnd;
    let hosts = 0;
    for (let group = 0; group < nodes.count; group++)
      if (isEligible[group] === true) hosts += nodes.sizes[group] as number;
    const minCount = hosts === 0 || hosts < rule.minDomains ? 0 : this.#fewestOn(hosts, nodes.of);
    this.#maxCount = rule.maxSkew - rule.selfMatch + minCount;
  }

  hasTooMany(node: number, group: number): boolean {
    return this.#isEligible[group] === true && this.#summedPods().on(node, group) > this.#maxCount;
  }

  /**
   * Reports the nodes that may violate `maxSkew`. They must be filtered individually, not with the result
   * shared by their group of equivalent nodes.
   */
  reportExceptions(
    visit: (nodes: NodeCounts, areRejected: boolean) => void,
    isGroupRejected: (group: number) => boolean,
  ): void {
    const isByClass = this.#maxCount === 0 || this.#classes.length === 1;
    const areRejected = isByClass && this.#areAllCounted(isGroupRejected);
    for (const { on } of this.#classes) visit(isByClass ? on.above(this.#maxCount) : on, areRejected);
  }

  /**
   * Returns true if all pods that match the constraint are on nodes that are eligible for it. It skips the
   * groups of equivalent nodes for which `isIgnored` is true.
   */
  #areAllCounted(isIgnored: (group: number) => boolean): boolean {
    for (const pods of this.#classes)
      for (let group = 0; group < pods.groupsEnd; group++)
        if (pods.inGroup(group) > 0 && !this.#isEligible[group] && !isIgnored(group)) return false;
    return true;
  }

  /**
   * Returns the smallest number of matching pods on any eligible node. `hosts` is the number of eligible
   * nodes.
   */
  #fewestOn(hosts: number, groupOf: Int32Array): number {
    if (this.#classes.reduce((sum, { on }) => sum + on.size, 0) < hosts) return 0;
    const pods = this.#summedPods();
    if (pods.isSorted && this.#areAllCounted(() => false)) return pods.countAt(hosts - 1);
    const { nodes } = pods;
    let fewest = Number.POSITIVE_INFINITY;
    let used = 0;
    for (let i = 0; i < nodes.length; i++) {
      if (this.#isEligible[groupOf[nodes[i] as number] as number] !== true) continue;
      used++;
      fewest = Math.min(fewest, pods.countAt(i));
    }
    return used < hosts ? 0 : fewest;
  }

  #summedPods(): HostPods {
    if (!this.#isSummed) this.#pods.set(this.#classes, this.#nodeIdsEnd);
    this.#isSummed = true;
    return this.#pods;
  }
}
