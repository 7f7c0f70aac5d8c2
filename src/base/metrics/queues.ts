import type { Micros } from "../units/time.ts";

/**
 * One flavor and resource of one of Kueue's ClusterQueues, after the warm-up. The counts and waits are those of
 * the whole queue. CPU is in cores, and other resources are in whole units.
 */
export interface QueueRow {
  readonly clusterQueue: string;
  readonly cohort: string;
  /** Set if the scenario has several clusters. */
  readonly cluster?: string;
  readonly submitted: number;
  /** The Workloads that were admitted at least once. */
  readonly admitted: number;
  readonly waitingAtEnd: number;
  readonly preemptions: number;
  /** The evictions by `waitForPodsReady`. */
  readonly readinessTimeouts: number;
  /** A Workload's wait is all its time without quota. The value is null if the queue had no Workload. */
  readonly waitMeanUs: Micros | null;
  readonly waitMaxUs: Micros | null;
  readonly flavor: string;
  readonly resource: string;
  readonly nominalQuota: number;
  readonly usageMean: number;
  readonly usageMax: number;
  readonly borrowedMean: number;
  /** It is not written to queues.csv. */
  readonly facts: { readonly preemptions: readonly QueuePreemptions[] };
}

/** The part of a queue's preemptions that followed one rule, in favour of one ClusterQueue. */
export interface QueuePreemptions {
  readonly reason: PreemptionReason;
  readonly by: string;
  readonly count: number;
}

/** The reasons of a Workload's condition `Preempted`. */
export type PreemptionReason =
  "InClusterQueue" | "InCohortReclamation" | "InCohortReclaimWhileBorrowing" | "InCohortFairSharing";
