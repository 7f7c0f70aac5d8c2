/** The pods under each PodDisruptionBudget, counted by their changes when somebody asks instead of by a walk over all of them. */
import { type NamespacedSelector, SelectorIndex } from "../../kube/api/selector-index.js";
import { compileLabelSelector } from "../../kube/api/selectors.js";
import type { PodDisruptionBudgetRecord, PodRecord } from "../store/records.js";
import type { ClusterStore } from "../store/store.js";
import { isTerminating } from "./pods.js";

/** How a pod counts, in bits. */
const EXISTS = 1;
const HEALTHY = 2;

/** A budget with the pods that it selects and that are not removed. */
export interface CountedBudget extends NamespacedSelector {
  readonly record: PodDisruptionBudgetRecord;
  /** Ready and not terminating. */
  healthy: number;
  /** The number of pods whose owner has no scale subresource. */
  ofUnscalable: number;
  /** By the owner's id: how many are its pods. None is 0. */
  readonly ofReplicaSets: Map<number, number>;
  readonly ofStatefulSets: Map<number, number>;
}

export class BudgetCounts {
  readonly #store: ClusterStore;
  readonly #budgets: readonly CountedBudget[];
  readonly #index: SelectorIndex;
  /** How each pod counts, by its id. */
  readonly #counted: number[] = [];
  /** Changes of the store so far. */
  #seen = 0;

  /** The store has all its budgets. */
  constructor(store: ClusterStore) {
    this.#store = store;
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
  }

  /** As they stand, in order of ids. */
  all(): readonly Readonly<CountedBudget>[] {
    this.#catchUp();
    return this.#budgets;
  }

  /** Those of {@link all} that select the pod. */
  of(pod: PodRecord): readonly Readonly<CountedBudget>[] {
    this.#catchUp();
    return this.#selecting(pod);
  }

  #selecting({ namespace, template }: PodRecord): CountedBudget[] {
    return this.#index.matching(namespace, template.labels).map((id) => this.#budgets[id] as CountedBudget);
  }

  #catchUp(): void {
    if (this.#budgets.length === 0) return;
    for (const { changes } = this.#store; this.#seen < changes.length; this.#seen++) {
      const change = changes[this.#seen];
      if (change !== undefined && "pod" in change) this.#note(change.pod);
    }
  }

  #note(pod: PodRecord): void {
    const before = this.#counted[pod.id] ?? 0;
    const after = pod.removed ? 0 : EXISTS + (pod.ready && !isTerminating(pod) ? HEALTHY : 0);
    if (after === before) return;
    this.#counted[pod.id] = after;
    const step = (bit: number): number => Math.sign((after & bit) - (before & bit));
    const { owner } = pod;
    for (const budget of this.#selecting(pod)) {
      budget.healthy += step(HEALTHY);
      if (owner.kind === "ReplicaSet") count(budget.ofReplicaSets, owner.id, step(EXISTS));
      else if (owner.kind === "StatefulSet") count(budget.ofStatefulSets, owner.id, step(EXISTS));
      else if (owner.kind !== "None") budget.ofUnscalable += step(EXISTS);
    }
  }
}

function count(owners: Map<number, number>, id: number, by: number): void {
  const pods = (owners.get(id) ?? 0) + by;
  if (pods === 0) owners.delete(id);
  else owners.set(id, pods);
}
