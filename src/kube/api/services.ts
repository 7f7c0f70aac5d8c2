/** Services and their routing settings. */
import type { Labels, ObjectMeta } from "./metadata.ts";

export interface ServicePort {
  readonly name?: string;
  readonly port: number;
  readonly protocol: string;
  readonly appProtocol?: string;
  readonly nodePort?: number;
  /** The pods' port, by number or name. It defaults to `port`. */
  readonly targetPort?: number | string;
}

/** The settings that restrict which endpoints a node sends requests to. */
export interface ServiceRouting {
  /**
   * Whether externalTrafficPolicy is Local, so that a node forwards external traffic only to its own pods.
   * `internalLocal` says whether internalTrafficPolicy is Local.
   */
  readonly externalLocal: boolean;
  readonly internalLocal: boolean;
  /** Whether trafficDistribution prefers endpoints in the same zone, as long as there are any. */
  readonly prefersZone: boolean;
  /** Set for trafficDistribution PreferSameNode, which prefers the node's own endpoints to those of its zone. */
  readonly prefersNode?: true;
  /** Set for the annotation `service.kubernetes.io/topology-mode: Auto`, which overrides trafficDistribution. */
  readonly autoHints?: true;
  /** Set for sessionAffinity ClientIP, which sends a client's requests to the same pod. */
  readonly sticky?: true;
}

export interface Service {
  readonly kind: "Service";
  readonly metadata: ObjectMeta;
  /** If undefined, the Service selects no pods, and its endpoints are managed manually. */
  readonly selector?: Labels;
  readonly type: "ClusterIP" | "NodePort" | "LoadBalancer" | "ExternalName";
  /** The controller that creates its load balancer, if it is not the cloud provider's default one. */
  readonly loadBalancerClass?: string;
  /** True for clusterIP None. Clients get the pods' addresses from DNS and bypass kube-proxy. */
  readonly headless: boolean;
  /** Whether pods are endpoints even if they are not Ready. */
  readonly publishNotReadyAddresses: boolean;
  /**
   * The Service's restrictions on which endpoints a node uses. If this is undefined, any endpoint can be
   * used.
   */
  readonly routing?: ServiceRouting;
  readonly ports: readonly ServicePort[];
  /** Set on the stand-in for an invalid backend of a route. It says what is wrong with the backend. */
  readonly invalidBackend?: string;
  /** Set if it has no endpoints, because no container declares the target port of this name. */
  readonly unreachablePort?: string;
  /** `external/NAME`, if it leads to an entry of `spec.external`. */
  readonly externalStore?: string;
}

/** gRPC-Web is left out, because browsers send it through a proxy. */
const MULTIPLEXED = /(?:^|[-/])(?:grpcs?(?!-?web)|h2c?|http2)(?:-|$)/i;
/** The port of gRPC's examples and of many servers, and that of OTLP over gRPC. */
const GRPC_PORTS: ReadonlySet<number> = new Set([50_051, 4317]);

/** Whether the port seems to carry gRPC or HTTP/2. */
export function isMultiplexed({ port, targetPort, protocol, name, appProtocol }: ServicePort): boolean {
  const signs = appProtocol === undefined ? [name, port, targetPort] : [appProtocol];
  return (
    protocol === "TCP" &&
    signs.some((sign = "") => (typeof sign === "number" ? GRPC_PORTS.has(sign) : MULTIPLEXED.test(sign)))
  );
}
