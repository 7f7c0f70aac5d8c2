/**
 * Finds the routes that compete for a request. Ingresses compete within their class, and HTTPRoutes within a listener
 * of a Gateway (ParentReference and Listener in the Gateway API).
 */
import type { Gateway, Listener, ParentReference } from "../../../kube/api/gateways.ts";
import type { KubernetesObject } from "../../../kube/api/objects.ts";
import type { RouteObject } from "../../../kube/api/routes.ts";
import { compileLabelSelector } from "../../../kube/api/selectors.ts";

/** The routes that one proxy configuration has for a host. */
export interface RouteTable {
  readonly routes: readonly RouteObject[];
  readonly isHttps: boolean;
}

/**
 * Returns one table for each Ingress class and listener that takes requests for the host. A route that names no class
 * or parent is in every table. `objects` provides the Gateways and Namespaces.
 */
export function routeTables(
  routes: readonly RouteObject[],
  host: string,
  objects: readonly KubernetesObject[],
): RouteTable[] {
  const gateways = new Map(
    objects.flatMap((one) =>
      one.kind === "Gateway" ? [[`${one.metadata.namespace}/${one.metadata.name}`, one]] : [],
    ),
  );
  const everywhere = routes.filter(
    ({ className, parents }) => className === undefined && parents === undefined,
  );
  const tables = new Map<string, { routes: RouteObject[]; isHttps: boolean }>();
  const add = (route: RouteObject, key: string, isHttps: boolean): void => {
    const table = tables.getOrInsertComputed(key, () => ({ routes: [...everywhere], isHttps }));
    table.routes.push(route);
  };
  for (const route of routes) {
    if (route.className !== undefined) add(route, route.className, false);
    for (const parent of route.parents ?? []) {
      const gateway = gateways.get(parent.gateway);
      if (gateway === undefined) {
        // The Gateway is often managed elsewhere, so the route is taken to be accepted.
        add(
          route,
          `${parent.gateway}/${parent.sectionName}/${parent.port}`,
          /https/.test(parent.sectionName ?? ""),
        );
        continue;
      }
      for (const listener of listenersFor(gateway, host)) {
        if (isNamedBy(parent, listener) && admits(gateway, listener, route, objects))
          add(route, `${parent.gateway}/${listener.name}`, listener.protocol === "HTTPS");
      }
    }
  }
  return tables.size === 0 ? [{ routes: everywhere, isHttps: false }] : [...tables.values()];
}

/** Whether a host name of the Gateway API matches. Its wildcard stands for any number of labels. */
export function matchesHostname(written: string, host: string): boolean {
  return written === "" || written === host || (written.startsWith("*.") && host.endsWith(written.slice(1)));
}

/** An exact name is more specific than any wildcard, and a longer wildcard more than a shorter one. */
export function hostSpecificity(written: string): number {
  return written.startsWith("*") ? written.length : 1000 * written.length;
}

/** On each port, only the listener with the most specific host name gets the request. */
function listenersFor({ listeners }: Gateway, host: string): Listener[] {
  const matching = listeners.filter(
    ({ protocol, hostname }) =>
      (protocol === "HTTP" || protocol === "HTTPS") && matchesHostname(hostname, host),
  );
  return matching.filter(
    (one) =>
      !matching.some(
        ({ port, hostname }) =>
          port === one.port && hostSpecificity(hostname) > hostSpecificity(one.hostname),
      ),
  );
}

function isNamedBy({ sectionName, port }: ParentReference, listener: Listener): boolean {
  return (sectionName ?? listener.name) === listener.name && (port ?? listener.port) === listener.port;
}

function admits(
  gateway: Gateway,
  { namespaces }: Listener,
  { metadata: { namespace } }: RouteObject,
  objects: readonly KubernetesObject[],
): boolean {
  if (namespaces === "All") return true;
  if (namespaces === "Same") return namespace === gateway.metadata.namespace;
  const object = objects.find(({ kind, metadata }) => kind === "Namespace" && metadata.name === namespace);
  // Without the Namespace object its labels are unknown.
  if (object === undefined) return true;
  return compileLabelSelector(namespaces)({
    ...object.metadata.labels,
    "kubernetes.io/metadata.name": namespace,
  });
}
