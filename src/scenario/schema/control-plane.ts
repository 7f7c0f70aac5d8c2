/** The schema of `spec.controlPlane`. A field that models a Kubernetes setting has that setting's name. */

import { z } from "zod";
import {
  API_SERVER_DEFAULTS,
  CONTROLLER_MANAGER_DEFAULTS,
  ETCD_DEFAULTS,
  LEADER_ELECTION_DEFAULTS,
  SCHEDULER_DEFAULTS,
} from "../defaults.ts";
import { ETCD_VERSION_FIELDS } from "../etcd-version.ts";
import { flag, oneOf, optional } from "../fields.ts";
import {
  distribution,
  duration,
  fraction,
  locationName,
  path,
  positiveDuration,
  positiveNumber,
  wholeNumber,
} from "../scalars.ts";
import { etcdDatabaseFields } from "./etcd-database.ts";

const countByCentre = z.record(locationName, wholeNumber(0, 99));

const nodeNames = z.array(z.string().min(1)).min(1).max(99);

const etcd = z.strictObject({
  nodes: optional(
    nodeNames,
    "The nodes that each run one member, named `etcd-<node>`. A member fails with its node. Default: `controlPlane.nodes`.",
  ),
  external: optional(
    flag,
    "If `true`, the datastore is outside the cluster and never fails, like a hosted database behind k3s servers.",
    false,
  ),
  members: optional(
    countByCentre,
    `The number of voting members in each centre. Members are named etcd-<centre>-<ordinal from 0>. Default: ${ETCD_DEFAULTS.membersCount} members, assigned to the centres in turn.`,
  ),
  learners: optional(
    countByCentre,
    "The number of learners (non-voting members) in each centre. They are numbered after the voting members. API servers do not use a learner until a `promote` step in `spec.actors` promotes it.",
  ),
  heartbeatInterval: optional(
    positiveDuration,
    "The interval between the leader's heartbeats, which is one Raft tick (etcd `--heartbeat-interval`).",
    ETCD_DEFAULTS.heartbeatInterval,
  ),
  electionTimeout: optional(
    positiveDuration,
    "How long a follower waits for a heartbeat before it starts an election (etcd `--election-timeout`). It must be at least 5 heartbeat intervals and at most 50s.",
    ETCD_DEFAULTS.electionTimeout,
  ),
  preVote: optional(
    flag,
    "Whether a member checks that it could win before it starts an election (etcd `--pre-vote`).",
    ETCD_DEFAULTS.preVote,
  ),
  fsync: optional(distribution, "The duration of one fsync of the write-ahead log.", ETCD_DEFAULTS.fsync),
  tickPhase: optional(
    oneOf(["synchronized", "random"]),
    "The timing of the members' Raft ticks. `synchronized`: all members tick together, as if they had started at the same time. `random`: each member ticks at a random offset.",
    ETCD_DEFAULTS.tickPhase,
  ),
  start: optional(
    distribution,
    "The time from the start of an etcd process until it rejoins the cluster.",
    ETCD_DEFAULTS.start,
  ),
  ...ETCD_VERSION_FIELDS,
  ...etcdDatabaseFields(ETCD_DEFAULTS.compactionInterval),
});

/** The simulated admission plugins that kube-apiserver does not enable by default. */
const ADMISSION_PLUGINS = ["PodTolerationRestriction"] as const;
export type AdmissionPlugin = (typeof ADMISSION_PLUGINS)[number];

const apiServer = z.strictObject({
  request: optional(
    distribution,
    "The time that an API server takes to handle a request, excluding etcd and network latency.",
    API_SERVER_DEFAULTS.request,
  ),
  watch: optional(
    distribution,
    "The time that an API server takes to deliver a committed change to a watcher, excluding network latency.",
    API_SERVER_DEFAULTS.watch,
  ),
  clientTimeout: optional(
    positiveDuration,
    "How long a client waits for a response before it treats the request as failed.",
    API_SERVER_DEFAULTS.clientTimeout,
  ),
  maxRequestsInflight: optional(
    wholeNumber(1),
    "The largest number of concurrent read requests (kube-apiserver `--max-requests-inflight`). Further requests are rejected with status 429 and retried after a second.",
    API_SERVER_DEFAULTS.maxRequestsInflight,
  ),
  maxMutatingRequestsInflight: optional(
    wholeNumber(1),
    "The largest number of concurrent write requests (kube-apiserver `--max-mutating-requests-inflight`). Further requests are rejected with status 429 and retried.",
    API_SERVER_DEFAULTS.maxMutatingRequestsInflight,
  ),
  defaultNotReadyTolerationSeconds: optional(
    wholeNumber(0),
    "How long a pod without its own toleration stays on a node with the not-ready taint (kube-apiserver `--default-not-ready-toleration-seconds`).",
    API_SERVER_DEFAULTS.defaultNotReadyTolerationSeconds,
  ),
  defaultUnreachableTolerationSeconds: optional(
    wholeNumber(0),
    "How long a pod without its own toleration stays on a node with the unreachable taint (kube-apiserver `--default-unreachable-toleration-seconds`).",
    API_SERVER_DEFAULTS.defaultUnreachableTolerationSeconds,
  ),
  enableAdmissionPlugins: optional(
    z.array(oneOf(ADMISSION_PLUGINS)),
    "The admission plugins to enable in addition to the default ones (kube-apiserver `--enable-admission-plugins`). PodTolerationRestriction lets all pods except BestEffort pods tolerate the memory-pressure taint.",
  ),
  start: optional(
    distribution,
    "The time from the start of an API server process until it serves requests.",
    API_SERVER_DEFAULTS.start,
  ),
  etcdMembers: optional(
    oneOf(["all", "ownCentre"]),
    "The etcd members that each API server uses (kube-apiserver `--etcd-servers`). `all`: every member. `ownCentre`: only the members in the API server's centre, as with stacked etcd. Clients stop using an API server that has lost its etcd members. With `controlPlane.nodes`, the default is the member on the API server's own node.",
    API_SERVER_DEFAULTS.etcdMembers,
  ),
  clients: optional(
    z.union([
      oneOf(["all", "ownCentre"]),
      z.strictObject({ node: z.string().min(1).describe("A node of `controlPlane.nodes`.") }),
    ]),
    "The API servers that the kubelets, controllers, schedulers and human operators use. `all`: every API server, starting with those in the client's centre. `ownCentre`: only the API servers in the client's centre. `{ node: NAME }`: only that node's, except on the other control plane nodes. That is the default if kubeadm's `controlPlaneEndpoint` in the manifests is the node's address.",
    API_SERVER_DEFAULTS.clients,
  ),
  failover: optional(
    distribution,
    "The time until clients switch from an unresponsive API server to another one. By default, they switch immediately if the connection is refused, as it is after a crash. If you set this field, the delay also applies to refused connections, as it does behind a load balancer.",
    API_SERVER_DEFAULTS.failover,
  ),
});

const leaderElectionFields = {
  leaseDuration: optional(
    positiveDuration,
    "How long the other instances wait after the last observed renewal before they try to acquire the lease (`--leader-elect-lease-duration`).",
    LEADER_ELECTION_DEFAULTS.leaseDuration,
  ),
  renewDeadline: optional(
    positiveDuration,
    "How long the leader tries to renew its lease before it stops leading (`--leader-elect-renew-deadline`).",
    LEADER_ELECTION_DEFAULTS.renewDeadline,
  ),
  retryPeriod: optional(
    positiveDuration,
    "The interval between attempts to acquire or renew the lease (`--leader-elect-retry-period`).",
    LEADER_ELECTION_DEFAULTS.retryPeriod,
  ),
};

const instances = z.array(z.string().min(1)).min(1);
const INSTANCES =
  "The centres or control plane nodes that run an instance, in order. The first instance to acquire the lease becomes the leader. Default: those that have an API server.";
const RESTART = "The time until an instance that has exited is restarted.";

const controllerManager = z.strictObject({
  instances: optional(instances, INSTANCES),
  leaderElection: optional(
    z.strictObject(leaderElectionFields),
    "The leader election timers of kube-controller-manager.",
  ),
  restart: optional(distribution, RESTART, LEADER_ELECTION_DEFAULTS.restart),
  nodeMonitorPeriod: optional(
    positiveDuration,
    "How often the node lifecycle controller checks the health of the nodes (`--node-monitor-period`).",
    CONTROLLER_MANAGER_DEFAULTS.nodeMonitorPeriod,
  ),
  nodeMonitorGracePeriod: optional(
    positiveDuration,
    "How long a node may send no heartbeat before its Ready condition is set to Unknown (`--node-monitor-grace-period`). Kubernetes asks for more than 45s, which a kubelet can need to notice a dead connection to an API server.",
    CONTROLLER_MANAGER_DEFAULTS.nodeMonitorGracePeriod,
  ),
  nodeEvictionRate: optional(
    z.number().min(0),
    "The number of failed nodes per second, in each zone, that are tainted for eviction (`--node-eviction-rate`).",
    CONTROLLER_MANAGER_DEFAULTS.nodeEvictionRate,
  ),
  secondaryNodeEvictionRate: optional(
    z.number().min(0),
    "The eviction rate, in nodes per second, in a zone that is unhealthy (`--secondary-node-eviction-rate`).",
    CONTROLLER_MANAGER_DEFAULTS.secondaryNodeEvictionRate,
  ),
  unhealthyZoneThreshold: optional(
    fraction,
    "The fraction of a zone's nodes that must be NotReady for the zone to count as unhealthy (`--unhealthy-zone-threshold`).",
    CONTROLLER_MANAGER_DEFAULTS.unhealthyZoneThreshold,
  ),
  largeClusterSizeThreshold: optional(
    wholeNumber(0),
    "Evictions stop in an unhealthy zone that has at most this many nodes (`--large-cluster-size-threshold`).",
    CONTROLLER_MANAGER_DEFAULTS.largeClusterSizeThreshold,
  ),
  kubeAPIQPS: optional(
    positiveNumber(),
    "The sustained number of API requests per second for each controller (`--kube-api-qps`).",
    CONTROLLER_MANAGER_DEFAULTS.kubeAPIQPS,
  ),
  kubeAPIBurst: optional(
    wholeNumber(1),
    "The largest burst of API requests for each controller (`--kube-api-burst`).",
    CONTROLLER_MANAGER_DEFAULTS.kubeAPIBurst,
  ),
  monitorPassPerNode: optional(
    distribution,
    "The time that each health check pass of the node lifecycle controller spends per node, excluding its API writes.",
    CONTROLLER_MANAGER_DEFAULTS.monitorPassPerNode,
  ),
  sync: optional(
    distribution,
    "The delay between a controller receiving a watch event and syncing the object.",
    CONTROLLER_MANAGER_DEFAULTS.sync,
  ),
  podGcPeriod: optional(
    positiveDuration,
    "How often the pod garbage collector runs.",
    CONTROLLER_MANAGER_DEFAULTS.podGcPeriod,
  ),
  endpointRetryFraction: optional(
    fraction,
    "The fraction of EndpointSlice syncs that find a stale informer cache and must be retried.",
    CONTROLLER_MANAGER_DEFAULTS.endpointRetryFraction,
  ),
  endpointRetry: optional(
    duration,
    "The delay before an EndpointSlice sync that found a stale cache is retried.",
    CONTROLLER_MANAGER_DEFAULTS.endpointRetry,
  ),
  attach: optional(
    distribution,
    "The time to attach a block volume to a node. A pod that uses the volume starts after that.",
    CONTROLLER_MANAGER_DEFAULTS.attach,
  ),
  detach: optional(
    distribution,
    "The time to detach a block volume from a node.",
    CONTROLLER_MANAGER_DEFAULTS.detach,
  ),
  disableForceDetachOnTimeout: optional(
    flag,
    "If `true`, a volume is not detached by force from an unresponsive node after 6 minutes, but only once the node is tainted as out of service (`--disable-force-detach-on-timeout`).",
    CONTROLLER_MANAGER_DEFAULTS.disableForceDetachOnTimeout,
  ),
  deletionTieBreak: optional(
    oneOf(["random", "newest", "zone"]),
    "Which of several equally ranked pods a ReplicaSet or Job deletes first. `random`: any, as the pods' UIDs decide in Kubernetes. `newest`: the one that was created last. `zone`: one in the first zone that has any, so that the zones lose their pods one after another.",
    "random",
  ),
  jobSyncDelay: optional(
    duration,
    "How long the Job controller batches pod events before it syncs a Job.",
    CONTROLLER_MANAGER_DEFAULTS.jobSyncDelay,
  ),
});

const inlineConfiguration = z.record(z.string(), z.unknown());
export const configuration = z.union([path, inlineConfiguration], {
  error: "expected the path of a KubeSchedulerConfiguration, or one written inline",
});

const scheduler = z.strictObject({
  configuration: optional(
    configuration,
    "A KubeSchedulerConfiguration, as a file path or inline. Its profiles, `leaderElection`, `clientConnection` and backoff settings are used. Default: kube-scheduler's defaults.",
  ),
  instances: optional(instances, INSTANCES),
  restart: optional(distribution, RESTART, LEADER_ELECTION_DEFAULTS.restart),
  cycle: optional(
    distribution,
    "The time that the scheduler takes to place and bind one pod. An attempt that finds no node takes a fifth of this time.",
    SCHEDULER_DEFAULTS.cycle,
  ),
  cyclePerNode: optional(
    duration,
    "The additional time for each node that is filtered and scored for a pod.",
    SCHEDULER_DEFAULTS.cyclePerNode,
  ),
  podMaxInUnschedulablePodsDuration: optional(
    positiveDuration,
    "The longest time that a pod stays in the unschedulable queue before it is retried (`--pod-max-in-unschedulable-pods-duration`).",
    SCHEDULER_DEFAULTS.podMaxInUnschedulablePodsDuration,
  ),
  unschedulableFlush: optional(
    positiveDuration,
    "How often the scheduler checks for pods that have exceeded `podMaxInUnschedulablePodsDuration`.",
    SCHEDULER_DEFAULTS.unschedulableFlush,
  ),
  popFromBackoff: optional(
    flag,
    "Whether the scheduler tries a pod from the backoff queue when the active queue is empty (feature gate SchedulerPopFromBackoffQ).",
    SCHEDULER_DEFAULTS.popFromBackoff,
  ),
});

const featureGates = z.strictObject({
  HPAScaleToZero: optional(
    flag,
    "Allows a HorizontalPodAutoscaler to have `minReplicas` 0. This gate is disabled by default in Kubernetes 1.36.",
    CONTROLLER_MANAGER_DEFAULTS.scaleToZero,
  ),
  MaxUnavailableStatefulSet: optional(
    flag,
    "Lets a StatefulSet's rolling update replace up to `maxUnavailable` pods at a time instead of one. This gate is disabled by default in Kubernetes 1.36.",
    CONTROLLER_MANAGER_DEFAULTS.maxUnavailableStatefulSet,
  ),
});

export const controlPlane = z.strictObject({
  mode: optional(
    oneOf(["full", "ideal"]),
    "How the control plane is simulated. `full`: etcd, API servers, controllers and kubelets have latencies and can fail. `ideal`: every write takes effect immediately and nothing fails, which suits studies of pod placement alone.",
    "full",
  ),
  managed: optional(
    flag,
    "If `true`, a provider runs the control plane outside the cluster, as with EKS, GKE and AKS. No failure of a node or a centre takes it down, and etcd is not simulated. Its processes are named `managed`, and its API server `kube-apiserver-managed`.",
    false,
  ),
  nodes: optional(
    nodeNames,
    "The control plane nodes of a stacked control plane, as with kubeadm and k3s. Each runs an etcd member, an API server (`kube-apiserver-<node>`), a controller manager and a scheduler, which fail with the node. The first node has the leaders at the start.",
  ),
  price: optional(
    z.number().min(0),
    "The hourly price of one control plane machine, which runs an etcd member and an API server, or of a whole managed control plane. A control plane node that is in a node pool has the pool's price instead. It is part of the price of a layout and of the metric `cost`.",
  ),
  etcd: optional(etcd, "The cluster's etcd members and their settings."),
  apiServers: optional(
    countByCentre,
    "The number of API servers in each centre. They are named `kube-apiserver-<centre>-<ordinal from 0>`. Default: one in each centre that has an etcd member.",
  ),
  apiServer: optional(apiServer, "The settings of all kube-apiserver instances."),
  controllerManager: optional(controllerManager, "The settings of kube-controller-manager."),
  scheduler: optional(scheduler, "The settings of kube-scheduler."),
  featureGates: optional(
    featureGates,
    "The feature gates of kube-apiserver and kube-controller-manager (`--feature-gates`).",
  ),
});

export type ControlPlaneInput = z.infer<typeof controlPlane>;
