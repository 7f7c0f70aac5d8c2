/**
 * Finds the databases that the requests of users may need, although no known call leads to them.
 *
 * An address can be built into an image, or be in a Secret that the input lacks. A database is there for some client, though.
 * An entry Service that does not reach it is suspected of being that client:
 *
 * | The database is in | No entry Service reaches it | Another entry Service does |
 * |---|---|---|
 * | its namespace | always | if it has hidden settings and reaches no database |
 * | a namespace of shared stores | if it has hidden settings or reaches no database | as above |
 * | the namespace of another application | never | never |
 *
 * For example, `shop/web` imports a sealed Secret and names no Service, and `postgres/main` is alone in its namespace. The
 * suspected call is from `web` to `postgres/main-rw`.
 */

import type { Service } from "../../kube/api/services.ts";
import type { WorkloadObject } from "../../kube/api/workloads.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import { isDataStoreName } from "../applications/data-stores.ts";
import { addressesIn } from "./addresses.ts";
import type { CompiledInput } from "./compiled-input.ts";
import {
  admissionOf,
  type Call,
  type FrontEnd,
  knownRequestsOf,
  reachedFrom,
  type SuspectedCall,
} from "./front-ends.ts";
import {
  isApplication,
  isClient,
  isDatabase,
  isDataStore,
  isMonitoring,
  MONITOR_IMAGE,
  mainServicesOf,
  programOf,
  runs,
} from "./roles.ts";
import type { ServiceGraph } from "./service-graph.ts";
import { isGeneralPurpose } from "./store-names.ts";

const SHARED_NAMESPACE =
  /^(?:platform|infra(?:structure)?|shared|common|data|storage|middleware|db|databases?)s?$/;
const MONITORING_NAMESPACE = /(?:^|-)(?:monitoring|observability|logging|tracing|metrics)(?:-|$)/;

export function suspectedStoreCalls(input: CompiledInput): SuspectedCall[] {
  const { graph } = input;
  const databases = applicationDatabases(graph);
  if (databases.length === 0) return [];
  const { calls, frontEnds, auxiliary } = knownRequestsOf(input);
  return databases
    .filter((store) => !auxiliary.includes(subjectOf(store)))
    .flatMap((store) => allowedCalls(suspectsOf(store, frontEnds, graph), store, calls, input));
}

/** Returns the main Service of each database, apart from those of the cluster, of monitoring and of other stores. */
export function applicationDatabases(graph: ServiceGraph): Service[] {
  const servers = [...graph.settings.keys()].filter(
    (workload) =>
      isDatabase(workload) &&
      isApplication(workload) &&
      !MONITORING_NAMESPACE.test(workload.metadata.namespace),
  );
  if (servers.length === 0) return [];
  const ofOthers = new Set(
    [...graph.settings].flatMap(([owner, settings]) =>
      (keepsOwnData(owner) ? settings : [])
        // A dashboard also queries the databases of the applications.
        .filter(({ name }) => !/datasource/i.test(name))
        .flatMap((setting) => addressesIn(setting, owner.metadata.namespace, graph.lookUpFrom(owner)))
        .flatMap(({ service }) => graph.backends.get(service) ?? [])
        .filter((server) => programOf(server) !== programOf(owner))
        .map(graph.applicationOf),
    ),
  );
  const byApplication = Map.groupBy(servers, graph.applicationOf);
  return [...byApplication].flatMap(([application, members]) =>
    ofOthers.has(application) ? [] : mainServicesOf(members, graph),
  );
}

/** Whether a store that it names is its own, as a broker's coordinator or a tracer's index is. A scraper names any store. */
function keepsOwnData(workload: WorkloadObject): boolean {
  const isScraper = runs(workload, MONITOR_IMAGE) && !runs(workload, /grafana|fluent/);
  return isDataStore(workload) || (isMonitoring(workload) && !isScraper);
}

function suspectsOf(store: Service, frontEnds: readonly FrontEnd[], graph: ServiceGraph): FrontEnd[] {
  const { namespace } = store.metadata;
  const others = frontEnds.filter(({ reached }) => !includesStore(reached, store, graph));
  const isUnclaimed = others.length === frontEnds.length;
  const isShared = isSharedNamespace(namespace, graph);
  const isMainDatabase = graph.backends.get(store)?.some(isGeneralPurposeDatabase) === true;
  return others.filter(({ workload, reached, hiding }) => {
    const isNeighbour = workload.metadata.namespace === namespace;
    const [lacksDatabase, isHiding] = [!reached.some(isDatabase), hiding.length > 0];
    if (isUnclaimed) return isNeighbour || (isShared && (isHiding || lacksDatabase));
    // A broker or an index does not take the place of the main database.
    const lacksAlike = isMainDatabase ? !reached.some(isGeneralPurposeDatabase) : lacksDatabase;
    return (isNeighbour || isShared) && isHiding && lacksAlike;
  });
}

function isGeneralPurposeDatabase(workload: WorkloadObject): boolean {
  return isDatabase(workload) && isGeneralPurpose(workload);
}

function includesStore(workloads: readonly WorkloadObject[], store: Service, graph: ServiceGraph): boolean {
  const applications = graph.applicationsBehind(store);
  return workloads.some((workload) => applications.includes(graph.applicationOf(workload)));
}

export function isSharedNamespace(namespace: string, { running }: ServiceGraph): boolean {
  if (SHARED_NAMESPACE.test(namespace) || isDataStoreName(namespace)) return true;
  return !running.some((workload) => workload.metadata.namespace === namespace && isClient(workload));
}

/**
 * Returns the likeliest call by which each front end reaches the store, among those that the NetworkPolicies allow. The last
 * choice is a call to a known client of the store, as from a web server to an API whose address is in its image.
 */
function allowedCalls(
  frontEnds: readonly FrontEnd[],
  store: Service,
  calls: readonly Call[],
  input: CompiledInput,
): SuspectedCall[] {
  if (frontEnds.length === 0) return [];
  const { graph } = input;
  const clients = [...graph.backends].flatMap(([service, workloads]) =>
    graph.clientsOf(service) === "inCluster" &&
    !workloads.some(isDataStore) &&
    includesStore(reachedFrom(workloads, calls, graph), store, graph)
      ? service
      : [],
  );
  const callees = [store, ...clients].map((to) => ({ to, admits: admissionOf(to, input) }));
  return frontEnds.flatMap(({ reached, hiding }) => {
    const callers = [...hiding, ...reached.filter(isClient)];
    for (const { to, admits } of callees) {
      const from = callers.find(admits);
      if (from !== undefined) return { from, to, needed: store };
    }
    return [];
  });
}
