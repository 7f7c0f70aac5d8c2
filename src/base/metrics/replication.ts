/**
 * The result of one run, as tables of plain data that can be sent between threads. The cluster produces them,
 * and the runner summarises and stores them.
 */

import type { FailureKindName } from "../failures/failure-kinds.ts";
import type { Slowdown } from "../failures/fault-injector.ts";
import type { Micros } from "../units/time.ts";
import type { CauseRow, RequestTotals } from "./causes.ts";
import type { RunState } from "./cluster-state.ts";
import type { ConditionRow } from "./conditions.ts";
import type { IsolationTables } from "./isolation.ts";
import type { OutageRow } from "./outages.ts";
import type { PendingReasons } from "./pending-reasons.ts";
import type { QueueRow } from "./queues.ts";
import type { CapacityStage, StageSpan, UserSpan } from "./recovery-breakdown.ts";
import type { RemainingCapacity } from "./remaining-capacity.ts";
import type { EndedOutage, RunbookRun } from "./runbooks.ts";
import type { Wait } from "./wait-reasons.ts";
import type { WaitHistogram } from "./waits.ts";

/**
 * The stages between a fault and the recovery of a workload, in their usual order:
 *
 * - `etcdLeader`, `kcmLeader`, `schedulerLeader`: etcd, the controller manager or the scheduler has a leader
 *   again (only if the fault affected its leader)
 * - `nodeUnknown`: the Ready condition of the first affected node became Unknown
 * - `endpointsOut`: the last lost endpoint left the EndpointSlices
 * - `noExecute`: the first affected node got a NoExecute taint
 * - `evicted`: the first pod of the workload was marked for deletion
 * - `replacementCreated`, `scheduled`, `started`: the last replacement pod reached that state
 * - `endpointsIn`: the proxies have the last replacement as an endpoint
 * - `recovered`: the workload's success rate is back at its pre-fault level and stays there
 */
export const STAGES = [
  "etcdLeader",
  "kcmLeader",
  "schedulerLeader",
  "nodeUnknown",
  "endpointsOut",
  "noExecute",
  "evicted",
  "replacementCreated",
  "scheduled",
  "started",
  "endpointsIn",
  "recovered",
] as const;

export type StageName = (typeof STAGES)[number];

/** The value of one metric in one run. */
export interface MetricValue {
  readonly metric: string;
  /** The subject of the value, such as `cluster` or `service/shop/frontend`. */
  readonly of: string;
  readonly value: number;
  readonly unit: string;
  /** True if the run ended before the measured event, so that `value` is a lower bound. */
  readonly censored?: boolean;
  /** True if the run did not test the subject, for example because its failure found no target. Statistics leave it out. */
  readonly untouched?: boolean;
  /** Set if a recovery time ended only with the repair of the failure. Reports show no mean of such values. */
  readonly untilRepair?: true;
  /** In a study, set for a censored RTO that waits for a restore of damaged data which will not come. */
  readonly noRecovery?: true;
  /** For the RTO, the RPO and the lost writes in a run with several failures: the part of each. */
  readonly byFailure?: readonly PartOfFailure[];
}

/** The outage or the loss of data that one of a run's failures has caused, in the unit of the metric. */
export interface PartOfFailure {
  /** The name in the scenario, which stands for all its occurrences. */
  readonly failure: string;
  readonly value: number;
  readonly censored: boolean;
  /** The failures with which it shares an outage or a loss, because the Service or the store did not recover between them. */
  readonly sharedWith: readonly string[];
}

/** One run's value of a metric whose name and subject are known from the context. */
export interface RunValue {
  readonly replication: number;
  /** Set if runs are paired by their round, because the compared ones can have different failures. */
  readonly round?: number;
  readonly value: number;
  /** True if the run ended before the measured event, so that `value` is a lower bound. */
  readonly censored: boolean;
  readonly untilRepair?: true;
  /** Set for a censored value that no longer run would measure: all data is lost, or damaged data is never restored. */
  readonly infinite?: true;
  /** Set if every seed gives this value. */
  readonly isExact?: true;
  /** For an RTO that includes the outage of a runbook's step: that of the failures alone. */
  readonly ofFailures?: Pick<RunValue, "value" | "censored">;
  readonly byFailure?: readonly PartOfFailure[];
  /** Set for a run of the challenge in another state than the written one. */
  readonly state?: RunState;
}

/** What differs between seeds: the arriving pods, only the cluster's delays and decisions, or nothing. */
export type Randomness = "arrivals" | "cluster" | "none";

/** One occurrence of a failure. A step of a runbook that caused an outage is recorded like one, with its text as `scope`. */
export interface InjectedFailure {
  readonly failure: string;
  readonly kind: FailureKindName | "step";
  readonly scope: string;
  readonly atUs: Micros;
  /** The time at which the failure was repaired, or null if the run ended first. */
  readonly endedUs: Micros | null;
  /**
   * The time at which the repair is scheduled, which can be after the end of the run. It is undefined for a
   * permanent failure.
   */
  readonly repairDueUs?: Micros;
  readonly slow?: Slowdown;
  /** The clusters whose nodes it all stopped. It is set only if there are such, and another cluster remained. */
  readonly lostClusters?: readonly string[];
}

/** An entry point, and the centres without it to which a DNS name sent users. */
export interface SkippedEntryPoint {
  readonly name: string;
  readonly centres: readonly string[];
}

/** The effect of one failure on one workload. */
export interface FailureRow extends InjectedFailure {
  readonly workload: string;
  /**
   * The time at which each recovery stage was reached, in µs after the fault. It is null for a stage that was
   * not reached or not needed.
   */
  readonly stages: Readonly<Record<StageName, Micros | null>>;
  /**
   * The recovery time (RTO). It is null if the workload did not recover, has no traffic, or served no request
   * before the fault.
   */
  readonly rtoUs: Micros | null;
  /** True if the run ended before the recovery. */
  readonly censored: boolean;
  /** A lower bound on the recovery time, if the run ended before the workload recovered. */
  readonly rtoAtLeastUs?: Micros;
  /**
   * Set if the failure's longest outage does not count from the fault: the time until its start. The recovery time
   * counts from there, and `minShare` is that outage's.
   */
  readonly outageAfterUs?: Micros;
  /** Set if no failure could be blamed for that outage. It then counts under one that began before it. */
  readonly isUnattributed?: true;
  readonly lostRequests: number;
  /** The success rate before the fault, from 0 to 1. */
  readonly preShare: number;
  /** The lowest success rate between the fault and the recovery, from 0 to 1. */
  readonly minShare: number;
  /** The recovery of each of the workload's Services. It is set only if they did not all recover alike. */
  readonly services?: readonly ServiceRecovery[];
  /** The breakdown of `rtoUs` into stages. It is empty if `rtoUs` is null or 0. */
  readonly users?: readonly UserSpan[];
  readonly capacity?: CapacityLoss;
}

export function isOfStep({ kind }: Pick<InjectedFailure, "kind">): boolean {
  return kind === "step";
}

/** Returns the run with only the rows of the failures that were injected. */
export function withoutStepRows<Run extends Pick<Replication, "failures">>(run: Run): Run {
  return run.failures.some(isOfStep)
    ? { ...run, failures: run.failures.filter((row) => !isOfStep(row)) }
    : run;
}

/** Returns the time from which the recovery time of a row counts. */
export function outageStartUs({
  atUs,
  outageAfterUs = 0,
}: Pick<FailureRow, "atUs" | "outageAfterUs">): Micros {
  return atUs + outageAfterUs;
}

/** Returns for how long the failure left the workload without a Ready pod, or null if that lasted to the end of the run. */
export function withoutPodsUs({ capacity }: Pick<FailureRow, "capacity">): Micros | null {
  return capacity?.firstPodUs === undefined ? 0 : capacity.firstPodUs;
}

export interface ServiceRecovery extends Pick<FailureRow, "outageAfterUs" | "isUnattributed"> {
  /** `service/NAMESPACE/NAME` */
  readonly of: string;
  /** The recovery time, or a lower bound on it if `censored` is set. */
  readonly rtoUs: Micros;
  readonly censored: boolean;
  readonly preShare: number;
  readonly minShare: number;
  /** Replaces the workload's breakdown if runbooks took part. Only the stages up to the Service's recovery apply. */
  readonly users?: readonly UserSpan[];
}

/** The pods that a workload lost to a failure, and its return to full capacity. */
export interface CapacityLoss {
  readonly lostPods: number;
  /** How many of the lost pods were neither back in service nor replaced at the end of the run. */
  readonly missingPods: number;
  /** The time from the fault until the last pod was back or replaced; null if some are still missing. */
  readonly fullUs: Micros | null;
  /** Set if no Ready pod survived: the time from the fault until the workload had one again, or null if it never had. */
  readonly firstPodUs?: Micros | null;
  /** The breakdown of `fullUs` into stages. */
  readonly spans: readonly StageSpan<CapacityStage>[];
}

/**
 * How far an expected downtime can be trusted:
 * - `settled`: the success rate was steady before the longest simulated repair, and came back after it
 * - `unsettled`: it was still changing, so the cost of longer repairs is uncertain
 * - `lowerBound`: requests still failed long after the repair
 */
export type Certainty = "settled" | "unsettled" | "lowerBound";

/** The rate of a failure, and what one occurrence of it costs each Service with traffic. */
export interface FailureCost {
  readonly failure: string;
  /** The number of equivalent targets that the failure stands for. The next two values apply to each of them. */
  readonly targets: number;
  readonly timesPerYear: number;
  /** The fraction of the time for which the target is failed or coming back. */
  readonly inEffect: number;
  /** The other failures of the run, without which the cost was measured. */
  readonly leftOut: readonly string[];
  readonly services: readonly ServiceCost[];
}

export interface ServiceCost {
  readonly of: string;
  /** The mean over the times to repair, weighted by the fraction of requests that fail. */
  readonly downtimeUs: number;
  readonly certainty: Certainty;
  /** Set if the outage still lasted after this time, and is assumed to last until the repair. */
  readonly extrapolatedAfterUs?: Micros;
  /** The fraction of requests that fail without the failure. */
  readonly failingAnyway: number;
}

/** The lifecycle of one pod. */
export interface PodRow {
  readonly pod: string;
  readonly workload: string;
  /** The pod's node, or an empty string if the pod was never bound. */
  readonly node: string;
  readonly zone: string;
  readonly createdUs: Micros;
  readonly scheduledUs: Micros | null;
  readonly readyUs: Micros | null;
  readonly endedUs: Micros | null;
  readonly outcome: string;
  /** The number of scheduling attempts. */
  readonly attempts: number;
  /** Why the pod is Pending, or why it ended. */
  readonly message: string;
  /** Why a pod without a node is pending, as data. Present only with the run option `pendingReasons`. */
  readonly reasons?: PendingReasons;
  readonly demand: PodDemand;
  /** Set if the scenario has several clusters. */
  readonly cluster?: string;
}

/** A pod that became Ready, and that belongs to a data store or has one of these claims. */
export interface DataPod extends Pick<PodRow, "workload" | "endedUs"> {
  readonly centre: number;
  readonly readyUs: Micros;
  /**
   * The claims that a runbook `replaced`, and those whose volume has no node affinity. Such a volume is `multiZone` if
   * its class is known to span zones. `key` is unique among all clusters.
   */
  readonly claims: readonly {
    readonly key: string;
    readonly volume: "anywhere" | "multiZone" | "replaced";
  }[];
}

/** A period in which the centre `seenFrom` reached no node of `centres`. It ends when any failure begins or ends. */
export interface CentreLoss extends Pick<InjectedFailure, "atUs" | "endedUs"> {
  readonly seenFrom: number;
  readonly centres: readonly number[];
  /** Those of them whose whole site is lost, and the names of the lost sites and centres. */
  readonly withSite: readonly number[];
  readonly places: readonly string[];
  /** The centres whose nodes are all stopped or isolated. The others are only behind failed links. */
  readonly down: readonly number[];
}

/** A period in which a node was stopped or isolated. */
export interface NodeLoss extends Pick<InjectedFailure, "atUs" | "endedUs"> {
  readonly name: string;
}

export interface ServiceUse {
  /** The centres of the clusters that its users entered after the warm-up. A global Service can also use the others. */
  readonly centres: readonly number[];
  readonly isGlobal: boolean;
  /**
   * The workloads that served its users with fewer replicas than in the manifests of a cluster that they had left, each with
   * the fraction of those replicas that it had.
   */
  readonly keptFractions: Readonly<Record<string, number>>;
}

export interface WorkloadPods {
  readonly of: string;
  /** The centres in which it had a Ready pod at any time. */
  readonly centres: readonly number[];
  /** The number of its pods when a failure first took any of them. */
  readonly countBefore: number;
}

/** The mean time for which a store's commits waited on a degraded link, and the usual round trip of that link. */
export interface SlowedCommit {
  readonly of: string;
  readonly meanUs: Micros;
  readonly usualUs: Micros;
}

/** What a pod asks of the scheduler. The requests include init containers and overhead. */
export interface PodDemand {
  readonly priority: number;
  readonly cpuCores: number;
  readonly memoryBytes: number;
  /** The requests for all other resources, such as `nvidia.com/gpu=2`, separated by spaces. */
  readonly otherRequests: string;
}

/** A Job, or a bare pod with a run time, that was submitted after the warm-up. */
export interface JobRow {
  /** The job's number in its log, or else its name. */
  readonly job: string;
  /** The name of the Job or pod. */
  readonly name: string;
  readonly namespace: string;
  readonly user: string | null;
  /** The number of pods that run at the same time, and the sum of their requests. */
  readonly pods: number;
  readonly cpuCores: number;
  readonly submittedUs: Micros;
  /** Null if the job is unfinished at the end of the run. */
  readonly endedUs: Micros | null;
  readonly waitUs: Micros;
  /** Null if the pods do not exit. */
  readonly runTimeUs: Micros | null;
  readonly requestedUs: Micros | null;
  /** The bounded slowdown. Null if the job failed or has no run time. */
  readonly slowdown: number | null;
  readonly state: "waiting" | "running" | "succeeded" | "failed";
  readonly requeues: number;
  /** In the order of time. A job has several if it was requeued, and none if it never started. */
  readonly attempts: readonly JobAttempt[];
}

/** A period in which a job had pods on nodes. */
export interface JobAttempt {
  readonly startUs: Micros;
  /** Null if the attempt lasted until the end of the run. */
  readonly endUs: Micros | null;
  /** The names of the nodes, each once, in the cluster's order. */
  readonly nodes: readonly string[];
  /** The mean number of pods on each of `nodes`. Undefined if the job's pods are divided equally among them. */
  readonly pods?: readonly number[];
}

/** One resource of one node, after the warm-up. CPU is in cores, and other resources are in whole units. */
export interface NodeRow {
  readonly node: string;
  readonly zone: string;
  readonly pool: string;
  /** The time for which the Node object existed. */
  readonly presentUs: Micros;
  /** The time for which the node was up and had a pod other than DaemonSet pods. */
  readonly usedUs: Micros;
  readonly resource: string;
  readonly allocatable: number;
  /** The mean over the time for which the node existed. */
  readonly requestedMean: number;
  readonly requestedMax: number;
  readonly requestedAtEnd: number;
  /** Set if the scenario has several clusters. */
  readonly cluster?: string;
}

/** Gauges on a fixed time grid. A row holds the time-weighted mean of each column over one interval. */
export interface SeriesTable {
  readonly intervalUs: Micros;
  readonly columns: readonly string[];
  /** Row i covers [i × intervalUs, (i + 1) × intervalUs). */
  readonly rows: readonly (readonly number[])[];
}

/** One row of the event log. */
export interface EventRow {
  readonly atUs: Micros;
  readonly kind: string;
  readonly subject: string;
  readonly detail: string;
  /** What happened, as data, where the kind does not say it. `tainted` means NoExecute. It is not written to events.csv. */
  readonly change?: "notReady" | "ready" | "cordoned" | "uncordoned" | "tainted" | "preempted" | "elected";
  /** For an entry point: when its health checks noticed the change. It is not written to events.csv. */
  readonly checkedUs?: Micros;
  /** With several clusters: the one in which it happened, if it happened inside one. */
  readonly cluster?: string;
}

/** The tables of one run. */
export interface Replication {
  readonly policy: string;
  /** The number of this run among the repetitions with different random numbers, counted from 0. */
  readonly replication: number;
  readonly seed: string;
  /** The names of the clusters, if there are several. */
  readonly clusters?: readonly string[];
  /** With `finishJobs` or an early end: the time at which the run ended. Any other run ends at the horizon. */
  readonly endUs?: Micros;
  /** Set if the run ended early, because the cluster had settled after its failure and its runbooks. */
  readonly isSettled?: true;
  readonly metrics: readonly MetricValue[];
  readonly failures: readonly FailureRow[];
  /** The failures that affected no workload; undefined if there are none. */
  readonly unfelt?: readonly InjectedFailure[];
  /** Set if the run's failure has rates. The runner measures it in further simulations. */
  readonly failureCost?: FailureCost;
  /** What the actors did; undefined if none was triggered. */
  readonly runbooks?: readonly RunbookRun[];
  /** The abnormal conditions of the run, with their causes. */
  readonly conditions?: readonly ConditionRow[];
  /** The request counts of each Service with traffic. */
  readonly requests: readonly RequestTotals[];
  /** Why requests failed. */
  readonly causes: readonly CauseRow[];
  readonly outages: readonly OutageRow[];
  /** The workloads behind each Service with traffic, by `service/NAMESPACE/NAME`. */
  readonly backends?: Readonly<Record<string, readonly string[]>>;
  /** These are in no CSV file. */
  readonly facts: {
    /** The times at which an operator intervened. */
    readonly interventionsUs: readonly Micros[];
    /** The outages that a runbook ended. It is undefined if no actor was triggered. */
    readonly endedByRunbooks?: readonly EndedOutage[];
    /** The actors whose trigger matched at the end of the run, but not yet for long enough. */
    readonly pendingRunbooks?: readonly string[];
    /** The stores that a triggered runbook could still have restored or promoted when the run ended. */
    readonly openRecoveries?: readonly string[];
    /** An entry for each loss of a centre or site. */
    readonly remainingCapacity?: readonly RemainingCapacity[];
    /** With requirements: the pods that were Pending or not replaced at each repair. */
    readonly atRepair?: readonly ConditionRow[];
    readonly waits?: readonly WaitHistogram[];
    /** What rollouts and the pods of workloads waited for, in the order of the start of each wait. */
    readonly waitLog?: readonly Wait[];
    readonly randomness?: Randomness;
    /** Only a scenario with failures or with an objective on latency has them. */
    readonly dataPods?: readonly DataPod[];
    /** Set if the users of another centre moved to one of `network.standby`. */
    readonly usedStandby?: true;
    readonly skippedEntryPoints?: readonly SkippedEntryPoint[];
    /** Set if the placement was chosen as a bad one. The run then counts for the worst case, and for no mean. */
    readonly hasChosenPlacement?: true;
    /** Set if such a run started in another state than the written one. */
    readonly state?: RunState;
    /** Set if a pod or a role could not start where `workload.placement` puts it. */
    readonly isPlacementRefused?: true;
    /** The workloads that lost pods, or all if there is an objective on latency. */
    readonly workloadPods?: readonly WorkloadPods[];
    /** Only a scenario with a load model and failures has it. */
    readonly busiest?: BusyWorkload;
    readonly serviceUses?: Readonly<Record<string, ServiceUse>>;
    readonly centreLosses?: readonly CentreLoss[];
    /** Only of the nodes that an address in the manifests names. */
    readonly nodeLosses?: readonly NodeLoss[];
    /** When one of a store's `copies` first served for a primary that was lost, and beside one that was cut off. */
    readonly unpromotedCopies?: readonly {
      readonly of: string;
      readonly standInUs?: Micros;
      readonly rivalUs?: Micros;
      /** When a centre of `network.standby` first could not write to the primary. */
      readonly standbyUs?: Micros;
    }[];
    /** The StorageClasses that served although the lost nodes could have held the replicas that a volume needs. */
    readonly exposedVolumes?: readonly { readonly of: string; readonly workloads: readonly string[] }[];
    /** Those in which a pod was removed while it wrote only to replicas that were cut off from the others. */
    readonly divergedVolumes?: readonly { readonly of: string; readonly workloads: readonly string[] }[];
    /** The stores in which the writes to only some partitions stopped. */
    readonly partlyStopped?: readonly string[];
    /** The applications whose deleted primary handed over without waiting for its sessions. */
    readonly skippedSmartShutdowns?: readonly string[];
    readonly slowedCommits?: readonly SlowedCommit[];
    /** The workloads behind the global Services whose callers moved from one remote cluster to another. */
    readonly redirected?: readonly string[];
    /** Set if `RunOptions.endsAtRest` has shortened the run. Such a run is never shown or stored. */
    readonly hasEndedAtRest?: true;
    /** The conditions of the same run without its failures, if a bad state made the runner ask for them. */
    readonly conditionsWithoutFailures?: readonly ConditionRow[];
  };
  readonly pods: readonly PodRow[];
  /** Undefined if the run had no jobs. */
  readonly jobs?: readonly JobRow[];
  readonly nodes: readonly NodeRow[];
  /** Undefined if the run had no ClusterQueue. */
  readonly queues?: readonly QueueRow[];
  /** The results of the isolation audit, or undefined if the run had no audit. */
  readonly isolation?: IsolationTables;
  readonly series: SeriesTable;
  /** The event log, which is empty unless it was requested. */
  readonly events: readonly EventRow[];
  /**
   * A `Recording` (base/playback) as JSON, which is cheaper to keep and to send between threads than objects. It is
   * present only with the run option `playback`.
   */
  readonly recording?: string;
  /**
   * A hash of the run's observable state changes, as 16 hex digits. It is used to check that runs are
   * reproducible.
   */
  readonly digest: string;
  /** The number of simulation events that were handled, apart from those of etcd. */
  readonly steps: number;
  /** The number of events inside etcd, such as Raft ticks, packets and fsyncs. */
  readonly etcdSteps: number;
  readonly warnings: readonly string[];
}

/** What the recorder and the components know of a run. Its etcd members count their own events. */
export type RunTables = Omit<Replication, "etcdSteps">;

/** A run without its largest tables. */
export type CompactRun = Omit<Replication, "pods" | "nodes" | "events">;

/** The workload whose serving pods used the largest fraction of their CPU requests after the warm-up. */
export interface BusyWorkload {
  readonly of: string;
  readonly fraction: number;
}
