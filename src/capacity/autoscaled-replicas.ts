/**
 * Finds how many pods the workloads with a HorizontalPodAutoscaler run today, at the peak of the traffic. Their manifests
 * often leave out `replicas`, and then show only minReplicas. Measured pods and the CPU cost of the requests say more.
 */
import { StatedDay } from "../assessment/states/day.ts";
import { autoscaledWorkloads, podsWanted, toleranceOf } from "../assessment/states/replicas.ts";
import { quantileSorted } from "../base/metrics/quantiles.ts";
import type { Model } from "../cluster/model/model.ts";
import type { PodUsage } from "../kube/read/usage.ts";
import { keyOf } from "../kube/rules/snapshot/controllers.ts";
import { subjectOf } from "../kube/rules/workload-kinds.ts";
import { usageByWorkload } from "./measured-use.ts";

export interface ReplicasToday {
  readonly replicas: number;
  /** `minReplicas` means that nothing shows the number. */
  readonly source: "measured" | "load" | "minReplicas";
}

/**
 * By `Kind/namespace/name`. A workload is left out if the replicas of its manifest hold. `isSteady` means that the plan
 * is for today's load. Once the load changes, the controller scales to its target, so its tolerance saves no pod.
 */
export function replicasToday(
  model: Model,
  usage: readonly PodUsage[] = [],
  percentile = 100,
  isSteady = false,
): Map<string, ReplicasToday> {
  const { measured } = usageByWorkload(model.objects, usage);
  const day = new StatedDay(model);
  const peak = day.busiest();
  const found = new Map<string, ReplicasToday>();
  for (const autoscaled of autoscaledWorkloads(model.objects)) {
    const { workload, spec } = autoscaled;
    const { replicas } = workload;
    if (replicas === spec.maxReplicas) continue;
    const needed = podsWanted(autoscaled, model, day.rateOf(subjectOf(workload))(peak));
    const tolerance = toleranceOf(autoscaled, model, "scaleUp");
    const isTolerated = isSteady && needed > replicas && needed <= replicas * (1 + tolerance);
    const known: ReplicasToday[] = [
      { source: "measured", replicas: podsAtOnce(measured.get(workload) ?? [], percentile) },
      { source: "load", replicas: isTolerated ? replicas : Math.ceil(needed) },
    ];
    const [most] = known.sort((a, b) => b.replicas - a.replicas);
    if (most !== undefined && most.replicas > replicas)
      found.set(keyOf(workload), { ...most, replicas: Math.min(most.replicas, spec.maxReplicas) });
    else if (most?.replicas === 0 && replicas === spec.minReplicas)
      found.set(keyOf(workload), { source: "minReplicas", replicas });
  }
  return found;
}

/** Pods that replaced each other count once. The percentile leaves out their overlap in a rollout. */
export function podsAtOnce(usage: readonly PodUsage[], percentile: number): number {
  const series = [...Map.groupBy(usage, ({ file, resource }) => `${resource} ${file}`).values()];
  const counts = series.map((pods) => {
    const byTime = new Map<number, number>();
    for (const { times } of pods) for (const time of times) byTime.set(time, 1 + (byTime.get(time) ?? 0));
    return quantileSorted(Float64Array.from(byTime.values()).sort(), percentile / 100) ?? 0;
  });
  return Math.ceil(Math.max(0, ...counts));
}
