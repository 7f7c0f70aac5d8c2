/** Decides from the manifests alone which Services have clients, and where those clients are. */
import type { KubernetesObject } from "../api/objects.ts";
import type { Service, ServicePort } from "../api/services.ts";
import { exposingRoutes } from "./exposure.ts";
import { ownersOf, PodIndex, type PodSource } from "./pod-index.ts";
import { targetContainer } from "./target-ports.ts";
import { isWorkload, workloadSize } from "./workload-kinds.ts";

/**
 * - `outside`: a LoadBalancer or NodePort Service, or the backend of an Ingress, HTTPRoute or TargetGroupBinding.
 * - `inCluster`: any other Service that applications call.
 * - `peers`: the Service only lets the members of an application find each other.
 * - `member`: it is the address of one member of a StatefulSet, and clients have another Service for all of them.
 * - `metrics`: only a monitoring system scrapes it.
 * - `nodeLocal`: its clients are on the pod's own node and fail together with it.
 * - `noPods`: it selects no pod that keeps running.
 */
export type ServiceClients =
  "outside" | "inCluster" | "peers" | "member" | "metrics" | "nodeLocal" | "noPods";

/** Returns the clients of every Service, by `namespace/name`, in the order of the objects. */
export function serviceClients(objects: readonly KubernetesObject[]): Map<string, ServiceClients> {
  const routed = new Set(
    exposingRoutes(objects)
      .flatMap(({ rules }) => rules)
      .flatMap(({ backends }) => backends.map(({ service }) => service)),
  );
  for (const object of objects) if (object.kind === "TargetGroupBinding") routed.add(object.service);
  const index = new PodIndex(objects);
  const services = objects
    .filter((object) => object.kind === "Service")
    .map((service) => {
      const pods = index
        .behind(service)
        .filter(({ object }) => !isWorkload(object) || workloadSize(object) !== 0);
      return { service, backends: ownersOf(pods), isScraped: isForMetrics(service, pods) };
    });
  const reachedOtherwise = new Set(
    services.flatMap(({ service, backends, isScraped }) =>
      mayBeForPeers(service) || isScraped || isForOneMember(service) ? [] : backends,
    ),
  );
  const reachedAsWhole = new Set(
    services.flatMap(({ service, backends }) => (isForOneMember(service) ? [] : backends)),
  );
  return new Map(
    services.map(({ service, backends, isScraped }): [string, ServiceClients] => {
      const name = `${service.metadata.namespace}/${service.metadata.name}`;
      if (backends.length === 0) return [name, "noPods"];
      if (isForOneMember(service) && backends.every((one) => reachedAsWhole.has(one)))
        return [name, "member"];
      if (routed.has(name)) return [name, "outside"];
      if (isScraped) return [name, "metrics"];
      if (service.type !== "ClusterIP") return [name, "outside"];
      const isDuplicate = mayBeForPeers(service) && backends.every((one) => reachedOtherwise.has(one));
      if (isDuplicate || isNamedForPeers(service)) return [name, "peers"];
      return [name, service.routing?.internalLocal === true ? "nodeLocal" : "inCluster"];
    }),
  );
}

const METRICS_WORD = /(?:^|-)(?:metrics?|exporter|prom|prometheus|telemetry|monitoring)(?:-|$)/;
const METRICS_SERVICE = /-(?:metrics|exporter)(?:-service|-svc)?$/;
const CONTROLLER_SERVICE = /(?:^|-)(?:operator|controller|controller-manager)(?:-service|-svc)?$/;
const PEER_WORD = /(?:^|-)(?:gossip|memberlist|peers?|raft|serf(?:lan|wan)?|jgroups|epmd|transport)(?:-|$)/;
const PEER_SERVICE = /-(?:gossip|gossip-ring|memberlist|peers?|discovery)$/;
const PROMETHEUS_SERVICE = /prometheus(?:-server)?$/;
export const METRICS_PROXY = "kube-rbac-proxy";

/** Returns the end of a name that says who calls a Service of that name, such as `-metrics`. It can be empty. */
export function tellingSuffix(name: string): string {
  const [longest] = [METRICS_SERVICE, CONTROLLER_SERVICE, PEER_SERVICE, PROMETHEUS_SERVICE]
    .flatMap((pattern) => pattern.exec(name)?.[0] ?? [])
    .sort((a, b) => b.length - a.length);
  return longest?.replace(/^-?/, "-") ?? "";
}

export function isMetricsPort({ name = "" }: Pick<ServicePort, "name">): boolean {
  return METRICS_WORD.test(name);
}

export function isForMetrics({ metadata, ports }: Service, pods: readonly PodSource[]): boolean {
  // Controllers put kube-rbac-proxy in front of their metrics, and often name its port only "https".
  const isProxied = (port: ServicePort) =>
    CONTROLLER_SERVICE.test(metadata.name) &&
    pods.some(({ spec }) => targetContainer(spec, port)?.image.includes(METRICS_PROXY));
  // Prometheus itself often names its only port after itself.
  const isScraped = (port: ServicePort) =>
    (isMetricsPort(port) && !PROMETHEUS_SERVICE.test(metadata.name)) || isProxied(port);
  return METRICS_SERVICE.test(metadata.name) || (ports.length > 0 && ports.every(isScraped));
}

/** Such a Service is for peers if clients have another way to its pods. */
function mayBeForPeers({ headless, publishNotReadyAddresses }: Service): boolean {
  return headless || publishNotReadyAddresses;
}

/**
 * Brokers and replica sets advertise each member under a Service of its own, which has the ordinal in its name. Under
 * another name, such as db-primary, a Service for one pod is what clients use.
 */
function isForOneMember(service: Service): boolean {
  return selectsOnePod(service) && /\d(?:-|$)/.test(service.metadata.name);
}

export function selectsOnePod({ selector = {} }: Service): boolean {
  return "statefulset.kubernetes.io/pod-name" in selector || "apps.kubernetes.io/pod-index" in selector;
}

function isNamedForPeers(service: Service): boolean {
  const { metadata, ports } = service;
  const hasOnlyPeerPorts = ports.every(({ name = "" }) => PEER_WORD.test(name));
  return (
    mayBeForPeers(service) && (PEER_SERVICE.test(metadata.name) || (ports.length > 0 && hasOnlyPeerPorts))
  );
}
