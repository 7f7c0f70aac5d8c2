/** The state that Kueue's decisions read. `Kueue` in kueue.ts owns and changes it. */
import type { PreemptionReason } from "../../base/metrics/queues.ts";
import type { Micros } from "../../base/units/time.ts";
import type {
  ClusterQueue,
  FairSharingStrategy,
  PodSet,
  PodSetAssignment,
  ResourceFlavor,
} from "../../kube/api/kueue.ts";
import type { Amounts, Pairs, QuotaNode } from "./quota-tree.ts";

export interface PodSetRequest extends PodSet {
  /** The requests of one pod, in the order in which Kueue visits the resources. It always includes `pods`. */
  readonly perPod: readonly (readonly [resource: string, amount: number])[];
}

/** What a Workload asks for. Workloads that were created from one template share it. */
export interface QuotaDemand {
  readonly priority: number;
  readonly podSets: readonly PodSetRequest[];
  /** Equal for Workloads that Kueue considers equivalent for scheduling (computeSchedulingHash). */
  readonly shape: string;
  /** Why Kueue never tries the Workload, if its requests cannot be counted. */
  readonly refusal: string | undefined;
}

export interface Submission {
  readonly namespace: string;
  readonly name: string;
  /** Breaks ties in all orders. */
  readonly uid: string;
  readonly queueName: string;
  readonly demand: QuotaDemand;
  /** The time that orders the Workload in its queue, which is normally its creation time. */
  readonly queuedUs: Micros;
}

/** `queuedUs` and `demand` may change only while the Workload is not waiting in a queue. */
export interface Workload extends Submission {
  queuedUs: Micros;
  demand: QuotaDemand;
  /** Undefined if the LocalQueue or its ClusterQueue does not exist. */
  readonly queue: Queue | undefined;
  admission: Admission | undefined;
  /** Whether it has been evicted but still holds its quota, because its pods have not stopped yet. */
  isEvicted: boolean;
  /** The `QuotaReserved=False` condition. A Workload that has not been tried yet has none. */
  condition: { readonly reason: "Pending" | "Inadmissible"; readonly message: string } | undefined;
  /** Where the flavor scans of the last attempt stopped, if one of them stopped early. */
  scan: { readonly next: ScanPositions; readonly cycle: number; readonly generation: number } | undefined;
}

/** The index of the flavor to try first, by pod set and resource. */
export type ScanPositions = readonly ReadonlyMap<string, number>[];

export interface Admission {
  readonly podSets: readonly PodSetAssignment[];
  readonly usage: Amounts;
  /** The height of the lowest subtree that has the quota: 0 if the Workload does not borrow. */
  readonly borrowingLevel: number;
  /** In whole seconds, as the API stores it. */
  readonly atSeconds: number;
}

export interface Queue {
  readonly spec: ClusterQueue;
  readonly node: QuotaNode;
  readonly isActive: boolean;
  /** The Workloads that hold quota, in the order in which they are preempted. */
  readonly admitted: Workload[];
  /** Increases whenever the quota that is available to the queue may have changed. */
  generation: number;
}

export interface QueueState {
  readonly pairs: Pairs;
  readonly flavors: ReadonlyMap<string, ResourceFlavor>;
  readonly queues: ReadonlyMap<QuotaNode, Queue>;
  /** Empty if fair sharing is off. */
  readonly fairSharing: readonly FairSharingStrategy[];
}

/** A waiting Workload that is tried in a cycle. */
export interface Head {
  readonly workload: Workload;
  readonly queue: Queue;
}

export interface Victim {
  readonly workload: Workload;
  readonly reason: PreemptionReason;
}

/** A search for Workloads whose eviction would let the head use `requests`. */
export interface VictimSearch extends Head {
  readonly state: QueueState;
  readonly requests: Amounts;
  /** The pairs in which the requests are not available. */
  readonly contested: readonly number[];
}
