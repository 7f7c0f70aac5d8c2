/** The two views of a Service: the endpoints that the proxies know, and the pods that really serve. */

import type { StorageFault } from "../../base/metrics/storage-faults.ts";
import type { NamedOutage as ApplicationOutage } from "../applications/application.ts";
import type { Commit } from "../applications/commit.ts";
import type { PodRecord } from "../store/records.ts";
import type { ExternalServices } from "./external-services.ts";
import type { EndpointDetails } from "./rules/endpoint-choice.ts";

/** The endpoints in the proxies' view, which lags behind the real state. */
export interface ObservedEndpoints {
  endpoints(service: number, centre: number): readonly number[];
  details?(service: number, centre: number): EndpointDetails | undefined;
  /** Returns the centre whose view the callers use. For a global Service, it can be in another cluster. */
  viewedCentre?(service: number, centre: number): number;
  onChange(listener: (service: number, centre: number) => void): void;
}

/** A terminating pod that is `draining` refuses new connections and finishes its requests. One that was `killed` got SIGKILL. */
export type Shutdown = "draining" | "killed" | undefined;

/** The real state of the pods, as the kubelets know it. */
export interface ServingPods {
  readonly external?: ExternalServices | undefined;
  /** With `service`, the answer is for that Service: a database replica may serve reads but not writes. */
  isServing(pod: PodRecord, service?: number): boolean;
  /**
   * Returns what a write through the Service waits for, if the pod belongs to a store. A pod whose writes are all
   * stalled is not serving, but it accepts requests and answers those that only read.
   */
  commitOf?(pod: PodRecord, service: number): Commit | undefined;
  /** Whether the mesh proxy in the pod accepts requests although the application does not listen. */
  hasOnlyProxy?(pod: PodRecord): boolean;
  shutdownOf?(pod: PodRecord): Shutdown;
  /** Returns why a pod's application does not serve the Service although the pod runs, if that is the case. */
  applicationOutage?(pod: PodRecord, service?: number): ApplicationOutage | undefined;
  /** Returns the fault of replicated storage that keeps the pod, or any replacement, from serving. */
  storageFault?(pod: PodRecord): StorageFault | undefined;
  onServing(listener: (pod: PodRecord) => void): void;
}
