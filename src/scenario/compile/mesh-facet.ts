/**
 * The form of src/products/NAME/mesh.ts: what a mesh does with requests, and what a result assumes about it. The reader gets
 * the rest from the product's objects.ts (kube/read/meshes.ts).
 */
import type { Micros } from "../../base/units/time.ts";
import type { MeshDestinationModel } from "../../cluster/model/mesh.ts";
import type { MeshRule, TrafficPolicy } from "../../kube/api/meshes.ts";
import type { Labels } from "../../kube/api/metadata.ts";
import type { Service } from "../../kube/api/services.ts";
import type { WorkloadObject } from "../../kube/api/workloads.ts";

export interface MeshFacet {
  /** The name of its proxy or sidecar in objects.ts. */
  readonly name: string;
  /** Set if objects.ts has a `proxy`. */
  readonly proxy?: ProxyBehaviour;
  /** Returns what the result assumes about the mesh, as clauses. It is called even if no pod uses the mesh. */
  assumptions?(workloads: InjectedWorkloads): string[];
  /** The port names and `appProtocol` values that declare a protocol. They apply in every mesh, and the first match decides. */
  readonly portProtocols?: readonly (readonly [RegExp, Protocol])[];
  /** Returns the name of a mode that the labels of a namespace switch on, and in which its Services get no routes. */
  unsimulatedModeOf?(namespaceLabels: Labels): string | undefined;
  /** Matches the annotations that decide where requests go. Clusters that stand in for each other should agree on them. */
  readonly routingAnnotations?: RegExp;
  /** The annotation of a Service that makes the proxies eject its pods. */
  readonly ejectionAnnotation?: string;
  /** The mesh's charts give every gateway this port, so its name says nothing about the protocol of the clients. */
  readonly gatewayPort?: { readonly name: string; readonly port: number };
}

export interface ProxyBehaviour {
  /** How the proxy of a client retries these requests, and when it ejects a pod. */
  policy(requests: ProxiedRequests): ProxyPolicy;
  /**
   * Returns the annotations to set on a pod with `annotations`, so that its proxy accepts requests for this long after
   * SIGTERM. It returns undefined if it cannot read those that the pod has. This is not in edits.ts, because `check` needs it too.
   */
  drainAnnotations(annotations: Labels, seconds: number): Labels | undefined;
}

/** The workloads of a scenario after injection. */
export interface InjectedWorkloads {
  readonly all: readonly WorkloadObject[];
  /** Those that have the proxy of no mesh. */
  readonly withoutProxy: readonly WorkloadObject[];
}

export type Protocol = "http" | "http2" | "grpc" | "tcp";

/** The requests of one client to one destination. */
export interface ProxiedRequests {
  readonly protocol: Protocol;
  /** The Service whose endpoints get them. */
  readonly service: Service;
  /** These two come from the VirtualService and the DestinationRules. Only a mesh with `routing` follows them. */
  readonly rule: MeshRule | undefined;
  readonly trafficPolicy: TrafficPolicy;
  /** The time after which the client cancels a request. */
  readonly clientTimeoutUs: Micros;
}

export type ProxyPolicy = Pick<MeshDestinationModel, "retries" | "ejection" | "timeoutUs">;

export const NO_RETRIES = { onRefusal: false, onTimeout: false, tries: 1 } as const;
