/**
 * Enforces ResourceQuotas during a run (plugin/pkg/admission/resourcequota). It tracks the usage of existing
 * pods, and rejects any new pod that would exceed a quota of its namespace.
 *
 * A pod that is stuck terminating, as on a lost node, stops being charged (QuotaV1Pod in
 * pkg/quota/v1/evaluator/core/pods.go). No event announces that, so the quota is freed only when the quota
 * controller next recounts the namespace: periodically, or after one of its pods has ended.
 */

import type { ConditionRow } from "../../base/metrics/conditions.ts";
import { MINUTE, type Micros } from "../../base/units/time.ts";
import { IdSet } from "../../engine/id-set.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { isTerminal } from "../../kube/api/pods.ts";
import { type QuotaAnswer, Quotas } from "../../kube/rules/quotas.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import type { ClusterCore } from "../core.ts";
import type { PodRecord } from "../store/records.ts";
import type { ApiChange, NewPod } from "../store/writes.ts";

/** The default of kube-controller-manager's --resource-quota-sync-period. */
const RECOUNT_US = 5 * MINUTE;

export class QuotaAdmission {
  readonly #core: ClusterCore;
  readonly #quotas: Quotas;
  readonly #charged = new IdSet();
  /** The terminating pods that are still charged. */
  readonly #terminating = new Set<PodRecord>();
  /** The time of the first periodic recount. */
  readonly #phaseUs: Micros;
  /** For each workload, the period from its first rejected pod until a pod was last admitted again. */
  readonly #rejections = new Map<string, ConditionRow>();

  /** Returns undefined if no namespace has a quota. */
  static of(core: ClusterCore): QuotaAdmission | undefined {
    const quotas = core.model.objects.flatMap((object) =>
      object.kind === "ResourceQuota" ? [{ ...object, used: {} }] : [],
    );
    return quotas.length === 0 ? undefined : new QuotaAdmission(core, quotas);
  }

  private constructor(core: ClusterCore, quotas: readonly KubernetesObject[]) {
    const { store, streams } = core;
    this.#core = core;
    this.#quotas = new Quotas(quotas);
    this.#phaseUs = Math.floor(streams.counted("quota/recount").uniform(0) * RECOUNT_US);
    for (const pod of store.livePods) {
      this.#charged.add(pod.id);
      this.#quotas.take(pod.template.spec, pod.namespace);
      if (isTerminal(pod)) this.#release(pod);
      else if (pod.deletingUs >= 0) this.#terminating.add(pod);
    }
    store.admitPods((pod) => this.#admits(pod));
    store.listen((change) => this.#onChange(change));
  }

  conditions(): ConditionRow[] {
    return [...this.#rejections.values()];
  }

  #admits(pod: NewPod): boolean {
    const { template, namespace, workload } = pod;
    const periods = Math.floor((this.#core.sim.now - this.#phaseUs) / RECOUNT_US);
    this.#recount(namespace, this.#phaseUs + periods * RECOUNT_US);
    const answer = this.#quotas.create(template.spec, namespace, 1);
    this.#report(workload, answer);
    if (answer.reason !== undefined)
      this.#core.observer.podRefused(pod, {
        kind: "overQuota",
        quota: answer.quota && subjectOf(answer.quota),
      });
    return answer.reason === undefined;
  }

  #onChange(change: ApiChange): void {
    if (change.type === "podAdded") this.#charged.add(change.pod.id);
    if (change.type === "podDeleting" && this.#charged.has(change.pod.id)) this.#terminating.add(change.pod);
    if (change.type === "podRemoved") this.#quotas.remove(change.pod.template.spec, change.pod.namespace);
    if (change.type === "podRemoved" || (change.type === "podStatus" && isTerminal(change.pod))) {
      this.#release(change.pod);
      this.#recount(change.pod.namespace, this.#core.sim.now);
    }
  }

  /** Frees the quota of the namespace's pods that were stuck terminating at the time `atUs`. */
  #recount(namespace: string, atUs: Micros): void {
    for (const pod of this.#terminating) {
      // QuotaV1Pod adds the grace period to a deletionTimestamp that already includes it.
      if (pod.namespace === namespace && atUs > pod.deletingUs + 2 * pod.gracePeriodUs) this.#release(pod);
    }
  }

  #release(pod: PodRecord): void {
    this.#terminating.delete(pod);
    if (this.#charged.delete(pod.id)) this.#quotas.release(pod.template.spec, pod.namespace);
  }

  #report(workload: string, { reason, quota }: QuotaAnswer): void {
    const { now } = this.#core.sim;
    const before = this.#rejections.get(workload);
    if (reason === undefined) {
      if (before?.untilUs === null) this.#rejections.set(workload, { ...before, untilUs: now });
      return;
    }
    this.#rejections.set(workload, {
      of: workload,
      condition: "overQuota",
      cause: null,
      amount: (before?.amount ?? 0) + 1,
      unit: "times",
      fromUs: before?.fromUs ?? now,
      untilUs: null,
      detail: reason,
      ...(quota && { facts: { quota: subjectOf(quota) } }),
    });
  }
}
