/**
 * The canary Ingresses of ingress-nginx. A canary is never a rule of its own. It takes requests from the plain
 * Ingress with the same host and path (mergeAlternativeBackends in controller.go, and balancer.lua).
 *
 * A canary keeps its share of the requests if it loses its pods during the run, whereas ingress-nginx would skip it.
 */
import type { Canary } from "../../../kube/api/gateways.ts";
import { patternOf } from "../../../kube/api/patterns.ts";
import type { RouteObject } from "../../../kube/api/routes.ts";
import { type HttpRequest, headerOf, inOrderOfAge, type MatchedRule } from "./routes.ts";

/** Returns the canary of a rule, with the fraction of these requests that it takes. Only the first one counts. */
export function canaryOf(
  routes: readonly RouteObject[],
  plain: MatchedRule,
  request: HttpRequest,
): (MatchedRule & { readonly fraction: number }) | undefined {
  if (plain.route.kind !== "Ingress") return undefined;
  for (const route of inOrderOfAge(routes)) {
    const { canary, className = plain.route.className } = route;
    if (canary === undefined || className !== (plain.route.className ?? className)) continue;
    const rule = route.rules.find(
      ({ host, path, match }) =>
        host === plain.rule.host && path === plain.rule.path && match === plain.rule.match,
    );
    if (rule !== undefined) return { route, rule, fraction: fractionOf(canary, request) };
  }
  return undefined;
}

/** The header decides first, then the cookie, then the weight. */
function fractionOf(
  { header, headerValue, headerPattern, cookie, fraction }: Canary,
  request: HttpRequest,
): number {
  const sent = header === "" ? undefined : headerOf(request, header);
  if (sent !== undefined) {
    if (headerValue !== "") {
      if (sent === headerValue) return 1;
    } else if (headerPattern !== "") {
      if (patternOf(headerPattern)?.test(sent) === true) return 1;
    } else if (sent === "always" || sent === "never") return sent === "always" ? 1 : 0;
  }
  const cookies = (headerOf(request, "cookie") ?? "").split(";").map((one) => one.trim());
  if (cookie !== "" && cookies.includes(`${cookie}=always`)) return 1;
  return cookie !== "" && cookies.includes(`${cookie}=never`) ? 0 : fraction;
}
