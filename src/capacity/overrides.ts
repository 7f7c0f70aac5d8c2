/** Describes how a plan changed the workloads as `workload.overrides`, so that a scenario file can carry that load. */

import { sumOf } from "../base/units/lists.ts";
import { isDeepEqual } from "../base/units/plain-data.ts";
import { formatQuantity } from "../base/units/quantity.ts";
import type { Model } from "../cluster/model/model.ts";
import type { Container } from "../kube/api/containers.ts";
import type { ResourceList } from "../kube/api/metadata.ts";
import type { KubernetesObject } from "../kube/api/objects.ts";
import {
  isScalable,
  isWorkload,
  managedBy,
  podSpecOf,
  scaleTargetOf,
  subjectOf,
  workloadSize,
} from "../kube/rules/workload-kinds.ts";
import type { ScenarioSpec } from "../scenario/schema/scenario.ts";
import type { OverrideInput } from "../scenario/schema/workload.ts";

/** `before` is the model of `spec`, and `after` has the load that the plan is for. */
export function withPlannedLoad(spec: ScenarioSpec, before: Model, after: Model): ScenarioSpec {
  const withAdded = <Owner extends Pick<ScenarioSpec, "workload">>(
    owner: Owner,
    added: OverrideInput[],
  ): Owner => {
    const overrides = [...(owner.workload?.overrides ?? []), ...added];
    return added.length === 0 ? owner : { ...owner, workload: { ...owner.workload, overrides } };
  };
  const between = (from: Model | undefined, to: Model | undefined): OverrideInput[] =>
    from && to ? overridesBetween(from.objects, withAutoscalerLimits(from, to)) : [];
  if (before.clusters === undefined)
    return withAdded(spec, [
      ...between(before, after),
      ...trafficBetween(before, after),
      ...workBetween(before, after),
    ]);
  const clusters = spec.clusters?.map((one, index) =>
    withAdded(one, between(before.clusters?.[index]?.model, after.clusters?.[index]?.model)),
  );
  return { ...spec, clusters };
}

/**
 * The plan tells the user to raise a `maxReplicas` that is too low. An autoscaler that sees only memory would undo the
 * growth, because without a request cost the traffic does not affect that.
 */
function withAutoscalerLimits(before: Model, { objects, load }: Model): KubernetesObject[] {
  const sizesOf = (all: readonly KubernetesObject[]) =>
    new Map(all.filter(isScalable).map((one) => [subjectOf(one), one.replicas]));
  const [today, planned] = [sizesOf(before.objects), sizesOf(objects)];
  return objects.map((one) => {
    const target = scaleTargetOf(one) ?? "";
    const replicas = planned.get(target) ?? 0;
    if (one.kind !== "HorizontalPodAutoscaler" || replicas <= (today.get(target) ?? 0)) return one;
    const minReplicas = load?.memory.has(target) && !load.costs.has(target) ? replicas : one.spec.minReplicas;
    return {
      ...one,
      spec: { ...one.spec, minReplicas, maxReplicas: Math.max(one.spec.maxReplicas, replicas) },
    };
  });
}

function trafficBetween(before: Model, after: Model): OverrideInput[] {
  return before.traffic.flatMap(({ namespace, service, ratePerSecond }, index) => {
    const [from, to] = [
      sumOf(ratePerSecond, Number),
      sumOf(after.traffic[index]?.ratePerSecond ?? [], Number),
    ];
    return from === to
      ? []
      : { of: `service/${namespace}/${service}`, traffic: Number((to / from).toPrecision(6)) };
  });
}

function workBetween(before: Model, after: Model): OverrideInput[] {
  return [...(after.load?.costs ?? [])].flatMap(([of, { tasks = 1 }]) => {
    const work = Number((tasks / (before.load?.costs.get(of)?.tasks ?? 1)).toPrecision(6));
    return work > 1 ? { of, work } : [];
  });
}

/** Returns the overrides that turn `before` into `after`. */
export function overridesBetween(
  before: readonly KubernetesObject[],
  after: readonly KubernetesObject[],
): OverrideInput[] {
  const changed = new Map(after.map((object) => [subjectOf(object), object]));
  return before.flatMap((object): OverrideInput | [] => {
    const of = subjectOf(object);
    const other = changed.get(of);
    if (other === undefined) return { of, remove: true };
    const [from, to] = [fieldsOf(object), fieldsOf(other)];
    const containers = differing(from.containers, to.containers);
    const fields = {
      ...differing(from.own, to.own),
      ...(Object.keys(containers).length > 0 && { containers }),
    };
    return Object.keys(fields).length === 0 ? [] : { of, ...fields };
  });
}

function fieldsOf(object: KubernetesObject) {
  const spec = podSpecOf(object);
  const containers = spec === undefined ? [] : [...spec.initContainers, ...spec.containers];
  return {
    own: {
      replicas: isWorkload(object) ? workloadSize(object) : undefined,
      ...(object.kind === "HorizontalPodAutoscaler" && {
        minReplicas: object.spec.minReplicas,
        maxReplicas: object.spec.maxReplicas,
      }),
      completions: managedBy("Job", object)?.completions,
      schedulerName: spec?.schedulerName,
      resources: spec?.resources && written(spec.resources),
    },
    containers: Object.fromEntries(containers.map(({ name, resources }) => [name, written(resources)])),
  };
}

function differing<Fields extends Record<string, unknown>>(from: Fields, to: Fields): Fields {
  return Object.fromEntries(
    Object.entries(to).filter(([key, value]) => !isDeepEqual(value, from[key])),
  ) as Fields;
}

function written({ requests, limits }: Container["resources"]): NonNullable<OverrideInput["resources"]> {
  const texts = (list: ResourceList): Record<string, string> =>
    Object.fromEntries(Object.entries(list).map(([name, amount]) => [name, formatQuantity(amount)]));
  return { requests: texts(requests), ...(Object.keys(limits).length > 0 && { limits: texts(limits) }) };
}
