/** Quality of service: which pods are throttled and killed last, and which get cores of their own. */
import { fromWhole } from "../../base/units/quantity.js";
import type { Container, PodSpec } from "./objects.js";

export type QosClass = "Guaranteed" | "Burstable" | "BestEffort";

const COUNTED = ["cpu", "memory"] as const;

/** The pod's class by its cpu and memory (pkg/apis/core/v1/helper/qos, ComputePodQOS). */
export function qosClassOf(spec: PodSpec): QosClass {
  const whole = spec.resources;
  const own = [...spec.initContainers, ...spec.containers].map(({ resources }) => resources);
  // Amounts of the pod as a whole stand for those of its containers.
  const asked = whole === undefined ? own : [whole];
  const said = asked.some(({ requests, limits }) =>
    COUNTED.some((name) => (requests[name] ?? 0n) > 0n || (limits[name] ?? 0n) > 0n),
  );
  if (!said) return "BestEffort";
  const guaranteed = asked.every(({ requests, limits }) =>
    COUNTED.every((name) => (limits[name] ?? 0n) > 0n && requests[name] === limits[name]),
  );
  return guaranteed ? "Guaranteed" : "Burstable";
}

export function isGuaranteed(spec: PodSpec): boolean {
  return qosClassOf(spec) === "Guaranteed";
}

/** Whole cores that the static CPU manager gives to the container alone; 0: it shares (policy_static.go, guaranteedCPUs). */
export function exclusiveCores(spec: PodSpec, { resources }: Container): number {
  const cpu = resources.requests.cpu ?? 0n;
  return isGuaranteed(spec) && cpu % fromWhole(1) === 0n ? Number(cpu / fromWhole(1)) : 0;
}

/** Every container of the pod gets cores of its own from a static CPU manager. */
export function hasOwnCores(spec: PodSpec): boolean {
  return spec.containers.every((container) => exclusiveCores(spec, container) > 0);
}
