/** The requests of a pod, the limits of its application and its memory usage, in cores and bytes. */

import { sumOf } from "../../base/units/lists.ts";
import { milliValue, type Quantity, wholeValue } from "../../base/units/quantity.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import { type PodSpec, sidecarsOf } from "../../kube/api/pods.ts";
import { podRequestsOf, roundedAmount } from "../../policies/framework/pod-requests.ts";
import { applicationOf } from "../load/application.ts";
import type { MemoryUse } from "../load/rules/model.ts";
import type { PodRecord } from "../store/records.ts";
import type { Model } from "./model.ts";

/** Stands for "no CPU limit": more cores than any machine has. */
export const UNLIMITED_CORES = 1e6;

export function cpuLimitOf(model: Model, pod: Pick<PodRecord, "namespace" | "template">): number {
  const limit = limitOf(model, pod, "cpu");
  return limit === undefined ? UNLIMITED_CORES : milliValue(limit) / 1_000;
}

export function memoryLimitOf(model: Model, pod: PodRecord): number {
  const limit = limitOf(model, pod, "memory");
  return limit === undefined ? Number.POSITIVE_INFINITY : wholeValue(limit);
}

/**
 * Each container has its own cgroup, so a sidecar neither lifts nor raises the application's limit. A container's
 * limit cannot exceed a pod-level limit. The kubelet treats a limit of 0 as no limit.
 */
function limitOf(
  model: Model,
  pod: Pick<PodRecord, "namespace" | "template">,
  resource: "cpu" | "memory",
): Quantity | undefined {
  const own = applicationOf(model, pod).container?.resources.limits[resource];
  const ofPod = pod.template.spec.resources?.limits[resource];
  return [own, ofPod].find((limit) => limit !== undefined && milliValue(limit) > 0);
}

const cpuRequests = new WeakMap<PodSpec, number>();
const memoryRequests = new WeakMap<PodSpec, number>();

export function cpuRequestOf(spec: PodSpec): number {
  return cpuRequests.getOrInsertComputed(
    spec,
    () => roundedAmount(podRequestsOf(spec).effective, "cpu") / 1_000,
  );
}

/** As for a HorizontalPodAutoscaler, sidecars count, and init containers that end do not. */
export function runningRequestCores(spec: PodSpec): number {
  const ofPod = spec.resources?.requests.cpu;
  const requests = [...spec.containers, ...sidecarsOf(spec)].map(
    ({ resources }) => resources.requests.cpu ?? 0n,
  );
  return sumOf(ofPod === undefined ? requests : [ofPod], milliValue) / 1_000;
}

export function memoryRequestOf(spec: PodSpec): number {
  return memoryRequests.getOrInsertComputed(spec, () =>
    roundedAmount(podRequestsOf(spec).effective, "memory"),
  );
}

/** `runningUs` is the time since the pod's containers last started. */
export function memoryUsageOf(
  { idleBytes, growthBytesPerSecond }: MemoryUse,
  runningUs: Micros,
  queueBytes = 0,
): { readonly usedBytes: number; readonly ageBytes: number; readonly queueBytes: number } {
  const ageBytes = (growthBytesPerSecond * runningUs) / SECOND;
  return { usedBytes: idleBytes + queueBytes + ageBytes, ageBytes, queueBytes };
}
