/** Decides how the proxy of each mesh retries requests and ejects pods. */
import { MILLISECOND, type Micros, parseCompactDuration, SECOND } from "../../base/units/time.ts";
import type { MeshDestinationModel } from "../../cluster/model/mesh.ts";
import { SILENCE_US } from "../../cluster/network/rules/outcome.ts";
import type { MeshRetries, MeshRule, TrafficPolicy } from "../../kube/api/meshes.ts";
import type { Service, ServicePort } from "../../kube/api/services.ts";
import { isMetricsPort } from "../../kube/rules/service-clients.ts";

export type Protocol = "http" | "http2" | "grpc" | "tcp";

export type ProxyPolicy = Pick<MeshDestinationModel, "retries" | "ejection" | "timeoutUs">;

/** Istio's pilot/pkg/networking/core/route/retry/retry.go. The conditions do not include the status 503. */
const ISTIO_RETRIES: MeshRetries = {
  attempts: 2,
  perTryTimeoutUs: undefined,
  retryOn: ["connect-failure", "refused-stream", "unavailable", "cancelled"],
};
/** Istio's pkg/config/mesh/mesh.go. */
const ISTIO_CONNECT_TIMEOUT_US = 10 * SECOND;
/** parse_consecutive_params in Linkerd's policy controller. */
const LINKERD_ACCRUAL = { failures: 7, minPenaltyUs: SECOND } as const;

const NO_RETRIES = { onRefusal: false, onTimeout: false, tries: 1 } as const;

/** The names that declare a protocol (ConvertProtocol in Istio's pkg/config/kube). */
const DECLARED: readonly (readonly [RegExp, Protocol])[] = [
  [/^grpc(?:-|$)/i, "grpc"],
  [/^(?:http2(?:-|$)|kubernetes\.io\/h2c$)/i, "http2"],
  [/^(?:http(?:-|$)|kubernetes\.io\/ws$)/i, "http"],
  [/^(?:(?:tcp|udp|tls|https|mongo|mysql|redis)(?:-|$)|kubernetes\.io\/wss$)/i, "tcp"],
];

/**
 * Proxies detect the protocol of any other port, which is assumed to be HTTP unless it is one of these: Istio's
 * wellKnownPorts, Linkerd's opaquePorts, and the ports of TLS, ZooKeeper, NATS, AMQP, Cassandra and Kafka.
 */
export const TCP_PORTS: ReadonlySet<number> = new Set([
  25, 53, 3306, 27_017, 587, 4444, 5432, 6379, 9300, 11_211, 443, 8443, 2181, 4222, 5672, 9042, 9092,
]);

/** The simulation has no ports, so the first one that is not for metrics stands for all. */
export function protocolOf({ ports }: Service): Protocol {
  const port = ports.find((one) => !isMetricsPort(one)) ?? ports[0];
  return port === undefined ? "tcp" : protocolOfPort(port);
}

function protocolOfPort({ port, protocol, name = "", appProtocol = name }: ServicePort): Protocol {
  if (protocol !== "TCP") return "tcp";
  return (
    DECLARED.find(([pattern]) => pattern.test(appProtocol))?.[1] ?? (TCP_PORTS.has(port) ? "tcp" : "http")
  );
}

/**
 * The conditions are those of wouldRetryFromReset and wouldRetryFromHeaders in Envoy's retry_state_impl.cc.
 * `clientTimeoutUs` is the time after which the client cancels a request.
 */
export function istioPolicy(
  protocol: Protocol,
  rule: MeshRule | undefined,
  { loadBalancer, connectionPool, outlierDetection }: TrafficPolicy,
  clientTimeoutUs: Micros,
): ProxyPolicy {
  const { attempts, perTryTimeoutUs = Infinity, retryOn } = rule?.retries ?? ISTIO_RETRIES;
  const retriesOn = (...conditions: string[]): boolean =>
    (retryOn.length > 0 ? retryOn : ISTIO_RETRIES.retryOn).some((one) => conditions.includes(one));
  const connectUs = connectionPool?.connectTimeoutUs ?? ISTIO_CONNECT_TIMEOUT_US;
  const tryUs = attempts > 0 ? perTryTimeoutUs : Infinity;
  const routeUs = rule?.timeoutUs ?? Infinity;
  // HTTP/2 sends all requests into the connection that it has, so a connect timeout does not end them.
  const opensConnections = protocol === "http" || protocol === "tcp";
  const silenceUs = Math.min(opensConnections ? connectUs : Infinity, tryUs, routeUs);
  const ejection = outlierDetection && {
    failures: outlierDetection.errors,
    forMs: outlierDetection.baseEjectionUs / MILLISECOND,
    maxFraction: outlierDetection.maxEjectionPercent / 100,
    minHealthyFraction: outlierDetection.minHealthPercent / 100,
    silenceMs: silenceUs < clientTimeoutUs ? silenceUs / MILLISECOND : Infinity,
  };
  const used = outlierDetection?.errors === Infinity ? undefined : ejection;
  const timeoutUs = Math.min(tryUs, routeUs);
  const limit = protocol !== "tcp" && timeoutUs < clientTimeoutUs && { timeoutUs };
  // With a consistent hash, a retry goes to the same pod (DefaultConsistentHashPolicy in retry.go).
  if (protocol === "tcp" || loadBalancer?.isHashed) return { retries: NO_RETRIES, ejection: used, ...limit };
  const onReset = retriesOn("5xx", "gateway-error", "reset");
  const onRefusal = onReset || retriesOn("connect-failure", "reset-before-request");
  const waitUs = Math.min(routeUs, Number.isFinite(clientTimeoutUs) ? clientTimeoutUs : SILENCE_US);
  const onTimeout = silenceUs < waitUs && (silenceUs === tryUs ? onReset : onRefusal);
  const retries = {
    onRefusal,
    onTimeout,
    onProxyError:
      retriesOn("5xx", "gateway-error", "503") || (protocol === "grpc" && retriesOn("unavailable")),
    tries: 1 + attempts,
    ...(onTimeout && { connectTimeoutUs: silenceUs }),
  };
  return { retries, ejection: used, ...limit };
}

/**
 * Linkerd retries nothing by default. Its balancer, however, uses only endpoints that it is connected to, and of those it
 * avoids one whose requests stay pending (peak EWMA). That is modelled as unlimited tries, so the few requests that hang
 * first are not counted. A pod whose proxy answers with an error stays in use, unless failure accrual ejects it.
 */
export function linkerdPolicy(protocol: Protocol, { metadata: { annotations } }: Service): ProxyPolicy {
  if (protocol === "tcp") return { retries: NO_RETRIES, ejection: undefined };
  const setting = (suffix: string): string =>
    annotations[`balancer.linkerd.io/failure-accrual${suffix}`] ?? "";
  const ejection = {
    failures: Number(/^\d+$/.exec(setting("-consecutive-max-failures"))?.[0] ?? LINKERD_ACCRUAL.failures),
    forMs:
      (parseCompactDuration(setting("-consecutive-min-penalty")) ?? LINKERD_ACCRUAL.minPenaltyUs) /
      MILLISECOND,
    maxFraction: 1,
    silenceMs: Infinity,
  };
  const accrues = ["consecutive", "unified"].includes(setting("")) && ejection.failures > 0;
  return {
    retries: { onRefusal: true, onTimeout: true, tries: Infinity },
    ejection: accrues ? ejection : undefined,
  };
}
