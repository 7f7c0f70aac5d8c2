/**
 * Evaluates a DoNotSchedule constraint over hostnames in one attempt: it finds the nodes that already have
 * too many matching pods.
 */
import type { ClusterGroups } from "../cluster-groups.ts";
import { HostPods } from "../host-pods.ts";
import type { PodClass } from "../pod-class.ts";
import type { GroupedConstraint } from "./spread-plan.ts";

export class CrowdedHosts {
  /**
   * For each group of equivalent nodes, whether its nodes are eligible for the constraint. Pods on other
   * nodes are not counted.
   */
  #isEligible: readonly boolean[] = [];
  /** A node with more matching pods than this would violate `maxSkew`. */
  #maxCount = 0;
  readonly #pods = new HostPods();

  begin(
    groups: ClusterGroups,
    { rule, isEligible: eligibility }: GroupedConstraint,
    counted: readonly PodClass[],
  ): void {
    const { nodes, cache } = groups;
    const isEligible = eligibility.byGroup(groups);
    this.#isEligible = isEligible;
    this.#pods.set(counted, cache.nodeIdsEnd, cache.nodeOrder.length);
    let hosts = 0;
    for (let group = 0; group < nodes.count; group++)
      if (isEligible[group] === true) hosts += nodes.sizes[group] as number;
    const hasEmptyHost = counted.reduce((sum, { on }) => sum + on.size, 0) < hosts;
    const minCount = hosts === 0 || hosts < rule.minDomains || hasEmptyHost ? 0 : this.#fewest(groups);
    this.#maxCount = rule.maxSkew - rule.selfMatch + minCount;
  }

  hasTooMany(node: number, group: number): boolean {
    return this.#isEligible[group] === true && this.#pods.on(node) > this.#maxCount;
  }

  /** Returns the smallest number of matching pods on any eligible node. */
  #fewest({ nodes, cache }: ClusterGroups): number {
    let fewest = Number.POSITIVE_INFINITY;
    for (const node of cache.nodeOrder)
      if (this.#isEligible[nodes.of[node] as number] === true) fewest = Math.min(fewest, this.#pods.on(node));
    return fewest;
  }
}
