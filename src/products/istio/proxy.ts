/**
 * The proxy of Istio 1.32: values.yaml and files/injection-template.yaml of the chart istio-discovery, and
 * pkg/config/mesh/mesh.go.
 */
import { type Micros, parseCompactDuration, SECOND } from "../../base/units/time.ts";
import type { ProxyLifecycle } from "../../kube/api/meshes.ts";
import type { Labels } from "../../kube/api/metadata.ts";
import type { PodTemplate } from "../../kube/api/pods.ts";
import type { Mesh, NamespaceMeta } from "../../kube/read/meshes.ts";
import { PROXY_CONFIG, PROXY_CONFIG_CHECK, proxyConfig } from "./proxy-config.ts";

/** The label or annotation with which a pod asks for the proxy, or declines it. */
export const INJECT = "sidecar.istio.io/inject";
/** The label of a namespace whose pods get the proxy. */
const INJECTION = "istio-injection";
/** `key` is the label that chooses the mode of a namespace or pod. */
export const AMBIENT_MODE = { name: "Istio's ambient mode", key: "istio.io/dataplane-mode" } as const;
/** How long a proxy that is a regular container accepts requests after SIGTERM by default. */
const DRAIN_US = 5 * SECOND;

export const ISTIO: Mesh = {
  name: "Istio",
  container: "istio-proxy",
  image: "docker.io/istio/proxyv2",
  resources: { requests: { cpu: "100m", memory: "128Mi" }, limits: { cpu: "2", memory: "1Gi" } },
  resourceAnnotations: {
    requests: { cpu: "sidecar.istio.io/proxyCPU", memory: "sidecar.istio.io/proxyMemory" },
    limits: { cpu: "sidecar.istio.io/proxyCPULimit", memory: "sidecar.istio.io/proxyMemoryLimit" },
  },
  // IgnoredNamespaces in pkg/kube/inject.
  ignoredNamespaces: ["kube-system", "kube-public", "kube-node-lease", "local-path-storage"],
  injects,
  impliedNamespaceLabels: ({ annotations }) =>
    annotations[INJECT] === "true" ? { [INJECTION]: "enabled" } : {},
  nativeAnnotations: ["sidecar.istio.io/nativeSidecar"],
  oldControlPlane: /\/pilot:1\.(?:1?\d|2[0-6])\./,
  nativeSince: "1.27",
  // DetectNativeSidecar in pkg/kube/inject.
  nativeKubeletMinor: 33,
  lifecycle,
  drainSetting: "terminationDrainDuration",
  // gateway-injection-template.yaml, with the values of `global.proxy`.
  gatewayReadiness: {
    port: 15_021,
    isHttp: true,
    initialDelaySeconds: 0,
    periodSeconds: 15,
    timeoutSeconds: 3,
    successThreshold: 1,
    failureThreshold: 4,
  },
  annotationChecks: [PROXY_CONFIG_CHECK],
};

/**
 * The selectors in the chart's mutatingwebhook.yaml see only labels, so the pod's annotation can prevent an injection
 * (injectRequired), but cannot cause one.
 */
function injects({ labels, annotations }: PodTemplate, namespace: NamespaceMeta): boolean {
  const revision = "istio.io/rev";
  if ((labels[INJECT] ?? annotations[INJECT]) === "false") return false;
  const injection = namespace.labels[INJECTION];
  if (injection !== undefined) return injection === "enabled";
  return revision in namespace.labels || revision in labels || labels[INJECT] === "true";
}

/** terminate in pkg/envoy/agent.go. */
function lifecycle(annotations: Labels, preStopUs: Micros): ProxyLifecycle {
  const config = proxyConfig(annotations[PROXY_CONFIG]);
  // The proxy then waits for MINIMUM_DRAIN_DURATION, which has the same default, and for its last connection.
  const waitsForConnections = config.proxyMetadata !== undefined;
  const statedUs = waitsForConnections
    ? undefined
    : parseCompactDuration(config.terminationDrainDuration ?? "");
  return {
    holdsApplication: config.holdApplicationUntilProxyStarts === true,
    drainUs: preStopUs + (statedUs ?? DRAIN_US),
    outlivesApplication: waitsForConnections,
  };
}
