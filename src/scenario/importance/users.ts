/** Finds what in the input uses a Service, including the objects and callers that the simulation leaves out. */

import { withNamespace } from "../../base/metrics/subject.ts";
import { listAt, textAt, valueAt } from "../../base/units/plain-data.ts";
import type { WorkloadObject } from "../../kube/api/workloads.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import { anySign, MONITORING_NAME } from "../applications/signs.ts";
import { addressesIn } from "../evidence/addresses.ts";
import { TELEMETRY_KEY } from "../evidence/infer-calls.ts";
import { runs } from "../evidence/roles.ts";
import { fullReference } from "../scalars.ts";
import type { ImportanceInput } from "./input.ts";
import { backendsIn, ROUTE_KIND, type ServiceReference } from "./route-manifests.ts";

export interface Use {
  readonly service: string;
  /** A workload as `kind/namespace/name`, or the kind and name of another object. */
  readonly by: string;
  /**
   * - `needed`: something fails without the Service.
   * - `route`: a route of a gateway leads to it.
   * - `meshRoute`: a route for the clients within a mesh does.
   * - `ignoredWebhook`: the API server goes on without it.
   * - `ownWebhook`: the API server calls it only for custom resources.
   * - `telemetry`: a setting for traces, metrics or logs names it, and it leads to a monitoring system.
   * - `monitoring`: a monitoring system scrapes, feeds or queries it.
   */
  readonly kind:
    | "needed"
    | "route"
    | "meshRoute"
    | "ignoredWebhook"
    | "ownWebhook"
    | "telemetry"
    | "monitoring";
}

/** Where the kinds that extend the API server name the Service that it calls. */
const API_EXTENSIONS = new Map([
  ["APIService", ["spec", "service"]],
  ["CustomResourceDefinition", ["spec", "conversion", "webhook", "clientConfig", "service"]],
]);

const MONITORING_WORD = anySign(({ monitoring }) => monitoring?.imageWords);
/** Only the image shows a monitoring system: a workload named `fee-collector` or `confluent-kafka` is none. */
const MONITORING_IMAGE = new RegExp(
  `(?<![a-z])(?:otel(?:col)?|opentelemetry|jaeger(?:tracing)?|zipkin|statsd|datadog(?:hq)?|fluent(?:d|bit)?|grafana|logstash|tempo|victoriametrics|${MONITORING_NAME}|${MONITORING_WORD})(?![a-z])`,
);

export function usesByService(input: ImportanceInput): Map<string, Use[]> {
  const { objects, manifests } = input;
  const services = new Set(objects.flatMap((one) => (one.kind === "Service" ? subjectOf(one) : [])));
  // A Service whose manifest leaves the namespace to the installation is read as one of `default`.
  const serviceOf = ({ namespace, name }: ServiceReference): string =>
    `service/${services.has(`service/${namespace}/${name}`) ? namespace : "default"}/${name}`;
  const forCustomResources = new Set(manifests.flatMap(({ value }) => customResourceWebhooks(value)));
  const ofManifests = manifests.flatMap(({ value: manifest }) => {
    const kind = String(valueAt(manifest, ["kind"]));
    const by = `${kind} ${valueAt(manifest, ["metadata", "name"])}`;
    const use =
      kind === "CustomResourceDefinition"
        ? "ownWebhook"
        : ROUTE_KIND.test(kind)
          ? routeUseOf(manifest)
          : "needed";
    return referencesOf(manifest, kind).map((one): Use => ({ service: serviceOf(one), by, kind: use }));
  });
  const ofWebhooks = objects
    .flatMap((object) => ("webhooks" in object ? object.webhooks.map((one) => ({ ...one, object })) : []))
    .flatMap(({ name, service, failurePolicy, object }): Use[] => {
      const isOwn = forCustomResources.has(`${object.kind} ${object.metadata.name} ${name}`);
      const kind = failurePolicy === "Ignore" ? "ignoredWebhook" : isOwn ? "ownWebhook" : "needed";
      return service ? [{ service: serviceOf(service), by: `the admission webhook ${name}`, kind }] : [];
    });
  return Map.groupBy([...ofManifests, ...ofWebhooks, ...calls(input)], ({ service }) => service);
}

/** A VirtualService without hosts is the delegate of another, which can have a gateway. */
function routeUseOf(manifest: unknown): "route" | "meshRoute" {
  const parents = listAt(manifest, "spec", "parentRefs");
  const isForMesh =
    textAt(manifest, "kind") === "VirtualService"
      ? listAt(manifest, "spec", "hosts").length > 0 &&
        listAt(manifest, "spec", "gateways").every((gateway) => gateway === "mesh")
      : parents.length > 0 && parents.every((parent) => textAt(parent, "kind") === "Service");
  return isForMesh ? "meshRoute" : "route";
}

/** Returns `KIND CONFIGURATION WEBHOOK` for the webhooks whose rules name no API group of Kubernetes itself. */
function customResourceWebhooks(manifest: unknown): string[] {
  const configuration = `${textAt(manifest, "kind")} ${textAt(manifest, "metadata", "name")}`;
  return listAt(manifest, "webhooks").flatMap((webhook) => {
    const groups = listAt(webhook, "rules").flatMap((rule) => listAt(rule, "apiGroups"));
    const isOwn = groups.length > 0 && groups.every((group) => /\.\w+(?<!\.k8s\.io)$/.test(String(group)));
    return isOwn ? `${configuration} ${textAt(webhook, "name")}` : [];
  });
}

function referencesOf(manifest: unknown, kind: string): ServiceReference[] {
  const path = API_EXTENSIONS.get(kind);
  if (path !== undefined)
    return [
      { namespace: valueAt(manifest, [...path, "namespace"]), name: valueAt(manifest, [...path, "name"]) },
    ];
  if (!ROUTE_KIND.test(kind)) return [];
  return backendsIn(valueAt(manifest, ["spec"]), valueAt(manifest, ["metadata", "namespace"]));
}

/** Unlike the simulated calls, these include the uncertain ones and those of workers. */
function calls({ statedCalls, settings }: ImportanceInput): Use[] {
  const stated = statedCalls.map(
    ({ from, to }): Use => ({
      service: `service/${withNamespace(to)}`,
      by: fullReference(from),
      kind: "needed",
    }),
  );
  if (settings === undefined) return stated;
  const { configuration, graph } = settings;
  const isMonitoring = (workload: WorkloadObject): boolean => runs(workload, MONITORING_IMAGE);
  const inferred = graph.running.flatMap((caller) =>
    configuration
      .settingsOf(caller)
      .flatMap((setting) => addressesIn(setting, caller.metadata.namespace, graph.lookUpFrom(caller)))
      .filter(({ service }) => !graph.backends.get(service)?.includes(caller))
      .map(({ service, context }): Use => {
        const isSink =
          TELEMETRY_KEY.test(context) && graph.backends.get(service)?.every(isMonitoring) === true;
        const kind =
          isMonitoring(caller) || runs(caller, /exporter/) ? "monitoring" : isSink ? "telemetry" : "needed";
        return { service: subjectOf(service), by: subjectOf(caller), kind };
      }),
  );
  return [...stated, ...inferred];
}
