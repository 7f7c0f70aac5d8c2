/** Which pods count towards a metric, and what they request. */
import type { HorizontalFlags, PodMetric, ScaledPod } from "./types.js";

export interface PodGroups {
  /** Pods whose metric counts. */
  readonly counted: number;
  /** Have no metric. */
  readonly missing: readonly ScaledPod[];
  /** Not started, or their CPU says nothing yet. */
  readonly unready: readonly ScaledPod[];
  /** Going or failed: as if they were not there. */
  readonly ignored: readonly ScaledPod[];
}

/** Rule: groupPods in pkg/controller/podautoscaler/replica_calculator.go; the first that fits wins. */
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
    else if (cpu && saysNothingYet(pod, metric, flags, nowUs)) unready.push(pod);
    else counted++;
  }
  return { counted, missing, unready, ignored };
}

/** CPU of a pod that still starts: its first sample may be of the start, not of the work. */
function saysNothingYet(pod: ScaledPod, metric: PodMetric, flags: HorizontalFlags, nowUs: number): boolean {
  const { ready, startedAtUs } = pod;
  if (ready === undefined || startedAtUs === undefined) return true;
  if (nowUs < startedAtUs + flags.cpuInitializationPeriodUs) {
    return !ready.status || metric.atUs < ready.sinceUs + metric.windowUs;
  }
  // Unready since its first moments: taken for never having been ready. One that was ready counts.
  return !ready.status && ready.sinceUs < startedAtUs + flags.initialReadinessDelayUs;
}

/**
 * Requests by pod in thousandths; undefined where a container has none, which fails the metric for all pods.
 * Rule: calculateRequests; requests of the pod as a whole, where it has any, win over its containers'.
 */
export function requestsOf(
  pods: readonly ScaledPod[],
  resource: string,
  container: string | undefined,
): Map<string, number> | undefined {
  const requests = new Map<string, number>();
  for (const pod of pods) {
    const { containers, pod: whole } = pod.requests;
    const ofWhole = whole !== undefined && container === undefined;
    const sum = ofWhole ? wholeOf(pod, resource) : sumOf(containers, resource, container);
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

/** A resource that the pod as a whole does not name is its containers' sum. */
function wholeOf({ requests }: ScaledPod, resource: string): number {
  let sum = 0;
  for (const container of requests.containers) sum += container.requests[resource] ?? 0;
  return requests.pod?.[resource] ?? sum;
}
