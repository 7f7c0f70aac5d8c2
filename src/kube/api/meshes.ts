/** The service meshes that are simulated, and Istio's routing objects. */
import { type Micros, SECOND } from "../../base/units/time.ts";
import type { Labels, ObjectMeta } from "./metadata.ts";

export type MeshName = "Istio" | "Linkerd";

type ProxyAmounts = Readonly<Record<"requests" | "limits", Readonly<Record<string, string>>>>;

export interface InjectedSidecar {
  /** The name of the injected container. */
  readonly container: string;
  readonly image: string;
  readonly resources: ProxyAmounts;
  /** The annotations that override `resources`. */
  readonly resourceAnnotations: ProxyAmounts;
}

export interface Mesh extends InjectedSidecar {
  readonly name: MeshName;
  /** The annotations that choose between a native sidecar and a regular container, the strongest first. */
  readonly nativeAnnotations: readonly string[];
  /** Matches the images of a control plane from before native sidecars became the default. */
  readonly oldControlPlane: RegExp;
  /** The release that made them the default. */
  readonly nativeSince: string;
  /** How long a proxy that is a regular container accepts requests after SIGTERM. */
  readonly drainUs: Micros;
  /** The setting that changes this time. */
  readonly drainSetting: string;
}

/**
 * Istio 1.32: values.yaml and files/injection-template.yaml of the chart istio-discovery, and pkg/config/mesh/mesh.go.
 * Linkerd 2.20: values.yaml of the chart linkerd-control-plane, partials/templates/_proxy.tpl and pkg/k8s/labels.go.
 */
export const MESHES: Readonly<Record<MeshName, Mesh>> = {
  Istio: {
    name: "Istio",
    container: "istio-proxy",
    image: "docker.io/istio/proxyv2",
    resources: { requests: { cpu: "100m", memory: "128Mi" }, limits: { cpu: "2", memory: "1Gi" } },
    resourceAnnotations: {
      requests: { cpu: "sidecar.istio.io/proxyCPU", memory: "sidecar.istio.io/proxyMemory" },
      limits: { cpu: "sidecar.istio.io/proxyCPULimit", memory: "sidecar.istio.io/proxyMemoryLimit" },
    },
    nativeAnnotations: ["sidecar.istio.io/nativeSidecar"],
    oldControlPlane: /\/pilot:1\.(?:1?\d|2[0-6])\./,
    nativeSince: "1.27",
    drainUs: 5 * SECOND,
    drainSetting: "terminationDrainDuration",
  },
  Linkerd: {
    name: "Linkerd",
    container: "linkerd-proxy",
    image: "cr.l5d.io/linkerd/proxy",
    resources: { requests: {}, limits: {} },
    resourceAnnotations: {
      requests: {
        cpu: "config.linkerd.io/proxy-cpu-request",
        memory: "config.linkerd.io/proxy-memory-request",
      },
      limits: { cpu: "config.linkerd.io/proxy-cpu-limit", memory: "config.linkerd.io/proxy-memory-limit" },
    },
    nativeAnnotations: ["", "beta.", "alpha."].map(
      (stage) => `config.${stage}linkerd.io/proxy-enable-native-sidecar`,
    ),
    oldControlPlane: /linkerd\/controller:(?:\w+-2\.1?\d\.|edge-2[0-5]\.)/,
    nativeSince: "2.20",
    drainUs: 0,
    drainSetting: "config.alpha.linkerd.io/proxy-wait-before-exit-seconds",
  },
};

/** pkg/injector/annotations and pkg/injector/patcher/sidecar_container.go in github.com/dapr/dapr. */
export const DAPR: InjectedSidecar & { readonly enabledBy: string } = {
  container: "daprd",
  image: "ghcr.io/dapr/daprd",
  enabledBy: "dapr.io/enabled",
  resources: { requests: {}, limits: {} },
  resourceAnnotations: {
    requests: { cpu: "dapr.io/sidecar-cpu-request", memory: "dapr.io/sidecar-memory-request" },
    limits: { cpu: "dapr.io/sidecar-cpu-limit", memory: "dapr.io/sidecar-memory-limit" },
  },
};

export const INJECTED_SIDECARS: readonly InjectedSidecar[] = [...Object.values(MESHES), DAPR];

export function isProxyContainer(name: string): boolean {
  return INJECTED_SIDECARS.some(({ container }) => container === name);
}

/** The label or annotation with which a pod asks for Istio's proxy, or declines it. */
export const ISTIO_INJECT = "sidecar.istio.io/inject";

/** The annotation with an Istio proxy's own settings, as YAML. */
export const ISTIO_PROXY_CONFIG = "proxy.istio.io/config";

/** An estimate of the time that a running proxy needs to get its certificate and configuration. */
export const PROXY_START_US = 2 * SECOND;

/** How the proxy in a pod starts and stops. All requests to the pod pass through it. */
export interface MeshProxy {
  readonly mesh: MeshName;
  /** Whether the application starts only when the proxy is ready. */
  readonly holdsApplication: boolean;
  /** How long the proxy accepts requests after the pod's termination has begun. */
  readonly drainUs: Micros;
  /** Whether it also stays for as long as the application runs. */
  readonly outlivesApplication: boolean;
}

export type MeshObject = VirtualService | DestinationRule;

export function isMeshObject(object: { readonly kind: string }): object is MeshObject {
  return object.kind === "VirtualService" || object.kind === "DestinationRule";
}

interface IstioObject {
  readonly metadata: ObjectMeta;
  /** An invalid object is not simulated. Of one that is defined in different ways, the last definition is. */
  readonly flaw?: "invalid" | "redefined";
}

export interface VirtualService extends IstioObject {
  readonly kind: "VirtualService";
  /** The host names whose requests the proxies of pods route by these rules. It is empty if only gateways do. */
  readonly meshHosts: readonly string[];
  readonly hasGateways: boolean;
  /** The rules that a request can reach, in order. */
  readonly rules: readonly MeshRule[];
}

export interface MeshRule {
  /** False if the rule matches every request. */
  readonly isConditional: boolean;
  readonly isHttp: boolean;
  /** The destinations that have a weight. Their fractions sum to 1, unless there are none. */
  readonly destinations: readonly {
    readonly host: string;
    readonly subset: string | undefined;
    readonly fraction: number;
  }[];
  readonly timeoutUs: Micros | undefined;
  readonly retries: MeshRetries | undefined;
  /** The fields that can make requests fail and are not simulated. */
  readonly unsimulated: readonly string[];
}

export interface MeshRetries {
  /** The number of further tries. */
  readonly attempts: number;
  readonly perTryTimeoutUs: Micros | undefined;
  /** Envoy's conditions and status codes. It is empty for the default ones. */
  readonly retryOn: readonly string[];
}

export interface DestinationRule extends IstioObject {
  readonly kind: "DestinationRule";
  readonly host: string;
  readonly policy: TrafficPolicy;
  readonly subsets: readonly {
    readonly name: string;
    readonly labels: Labels;
    readonly policy: TrafficPolicy;
  }[];
  /** As in {@link MeshRule}. */
  readonly unsimulated: readonly string[];
}

/** Each member that a subset has replaces that of its DestinationRule. */
export interface TrafficPolicy {
  readonly loadBalancer?: { readonly isHashed: boolean };
  readonly connectionPool?: { readonly connectTimeoutUs: Micros | undefined };
  readonly outlierDetection?: {
    /** The number of consecutive errors that ejects a pod. Infinity means that none does. */
    readonly errors: number;
    readonly baseEjectionUs: Micros;
    readonly maxEjectionPercent: number;
    readonly minHealthPercent: number;
  };
}
