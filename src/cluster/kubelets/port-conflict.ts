/** Detects containers of one pod that use the same port. */
import { sidecarsOf } from "../../kube/api/pods.js";
import type { PodRecord } from "../store/records.js";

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
  for (const { ports } of containers) {
    for (const { containerPort, protocol } of ports) {
      const port = `${protocol}/${containerPort}`;
      if (taken.has(port)) return true;
      taken.add(port);
    }
  }
  return false;
}
