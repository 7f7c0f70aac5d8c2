/**
 * The rows of conditions.csv: abnormal conditions, how long they lasted and why. They explain unexpected
 * metrics. There is one row for each subject, condition and cause. To add a kind of condition, add its name
 * here.
 */

import type { Micros } from "../units/time.ts";
import type { BudgetLimit, Shortage } from "./cause-facts.ts";
import type { DamageFacts } from "./damage-facts.ts";
import type { PendingReasons } from "./pending-reasons.ts";
import type { PodRejection } from "./pod-rejection.ts";
import type { CapacityHolder, LatencyBound, PodProblem, RolloutGap, Slowness } from "./state-facts.ts";
import type { StorageFault } from "./storage-faults.ts";
import { isPlacedStore } from "./subject.ts";
import type { Wait } from "./wait-reasons.ts";

/** The meaning of each condition, including what its `amount` counts. */
export const CONDITIONS = {
  noLeader:
    "1 for a period in which a component has no leader and so does no work. Periods in close succession share one row, and `amount` is then their number, with the unit `times`",
  noSpace:
    "1 for a period in which etcd's NOSPACE alarm made it refuse writes; the cause says what had filled the database",
  defragmenting: "1 for a period in which an etcd member was being defragmented, and answered no request",
  notRecovered:
    "1 for an etcd recovery (`forceNewCluster` or `restore`) that was refused (detail: the reason)",
  stepRefused:
    "1 for a step of a runbook that could not work, and at which the runbook stopped (detail: the step)",
  requestFailed:
    "attempts of an operator's request in an EtcdStudy that etcd refused or did not answer; the row lasts until one succeeded (detail: the last error)",
  notReady: "healthy nodes that were marked NotReady",
  unscheduled: "pods that were Pending at the end of the run",
  scheduledLate:
    "pods that the scheduler rejected for over a minute, until they got a node or were deleted (detail: its reasons)",
  restarts:
    "containers that crashed or were killed after the warm-up, and that restart if their policy allows it (detail: the cause, named as in causes.csv); the row has no end if a pod was still down, or if it kept recurring",
  evicted:
    "pods that a kubelet or the descheduler evicted after the warm-up (detail: the cause); the row has no end if the evictions were recurring",
  unready: "running pods that had not been Ready for over a minute at the end of the run (detail: the cause)",
  slowResponses:
    "the value in seconds of a latency metric that exceeded the bound of its objective in this run (detail: the metric)",
  cannotScale:
    "1 for a period in which a HorizontalPodAutoscaler could not give its workload the replicas that it needed (detail: the autoscaler)",
  notReplaced: "pods on failed nodes that were not replaced until they terminated or the run ended",
  notComplete: "old pods on failed nodes that keep a Job from being Complete although its work is done",
  noQuorum: "1 for a period in which an application does not serve because it has no quorum",
  noPrimary: "1 for a period in which an application has no primary or leader that accepts writes",
  dataLost: "acknowledged writes that no surviving replica had when the primary was lost",
  dataDamaged:
    "1 for the period from the notice of damaged data until the restored store accepted writes (detail: the centre of the clean copy); the cause says why there was no such copy",
  twoWriters:
    "acknowledged writes that a replaced primary or a second quorum accepted, and that are lost (detail: its centre); 0 if the rate of writes is unknown",
  catchingUp: "members of an application that were copying data from its primary (detail: their centre)",
  intervention: "1 for a step of a runbook that changed an application (detail: the kind of step)",
  unanswered:
    "the fraction of requests that failed in the row's period, for a Service that had not recovered by the end of the run",
  notStarted:
    "the fraction of requests that failed after the warm-up because the service had not started yet (detail: a required Service that was created during the run, and when)",
  rollOut:
    "Ready pods of the new revision; the row covers a rollout from its start until all pods are updated",
  rollOutFailed:
    "pods of the new revision in a rollout that exceeded `progressDeadlineSeconds` (detail: the deadline); Kubernetes reports this but does not roll back",
  unprobed: "new pods that got requests before they could serve them, because they have no readiness probe",
  stoppedEarly:
    "requests sent to terminating pods that had exited before the proxies removed them (detail: the number of pods)",
  drain: "pods that a drain could not evict; the row covers the drain from its start until the node is empty",
  drainTimeout: "pods that were still on a node when its drain reached the time limit of an upgrade",
  nodeRepair: "1 for a failed node that its provider repaired (detail: `restart` or `replace`)",
  volume:
    "pods that waited for a volume that was attached to a failed node or in use on another node, or that the provider did not move",
  image:
    "pods that waited for their images because the registry was unreachable (detail: the registry's centre)",
  address:
    "pods that waited for an IP address because the range of their node or of the cluster was exhausted",
  refused:
    "pod creations that were rejected because an admission webhook did not respond (detail: the webhook)",
  writeRefused:
    "other writes, such as those of EndpointSlices, that were rejected because an admission webhook did not respond (detail: the webhook)",
  notAdmitted:
    "pod creations that admission rejected, because of Pod Security or an explicit priority (detail: the reason)",
  overQuota:
    "pod creations that a ResourceQuota rejected (detail: the API server's last message); the quota of a rule in `spec.isolation` is named `isolation-RULE`",
  tooManyRequests:
    "requests that an API server rejected with 429 because it was at its in-flight limit; their clients retried every second",
  noAccess: "a manual action that no API server accepted, and that was retried until one did",
  ranTwice:
    "StatefulSet pods that ran twice at once, with the old pod on an unreachable node (detail: the pod's name)",
  upgrade:
    "upgraded nodes; the row covers a rolling upgrade from its start until all nodes are done (detail: the number of nodes to upgrade)",
  preempted: "pods that were preempted by pods of higher priority (detail: the preemptors' workloads)",
  missedRuns: "CronJob runs that were due but never started (detail: the number that were due)",
  shutOut:
    "nodes whose kubelets started while no API server had a valid certificate, so that their pods could not start",
  noNames: "the fraction of cluster DNS lookups that failed, which is 1 because no DNS pod responded",
  noRange: "nodes that never became Ready because no pod CIDR was left for them",
  providerWait:
    "1 for a period in which calls to a failed provider waited for their next attempt (detail: `launches` of machines, or `targets` of load balancers)",
  nodesAdded:
    "nodes that the node autoscaler requested, whether or not they joined the cluster (detail: the number in each pool)",
  nodesRemoved: "nodes that the node autoscaler removed (detail: the number in each pool)",
  noNewNode:
    "pods that were Pending at the end and for which the node autoscaler adds no node (detail: the reason)",
  nodesKept:
    "nodes that the node autoscaler would not remove at the end of the run (detail: the reason for one of them)",
  jobFailed: "Jobs that were marked Failed; the row covers the time from the first to the last of them",
} as const;

export type ConditionName = keyof typeof CONDITIONS;

/** The meaning of each cause. Only conditions that can have several causes report one. */
export const CAUSES = {
  quorumLost: "too few etcd members are running to form a quorum",
  cutOff: "enough etcd members are running, but a network partition leaves no quorum connected",
  slowDisk: "the disk syncs of etcd members take longer than the election timeout",
  quorumRaised: "a member that was added raised the quorum, and has not joined",
  strictReconfigCheck:
    "etcd's strict reconfiguration check found too few started or connected members for the change",
  notAnswered: "no etcd member answered the request",
  liveData: "the live keys alone fill etcd's quota, so no compaction makes them fit",
  neverCompacted: "nothing compacts etcd, so it keeps every revision",
  history: "the revisions that are written between two compactions fill etcd's quota",
  freePages: "etcd's file had reached its quota with free pages, which only a defragmentation releases",
  noSpace: "etcd refused the component's lease renewals, because its database was full",
  defragmenting: "the component's requests went to an etcd member that was being defragmented",
  processesLost: "every instance of the component is down",
  expired:
    "certificates have expired, so the component's instances are rejected or etcd members cannot reconnect",
  stillRunning: "the CronJob's previous Job had not finished, and `concurrencyPolicy` is `Forbid`",
  noApi: "no API server responded to the component or accepted its connections",
  unheard:
    "the control plane received no heartbeats from the nodes' kubelets for the node monitor grace period",
  allUnheard:
    "the nodes' heartbeats were missing for the node monitor grace period and no other node was Ready, so all endpoints are removed and nothing is evicted",
  clock: "the nodes' clocks were set back, so their lease renewals looked older than the previous ones",
  shortGrace:
    "the node monitor grace period is shorter than two heartbeat intervals, so one late heartbeat exceeds it",
  message: "the scheduler's message in the `detail` column gives the cause",
  waitsForNode: "no replacement is created until the old pod's node returns or its Node object is deleted",
  evictionsHeldBack: "Kubernetes has stopped evictions because too many nodes of the zone are not Ready",
  allZonesLost: "Kubernetes evicts nothing because no node in the cluster is Ready",
  noControllers: "no controller manager is leading",
  tolerated: "the pods still tolerate the taint of their failed node",
  noOwner: "a bare pod has no controller to replace it",
  lostPods: "pods on failed nodes use up the rollout's `maxUnavailable`",
  maxReplicas: "the autoscaler's metrics ask for more replicas than its `maxReplicas`",
  noRequest: "the autoscaler has a utilization target for a resource that a container does not request",
  twoAutoscalers: "another autoscaler selects the same pods",
  paused: "the Deployment is paused",
  undone: "the rollout was rolled back",
  budget: "the pods' PodDisruptionBudget allowed no disruption",
  silentNode:
    "an unreachable node keeps its volumes until 6 minutes after the Pod objects that use them are gone, or until the node is marked out of service",
  multiAttach: "a pod on another node uses the volume, which attaches to one node at a time",
  storageDown: "the replicated storage behind a volume did not answer",
  tooFewMembers: "too few of its voting members are running",
  membersCutOff: "a network partition separates its members",
  failover: "the loss of the previous one was being detected, or its successor was being promoted",
  noFailover: "nothing promotes a replica, so the primary itself must return",
  startedEmpty: "its new pod had started without the data, which only a step `restoreData` brings back",
  noCandidate: "no running replica could be promoted",
  lagAboveLimit: "every replica lagged by more than maximum_lag_on_failover, so none was promoted",
  noOperator: "its operator, which promotes a replica, was not running or could not reach the API",
  noApiAccess: "its members could not write to the Kubernetes API, on which the primary's role depends",
  noEtcdAccess: "its members could not write to etcd, on which the primary's role depends",
  noSyncReplica: "writes were waiting for a synchronous replica",
  memberLost: "writes were waiting for a lost member, until the others had removed it",
  belowMinReplicas: "its master had fewer replicas than min-replicas-to-write",
  belowMinInSync:
    "they had fewer in-sync replicas than min.insync.replicas, and refused writes with acks=all",
  partitionOffline: "they had no in-sync replica left, so reads failed too",
  silentFollower: "writes waited for a silent broker, until it was fenced or left the in-sync replicas",
  tooFewMasters: "no member reached a majority of the shards' masters",
  shardLost: "a shard had neither a master nor a replica that could be promoted",
  manualFailover: "a runbook was promoting a member",
  restoring: "a runbook had stopped it to restore its backup",
  dataDamaged: "its data was damaged on every replica, which only a step `restoreData` undoes",
  noProviderApi: "a runbook was waiting for the provider's API",
  fenced: "a runbook had fenced its primary",
  standbyCluster:
    "the cluster had only a standby of it; promote that (`promoteReplica`), or list the Service in `network.globalServices`",
  callersCutOff: "the network kept callers from reaching its primary",
  staleAddress: "callers still used the address of its former primary",
  instanceEndpoint: "callers use the endpoint of an instance that is no longer its primary",
  notPromoted:
    "only a standby cluster was left, which needs a step `promoteReplica`, or `acrossClusters.promoteAfter`",
  standbyEmpty: "its pods in the standby cluster had not copied the data yet",
  notRestored: "its pods in that cluster hold no data until a step `restoreData`",
  leftOutCluster:
    "another cluster had been promoted, which this one follows only after a step `rebuildReplica`",
  noCopyThere: "the cluster that got the requests has no copy of its data (`copies` in `spec.data`)",
  noReplica: "no member that could do so was running there",
  nowhereToRestore:
    "none of its pods was running there, and a pod leaves the zone of its volume only after `cordon` of that zone and `deletePods` with `force` and `claims`",
  tooFewRestored:
    "restored members keep their membership, and too few of them were running there to make a quorum",
  noSource: "the application had no primary",
  replicaBehind: "the member was fenced or left out, or had not caught up",
  tooFewReplicas: "too few replicas had caught up, so that writes would have stopped",
  primaryServes:
    "the primary was serving and could be reached, so a restore would have lost writes needlessly",
  primaryRuns:
    "the product promotes no replica that still reaches its primary; use `switchover`, or `fence` first",
  notSynchronous:
    "only a synchronous standby can take over, and none was there; switch over between `relaxReplication` and `restoreReplication`",
  unsupported: "the product has no such procedure",
  backupUnreachable: "the backup's centre was down or could not be reached",
  noBackup: "the store has no backup",
  backupExpired: "the last backup from before the damage was not kept long enough (`retention`)",
  backupDestroyed: "the backups were destroyed with the data, because none was `protected`",
  delayPassed: "the delayed replica had applied the damage, because its `delay` had passed",
  noBandwidth: "the scenario gives neither a bandwidth for the path from the primary nor a `copyRate`",
  writesOutrunLink: "the writes alone need more bandwidth than the path from the primary has",
  sinceBackup: "the writes were newer than the last backup (detail: its centre)",
  sinceCleanCopy: "the writes were newer than the newest copy without the damage (detail: its centre)",
  pullAlways: "the image was on the node, but `imagePullPolicy: Always` needs the registry at every start",
  noCopy: "no replica of the data survived",
  restored:
    "etcd was restored from a backup or from one member's data (detail: the seconds of writes that were lost)",
  otherClusterId:
    "a restored etcd has another cluster id, so its former members continue although they reach it",
  etcdRefused: "etcd could not be recovered from that member or backup",
  noRunningMember: "no etcd member that it needs was running in the cluster",
  noTarget: "it found no node, pod or etcd member to act on",
  notMember: "etcd had no such member",
  uncordoned: "a node was uncordoned before its drain had ended",
  drainTimedOut: "a drain reached the provider's time limit",
  noRevision: "the Deployment had no earlier revision",
  providerDown: "the provider was down, and attached and detached no volume",
  centreDown: "the centre has no power",
  underWay: "the rollout was still in progress",
  disruptions:
    "evicted, preempted or lost pods exceeded `backoffLimit`, and no `podFailurePolicy` ignores `DisruptionTarget`",
  notRequeued: "a job that loses a pod runs again only if its trace has `requeue: true`",
  backoffLimit: "failed pods or restarted containers exceeded `backoffLimit`",
  activeDeadline: "`activeDeadlineSeconds` had passed",
  failurePolicy: "a disrupted pod matched a `FailJob` rule of the `podFailurePolicy`",
} as const;

export type CauseName = keyof typeof CAUSES;

export interface ConditionRow {
  /**
   * What the condition applies to: `etcd`, `kube-scheduler`, `nodes`, a workload or `service/NAMESPACE/NAME`,
   * for example.
   */
  readonly of: string;
  /** With several clusters: the one to which it applies, unless it concerns the users or the data of all. */
  readonly cluster?: string;
  readonly condition: ConditionName;
  readonly cause: CauseName | null;
  /** The extent of the condition, in `unit`. See {@link CONDITIONS}. */
  readonly amount: number;
  readonly unit: "times" | "pods" | "runs" | "nodes" | "members" | "share" | "requests" | "writes" | "s";
  /** The time at which the condition began, measured from the start of the run. */
  readonly fromUs: Micros;
  /** The time at which the condition ended, or null if it still held at the end of the run. */
  readonly untilUs: Micros | null;
  /** Names and numbers that describe the cause, as text. */
  readonly detail: string;
  /**
   * The information in `detail` as structured data, for reports that need its parts. It is not written to
   * conditions.csv.
   */
  readonly facts?: ConditionFacts;
}

export type ConditionCause = Pick<ConditionRow, "cause" | "detail">;

/** Whether the row is of a drain that outlasted the run, or that was given up. */
export function isUnfinishedDrain({ condition, cause, untilUs }: ConditionRow): boolean {
  return (
    condition === "drainTimeout" || cause === "uncordoned" || (condition === "drain" && untilUs === null)
  );
}

/** Whether etcd or an application could not serve. A cluster that is down as a whole needs no quorum while another remains. */
export function isQuorumOutage({ of, condition, facts }: ConditionRow): boolean {
  if (facts?.isClusterLost === true) return false;
  return of === "etcd" ? condition === "noLeader" : condition === "noQuorum" || condition === "noPrimary";
}

/** The calls to the provider whose waits belong to no workload. */
export type ProviderCall = "launches" | "targets";

export type LaunchOutcome =
  "joined" | "zoneDown" | "outOfStock" | "providerDown" | "notRegistered" | "provisioning" | "cancelled";

/** The nodes of one pool that an autoscaler requested, and that had the same outcome. */
export interface LaunchCount {
  readonly pool: string;
  readonly outcome: LaunchOutcome;
  readonly count: number;
}

/** The time limit of a drain. `fail` ends the upgrade, `force` deletes the pods, and `skip` leaves the node as it is. */
export interface DrainLimit {
  readonly us: Micros;
  readonly action: "fail" | "force" | "skip";
  /** The provider's name, unless the scenario sets the limit. */
  readonly provider?: string;
}

/** The state of the etcd member that raised a NOSPACE alarm, at that time. */
export interface DatabaseFacts {
  readonly quotaBytes: number;
  /** What the latest revisions take up, which is what a compaction and a defragmentation would leave. */
  readonly liveBytes: number;
  /** The time between two compactions. It is absent if nothing compacts. */
  readonly compactionUs?: Micros;
  /** While the alarm lasts: the steps that are still needed to end it for longer than a moment, in order. */
  readonly missingSteps: readonly ("delete" | "compact" | "defragment" | "disarm")[];
}

export interface ConditionFacts {
  readonly storage?: StorageFault;
  /** For the condition `twoWriters`: set if only the open sessions of a primary that was shutting down wrote. */
  readonly isSmartShutdown?: true;
  /** With `isSmartShutdown`: the folder of the store in src/products, which is asked for advice. */
  readonly products?: readonly string[];
  /** For the condition `dataDamaged`. */
  readonly damage?: DamageFacts;
  /** For the condition `noSpace`. */
  readonly database?: DatabaseFacts;
  /** The CronJob, if the row is about one of its Jobs. */
  readonly owner?: string;
  /** For the conditions `restarts`, `evicted`, `preempted` and `unready`. */
  readonly problem?: PodProblem;
  /** For the conditions `restarts` and `evicted`: the number of different pods. */
  readonly pods?: number;
  /** For the conditions `unscheduled` and `scheduledLate`. */
  readonly holder?: CapacityHolder;
  /** For the same: what had run out on a node that the pods may use, if a taint rejected them. */
  readonly shortage?: Shortage;
  /** For the condition `rollOut`. */
  readonly rollout?: RolloutGap;
  /** For the conditions `rollOut` and `rollOutFailed`: the rollout's wait at one time, and then those that it waited on. */
  readonly stall?: { readonly atUs: Micros; readonly waits: readonly Wait[] };
  /** For the condition `slowResponses`. */
  readonly latency?: { readonly bound: LatencyBound; readonly slowness: Slowness | undefined };
  /** For the condition `cannotScale`: the autoscaler, its limit, and the resource that lacks a request. */
  readonly scaling?: {
    readonly autoscaler: string;
    readonly maxReplicas: number;
    readonly resource?: string;
  };
  /** Set if the row's whole cluster was down while another remained. The condition is then no finding of its own. */
  readonly isClusterLost?: true;
  /** For the condition `drainTimeout`: the limit, and the workloads of the pods that a budget held or that were stopping. */
  readonly timeout?: {
    readonly limit: DrainLimit;
    readonly held: readonly string[];
    readonly stopping: readonly string[];
  };
  /** For the condition `intervention`: set if the promotion of a standby cluster demoted a working primary. */
  readonly demotedCluster?: true;
  /** For the same: why the profile's table does not vouch for the step, as a phrase. */
  readonly risk?: string;
  /** For the same: set if a member that had been away for long caught up from the primary's log. */
  readonly usedOldLog?: true;
  /** For the condition `providerWait`: what waited, and the centres in which the provider was down at first. */
  readonly provider?: { readonly call: ProviderCall; readonly places: string };
  /** For the condition `nodeRepair`. */
  readonly repair?: { readonly provider: string; readonly action: "restart" | "replace" };
  /** For the conditions of a node autoscaler: its name, and what identifies its reason across runs. */
  readonly autoscaler?: string;
  /** For `stepRefused`, it is the product's own reason. */
  readonly reason?: string;
  /** For the condition `nodesAdded`: what became of the requested nodes. */
  readonly launches?: readonly LaunchCount[];
  /** The same for each node, with the time at which it was decided. */
  readonly outcomes?: readonly (Omit<LaunchCount, "count"> & { readonly atUs: Micros })[];
  /** For the condition `nodesAdded`: set if the autoscaler has `--max-node-provision-time`. */
  readonly hasProvisionTime?: true;
  /** For the condition `nodesAdded`: when each new node got its first pod. */
  readonly firstPodsUs?: readonly number[];
  /** For the condition `noNewNode`: the workloads of the pods. For `drain`: those with `karpenter.sh/do-not-disrupt`. */
  readonly workloads?: readonly string[];
  /** For the condition `noNewNode`: whether the pods' own spread constraints or affinities rule out every new node. */
  readonly isBlockedByOwnRules?: boolean;
  /** For the condition `noNewNode`: whether a node group was not considered, because it is at its maximum. */
  readonly hasGroupAtMaximum?: boolean;
  /** For the condition `noNewNode`: the node group that would add a node if it were one group for each zone. */
  readonly groupToSplit?: string;
  /** For the condition `notReady`: the names of the failures that were in effect. In an EtcdStudy: those of the events. */
  readonly failures?: readonly string[];
  /** For the cause `quorumRaised`: the event that added or promoted the member. */
  readonly addedBy?: string;
  /** For the condition `notReady`: the number of pods that were evicted from the nodes. */
  readonly evictedPods?: number;
  /** For the condition `preempted`: the workloads whose pods took the place of the preempted pods. */
  readonly preemptors?: readonly string[];
  /**
   * For the condition `unscheduled`: the scheduler's message without the part that the PostFilter plugins
   * add.
   */
  readonly filterMessage?: string;
  /** The Pending pods as `namespace/name`, if `spec.requirements` lets some pods wait. */
  readonly podNames?: readonly string[];
  /** For the conditions `unscheduled` and `scheduledLate`: the same as data. */
  readonly pending?: PendingReasons;
  /** For the condition `drain`: the PodDisruptionBudgets that refused evictions. */
  readonly blockedBy?: readonly BudgetLimit[];
  /** The budgets, as `namespace/name`, of a pod that has several, which the eviction API refuses whatever they allow. */
  readonly overlappingBudgets?: readonly string[];
  /** For the conditions `refused` and `writeRefused`: set if the webhook also has to admit its own pods. */
  readonly blocksItself?: true;
  /** For the condition `writeRefused`: the operation and the resource, such as `UPDATE endpointslices`. */
  readonly write?: string;
  /** For the condition `image`: the container whose tag implies `imagePullPolicy: Always`, as a clause. */
  readonly impliedPull?: string;
  /** For the condition `notAdmitted`. */
  readonly rejection?: PodRejection;
  /** For the condition `overQuota`: the ResourceQuota, as `resourcequota/NAMESPACE/NAME`. */
  readonly quota?: string;
  /** For the condition `volume`: the PersistentVolumeClaim, as `NAMESPACE/NAME`. */
  readonly claim?: string;
  /**
   * For the condition `volume`, the node that holds the volume. For `rollOut`, the failed nodes that block
   * the rollout. For `nodesKept`, the node that `detail` is about.
   */
  readonly nodes?: string;
  /** For the conditions `rollOut` and `upgrade`: the number of pods or nodes to update. */
  readonly total?: number;
  /**
   * For the condition `rollOutFailed`, the Deployment's progress deadline. For `dataLost` after an etcd
   * restore, the length of the period whose writes were lost. For `scheduledLate`, the longest wait.
   */
  readonly durationUs?: Micros;
  /**
   * For the condition `notStarted`: a Service that the requests depend on and that was created only during
   * the run.
   */
  readonly awaitedService?: {
    readonly name: string;
    readonly createdUs: Micros;
    /**
     * True if client pods find the Service through environment variables, which are set only when a container
     * starts.
     */
    readonly isFoundByEnvironment: boolean;
  };
}

/** Whether an application does not serve because of the role of its cluster, wherever its pods run. */
export function isOfClusterRole(cause: CauseName | undefined): boolean {
  const causes: readonly (CauseName | undefined)[] = [
    "standbyCluster",
    "notPromoted",
    "standbyEmpty",
    "notRestored",
    "leftOutCluster",
  ];
  return causes.includes(cause);
}

/** The usual texts speak of clusters and votes, which a store outside the cluster may not have. */
const PLACED_CAUSES: Readonly<Record<CauseName, string>> = {
  ...CAUSES,
  failover: "it was failing over or restarting",
  notPromoted: "only a standby was left, which needs a step `promoteReplica`",
  tooFewMembers: "too few of its members were running",
};

/** Whether a store outside the cluster only waits for its failover, which a repair does not shorten. */
export function isPlacedFailover(of: string, cause: CauseName | null | undefined): boolean {
  return isPlacedStore(of) && (cause === "failover" || cause === "staleAddress");
}

export function conditionCauseText(cause: CauseName, of: string): string {
  return (isPlacedStore(of) ? PLACED_CAUSES : CAUSES)[cause];
}
