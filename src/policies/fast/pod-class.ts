import type { PodShape } from "../framework/pod-info.ts";
import type { NodeGroups } from "./node-groups.ts";

/**
 * A set of pods that no selector can distinguish: they have the same namespace and labels, and either all or
 * none are terminating. It counts these pods per node and per group of equivalent nodes. Pods on a node that
 * is not in the scheduler cache are not counted.
 */
export class PodClass {
  /**
   * The spec of the first pod in this set. The other pods have the same namespace and labels, and in
   * `PodClasses.withTerms` also the same affinity terms. Their other fields may differ.
   */
  readonly shape: PodShape;
  readonly terminating: boolean;
  /** The lowest priority of any pod that is or was in this set. `PodClasses` maintains it. */
  lowestPriority = Number.POSITIVE_INFINITY;
  readonly #byNode = new Map<number, number>();
  #byGroup: number[] = [];

  constructor(shape: PodShape, terminating: boolean) {
    this.shape = shape;
    this.terminating = terminating;
  }

  /** The number of these pods by node, for the nodes that run at least one. */
  get on(): ReadonlyMap<number, number> {
    return this.#byNode;
  }

  /** None of these pods runs in a group with this id or a higher one. */
  get groupsEnd(): number {
    return this.#byGroup.length;
  }

  inGroup(group: number): number {
    return group < this.groupsEnd ? (this.#byGroup[group] as number) : 0;
  }

  /** Records that a pod was added to or removed from a node of this group. */
  count(node: number, group: number, delta: 1 | -1): void {
    this.#addTo(group, delta);
    const pods = (this.#byNode.get(node) ?? 0) + delta;
    if (pods === 0) this.#byNode.delete(node);
    else this.#byNode.set(node, pods);
  }

  /** Recomputes the pod count of each group after the groups were rebuilt. */
  regroup({ of }: NodeGroups): void {
    this.#byGroup = [];
    for (const [node, pods] of this.#byNode) this.#addTo(of[node] as number, pods);
  }

  #addTo(group: number, pods: number): void {
    const byGroup = this.#byGroup;
    while (byGroup.length <= group) byGroup.push(0);
    byGroup[group] = (byGroup[group] as number) + pods;
  }
}
