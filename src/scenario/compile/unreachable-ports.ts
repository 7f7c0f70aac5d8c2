/**
 * Services whose `targetPort` leads to no container. One that has no other port gets no endpoints. The simulation does not
 * know which port a request uses, so any other gets a warning.
 */

import { withNamespace } from "../../base/metrics/subject.ts";
import { nameText } from "../../base/words.ts";
import type { TrafficModel } from "../../cluster/model/network.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { Service } from "../../kube/api/services.ts";
import type { Problems } from "../../kube/read/problems.ts";
import type { YamlPath } from "../../kube/read/yaml-document.ts";
import { PodIndex } from "../../kube/rules/pod-index.ts";
import { serviceClients } from "../../kube/rules/service-clients.ts";
import { missedPorts } from "../../kube/rules/unreachable-ports.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import { assumeFact, type Completed } from "../evidence/facts.ts";
import { nameOf } from "../evidence/service-graph.ts";
import type { WorkloadInput } from "../schema/workload.ts";
import { addProblem, type Place } from "../shape.ts";
import type { ServiceUsers } from "../traffic.ts";
import type { ObjectContext, ScenarioObjects } from "./objects.ts";

export function withUnreachablePorts(given: Completed, context: ObjectContext): Completed {
  const { spec, written } = given;
  const { facts } = context;
  const hasRequests = (spec.workload?.traffic ?? spec.workload?.defaultTraffic) !== undefined;
  const dead = hasRequests && facts ? servicesWithoutEndpoints(written.objects) : new Map<Service, string>();
  if (dead.size === 0 || !facts?.use("wrongPort")) return given;
  for (const [service, port] of dead) {
    const text = `nothing adds a port named "${port}" to the pods of ${nameText(subjectOf(service))}`;
    assumeFact(context, text, "assumptions[].accepts: wrongPort");
  }
  const objects = written.objects.map((one) => {
    const unreachablePort = one.kind === "Service" ? dead.get(one) : undefined;
    return unreachablePort === undefined ? one : { ...one, unreachablePort };
  });
  return { spec, written: { ...written, objects } };
}

/** Returns the name of the target port of each Service that certainly has no endpoints. */
export function servicesWithoutEndpoints(objects: readonly KubernetesObject[]): Map<Service, string> {
  const named = objects
    .filter((one) => one.kind === "Service")
    .filter(({ ports }) => ports.some(({ targetPort }) => typeof targetPort === "string"));
  if (named.length === 0) return new Map();
  const pods = new PodIndex(objects);
  const suspects = named.filter((one) => missedPorts(one, "outside", pods) !== undefined);
  const clients = suspects.length === 0 ? undefined : serviceClients(objects);
  return new Map(
    suspects.flatMap((service) => {
      const found = missedPorts(service, clients?.get(nameOf(service)), pods);
      return found?.severity === "critical" ? [[service, String(found.main.targetPort)]] : [];
    }),
  );
}

/** Only the Services that get requests count. `place` is the location of `spec`. */
export function warnOfUnreachablePorts(
  { calls = [] }: WorkloadInput,
  users: readonly ServiceUsers[],
  traffic: readonly TrafficModel[],
  { objects }: ScenarioObjects,
  place: Place,
  problems: Problems,
): void {
  // A later entry replaces an earlier one, so the most specific field gets the warning.
  const requested = new Map<string, YamlPath>([
    ...traffic.map(({ namespace, service }) => [`${namespace}/${service}`, ["defaultTraffic"]] as const),
    ...calls.map(({ to }, index) => [withNamespace(to), ["calls", index]] as const),
    ...users.map(({ service, index }) => [service, ["traffic", index]] as const),
  ]);
  if (requested.size === 0) return;
  const pods = new PodIndex(objects);
  for (const service of objects.filter((object) => object.kind === "Service")) {
    const name = `${service.metadata.namespace}/${service.metadata.name}`;
    const path = requested.get(name);
    if (path === undefined || service.unreachablePort !== undefined || pods.behind(service).length === 0)
      continue;
    const found = missedPorts(service, "inCluster", pods);
    if (found === undefined || found.severity === "info") continue;
    const message = `Service ${name} forwards to port ${JSON.stringify(found.main.targetPort)}, which none of its containers declares; in a real cluster that port gets no endpoints, but the simulation ignores ports and counts its requests as answered`;
    const warning = servicesWithoutEndpoints(objects).has(service) ? "noReachablePort" : "wrongPort";
    addProblem(
      place,
      ["workload", ...path],
      { message, warning, doubt: { subjects: [subjectOf(service)] } },
      problems,
    );
  }
}
