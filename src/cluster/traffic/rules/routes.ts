/**
 * Which rule of the proxies a request meets, and who gets it. ingress-nginx and Gateway API implementations agree: the most specific host
 * first, and never another host's rules; then an exact path, then the longest that it begins with. Of an HTTPRoute's equal paths
 * those count first that ask for a method, for more headers, for more of the query (HTTPRouteRule.matches in the Gateway API).
 */
import type { RouteBackend, RouteObject, RouteRule, RouteValue, Service } from "../../../kube/api/objects.js";
import { patternOf } from "../../../kube/api/patterns.js";

export interface MetRule {
  readonly route: RouteObject;
  readonly rule: RouteRule;
}

/** What users ask for. */
export interface AskedFor {
  readonly host: string;
  readonly path: string;
  /** Default: GET. */
  readonly method?: string | undefined;
  readonly headers?: Readonly<Record<string, string>> | undefined;
  readonly query?: Readonly<Record<string, string>> | undefined;
}

/** undefined: the proxies answer 404. Of equal rules the object's counts that is first by namespace and name. */
export function ruleFor(routes: readonly RouteObject[], asked: AskedFor): MetRule | undefined {
  return rulesOnPath(routes, asked).find(({ rule }) => hasRest(rule, asked));
}

/** Rules that would take the request if it had another method, header or query: the first is the proxies' first, too. */
export function almostMet(routes: readonly RouteObject[], asked: AskedFor): MetRule | undefined {
  return rulesOnPath(routes, asked).find(({ rule }) => !hasRest(rule, asked));
}

/** Rules of the host that fit the path, in the order in which they count. */
function rulesOnPath(routes: readonly RouteObject[], { host, path }: AskedFor): MetRule[] {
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
  // One Ingress with regular expressions makes such of all paths that Ingresses have on this host (buildLocation in template.go).
  const isNginx = ({ route }: MetRule): boolean => route.kind === "Ingress";
  const byPattern = ofHost.some((one) => isNginx(one) && one.rule.match === "pattern");
  const readAs = (one: MetRule): RouteRule["match"] =>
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
        KINDS[readAs(b)] - KINDS[readAs(a)] ||
        b.rule.path.length - a.rule.path.length ||
        Number(b.rule.method !== undefined) - Number(a.rule.method !== undefined) ||
        (b.rule.headers?.length ?? 0) - (a.rule.headers?.length ?? 0) ||
        (b.rule.query?.length ?? 0) - (a.rule.query?.length ?? 0),
    );
}

/** The Gateway API leaves open where regular expressions stand; Envoy Gateway has them between the others (its sort.go). */
const KINDS = { exact: 2, pattern: 1, prefix: 0, text: 0 } as const;

function hasHost(written: string, host: string): boolean {
  if (written === "" || written === host) return true;
  return written.startsWith("*.") && host.endsWith(written.slice(1));
}

function specificity(host: string): number {
  return host.startsWith("*") ? host.length : 1000 * host.length;
}

function hasPath({ match, path }: RouteRule, asked: string): boolean {
  if (match === "exact") return asked === path;
  if (match === "text") return asked.startsWith(path);
  const prefix = path.endsWith("/") ? path.slice(0, -1) : path;
  return asked === prefix || asked.startsWith(`${prefix}/`);
}

function hasRest(rule: RouteRule, { method = "GET", headers = {}, query = {} }: AskedFor): boolean {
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

/** What a rule asks for besides host and path, in words. */
export function restOf({ method, headers = [], query = [] }: RouteRule): string {
  const words = (what: string, values: readonly RouteValue[]): string[] =>
    values.map(({ name, value, isPattern }) => `${what} ${name}: ${isPattern ? `/${value}/` : value}`);
  const all = [
    ...(method === undefined ? [] : [`method ${method}`]),
    ...words("header", headers),
    ...words("query", query),
  ];
  return all.join(", ");
}

/** A part of the requests, and what stands in its way. */
export interface RoutedShare {
  readonly backend: RouteBackend;
  readonly share: number;
  /** undefined: it is passed on. */
  readonly refusal?: { readonly status: 500 | 503; readonly missing: "Service" | "port" };
}

/**
 * Who gets the requests of a rule. What is meant for a Service or a port that is not there gets 503 from ingress-nginx, which finds no endpoints
 * (serviceEndpoints in its controller.go), and 500 from a Gateway (HTTPRouteRule.backendRefs).
 */
export function sharesOfRule(
  { route, rule }: MetRule,
  serviceNamed: (name: string) => Service | undefined,
): RoutedShare[] {
  const total = rule.backends.reduce((sum, { weight }) => sum + weight, 0);
  return rule.backends
    .filter(({ weight }) => weight > 0)
    .map((backend) => {
      const share = backend.weight / total;
      const service = serviceNamed(backend.service);
      if (service !== undefined && hasPort(route, service, backend.port)) return { backend, share };
      const missing = service === undefined ? "Service" : "port";
      return { backend, share, refusal: { status: route.kind === "Ingress" ? 503 : 500, missing } };
    });
}

/** An Ingress may name a port as the Service or as the pods know it. */
function hasPort({ kind }: RouteObject, { ports }: Service, port: RouteBackend["port"]): boolean {
  if (port === undefined) return true;
  return ports.some(
    (one) => one.port === port || (kind === "Ingress" && (one.name === port || one.targetPort === port)),
  );
}
