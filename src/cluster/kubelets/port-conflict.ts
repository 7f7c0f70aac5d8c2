/** Detects containers of one pod that use the same port. */
import type { Container } from "../../kube/api/containers.ts";
import { sidecarsOf } from "../../kube/api/pods.ts";
import type { PodRecord } from "../store/records.ts";

/**
 * Returns whether two of the pod's containers or sidecars declare the same port. They share the pod's IP
 * address, so each port can be bound only once. Ordinary init containers are ignored, because they exit
 * before the regular containers start.
 */
export function hasPortConflict({ template }: PodRecord): boolean {
  const { initContainers, containers: regular } = template.spec;
  const containers = initContainers.length === 0 ? regular : [...sidecarsOf(template.spec), ...regular];
  if (containers.length < 2) return false;
  const taken = new Set<string>();
  for (const { ports } of containers.filter((one) => !isCopyOfServer(one, containers))) {
    for (const { containerPort, protocol } of ports) {
      const port = `${protocol}/${containerPort}`;
      if (taken.has(port)) return true;
      taken.add(port);
    }
  }
  return false;
}

/**
 * A declared port is only information. A container without probes beside one of the same image that has some is
 * usually a background worker, whose ports were copied with the rest of its definition.
 */
function isCopyOfServer(container: Container, all: readonly Container[]): boolean {
  const isProbed = (one: Container): boolean => Boolean(one.readinessProbe ?? one.livenessProbe);
  return !isProbed(container) && all.some((one) => one.image === container.image && isProbed(one));
}
