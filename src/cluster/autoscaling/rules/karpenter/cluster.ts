/** Karpenter's state at one instant, with what all scheduling passes on that state have in common. */

import type { IntOrPercent } from "../../../../kube/api/int-or-percent.ts";
import { TAINT_DISRUPTED } from "../../../../kube/api/karpenter.ts";
import { SelectorIndex } from "../../../../kube/api/selector-index.ts";
import { isTolerated } from "../../../../kube/api/tolerations.ts";
import { isActive, isMovable, protectedUntilUs, reasonToIgnore } from "./pods.ts";
import { byWeight, type ClaimTemplate, type ExistingNode, startingPoints } from "./templates.ts";
import { TopologyIndex } from "./topology.ts";
import type { KarpenterState, NodeState, PodBudget, PodState, PoolState } from "./types.ts";

export class KarpenterCluster {
  readonly state: KarpenterState;
  /** The NodePools that may launch nodes, in the order in which they are asked. */
  readonly pools: readonly PoolState[];
  readonly templates: readonly ClaimTemplate[];
  readonly existing: readonly ExistingNode[];
  readonly topology: TopologyIndex;
  /** Whether some NodePool has a PreferNoSchedule taint. Only then does a pod come to tolerate such taints. */
  readonly hasSoftTaints: boolean;
  /** The Pending pods that Karpenter plans for. */
  readonly pending: readonly PodState[];
  /** The other Pending pods, with the reason. */
  readonly ignored = new Map<PodState, string>();
  /** The pods that need another node because theirs is being deleted. */
  readonly displaced: readonly PodState[];
  readonly #budgets: SelectorIndex;

  constructor(state: KarpenterState) {
    this.state = state;
    this.#budgets = new SelectorIndex(state.budgets);
    this.pools = state.nodePools
      .filter(
        ({ object }) => object.ready && !object.isStatic && object.metadata.deletionTimestamp === undefined,
      )
      .sort((a, b) => byWeight(a.object, b.object));
    ({ templates: this.templates, existing: this.existing } = startingPoints(state, this.pools));
    this.topology = new TopologyIndex(state, this.pools);
    this.hasSoftTaints = this.pools.some(({ object }) =>
      object.taints.some(({ effect }) => effect === "PreferNoSchedule"),
    );
    for (const pod of state.pending) {
      const reason = reasonToIgnore(pod.spec, state.wellKnownLabels) ?? pod.volumes.problem;
      if (reason !== undefined) this.ignored.set(pod, reason);
    }
    this.pending = state.pending.filter((pod) => !this.ignored.has(pod));
    this.displaced = state.nodes.filter(({ isDeleting }) => isDeleting).flatMap((node) => this.leaving(node));
  }

  /** Returns the pods that a drain moves to other nodes. Those that can never be evicted need no capacity. */
  leaving({ pods }: NodeState): PodState[] {
    return pods.filter(
      (pod) =>
        isMovable(pod) &&
        protectedUntilUs(pod) <= this.state.nowUs &&
        this.blockingBudgets(pod, allowsNoEviction).length === 0,
    );
  }

  /**
   * Returns the PodDisruptionBudgets that prevent the pod's eviction. That is its only budget if it
   * `isBlocking`, or all of them if it has several, which the Eviction API rejects.
   */
  blockingBudgets(pod: PodState, isBlocking: (budget: PodBudget) => boolean): PodBudget[] {
    if (!isActive(pod) || pod.ownerKind === "Node" || isTolerated(pod.spec.tolerations, TAINT_DISRUPTED))
      return [];
    const budgets = this.#budgets
      .matching(pod.namespace, pod.labels)
      .flatMap((id) => this.state.budgets[id] ?? []);
    if (budgets.length > 1) return budgets;
    return budgets.filter(
      (budget) =>
        isBlocking(budget) && !(pod.isUnready && budget.unhealthyPodEvictionPolicy === "AlwaysAllow"),
    );
  }
}

function allowsNoEviction({ minAvailable, maxUnavailable }: PodBudget): boolean {
  const isZero = (value: IntOrPercent): boolean =>
    ("percent" in value ? value.percent : value.absolute) === 0;
  if (maxUnavailable !== undefined) return isZero(maxUnavailable);
  return minAvailable !== undefined && "percent" in minAvailable && minAvailable.percent === 100;
}
