/**
 * Reads the rules of an Ingress (networking.k8s.io/v1) or HTTPRoute (gateway.networking.k8s.io/v1), which
 * route requests to Services.
 */
import type { RouteBackend, RouteObject, RouteRule, RouteValue } from "../../api/objects.js";
import { patternOf } from "../../api/patterns.js";
import type { Field } from "../field.js";
import { readMetadata } from "./metadata.js";

const INGRESS_MATCH = { Exact: "exact", Prefix: "prefix", ImplementationSpecific: "text" } as const;

/**
 * With either annotation, ingress-nginx treats paths as regular expressions (enforceRegexModifier in its
 * template.go).
 */
const REGEX = "nginx.ingress.kubernetes.io/use-regex";
const REWRITE = "nginx.ingress.kubernetes.io/rewrite-target";

export function readIngress(object: Field): RouteObject {
  const spec = object.at("spec");
  spec.requireMapping("a spec");
  const metadata = readMetadata(object, "namespaced");
  const rewritten = metadata.annotations[REWRITE] ?? "";
  const isPattern = (path: string): boolean =>
    metadata.annotations[REGEX] === "true" || (rewritten !== "" && rewritten !== path);
  const backendOf = (backend: Field): RouteBackend[] => {
    const name = backend.in("service", "name").optionalString();
    const port = backend.in("service", "port");
    const number = port.at("number").optionalInteger({ min: 1, max: 65_535 });
    return name === undefined
      ? []
      : [
          {
            service: `${metadata.namespace}/${name}`,
            port: number ?? port.at("name").optionalString(),
            weight: 1,
          },
        ];
  };
  const hosts = spec.at("rules").list();
  const rules = hosts.flatMap((rule) =>
    rule
      .in("http", "paths")
      .list()
      .map((path): RouteRule => {
        const type = path
          .at("pathType")
          .oneOf(["Exact", "Prefix", "ImplementationSpecific"], "ImplementationSpecific");
        const written = path.at("path").stringOr("/");
        if (isPattern(written)) checkPattern(path.at("path"), written);
        return {
          host: rule.at("host").stringOr(""),
          match: isPattern(written) ? "pattern" : INGRESS_MATCH[type],
          path: written,
          backends: backendOf(path.at("backend")),
        };
      }),
  );
  // Add catch-all rules for the default backend. ingress-nginx sends it the requests to this Ingress's hosts
  // that match no path. If the Ingress has no rules, the default backend gets all otherwise unmatched
  // requests.
  const fallback = backendOf(spec.at("defaultBackend"));
  const fallbackHosts = hosts.length === 0 ? [""] : hosts.map((rule) => rule.at("host").stringOr(""));
  const defaultHosts = fallback.length === 0 ? [] : [...new Set(fallbackHosts)];
  return {
    kind: "Ingress",
    metadata,
    rules: [
      ...rules,
      ...defaultHosts.map((host): RouteRule => ({ host, match: "prefix", path: "/", backends: fallback })),
    ],
  };
}

export function readHttpRoute(object: Field): RouteObject {
  const spec = object.at("spec");
  spec.requireMapping("a spec");
  const metadata = readMetadata(object, "namespaced");
  const written = spec.at("hostnames").strings();
  const hosts = written.length === 0 ? [""] : written;
  const rules = spec
    .at("rules")
    .list()
    .flatMap((rule): RouteRule[] => {
      const backends = rule.at("backendRefs").list().flatMap(backendsOf(metadata.namespace));
      const matches = rule.at("matches").list();
      const paths = matches.length === 0 ? [{ match: "prefix", path: "/" } as const] : matches.map(matchOf);
      return hosts.flatMap((host) => paths.map((path) => ({ host, ...path, backends })));
    });
  return { kind: "HTTPRoute", metadata, rules };
}

const backendsOf =
  (namespace: string) =>
  (backend: Field): RouteBackend[] => {
    if (backend.at("kind").stringOr("Service") !== "Service") return [];
    const service = `${backend.at("namespace").stringOr(namespace)}/${backend.at("name").string()}`;
    const port = backend.at("port").optionalInteger({ min: 1, max: 65_535 });
    return [{ service, port, weight: backend.at("weight").integerOr(1, { min: 0, max: 1_000_000 }) }];
  };

/**
 * Reads one entry of an HTTPRoute rule's `matches`. A request must satisfy all of its conditions (path,
 * method, headers and query parameters).
 */
function matchOf(match: Field): Omit<RouteRule, "host" | "backends"> {
  const type = match.in("path", "type").oneOf(["Exact", "PathPrefix", "RegularExpression"], "PathPrefix");
  const path = match.in("path", "value").stringOr("/");
  if (type === "RegularExpression") checkPattern(match.in("path", "value"), path);
  const method = match.at("method").optionalString();
  const headers = match.at("headers").list().map(readValueMatch);
  const query = match.at("queryParams").list().map(readValueMatch);
  return {
    match: HTTP_MATCH[type],
    path,
    ...(method === undefined ? {} : { method }),
    ...(headers.length === 0
      ? {}
      : { headers: headers.map((header) => ({ ...header, name: header.name.toLowerCase() })) }),
    ...(query.length === 0 ? {} : { query }),
  };
}

const HTTP_MATCH = { Exact: "exact", PathPrefix: "prefix", RegularExpression: "pattern" } as const;

function readValueMatch(field: Field): RouteValue {
  const isPattern = field.at("type").oneOf(["Exact", "RegularExpression"], "Exact") === "RegularExpression";
  const value = field.at("value").string();
  if (isPattern) checkPattern(field.at("value"), value);
  return { name: field.at("name").string(), value, isPattern };
}

function checkPattern(field: Field, pattern: string): void {
  if (patternOf(pattern) === undefined)
    field.problem(
      "this is not a valid JavaScript regular expression, so it matches no request in the simulation",
      {
        severity: "warning",
      },
    );
}
