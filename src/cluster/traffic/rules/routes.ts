/**
 * Matches a request against Ingress and HTTPRoute rules, and finds its backends. ingress-nginx and Gateway
 * API implementations agree on the precedence. Only the rules of the most specific host apply, and among them
 * an exact path wins, then the longest prefix. For equal HTTPRoute paths, a method match wins, then more
 * header matches, then more query matches (HTTPRouteRule.matches in the Gateway API).
 */
import type { RouteBackend, RouteObject, RouteRule, RouteValue, Service } from "../../../kube/api/objects.js";
import { patternOf } from "../../../kube/api/patterns.js";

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
 * Returns the matching rule, or undefined if the proxy would respond with 404. On a tie, the object that
 * sorts first by namespace and name wins.
 */
export function ruleFor(routes: readonly RouteObject[], request: HttpRequest): MatchedRule | undefined {
  return rulesOnPath(routes, request).find(({ rule }) => matchesConditions(rule, request));
}

/**
 * Returns the highest-precedence rule that matches the request's host and path, but fails on its method,
 * headers or query.
 */
export function nearMissFor(routes: readonly RouteObject[], request: HttpRequest): MatchedRule | undefined {
  return rulesOnPath(routes, request).find(({ rule }) => !matchesConditions(rule, request));
}

/** Returns the rules that match the host and path, in order of precedence. */
function rulesOnPath(routes: readonly RouteObject[], { host, path }: HttpRequest): MatchedRule[] {
  const nameOf = ({ metadata }: RouteObject): string => `${metadata.namespace}/${metadata.name}`;
  const all = [...routes]
    .sort((a, b) => (nameOf(a) < nameOf(b) ? -1 : nameOf(a) > nameOf(b) ? 1 : 0))
    .flatMap((route) => route.rules.map((rule) => ({ route, rule })));
  const hosts = all.map(({ rule }) => rule.host).filter((one) => hasHost(one, host));
  const nearest = hosts.reduce<string | undefined>(
    (best, one) => (best === undefined || specificity(one) > specificity(best) ? one : best),
    undefined,
  );
  const ofHost = all.filter(({ rule }) => rule.host === nearest);
  // If one Ingress on this host uses regular expressions, ingress-nginx treats all Ingress paths on the host
  // as regular expressions (buildLocation in template.go).
  const isNginx = ({ route }: MatchedRule): boolean => route.kind === "Ingress";
  const byPattern = ofHost.some((one) => isNginx(one) && one.rule.match === "pattern");
  const readAs = (one: MatchedRule): RouteRule["match"] =>
    byPattern && isNginx(one) ? "pattern" : one.rule.match;
  return ofHost
    .filter((one) => {
      if (readAs(one) !== "pattern") return hasPath(one.rule, path);
      const pattern = isNginx(one)
        ? patternOf(`^${one.rule.path}`, "i")
        : patternOf(`^(?:${one.rule.path})$`);
      return pattern?.test(path) === true;
    })
    .sort(
      (a, b) =>
        MATCH_PRECEDENCE[readAs(b)] - MATCH_PRECEDENCE[readAs(a)] ||
        b.rule.path.length - a.rule.path.length ||
        Number(b.rule.method !== undefined) - Number(a.rule.method !== undefined) ||
        (b.rule.headers?.length ?? 0) - (a.rule.headers?.length ?? 0) ||
        (b.rule.query?.length ?? 0) - (a.rule.query?.length ?? 0),
    );
}

/**
 * The Gateway API does not define the precedence of regular expressions. Envoy Gateway ranks them between
 * exact and prefix matches (its sort.go).
 */
const MATCH_PRECEDENCE = { exact: 2, pattern: 1, prefix: 0, text: 0 } as const;

function hasHost(written: string, host: string): boolean {
  if (written === "" || written === host) return true;
  return written.startsWith("*.") && host.endsWith(written.slice(1));
}

function specificity(host: string): number {
  return host.startsWith("*") ? host.length : 1000 * host.length;
}

function hasPath({ match, path }: RouteRule, request: string): boolean {
  if (match === "exact") return request === path;
  if (match === "text") return request.startsWith(path);
  const prefix = path.endsWith("/") ? path.slice(0, -1) : path;
  return request === prefix || request.startsWith(`${prefix}/`);
}

function matchesConditions(
  rule: RouteRule,
  { method = "GET", headers = {}, query = {} }: HttpRequest,
): boolean {
  const sent = new Map(Object.entries(headers).map(([name, value]) => [name.toLowerCase(), value]));
  return (
    (rule.method ?? method) === method &&
    (rule.headers ?? []).every((one) => hasValue(one, sent.get(one.name))) &&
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
  readonly refusal?: { readonly status: 500 | 503; readonly missing: "Service" | "port" };
}

/**
 * Splits a rule's requests among its backends. If a backend's Service or port does not exist, ingress-nginx
 * finds no endpoints and returns 503 (serviceEndpoints in its controller.go), and a Gateway returns 500
 * (HTTPRouteRule.backendRefs).
 */
export function backendFractions(
  { route, rule }: MatchedRule,
  serviceNamed: (name: string) => Service | undefined,
): RoutedFraction[] {
  const total = rule.backends.reduce((sum, { weight }) => sum + weight, 0);
  return rule.backends
    .filter(({ weight }) => weight > 0)
    .map((backend) => {
      const fraction = backend.weight / total;
      const service = serviceNamed(backend.service);
      if (service !== undefined && hasPort(route, service, backend.port)) return { backend, fraction };
      const missing = service === undefined ? "Service" : "port";
      return { backend, fraction, refusal: { status: route.kind === "Ingress" ? 503 : 500, missing } };
    });
}

/**
 * Returns whether the Service has the port that a backend refers to. An Ingress may refer to a port by its
 * number, its name or its target port. An HTTPRoute must use the number.
 */
function hasPort({ kind }: RouteObject, { ports }: Service, port: RouteBackend["port"]): boolean {
  if (port === undefined) return true;
  return ports.some(
    (one) => one.port === port || (kind === "Ingress" && (one.name === port || one.targetPort === port)),
  );
}
