/**
 * Quality of service classes, which decide the order of evictions and OOM kills, and which pods get exclusive
 * cores.
 */
import { fromWhole } from "../../base/units/quantity.ts";
import type { Container } from "./containers.ts";
import type { PodSpec } from "./pods.ts";

export type QosClass = "Guaranteed" | "Burstable" | "BestEffort";

const QOS_RESOURCES = ["cpu", "memory"] as const;

/**
 * Computes the pod's class from its cpu and memory settings (ComputePodQOS in pkg/apis/core/v1/helper/qos).
 */
export function qosClassOf(spec: PodSpec): QosClass {
  const podLevel = spec.resources;
  const perContainer = [...spec.initContainers, ...spec.containers].map(({ resources }) => resources);
  // Pod-level resources take precedence over those of the containers.
  const requirements = podLevel === undefined ? perContainer : [podLevel];
  const hasAny = requirements.some(({ requests, limits }) =>
    QOS_RESOURCES.some((name) => (requests[name] ?? 0n) > 0n || (limits[name] ?? 0n) > 0n),
  );
  if (!hasAny) return "BestEffort";
  const guaranteed = requirements.every(({ requests, limits }) =>
    QOS_RESOURCES.every((name) => (limits[name] ?? 0n) > 0n && requests[name] === limits[name]),
  );
  return guaranteed ? "Guaranteed" : "Burstable";
}

export function isGuaranteed(spec: PodSpec): boolean {
  return qosClassOf(spec) === "Guaranteed";
}

/**
 * Returns the number of exclusive cores that the static CPU manager gives the container, or 0 for the shared
 * pool (guaranteedCPUs in policy_static.go).
 */
export function exclusiveCores(spec: PodSpec, { resources }: Container): number {
  const cpu = resources.requests.cpu ?? 0n;
  return isGuaranteed(spec) && cpu % fromWhole(1) === 0n ? Number(cpu / fromWhole(1)) : 0;
}

/**
 * Whether the static CPU manager gives exclusive cores to each of the pod's regular (non-init) containers.
 */
export function hasExclusiveCores(spec: PodSpec): boolean {
  return spec.containers.every((container) => exclusiveCores(spec, container) > 0);
}
