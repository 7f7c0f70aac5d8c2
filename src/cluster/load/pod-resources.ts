/** The CPU and memory requests and limits of a pod, in cores and bytes. Results are cached per pod spec. */

import { milliValue, wholeValue } from "../../base/units/quantity.js";
import type { Container, PodSpec } from "../../kube/api/objects.js";
import { sidecarsOf } from "../../kube/api/pods.js";
import { podRequestsOf, roundedAmount } from "../../policies/framework/pod-requests.js";

/** Stands for "no CPU limit": more cores than any machine has. */
export const UNLIMITED_CORES = 1e6;

const limits = new WeakMap<PodSpec, number>();
const requests = new WeakMap<PodSpec, number>();

/**
 * Returns the pod's CPU limit in cores. This is the pod-level limit if there is one, and otherwise the sum of
 * the containers' limits. If any container has no limit, the sum is `UNLIMITED_CORES`.
 */
export function cpuLimitOf(spec: PodSpec): number {
  let cores = limits.get(spec);
  if (cores === undefined) {
    const podLevel = spec.resources?.limits.cpu;
    const perContainer = concurrentContainers(spec).map(({ resources }) => resources.limits.cpu);
    if (podLevel !== undefined) cores = milliValue(podLevel) / 1_000;
    else if (perContainer.length === 0 || perContainer.includes(undefined)) cores = UNLIMITED_CORES;
    else cores = perContainer.reduce<number>((sum, limit) => sum + milliValue(limit ?? 0n), 0) / 1_000;
    limits.set(spec, cores);
  }
  return cores;
}

export function cpuRequestOf(spec: PodSpec): number {
  let cores = requests.get(spec);
  if (cores === undefined) {
    cores = roundedAmount(podRequestsOf(spec).effective, "cpu") / 1_000;
    requests.set(spec, cores);
  }
  return cores;
}

const memoryLimits = new WeakMap<PodSpec, number>();
const memoryRequests = new WeakMap<PodSpec, number>();

/**
 * Returns the pod's memory limit in bytes, by the same rules as {@link cpuLimitOf}, or Infinity if there is
 * no limit.
 */
export function memoryLimitOf(spec: PodSpec): number {
  let bytes = memoryLimits.get(spec);
  if (bytes === undefined) {
    const podLevel = spec.resources?.limits.memory;
    const perContainer = concurrentContainers(spec).map(({ resources }) => resources.limits.memory);
    if (podLevel !== undefined) bytes = wholeValue(podLevel);
    else if (perContainer.length === 0 || perContainer.includes(undefined)) bytes = Number.POSITIVE_INFINITY;
    else bytes = perContainer.reduce<number>((sum, limit) => sum + wholeValue(limit ?? 0n), 0);
    memoryLimits.set(spec, bytes);
  }
  return bytes;
}

export function memoryRequestOf(spec: PodSpec): number {
  let bytes = memoryRequests.get(spec);
  if (bytes === undefined) {
    bytes = roundedAmount(podRequestsOf(spec).effective, "memory");
    memoryRequests.set(spec, bytes);
  }
  return bytes;
}

/** Returns the containers that run concurrently: sidecars and regular containers. */
function concurrentContainers(spec: PodSpec): readonly Container[] {
  return [...sidecarsOf(spec), ...spec.containers];
}
