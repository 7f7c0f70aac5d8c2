/** Scales down a pod's container requests to a given total. */

import type { Quantity } from "../base/units/quantity.ts";
import type { Container, ResourceRequirements } from "../kube/api/containers.ts";
import { isSidecar, type PodSpec, sidecarsOf } from "../kube/api/pods.ts";

const MILLI = 1_000_000n;
const UNIT = 1_000_000_000n;

/**
 * Lowers the requests for one resource so that the pod's effective request is at most `limit`. Containers and
 * sidecars shrink in proportion. Init containers and pod-level requests are capped, and the overhead is
 * unchanged.
 */
export function withRequestAtMost(spec: PodSpec, resource: string, limit: Quantity): PodSpec {
  const budget = limit - (spec.overhead[resource] ?? 0n);
  const longRunning = [...spec.containers, ...sidecarsOf(spec)];
  const sum = longRunning.reduce((total, container) => total + requestOf(container, resource), 0n);
  const grain = resource === "cpu" ? MILLI : UNIT;
  const scaled = (container: Container): Container =>
    sum <= budget
      ? container
      : withRequest(container, resource, floorTo((requestOf(container, resource) * budget) / sum, grain));
  let sidecars = 0n;
  const initContainers = spec.initContainers.map((container) => {
    if (isSidecar(container)) {
      const sidecar = scaled(container);
      sidecars += requestOf(sidecar, resource);
      return sidecar;
    }
    const step = requestOf(container, resource);
    return step + sidecars <= budget ? container : withRequest(container, resource, budget - sidecars);
  });
  const ofPod = spec.resources?.requests[resource];
  return {
    ...spec,
    containers: spec.containers.map(scaled),
    initContainers,
    ...(spec.resources === undefined || ofPod === undefined || ofPod <= budget
      ? {}
      : { resources: lowered(spec.resources, resource, budget) }),
  };
}

function requestOf({ resources }: Container, resource: string): Quantity {
  return resources.requests[resource] ?? 0n;
}

function withRequest(container: Container, resource: string, to: Quantity): Container {
  return { ...container, resources: lowered(container.resources, resource, to) };
}

/**
 * Sets one resource request to `to`. Extended resources and huge pages cannot be overcommitted, so their
 * limit is set to the same value.
 */
function lowered({ requests, limits }: ResourceRequirements, resource: string, to: Quantity) {
  const fixed = limits[resource] !== undefined && !["cpu", "memory", "ephemeral-storage"].includes(resource);
  return {
    requests: { ...requests, [resource]: to },
    limits: fixed ? { ...limits, [resource]: to } : limits,
  };
}

function floorTo(amount: Quantity, grain: bigint): Quantity {
  return (amount / grain) * grain;
}
