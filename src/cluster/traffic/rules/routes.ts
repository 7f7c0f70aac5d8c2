/**
 * Matches a request against Ingress and HTTPRoute rules, and finds its backends. ingress-nginx and Gateway
 * API implementations agree on the precedence. The most specific host comes first, and for one host
 * an exact path wins, then the longest prefix. For equal HTTPRoute paths, a method match wins, then more
 * header matches, then more query matches (HTTPRouteRule.matches in the Gateway API).
 *
 * For Azure Application Gateway, the longest matching path wins. The real one tries its rules in order, and ignores
 * case.
 */
import type { KubernetesObject } from "../../../kube/api/objects.ts";
import { patternOf } from "../../../kube/api/patterns.ts";
import type { RouteBackend, RouteObject, RouteRule, RouteValue } from "../../../kube/api/routes.ts";
import type { Service, ServicePort } from "../../../kube/api/services.ts";
import { hostSpecificity, matchesHostname, routeTables } from "./listeners.ts";

export interface MatchedRule {
  readonly route: RouteObject;
  readonly rule: RouteRule;
}

/** The attributes of a request that routing depends on. */
export interface HttpRequest {
  readonly host: string;
  readonly path: string;
  /** Defaults to GET. */
  readonly method?: string | undefined;
  readonly headers?: Readonly<Record<string, string>> | undefined;
  readonly query?: Readonly<Record<string, string>> | undefined;
}

/**
 * Returns the matching rule, or undefined if the proxy would respond with 404. `objects` provides the Gateways. If
 * several listeners or Ingress classes have a rule, clients are assumed to use the one with the most specific host,
 * to follow redirects and to prefer HTTPS.
 */
export function ruleFor(
  routes: readonly RouteObject[],
  request: HttpRequest,
  objects: readonly KubernetesObject[] = [],
): MatchedRule | undefined {
  const [best] = routeTables(routes, request.host, objects)
    .flatMap(({ routes: competing, isHttps }) => {
      const match = rulesOnPath(competing, request).find(({ rule }) => matchesConditions(rule, request));
      return match === undefined ? [] : [{ match, rule: match.rule, isHttps }];
    })
    .sort(
      (a, b) =>
        Number(a.rule.redirects === true) - Number(b.rule.redirects === true) ||
        hostSpecificity(b.rule.host) - hostSpecificity(a.rule.host) ||
        Number(b.isHttps) - Number(a.isHttps) ||
        b.rule.path.length - a.rule.path.length,
    );
  return best?.match;
}

/**
 * Returns the highest-precedence rule that matches the request's host and path, but fails on its method,
 * headers or query.
 */
export function nearMissFor(routes: readonly RouteObject[], request: HttpRequest): MatchedRule | undefined {
  return rulesOnPath(routes, request).find(({ rule }) => !matchesConditions(rule, request));
}

/**
 * Sorts routes by their precedence for equal rules: the oldest first, and one without a creation time last. At equal
 * age the Gateway API takes the first name, and ingress-nginx the last (sortIngressSlice in its store.go).
 */
export function inOrderOfAge(routes: readonly RouteObject[]): RouteObject[] {
  const nameOf = ({ metadata }: RouteObject): string => `${metadata.namespace}/${metadata.name}`;
  const createdMs = ({ metadata }: RouteObject): number =>
    Date.parse(metadata.creationTimestamp ?? "") || Number.MAX_SAFE_INTEGER;
  const compare = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);
  return [...routes].sort(
    (a, b) =>
      createdMs(a) - createdMs(b) ||
      compare(a.kind, b.kind) ||
      compare(nameOf(a), nameOf(b)) * (a.kind === "Ingress" ? -1 : 1),
  );
}

/** Returns the rules that match the host and path, in order of precedence. */
function rulesOnPath(routes: readonly RouteObject[], { host, path }: HttpRequest): MatchedRule[] {
  const all = inOrderOfAge(routes.filter(({ canary }) => canary === undefined))
    .flatMap((route) => route.rules.map((rule) => ({ route, rule })))
    .filter((one) => hasHost(one, host));
  const nearest = all.reduce((most, { rule }) => Math.max(most, hostSpecificity(rule.host)), 0);
  // nginx picks one server block by the host. A Gateway also tries the rules of less specific hosts.
  const ofHost = all.filter(
    ({ route, rule }) => route.kind === "HTTPRoute" || hostSpecificity(rule.host) === nearest,
  );
  // If one Ingress on this host uses regular expressions, ingress-nginx treats all Ingress paths on the host
  // as regular expressions (buildLocation in template.go).
  const isOfIngress = ({ route }: MatchedRule): boolean => route.kind === "Ingress";
  const byPattern = ofHost.some((entry) => isOfIngress(entry) && entry.rule.match === "pattern");
  const readAs = (entry: MatchedRule): RouteRule["match"] =>
    byPattern && isOfIngress(entry) ? "pattern" : entry.rule.match;
  return ofHost
    .filter((entry) => {
      if (readAs(entry) !== "pattern") return hasPath(entry.rule, path);
      const pattern = isOfIngress(entry)
        ? patternOf(`^${entry.rule.path}`, "i")
        : patternOf(`^(?:${entry.rule.path})$`);
      return pattern?.test(path) === true;
    })
    .sort(
      (a, b) =>
        hostSpecificity(b.rule.host) - hostSpecificity(a.rule.host) ||
        Number(a.rule.isDefault === true) - Number(b.rule.isDefault === true) ||
        MATCH_PRECEDENCE[readAs(b)] - MATCH_PRECEDENCE[readAs(a)] ||
        (a.rule.match === "glob" ? 0 : b.rule.path.length - a.rule.path.length) ||
        Number(b.rule.method !== undefined) - Number(a.rule.method !== undefined) ||
        (b.rule.headers?.length ?? 0) - (a.rule.headers?.length ?? 0) ||
        (b.rule.query?.length ?? 0) - (a.rule.query?.length ?? 0),
    );
}

/**
 * The Gateway API does not define the precedence of regular expressions. Envoy Gateway ranks them between
 * exact and prefix matches (its sort.go). AWS tries paths with wildcards last, in the order in which they are written
 * (sortIngressPaths in its controller).
 */
const MATCH_PRECEDENCE = { exact: 2, pattern: 1, prefix: 0, text: 0, glob: -1 } as const;

function hasHost({ route, rule }: MatchedRule, host: string): boolean {
  // The wildcard of an Ingress stands for exactly one label (IngressRule.host).
  if (route.kind === "Ingress" && rule.host.startsWith("*."))
    return host.replace(/^[^.]+/, "*") === rule.host;
  return matchesHostname(rule.host, host);
}

function hasPath({ match, path }: RouteRule, request: string): boolean {
  if (match === "exact") return request === path;
  if (match === "text") return request.startsWith(path);
  if (match === "glob") return matchesGlob(path, request);
  const prefix = path.endsWith("/") ? path.slice(0, -1) : path;
  return request === prefix || request.startsWith(`${prefix}/`);
}

function matchesGlob(glob: string, text: string): boolean {
  // `matched[length]` says whether the part of the glob that has been read matches that many characters.
  let matched = Array.from({ length: text.length + 1 }, (_, length) => length === 0);
  for (const symbol of glob) {
    const [before, shortest] = [matched, matched.indexOf(true)];
    if (shortest < 0) return false;
    matched = before.map((_, length) =>
      symbol === "*"
        ? length >= shortest
        : before[length - 1] === true && (symbol === "?" || symbol === text[length - 1]),
    );
  }
  return matched[text.length] === true;
}

/** Returns the value of a request's header. Header names are case-insensitive. */
export function headerOf({ headers = {} }: HttpRequest, name: string): string | undefined {
  return Object.entries(headers).find(([sent]) => sent.toLowerCase() === name.toLowerCase())?.[1];
}

function matchesConditions(rule: RouteRule, request: HttpRequest): boolean {
  const { method = "GET", query = {} } = request;
  return (
    (rule.method ?? method) === method &&
    (rule.headers ?? []).every((one) => hasValue(one, headerOf(request, one.name))) &&
    (rule.query ?? []).every((one) => hasValue(one, new Map(Object.entries(query)).get(one.name)))
  );
}

function hasValue({ value, isPattern }: RouteValue, sent: string | undefined): boolean {
  if (sent === undefined) return false;
  return isPattern ? patternOf(`^(?:${value})$`)?.test(sent) === true : sent === value;
}

/** Describes a rule's method, header and query conditions. */
export function describeConditions({ method, headers = [], query = [] }: RouteRule): string {
  const describe = (what: string, values: readonly RouteValue[]): string[] =>
    values.map(({ name, value, isPattern }) => `${what} ${name}: ${isPattern ? `/${value}/` : value}`);
  const all = [
    ...(method === undefined ? [] : [`method ${method}`]),
    ...describe("header", headers),
    ...describe("query", query),
  ];
  return all.join(", ");
}

/** A backend of a rule, with its fraction of the requests. */
export interface RoutedFraction {
  readonly backend: RouteBackend;
  readonly fraction: number;
  /** The error that the proxy returns for this backend, or undefined if it forwards the requests. */
  readonly refusal?: {
    readonly status: 500 | 503;
    readonly missing: "Service" | "port" | "ReferenceGrant" | "kind";
  };
}

/**
 * Splits a rule's requests among its backends. If a backend's Service or port does not exist, ingress-nginx
 * finds no endpoints and returns 503 (serviceEndpoints in its controller.go). A Gateway returns 500 for an invalid
 * backend, which keeps its weight (HTTPRouteRule.backendRefs). `objects` provides the ReferenceGrants.
 */
export function backendFractions(
  { route, rule }: MatchedRule,
  serviceNamed: (name: string) => Service | undefined,
  objects: readonly KubernetesObject[] = [],
): RoutedFraction[] {
  const total = rule.backends.reduce((sum, { weight }) => sum + weight, 0);
  const missingOf = (
    backend: RouteBackend,
  ): NonNullable<RoutedFraction["refusal"]>["missing"] | undefined => {
    if (backend.other !== undefined) return "kind";
    const service = serviceNamed(backend.service);
    if (service === undefined) return "Service";
    if (!isGranted(route, service, objects)) return "ReferenceGrant";
    return portsFor(route, service, backend).length > 0 || backend.port === undefined ? undefined : "port";
  };
  return rule.backends
    .filter(({ weight }) => weight > 0)
    .map((backend) => {
      const [fraction, missing] = [backend.weight / total, missingOf(backend)];
      if (missing === undefined) return { backend, fraction };
      return { backend, fraction, refusal: { status: route.kind === "Ingress" ? 503 : 500, missing } };
    });
}

/**
 * Returns the ports of the Service that a backend refers to. An Ingress may refer to a port by its number, its name or
 * its target port. An HTTPRoute must use the number.
 */
export function portsFor(
  { kind }: RouteObject,
  { ports }: Service,
  { port }: RouteBackend,
): readonly ServicePort[] {
  if (port === undefined) return ports;
  return ports.filter(
    (one) => one.port === port || (kind === "Ingress" && (one.name === port || one.targetPort === port)),
  );
}

function isGranted(route: RouteObject, { metadata }: Service, objects: readonly KubernetesObject[]): boolean {
  return (
    metadata.namespace === route.metadata.namespace ||
    objects.some(
      (grant) =>
        grant.kind === "ReferenceGrant" &&
        grant.metadata.namespace === metadata.namespace &&
        grant.routeNamespaces.includes(route.metadata.namespace) &&
        grant.services.some((name) => name === "" || name === metadata.name),
    )
  );
}
