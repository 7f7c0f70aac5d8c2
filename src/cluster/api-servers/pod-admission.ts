/**
 * Keeps the API server from creating the pods that admission rejects. kube/rules/admission.ts has marked their templates.
 *
 * The API server accepts the workload, and rejects only its pods. A Deployment without replicas in a standby cluster therefore
 * looks sound until it is scaled up. Its controller then retries for ever. The pods of a snapshot keep running, because
 * admission sees only new pods.
 */

import type { ConditionRow } from "../../base/metrics/conditions.ts";
import { type PodRejection, rejectionReason } from "../../base/metrics/pod-rejection.ts";
import { podSpecOf, subjectOf } from "../../kube/rules/workload-kinds.ts";
import type { ClusterCore } from "../core.ts";
import type { NewPod } from "../store/writes.ts";

export class PodAdmission {
  readonly #core: ClusterCore;
  /** For each workload, the period from its first rejected pod. */
  readonly #rejections = new Map<string, ConditionRow>();

  /** Returns undefined if admission rejects no template. */
  static of(core: ClusterCore): PodAdmission | undefined {
    const { objects, arrivals } = core.model;
    const specs = [
      ...objects.map(podSpecOf),
      ...arrivals.flatMap(({ classes }) => classes.map(({ template }) => template.spec)),
    ];
    return specs.some((spec) => spec?.rejection) ? new PodAdmission(core) : undefined;
  }

  private constructor(core: ClusterCore) {
    this.#core = core;
    // The store has left these pods out, and no controller asks for them again.
    for (const object of core.model.objects) {
      if (object.kind === "Pod" && object.spec.rejection)
        this.#record(subjectOf(object), object.spec.rejection);
    }
    core.store.admitPods((pod) => this.#admits(pod));
  }

  conditions(): ConditionRow[] {
    return [...this.#rejections.values()];
  }

  #admits(pod: NewPod): boolean {
    const { rejection } = pod.template.spec;
    if (rejection === undefined) return true;
    this.#record(pod.workload, rejection);
    this.#core.observer.podRefused(pod, { kind: "notAdmitted", rejection });
    return false;
  }

  #record(workload: string, rejection: PodRejection): void {
    const before = this.#rejections.get(workload);
    this.#rejections.set(workload, {
      of: workload,
      condition: "notAdmitted",
      cause: null,
      amount: (before?.amount ?? 0) + 1,
      unit: "times",
      fromUs: before?.fromUs ?? this.#core.sim.now,
      untilUs: null,
      detail: rejectionReason(rejection),
      facts: { rejection },
    });
  }
}
