/** Warns about Services whose `targetPort` leads to no container. The simulation has no ports, so they seem healthy. */
import { withNamespace } from "../../base/metrics/subject.js";
import type { TrafficModel } from "../../cluster/model/network.js";
import type { Problems } from "../../kube/read/problems.js";
import type { YamlPath } from "../../kube/read/yaml-document.js";
import { PodIndex } from "../../kube/rules/pod-index.js";
import { missedPorts } from "../../kube/rules/unreachable-ports.js";
import type { WorkloadInput } from "../schema/workload.js";
import { addProblem, type Place } from "../shape.js";
import type { ServiceUsers } from "../traffic.js";
import type { ScenarioObjects } from "./objects.js";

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
    if (path === undefined || pods.behind(service).length === 0) continue;
    const found = missedPorts(service, "inCluster", pods);
    if (found === undefined || found.severity === "info") continue;
    const message = `Service ${name} forwards to port ${JSON.stringify(found.main.targetPort)}, which none of its containers declares; in a real cluster that port gets no endpoints, but the simulation ignores ports and counts its requests as answered`;
    addProblem(place, ["workload", ...path], { message, severity: "warning" }, problems);
  }
}
