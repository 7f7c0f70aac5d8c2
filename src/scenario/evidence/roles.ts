/** Guesses what a workload or a Service is for, from its name and its image. */

import type { Service } from "../../kube/api/services.ts";
import type { WorkloadObject } from "../../kube/api/workloads.ts";
import { dataStoreKind, imageName } from "../applications/data-stores.ts";
import { anySign, type DataStoreKind, MONITORING_NAME } from "../applications/signs.ts";
import { keyOfAny } from "../applications/workloads.ts";
import type { ServiceGraph } from "./service-graph.ts";

export const TELEMETRY_SERVICE = new RegExp(
  `otel|opentelemetry|jaeger|zipkin|statsd|datadog|fluent|grafana|logstash|pushgateway|collector|tempo(?!r)|${MONITORING_NAME}`,
);
const WATCHER = anySign(({ monitoring }) => monitoring?.watchers);
/** These programs name the Services that they watch or feed, and keep serving without them. */
export const MONITOR_IMAGE = new RegExp(
  String.raw`(?:^|/)(?:${WATCHER}|grafana|[\w-]*exporter|opentelemetry-collector[\w-]*|vmagent|alloy|promtail|fluent[\w-]*)(?:[:@]|$)`,
);

/** Kubernetes calls these itself, or they only act on its API. */
const PLATFORM_NAME = /(?:^|-)(?:webhooks?|admission|operator|controller-manager)(?:-|$)/;

const POOL_IMAGE = /bouncer|pgpool|pgcat|odyssey|proxysql|sql-router/;
const CONSOLE_IMAGE = new RegExp(`(?:^|/)(?:adminer|${anySign(({ dashboards }) => dashboards)})(?:[:@]|$)`);

/** Whether it serves the users' requests, and neither the cluster nor its monitoring. */
export function isApplication(workload: WorkloadObject): boolean {
  return !isPlatform(workload) && !isMonitoring(workload);
}

export function isPlatform({ metadata }: WorkloadObject): boolean {
  return metadata.namespace === "kube-system" || PLATFORM_NAME.test(metadata.name);
}

export function isConnectionPool(workload: WorkloadObject): boolean {
  return POOL_IMAGE.test(programOf(workload));
}

/** Whether it is a connection pool or a console. */
export function isStoreCompanion(workload: WorkloadObject): boolean {
  return isConnectionPool(workload) || runs(workload, CONSOLE_IMAGE);
}

export function isDataStore(workload: WorkloadObject): boolean {
  return isDatabase(workload) || storeKindOf(workload) === "cache";
}

/** A broker and an object store count too. */
export function isDatabase(workload: WorkloadObject): boolean {
  return storeKindOf(workload) === "database";
}

function storeKindOf({ template }: WorkloadObject): DataStoreKind | undefined {
  return dataStoreKind({ containers: template.spec.containers.slice(0, 1) });
}

export function isMonitoring(workload: WorkloadObject): boolean {
  return runs(workload, MONITOR_IMAGE) || TELEMETRY_SERVICE.test(workload.metadata.name);
}

export function programOf({ template }: WorkloadObject): string {
  return imageName(template.spec.containers[0]?.image ?? "");
}

/** Whether the image of the workload's first container matches. */
export function runs({ template }: WorkloadObject, image: RegExp): boolean {
  return image.test(template.spec.containers[0]?.image ?? "");
}

/** Returns the Service that clients would use of each application among the servers. A primary stands for its replicas. */
export function mainServicesOf(servers: readonly WorkloadObject[], graph: ServiceGraph): Service[] {
  const services = [...graph.backends].flatMap(([service, backends]) =>
    graph.clientsOf(service) !== "metrics" && backends.some((backend) => servers.includes(backend))
      ? [service]
      : [],
  );
  const bestRank = Math.min(...services.map((service) => rankOf(service, graph)));
  const best = services.filter((service) => rankOf(service, graph) === bestRank);
  const byApplication = Map.groupBy(best, (service) => graph.applicationsBehind(service)[0]);
  return [...byApplication.values()].flatMap((ofApplication) => ofApplication.slice(0, 1));
}

/** Requests are treated as writes, so the primary's Service comes first, and a headless one last. */
export function rankOf({ selector = {}, metadata, headless }: Service, graph: ServiceGraph): number {
  if (keyOfAny(selector, graph.primaryLabels) !== undefined || /-(?:master|primary)$/.test(metadata.name))
    return 0;
  return headless ? 2 : 1;
}

/** Whether the workload can be the client of a store. */
export function isClient(workload: WorkloadObject): boolean {
  return isApplication(workload) && !isDataStore(workload) && !isStoreCompanion(workload);
}

const BACK_END_WORD = "(?:^|-)(?:api|back-?end|graphql)";
const BACK_END = new RegExp(`${BACK_END_WORD}(?:-?server|-service|-svc)?$`);
const PART_OF_BACK_END = new RegExp(`${BACK_END_WORD}(?:-|$)`);

/** Whether its name says that it serves other programs, as `api`, `shop-backend` and `api-server` do. */
export function isBackEnd({ metadata }: Service): boolean {
  return BACK_END.test(metadata.name);
}

/** For example `api-search` or `api-docs`. */
export function isPartOfBackEnd({ metadata }: WorkloadObject): boolean {
  return PART_OF_BACK_END.test(metadata.name);
}
