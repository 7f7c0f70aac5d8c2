/** Applies the rules for PodDisruptionBudgets to a snapshot, and follows their status as pods are evicted and replaced. */

import { shortLived } from "../base/units/short-lived.ts";
import type { PodDisruptionBudget } from "../kube/api/disruptions.ts";
import { intOrPercentText } from "../kube/api/int-or-percent.ts";
import type { KubernetesObject } from "../kube/api/objects.ts";
import type { Pod } from "../kube/api/pods.ts";
import { compileLabelSelector } from "../kube/api/selectors.ts";
import { type BudgetStatus, budgetStatus } from "../kube/rules/disruption-budgets.ts";
import { type EvictionBudget, evictionVerdict } from "../kube/rules/eviction.ts";
import { controllerKeyOf, controllerOf, keyOf, objectKey } from "../kube/rules/snapshot/controllers.ts";
import { isHealthy } from "../kube/rules/snapshot/present-state.ts";
import { isScalable, managedBy, workloadKindOf } from "../kube/rules/workload-kinds.ts";
import { hasEnded } from "./cluster.ts";

export class Budgets {
  readonly #budgets: readonly TrackedBudget[];

  constructor(objects: readonly KubernetesObject[]) {
    const pods = objects.filter((object) => object.kind === "Pod");
    const scalable = new Map(objects.filter(isScalable).map((object) => [keyOf(object), object]));
    this.#budgets = objects.flatMap((object) =>
      object.kind === "PodDisruptionBudget" ? [new TrackedBudget(object, pods, scalable)] : [],
    );
  }

  /** Returns why the eviction API refuses to evict the pod now, or undefined if it grants the eviction. */
  refusal(pod: Pod): string | undefined {
    const budgets = this.#selecting(pod);
    const { phase, ready } = pod.status;
    const terminating = pod.metadata.deletionTimestamp !== undefined;
    switch (evictionVerdict({ phase, ready, terminating }, budgets)) {
      case "allowed":
        return undefined;
      case "multipleBudgets": {
        const names = budgets.map(({ name }) => name).join(", ");
        return `${budgets.length} budgets select the pod (${names}), and the eviction API rejects a pod with more than one`;
      }
      case "budgetExhausted":
        return `${budgets[0]?.refusal}${unhealthyText(pod)}`;
    }
  }

  disruptionsAllowed({ metadata, disruptionsAllowed = 0 }: PodDisruptionBudget): number {
    const tracked = this.#budgets.find(({ name }) => name === `${metadata.namespace}/${metadata.name}`);
    return tracked?.status.disruptionsAllowed ?? disruptionsAllowed;
  }

  /** Returns the budgets that select the pod. */
  of(pod: Pod): (EvictionBudget & { readonly name: string })[] {
    return this.#selecting(pod);
  }

  /** Records that the pod was evicted, or was lost with its node. */
  evicted(pod: Pod): void {
    if (isHealthy(pod)) for (const budget of this.#selecting(pod)) budget.addHealthy(-1);
  }

  /** Records that the replacement of a pod is Ready. */
  replaced(pod: Pod): void {
    for (const budget of this.#selecting(pod)) budget.addHealthy(1);
  }

  selectBoth(pod: Pod, other: Pod): boolean {
    return this.#selecting(pod).some((budget) => budget.selects(other));
  }

  #selecting(pod: Pod): TrackedBudget[] {
    return this.#budgets.filter((budget) => budget.selects(pod));
  }
}

/** The workloads that have replicas, by `Kind/namespace/name`. */
type ScalableWorkloads = ReadonlyMap<string, KubernetesObject & { readonly replicas: number }>;

class TrackedBudget {
  readonly name: string;
  readonly unhealthyPodEvictionPolicy: PodDisruptionBudget["unhealthyPodEvictionPolicy"];
  readonly selects: (pod: Pod) => boolean;
  readonly #object: PodDisruptionBudget;
  readonly #expectedScale: number | undefined;
  readonly #initial: BudgetStatus;
  #healthy: number;

  constructor(object: PodDisruptionBudget, pods: readonly Pod[], scalable: ScalableWorkloads) {
    const { namespace, name } = object.metadata;
    const matches = compileLabelSelector(object.selector);
    this.name = `${namespace}/${name}`;
    this.unhealthyPodEvictionPolicy = object.unhealthyPodEvictionPolicy;
    this.selects = shortLived(({ metadata }) => metadata.namespace === namespace && matches(metadata.labels));
    const selected = pods.filter(this.selects);
    this.#object = object;
    this.#expectedScale = expectedScale(selected, scalable);
    this.#healthy = selected.filter(isHealthy).length;
    this.#initial = this.#computed();
  }

  /**
   * The PodDisruptionBudget's current status. If the snapshot records `disruptionsAllowed`, that value is the
   * starting point, because the real controller saw objects that the snapshot may lack. The value is then
   * adjusted by one for each healthy pod that has been removed or added since.
   */
  get status(): BudgetStatus {
    const computed = this.#computed();
    const recorded = this.#object.disruptionsAllowed;
    if (recorded === undefined) return computed;
    const { currentHealthy, desiredHealthy } = this.#initial;
    const margin = recorded > 0 ? recorded : Math.min(0, currentHealthy - desiredHealthy);
    return { ...computed, disruptionsAllowed: Math.max(0, margin + this.#healthy - currentHealthy) };
  }

  get refusal(): string {
    const { currentHealthy, desiredHealthy } = this.status;
    const { minAvailable, maxUnavailable } = this.#object;
    const needsScale =
      maxUnavailable !== undefined || (minAvailable !== undefined && "percent" in minAvailable);
    const cause =
      needsScale && !this.#expectedScale
        ? "it selects pods that do not belong to a workload with replicas"
        : `currentHealthy is ${currentHealthy} and desiredHealthy is ${desiredHealthy}`;
    return `budget ${this.name} (${boundText(this.#object)}) allows no disruption: ${cause}`;
  }

  addHealthy(pods: number): void {
    this.#healthy += pods;
  }

  #computed(): BudgetStatus {
    return budgetStatus(this.#object, this.#healthy, () => this.#expectedScale);
  }
}

/**
 * Returns the total desired replicas of the workloads that own these pods, as {@link budgetStatus} needs it.
 * If an owner is missing from the snapshot, its non-terminal pods are counted instead. Returns undefined if
 * an owner is of a kind that has no replica count.
 */
function expectedScale(pods: readonly Pod[], scalable: ScalableWorkloads): number | undefined {
  const scales = new Map<string, number>();
  for (const pod of pods) {
    const owner = controllerOf(pod.metadata);
    if (owner === undefined) continue;
    if ((workloadKindOf(owner.kind)?.size ?? "replicas") !== "replicas") return undefined;
    const key = objectKey(owner.kind, pod.metadata.namespace, owner.name);
    const workload = scalable.get(key);
    if (workload === undefined) {
      if (!hasEnded(pod)) scales.set(key, (scales.get(key) ?? 0) + 1);
      continue;
    }
    const parent = scalable.get(controllerKeyOf(workload.metadata) ?? "");
    const counted = (parent && managedBy("Deployment", parent)) ?? workload;
    scales.set(keyOf(counted), counted.replicas);
  }
  return [...scales.values()].reduce((sum, scale) => sum + scale, 0);
}

function unhealthyText({ status: { trouble } }: Pod): string {
  if (trouble?.waiting === undefined) return "";
  return `; the pod is in ${trouble.waiting.reason}, so unhealthyPodEvictionPolicy: AlwaysAllow would let it go`;
}

function boundText({ minAvailable, maxUnavailable }: PodDisruptionBudget): string {
  if (maxUnavailable !== undefined) return `maxUnavailable ${intOrPercentText(maxUnavailable)}`;
  return minAvailable === undefined
    ? "no minAvailable or maxUnavailable"
    : `minAvailable ${intOrPercentText(minAvailable)}`;
}
