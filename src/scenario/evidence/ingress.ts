/** Puts the ingress controllers that the manifests show on the path of the users, or makes them a doubt. */

import { withNamespace } from "../../base/metrics/subject.ts";
import { nameText } from "../../base/words.ts";
import type { WorkloadObject } from "../../kube/api/workloads.ts";
import { asksForCloud, type Exposure, exposures, routesOf } from "../../kube/rules/exposure.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import type { ObjectContext, WrittenObjects } from "../compile/objects.ts";
import type { ScenarioSpec } from "../schema/scenario.ts";
import type { CompiledInput } from "./compiled-input.ts";
import { assumeFact, type Completed } from "./facts.ts";
import { type HostReference, podsHost, referencesTo } from "./hosts.ts";
import {
  ingressControllers,
  ingressEntryPoint,
  routingProxies,
  selects,
  serversOf,
} from "./ingress-controllers.ts";
import { nameOf } from "./service-graph.ts";

/** Adds an entry point for each controller that is the only way to a Service with users. */
export function withIngressControllers(given: Completed, context: ObjectContext): Completed {
  const { spec, written } = given;
  const { entryPoints = [] } = spec.network ?? {};
  if (entryPoints.some(({ kind }) => kind === "ingress") || routesOf(written.objects).length === 0)
    return given;
  const all = [...exposures(written.objects).values()];
  const [proxies, possible] = [routingProxies(written.objects), ingressControllers(written.objects, all)];
  const served = all.flatMap((exposure) => {
    const controller = hasUsers(exposure, spec) ? onlyWayTo(exposure, proxies, written, spec) : undefined;
    return controller && possible.includes(controller)
      ? { service: nameOf(exposure.service), controller }
      : [];
  });
  if (served.length === 0 || !context.facts?.use("lostAddOn")) return given;
  const names = new Set(entryPoints.map(({ name }) => name));
  const added = Array.from(Map.groupBy(served, ({ controller }) => controller).keys(), (controller) => {
    const of = subjectOf(controller);
    assumeFact(context, `users pass the ingress controller ${nameText(of)}`, "network.entryPoints", [of]);
    let name = "ingress";
    for (let count = 2; names.has(name); count++) name = `ingress-${count}`;
    names.add(name);
    return ingressEntryPoint(controller, name);
  });
  const controllerOf = new Map(served.map(({ service, controller }) => [service, subjectOf(controller)]));
  return {
    spec: { ...spec, network: { ...spec.network, entryPoints: [...entryPoints, ...added] } },
    written: { ...written, controllerOf },
  };
}

/** Requests for a host, and the default traffic, can go to any Service with a route. */
function hasUsers(
  { service: own }: Exposure,
  { workload: { traffic = [], defaultTraffic } = {} }: ScenarioSpec,
): boolean {
  const listed = traffic.filter(
    ({ service }) => service === undefined || withNamespace(service) === nameOf(own),
  );
  return listed.length > 0 ? listed.some(({ inCluster }) => !inCluster) : defaultTraffic !== undefined;
}

function onlyWayTo(
  exposure: Exposure,
  proxies: readonly WorkloadObject[],
  { configuration }: WrittenObjects,
  { provider }: ScenarioSpec,
): WorkloadObject | undefined {
  if (asksForCloud(exposure) || exposure.service.type === "LoadBalancer") return undefined;
  const servers = exposure.proxyRoutes.map((route) => serversOf(route, proxies, configuration, provider));
  const [first] = servers[0]?.proxies ?? [];
  return servers.every(({ proxies, isCertain }) => isCertain && proxies[0] === first) ? first : undefined;
}

/** Finds the Services whose requests pass none of the proxies that may serve their routes. */
export function unlistedControllers({
  spec,
  model,
  objects,
  graph,
  configuration,
}: CompiledInput): HostReference[] {
  const all = [...exposures(objects).values()];
  const routed = all.filter(({ proxyRoutes }) => proxyRoutes.length > 0);
  const proxies = routed.length === 0 ? [] : routingProxies(objects);
  const listed = (model.network.entryPoints ?? []).filter((one) => one.kind === "ingress");
  const hasCloud = model.network.entryPoints?.some(({ kind }) => kind === "cloudLoadBalancer") === true;
  return routed.flatMap((exposure) => {
    const name = nameOf(exposure.service);
    const passed = listed.flatMap(({ namespace, service, bypassedBy }) =>
      bypassedBy?.includes(name)
        ? []
        : all.filter((one) => nameOf(one.service) === `${namespace}/${service}`),
    );
    const servers = new Set(
      exposure.proxyRoutes
        .flatMap((route) => serversOf(route, proxies, configuration, spec.provider).proxies)
        .filter((proxy) => !selects(exposure, proxy)),
    );
    const isSimulated = [...servers].some((proxy) => passed.some((one) => selects(one, proxy)));
    // The scenario says that the users come through the provider's load balancer, which has a route of its own.
    if (isSimulated || (hasCloud && asksForCloud(exposure))) return [];
    return [...servers].flatMap((proxy) =>
      referencesTo(podsHost([subjectOf(proxy)]), {
        referrer: `${subjectOf(exposure.service)} route`,
        users: (graph.backends.get(exposure.service) ?? []).map(subjectOf),
        claim: `users reach ${nameText(subjectOf(exposure.service))}`,
        role: "an ingress controller that may serve its route",
      }),
    );
  });
}
