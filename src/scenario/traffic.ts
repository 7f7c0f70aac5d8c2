/** `workload.traffic`: users of a Service by its name, or of a host and a path that the proxies' rules lead to Services. */

import {
  backendFractions,
  describeConditions,
  nearMissFor,
  type RoutedFraction,
  ruleFor,
} from "../cluster/traffic/rules/routes.js";
import type { RouteObject, Service } from "../kube/api/objects.js";
import type { Problems } from "../kube/read/problems.js";
import type { ScenarioObjects } from "./compile/objects.js";
import type { ScenarioSpec } from "./schema/scenario.js";
import type { WorkloadWritten } from "./schema/workload.js";
import { addProblem, type Place, placeBelow } from "./shape.js";

/** Users of one Service, as one entry of the scenario has them. */
export interface ServiceUsers {
  /** namespace/name */
  readonly service: string;
  readonly written: NonNullable<WorkloadWritten["traffic"]>[number];
  /** In `spec.workload.traffic`. */
  readonly index: number;
  /** Of the requests that are written. */
  readonly share: number;
}

/** Whether they change over the run, or have a patience of their own. */
export function saysMore({ written }: ServiceUsers): boolean {
  return written.shape !== undefined || written.timeout !== undefined || written.retries !== undefined;
}

/** `missing`: Services without pods that stand for what the proxies refuse, so that it is counted. */
export interface CompiledUsers {
  readonly users: readonly ServiceUsers[];
  readonly missing: readonly Service[];
}

/** `place` is the scenario's document at `spec`. */
export function usersOfServices(
  spec: ScenarioSpec,
  { objects, complete }: ScenarioObjects,
  place: Place,
  problems: Problems,
): CompiledUsers {
  const routes = objects.flatMap((object) =>
    object.kind === "Ingress" || object.kind === "HTTPRoute" ? [object] : [],
  );
  const services = new Map(
    objects
      .filter((object) => object.kind === "Service")
      .map((one) => [`${one.metadata.namespace}/${one.metadata.name}`, one]),
  );
  const hasProxies = spec.network?.doors?.some(({ kind }) => kind === "ingress") === true;
  const missing = new Map<string, Service>();
  const users = (spec.workload?.traffic ?? []).flatMap((written, index): ServiceUsers[] => {
    const at = placeBelow(place, "workload", "traffic", index);
    const refuse = (key: string, message: string, value?: unknown): ServiceUsers[] => {
      if (complete) addProblem(at, [key], { message, value }, problems);
      return [];
    };
    if (written.service !== undefined) {
      for (const key of ["path", "method", "headers", "query"] as const) {
        const value = written[key];
        if (value !== undefined)
          addProblem(at, [key], { message: `expected a host besides the ${key}`, value }, problems);
      }
      const service = written.service.includes("/") ? written.service : `default/${written.service}`;
      const refusal =
        hasProxies && routes.length > 0 && services.has(service) ? refusalOf(service, routes, services) : "";
      return refusal === ""
        ? [{ service, written, index, share: 1 }]
        : refuse("service", refusal, written.service);
    }
    const { host = "", path = "/", method, headers, query } = written;
    const asked = { host, path, method, headers, query };
    if (!hasProxies)
      return refuse("host", "expected a front door of kind ingress: only proxies know hosts", host);
    const met = ruleFor(routes, asked);
    const shares = met === undefined ? [] : backendFractions(met, (name) => services.get(name));
    if (met === undefined || shares.length === 0) {
      const status = met === undefined ? 404 : 500;
      const wanted = `an Ingress or HTTPRoute that leads ${path} of this host to a Service`;
      const other = met === undefined ? nearMissFor(routes, asked) : undefined;
      const taken =
        other === undefined
          ? ""
          : `; ${other.route.kind} ${other.route.metadata.namespace}/${other.route.metadata.name} takes those with ${describeConditions(other.rule)}`;
      return refuse("host", `expected ${wanted}: the proxies answer ${status}${taken}`, host);
    }
    return shares.map(({ backend, fraction: share, refusal }) => {
      if (refusal === undefined) return { service: backend.service, written, index, share };
      const [namespace = "", name = ""] = backend.service.split("/");
      const known = refusal.missing === "port" ? `${name}:${backend.port}` : name;
      const service = `${namespace}/${known}`;
      missing.set(service, nobody(namespace, known, met.route));
      if (complete) addProblem(at, ["host"], warningOf(met.route, backend, share, refusal), problems);
      return { service, written, index, share };
    });
  });
  return { users, missing: [...missing.values()] };
}

/** Why the proxies pass nothing on to a Service that is there; "": they do. */
function refusalOf(
  service: string,
  routes: readonly RouteObject[],
  services: ReadonlyMap<string, Service>,
): string {
  const leading = routes.flatMap((route) =>
    route.rules.flatMap((rule) =>
      backendFractions({ route, rule }, (name) => services.get(name)).filter(
        ({ backend }) => backend.service === service,
      ),
    ),
  );
  if (leading.length === 0)
    return "expected an Ingress or HTTPRoute that leads to this Service: the proxies answer 404";
  if (leading.some(({ refusal }) => refusal === undefined)) return "";
  const [first] = leading;
  return `expected an Ingress or HTTPRoute with a port that this Service has, not ${first?.backend.port}: the proxies answer ${first?.refusal?.status}`;
}

function warningOf(
  { kind, metadata }: RouteObject,
  { service, port }: RoutedFraction["backend"],
  share: number,
  { status, missing }: NonNullable<RoutedFraction["refusal"]>,
): { readonly message: string; readonly severity: "warning" } {
  const who = `${kind} ${metadata.namespace}/${metadata.name}`;
  const what = missing === "Service" ? `Service ${service}` : `port ${port} of Service ${service}`;
  const part = share === 1 ? "these requests" : `${Math.round(1000 * share) / 10} % of these requests`;
  const message = `${who} leads ${part} to ${what}, which is not there: the proxies answer ${status}`;
  return { message, severity: "warning" };
}

function nobody(namespace: string, name: string, { metadata }: RouteObject): Service {
  return {
    kind: "Service",
    metadata: { ...metadata, namespace, name, uid: "", labels: {}, annotations: {}, ownerReferences: [] },
    type: "ClusterIP",
    headless: false,
    publishNotReadyAddresses: false,
    ports: [],
  };
}
