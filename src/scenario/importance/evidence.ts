/**
 * Decides from the input whether a Service or worker is auxiliary. A wrong "auxiliary" hides an outage, so any sign of
 * a user outweighs the evidence.
 */

import type { Importance } from "../../base/check/result.ts";
import { parseSubject, qualifiedName } from "../../base/metrics/subject.ts";
import type { Container } from "../../kube/api/containers.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { PodSpec } from "../../kube/api/pods.ts";
import type { ServicePort } from "../../kube/api/services.ts";
import {
  isMetricsPort,
  METRICS_PROXY,
  type ServiceClients,
  serviceClients,
} from "../../kube/rules/service-clients.ts";
import { targetContainer } from "../../kube/rules/target-ports.ts";
import { isWorkload, podSpecOf, subjectOf } from "../../kube/rules/workload-kinds.ts";
import { KNOWN_PRODUCTS } from "../../products/known-products.ts";
import { imageName } from "../applications/data-stores.ts";
import { anySign, MONITORING_NAME } from "../applications/signs.ts";
import { PROXY_PROGRAMS } from "../balancers/registry.ts";
import { hasControllerRoles, isKnownController } from "./controllers.ts";
import type { ImportanceInput } from "./input.ts";
import { type Use, usesByService } from "./users.ts";

const HEALTH_PORT =
  /^(?:(?:https?|tcp)-)?(?:health(?:z|-?check)?|live(?:z|ness)|read(?:yz|iness)|probes?|pprof|debug|diag(?:nostics?)?)(?:-?(?:port|probe))?$/;
const PRODUCT_DASHBOARD = anySign(({ dashboards }) => dashboards);
/** Dashboards and consoles for administrators. They are often exposed, but not to the users of an application. */
const DASHBOARD = new RegExp(
  `^(?:grafana|hubble-ui|adminer|flower|swagger-ui|headlamp|kube-ops-view|goldilocks|wego-app|karma|${PRODUCT_DASHBOARD})$`,
);
/** The Kubernetes Dashboard's images are called `dashboard`, as those of applications are. */
const DASHBOARD_IMAGE = /(?:^|\/)(?:kubernetesui|gethomepage)\//;
const CONTROLLER_NAME = /(?:^|-)(?:operator|controller|controller-manager)$/;
/** Requests pass through these, whatever they are called. */
const PROXY_NAME = new RegExp(
  ["ingress", "gateway", "proxy", ...PROXY_PROGRAMS.flatMap(({ nameWord }) => nameWord ?? [])].join("|"),
);
/** The values of `app.kubernetes.io/part-of` for controllers that consist of several workloads. */
const CONTROLLER_SYSTEMS = ["argocd", "flux"];
/** The values of `app.kubernetes.io/name` for the stores of metrics, logs and traces, and for their caches and gateways. */
const MONITORING_SYSTEM = new RegExp(`^(?:${MONITORING_NAME}|thanos|victoria-metrics|jaeger)(?:-|$)`);
/** Programs that no request of a user passes through, unless a route leads to them. */
const TOOLS = [
  // Exporters of metrics
  /^(?:kube-state-metrics|pushgateway)$/,
  DASHBOARD,
  // Mail servers for tests
  /^(?:mailhog|mailpit|maildev|mailcatcher)$/,
  // The 404 page of an ingress controller
  /^defaultbackend(?:-\w+)?$/,
];
/** The range for exporters in the Prometheus wiki, "Default port allocations". */
const EXPORTER_PORTS = { first: 9100, last: 9999 };

/** Programs that take their work from a queue. Charts give them a Service for their logs, or out of habit. */
const WORKER_NAME = /(?:^|-)(?:workers?|consumer|sidekiq|celery)$/;
const REQUEST_PORT = /(?:^|-)(?:api|g?rpc)(?:-|$)/;
/** What charts and operators append to a database's name for the Services of its replicas and of its primary. */
const REPLICAS_SUFFIX = /-(?:replicas?|read|ro|secondary|slave)$/;
const PRIMARY_SUFFIXES = ["-master", "-primary", "-rw"];

/** The input is only searched once an outage has to be weighed. */
export class Evidence {
  readonly #input: ImportanceInput;
  readonly #backends: ImportanceInput["backends"];
  readonly #objects: ReadonlyMap<string, KubernetesObject>;
  readonly #knowsSettings = new Map<string, boolean>();
  #uses: ReadonlyMap<string, readonly Use[]> | undefined;
  #clients: ReadonlyMap<string, ServiceClients> | undefined;
  #selections: ReadonlyMap<string, readonly { readonly service: string }[]> | undefined;

  constructor(input: ImportanceInput) {
    this.#input = input;
    this.#backends = input.backends;
    this.#objects = new Map(input.objects.map((object) => [subjectOf(object), object]));
  }

  /** Returns undefined unless the input shows that no user needs the Service. */
  ofService(name: string): Importance | undefined {
    const service = this.#objects.get(name);
    if (service?.kind !== "Service") return undefined;
    const uses = new Set(this.#usesOf(name).map(({ kind }) => kind));
    const ports = service.ports.filter((port) => !isForMonitoring(port));
    const workloads = this.#backends.get(name) ?? [];
    const callers = this.callersOf(name);
    const allAre = (test: (workload: string) => boolean) => workloads.length > 0 && workloads.every(test);
    const isBackend = (workload: string): boolean => workloads.includes(workload);
    if (this.isExposed(name)) {
      // If the input has no other Service with clients, the dashboard is what it is installed for.
      const isDashboard = this.isDashboard(name) && this.#hasOtherService(isBackend);
      return isDashboard && callers.length === 0 ? { level: "auxiliary", evidence: "dashboard" } : undefined;
    }
    const isController =
      allAre((one) => this.#isController(one)) && callers.every((one) => this.#isController(one));
    if (isController) return { level: "auxiliary", evidence: "controller" };
    const isMonitoring =
      allAre((one) => this.#isMonitoring(one)) &&
      callers.every((one) => this.#isMonitoring(one) || this.#isTool(one)) &&
      this.#hasOtherService((workload) => this.#isMonitoring(workload));
    if (isMonitoring) return { level: "auxiliary", evidence: "monitoringSystem" };
    if (callers.length > 0) return undefined;
    // A further port may serve anything.
    if (uses.has("ownWebhook") && ports.length <= 1) return { level: "auxiliary", evidence: "ownWebhooks" };
    if (uses.has("ignoredWebhook") && ports.length <= 1)
      return { level: "auxiliary", evidence: "ignoredWebhooks" };
    // Clients of a headless Service can connect to any port of the pods.
    if (
      ports.length === 0 &&
      service.ports.length > 0 &&
      (!service.headless || allAre((one) => this.#hasOnlyMonitoringPorts(one)))
    )
      return { level: "auxiliary", evidence: "monitoringPorts" };
    if (uses.has("telemetry")) return { level: "auxiliary", evidence: "telemetry" };
    // If the input has no other Service with clients, this one is what it is installed for.
    if (workloads.length === 0 || !this.#hasOtherService(isBackend)) return undefined;
    if (workloads.every((one) => this.#isTool(one, ports))) return { level: "auxiliary", evidence: "tool" };
    // The remaining evidence is the lack of callers, which shows nothing if their settings are unknown.
    if (!this.#knowsSettingsIn(service.metadata.namespace)) return undefined;
    if (this.#isBesideCalledPrimary(name, workloads))
      return { level: "auxiliary", evidence: "uncalledReplicas" };
    const isNamedWorker = [name, ...workloads].every((one) => WORKER_NAME.test(parseSubject(one).name));
    return isNamedWorker && !ports.some((port) => REQUEST_PORT.test(port.name ?? ""))
      ? { level: "background", evidence: "uncalledWorker" }
      : undefined;
  }

  /** The Services of a worker get no requests in the trials, mostly because they look like ones for metrics. */
  ofWorker(worker: string): Importance {
    const services = this.servicesOf(worker).filter((one) => this.#clientsOf(one) === "metrics");
    const use = services
      .flatMap((one) => this.#usesOf(one))
      .find(({ kind }) => kind === "needed" || kind === "route" || kind === "meshRoute");
    if (use !== undefined) return { level: "critical", evidence: "used", service: use.service, by: use.by };
    if (this.#isTool(worker)) return { level: "auxiliary", evidence: "tool" };
    return { level: "background", evidence: services.length > 0 ? "metricsService" : "noService" };
  }

  /** A route within a mesh counts too, because it shows that the Service has clients. */
  isExposed(service: string): boolean {
    return this.isExposedOutside(service) || this.#usesOf(service).some(({ kind }) => kind === "meshRoute");
  }

  isExposedOutside(service: string): boolean {
    const addresses = this.#input.fields.get(service)?.manifest().in("spec", "externalIPs").value;
    return (
      this.#clientsOf(service) === "outside" ||
      (Array.isArray(addresses) && addresses.length > 0) ||
      this.hasRoute(service)
    );
  }

  /** An Ingress is not among these routes. */
  hasRoute(service: string): boolean {
    return this.#usesOf(service).some(({ kind }) => kind === "route");
  }

  isDashboard(name: string): boolean {
    const service = this.#objects.get(name);
    const workloads = this.#backends.get(name) ?? [];
    if (service?.kind !== "Service" || workloads.length === 0) return false;
    const ports = service.ports.filter((port) => !isForMonitoring(port));
    return workloads.every((workload) => this.#runsDashboard(workload, ports));
  }

  callersOf(service: string): string[] {
    return this.#usesOf(service).flatMap(({ kind, by }) => (kind === "needed" ? by : []));
  }

  servicesOf(workload: string): string[] {
    this.#selections ??= Map.groupBy(
      [...this.#backends].flatMap(([service, workloads]) =>
        workloads.map((workload) => ({ service, workload })),
      ),
      (selection) => selection.workload,
    );
    return this.#selections.get(workload)?.map(({ service }) => service) ?? [];
  }

  /** Looks at the containers behind these ports, or else at all. A database with an exporter as its sidecar is no tool. */
  #isTool(workload: string, ports: readonly ServicePort[] = []): boolean {
    const spec = this.#specOf(workload);
    if (spec === undefined) return false;
    const all = spec.containers.filter(({ name }) => !KNOWN_PRODUCTS.meshes.injectors.has(name));
    const hasMetricsService = this.servicesOf(workload).some((one) => this.#clientsOf(one) === "metrics");
    const runsTool = (container: Container): boolean => {
      const program = imageName(container.image);
      if (!/[-_]exporter$/.test(program)) return isToolName(program) || runsDashboard(container);
      // Applications export documents and data too.
      const numbers = [...container.ports.map((one) => one.containerPort), ...ports.map((one) => one.port)];
      return hasMetricsService || container.ports.some(isMetricsPort) || numbers.some(isExporterPort);
    };
    // A pause container reserves capacity. Behind a Service, it stands in for a real application.
    if (ports.length === 0) return all.every((one) => runsTool(one) || imageName(one.image) === "pause");
    // A console can be part of the application's image, as Flower is of Airflow's.
    return ports.every(
      (port) => isToolName(port.name ?? "") || [targetContainer(spec, port) ?? all].flat().every(runsTool),
    );
  }

  /** Argo CD's server is the console of a controller. */
  #runsDashboard(workload: string, ports: readonly ServicePort[]): boolean {
    const spec = this.#specOf(workload);
    if (spec === undefined || ports.length === 0) return false;
    const behind = ports.flatMap((port) => targetContainer(spec, port) ?? spec.containers);
    return this.#isOfControllerSystem(workload) || behind.every(runsDashboard);
  }

  #isController(workload: string): boolean {
    const [object, spec] = [this.#objects.get(workload), this.#specOf(workload)];
    if (object === undefined || spec === undefined) return false;
    if (this.#isOfControllerSystem(workload)) return true;
    const { name, namespace } = object.metadata;
    const isOnHost =
      spec.hostNetwork || spec.containers.some(({ ports }) => ports.some(({ hostPort }) => hostPort > 0));
    const account = this.#input.fields
      .get(workload)
      ?.manifest()
      .in("spec", "template", "spec", "serviceAccountName").value;
    const isProxy = [name, ...spec.containers.slice(0, 1).map(({ image }) => imageName(image))].some(
      (one) => PROXY_NAME.test(one) && one !== METRICS_PROXY,
    );
    if (!CONTROLLER_NAME.test(name) || isProxy || isOnHost) return false;
    if (typeof account !== "string" || account === "default") return false;
    return (
      isKnownController(object.metadata, spec) ||
      hasControllerRoles({ namespace, name: account }, this.#input.manifests)
    );
  }

  #isOfControllerSystem(workload: string): boolean {
    return CONTROLLER_SYSTEMS.includes(
      this.#objects.get(workload)?.metadata.labels["app.kubernetes.io/part-of"] ?? "",
    );
  }

  #isMonitoring(workload: string): boolean {
    return MONITORING_SYSTEM.test(
      this.#objects.get(workload)?.metadata.labels["app.kubernetes.io/name"] ?? "",
    );
  }

  #hasOnlyMonitoringPorts(workload: string): boolean {
    const ports = this.#specOf(workload)?.containers.flatMap((container) => container.ports) ?? [];
    return ports.length > 0 && ports.every(isForMonitoring);
  }

  #specOf(workload: string): PodSpec | undefined {
    const object = this.#objects.get(workload);
    return object && podSpecOf(object);
  }

  #knowsSettingsIn(namespace: string): boolean {
    const { objects, settings } = this.#input;
    return this.#knowsSettings.getOrInsertComputed(namespace, () =>
      objects
        .filter((object) => isWorkload(object) && object.metadata.namespace === namespace)
        .every((workload) => settings?.configuration.missingSourcesOf(workload).length === 0),
    );
  }

  #isBesideCalledPrimary(service: string, replicas: readonly string[]): boolean {
    return (
      REPLICAS_SUFFIX.test(service) &&
      PRIMARY_SUFFIXES.flatMap((suffix) => this.#usesOf(service.replace(REPLICAS_SUFFIX, suffix))).some(
        ({ kind, by }) => kind === "needed" && !replicas.includes(by),
      )
    );
  }

  #hasOtherService(isLeftOut: (workload: string) => boolean): boolean {
    return this.#input.requested.some((service) =>
      this.#backends.get(service)?.some((workload) => !isLeftOut(workload)),
    );
  }

  #usesOf(service: string): readonly Use[] {
    this.#uses ??= usesByService(this.#input);
    return this.#uses.get(service) ?? [];
  }

  #clientsOf(service: string): ServiceClients | undefined {
    this.#clients ??= serviceClients(this.#input.objects);
    return this.#clients.get(qualifiedName(service));
  }
}

function isToolName(name: string): boolean {
  return TOOLS.some((pattern) => pattern.test(name));
}

function runsDashboard({ image }: Container): boolean {
  return DASHBOARD.test(imageName(image)) || DASHBOARD_IMAGE.test(image);
}

function isExporterPort(port: number): boolean {
  return port >= EXPORTER_PORTS.first && port <= EXPORTER_PORTS.last;
}

/** The only port of a Service often has no name, but names the container's port. */
function isForMonitoring({ name, targetPort }: Pick<ServicePort, "name" | "targetPort">): boolean {
  const own = name || (typeof targetPort === "string" ? targetPort : "");
  return isMetricsPort({ name: own }) || HEALTH_PORT.test(own);
}
