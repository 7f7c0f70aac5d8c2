/**
 * The input of the simulator: a scenario that has been validated and compiled to plain, immutable data that
 * can be sent to a worker thread. Times are whole µs, and locations are dense ids from the topology. The
 * defaults and their sources are in scenario/defaults.ts.
 */

import type { Assumption } from "../base/assumption.js";
import type { FailureKindName } from "../base/failures/failure-kinds.js";
import type { FailureParameters } from "../base/failures/fault-injector.js";
import type { FailureTarget } from "../base/failures/targets.js";
import type { MetricRef } from "../base/metrics/ranking.js";
import type { TopologyTerms } from "../base/topology-terms.js";
import type { Micros } from "../base/units/time.js";
import type { Variate } from "../base/units/variate.js";
import type { Job, KubernetesObject, PodTemplate } from "../kube/api/objects.js";
import type { KubernetesVersion } from "../kube/api/version.js";
import type { ScalableWorkload } from "../kube/rules/workload-kinds.js";
import type { ArrivalOrder } from "../kube/traces/generators.js";
import type { ProfileSpec } from "../policies/framework/types.js";
import type { Topology } from "../topology/topology.js";
import type { ApplicationModel } from "./applications/rules/model.js";
import type { AutoscalingModel } from "./autoscaling/rules/model.js";
import type { PodAddressing } from "./container-network/rules/cni/addresses.js";
import type { ContainerNetwork, PathMode } from "./container-network/rules/cni/types.js";
import type { DiscoveryModel } from "./discovery/rules/model.js";
import type { EntryPointModel } from "./entry-points/rules/model.js";
import type { TopologyPolicy } from "./isolation/rules/cores.js";
import type { DeschedulerPolicy } from "./isolation/rules/descheduler/policy.js";
import type { IsolationModel } from "./isolation/rules/model.js";
import type { LoadModel } from "./load/rules/model.js";
import type { ControlPlaneHost } from "./network/rules/locations.js";

export interface Model {
  /**
   * The words that the scenario file uses for centres and sites, such as "zone" and "region". They affect
   * only the wording of the output.
   */
  readonly terms?: TopologyTerms;
  readonly name: string;
  /** The release whose scheduling rules apply. The default is 1.34. */
  readonly kubernetesVersion?: KubernetesVersion;
  /** The base seed. The random streams of a replication derive from `<seed>/<replication>`. */
  readonly seed: string;
  readonly warmUpUs: Micros;
  /** The end of the run, measured from time 0, so it includes the warm-up. */
  readonly horizonUs: Micros;
  readonly topology: Topology;
  /** The nodes that are not Ready in a snapshot. They are down for the whole run. */
  readonly downNodes?: readonly number[];
  readonly controlPlane: ControlPlaneModel;
  readonly kubelet: KubeletModel;
  readonly network: NetworkModel;
  /**
   * The objects that are applied at time 0, in order, as by kubectl apply. Nodes are in the topology instead.
   */
  readonly objects: readonly KubernetesObject[];
  /** The node ids on which the scheduler first tries the first pods of a workload, by the workload's name. */
  readonly placement?: ReadonlyMap<string, readonly number[]>;
  readonly arrivals: readonly ArrivalModel[];
  readonly rollouts: readonly RolloutModel[];
  readonly traffic: readonly TrafficModel[];
  readonly failures: readonly FailureModel[];
  readonly actors: readonly ActorModel[];
  readonly metrics: MetricsModel;
  /** undefined if the scenario has no CronJobs. */
  readonly cronJobs?: readonly CronJobModel[];
  /** Calls between services, and Services that are created during the run; undefined if there are neither. */
  readonly discovery?: DiscoveryModel;
  /** The load model; undefined if request rates are constant and pods have unlimited capacity. */
  readonly load?: LoadModel;
  /** The workloads that serve by a quorum or through a primary; undefined if there are none. */
  readonly applications?: readonly ApplicationModel[];
  /** The data whose loss is measured; undefined if there is none. */
  readonly data?: readonly DataModel[];
  /** undefined if the scenario has no autoscaling. */
  readonly autoscaling?: AutoscalingModel;
  /** undefined if the scenario has no descheduler. */
  readonly descheduler?: DeschedulerModel;
  /** Isolation rules; undefined if there are none. Constraints in the manifests are audited either way. */
  readonly isolation?: IsolationModel;
}

export interface DeschedulerModel extends DeschedulerPolicy {
  readonly everyUs: Micros;
}

/**
 * One of the scheduling policies that a scenario compares. It consists of scheduler profiles and, for a
 * custom policy, the file to load.
 */
export interface PolicyModel {
  readonly name: string;
  readonly profiles: readonly ProfileSpec[];
  /** The absolute path of a custom policy file. Its plugin is added to the registry before the run. */
  readonly file?: string;
  /**
   * The autoscalers and workloads that are removed from the scenario when this policy is simulated (see
   * under-policy.ts).
   */
  readonly without?: readonly string[];
  /** Kueue's objects under this policy. Each replaces the scenario's object of the same kind and name. */
  readonly kueue?: readonly KubernetesObject[];
}

export interface ControlPlaneModel {
  /**
   * `full` simulates etcd, API servers, controllers and kubelets with their latencies and failures. `ideal`
   * is for studying placement alone: writes take effect immediately, nodes send no heartbeats, and there are
   * no failures and no traffic.
   */
  readonly mode: "full" | "ideal";
  /**
   * The control plane nodes and the provider's network, if processes run there; undefined if all processes
   * run directly in centres. The `centre` of a process is a location id (network/rules/locations.ts).
   */
  readonly hosts?: readonly ControlPlaneHost[];
  readonly etcd: ClusterEtcdModel;
  readonly apiServers: ApiServerModel;
  readonly controllerManager: ControllerManagerModel;
  readonly scheduler: SchedulerModel;
}

export interface ClusterEtcdModel {
  /**
   * Names are unique, and a member's id is its index. The first member is always a voter. The list is empty
   * if etcd is outside the cluster, where it is not simulated.
   */
  readonly members: readonly EtcdMemberModel[];
  /** The length of a Raft tick (etcd --heartbeat-interval). */
  readonly heartbeatIntervalUs: Micros;
  readonly electionTimeoutUs: Micros;
  readonly preVote: boolean;
  readonly checkQuorum: boolean;
  /** The duration of a WAL fsync, in µs. */
  readonly fsyncUs: Variate;
  /** Whether the members' Raft timers tick in phase (`together`) or each with a random phase (`drawn`). */
  readonly tickPhase: "together" | "drawn";
  /** The time from a process restart until the member takes part in Raft again, in µs. */
  readonly startUs: Variate;
}

export interface EtcdMemberModel {
  readonly name: string;
  readonly centre: number;
  /** A learner replicates the log but does not vote. API servers do not use it until it is promoted. */
  readonly isLearner?: true;
}

export interface ApiServerModel {
  readonly instances: readonly { readonly name: string; readonly centre: number }[];
  /** The etcd members that each API server uses (--etcd-servers). */
  readonly etcdMembers: "all" | "ownCentre";
  /** The API servers that the clients in each centre use. */
  readonly clients: "all" | "ownCentre";
  /** The time to handle a request, excluding etcd and the network, in µs. */
  readonly requestUs: Variate;
  /**
   * The number of requests that one API server handles in parallel at full speed. With n times as many in
   * flight, each request takes n times as long. undefined means no limit.
   */
  readonly parallelRequests?: number;
  /** The maximum number of requests in flight on one server. Further requests are rejected. */
  readonly maxRequestsInflight: number;
  readonly maxMutatingRequestsInflight: number;
  /** The time from a commit in etcd until a watcher handles the change, excluding the network, in µs. */
  readonly watchUs: Variate;
  /** How long a client waits for a response before it treats the request as failed. */
  readonly clientTimeoutUs: Micros;
  /** The time from a process restart until the server handles requests, in µs. */
  readonly startUs: Variate;
  /**
   * The time until clients stop using an API server that does not respond, in µs. If the server refuses
   * connections instead, they switch immediately.
   */
  readonly failoverUs: Variate;
  /**
   * Set if a load balancer in front of the servers hides refused connections, so that a killed server looks
   * unresponsive.
   */
  readonly hidesRefusals?: true;
}

/** The leader election settings of kube-controller-manager or kube-scheduler (client-go leaderelection). */
export interface LeaderElectionModel {
  readonly leaseDurationUs: Micros;
  readonly renewDeadlineUs: Micros;
  readonly retryPeriodUs: Micros;
  /**
   * Whether the lease is released on a graceful exit. kube-scheduler does this; kube-controller-manager does
   * not.
   */
  readonly releaseOnCancel: boolean;
  /** The time until a process that has exited is restarted, in µs. */
  readonly restartUs: Variate;
}

export interface ControllerManagerModel {
  /** The centres that run an instance, in the order in which the instances start. */
  readonly instances: readonly number[];
  readonly leaderElection: LeaderElectionModel;
  readonly nodeMonitorPeriodUs: Micros;
  readonly nodeMonitorGracePeriodUs: Micros;
  /**
   * The time that one pass of the node lifecycle controller spends on each node, excluding API writes, in µs.
   * The total delays the next pass.
   */
  readonly monitorPassPerNodeUs: Variate;
  /**
   * The number of failed nodes per second, in each zone, that get the NoExecute taint which evicts their pods
   * (--node-eviction-rate).
   */
  readonly nodeEvictionRate: number;
  readonly secondaryNodeEvictionRate: number;
  readonly unhealthyZoneThreshold: number;
  readonly largeClusterSizeThreshold: number;
  /** The client rate limit of each controller, in requests per second. */
  readonly clientQps: number;
  readonly clientBurst: number;
  /** The time from an event until the controller's work queue syncs the object, in µs. */
  readonly syncUs: Variate;
  readonly podGcPeriodUs: Micros;
  /** The fraction of EndpointSlice syncs that find a stale cache and retry after `endpointRetryUs`. */
  readonly endpointRetryShare: number;
  readonly endpointRetryUs: Micros;
  /** The time to attach a volume to a node, in µs. `detachUs` is the time to detach it. */
  readonly attachUs: Variate;
  readonly detachUs: Variate;
  /**
   * Whether a volume is force-detached from a node that is not Ready, 6 minutes after its last pod was
   * deleted.
   */
  readonly forceDetach: boolean;
  /** The Job controller batches pod events for this long. */
  readonly jobSyncDelayUs: Micros;
  /** The MaxUnavailableStatefulSet feature gate; undefined means off. */
  readonly maxUnavailableStatefulSet?: true;
}

export interface SchedulerModel {
  readonly instances: readonly number[];
  readonly leaderElection: LeaderElectionModel;
  readonly clientQps: number;
  readonly clientBurst: number;
  /**
   * The time to schedule and bind one pod, in µs. `cyclePerNodeUs` is added for each node that is filtered
   * and scored.
   */
  readonly cycleUs: Variate;
  readonly cyclePerNodeUs: number;
  readonly backoffInitialUs: Micros;
  readonly backoffMaxUs: Micros;
  /** The maximum time for which an unschedulable pod waits before it is retried. */
  readonly unschedulableTimeoutUs: Micros;
  readonly unschedulableFlushUs: Micros;
  /** The SchedulerPopFromBackoffQ feature gate. */
  readonly popFromBackoff: boolean;
}

export interface KubeletModel {
  readonly leaseRenewUs: Micros;
  /** Each renewal interval is leaseRenewUs × (1 + leaseJitter × u), where u is uniform in [0, 1). */
  readonly leaseJitter: number;
  readonly statusPeriodUs: Micros;
  /** The client rate limit, in requests per second. */
  readonly clientQps: number;
  readonly clientBurst: number;
  /**
   * The durations of the stages of pod startup, in µs. The containers are running once the sandbox, image
   * pull and container stages have ended. From then, `relistUs` is the time until the kubelet notices the
   * containers, and `readinessUs` is the time until the application responds. These two times and the pod's
   * probes determine when the pod becomes Ready.
   */
  readonly start: {
    readonly sandboxUs: Variate;
    readonly imagePullUs: Variate;
    readonly containerUs: Variate;
    readonly relistUs: Variate;
    readonly readinessUs: Variate;
    /** The run time of an init container that has no entry in `initContainers`. */
    readonly initContainerUs: Variate;
  };
  /**
   * The run times of init containers in µs, by workload and container (`deployment/shop/web/migrate`);
   * undefined if none are set.
   */
  readonly initContainers?: ReadonlyMap<string, Variate>;
  /** The times of the workloads that have their own, by name (`deployment/shop/web`). */
  readonly timings?: ReadonlyMap<string, PodTimings>;
  /**
   * The centre that hosts the image registry. If undefined, an image pull always succeeds after
   * `imagePullUs`.
   */
  readonly registry?: number;
  /**
   * The total grace period of a graceful node shutdown; 0 disables it. The last part of it,
   * `shutdownGraceCriticalUs`, is reserved for critical pods.
   */
  readonly shutdownGraceUs: Micros;
  readonly shutdownGraceCriticalUs: Micros;
  /** The time from SIGTERM until the last container exits, in µs. It is capped at the pod's grace period. */
  readonly terminationUs: Variate;
  /** The time from power-on until the kubelet runs, in µs. */
  readonly bootUs: Variate;
  /**
   * The topologyManagerPolicy to use with the static CPU manager policy; undefined if no pod gets exclusive
   * cores.
   */
  readonly cores?: TopologyPolicy;
}

/** How long the pods of a workload take to start and to stop. */
export interface PodTimings extends Pick<KubeletModel, "start" | "terminationUs"> {
  /** The time from the start of the containers until the pod is Ready, in µs. If set, it replaces the probes. */
  readonly readyUs?: Variate;
}

/** The container network (CNI plugin) and its routing or encapsulation mode. */
export interface ContainerModel {
  readonly network: ContainerNetwork;
  readonly modeName: string;
  readonly mode: PathMode;
}

export interface NetworkModel {
  /**
   * The duration of one kube-proxy sync in a centre, in µs. After a sync, further endpoint changes are
   * batched for `proxyMinSyncPeriodUs`.
   */
  readonly proxySyncUs: Variate;
  readonly proxyMinSyncPeriodUs: Micros;
  /** Defaults to iptables. */
  readonly proxyMode?: "iptables" | "ipvs" | "nftables";
  /**
   * The time until the users of a centre that has lost power fail over to the next centre, which covers
   * health checks and DNS. Failing back after the centre has recovered has the same delay distribution.
   */
  readonly entryFailoverUs: Variate;
  /**
   * The entry points of user traffic, such as DNS and load balancers, in the order in which a request passes
   * them. If set, they replace `entryFailoverUs`.
   */
  readonly doors?: readonly EntryPointModel[];
  /**
   * The centres that have a separate standby cluster, which serves all requests that enter there; undefined
   * if there are none.
   */
  readonly standby?: readonly number[];
  /** If undefined, pods are reachable wherever the underlying network is connected. */
  readonly container?: ContainerModel;
  /** If undefined, pod IP addresses never run out. */
  readonly podAddresses?: PodAddressing;
  /**
   * If true, a repaired link carries traffic again only at TCP's next retransmission (see `heal` in
   * network.ts). If false, it does so immediately.
   */
  readonly healRetransmission: boolean;
}

/** A stream of Jobs or bare pods (pods without a controller) that are created during the run. */
export interface ArrivalModel {
  readonly name: string;
  readonly process:
    | { readonly kind: "poisson"; readonly ratePerSecond: number }
    | { readonly kind: "deterministic"; readonly intervalUs: Micros }
    | { readonly kind: "times"; readonly atUs: readonly Micros[] };
  readonly startUs: Micros;
  readonly endUs: Micros;
  /** The maximum number of pods. If undefined, pods arrive until `endUs`. */
  readonly count?: number;
  /**
   * How each new pod's template is chosen from `classes`: at random by weight, in file order or in shuffled
   * order.
   */
  readonly order: ArrivalOrder;
  readonly classes: readonly ArrivalClass[];
}

export interface ArrivalClass {
  readonly name: string;
  readonly weight: number;
  readonly namespace: string;
  readonly template: PodTemplate;
  /** Set if each arrival is a copy of this Job with the pod template above, and not a bare pod. */
  readonly job?: Job;
  /** How long the pod's containers run, in µs; undefined if they never finish. */
  readonly durationUs?: Variate;
  /** Set if the template is that of a Job. A node autoscaler may move such pods. */
  readonly isJob?: true;
}

/** A change to a workload during the run. */
/** What is wrong with the application in a revision of a workload. */
export interface RevisionDefect {
  readonly kind: "neverResponds" | "crashes";
  /** The name of the broken version in the results. */
  readonly image?: string;
}

export interface RolloutModel {
  readonly atUs: Micros;
  readonly kind: "Deployment" | "StatefulSet" | "DaemonSet" | "ReplicaSet";
  readonly namespace: string;
  readonly name: string;
  readonly change:
    | { readonly kind: "template"; readonly defect?: RevisionDefect } // a new revision with the same requests and constraints, such as a new image
    | { readonly kind: "scale"; readonly replicas: number };
}

/**
 * A CronJob. Each of its runs is a suspended Job in `Model.objects`, which the CronJob controller resumes
 * when it is due.
 */
export interface CronJobModel {
  readonly namespace: string;
  readonly name: string;
  readonly concurrencyPolicy: "Allow" | "Forbid" | "Replace";
  /** A run that cannot start within this time of its schedule is skipped. */
  readonly startingDeadlineUs: Micros;
  /** The scheduled time and the Job name of each run, in time order. */
  readonly runs: readonly { readonly atUs: Micros; readonly job: string }[];
}

/** Replicated data whose acknowledged writes can be lost. */
export interface DataModel {
  /** The owner of the data: `etcd` or a workload. */
  readonly of: string;
  readonly writesPerSecond: number;
  /** The primary and its replicas; undefined for etcd, whose members are the replicas. */
  readonly source?: {
    readonly centre: number;
    readonly copies: readonly DataCopyModel[];
  };
}

export interface DataCopyModel {
  readonly centre: number;
  readonly mode: "sync" | "semiSync" | "async";
  /** For `async`: the replication lag. */
  readonly lagUs: Micros;
  /** For `semiSync`: how long a write waits for an unreachable replica before the primary continues alone. */
  readonly timeoutUs: Micros;
}

/**
 * The user requests to a Service. They arrive at a fixed rate that does not depend on the responses (open
 * loop).
 */
export interface TrafficModel {
  readonly namespace: string;
  readonly service: string;
  /** The request rate of the users who enter at each centre, by centre id. */
  readonly ratePerSecond: readonly number[];
  /** The fraction of requests that use persistent connections; undefined means none. */
  readonly kept?: number;
  /** How long clients keep such a connection after its pod has vanished. */
  readonly deadConnectionUs?: Micros;
  /** Set if the clients are pods of the cluster, whose requests pass no entry point. */
  readonly inCluster?: true;
}

export type { FailureTarget };

export interface FailureModel extends FailureParameters {
  /** A unique name, which identifies the failure in the results and selects its random stream. */
  readonly name: string;
  readonly kind: FailureKindName;
  /** All targets fail at the same instant. The two directions of a link are two targets. */
  readonly targets: readonly FailureTarget[];
  /**
   * When the failure begins. With `at`, it begins at fixed times. With `drawn`, it first begins a random time
   * after `notBeforeUs`, and again a random time after each repair.
   */
  readonly occurrence:
    | { readonly kind: "at"; readonly timesUs: readonly Micros[] }
    | { readonly kind: "drawn"; readonly timeToFailureUs: Variate; readonly notBeforeUs: Micros };
  /** The time to repair, in µs. If undefined, the failure is never repaired. */
  readonly repairUs?: Variate;
  /** The failures that have this mark take turns: each run has only one of them (see `modelForRun`). */
  readonly separateRuns?: true;
}

/**
 * One manual action of an operator or a runbook. The value `seen` selects the objects that triggered the
 * action: the matching nodes, the nodes of the matching pods, or the matching etcd members.
 */
export type ActorStep =
  | { readonly kind: "shiftTrafficFrom" | "restoreTrafficTo"; readonly centres: readonly number[] }
  | {
      readonly kind: "cordon" | "uncordon" | "drain" | "outOfService" | "inService" | "deleteNode";
      readonly nodes: readonly FailureTarget[] | "seen";
    }
  /**
   * `of` names a workload as kind/namespace/name, or one pod as pod/namespace/name. If it is undefined, the
   * step deletes the pods that triggered the actor, or the pods on the nodes that triggered it.
   */
  | { readonly kind: "deletePods"; readonly of: string | undefined; readonly force: boolean }
  | {
      readonly kind: "scale";
      readonly workload: ScalableWorkload["kind"];
      readonly namespace: string;
      readonly name: string;
      readonly replicas: number;
    }
  /** Rolls a workload back to its previous revision. */
  | {
      readonly kind: "rolloutUndo";
      /** Defaults to Deployment. */
      readonly workload?: ScalableWorkload["kind"];
      readonly namespace: string;
      readonly name: string;
    }
  | { readonly kind: "addMember" | "promote" | "removeMember"; readonly member: number | "seen" }
  | { readonly kind: "forceNewCluster" | "backup"; readonly member: number }
  /** Restores the last backup into a new etcd cluster of these members. */
  | { readonly kind: "restore"; readonly members: readonly number[] }
  /** `takesUs` is the time for which each node is powered off or, with `surge`, until its replacement boots. */
  | {
      readonly kind: "upgrade";
      readonly nodes: readonly FailureTarget[] | "seen";
      readonly takesUs: Variate;
      readonly atOnce: number;
      readonly surge?: true;
    }
  /** Restarts control plane processes with new settings. A setting that is undefined keeps its value. */
  | {
      readonly kind: "reconfigure";
      readonly nodeMonitorGracePeriodUs?: Micros;
      readonly policy?: PolicyModel;
    }
  | { readonly kind: "wait"; readonly forUs: Micros };

/** The states that an operator can react to, as shown by the API or by monitoring of etcd. */
export type TriggerKind =
  | "nodeNotReady"
  | "podTerminating"
  | "podPending"
  | "noEtcdLeader"
  | "etcdMemberDown";

export interface ActorModel {
  /** A unique name, which also selects the actor's random stream. */
  readonly name: string;
  /**
   * The actor starts at fixed times, when a state such as a NotReady node has lasted for `forUs`, or when a
   * rollout has failed.
   */
  readonly trigger:
    | { readonly kind: "at"; readonly timesUs: readonly Micros[] }
    | { readonly kind: TriggerKind; readonly forUs: Micros }
    /** `of` names a Deployment as `deployment/namespace/name`. */
    | { readonly kind: "rolloutFailed"; readonly of: string };
  /** The reaction time from the trigger to the first step, in µs. */
  readonly afterUs: Variate;
  readonly steps: readonly ActorStep[];
}

export interface MetricsModel {
  /** The interval between the rows of timeseries.csv. */
  readonly seriesIntervalUs: Micros;
  /**
   * A workload has recovered when its success rate stays at or above this fraction of the pre-fault level for
   * `recoveryHoldUs`.
   */
  readonly recoveryShare: number;
  /** How long the success rate must stay up to count as recovered. */
  readonly recoveryHoldUs: Micros;
  /** Set to measure the network latency that users experience. */
  readonly latency?: true;
  /** Set to measure the latency of etcd writes, in a simulation of its own. */
  readonly etcdWriteLatency?: true;
}

/** The options of one run that are not part of the model. */
export interface RunOptions {
  /** Keep the event log (events.csv). */
  readonly events?: boolean;
  /** Add the `recording` from which the report and the web page play the run back. */
  readonly playback?: boolean;
  /** Set to false to skip the audit of isolation rules. */
  readonly audit?: boolean;
  /** Check every invariant after every event. */
  readonly checkInvariants?: boolean;
  /** Add `reasons` to the rows of the pods that have no node at the end. */
  readonly pendingReasons?: boolean;
  readonly stepsMax?: number;
  /**
   * Use the unoptimised reference implementations instead of the fast paths. They simulate idle time event by
   * event, run every iteration of the autoscalers' loops, and recompute response times instead of reusing
   * them.
   */
  readonly reference?: boolean;
  /** @deprecated Use `reference`. */
  readonly literal?: boolean;
  /**
   * Make each scheduling attempt call every plugin for every node. Tests compare this with the default,
   * faster scan, which evaluates groups of equivalent nodes together.
   */
  readonly referenceScan?: boolean;
  /** @deprecated Use `referenceScan`. */
  readonly literalScan?: boolean;
}

/** Everything that a worker thread needs to simulate any policy and replication of one model. */
export interface ScenarioModel {
  readonly model: Model;
  readonly policies: readonly PolicyModel[];
  readonly replications: number;
  readonly options: RunOptions;
  /**
   * The index of a replication whose event log is kept under every policy, even if `options.events` is not
   * set.
   */
  readonly eventsOf?: number;
  /** The number that the user asked for, if `replications` was rounded up for failures with `separateRuns`. */
  readonly wantedReplications?: number;
  /** What the scenario and its compilation assumed. The simulation does not read it. */
  readonly assumptions?: readonly Assumption[];
  /** The metrics that the summary starts with, the primary one first. */
  readonly declaredMetrics?: readonly MetricRef[];
}
