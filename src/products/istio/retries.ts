/** Decides how Istio's proxy retries requests and ejects pods. */
import { MILLISECOND, SECOND } from "../../base/units/time.ts";
import { SILENCE_US } from "../../cluster/network/rules/outcome.ts";
import type { MeshRetries } from "../../kube/api/meshes.ts";
import { NO_RETRIES, type ProxiedRequests, type ProxyPolicy } from "../../scenario/compile/mesh-facet.ts";

/** pilot/pkg/networking/core/route/retry/retry.go. The conditions do not include the status 503. */
const DEFAULT_RETRIES: MeshRetries = {
  attempts: 2,
  perTryTimeoutUs: undefined,
  retryOn: ["connect-failure", "refused-stream", "unavailable", "cancelled"],
};
/** pkg/config/mesh/mesh.go. */
const CONNECT_TIMEOUT_US = 10 * SECOND;

/** The conditions are those of wouldRetryFromReset and wouldRetryFromHeaders in Envoy's retry_state_impl.cc. */
export function proxyPolicy({
  protocol,
  rule,
  trafficPolicy,
  clientTimeoutUs,
}: ProxiedRequests): ProxyPolicy {
  const { loadBalancer, connectionPool, outlierDetection } = trafficPolicy;
  const { attempts, perTryTimeoutUs = Infinity, retryOn } = rule?.retries ?? DEFAULT_RETRIES;
  const retriesOn = (...conditions: string[]): boolean =>
    (retryOn.length > 0 ? retryOn : DEFAULT_RETRIES.retryOn).some((condition) =>
      conditions.includes(condition),
    );
  const connectUs = connectionPool?.connectTimeoutUs ?? CONNECT_TIMEOUT_US;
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
