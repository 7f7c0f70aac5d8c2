/** Reads where a route of any product leads, whether or not its kind is simulated. */

import { isMapping, listAt, textAt, valueAt } from "../../base/units/plain-data.ts";

/** The kinds of the Gateway API, OpenShift, Traefik, Istio, Contour and Emissary that send requests to Services. */
export const ROUTE_KIND = /Route(?:TCP|UDP)?$|^(?:VirtualService|HTTPProxy|Mapping)$/;
/** The fields in which they name a Service, and the forms of its address in the cluster. */
const BACKEND_KEYS = ["name", "host", "service"];
const BACKEND = /^(?:\w+:\/\/)?([\w-]+)(?:\.([\w-]+)(?:\.svc(?:\..*)?)?)?(?::\d+)?$/;

export interface ServiceReference {
  readonly namespace: unknown;
  readonly name: unknown;
}

/** A route to a Service. `host` is empty if it matches any. */
export interface Address {
  readonly service: string;
  readonly host: string;
  readonly path: string;
}

export function backendsIn(data: unknown, routeNamespace: unknown): ServiceReference[] {
  if (!Array.isArray(data) && !isMapping(data)) return [];
  return Object.entries(data).flatMap(([key, value]) => {
    const [, name, namespace] =
      (BACKEND_KEYS.includes(key) && typeof value === "string" && BACKEND.exec(value)) || [];
    if (name === undefined) return backendsIn(value, routeNamespace);
    return [{ name, namespace: namespace ?? valueAt(data, ["namespace"]) ?? routeNamespace }];
  });
}

/** Returns nothing for an Ingress or an HTTPRoute, whose rules are read as objects. */
export function addressesOfProduct(manifest: unknown): Address[] {
  const spec = valueAt(manifest, ["spec"]);
  const namespace = textAt(manifest, "metadata", "namespace") || "default";
  return rulesOf(textAt(manifest, "kind"), spec).flatMap(({ hosts, path, target }) =>
    backendsIn(target, namespace).flatMap((backend) =>
      hosts.map((host) => ({ service: `service/${backend.namespace}/${backend.name}`, host, path })),
    ),
  );
}

interface Rule {
  readonly hosts: readonly string[];
  readonly path: string;
  /** The part of the manifest that names the Services. */
  readonly target: unknown;
}

function rulesOf(kind: string, spec: unknown): Rule[] {
  switch (kind) {
    case "Route":
      return [{ hosts: [textAt(spec, "host")], path: textAt(spec, "path"), target: valueAt(spec, ["to"]) }];
    case "IngressRoute":
    case "IngressRouteTCP":
      return listAt(spec, "routes").map(ruleWithMatcher);
    case "HTTPProxy":
      return listAt(spec, "routes").map((route) => ({
        hosts: [textAt(spec, "virtualhost", "fqdn")],
        path: textAt(listAt(route, "conditions")[0], "prefix"),
        target: listAt(route, "services"),
      }));
    case "VirtualService":
      return listAt(spec, "http").map((route) => ({
        hosts: listAt(spec, "hosts").map(String),
        path: textAt(listAt(route, "match")[0], "uri", "prefix"),
        target: listAt(route, "route"),
      }));
    default:
      return [];
  }
}

/** Its matcher is an expression such as ``Host(`shop.example`) && PathPrefix(`/api`)``. */
function ruleWithMatcher(route: unknown): Rule {
  const argumentsOf = (matcher: RegExp): string[] =>
    Array.from(textAt(route, "match").matchAll(matcher), ([, value = ""]) => value);
  const hosts = argumentsOf(/\bHost(?:SNI)?\(`([^`]*)`/g);
  const [path = ""] = argumentsOf(/\bPath(?:Prefix)?\(`([^`]*)`/g);
  return { hosts: hosts.length === 0 ? [""] : hosts, path, target: listAt(route, "services") };
}
