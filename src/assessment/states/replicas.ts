/**
 * Works out the replicas on which a HorizontalPodAutoscaler settles, without simulating the hours that lead there.
 *
 * The controller wants as many pods as bring the busiest metric to its target, but it ignores a deviation within its tolerance
 * (pkg/controller/podautoscaler/replica_calculator.go). Under a rising load it therefore has fewer pods than it wants, and
 * those are the ones that must survive a failure.
 *
 * For example, pods request one core, the target is 70 %, and the load is 3 cores. The controller wants 4.3 pods. Coming from
 * above, it settles on 5. Coming from below, it stays at 4, which are 7 % above the target.
 */

import { withNamespace } from "../../base/metrics/subject.ts";
import { sumOf } from "../../base/units/lists.ts";
import { milliValue } from "../../base/units/quantity.ts";
import { coresUsed } from "../../cluster/load/rules/cost.ts";
import type { Model } from "../../cluster/model/model.ts";
import { workloadsBehind } from "../../cluster/model/request-rates.ts";
import type { HorizontalPodAutoscalerSpec, MetricSpec } from "../../kube/api/autoscaling.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { type PodSpec, sidecarsOf } from "../../kube/api/pods.ts";
import type { WorkloadObject } from "../../kube/api/workloads.ts";
import { isScalable, scaleTargetOf, subjectOf } from "../../kube/rules/workload-kinds.ts";

export interface AutoscaledWorkload {
  readonly workload: WorkloadObject & { readonly replicas: number };
  readonly spec: HorizontalPodAutoscalerSpec;
}

type ResourceMetric = Extract<MetricSpec, { readonly resource: string }>;

/** Leaves out a workload without replicas, which the controller does not scale. */
export function autoscaledWorkloads(objects: readonly KubernetesObject[]): AutoscaledWorkload[] {
  const specByTarget = new Map(
    objects.flatMap((object) =>
      object.kind === "HorizontalPodAutoscaler" ? [[scaleTargetOf(object), object.spec] as const] : [],
    ),
  );
  return objects.filter(isScalable).flatMap((workload) => {
    const spec = specByTarget.get(subjectOf(workload));
    return spec && workload.replicas > 0 ? { workload, spec } : [];
  });
}

/** The replicas in a quiet hour, whatever the manifest says. A workload that was scaled to zero has nothing to lose. */
export function minimumScaleOf({ spec }: AutoscaledWorkload): number {
  return Math.max(1, spec.minReplicas);
}

/** The fractional pods at which the busiest metric that follows the requests is at its target. `model` is that of one cluster. */
export function podsWanted(autoscaled: AutoscaledWorkload, model: Model, requestsPerSecond: number): number {
  const byMetric = autoscaled.spec.metrics.map((metric) =>
    podsFor(metric, autoscaled, model, requestsPerSecond),
  );
  return Math.max(0, ...byMetric.map((pods) => pods ?? 0));
}

/** Whether the scenario says what each of the autoscaler's metrics is at any time. */
export function isLoadStated(autoscaled: AutoscaledWorkload, model: Model, getsRequests: boolean): boolean {
  const hasMemoryUse = model.load?.memory.has(subjectOf(autoscaled.workload)) === true;
  return autoscaled.spec.metrics.every((metric) =>
    isOnMemory(metric) ? hasMemoryUse : getsRequests && podsFor(metric, autoscaled, model, 1) !== undefined,
  );
}

/** The fewest and the most pods that the workload can have after it has run for a while, under any load. */
export function replicaRange(autoscaled: AutoscaledWorkload, model: Model): { min: number; max: number } {
  const { workload, spec } = autoscaled;
  const written = Math.min(spec.maxReplicas, Math.max(minimumScaleOf(autoscaled), workload.replicas));
  const lacksRequest = spec.metrics.some(
    (metric) => "resource" in metric && targetPerPod(metric, workload.template.spec) === 0,
  );
  // The controller does not scale down while it cannot compute one of its metrics.
  const keepsPods = lacksRequest || spec.behavior?.scaleDown.selectPolicy === "Disabled";
  const min = keepsPods
    ? written
    : Math.max(minimumScaleOf(autoscaled), podsKeptByMemory(autoscaled, model, written));
  return { min, max: spec.behavior?.scaleUp.selectPolicy === "Disabled" ? written : spec.maxReplicas };
}

/** The default of --horizontal-pod-autoscaler-tolerance. */
const DEFAULT_TOLERANCE = 0.1;

export function toleranceOf(
  { spec }: AutoscaledWorkload,
  model: Model,
  direction: "scaleUp" | "scaleDown",
): number {
  return (
    spec.behavior?.[direction].tolerance ??
    model.autoscaling?.horizontal?.flags.tolerance ??
    DEFAULT_TOLERANCE
  );
}

/** Returns undefined if the metric does not follow the workload's requests, or if they have no cost. */
function podsFor(
  metric: MetricSpec,
  { workload }: AutoscaledWorkload,
  model: Model,
  requestsPerSecond: number,
): number | undefined {
  const cost = model.load?.costs.get(subjectOf(workload));
  if (cost === undefined) return undefined;
  if (!("resource" in metric)) {
    const stated = model.autoscaling?.horizontal?.metrics.get(metric.metric.name);
    if (stated === undefined || metric.target.type !== "AverageValue") return undefined;
    const described =
      metric.type === "Object" ? `${workload.metadata.namespace}/${metric.describedObject.name}` : undefined;
    if (metric.type !== "Pods" && !isBehind(stated.service ?? described, workload, model)) return undefined;
    // By Little's law, this many requests are in progress while none has to queue.
    const inProgress = (requestsPerSecond * cost.serviceUs * (cost.tasks ?? 1)) / 1e6;
    return (stated.type === "requests" ? requestsPerSecond : inProgress) / (metric.target.milli / 1000);
  }
  if (metric.resource !== "cpu") return undefined;
  const perPod = targetPerPod(metric, workload.template.spec);
  if (perPod === 0 || !isOfFirstContainer(metric, workload.template.spec)) return 0;
  // The CPU time of a request is rounded to microseconds, which must not add a pod.
  const roundingCores = coresUsed({ ...cost, cpuUs: 0.5 }, requestsPerSecond);
  return (coresUsed(cost, requestsPerSecond) - Math.min(roundingCores, perPod / 2)) / perPod;
}

/** Each pod uses its memory whatever their number, so the controller removes pods only until rounding stops it. */
function podsKeptByMemory(autoscaled: AutoscaledWorkload, model: Model, written: number): number {
  const { workload, spec } = autoscaled;
  const usedBytes = model.load?.memory.get(subjectOf(workload))?.idleBytes ?? 0;
  const metrics = spec.metrics
    .filter(isOnMemory)
    .filter((metric) => isOfFirstContainer(metric, workload.template.spec));
  const ratio = Math.max(
    0,
    ...metrics.map((metric) => usedBytes / targetPerPod(metric, workload.template.spec)),
  );
  if (ratio >= 1 - toleranceOf(autoscaled, model, "scaleDown")) return written;
  let pods = written;
  while (Math.ceil(ratio * pods) < pods) pods = Math.ceil(ratio * pods);
  return pods;
}

function isOnMemory(metric: MetricSpec): metric is ResourceMetric {
  return "resource" in metric && metric.resource === "memory";
}

/** As in the simulation, the first container serves the requests. */
function isOfFirstContainer(metric: ResourceMetric, { containers }: PodSpec): boolean {
  return metric.type === "Resource" || metric.container === containers[0]?.name;
}

function isBehind(name: string | undefined, workload: WorkloadObject, model: Model): boolean {
  const [namespace = "", service = ""] = withNamespace(name ?? "").split("/");
  return workloadsBehind({ namespace, service }, model).includes(subjectOf(workload));
}

/**
 * The cores or bytes that a pod uses at the target. A utilisation is a fraction of the requests (calculateRequests in the same
 * source file), without those of init containers that end. Returns 0 if a container has no request.
 */
function targetPerPod(metric: ResourceMetric, spec: PodSpec): number {
  const { target, resource } = metric;
  if (target.type === "AverageValue") return target.milli / 1000;
  const container = metric.type === "ContainerResource" ? metric.container : undefined;
  const ofPod = container === undefined ? spec.resources?.requests[resource] : undefined;
  const ofContainers = [...spec.containers, ...sidecarsOf(spec)]
    .filter(({ name }) => container === undefined || name === container)
    .map(({ resources }) => resources.requests[resource]);
  const requests = ofPod === undefined ? ofContainers : [ofPod];
  const requested = requests.every((request) => request !== undefined)
    ? sumOf(requests, milliValue) / 1000
    : 0;
  return (requested * target.percent) / 100;
}
