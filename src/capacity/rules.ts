/**
 * Removes the placement rules of workloads, so that a capacity plan can show how much they cost in nodes.
 */
import type { KubernetesObject } from "../kube/api/objects.ts";
import type { PodSpec } from "../kube/api/pods.ts";
import { isWorkload } from "../kube/rules/workload-kinds.ts";

/**
 * Returns the objects with one workload (`namespace/name`) relaxed: its spread constraints become
 * ScheduleAnyway, and its pod affinity and anti-affinity are dropped. Returns undefined if it has no such
 * required constraints.
 */
export function withoutRules(
  objects: readonly KubernetesObject[],
  workload: string,
): readonly KubernetesObject[] | undefined {
  let found = false;
  const changed = objects.map((object): KubernetesObject => {
    const { namespace, name } = object.metadata;
    if (!isWorkload(object) || `${namespace}/${name}` !== workload) return object;
    const { spec } = object.template;
    const hard = hasRequiredRules(spec);
    found ||= hard;
    return hard ? { ...object, template: { ...object.template, spec: softened(spec) } } : object;
  });
  return found ? changed : undefined;
}

/** Relaxes all workloads, and drops their host ports. Those in `pinned` also lose their node selector and affinity. */
export function withoutAnyRules(
  objects: readonly KubernetesObject[],
  pinned: ReadonlySet<string>,
): KubernetesObject[] {
  return objects.map((object): KubernetesObject => {
    if (!isWorkload(object) || object.kind === "DaemonSet") return object;
    const containers = object.template.spec.containers.map((one) => ({ ...one, ports: [] }));
    const isPinned = pinned.has(`${object.metadata.namespace}/${object.metadata.name}`);
    const hasHostPorts = object.template.spec.containers.some(({ ports }) =>
      ports.some((one) => one.hostPort),
    );
    // Another template would give the pods other names, and so another order.
    if (!isPinned && !hasHostPorts && !hasRequiredRules(object.template.spec)) return object;
    const spec = {
      ...softened(object.template.spec),
      containers,
      ...(isPinned && { nodeSelector: {}, affinity: {} }),
    };
    return { ...object, template: { ...object.template, spec } };
  });
}

function hasRequiredRules(spec: PodSpec): boolean {
  const { podAffinity, podAntiAffinity } = spec.affinity ?? {};
  return (
    hasRequiredSpread(spec) ||
    (podAffinity?.required.length ?? 0) + (podAntiAffinity?.required.length ?? 0) > 0
  );
}

export function hasRequiredSpread({ topologySpreadConstraints }: PodSpec): boolean {
  return topologySpreadConstraints.some(({ whenUnsatisfiable }) => whenUnsatisfiable === "DoNotSchedule");
}

function softened(spec: PodSpec): PodSpec {
  const { affinity, ...rest } = spec;
  const { nodeAffinity } = affinity ?? {};
  return withPreferredSpread({
    ...rest,
    ...(nodeAffinity === undefined ? {} : { affinity: { nodeAffinity } }),
  });
}

export function withPreferredSpread(spec: PodSpec): PodSpec {
  return {
    ...spec,
    topologySpreadConstraints: spec.topologySpreadConstraints.map((constraint) => ({
      ...constraint,
      whenUnsatisfiable: "ScheduleAnyway" as const,
    })),
  };
}
