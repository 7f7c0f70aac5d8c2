/** Replaces the CPU and memory requests of workloads with the highest use that was measured for any of their pods. */
import { present } from "../base/assert.js";
import { groupedBy } from "../base/units/lists.js";
import { fromMilli, fromWhole, type Quantity } from "../base/units/quantity.js";
import { BadInput, stopOnErrors } from "../experiments/input/bad-input.js";
import { userFiles } from "../experiments/input/files.js";
import type { Container } from "../kube/api/containers.js";
import type { KubernetesObject } from "../kube/api/objects.js";
import { isSidecar, type PodSpec } from "../kube/api/pods.js";
import { Problems } from "../kube/read/problems.js";
import { type PodUsage, readUsage } from "../kube/read/usage.js";
import { podSpecOf } from "../kube/rules/workload-kinds.js";

export function loadUsage(paths: readonly string[]): PodUsage[] {
  const problems = new Problems();
  const usage = paths.flatMap((path) => {
    const text = userFiles().readFile(path);
    if (text === undefined)
      problems.addFileError(path, "expected a file of measured use, but it cannot be read");
    return text === undefined ? [] : readUsage(text, path, problems);
  });
  stopOnErrors(problems);
  return usage;
}

export interface MeasuredSpecs {
  /** The changed pod specs, by the `Kind/namespace/name` of their workload. */
  readonly specs: ReadonlyMap<string, PodSpec>;
  /** The `namespace/name` of the workloads without a measurement. */
  readonly unmeasured: readonly string[];
}

/**
 * A measured pod belongs to the workload with the longest name that is a prefix of its own, because controllers
 * name their pods that way. Names also work for pods that have since been replaced.
 */
export function measuredSpecs(
  objects: readonly KubernetesObject[],
  usage: readonly PodUsage[],
): MeasuredSpecs {
  const workloads = objects.filter((object) => podSpecOf(object) !== undefined);
  const byName = groupedBy(workloads, ({ metadata }) => metadata.name);
  const specs = new Map<string, PodSpec>();
  const peaks = new Map<KubernetesObject, Map<PodUsage["resource"], number>>();
  for (const { namespace, pod, resource, amount } of usage) {
    const parts = pod.split("-");
    const owners = parts
      .map((_, cut) => byName.get(parts.slice(0, parts.length - cut).join("-")) ?? [])
      .map((named) =>
        named.filter(({ metadata }) => namespace === undefined || metadata.namespace === namespace),
      )
      .find((named) => named.length > 0);
    if (new Set(owners?.map(({ metadata }) => metadata.namespace)).size > 1)
      throw new BadInput([
        `--usage: expected a namespace for the pod ${pod}, because several namespaces have its workload (use kubectl top pods -A)`,
      ]);
    for (const owner of owners ?? []) {
      const peak = peaks.get(owner) ?? new Map<PodUsage["resource"], number>();
      peaks.set(owner, peak.set(resource, Math.max(amount, peak.get(resource) ?? 0)));
    }
  }
  if (peaks.size === 0)
    throw new BadInput([
      `--usage: expected measurements of this cluster's pods, but ${usage[0]?.pod} and the others belong to none of its workloads`,
    ]);
  for (const [object, peak] of peaks) {
    let spec = present(podSpecOf(object), "a workload has a pod spec");
    for (const [resource, amount] of peak) spec = withRequest(spec, resource, amount);
    specs.set(`${object.kind}/${object.metadata.namespace}/${object.metadata.name}`, spec);
  }
  const unmeasured = workloads.filter((object) => !peaks.has(object));
  return { specs, unmeasured: unmeasured.map(({ metadata }) => `${metadata.namespace}/${metadata.name}`) };
}

/** The scheduler adds up the containers, so the first one gets the pod's whole amount. */
function withRequest(spec: PodSpec, resource: PodUsage["resource"], amount: number): PodSpec {
  const total =
    resource === "cpu" ? fromMilli(Math.ceil(amount * 1000 - 1e-6)) : fromWhole(Math.ceil(amount));
  const set = <Own extends Pick<Container, "resources">>(own: Own, request: Quantity): Own => {
    const { [resource]: _, ...limits } = own.resources.limits;
    return { ...own, resources: { limits, requests: { ...own.resources.requests, [resource]: request } } };
  };
  const { resources } = spec;
  return {
    ...spec,
    ...(resources === undefined ? {} : set({ resources }, total)),
    containers: spec.containers.map((container, index) => set(container, index === 0 ? total : 0n)),
    initContainers: spec.initContainers.map((container) =>
      isSidecar(container) ? set(container, 0n) : container,
    ),
  };
}
