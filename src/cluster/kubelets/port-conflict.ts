/** Detects containers of one pod that use the same port. */
import { sidecarsOf } from "../../kube/api/pods.js";
import type { PodRecord } from "../store/records.js";

/**
 * The containers and sidecars of a pod share its address, so each port can be bound only once. Other init
 * containers have exited by then.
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
