/** Counts the pods under each PodDisruptionBudget. The counts follow the store's changes, which avoids scanning all pods. */
import { type NamespacedSelector, SelectorIndex } from "../../kube/api/selector-index.ts";
import { compileLabelSelector } from "../../kube/api/selectors.ts";
import type { PodDisruptionBudgetRecord, PodRecord } from "../store/records.ts";
import type { ClusterStore } from "../store/store.ts";
import { isTerminating } from "./pods.ts";

/** Bit flags that record whether a pod is counted as existing and as healthy. */
const EXISTS = 1;
const HEALTHY = 2;

/** A PodDisruptionBudget with the counts of the existing pods that it selects. */
export interface CountedBudget extends NamespacedSelector {
  readonly record: PodDisruptionBudgetRecord;
  /** The number of pods that are Ready and not terminating. */
  healthy: number;
  /** The number of pods whose owner has no scale subresource. */
  ofUnscalable: number;
  /** The number of selected pods of each owner, by owner id. Owners without such pods have no entry. */
  readonly ofReplicaSets: Map<number, number>;
  readonly ofStatefulSets: Map<number, number>;
}

export class BudgetCounts {
  readonly #budgets: readonly CountedBudget[];
  readonly #index: SelectorIndex;
  /** The flags with which each pod is currently counted, by pod id. */
  readonly #counted: number[] = [];

  /**
   * The store must already contain all PodDisruptionBudgets, because budgets that are added later are not
   * tracked.
   */
  constructor(store: ClusterStore) {
    this.#budgets = store.podDisruptionBudgets.map((record) => ({
      record,
      namespace: record.namespace,
      matches: compileLabelSelector(record.selector),
      healthy: 0,
      ofUnscalable: 0,
      ofReplicaSets: new Map(),
      ofStatefulSets: new Map(),
    }));
    this.#index = new SelectorIndex(this.#budgets);
    if (this.#budgets.length === 0) return;
    for (const pod of store.livePods) this.#update(pod);
    store.listen((change) => {
      if ("pod" in change) this.#update(change.pod);
    });
  }

  /** Returns all budgets with current counts, in id order. */
  all(): readonly Readonly<CountedBudget>[] {
    return this.#budgets;
  }

  /** Returns the budgets that select the pod, with current counts. */
  of(pod: PodRecord): readonly Readonly<CountedBudget>[] {
    return this.#selecting(pod);
  }

  #selecting({ namespace, template }: PodRecord): CountedBudget[] {
    return this.#index.matching(namespace, template.labels).map((id) => this.#budgets[id] as CountedBudget);
  }

  #update(pod: PodRecord): void {
    const before = this.#counted[pod.id] ?? 0;
    const after = pod.removed ? 0 : EXISTS + (pod.ready && !isTerminating(pod) ? HEALTHY : 0);
    if (after === before) return;
    this.#counted[pod.id] = after;
    const delta = (bit: number): number => Math.sign((after & bit) - (before & bit));
    const { owner } = pod;
    for (const budget of this.#selecting(pod)) {
      budget.healthy += delta(HEALTHY);
      if (owner.kind === "ReplicaSet") count(budget.ofReplicaSets, owner.id, delta(EXISTS));
      else if (owner.kind === "StatefulSet") count(budget.ofStatefulSets, owner.id, delta(EXISTS));
      else if (owner.kind !== "None") budget.ofUnscalable += delta(EXISTS);
    }
  }
}

function count(owners: Map<number, number>, id: number, by: number): void {
  const pods = (owners.get(id) ?? 0) + by;
  if (pods === 0) owners.delete(id);
  else owners.set(id, pods);
}
