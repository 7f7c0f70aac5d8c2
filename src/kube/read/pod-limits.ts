/** Refuses manifests that ask for more pods than can be simulated, before any of them is created. */
import type { KubernetesObject } from "../api/objects.ts";
import { controllerOf } from "../rules/snapshot/controllers.ts";
import { isWorkload, managedBy, withSize, workloadSize } from "../rules/workload-kinds.ts";
import type { Field } from "./field.ts";
import type { ReadObject } from "./operators/custom-resources.ts";
import type { SizeLimits } from "./size-limits.ts";

/** Reports each size above the limits. The workloads are then reduced to one pod, so that validation can go on quickly. */
export function checkPodLimits(all: readonly ReadObject[], limits: SizeLimits): void {
  const suffix = `(the limit of ${limits.of})`;
  const autoscalers = all.filter(
    ({ object }) =>
      object.kind === "HorizontalPodAutoscaler" && object.spec.minReplicas > limits.podsPerWorkload,
  );
  // The pods of a workload with a controller are those of the controller.
  const workloads = all.filter(
    ({ object }) => podCount(object) > 0 && controllerOf(object.metadata) === undefined,
  );
  const oversized = all.filter(({ object }) => podCount(object) > limits.podsPerWorkload);
  const total = workloads.reduce((sum, { object }) => sum + podCount(object), 0);
  if (autoscalers.length === 0 && oversized.length === 0 && total <= limits.pods) return;
  const fields = [
    ...autoscalers.map(({ field }) => field.in("spec", "minReplicas")),
    // An autoscaler may have raised the number, which is then reported at the autoscaler.
    ...oversized
      .map(sizeField)
      .filter(({ value }) => autoscalers.length === 0 || Number(value) > limits.podsPerWorkload),
  ];
  for (const field of fields)
    field.problem(`expected at most ${limits.podsPerWorkload} pods in a workload ${suffix}`);
  if (fields.length === 0) {
    const largest = workloads.reduce((a, b) => (podCount(b.object) > podCount(a.object) ? b : a));
    const message = `expected at most ${limits.pods} pods in all workloads together ${suffix}, got ${total}; this workload is the largest, with ${podCount(largest.object)}`;
    sizeField(largest).problem(message, { hideValue: true });
  }
  for (const read of all) {
    const { object } = read;
    if (isWorkload(object)) read.object = withSize(object, Math.min(1, podCount(object)));
    else if (autoscalers.includes(read) && object.kind === "HorizontalPodAutoscaler")
      read.object = { ...object, spec: { ...object.spec, minReplicas: 1 } };
  }
}

/** The number of pods that the object runs at once. A DaemonSet's pods are limited by the number of nodes. */
function podCount(object: KubernetesObject): number {
  if (!isWorkload(object)) return 0;
  return Math.min(
    workloadSize(object) ?? 0,
    managedBy("Job", object)?.completions ?? Number.POSITIVE_INFINITY,
  );
}

function sizeField({ object, field }: ReadObject): Field {
  const size = field.in("spec", managedBy("Job", object) === undefined ? "replicas" : "parallelism");
  return size.present ? size : field.in("metadata", "name");
}
