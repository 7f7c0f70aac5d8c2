/**
 * Removes a workload's required pod affinity, anti-affinity and topology spread constraints, so that a
 * capacity plan can show how much they cost in nodes.
 */
import type { KubernetesObject } from "../kube/api/objects.js";
import type { PodSpec } from "../kube/api/pods.js";
import { isWorkload } from "../kube/rules/workload-kinds.js";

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
    const { podAffinity, podAntiAffinity } = spec.affinity ?? {};
    const hard =
      spec.topologySpreadConstraints.some(({ whenUnsatisfiable }) => whenUnsatisfiable === "DoNotSchedule") ||
      (podAffinity?.required.length ?? 0) + (podAntiAffinity?.required.length ?? 0) > 0;
    found ||= hard;
    return hard ? { ...object, template: { ...object.template, spec: softened(spec) } } : object;
  });
  return found ? changed : undefined;
}

function softened(spec: PodSpec): PodSpec {
  const { affinity, topologySpreadConstraints, ...rest } = spec;
  const { nodeAffinity } = affinity ?? {};
  return {
    ...rest,
    ...(nodeAffinity === undefined ? {} : { affinity: { nodeAffinity } }),
    topologySpreadConstraints: topologySpreadConstraints.map((constraint) => ({
      ...constraint,
      whenUnsatisfiable: "ScheduleAnyway" as const,
    })),
  };
}
