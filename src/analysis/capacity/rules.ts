/** Workloads without their hard rules about other pods: what such a rule costs is the difference. */
import type { KubernetesObject, PodSpec } from "../../kube/api/objects.js";
import { isWorkload } from "../../kube/rules/workload-kinds.js";

/**
 * The objects with the hard spread constraints and required pod (anti-)affinity of one workload, `namespace/name`, made
 * mere preferences; undefined where it has none.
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
