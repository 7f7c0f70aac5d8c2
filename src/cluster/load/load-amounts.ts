/** CPU and memory that pods of one template request and may use, in cores and bytes; asked once a template. */

import { milliValue, wholeValue } from "../../base/units/quantity.js";
import type { Container, PodSpec } from "../../kube/api/objects.js";
import { sidecarsOf } from "../../kube/api/pods.js";
import { podRequestsOf, roundedAmount } from "../../policies/framework/pod-requests.js";

/** More than any machine has. */
export const CPU_LIMITLESS = 1e6;

const limits = new WeakMap<PodSpec, number>();
const requests = new WeakMap<PodSpec, number>();

/** The pod's own limit, or its containers' together where each has one. */
export function cpuLimitOf(spec: PodSpec): number {
  let cores = limits.get(spec);
  if (cores === undefined) {
    const whole = spec.resources?.limits.cpu;
    const each = together(spec).map(({ resources }) => resources.limits.cpu);
    if (whole !== undefined) cores = milliValue(whole) / 1_000;
    else if (each.length === 0 || each.includes(undefined)) cores = CPU_LIMITLESS;
    else cores = each.reduce<number>((sum, limit) => sum + milliValue(limit ?? 0n), 0) / 1_000;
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

/** As {@link cpuLimitOf}; Infinity where nothing limits it but the node. */
export function memoryLimitOf(spec: PodSpec): number {
  let bytes = memoryLimits.get(spec);
  if (bytes === undefined) {
    const whole = spec.resources?.limits.memory;
    const each = together(spec).map(({ resources }) => resources.limits.memory);
    if (whole !== undefined) bytes = wholeValue(whole);
    else if (each.length === 0 || each.includes(undefined)) bytes = Number.POSITIVE_INFINITY;
    else bytes = each.reduce<number>((sum, limit) => sum + wholeValue(limit ?? 0n), 0);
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

/** What runs side by side. */
function together(spec: PodSpec): readonly Container[] {
  return [...sidecarsOf(spec), ...spec.containers];
}
