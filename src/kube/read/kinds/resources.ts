/** Applies the defaults of pod-level resources (spec.resources). */

import type { Quantity } from "../../../base/units/quantity.ts";
import type { Container, ResourceRequirements } from "../../api/containers.ts";
import { addResources, type ResourceList } from "../../api/metadata.ts";
import { withDefaults } from "./metadata.ts";

/**
 * Fills in missing pod-level requests if the pod has pod-level limits. A missing request defaults to the
 * containers' aggregate request or, if they have none, to the pod-level limit (KEP-2837, defaultPodRequests
 * in pkg/apis/core/v1/defaults.go).
 */
export function podLevelResources(
  resources: ResourceRequirements,
  containers: readonly Container[],
  initContainers: readonly Container[],
): ResourceRequirements {
  if (Object.keys(resources.limits).length === 0) return resources;
  const aggregated = pick(
    aggregateRequests(containers, initContainers),
    (name) => name === "cpu" || name === "memory",
  );
  const limits = pick(
    resources.limits,
    (name) => name === "cpu" || name === "memory" || name.startsWith("hugepages-"),
  );
  return {
    requests: withDefaults(resources.requests, withDefaults(aggregated, limits)),
    limits: resources.limits,
  };
}

/**
 * Returns the peak of the containers' requests. That is the sum of the regular containers and sidecars, or an
 * init container plus the sidecars started before it if that is larger (resource.AggregateContainerRequests
 * in component-helpers).
 */
function aggregateRequests(
  containers: readonly Container[],
  initContainers: readonly Container[],
): ResourceList {
  const running: Record<string, Quantity> = {};
  const sidecars: Record<string, Quantity> = {};
  const initPeak: Record<string, Quantity> = {};
  for (const container of containers) addResources(running, container.resources.requests);
  for (const container of initContainers) {
    const { requests } = container.resources;
    if (container.restartPolicy === "Always") {
      addResources(running, requests);
      addResources(sidecars, requests);
      raiseTo(initPeak, sidecars);
    } else {
      const during = { ...requests };
      addResources(during, sidecars);
      raiseTo(initPeak, during);
    }
  }
  raiseTo(running, initPeak);
  return running;
}

function raiseTo(peak: Record<string, Quantity>, amounts: ResourceList): void {
  for (const [name, amount] of Object.entries(amounts)) {
    const now = peak[name];
    if (now === undefined || amount > now) peak[name] = amount;
  }
}

function pick(amounts: ResourceList, wanted: (name: string) => boolean): Record<string, Quantity> {
  return Object.fromEntries(Object.entries(amounts).filter(([name]) => wanted(name)));
}
