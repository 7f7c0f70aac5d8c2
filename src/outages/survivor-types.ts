/** What can be said about the capacity that a failure leaves. Every statement of the terminal and the pages derives from it. */

import type { StateName } from "../base/metrics/cluster-state.ts";
import type { BusyWorkload } from "../base/metrics/replication.ts";

/** The answer of a plan's placement test for one loss, on the scenario's own nodes. Shards store it. */
export interface LossFit {
  /** The workloads with a pod that finds no node in some order of the pods. It is empty if the nodes are enough. */
  readonly pending: readonly string[];
  /** The resources that those pods lack, such as `cpu`. It is absent if only their scheduling rules keep them from the nodes. */
  readonly lacking?: readonly string[];
  /** Set if the scenario allows some pods to stay Pending, which the test then does not count. */
  readonly allowsPending?: true;
}

/** Whether the pods that are left serve the load that `workload.load` gives them, in the runs of one failure. */
export type LoadAnswer =
  | {
      readonly kind: "overloaded";
      /** A workload, or a Service if only its response times show the overload. */
      readonly of: string;
      /** It is absent if only the response times show the overload. */
      readonly seconds?: number;
      /** Set if the overload lasted until the repair or the end of the run. */
      readonly isLasting?: true;
    }
  /** The work needs more cores than are left, although too few requests failed in the runs to show that. */
  | { readonly kind: "tooFewCores" }
  /** Requests keep failing for another reason, so the pods never got the whole load. */
  | { readonly kind: "notRecovered" }
  | {
      readonly kind: "carried";
      /** Set if the busy pods fail a noticeable fraction of the requests, which is too small to be an outage. */
      readonly failingFraction?: number;
    };

/** The same answer for one run of the challenge in another state. Shards store it. */
export interface StateLoad {
  readonly policy: string;
  readonly failure: string;
  readonly state: StateName;
  /** Whether the state has the peak of the traffic. */
  readonly isPeak: boolean;
  readonly load: LoadAnswer;
  readonly busiest?: BusyWorkload;
}

export interface Survivors {
  /** It is absent unless the test was made. */
  readonly fit?: LossFit;
  /** It is absent unless requests have a cost. */
  readonly load?: LoadAnswer;
  /** Set if `load` comes from another state than the written one. */
  readonly state?: StateName;
  /** The cores that the workloads which lose pods use at normal traffic. It is absent unless that is known for all of them. */
  readonly workCores?: number;
  /** The workloads that requests need and whose load is not given, apart from data stores. */
  readonly withoutLoad?: readonly string[];
  /** Whether the failure was simulated at the peak of the traffic. It is absent if the traffic is constant. */
  readonly peak?: "tried" | "untried";
}
