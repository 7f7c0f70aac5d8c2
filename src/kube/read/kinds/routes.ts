/**
 * Reads the rules of an Ingress (networking.k8s.io/v1) or HTTPRoute (gateway.networking.k8s.io/v1), which
 * route requests to Services.
 */

import { APPLICATION_GATEWAY, type ClassReference, cloudControllerOf } from "../../api/cloud-providers.ts";
import type { ParentReference } from "../../api/gateways.ts";
import type { ControllerClass } from "../../api/load-balancers.ts";
import { patternOf } from "../../api/patterns.ts";
import type { RouteBackend, RouteObject, RouteRule, RouteValue } from "../../api/routes.ts";
import { ANNOTATION_INGRESS_CLASS } from "../../api/well-known.ts";
import type { Field } from "../field.ts";
import type { IngressDialect } from "../ingress-dialect.ts";
import { ACTION_PORT, type RouteAction, readAlbAction } from "./alb-actions.ts";
import { readMetadata } from "./metadata.ts";

const INGRESS_MATCH = { Exact: "exact", Prefix: "prefix" } as const;

export function readIngress(
  object: Field,
  dialects: readonly IngressDialect[],
  ingressClass?: ControllerClass,
): RouteObject {
  const spec = object.at("spec");
  spec.requireMapping("a spec");
  const metadata = readMetadata(object, "namespaced");
  const isPattern = (path: string): boolean =>
    dialects.some((dialect) => dialect.isPattern(path, metadata.annotations));
  const className =
    spec.at("ingressClassName").optionalString() ??
    metadata.annotations[ANNOTATION_INGRESS_CLASS] ??
    ingressClass?.metadata.name;
  const controller = ingressClass?.controller;
  const actionOf = (backend: Field): RouteAction | undefined => {
    const name = backend.in("service", "name").optionalString();
    if (name === undefined) return { backends: [] };
    const written = backend.in("service", "port");
    const port =
      written.at("number").optionalInteger({ min: 1, max: 65_535 }) ?? written.at("name").optionalString();
    return port === ACTION_PORT
      ? readAlbAction(object.in("metadata", "annotations"), metadata.namespace, name)
      : { backends: [{ service: `${metadata.namespace}/${name}`, port, weight: 1 }] };
  };
  const hosts = spec.at("rules").list();
  const rules = hosts.flatMap((rule) =>
    rule
      .in("http", "paths")
      .list()
      .flatMap((path): RouteRule[] => {
        const type = path
          .at("pathType")
          .oneOf(["Exact", "Prefix", "ImplementationSpecific"], "ImplementationSpecific");
        const written = path.at("path").stringOr("/");
        if (isPattern(written)) checkPattern(path.at("path"), written);
        const match: PathMatch = isPattern(written)
          ? { match: "pattern", path: written }
          : pathMatchOf({ className, controller }, type, path.at("path"));
        const [host, action] = [rule.at("host").stringOr(""), actionOf(path.at("backend"))];
        return action === undefined ? [] : [{ host, ...match, ...action }];
      }),
  );
  // Add catch-all rules for the default backend. ingress-nginx sends it the requests to this Ingress's hosts
  // that match no path. If the Ingress has no rules, the default backend gets all otherwise unmatched
  // requests.
  const fallback = actionOf(spec.at("defaultBackend"))?.backends ?? [];
  const fallbackHosts = hosts.length === 0 ? [""] : hosts.map((rule) => rule.at("host").stringOr(""));
  const defaultHosts = fallback.length === 0 ? [] : [...new Set(fallbackHosts)];
  const [canary] = dialects.flatMap(
    (dialect) => dialect.canaryOf(metadata.annotations, object.in("metadata", "annotations")) ?? [],
  );
  return {
    kind: "Ingress",
    metadata,
    ...(className === undefined ? {} : { className }),
    ...(controller === undefined ? {} : { controller }),
    ...(canary && { canary }),
    rules: [
      ...rules,
      ...defaultHosts.map(
        (host): RouteRule => ({ host, match: "prefix", path: "/", backends: fallback, isDefault: true }),
      ),
    ],
  };
}

type PathMatch = Pick<RouteRule, "match" | "path">;
type PathType = keyof typeof INGRESS_MATCH | "ImplementationSpecific";

function pathMatchOf(ingressClass: ClassReference, type: PathType, path: Field): PathMatch {
  if (cloudControllerOf(ingressClass) === APPLICATION_GATEWAY)
    return applicationGatewayPath(type, path.stringOr(""));
  if (type === "ImplementationSpecific") return implementationSpecific(ingressClass, path.stringOr(""));
  return { match: INGRESS_MATCH[type], path: path.stringOr("/") };
}

/**
 * Azure's Application Gateway matches a path exactly, or as a string prefix if it ends in `*`. Its controller adds
 * that `*` to a Prefix path and removes it from an Exact one, and takes `/` to match everything
 * (preparePathFromPathType and isPathCatchAll in its source).
 */
function applicationGatewayPath(type: PathType, path: string): PathMatch {
  if (["", "/", "/*"].includes(path)) return { match: "text", path: "/" };
  const isPrefix = type === "Prefix" || (type === "ImplementationSpecific" && path.endsWith("*"));
  return { match: isPrefix ? "text" : "exact", path: path.replace(/\*$/, "") };
}

/**
 * ingress-nginx takes the path as a string prefix. AWS takes it as a pattern with wildcards. Google matches it exactly
 * unless it ends in `/*`. On GKE, an Ingress without a class is Google's.
 */
function implementationSpecific(ingressClass: ClassReference, path: string): PathMatch {
  const provider = cloudControllerOf(ingressClass)?.provider;
  if (path === "") return { match: "text", path: "/" };
  if (provider === "aws") return { match: "glob", path };
  if (path.endsWith("/*") && (provider !== undefined || ingressClass.className === undefined))
    return { match: "text", path: path.slice(0, -1) };
  return { match: provider === "google" ? "exact" : "text", path };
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
      const backends = rule
        .at("backendRefs")
        .list()
        .map((backend) => readBackend(backend, metadata.namespace));
      const matches = rule.at("matches").list();
      const paths = matches.length === 0 ? [{ match: "prefix", path: "/" } as const] : matches.map(matchOf);
      const redirects = rule
        .at("filters")
        .list()
        .some((filter) => filter.at("type").value === "RequestRedirect");
      const action = redirects ? { backends: [], redirects } : { backends };
      return hosts.flatMap((host) => paths.map((path) => ({ host, ...path, ...action })));
    });
  const parentRefs = spec.at("parentRefs").list();
  const isService = (parent: Field): boolean => parent.at("kind").stringOr("Gateway") === "Service";
  const parents = parentRefs
    .filter((parent) => !isService(parent))
    .map((parent) => readParent(parent, metadata.namespace));
  const meshParents = parentRefs
    .filter(isService)
    .map((parent) => readParent(parent, metadata.namespace).gateway);
  return {
    kind: "HTTPRoute",
    metadata,
    rules,
    ...(parentRefs.length === 0 ? {} : { parents }),
    ...(meshParents.length > 0 && { meshParents }),
  };
}

function readParent(parent: Field, namespace: string): ParentReference {
  return {
    gateway: `${parent.at("namespace").stringOr(namespace)}/${parent.at("name").string()}`,
    sectionName: parent.at("sectionName").optionalString(),
    port: parent.at("port").optionalInteger({ min: 1, max: 65_535 }),
  };
}

function readBackend(backend: Field, namespace: string): RouteBackend {
  const [group, kind] = [backend.at("group").stringOr(""), backend.at("kind").stringOr("Service")];
  return {
    service: `${backend.at("namespace").stringOr(namespace)}/${backend.at("name").string()}`,
    port: backend.at("port").optionalInteger({ min: 1, max: 65_535 }),
    weight: backend.at("weight").integerOr(1, { min: 0, max: 1_000_000 }),
    ...(kind === "Service" && (group === "" || group === "core") ? {} : { other: { group, kind } }),
  };
}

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
        warning: "unreadPattern",
      },
    );
}
