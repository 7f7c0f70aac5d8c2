/**
 * Decides which Services of a scenario users call, and what the others are for.
 *
 * `workload.defaultTraffic` sends requests to every Service, but a file copier that is down is not a shop that is down. The
 * entry Services are those that the manifests expose, or that the user has marked as critical. An ingress controller is only
 * the way to them, and a dashboard is for administrators. If nothing is exposed, others stand in (see `entryServicesIn`).
 *
 * For example, an Ingress leads to `web`, which calls `api`. `web` is the entry Service, and `api` is needed by it. `grafana`
 * is auxiliary. The input shows no user of `sync`, but an address can be built into an image, so `sync` is neither.
 */

import { parseSubject, withNamespace } from "../../base/metrics/subject.ts";
import type { InternalService, ServiceRoles } from "../../base/service-roles.ts";
import { sumOf } from "../../base/units/lists.ts";
import type { Model } from "../../cluster/model/model.ts";
import type { RouteRule } from "../../kube/api/routes.ts";
import { exposingRoutes } from "../../kube/rules/exposure.ts";
import { keepsRunning, ownersOf, PodIndex } from "../../kube/rules/pod-index.ts";
import { subjectOf, workloadSize } from "../../kube/rules/workload-kinds.ts";
import type { CompiledInput } from "../evidence/compiled-input.ts";
import { routingProxies } from "../evidence/ingress-controllers.ts";
import { isDataStore } from "../evidence/roles.ts";
import { byImportance, type RankedService } from "./entry-ranking.ts";
import { Evidence } from "./evidence.ts";
import type { ImportanceInput } from "./input.ts";
import { statedFinder } from "./stated.ts";

/** What is known about a Service with traffic. */
interface ServiceFacts extends RankedService {
  readonly workloads: readonly string[];
  /** It is undefined if neither the user nor the evidence says. */
  readonly level: "critical" | "background" | "auxiliary" | undefined;
  readonly isExposed: boolean;
  /** Whether an Ingress or another route leads to it. */
  readonly isRouted: boolean;
  /** Whether only those who can log in to the cluster can use it. */
  readonly needsClusterLogin: boolean;
  /** Whether `workload.traffic` names it, or a host that leads to it. */
  readonly isListed: boolean;
  readonly hasObjective: boolean;
  readonly passesEntryPoint: boolean;
  readonly isCalled: boolean;
  /** Whether the settings of a workload, with or without traffic, name this very Service. */
  readonly isAddressed: boolean;
  /** Whether its requests need the primary of a store. */
  readonly leadsToPrimary: boolean;
  /** Whether it selects an ingress controller or a gateway. */
  readonly isProxy: boolean;
  /** The Services that its requests need, directly or through others. */
  readonly needs: ReadonlySet<string>;
}

export function serviceRolesOf(input: CompiledInput): ServiceRoles {
  const { traffic, metrics } = input.model;
  if (traffic.length === 0 && !metrics.timeWithoutPods) return { entry: [], internal: [] };
  const importance = importanceInputOf(input);
  const evidence = new Evidence(importance);
  const all = servicesIn(input, importance, evidence);
  const entry = byImportance(entryServicesIn(all), input);
  const withUsers = all.filter(
    (service) => entry.includes(service) || service.isListed || service.hasObjective,
  );
  const servingUsers = new Set(withUsers.flatMap(({ workloads }) => workloads));
  const onRequestPath = proxiesOnRequestPath(input);
  const internal = all
    .filter((service) => !withUsers.includes(service))
    .map(({ of, workloads, level }): InternalService => {
      const isOnRequestPath = workloads.some((workload) => onRequestPath.has(workload));
      const callers = withUsers.filter(
        ({ needs, isExposed }) => needs.has(of) || (isOnRequestPath && isExposed),
      );
      return {
        of,
        workloads: workloads.filter((workload) => !servingUsers.has(workload)),
        neededBy: callers.flatMap((caller) => [caller.of, ...caller.workloads]),
        ...(level === "auxiliary" && { isAuxiliary: true }),
      };
    });
  const withTraffic = new Set(all.flatMap(({ workloads }) => workloads));
  const auxiliaryWorkers = input.graph.running
    .map(subjectOf)
    .filter((workload) => !withTraffic.has(workload) && isAuxiliaryWorker(workload, importance, evidence));
  return {
    entry: entry.map(({ of }) => of),
    internal,
    ...(auxiliaryWorkers.length > 0 && { auxiliaryWorkers }),
  };
}

/** For an input in which no Service has traffic, so that every workload is a worker. */
export function auxiliaryWorkersOf(input: CompiledInput): string[] {
  const importance = importanceInputOf(input);
  const evidence = new Evidence(importance);
  return input.graph.running
    .map(subjectOf)
    .filter((worker) => isAuxiliaryWorker(worker, importance, evidence));
}

/** A backup that is late harms no request. */
const BACKUP_NAME = /(?:^|-)backups?$/;

function isAuxiliaryWorker(worker: string, { fields }: ImportanceInput, evidence: Evidence): boolean {
  const stated = statedFinder([], fields)([worker]);
  if (stated !== undefined) return stated.level === "auxiliary";
  if (evidence.servicesOf(worker).some((service) => evidence.callersOf(service).length > 0)) return false;
  const { level } = evidence.ofWorker(worker);
  return level === "auxiliary" || (level === "background" && BACKUP_NAME.test(parseSubject(worker).name));
}

function entryServicesIn(all: readonly ServiceFacts[]): ServiceFacts[] {
  const relevant = all.filter(({ level }) => level !== "auxiliary");
  const applications = relevant.filter(({ isProxy }) => !isProxy);
  const stateless = applications.filter(({ isStore }) => !isStore);
  // The first of these that has a Service counts.
  const choices = [
    applications.filter(({ isExposed, needsClusterLogin }) => isExposed && !needsClusterLogin),
    applications.filter(({ isExposed }) => isExposed),
    // A reduced copy of the manifests lacks the routes that are not simulated, but `init` has seen them.
    stateless.filter(({ hasObjective, isListed }) => hasObjective && !isListed),
    stateless.filter(({ isListed, passesEntryPoint }) => isListed && passesEntryPoint),
    stateless.filter(({ isCalled, level }) => !isCalled && level !== "background"),
    stateless,
    // The input installs nothing but workers, stores and tools.
    relevant.filter((service) => isMainService(service, relevant)),
    all,
  ];
  const chosen = choices.find((services) => services.length > 0) ?? [];
  // Without routes, nothing shows where the requests that a proxy receives go, so it is measured itself.
  const hasRoutes = applications.some(({ isRouted }) => isRouted);
  const proxies = hasRoutes ? [] : relevant.filter(({ isProxy, isExposed }) => isProxy && isExposed);
  const counted = new Set([...chosen, ...proxies]);
  return all.filter((service) => counted.has(service) || service.level === "critical");
}

/** Of several Services for the same pods, those that workloads address count, or else that of the primary. */
function isMainService(service: ServiceFacts, all: readonly ServiceFacts[]): boolean {
  const siblings = all.filter(({ workloads }) =>
    workloads.some((workload) => service.workloads.includes(workload)),
  );
  if (siblings.some(({ isAddressed }) => isAddressed)) return service.isAddressed;
  return service.leadsToPrimary || !siblings.some(({ leadsToPrimary }) => leadsToPrimary);
}

function backendsOf({ backends }: RouteRule): string[] {
  return backends.map(({ service }) => `service/${service}`);
}

/** A Cloudflare Tunnel connects outward, and forwards requests to the Services that its configuration names. */
const TUNNEL_IMAGE = /(?:^|\/)cloudflared\b/;
/** OpenShift's OAuth proxy lets in the users of the cluster itself. */
const CLUSTER_LOGIN_IMAGE = /(?:^|\/)(?:ose-|origin-|openshift\/)oauth-proxy\b/;

function servicesIn(input: CompiledInput, importance: ImportanceInput, evidence: Evidence): ServiceFacts[] {
  const { model, spec, objects } = input;
  const { backends } = importance;
  const statedFor = statedFinder([], importance.fields);
  const listed = (spec.workload?.traffic ?? []).flatMap(({ service }) =>
    service === undefined ? [] : `service/${withNamespace(service)}`,
  );
  const listsHosts = spec.workload?.traffic?.some(({ service }) => service === undefined) === true;
  const named = new Set(spec.objectives?.map(({ of }) => of));
  const stores = storeWorkloadsIn(input);
  const proxies = new Set(routingProxies(objects).map(subjectOf));
  const routed = new Set(exposingRoutes(objects).flatMap(({ rules }) => rules.flatMap(backendsOf)));
  const tunnels = workloadsRunning(TUNNEL_IMAGE, input);
  const withLogin = workloadsRunning(CLUSTER_LOGIN_IMAGE, input);
  // A DaemonSet and a pod without a controller have no size.
  const podCounts = new Map(
    input.graph.running.map((workload) => [subjectOf(workload), workloadSize(workload)]),
  );
  const calls = Map.groupBy(model.discovery?.calls ?? [], ({ from }) => from);
  const calleesOf = (service: string): string[] =>
    (backends.get(service) ?? []).flatMap((workload) => calls.get(workload) ?? []).map(serviceSubject);
  // A Service is called if a caller reaches its pods through another Service, such as that of a primary.
  const calledWorkloads = new Set(
    importance.requested.flatMap(calleesOf).flatMap((of) => backends.get(of) ?? []),
  );
  const isStore = (service: string): boolean =>
    (backends.get(service) ?? []).some((workload) => stores.has(workload));
  const primaryServices = (model.applications ?? [])
    .flatMap(({ services }) => services)
    .filter(({ needs }) => needs === "primary")
    .map(({ namespace, name }) => serviceSubject({ namespace, service: name }));
  const traffic = Map.groupBy(model.traffic, serviceSubject);
  return [...traffic].map(([of, entries]): ServiceFacts => {
    const workloads = backends.get(of) ?? [];
    const isTunnelled = evidence.callersOf(of).some((caller) => tunnels.has(caller));
    const isExposed = evidence.isExposedOutside(of) || (isTunnelled && !evidence.isDashboard(of));
    const isListed =
      spec.workload?.defaultTraffic === undefined || listed.includes(of) || (listsHosts && isExposed);
    const stated = statedFor([of]) ?? statedFor(workloads);
    const needs = reachedFrom(of, calleesOf);
    return {
      of,
      workloads,
      level: (stated ?? evidence.ofService(of))?.level,
      isExposed,
      isRouted: evidence.hasRoute(of) || routed.has(of),
      needsClusterLogin: workloads.some((workload) => withLogin.has(workload)),
      podCount: sumOf(
        [...new Set([of, ...needs].flatMap((service) => backends.get(service) ?? []))],
        (workload) => podCounts.get(workload) ?? 1,
      ),
      isListed,
      hasObjective: named.has(of),
      passesEntryPoint:
        model.network.entryPoints !== undefined && entries.some(({ inCluster }) => !inCluster),
      isCalled: workloads.some((workload) => calledWorkloads.has(workload)),
      isAddressed: evidence.callersOf(of).length > 0,
      leadsToPrimary: primaryServices.includes(of),
      isStore: isStore(of),
      isProxy: workloads.some((workload) => proxies.has(workload)),
      needs,
      needsStore: needs.values().some(isStore),
    };
  });
}

function importanceInputOf(input: CompiledInput): ImportanceInput {
  const { objects, manifests, configuration, graph, spec, model } = input;
  const index = new PodIndex(objects);
  const services = objects.filter((object) => object.kind === "Service");
  return {
    objects,
    manifests: manifests.map(({ field }) => field.manifest()),
    fields: new Map(manifests.flatMap(({ subject, field }) => (subject ? [[subject, field]] : []))),
    settings: { configuration, graph },
    statedCalls: spec.workload?.calls ?? [],
    backends: new Map(
      services.map((service) => [
        subjectOf(service),
        ownersOf(index.behind(service).filter(keepsRunning)).map(subjectOf),
      ]),
    ),
    requested: model.traffic.map(serviceSubject),
  };
}

function workloadsRunning(image: RegExp, { graph }: CompiledInput): Set<string> {
  const matching = graph.running.filter(({ template }) =>
    template.spec.containers.some((container) => image.test(container.image)),
  );
  return new Set(matching.map(subjectOf));
}

function storeWorkloadsIn({ model, singleStores, graph }: CompiledInput): Set<string> {
  return new Set([
    ...(model.applications ?? []).flatMap(({ members }) => members.map(({ workload }) => workload)),
    ...singleStores.map(({ of }) => of),
    ...graph.running.filter(isDataStore).map(subjectOf),
  ]);
}

/** The ingress controllers whose failure the simulation passes on to the Services behind them. */
function proxiesOnRequestPath({ spec, controllerOf }: CompiledInput): Set<string | undefined> {
  const stated = (spec.network?.entryPoints ?? []).map(({ workload }) => workload);
  return new Set([...stated, ...(controllerOf?.values() ?? [])]);
}

function reachedFrom(service: string, calleesOf: (service: string) => string[]): Set<string> {
  const reached = new Set(calleesOf(service));
  // The loop also visits the entries that it adds.
  for (const callee of reached) for (const next of calleesOf(callee)) reached.add(next);
  return reached;
}

function serviceSubject({
  namespace,
  service,
}: Pick<Model["traffic"][number], "namespace" | "service">): string {
  return `service/${namespace}/${service}`;
}
