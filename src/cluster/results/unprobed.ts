/**
 * Reports rollouts whose new pods get requests before they can serve them, because they have no readiness
 * probe.
 */

import type { ConditionRow } from "../../base/metrics/conditions.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { isWorkload, subjectOf } from "../../kube/rules/workload-kinds.ts";
import type { Model } from "../model/model.ts";
import type { PodRecord } from "../store/records.ts";
import type { ClusterStore } from "../store/store.ts";

/**
 * Returns one row for each rollout of a workload that receives traffic and has no readiness probe. Such pods
 * are Ready as soon as their containers run (kubelet, prober_manager.go), so proxies send them requests
 * immediately.
 */
export function unprobedRows(
  model: Model,
  store: ClusterStore,
  podsOf: ReadonlyMap<string, readonly PodRecord[]>,
): ConditionRow[] {
  return model.rollouts.flatMap(({ atUs, kind, namespace, name, change }): ConditionRow[] => {
    const object = model.objects.find(
      (one) => one.kind === kind && one.metadata.namespace === namespace && one.metadata.name === name,
    );
    if (change.kind !== "template" || object === undefined || !hasNoProbe(object)) return [];
    const workload = subjectOf(object);
    const pods = (podsOf.get(workload) ?? []).filter((pod) => pod.createdUs >= atUs && pod.readyUs >= 0);
    const withTraffic = pods.filter(({ services }) =>
      services.some((service) => hasTraffic(model, store, service)),
    );
    if (withTraffic.length === 0) return [];
    return [
      {
        of: workload,
        condition: "unprobed",
        cause: null,
        amount: withTraffic.length,
        unit: "pods",
        fromUs: atUs,
        untilUs: Math.max(...withTraffic.map(({ readyUs }) => readyUs)),
        detail: "",
      },
    ];
  });
}

function hasNoProbe(object: KubernetesObject): boolean {
  if (!isWorkload(object)) return false;
  return object.template.spec.containers.every(({ readinessProbe }) => readinessProbe === undefined);
}

function hasTraffic({ traffic }: Model, store: ClusterStore, service: number): boolean {
  const record = store.services[service];
  return traffic.some((one) => one.namespace === record?.namespace && one.service === record?.name);
}
