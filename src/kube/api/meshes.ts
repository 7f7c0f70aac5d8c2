/** What the simulation knows of service meshes: the proxy in a pod, and the objects by which proxies route requests. */
import { type Micros, SECOND } from "../../base/units/time.ts";
import type { Labels, ObjectMeta } from "./metadata.ts";

/** An estimate of the time that a running proxy needs to get its certificate and configuration. */
export const PROXY_START_US = 2 * SECOND;

/** The products that inject a container, by the name of that container. */
export type Injectors = ReadonlyMap<string, { readonly name: string; readonly isMeshProxy: boolean }>;

/** How the proxy in a pod starts and stops. All requests to the pod pass through it. */
export interface MeshProxy extends ProxyLifecycle {
  /** The name of the mesh, as messages show it. */
  readonly mesh: string;
  /** The name of the proxy's container. */
  readonly container: string;
  /** The setting that changes `drainUs`. */
  readonly drainSetting: string;
}

export interface ProxyLifecycle {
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

interface RoutingObject {
  readonly metadata: ObjectMeta;
  /** An invalid object is not simulated. Of one that is defined in different ways, the last definition is. */
  readonly flaw?: "invalid" | "redefined";
}

export interface VirtualService extends RoutingObject {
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

export interface DestinationRule extends RoutingObject {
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
