/**
 * Decides from the input whether a Service or worker is auxiliary. A wrong "auxiliary" hides an outage, so any sign of
 * a user outweighs the evidence.
 */
import type { Importance } from "../../../base/check/result.js";
import { parseSubject, qualifiedName } from "../../../base/metrics/subject.js";
import type { Container } from "../../../kube/api/containers.js";
import { isProxyContainer } from "../../../kube/api/meshes.js";
import type { KubernetesObject } from "../../../kube/api/objects.js";
import type { ServicePort } from "../../../kube/api/services.js";
import type { YamlDocument } from "../../../kube/read/yaml-document.js";
import { isMetricsPort, type ServiceClients, serviceClients } from "../../../kube/rules/service-clients.js";
import { targetContainer } from "../../../kube/rules/target-ports.js";
import { podSpecOf, subjectOf } from "../../../kube/rules/workload-kinds.js";
import { imageName } from "../../../scenario/applications/data-stores.js";
import type { CheckedCluster } from "../cluster.js";
import type { Grouping } from "../groups.js";
import { type Use, usesByService } from "./users.js";

const HEALTH_PORT =
  /^(?:(?:https?|tcp)-)?(?:health(?:z|check)?|live(?:z|ness)|read(?:yz|iness)|probes?|pprof|debug)$/;
/** Programs that no request of a user passes through, unless a route leads to them. */
const TOOLS = [
  // Exporters of metrics
  /-exporter$|_exporter$|^(?:kube-state-metrics|pushgateway)$/,
  // Consoles for administrators
  /^(?:grafana|kibana|hubble-ui|longhorn-ui|adminer|pgadmin4|phpmyadmin|mongo-express|redis-commander|redisinsight|kafka-ui|kafdrop|akhq|flower|swagger-ui)$/,
  // Mail servers for tests
  /^(?:mailhog|mailpit|maildev|mailcatcher)$/,
  // Placeholders: pods that reserve capacity, and the 404 page of an ingress controller
  /^(?:pause|defaultbackend(?:-\w+)?)$/,
];

/** Programs that take their work from a queue. Charts give them a Service for their logs, or out of habit. */
const WORKER_NAME = /(?:^|-)(?:workers?|consumer|sidekiq|celery)$/;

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

  /** Returns undefined unless the input shows that no user needs the Service. */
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
    // If the input has no other Service with clients, this one is what it is installed for.
    if (workloads.length === 0 || !this.#hasOtherService(workloads)) return undefined;
    if (workloads.every((one) => this.#isTool(one, ports))) return { level: "auxiliary", evidence: "tool" };
    return workloads.every((one) => WORKER_NAME.test(parseSubject(one).name))
      ? { level: "background", evidence: "uncalledWorker" }
      : undefined;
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

  /** Looks at the containers behind these ports, or else at all. A database with an exporter as its sidecar is no tool. */
  #isTool(workload: string, ports: readonly ServicePort[] = []): boolean {
    const object = this.#objects.get(workload);
    const spec = object && podSpecOf(object);
    if (spec === undefined) return false;
    const all = spec.containers.filter(({ name }) => !isProxyContainer(name));
    const runsTool = ({ image }: Container): boolean => isToolName(imageName(image));
    if (ports.length === 0) return all.every(runsTool);
    // A console can be part of the application's image, as Flower is of Airflow's.
    return ports.every(
      (port) => isToolName(port.name ?? "") || [targetContainer(spec, port) ?? all].flat().every(runsTool),
    );
  }

  #hasOtherService(workloads: readonly string[]): boolean {
    return this.#cluster.model.traffic.some(({ namespace, service }) =>
      this.#backends.get(`service/${namespace}/${service}`)?.some((one) => !workloads.includes(one)),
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

function isToolName(name: string): boolean {
  return TOOLS.some((pattern) => pattern.test(name));
}

function isForMonitoring(port: ServicePort): boolean {
  return isMetricsPort(port) || HEALTH_PORT.test(port.name ?? "");
}
