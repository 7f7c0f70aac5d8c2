/** PodTopologySpread's PreFilter state from the classes of pods that its constraints count, instead of from all pods of the cluster. */
import type { NodeInfo, PodShape } from "../../framework/types.js";
import { type CountedConstraint, hasAllKeys, includesNode } from "../../kubernetes/spread-constraints.js";
import { DomainCounts, type SpreadState, UNREGISTERED } from "../../kubernetes/spread-filter.js";
import type { ClusterGroups } from "../cluster-groups.js";
import type { GroupedConstraint, SpreadPlan } from "./spread-plan.js";

export class CountedSpread {
  /** Each constraint's counts by domain before any pod is counted; they hold while the nodes are the same. */
  readonly #empty = new WeakMap<
    GroupedConstraint,
    { readonly nodesVersion: number; readonly counts: Int32Array }
  >();

  /** What `countHard` returns. `plan` and `constraints`, its hard ones, are the shape's. */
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
        for (const [place, node] of on.nodes.entries()) {
          const domain = domainOf(cache.node(node));
          if (domain >= 0) column[domain] = (column[domain] as number) + on.countAt(place);
        }
      }
      return DomainCounts.of(column);
    });
    return { constraints, counts };
  }

  /** `domainOf`: -1 of a node that takes no part. */
  #emptyOf(
    { cache, nodesVersion }: ClusterGroups,
    grouped: GroupedConstraint,
    { domains }: CountedConstraint,
    domainOf: (node: NodeInfo) => number,
  ): Int32Array {
    const known = this.#empty.get(grouped);
    if (known?.nodesVersion === nodesVersion) return known.counts;
    // First, for a domain gets its id when a node of it is first asked about.
    const registered = cache.nodeOrder.map((node) => domainOf(cache.node(node)));
    const counts = new Int32Array(domains.size).fill(UNREGISTERED);
    for (const domain of registered) if (domain >= 0) counts[domain] = 0;
    this.#empty.set(grouped, { nodesVersion, counts });
    return counts;
  }
}
