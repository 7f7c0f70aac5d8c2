/** The settings of etcd, the API servers, kube-controller-manager and kube-scheduler. */

import type { Micros } from "../../base/units/time.ts";
import type { Variate } from "../../base/units/variate.ts";
import type { DatabaseModel } from "../../etcd/model.ts";
import type { VersionSettings } from "../../etcd/versions.ts";
import type { ControlPlaneHost } from "../network/rules/locations.ts";

export interface ControlPlaneModel {
  /**
   * `full` simulates etcd, API servers, controllers and kubelets with their latencies and failures. `ideal`
   * is for studying placement alone: writes take effect immediately, nodes send no heartbeats, and there are
   * no failures and no traffic.
   */
  readonly mode: "full" | "ideal";
  /** Set if a provider runs the control plane. This affects only the remedies in the output. */
  readonly isManaged?: true;
  /** The hourly price of one machine that is not a node (prices.ts). */
  readonly price?: number;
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
  readonly tickPhase: "synchronized" | "random";
  /**
   * Simulates the messages of every commit, which is the reference for computed commits. `RunOptions.reference` does not
   * do that, because the two use different random numbers. Only tests set it.
   */
  readonly referenceCommits?: boolean;
  /** The time from a process restart until the member takes part in Raft again, in µs. */
  readonly startUs: Variate;
  /** It is undefined if the scenario keeps the default release and its snapshot count. */
  readonly version?: VersionSettings;
  /** It is undefined if the scenario gives the database no size, which then never fills up. */
  readonly database?: DatabaseModel & { readonly quotaBytes: number };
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
  /** The API servers that the clients in each centre use. A number is the index of the only one. */
  readonly clients: "all" | "ownCentre" | number;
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
  readonly endpointRetryFraction: number;
  readonly endpointRetryUs: Micros;
  /** The time to attach a volume to a node, in µs. `detachUs` is the time to detach it. */
  readonly attachUs: Variate;
  readonly detachUs: Variate;
  /**
   * Whether a volume is force-detached from a node that is not Ready, 6 minutes after its last pod was
   * deleted.
   */
  readonly forceDetach: boolean;
  /** What decides between surplus pods of the same rank. Without it, a random UID does. */
  readonly deletionTieBreak?: "newest" | "zone";
  /** The Job controller batches pod events for this long. */
  readonly jobSyncDelayUs: Micros;
  /** The MaxUnavailableStatefulSet feature gate; undefined means off. */
  readonly maxUnavailableStatefulSet?: true;
}

/** The part of {@link SchedulerModel} that a KubeSchedulerConfiguration sets. */
export interface SchedulerSettings
  extends Pick<SchedulerModel, "clientQps" | "clientBurst" | "backoffInitialUs" | "backoffMaxUs"> {
  readonly leaderElection: Pick<LeaderElectionModel, "leaseDurationUs" | "renewDeadlineUs" | "retryPeriodUs">;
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
