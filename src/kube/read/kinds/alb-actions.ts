/**
 * Reads the actions of the AWS Load Balancer Controller. An Ingress backend whose port is named `use-annotation` is
 * not a Service. It names an annotation, whose JSON forwards to weighted Services, redirects or gives a fixed response.
 */
import type { RouteBackend, RouteRule } from "../../api/routes.ts";
import type { Field } from "../field.ts";

export const ACTION_PORT = "use-annotation";
const GROUP = "alb.ingress.kubernetes.io";

export type RouteAction = Pick<RouteRule, "backends" | "redirects">;

/**
 * Returns undefined for a redirect that only moves clients from HTTP to HTTPS. The controller leaves such a rule out
 * of the HTTPS listener (pkg/ingress/rule_optimizer.go), so the next rule that matches gets the requests.
 */
export function readAlbAction(annotations: Field, namespace: string, name: string): RouteAction | undefined {
  const annotation = annotations.at(`${GROUP}/actions.${name}`);
  const action = parseJson(annotation.stringOr(""));
  const notSimulated = (kind: string, weight: number): RouteBackend => ({
    service: `${namespace}/${name}`,
    port: undefined,
    weight,
    other: { group: GROUP, kind },
  });
  const type = member(action, "type");
  if (type === "redirect") {
    const config = member(action, "redirectConfig");
    const keeps = (part: string): boolean =>
      [undefined, `#{${part}}`, `/#{${part}}`].some((same) => member(config, part) === same);
    const isToHttps = member(config, "protocol") === "HTTPS" && ["host", "path", "query"].every(keeps);
    return isToHttps ? undefined : { backends: [], redirects: true };
  }
  const targets = member(member(action, "forwardConfig"), "targetGroups");
  if (type !== "forward" || !Array.isArray(targets)) return { backends: [notSimulated("action", 1)] };
  const backends = targets.map((target): RouteBackend => {
    const [service, port] = [member(target, "serviceName"), String(member(target, "servicePort"))];
    const written = member(target, "weight");
    const weight = typeof written === "number" && written >= 0 ? written : 1;
    if (typeof service !== "string") return notSimulated("a target group of action", weight);
    return { service: `${namespace}/${service}`, port: /^\d+$/.test(port) ? Number(port) : port, weight };
  });
  return { backends };
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** Go matches JSON keys in any case, and the controller's documentation has used both spellings. */
function member(value: unknown, key: string): unknown {
  if (typeof value !== "object" || value === null) return undefined;
  return Object.entries(value).find(([written]) => written.toLowerCase() === key.toLowerCase())?.[1];
}
