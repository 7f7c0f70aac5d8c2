/** How the proxies of a service mesh send their clients' requests to pods. */
import type { Labels } from "../../kube/api/metadata.ts";
import type { RetryPolicy } from "../entry-points/entry-point.ts";
import type { PassiveHealth } from "../entry-points/rules/passive.ts";

export interface MeshModel {
  readonly routes: readonly MeshRouteModel[];
  /** What can change the results of a Service, named as `service/NAMESPACE/NAME`, and is not simulated. */
  readonly gaps: readonly { readonly service: string; readonly reason: string }[];
}

export interface MeshRouteModel {
  /** The Service that the clients ask for, as `namespace/name`. */
  readonly service: string;
  /** The calling workload, or undefined for the Service's users. */
  readonly from: string | undefined;
  /** The proxy picks a pod for each HTTP request, but only one for each connection of another protocol. */
  readonly isHttp: boolean;
  /** The VirtualService, as `namespace/name`, if it names subsets or other Services. */
  readonly splitBy: string | undefined;
  readonly destinations: readonly MeshDestinationModel[];
}

export interface MeshDestinationModel {
  /** The Service whose endpoints get the requests, as `namespace/name`. */
  readonly service: string;
  /** No pod is in a subset whose `labels` are undefined. */
  readonly subset: { readonly name: string; readonly labels: Labels | undefined } | undefined;
  readonly fraction: number;
  /** The workloads that have these endpoints. */
  readonly workloads: readonly string[];
  readonly retries: Omit<RetryPolicy, "activePods">;
  /** The shortest timeout of the route in µs, if it ends before the client's. The simulation does not read it. */
  readonly timeoutUs?: number;
  /** `silenceMs` is the time after which a try at a pod that does not respond counts as an error. */
  readonly ejection: (PassiveHealth & { readonly silenceMs: number }) | undefined;
}
