/**
 * Enforces ResourceQuotas during a run (plugin/pkg/admission/resourcequota). It tracks the usage of existing
 * pods, and rejects any new pod that would exceed a quota of its namespace.
 */

import { IdSet } from "../../engine/id-set.js";
import type { KubernetesObject } from "../../kube/api/objects.js";
import { isTerminal } from "../../kube/api/pods.js";
import { Quotas } from "../../kube/rules/quotas.js";
import type { PodRecord } from "../store/records.js";
import type { ClusterStore } from "../store/store.js";
import type { ApiChange, NewPod } from "../store/writes.js";

export class QuotaAdmission {
  readonly #quotas: Quotas;
  readonly #counted = new IdSet();

  /** Returns undefined if no namespace has a quota. */
  static of(store: ClusterStore, objects: readonly KubernetesObject[]): QuotaAdmission | undefined {
    const quotas = objects.flatMap((object) =>
      object.kind === "ResourceQuota" ? [{ ...object, used: {} }] : [],
    );
    return quotas.length === 0 ? undefined : new QuotaAdmission(store, quotas);
  }

  private constructor(store: ClusterStore, quotas: readonly KubernetesObject[]) {
    this.#quotas = new Quotas(quotas);
    for (const pod of store.livePods) if (!isTerminal(pod)) this.#count(pod);
    store.admitPods((pod) => this.#admits(pod));
    store.listen((change) => this.#onChange(change));
  }

  #admits({ template, namespace }: NewPod): boolean {
    return this.#quotas.create(template.spec, namespace, 1).pods === 1;
  }

  #count({ id, template, namespace }: PodRecord): void {
    this.#counted.add(id);
    this.#quotas.take(template.spec, namespace);
  }

  #onChange(change: ApiChange): void {
    if (change.type === "podAdded") this.#counted.add(change.pod.id);
    const ended = change.type === "podRemoved" || (change.type === "podStatus" && isTerminal(change.pod));
    if (ended && this.#counted.delete(change.pod.id)) {
      this.#quotas.release(change.pod.template.spec, change.pod.namespace);
    }
  }
}
