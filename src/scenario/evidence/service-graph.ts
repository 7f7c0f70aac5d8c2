/** The workloads behind each Service, and the applications that they form. */
import type { Labels } from "../../kube/api/metadata.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { compileMatchLabels } from "../../kube/api/selectors.ts";
import type { Service } from "../../kube/api/services.ts";
import type { WorkloadObject } from "../../kube/api/workloads.ts";
import type { PodConfiguration, Setting } from "../../kube/read/pod-configuration.ts";
import { type ServiceClients, serviceClients } from "../../kube/rules/service-clients.ts";
import { topLevelObjects } from "../../kube/rules/snapshot/workloads.ts";
import { isWorkload, managedBy, subjectOf, workloadSize } from "../../kube/rules/workload-kinds.ts";
import type { FoundApplications } from "../applications/find.ts";
import { keyOfAny } from "../applications/workloads.ts";
import type { ServiceLookup } from "./addresses.ts";
import { namedServicesOf } from "./named-services.ts";
import { templateSettings } from "./secret-templates.ts";
import { withStoreSecrets } from "./store-secrets.ts";

export interface ServiceGraph {
  /** The running workloads that each Service selects. */
  readonly backends: ReadonlyMap<Service, readonly WorkloadObject[]>;
  /** All workloads that keep running, with or without a Service. */
  readonly running: readonly WorkloadObject[];
  readonly primaryLabels: readonly string[];
  /** The settings of each workload that is behind a Service, with the addresses that its Secrets stand for. */
  readonly settings: ReadonlyMap<WorkloadObject, readonly Setting[]>;
  readonly clientsOf: (service: Service) => ServiceClients | undefined;
  readonly lookUpFrom: (caller: WorkloadObject) => ServiceLookup;
  /** Returns a key that the workloads of one application share. */
  readonly applicationOf: (workload: WorkloadObject) => string;
  readonly applicationsBehind: (service: Service) => string[];
}

export function serviceGraph(
  objects: readonly KubernetesObject[],
  configuration: PodConfiguration,
  { detected, found, profiles }: FoundApplications,
): ServiceGraph {
  const services = objects.filter((object) => object.kind === "Service");
  const running = topLevelObjects(objects)
    .filter(isWorkload)
    .filter((one) => workloadSize(one) !== 0 && managedBy("Job", one) === undefined);
  const byNamespace = Map.groupBy(running, ({ metadata }) => metadata.namespace);
  const primaryLabels = profiles.flatMap(({ rule }) => rule.primaryLabel ?? []);
  // An application puts these labels on its pods while it runs. They are in no pod template.
  const roleLabels = [...primaryLabels, ...profiles.flatMap(({ rule }) => rule.replicaLabel ?? [])];
  const backends = new Map(
    services.map((service) => [
      service,
      backendsOf(service, byNamespace.get(service.metadata.namespace) ?? [], roleLabels),
    ]),
  );
  const served = new Set([...backends.values()].flat());
  const clients = serviceClients(objects);
  const firstMembers = new Map(
    [...detected, ...found.filter(({ members }) => members.length > 1)].flatMap(({ members }) =>
      members.map(({ workload }) => [workload.object, members[0]?.workload.subject] as const),
    ),
  );
  const applicationOf = (workload: WorkloadObject): string =>
    firstMembers.get(workload) ?? subjectOf(workload);
  const graph: ServiceGraph = {
    backends,
    running,
    primaryLabels,
    settings: writtenSettings([...served], configuration),
    clientsOf: (service) => clients.get(nameOf(service)),
    lookUpFrom: lookUpIn(services, configuration),
    applicationOf,
    applicationsBehind: (service) => (backends.get(service) ?? []).map(applicationOf),
  };
  return { ...graph, settings: withStoreSecrets(graph, configuration) };
}

/** Returns the graph with the settings of the workloads without a Service too. No request reaches those, so calls are not inferred from it. */
export function withWorkerSettings(graph: ServiceGraph, configuration: PodConfiguration): ServiceGraph {
  const workers = graph.running.filter((workload) => !graph.settings.has(workload));
  if (workers.length === 0) return graph;
  const settings = new Map([...graph.settings, ...writtenSettings(workers, configuration)]);
  return { ...graph, settings: withStoreSecrets({ ...graph, settings }, configuration) };
}

function writtenSettings(
  workloads: readonly WorkloadObject[],
  configuration: PodConfiguration,
): ServiceGraph["settings"] {
  const fromTemplates = templateSettings(configuration);
  return new Map(
    workloads.map((workload) => [
      workload,
      [
        ...configuration.settingsOf(workload),
        ...fromTemplates(workload),
        ...namedServicesOf(workload, configuration),
      ],
    ]),
  );
}

export function nameOf({ metadata }: KubernetesObject): string {
  return `${metadata.namespace}/${metadata.name}`;
}

/**
 * Manifests without a namespace are read as `default`, but they get the namespace that they are installed in. A name
 * such as `db.shop.svc` can therefore mean their Service `db`.
 */
function lookUpIn(services: readonly Service[], configuration: PodConfiguration): ServiceGraph["lookUpFrom"] {
  const byName = new Map(services.map((service) => [nameOf(service), service]));
  const namespaces = new Set(services.map(({ metadata }) => metadata.namespace));
  return (caller) => (namespace, name, isClusterName) => {
    if (namespaces.has(namespace) || !isClusterName) return byName.get(`${namespace}/${name}`);
    const local = byName.get(`default/${name}`);
    return local && [caller, local].every((one) => configuration.lacksNamespace(one)) ? local : undefined;
  };
}

function backendsOf(
  { selector, metadata, type }: Service,
  workloads: readonly WorkloadObject[],
  roleLabels: readonly string[],
): WorkloadObject[] {
  const selecting = (labels: Labels): WorkloadObject[] => {
    const selects = compileMatchLabels(labels);
    return Object.keys(labels).length === 0
      ? []
      : workloads.filter(({ template }) => selects(template.labels));
  };
  const exact = type === "ExternalName" ? [] : selecting(selector ?? {});
  // Patroni's Service has no selector, but the labels of the primary.
  const written = selector ?? metadata.labels;
  const role = keyOfAny(written, roleLabels);
  if (exact.length > 0 || role === undefined) return exact;
  return selecting(Object.fromEntries(Object.entries(written).filter(([key]) => key !== role))).filter(
    (one) => managedBy("StatefulSet", one) !== undefined,
  );
}
