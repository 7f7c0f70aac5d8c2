/** Finds the Services whose requests a route or a mesh rule can change. */

import type { KubernetesObject } from "../api/objects.ts";
import type { RouteRule } from "../api/routes.ts";
import { subjectOf } from "./workload-kinds.ts";

/** Returns their subjects, or undefined if a wildcard leaves them open. A Service stands for itself. */
export function routedServices(object: KubernetesObject): string[] | undefined {
  if (object.kind === "Ingress" || object.kind === "HTTPRoute") return servicesOfRules(object.rules);
  if (object.kind !== "VirtualService" && object.kind !== "DestinationRule") return [subjectOf(object)];
  const hosts =
    object.kind === "DestinationRule"
      ? [object.host]
      : [
          ...object.meshHosts,
          ...object.rules.flatMap(({ destinations }) => destinations.map(({ host }) => host)),
        ];
  if (hosts.some((host) => host.includes("*"))) return undefined;
  return hosts.map((host) => {
    const [name, namespace = object.metadata.namespace] = host.split(".");
    return `service/${namespace}/${name}`;
  });
}

export function servicesOfRules(rules: readonly RouteRule[]): string[] {
  return rules.flatMap(({ backends }) => backends.map(({ service }) => `service/${service}`));
}
