/** Finds what in the input uses a Service, including the objects and callers that the simulation leaves out. */

import { withNamespace } from "../../../base/metrics/subject.js";
import { groupedBy } from "../../../base/units/lists.js";
import { isMapping, valueAt } from "../../../base/units/plain-data.js";
import { Field } from "../../../kube/read/field.js";
import { Problems } from "../../../kube/read/problems.js";
import type { YamlDocument } from "../../../kube/read/yaml-document.js";
import { subjectOf } from "../../../kube/rules/workload-kinds.js";
import { addressesIn } from "../../../scenario/init/dependencies/addresses.js";
import { isMonitoring, TELEMETRY_KEY } from "../../../scenario/init/dependencies/infer.js";
import { serviceGraph } from "../../../scenario/init/dependencies/service-graph.js";
import { fullReference } from "../../../scenario/scalars.js";
import type { CheckedCluster } from "../cluster.js";
import { manifestsIn } from "../unread.js";

export interface Use {
  readonly service: string;
  /** A workload as `kind/namespace/name`, or the kind and name of another object. */
  readonly by: string;
  /**
   * - `needed`: something fails without the Service.
   * - `ignoredWebhook`: the API server goes on without it.
   * - `telemetry`: a setting for traces, metrics or logs names it, and it leads to a monitoring system.
   * - `monitoring`: a monitoring system scrapes, feeds or queries it.
   */
  readonly kind: "needed" | "ignoredWebhook" | "telemetry" | "monitoring";
}

/** Where the kinds that extend the API server name the Service that it calls. */
const API_EXTENSIONS = new Map([
  ["APIService", ["spec", "service"]],
  ["CustomResourceDefinition", ["spec", "conversion", "webhook", "clientConfig", "service"]],
]);
/** The kinds of the Gateway API, OpenShift, Traefik, Istio, Contour and Emissary that send requests to Services. */
const ROUTE_KIND = /Route(?:TCP|UDP)?$|^(?:VirtualService|HTTPProxy|Mapping)$/;

export function usesByService(
  documents: readonly YamlDocument[],
  cluster: CheckedCluster,
): Map<string, Use[]> {
  const services = cluster.facts.objects.flatMap((one) => (one.kind === "Service" ? one.metadata : []));
  const ofManifests = documents
    .flatMap((document) => manifestsIn(Field.root(document, new Problems())))
    .flatMap(({ value: manifest }) => {
      const kind = String(valueAt(manifest, ["kind"]));
      const names = serviceNamesIn(manifest, kind);
      const by = `${kind} ${valueAt(manifest, ["metadata", "name"])}`;
      // A chart's Service often has no namespace yet, so any Service with the name counts.
      return services
        .filter(({ name }) => names.includes(name))
        .map((metadata): Use => ({ service: subjectOf({ kind: "Service", metadata }), by, kind: "needed" }));
    });
  return groupedBy([...ofManifests, ...webhookUses(cluster), ...calls(cluster)], ({ service }) => service);
}

/** Each kind of route has its own fields, so any text in it counts that is a name or begins a host with one. */
function serviceNamesIn(manifest: unknown, kind: string): unknown[] {
  const path = API_EXTENSIONS.get(kind);
  if (path !== undefined) return [valueAt(manifest, [...path, "name"])];
  return ROUTE_KIND.test(kind)
    ? textsIn(valueAt(manifest, ["spec"])).map((text) => /^(?:\w+:\/\/)?([\w-]+)/.exec(text)?.[1])
    : [];
}

function textsIn(data: unknown): string[] {
  if (typeof data === "string") return [data];
  return Array.isArray(data) || isMapping(data) ? Object.values(data).flatMap(textsIn) : [];
}

function webhookUses({ facts: { objects } }: CheckedCluster): Use[] {
  const known = new Set(objects.flatMap((one) => (one.kind === "Service" ? subjectOf(one) : [])));
  return objects
    .flatMap((object) => ("webhooks" in object ? object.webhooks : []))
    .flatMap(({ name, service, failurePolicy }): Use[] => {
      if (service === undefined) return [];
      const written = subjectOf({ kind: "Service", metadata: service });
      const kind = failurePolicy === "Ignore" ? "ignoredWebhook" : "needed";
      // A Service without a namespace is read as one of `default`.
      return [
        {
          service: known.has(written) ? written : `service/default/${service.name}`,
          by: `the admission webhook ${name}`,
          kind,
        },
      ];
    });
}

/** Unlike the simulated calls, these include the uncertain ones and those of workers. */
function calls({ facts: { objects, configuration, applications, own } }: CheckedCluster): Use[] {
  const stated = (own.cluster.workload?.calls ?? []).map(
    ({ from, to }): Use => ({
      service: `service/${withNamespace(to)}`,
      by: fullReference(from),
      kind: "needed",
    }),
  );
  if (configuration === undefined) return stated;
  const graph = serviceGraph(objects, configuration, applications);
  const inferred = graph.running.flatMap((caller) =>
    configuration
      .settingsOf(caller)
      .flatMap((setting) => addressesIn(setting, caller.metadata.namespace, graph.lookUpFrom(caller)))
      .filter(({ service }) => !graph.backends.get(service)?.includes(caller))
      .map(({ service, context }): Use => {
        const isSink =
          TELEMETRY_KEY.test(context) && graph.backends.get(service)?.every(isMonitoring) === true;
        const kind = isMonitoring(caller) ? "monitoring" : isSink ? "telemetry" : "needed";
        return { service: subjectOf(service), by: subjectOf(caller), kind };
      }),
  );
  return [...stated, ...inferred];
}
