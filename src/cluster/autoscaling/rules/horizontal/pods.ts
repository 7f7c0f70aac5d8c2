/** Determines which pods count towards a metric, and sums their resource requests. */
import type { HorizontalFlags, PodMetric, ScaledPod } from "./types.ts";

export interface PodGroups {
  /** The number of pods whose metric is used. */
  readonly counted: number;
  /** Pods that have no metric. */
  readonly missing: readonly ScaledPod[];
  /** Pods that are Pending, or whose CPU metric is not yet reliable. */
  readonly unready: readonly ScaledPod[];
  /** Terminating and failed pods, which are left out of the calculation. */
  readonly ignored: readonly ScaledPod[];
}

/**
 * Classifies the pods as counted, missing a metric, unready or ignored. Follows groupPods in
 * pkg/controller/podautoscaler/replica_calculator.go.
 */
export function groupPods(
  pods: readonly ScaledPod[],
  metrics: ReadonlyMap<string, PodMetric>,
  cpu: boolean,
  flags: HorizontalFlags,
  nowUs: number,
): PodGroups {
  let counted = 0;
  const missing: ScaledPod[] = [];
  const unready: ScaledPod[] = [];
  const ignored: ScaledPod[] = [];
  for (const pod of pods) {
    const metric = metrics.get(pod.name);
    if (pod.deleting || pod.phase === "Failed") ignored.push(pod);
    else if (pod.phase === "Pending") unready.push(pod);
    else if (metric === undefined) missing.push(pod);
    else if (cpu && isCpuInitializing(pod, metric, flags, nowUs)) unready.push(pod);
    else counted++;
  }
  return { counted, missing, unready, ignored };
}

/** Whether the pod is still starting, so that its CPU sample may reflect start-up work rather than load. */
function isCpuInitializing(
  pod: ScaledPod,
  metric: PodMetric,
  flags: HorizontalFlags,
  nowUs: number,
): boolean {
  const { ready, startedAtUs } = pod;
  if (ready === undefined || startedAtUs === undefined) return true;
  if (nowUs < startedAtUs + flags.cpuInitializationPeriodUs) {
    return !ready.status || metric.atUs < ready.sinceUs + metric.windowUs;
  }
  // A pod that became unready within the initial readiness delay is treated as never having been ready. A pod
  // that became unready later still counts.
  return !ready.status && ready.sinceUs < startedAtUs + flags.initialReadinessDelayUs;
}

/**
 * Returns each pod's resource request in milli-units, by pod name. Returns undefined if any container has no
 * request for the resource, because the metric then fails for all pods. As in Kubernetes' calculateRequests,
 * pod-level requests take precedence over those of the containers.
 */
export function requestsOf(
  pods: readonly ScaledPod[],
  resource: string,
  container: string | undefined,
): Map<string, number> | undefined {
  const requests = new Map<string, number>();
  for (const pod of pods) {
    const { containers, pod: podLevel } = pod.requests;
    const usesPodLevel = podLevel !== undefined && container === undefined;
    const sum = usesPodLevel ? podLevelRequestOf(pod, resource) : sumOf(containers, resource, container);
    if (sum === undefined) return undefined;
    requests.set(pod.name, sum);
  }
  return requests;
}

function sumOf(
  containers: ScaledPod["requests"]["containers"],
  resource: string,
  container: string | undefined,
): number | undefined {
  let sum = 0;
  for (const { name, requests } of containers) {
    if (container !== undefined && container !== name) continue;
    const request = requests[resource];
    if (request === undefined) return undefined;
    sum += request;
  }
  return sum;
}

/**
 * Returns the pod-level request, or the sum over the containers if the pod level does not name this resource.
 */
function podLevelRequestOf({ requests }: ScaledPod, resource: string): number {
  let sum = 0;
  for (const container of requests.containers) sum += container.requests[resource] ?? 0;
  return requests.pod?.[resource] ?? sum;
}
