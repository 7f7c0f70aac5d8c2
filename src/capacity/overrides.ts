/** Describes how a plan changed the workloads as `workload.overrides`, so that a scenario file can carry that load. */
import { isDeepEqual } from "../base/units/plain-data.js";
import { formatQuantity } from "../base/units/quantity.js";
import type { Container } from "../kube/api/containers.js";
import type { ResourceList } from "../kube/api/metadata.js";
import type { KubernetesObject } from "../kube/api/objects.js";
import { isWorkload, managedBy, podSpecOf, subjectOf, workloadSize } from "../kube/rules/workload-kinds.js";
import type { OverrideInput } from "../scenario/schema/workload.js";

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
