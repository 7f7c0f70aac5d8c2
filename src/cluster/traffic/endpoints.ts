/** The two views of a Service: the endpoints that the proxies know, and the pods that really serve. */
import type { PodRecord } from "../store/records.js";

/** The proxies' belief. */
export interface BelievedEndpoints {
  endpoints(service: number, centre: number): readonly number[];
  onChange(listener: (service: number, centre: number) => void): void;
}

/** The kubelets' truth. */
export interface ServingPods {
  isServing(pod: PodRecord): boolean;
  onServing(listener: (pod: PodRecord) => void): void;
}
