/**
 * Finds where the manifests are silent about dependencies. A missing call makes a Service look safer than it is,
 * so each of these is stated as an assumption.
 */

import type { Service } from "../../../kube/api/services.ts";
import type { WorkloadObject } from "../../../kube/api/workloads.ts";
import type { PodConfiguration, Setting } from "../../../kube/read/pod-configuration.ts";
import { managedBy } from "../../../kube/rules/workload-kinds.ts";
import type { InferredCalls } from "../../evidence/infer-calls.ts";
import { outsideAddressesIn } from "../../evidence/outside-addresses.ts";
import { isApplication, isDataStore } from "../../evidence/roles.ts";
import { nameOf, type ServiceGraph } from "../../evidence/service-graph.ts";

/** Returns one Service of each application that is not exposed, and that no other Service is configured to call. */
export function uncalledServices(graph: ServiceGraph, { calls, leftOut }: InferredCalls): Service[] {
  const services = [...graph.backends.keys()];
  const exposed = services.filter((service) => graph.clientsOf(service) === "outside");
  const reached = new Set(
    [...exposed, ...[...calls, ...leftOut].map(({ to }) => to)].flatMap(graph.applicationsBehind),
  );
  const uncalled = services.filter(
    (service) =>
      graph.clientsOf(service) === "inCluster" &&
      graph.backends.get(service)?.some(isApplication) &&
      !graph.applicationsBehind(service).some((one) => reached.has(one)),
  );
  const byApplication = Map.groupBy(uncalled, (service) => graph.applicationsBehind(service)[0]);
  // If nothing is exposed, a single Service without callers is the one that users call.
  if (exposed.length === 0 && byApplication.size === 1) return [];
  return [...byApplication.values()].flatMap((group) => group.slice(0, 1));
}

/** Returns the ConfigMaps and Secrets that could name further Services, but that are not in the input. */
export function missingSources({ settings }: ServiceGraph, configuration: PodConfiguration): string[] {
  return [...settings.keys()]
    .filter((one) => isApplication(one) && !isDataStore(one))
    .flatMap((one) => configuration.missingSourcesOf(one));
}

/** Returns the Services whose selectors match no workload. They get no traffic, and calls to them are not written. */
export function servicesWithoutPods({ backends, clientsOf }: ServiceGraph): Service[] {
  return [...backends].flatMap(([service, workloads]) => {
    const hasSelector = Object.keys(service.selector ?? {}).length > 0;
    const isEmpty = hasSelector && workloads.length === 0 && clientsOf(service) === "noPods";
    return isEmpty && service.metadata.namespace !== "kube-system" ? [service] : [];
  });
}

/** Returns the Deployments and StatefulSets that get no traffic, such as the consumers of a queue. */
export function workloadsWithoutService({ running, settings }: ServiceGraph): WorkloadObject[] {
  return running.filter(
    (one) => !settings.has(one) && managedBy("DaemonSet", one) === undefined && isApplication(one),
  );
}

/**
 * Returns the settings that lead to a data store which is outside the manifests, or whose address is. Only the first
 * of each workload is named, and never its value. `described` are the settings that lead to an entry of `spec.external`.
 */
export function unknownStores(
  graph: ServiceGraph,
  configuration: PodConfiguration,
  described: readonly Setting[],
): string[] {
  const addresses = outsideAddressesIn(graph, configuration).filter(
    ({ setting }) => !described.includes(setting),
  );
  return [...Map.groupBy(addresses, ({ from }) => from).values()]
    .flatMap((ofWorkload) => ofWorkload.slice(0, 1))
    .map(({ from, setting }) => `${setting.name} of ${nameOf(from)}`);
}
