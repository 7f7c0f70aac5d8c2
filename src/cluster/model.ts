/**
 * What the machine runs: a scenario checked and compiled to plain, immutable, structured-cloneable data. Times are
 * whole µs, places are dense ids of the topology. Defaults and their sources stand in scenario/defaults.ts.
 */

import type { FailureKindName } from "../base/failures/failure-kinds.js";
import type { FailureParameters } from "../base/failures/fault-injector.js";
import type { FailureTarget } from "../base/failures/targets.js";
import type { TopologyTerms } from "../base/topology-terms.js";
import type { Micros } from "../base/units/time.js";
import type { Variate } from "../base/units/variate.js";
import type { KubernetesObject, PodTemplate } from "../kube/api/objects.js";
import type { ScalableWorkload } from "../kube/rules/workload-kinds.js";
import type { ArrivalOrder } from "../kube/traces/generators.js";
import type { ProfileSpec } from "../policies/framework/types.js";
import type { Topology } from "../topology/topology.js";
import type { AutoscalingModel } from "./autoscaling/rules/model.js";
import type { PodAddressing } from "./container-network/rules/cni/addresses.js";
import type { ContainerNetwork, PathMode } from "./container-network/rules/cni/types.js";
import type { DiscoveryModel } from "./discovery/rules/model.js";
import type { DoorModel } from "./entry-points/rules/model.js";
import type { TopologyPolicy } from "./isolation/rules/cores.js";
import type { DeschedulerSettings } from "./isolation/rules/descheduler.js";
import type { IsolationModel } from "./isolation/rules/model.js";
import type { LoadModel } from "./load/rules/model.js";

export interface Model {
  /** The file's own words for centres and sites, if it has any. They affect no result. */
  readonly terms?: TopologyTerms;
  readonly name: string;
  /** The study's seed; a replication's streams are rooted at `<seed>/<replication>`. */
  readonly seed: string;
  readonly warmUpUs: Micros;
  /** End of the run, warm-up included. */
  readonly horizonUs: Micros;
  readonly topology: Topology;
  readonly controlPlane: ControlPlaneModel;
  readonly kubelet: KubeletModel;
  readonly network: NetworkModel;
  /** Everything applied at time 0, in order (kubectl apply). Nodes are in the topology, not here. */
  readonly objects: readonly KubernetesObject[];
  readonly arrivals: readonly ArrivalModel[];
  readonly rollouts: readonly RolloutModel[];
  readonly traffic: readonly TrafficModel[];
  readonly failures: readonly FailureModel[];
  readonly actors: readonly ActorModel[];
  readonly metrics: MetricsModel;
  /** undefined: none. */
  readonly cronJobs?: readonly CronJobModel[];
  /** undefined: no pod asks another one for anything, and all Services are there from the start. */
  readonly discovery?: DiscoveryModel;
  /** undefined: pods answer any number of requests, at a rate that stays. */
  readonly load?: LoadModel;
  /** undefined: nobody asks what data survives. */
  readonly data?: readonly DataModel[];
  /** undefined: nothing scales. */
  readonly autoscaling?: AutoscalingModel;
  /** undefined: nobody evicts pods that stand wrong. */
  readonly descheduler?: DeschedulerModel;
  /** undefined: no rules; what manifests say themselves is audited all the same. */
  readonly isolation?: IsolationModel;
}

export interface DeschedulerModel extends DeschedulerSettings {
  readonly everyUs: Micros;
}

/** One policy of a comparison: profiles by scheduler name, and where to load a user's own plugin from. */
export interface PolicyModel {
  readonly name: string;
  readonly profiles: readonly ProfileSpec[];
  /** Absolute path of a user's policy file; its plugin is put on the shelf before the run. */
  readonly file?: string;
  /** Autoscalers and workloads that are not there under this policy (under-policy.ts). */
  readonly without?: readonly string[];
}

export interface ControlPlaneModel {
  /**
   * `full`: etcd, API servers, controllers and kubelets with their latencies and failures. `ideal`: every write takes
   * effect at once, nothing fails, nodes send no heartbeats; for studies of placement alone. With `ideal` there are no
   * failures and no traffic.
   */
  readonly mode: "full" | "ideal";
  readonly etcd: ClusterEtcdModel;
  readonly apiServers: ApiServerModel;
  readonly controllerManager: ControllerManagerModel;
  readonly scheduler: SchedulerModel;
}

export interface ClusterEtcdModel {
  /** Names are unique; ids are indices; the first has a vote. */
  readonly members: readonly EtcdMemberModel[];
  /** One tick (etcd --heartbeat-interval). */
  readonly heartbeatIntervalUs: Micros;
  readonly electionTimeoutUs: Micros;
  readonly preVote: boolean;
  readonly checkQuorum: boolean;
  /** WAL sync in µs. */
  readonly fsyncUs: Variate;
  /** Members' tickers: started together (in phase), or each with a drawn phase. */
  readonly tickPhase: "together" | "drawn";
  /** Process start to taking part again, after a restart, in µs. */
  readonly startUs: Variate;
}

export interface EtcdMemberModel {
  readonly name: string;
  readonly centre: number;
  /** It follows without a vote, and no API server uses it, until it is promoted. */
  readonly isLearner?: true;
}

export interface ApiServerModel {
  readonly instances: readonly { readonly name: string; readonly centre: number }[];
  /** Which etcd members a server uses (--etcd-servers), and which servers the clients of a centre use. */
  readonly etcdMembers: "all" | "ownCentre";
  readonly clients: "all" | "ownCentre";
  /** Handling of a request besides etcd and network, in µs. */
  readonly requestUs: Variate;
  /**
   * Requests that one server works on side by side; with n times as many, each takes n times as long. Undefined: as
   * many as there are.
   */
  readonly parallelRequests?: number;
  /** Requests that one server has in hand at most; more are refused. */
  readonly maxRequestsInflight: number;
  readonly maxMutatingRequestsInflight: number;
  /** A change committed in etcd to a watcher's handler, besides network, in µs. */
  readonly watchUs: Variate;
  /** How long a client waits for an answer before it counts the request as failed. */
  readonly clientTimeoutUs: Micros;
  /** Process start to serving, after a restart, in µs. */
  readonly startUs: Variate;
  /** Address taken out of use by clients after it stops answering, in µs (connection refused is seen at once). */
  readonly failoverUs: Variate;
  /** A load balancer stands before the servers and hides that one refuses connections: a killed one counts as silent. */
  readonly hidesRefusals?: true;
}

/** Leader election of KCM and scheduler (client-go leaderelection). */
export interface LeaderElectionModel {
  readonly leaseDurationUs: Micros;
  readonly renewDeadlineUs: Micros;
  readonly retryPeriodUs: Micros;
  /** A lease is given back on orderly exit (scheduler: yes; KCM: no). */
  readonly releaseOnCancel: boolean;
  /** A process that exited is started again after this, in µs. */
  readonly restartUs: Variate;
}

export interface ControllerManagerModel {
  /** Centres with an instance, in order; the first that wins leads. */
  readonly instances: readonly number[];
  readonly leaderElection: LeaderElectionModel;
  readonly nodeMonitorPeriodUs: Micros;
  readonly nodeMonitorGracePeriodUs: Micros;
  /** Duration of a monitor pass besides its writes, per node, in µs; passes drift by it. */
  readonly monitorPassPerNodeUs: Variate;
  /** Node evictions per second and zone. */
  readonly nodeEvictionRate: number;
  readonly secondaryNodeEvictionRate: number;
  readonly unhealthyZoneThreshold: number;
  readonly largeClusterSizeThreshold: number;
  /** Client limit of each controller (requests a second, burst). */
  readonly clientQps: number;
  readonly clientBurst: number;
  /** A controller's work queue: event to sync, in µs. */
  readonly syncUs: Variate;
  readonly podGcPeriodUs: Micros;
  /** Share of EndpointSlice syncs that find their cache behind and retry after `endpointRetryUs`. */
  readonly endpointRetryShare: number;
  readonly endpointRetryUs: Micros;
  /** A volume attached to a node, or detached from one, in µs. */
  readonly attachUs: Variate;
  readonly detachUs: Variate;
  /** A volume is taken from a node that is not ready 6 minutes after its last pod was told to go. */
  readonly forceDetach: boolean;
  /** The job controller gathers pod events for this long. */
  readonly jobSyncDelayUs: Micros;
  /** Feature gate MaxUnavailableStatefulSet; undefined: off. */
  readonly maxUnavailableStatefulSet?: true;
}

export interface SchedulerModel {
  readonly instances: readonly number[];
  readonly leaderElection: LeaderElectionModel;
  readonly clientQps: number;
  readonly clientBurst: number;
  /** Cost of placing and binding one pod, and of each node that is filtered and scored for it, in µs. */
  readonly cycleUs: Variate;
  readonly cyclePerNodeUs: number;
  readonly backoffInitialUs: Micros;
  readonly backoffMaxUs: Micros;
  /** An unschedulable pod is tried again after this at the latest. */
  readonly unschedulableTimeoutUs: Micros;
  readonly unschedulableFlushUs: Micros;
  /** SchedulerPopFromBackoffQ. */
  readonly popFromBackoff: boolean;
}

export interface KubeletModel {
  readonly leaseRenewUs: Micros;
  /** A renewal interval is leaseRenewUs × (1 + jitter × uniform). */
  readonly leaseJitter: number;
  readonly statusPeriodUs: Micros;
  /** Requests a second and burst. */
  readonly clientQps: number;
  readonly clientBurst: number;
  /**
   * Stages of a pod's start, in µs, in order; then the containers run. `relist` is how long the kubelet takes to see
   * that, `readiness` the application to answer: from these two and the probes follows when the pod is called Ready.
   */
  readonly start: {
    readonly sandboxUs: Variate;
    readonly imagePullUs: Variate;
    readonly containerUs: Variate;
    readonly relistUs: Variate;
    readonly readinessUs: Variate;
    /** How long an init container works, where `initContainers` does not say. */
    readonly initContainerUs: Variate;
  };
  /** By workload and container (`deployment/shop/web/migrate`), µs; undefined: the scenario says nothing of any. */
  readonly initContainers?: ReadonlyMap<string, Variate>;
  /** The centre where the images' registry stands; undefined: images are always there, after `imagePullUs`. */
  readonly registry?: number;
  /** On `shutdown`: how long pods get in all, and how much of it is kept for critical ones. 0: none. */
  readonly shutdownGraceUs: Micros;
  readonly shutdownGraceCriticalUs: Micros;
  /** SIGTERM to the last container's end, in µs, at most the pod's grace period. */
  readonly terminationUs: Variate;
  /** Power back to kubelet running, in µs. */
  readonly bootUs: Variate;
  /** cpuManagerPolicy static, with this topologyManagerPolicy; undefined: no pod has cores of its own. */
  readonly cores?: TopologyPolicy;
}

/** The container network and the way in which it carries packets. */
export interface ContainerModel {
  readonly network: ContainerNetwork;
  readonly modeName: string;
  readonly mode: PathMode;
}

export interface NetworkModel {
  /** One sync of a centre's proxies, in µs, and the pause after it in which further changes gather. */
  readonly proxySyncUs: Variate;
  readonly proxyMinSyncPeriodUs: Micros;
  /** undefined: iptables. */
  readonly proxyMode?: "iptables" | "ipvs" | "nftables";
  /**
   * Users who enter at a centre that has gone dark reach the next one after this (health check and DNS), and go back
   * this long after its return.
   */
  readonly entryFailoverUs: Variate;
  /** How users get in, outermost first, in place of `entryFailoverUs`; undefined: none are set. */
  readonly doors?: readonly DoorModel[];
  /** Centres with a second cluster, which answers whoever enters there; undefined: none. */
  readonly standby?: readonly number[];
  /** undefined: pods are reached wherever the network carries. */
  readonly container?: ContainerModel;
  /** undefined: there are always addresses for pods. */
  readonly podAddresses?: PodAddressing;
  /** A healed link carries again only at TCP's next doubled retransmission (network.ts `heal`); false: at once. */
  readonly healRetransmission: boolean;
}

/** Bare pods that arrive while the run goes on. */
export interface ArrivalModel {
  readonly name: string;
  readonly process:
    | { readonly kind: "poisson"; readonly ratePerSecond: number }
    | { readonly kind: "deterministic"; readonly intervalUs: Micros }
    | { readonly kind: "times"; readonly atUs: readonly Micros[] };
  readonly startUs: Micros;
  readonly endUs: Micros;
  /** At most so many; undefined: as many as come by endUs. */
  readonly count?: number;
  /** What arrives: chosen by weight, in file order, or in a drawn one. */
  readonly order: ArrivalOrder;
  readonly classes: readonly ArrivalClass[];
}

export interface ArrivalClass {
  readonly name: string;
  readonly weight: number;
  readonly namespace: string;
  readonly template: PodTemplate;
  /** How long its containers run, in µs; undefined: for ever. */
  readonly durationUs?: Variate;
}

/** A change of a Deployment, StatefulSet or DaemonSet while the run goes on. */
export interface RolloutModel {
  readonly atUs: Micros;
  readonly kind: "Deployment" | "StatefulSet" | "DaemonSet" | "ReplicaSet";
  readonly namespace: string;
  readonly name: string;
  readonly change:
    | { readonly kind: "template" } // a new revision of the same shape (a new image)
    | { readonly kind: "scale"; readonly replicas: number };
}

/** A CronJob; its runs are Jobs of the objects that wait, suspended, until it starts them. */
export interface CronJobModel {
  readonly namespace: string;
  readonly name: string;
  readonly concurrencyPolicy: "Allow" | "Forbid" | "Replace";
  /** A run that is later than this is given up. */
  readonly startingDeadlineUs: Micros;
  /** In order: when it is due, and the name of its Job. */
  readonly runs: readonly { readonly atUs: Micros; readonly job: string }[];
}

/** Data whose writes are acknowledged to somebody. */
export interface DataModel {
  /** `etcd`, or the workload. */
  readonly of: string;
  readonly writesPerSecond: number;
  /** undefined: etcd's, whose members are its copies. */
  readonly source?: {
    readonly centre: number;
    readonly copies: readonly DataCopyModel[];
  };
}

export interface DataCopyModel {
  readonly centre: number;
  readonly mode: "sync" | "semiSync" | "async";
  /** async: how far the copy is behind. */
  readonly lagUs: Micros;
  /** semiSync: so long a write waits for a copy that is not reached, before the source goes on alone. */
  readonly timeoutUs: Micros;
}

/** Open-loop requests to a service. */
export interface TrafficModel {
  readonly namespace: string;
  readonly service: string;
  /** Requests a second of users who enter at each centre, by centre id. */
  readonly ratePerSecond: readonly number[];
  /** Share of them on connections that stay open; undefined: none. */
  readonly kept?: number;
}

export type { FailureTarget };

export interface FailureModel extends FailureParameters {
  /** Unique. It names the failure in results, and its random stream. */
  readonly name: string;
  readonly kind: FailureKindName;
  /** All targets fail at the same instant. The two directions of a link are two targets. */
  readonly targets: readonly FailureTarget[];
  /** The failure begins at fixed times, or a random time after `notBeforeUs` and after each repair. */
  readonly occurrence:
    | { readonly kind: "at"; readonly timesUs: readonly Micros[] }
    | { readonly kind: "drawn"; readonly timeToFailureUs: Variate; readonly notBeforeUs: Micros };
  /** Time to repair in µs; undefined: the failure is never repaired. */
  readonly repairUs?: Variate;
}

/** A deed of a person or a runbook. `seen`: the nodes, the nodes of the pods, or the members of etcd that made them act. */
export type ActorStep =
  | {
      readonly kind: "cordon" | "uncordon" | "drain" | "outOfService" | "inService";
      readonly nodes: readonly FailureTarget[] | "seen";
    }
  /** `of`: kind/namespace/name of a workload, or pod/namespace/name; undefined: the pods that were seen. */
  | { readonly kind: "deletePods"; readonly of: string | undefined; readonly force: boolean }
  | {
      readonly kind: "scale";
      readonly workload: ScalableWorkload["kind"];
      readonly namespace: string;
      readonly name: string;
      readonly replicas: number;
    }
  /** Of a Deployment. */
  | {
      readonly kind: "rolloutUndo";
      /** Defaults to Deployment. */
      readonly workload?: ScalableWorkload["kind"];
      readonly namespace: string;
      readonly name: string;
    }
  | { readonly kind: "addMember" | "promote" | "removeMember"; readonly member: number | "seen" }
  | { readonly kind: "forceNewCluster" | "backup"; readonly member: number }
  /** A new group of these members, made of the last backup. */
  | { readonly kind: "restore"; readonly members: readonly number[] }
  /** `takesUs`: from switching a node off to switching it on. */
  | {
      readonly kind: "upgrade";
      readonly nodes: readonly FailureTarget[] | "seen";
      readonly takesUs: Variate;
      readonly atOnce: number;
    }
  /** Processes of the control plane end and start again with other settings; undefined: as they were. */
  | {
      readonly kind: "reconfigure";
      readonly nodeMonitorGracePeriodUs?: Micros;
      readonly policy?: PolicyModel;
    }
  | { readonly kind: "wait"; readonly forUs: Micros };

/** What people act on: in the API, or what they hear of etcd's members. */
export type SightKind = "nodeNotReady" | "podTerminating" | "podPending" | "noEtcdLeader" | "etcdMemberDown";

export interface ActorModel {
  /** Unique; the address of its draws. */
  readonly name: string;
  /** At set moments, or when something has been so for so long. */
  readonly trigger:
    | { readonly kind: "at"; readonly timesUs: readonly Micros[] }
    | { readonly kind: SightKind; readonly forUs: Micros }
    /** Of a Deployment, `deployment/namespace/name`. */
    | { readonly kind: "rolloutFailed"; readonly of: string };
  /** From that moment to the first step, in µs. */
  readonly afterUs: Variate;
  readonly steps: readonly ActorStep[];
}

export interface MetricsModel {
  /** Grid of timeseries.csv. */
  readonly seriesIntervalUs: Micros;
  /** A workload has recovered once its success share stayed at or above so much of the pre-fault level ... */
  readonly recoveryShare: number;
  /** ... for this long. */
  readonly recoveryHoldUs: Micros;
  /** undefined: nobody asks how long the network keeps users waiting. */
  readonly latency?: true;
}

/** Options of one run that do not belong to the model. */
export interface RunOptions {
  /** Keep the timeline of observable transitions (events.csv). */
  readonly events?: boolean;
  /** false: nobody looks whether rules of isolation hold. */
  readonly audit?: boolean;
  /** Check every invariant after every event. */
  readonly checkInvariants?: boolean;
  /** Add `reasons` to the rows of the pods that have no node at the end. */
  readonly pendingReasons?: boolean;
  readonly stepsMax?: number;
  /** Quiet time is played event by event, each autoscaler's pass is made and each response time computed: the twin of the fast ways. */
  readonly reference?: boolean;
  /** @deprecated Use `reference`. */
  readonly literal?: boolean;
  /** Each scheduling attempt asks each plugin about each node, as a twin that the scan by groups is held to. */
  readonly referenceScan?: boolean;
  /** @deprecated Use `referenceScan`. */
  readonly literalScan?: boolean;
}

/** What a worker needs to run any cell of a study. */
export interface StudyModel {
  readonly model: Model;
  readonly policies: readonly PolicyModel[];
  readonly replications: number;
  readonly options: RunOptions;
  /** Keep the timeline of this replication, under every policy, though `options` does not ask for it. */
  readonly eventsOf?: number;
}
