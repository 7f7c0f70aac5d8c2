/**
 * Builds PodTopologySpread's PreFilter state without iterating over all pods in the cluster. It reads the
 * per-node pod counts that the scheduler keeps for each set of pods with the same namespace and labels.
 */

import type { PodShape } from "../../framework/pod-info.ts";
import type { NodeInfo } from "../../framework/view.ts";
import { type CountedConstraint, hasAllKeys, includesNode } from "../../kubernetes/spread-constraints.ts";
import { DomainCounts, type SpreadState, UNREGISTERED } from "../../kubernetes/spread-filter.ts";
import type { ClusterGroups } from "../cluster-groups.ts";
import type { GroupedConstraint, SpreadPlan } from "./spread-plan.ts";

export class SpreadPreFilter {
  /**
   * For each constraint, the initial pod counts by topology domain: 0 if the domain has an eligible node, and
   * UNREGISTERED otherwise. They are valid until a node changes.
   */
  readonly #empty = new WeakMap<
    GroupedConstraint,
    { readonly nodesVersion: number; readonly counts: Int32Array }
  >();

  /**
   * Returns the same PreFilter state as the plugin's own `countHard`. `plan` and the DoNotSchedule
   * `constraints` must belong to `shape`.
   */
  stateOf(
    groups: ClusterGroups,
    shape: PodShape,
    plan: SpreadPlan,
    constraints: readonly CountedConstraint[],
  ): SpreadState {
    const { cache } = groups;
    const counts = constraints.map((constraint, i) => {
      const grouped = plan.rules.hard[i] as GroupedConstraint;
      const domainOf = (node: NodeInfo): number =>
        hasAllKeys(constraints, node) && includesNode(constraint, shape, node)
          ? constraint.domains.of(node)
          : -1;
      const column = this.#emptyOf(groups, grouped, constraint, domainOf).slice();
      for (const { on } of plan.countedBy(grouped, groups.pods)) {
        for (const [node, pods] of on) {
          const domain = domainOf(cache.node(node));
          if (domain >= 0) column[domain] = (column[domain] as number) + pods;
        }
      }
      return DomainCounts.of(column);
    });
    return { constraints, counts };
  }

  /**
   * Returns the constraint's cached counts by topology domain before any pod is counted. `domainOf` returns
   * -1 for a node that is not eligible.
   */
  #emptyOf(
    { cache, nodesVersion }: ClusterGroups,
    grouped: GroupedConstraint,
    { domains }: CountedConstraint,
    domainOf: (node: NodeInfo) => number,
  ): Int32Array {
    const cached = this.#empty.get(grouped);
    if (cached?.nodesVersion === nodesVersion) return cached.counts;
    // Look up the domains before reading `domains.size`, because a domain gets its id when one of its nodes
    // is first looked up.
    const registered = cache.nodeOrder.map((node) => domainOf(cache.node(node)));
    const counts = new Int32Array(domains.size).fill(UNREGISTERED);
    for (const domain of registered) if (domain >= 0) counts[domain] = 0;
    this.#empty.set(grouped, { nodesVersion, counts });
    return counts;
  }
}
