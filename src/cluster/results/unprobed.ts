/** New versions whose pods get requests before they answer, since nothing asks them whether they are ready. */

import type { ConditionRow } from "../../base/metrics/conditions.js";
import type { KubernetesObject } from "../../kube/api/objects.js";
import { isWorkload, subjectOf } from "../../kube/rules/workload-kinds.js";
import type { Model } from "../model.js";
import type { ClusterStore } from "../store/store.js";
import type { PodsByWorkload } from "./conditions-rollouts.js";

/**
 * One row for each roll-out of a workload with users whose containers have no readiness probe: its pods are Ready as soon as
 * they run (kubelet, prober_manager.go), and proxies send requests there.
 */
export function unprobedRows(model: Model, store: ClusterStore, podsOf: PodsByWorkload): ConditionRow[] {
  return model.rollouts.flatMap(({ atUs, kind, namespace, name, change }): ConditionRow[] => {
    const object = model.objects.find(
      (one) => one.kind === kind && one.metadata.namespace === namespace && one.metadata.name === name,
    );
    if (change.kind !== "template" || object === undefined || !hasNoProbe(object)) return [];
    const workload = subjectOf(object);
    const pods = (podsOf.get(workload) ?? []).filter((pod) => pod.createdUs >= atUs && pod.readyUs >= 0);
    const asked = pods.filter(({ services }) => services.some((service) => hasUsers(model, store, service)));
    if (asked.length === 0) return [];
    return [
      {
        of: workload,
        condition: "unprobed",
        cause: null,
        amount: asked.length,
        unit: "pods",
        fromUs: atUs,
        untilUs: Math.max(...asked.map(({ readyUs }) => readyUs)),
        detail: "",
      },
    ];
  });
}

function hasNoProbe(object: KubernetesObject): boolean {
  if (!isWorkload(object)) return false;
  return object.template.spec.containers.every(({ readinessProbe }) => readinessProbe === undefined);
}

function hasUsers({ traffic }: Model, store: ClusterStore, service: number): boolean {
  const record = store.services[service];
  return traffic.some((one) => one.namespace === record?.namespace && one.service === record?.name);
}
