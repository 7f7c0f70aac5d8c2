/**
 * Decides from the input whether a Service or worker is auxiliary. A wrong "auxiliary" hides an outage, so the name of
 * a Service is no evidence, and any sign of a user outweighs the evidence that there is.
 */
import type { Importance } from "../../../base/check/result.js";
import { qualifiedName } from "../../../base/metrics/subject.js";
import { isProxyContainer } from "../../../kube/api/meshes.js";
import type { KubernetesObject } from "../../../kube/api/objects.js";
import type { ServicePort } from "../../../kube/api/services.js";
import type { YamlDocument } from "../../../kube/read/yaml-document.js";
import { isMetricsPort, type ServiceClients, serviceClients } from "../../../kube/rules/service-clients.js";
import { podSpecOf, subjectOf } from "../../../kube/rules/workload-kinds.js";
import { imageName } from "../../../scenario/applications/data-stores.js";
import type { CheckedCluster } from "../cluster.js";
import type { Grouping } from "../groups.js";
import { type Use, usesByService } from "./users.js";

const HEALTH_PORT =
  /^(?:(?:https?|tcp)-)?(?:health(?:z|check)?|live(?:z|ness)|read(?:yz|iness)|probes?|pprof|debug)$/;
/** Programs that no request of a user passes through, unless a route leads to them. */
const TOOL_IMAGES = [
  // Exporters of metrics
  /-exporter$|_exporter$|^kube-state-metrics$/,
  // Consoles for administrators
  /^(?:adminer|pgadmin4|phpmyadmin|mongo-express|redis-commander|redisinsight|kafka-ui|kafdrop|akhq|flower|swagger-ui)$/,
  // Mail servers for tests
  /^(?:mailhog|mailpit|maildev|mailcatcher)$/,
  // Placeholders: pods that reserve capacity, and the 404 page of an ingress controller
  /^(?:pause|defaultbackend(?:-\w+)?)$/,
];

/** The input is only searched once an outage has to be weighed. */
export class Evidence {
  readonly #documents: readonly YamlDocument[];
  readonly #cluster: CheckedCluster;
  readonly #backends: Grouping["backends"];
  readonly #objects: ReadonlyMap<string, KubernetesObject>;
  #uses: ReadonlyMap<string, readonly Use[]> | undefined;
  #clients: ReadonlyMap<string, ServiceClients> | undefined;

  constructor(documents: readonly YamlDocument[], cluster: CheckedCluster, backends: Grouping["backends"]) {
    this.#documents = documents;
    this.#cluster = cluster;
    this.#backends = backends;
    this.#objects = new Map(cluster.facts.objects.map((object) => [subjectOf(object), object]));
  }

  /** Returns undefined unless the Service is auxiliary. */
  ofService(name: string): Importance | undefined {
    const service = this.#objects.get(name);
    if (service?.kind !== "Service" || this.#clientsOf(name) === "outside") return undefined;
    const uses = new Set(this.#usesOf(name).map(({ kind }) => kind));
    if (uses.has("needed")) return undefined;
    const ports = service.ports.filter((port) => !isForMonitoring(port));
    const workloads = this.#backends.get(name) ?? [];
    // A further port may serve anything.
    if (uses.has("ignoredWebhook") && ports.length <= 1)
      return { level: "auxiliary", evidence: "ignoredWebhooks" };
    // Clients of a headless Service can connect to any port of the pods.
    if (ports.length === 0 && service.ports.length > 0 && !service.headless)
      return { level: "auxiliary", evidence: "monitoringPorts" };
    if (uses.has("telemetry")) return { level: "auxiliary", evidence: "telemetry" };
    const isTool = workloads.length > 0 && workloads.every((one) => this.#isTool(one));
    return isTool ? { level: "auxiliary", evidence: "tool" } : undefined;
  }

  /** The Services of a worker get no requests in the trials, mostly because they look like ones for metrics. */
  ofWorker(worker: string): Importance {
    const services = this.servicesOf(worker).filter((one) => this.#clientsOf(one) === "metrics");
    const use = services.flatMap((one) => this.#usesOf(one)).find(({ kind }) => kind === "needed");
    if (use !== undefined) return { level: "critical", evidence: "used", service: use.service, by: use.by };
    if (this.#isTool(worker)) return { level: "auxiliary", evidence: "tool" };
    return { level: "background", evidence: services.length > 0 ? "metricsService" : "noService" };
  }

  servicesOf(workload: string): string[] {
    return [...this.#backends].flatMap(([service, own]) => (own.includes(workload) ? service : []));
  }

  /** A database with an exporter as its sidecar is no tool. */
  #isTool(workload: string): boolean {
    const object = this.#objects.get(workload);
    const containers =
      (object && podSpecOf(object)?.containers.filter(({ name }) => !isProxyContainer(name))) ?? [];
    return (
      containers.length > 0 &&
      containers.every(({ image }) => TOOL_IMAGES.some((one) => one.test(imageName(image))))
    );
  }

  #usesOf(service: string): readonly Use[] {
    this.#uses ??= usesByService(this.#documents, this.#cluster);
    return this.#uses.get(service) ?? [];
  }

  #clientsOf(service: string): ServiceClients | undefined {
    this.#clients ??= serviceClients(this.#cluster.facts.objects);
    return this.#clients.get(qualifiedName(service));
  }
}

function isForMonitoring(port: ServicePort): boolean {
  return isMetricsPort(port) || HEALTH_PORT.test(port.name ?? "");
}
