/**
 * The schemas of `spec.controlPlane`, `spec.kubelet` and `spec.network`. A field that models a Kubernetes
 * setting has that setting's name.
 */
import { z } from "zod";
import { addresses } from "../addresses.js";
import { container } from "../container-network.js";
import {
  API_SERVER_DEFAULTS,
  CONTROLLER_MANAGER_DEFAULTS,
  ETCD_DEFAULTS,
  KUBELET_DEFAULTS,
  LEADER_ELECTION_DEFAULTS,
  NETWORK_DEFAULTS,
  SCHEDULER_DEFAULTS,
} from "../defaults.js";
import { dns } from "../discovery.js";
import { entryPoint } from "../entry-points.js";
import { flag, oneOf, optional } from "../fields.js";
import {
  distribution,
  duration,
  fraction,
  name,
  path,
  positiveDuration,
  positiveNumber,
  wholeNumber,
} from "../scalars.js";

const countByCentre = z.record(name, wholeNumber(0, 99));

const etcd = z.strictObject({
  members: optional(
    countByCentre,
    `Members by centre, called etcd-<centre>-<ordinal from 0>; default: ${ETCD_DEFAULTS.membersCount}, one after the other over the centres.`,
  ),
  learners: optional(
    countByCentre,
    "Members that follow without a vote, by centre, numbered after those with one. No API server uses them until an actor promotes them.",
  ),
  heartbeatInterval: optional(
    positiveDuration,
    "etcd --heartbeat-interval, one tick.",
    ETCD_DEFAULTS.heartbeatInterval,
  ),
  electionTimeout: optional(
    positiveDuration,
    "etcd --election-timeout, at least 5 heartbeat intervals and at most 50 s.",
    ETCD_DEFAULTS.electionTimeout,
  ),
  preVote: optional(flag, "etcd --pre-vote.", ETCD_DEFAULTS.preVote),
  fsync: optional(distribution, "One sync of the write-ahead log.", ETCD_DEFAULTS.fsync),
  tickPhase: optional(
    oneOf(["together", "drawn"]),
    "Members' tickers run in phase (started together), or each with a drawn phase.",
    ETCD_DEFAULTS.tickPhase,
  ),
  start: optional(distribution, "Process start to taking part again.", ETCD_DEFAULTS.start),
});

/** The simulated admission plugins that kube-apiserver does not enable by default. */
const ADMISSION_PLUGINS = ["PodTolerationRestriction"] as const;
export type AdmissionPlugin = (typeof ADMISSION_PLUGINS)[number];

const apiServer = z.strictObject({
  request: optional(
    distribution,
    "Handling of a request besides etcd and network.",
    API_SERVER_DEFAULTS.request,
  ),
  watch: optional(
    distribution,
    "A committed change to a watcher, besides network.",
    API_SERVER_DEFAULTS.watch,
  ),
  clientTimeout: optional(
    positiveDuration,
    "How long a client waits before it counts a request as failed.",
    API_SERVER_DEFAULTS.clientTimeout,
  ),
  maxRequestsInflight: optional(
    wholeNumber(1),
    "--max-requests-inflight: so many reads at a time; what comes beyond is refused (429) and tried again after a second.",
    API_SERVER_DEFAULTS.maxRequestsInflight,
  ),
  maxMutatingRequestsInflight: optional(
    wholeNumber(1),
    "--max-mutating-requests-inflight: the same for clients that write.",
    API_SERVER_DEFAULTS.maxMutatingRequestsInflight,
  ),
  defaultNotReadyTolerationSeconds: optional(
    wholeNumber(0),
    "--default-not-ready-toleration-seconds: for pods that say nothing of it.",
    API_SERVER_DEFAULTS.defaultNotReadyTolerationSeconds,
  ),
  defaultUnreachableTolerationSeconds: optional(
    wholeNumber(0),
    "--default-unreachable-toleration-seconds.",
    API_SERVER_DEFAULTS.defaultUnreachableTolerationSeconds,
  ),
  enableAdmissionPlugins: optional(
    z.array(oneOf(ADMISSION_PLUGINS)),
    "--enable-admission-plugins, besides those that are on by themselves. PodTolerationRestriction lets all but BestEffort pods go to nodes that are short of memory.",
  ),
  start: optional(distribution, "Process start to serving.", API_SERVER_DEFAULTS.start),
  etcdMembers: optional(
    oneOf(["all", "ownCentre"]),
    "--etcd-servers: every member, or those of its own centre alone (stacked); a server that has lost them is not used any more.",
    API_SERVER_DEFAULTS.etcdMembers,
  ),
  clients: optional(
    oneOf(["all", "ownCentre"]),
    "The servers that a centre's kubelets, controllers, schedulers and people use: all, its own first, or its own alone.",
    API_SERVER_DEFAULTS.clients,
  ),
  failover: optional(
    distribution,
    "A silent instance until clients use another one. A refused connection, as of a killed one, is seen at once, unless this is set: then a load balancer stands between that needs so long for either.",
    API_SERVER_DEFAULTS.failover,
  ),
});

const leaderElectionFields = {
  leaseDuration: optional(
    positiveDuration,
    "--leader-elect-lease-duration.",
    LEADER_ELECTION_DEFAULTS.leaseDuration,
  ),
  renewDeadline: optional(
    positiveDuration,
    "--leader-elect-renew-deadline.",
    LEADER_ELECTION_DEFAULTS.renewDeadline,
  ),
  retryPeriod: optional(
    positiveDuration,
    "--leader-elect-retry-period.",
    LEADER_ELECTION_DEFAULTS.retryPeriod,
  ),
};

const instances = z.array(name).min(1);
const INSTANCES =
  "Centres with an instance, in order; the first that wins the lease leads. Default: the centres with API servers.";
const RESTART = "A process that ended is started again after this.";

const controllerManager = z.strictObject({
  instances: optional(instances, INSTANCES),
  leaderElection: optional(z.strictObject(leaderElectionFields), "Leader election."),
  restart: optional(distribution, RESTART, LEADER_ELECTION_DEFAULTS.restart),
  nodeMonitorPeriod: optional(
    positiveDuration,
    "--node-monitor-period.",
    CONTROLLER_MANAGER_DEFAULTS.nodeMonitorPeriod,
  ),
  nodeMonitorGracePeriod: optional(
    positiveDuration,
    "--node-monitor-grace-period.",
    CONTROLLER_MANAGER_DEFAULTS.nodeMonitorGracePeriod,
  ),
  nodeEvictionRate: optional(
    z.number().min(0),
    "--node-eviction-rate, nodes a second in each zone.",
    CONTROLLER_MANAGER_DEFAULTS.nodeEvictionRate,
  ),
  secondaryNodeEvictionRate: optional(
    z.number().min(0),
    "--secondary-node-eviction-rate, nodes a second in a partly lost zone.",
    CONTROLLER_MANAGER_DEFAULTS.secondaryNodeEvictionRate,
  ),
  unhealthyZoneThreshold: optional(
    fraction,
    "--unhealthy-zone-threshold, share of a zone's nodes.",
    CONTROLLER_MANAGER_DEFAULTS.unhealthyZoneThreshold,
  ),
  largeClusterSizeThreshold: optional(
    wholeNumber(0),
    "--large-cluster-size-threshold, nodes; a partly lost zone of at most so many evicts nothing.",
    CONTROLLER_MANAGER_DEFAULTS.largeClusterSizeThreshold,
  ),
  kubeAPIQPS: optional(
    positiveNumber(),
    "--kube-api-qps, requests a second of each controller.",
    CONTROLLER_MANAGER_DEFAULTS.kubeAPIQPS,
  ),
  kubeAPIBurst: optional(
    wholeNumber(1),
    "--kube-api-burst, requests.",
    CONTROLLER_MANAGER_DEFAULTS.kubeAPIBurst,
  ),
  monitorPassPerNode: optional(
    distribution,
    "What a monitor pass takes for each node, besides its writes.",
    CONTROLLER_MANAGER_DEFAULTS.monitorPassPerNode,
  ),
  sync: optional(distribution, "A controller's event to its sync.", CONTROLLER_MANAGER_DEFAULTS.sync),
  podGcPeriod: optional(
    positiveDuration,
    "Pod garbage collection's loop.",
    CONTROLLER_MANAGER_DEFAULTS.podGcPeriod,
  ),
  endpointRetryShare: optional(
    fraction,
    "Share of EndpointSlice syncs that find their cache behind.",
    CONTROLLER_MANAGER_DEFAULTS.endpointRetryShare,
  ),
  endpointRetry: optional(duration, "... and retry after this.", CONTROLLER_MANAGER_DEFAULTS.endpointRetry),
  attach: optional(
    distribution,
    "A block volume is attached to a node; a pod that needs it starts then.",
    CONTROLLER_MANAGER_DEFAULTS.attach,
  ),
  detach: optional(distribution, "... and detached.", CONTROLLER_MANAGER_DEFAULTS.detach),
  disableForceDetachOnTimeout: optional(
    flag,
    "--disable-force-detach-on-timeout: a volume does not leave a silent node after 6 minutes, only one that is marked out of service.",
    CONTROLLER_MANAGER_DEFAULTS.disableForceDetachOnTimeout,
  ),
  jobSyncDelay: optional(
    duration,
    "The job controller gathers pod events for this long.",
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
    "A KubeSchedulerConfiguration (file or inline): profiles, leaderElection, clientConnection, back-off. Default: kube-scheduler's.",
  ),
  instances: optional(instances, INSTANCES),
  restart: optional(distribution, RESTART, LEADER_ELECTION_DEFAULTS.restart),
  cycle: optional(
    distribution,
    "Cost of placing and binding one pod; an attempt that finds no node costs a fifth.",
    SCHEDULER_DEFAULTS.cycle,
  ),
  cyclePerNode: optional(
    duration,
    "Cost of each node that is filtered and scored for a pod.",
    SCHEDULER_DEFAULTS.cyclePerNode,
  ),
  podMaxInUnschedulablePodsDuration: optional(
    positiveDuration,
    "--pod-max-in-unschedulable-pods-duration: an unschedulable pod is tried again after this at the latest.",
    SCHEDULER_DEFAULTS.podMaxInUnschedulablePodsDuration,
  ),
  unschedulableFlush: optional(
    positiveDuration,
    "How often that is looked after.",
    SCHEDULER_DEFAULTS.unschedulableFlush,
  ),
  popFromBackoff: optional(
    flag,
    "Feature gate SchedulerPopFromBackoffQ: a pod in back-off is tried when nothing else waits.",
    SCHEDULER_DEFAULTS.popFromBackoff,
  ),
});

const featureGates = z.strictObject({
  HPAScaleToZero: optional(
    flag,
    "A HorizontalPodAutoscaler may have minReplicas 0; off in Kubernetes 1.36.",
    CONTROLLER_MANAGER_DEFAULTS.scaleToZero,
  ),
  MaxUnavailableStatefulSet: optional(
    flag,
    "A StatefulSet's rolling update takes as many pods at a time as its maxUnavailable says, not one; off in Kubernetes 1.36.",
    CONTROLLER_MANAGER_DEFAULTS.maxUnavailableStatefulSet,
  ),
});

export const controlPlane = z.strictObject({
  mode: optional(
    oneOf(["full", "ideal"]),
    "full: etcd, API servers, controllers and kubelets with their latencies and failures. ideal: every write takes effect at once and nothing fails, for studies of placement alone.",
    "full",
  ),
  etcd: optional(etcd, "etcd."),
  apiServers: optional(
    countByCentre,
    "API servers by centre, called kube-apiserver-<centre>-<ordinal from 0>; default: one in each centre with an etcd member.",
  ),
  apiServer: optional(apiServer, "What all API servers have in common."),
  controllerManager: optional(controllerManager, "kube-controller-manager."),
  scheduler: optional(scheduler, "kube-scheduler."),
  featureGates: optional(featureGates, "--feature-gates of API servers and controller managers."),
});

export const kubelet = z.strictObject({
  nodeLeaseDurationSeconds: optional(
    wholeNumber(1),
    "KubeletConfiguration nodeLeaseDurationSeconds; renewed after a quarter of it.",
    KUBELET_DEFAULTS.nodeLeaseDurationSeconds,
  ),
  leaseJitter: optional(fraction, "A renewal comes up to this share later.", KUBELET_DEFAULTS.leaseJitter),
  nodeStatusUpdateFrequency: optional(
    positiveDuration,
    "KubeletConfiguration nodeStatusUpdateFrequency.",
    KUBELET_DEFAULTS.nodeStatusUpdateFrequency,
  ),
  kubeAPIQPS: optional(positiveNumber(), "Requests a second of a kubelet.", KUBELET_DEFAULTS.kubeAPIQPS),
  kubeAPIBurst: optional(wholeNumber(1), "Requests.", KUBELET_DEFAULTS.kubeAPIBurst),
  sandbox: optional(distribution, "Pod start: sandbox and network.", KUBELET_DEFAULTS.sandbox),
  imagePull: optional(distribution, "Pod start: images.", KUBELET_DEFAULTS.imagePull),
  registry: optional(
    name,
    "The centre where the registry of all images stands. Nodes pull what they do not have, one image after the other, and keep it; while the registry is out of reach, other pods wait. Default: every pod's start takes imagePull, and nothing is ever missing.",
  ),
  container: optional(distribution, "Pod start: containers created and started.", KUBELET_DEFAULTS.container),
  relist: optional(
    distribution,
    "Containers run until the kubelet has seen it; a pod without a readiness probe is then Ready.",
    KUBELET_DEFAULTS.relist,
  ),
  readiness: optional(
    distribution,
    "Containers run until the application in them answers users and probes.",
    KUBELET_DEFAULTS.readiness,
  ),
  initContainer: optional(
    distribution,
    "Pod start: how long each init container works, besides its own start; workload.initContainers says it of one.",
    KUBELET_DEFAULTS.initContainer,
  ),
  termination: optional(
    distribution,
    "SIGTERM to the last container's end; at most terminationGracePeriodSeconds.",
    KUBELET_DEFAULTS.termination,
  ),
  shutdownGracePeriod: optional(
    duration,
    "KubeletConfiguration shutdownGracePeriod: what pods get in all when their node is shut down (failures of kind shutdown).",
    KUBELET_DEFAULTS.shutdownGracePeriod,
  ),
  shutdownGracePeriodCriticalPods: optional(
    duration,
    "... of which so much is kept for pods of the system's priority classes.",
    KUBELET_DEFAULTS.shutdownGracePeriodCriticalPods,
  ),
  boot: optional(distribution, "Power back until the kubelet runs.", KUBELET_DEFAULTS.boot),
  cpuManagerPolicy: optional(
    oneOf(["none", "static"]),
    "KubeletConfiguration cpuManagerPolicy; static: containers of Guaranteed pods that ask for whole cores get them alone.",
    "none",
  ),
  topologyManagerPolicy: optional(
    oneOf(["none", "best-effort", "restricted", "single-numa-node"]),
    "KubeletConfiguration topologyManagerPolicy, container by container: whether such cores must lie on one of the pool's `numaNodes`.",
    "none",
  ),
});

export const network = z.strictObject({
  proxySync: optional(
    distribution,
    "A sync of the proxies: changed endpoints until all proxies of a centre send there.",
    NETWORK_DEFAULTS.proxySync,
  ),
  proxyMinSyncPeriod: optional(
    duration,
    "KubeProxyConfiguration minSyncPeriod: the pause after a sync, in which further changes gather.",
    NETWORK_DEFAULTS.proxyMinSyncPeriod,
  ),
  proxy: optional(
    z.strictObject({
      mode: optional(
        oneOf(["iptables", "ipvs", "nftables"]),
        "KubeProxyConfiguration mode: ipvs writes each change at once, the others pause after a sync.",
        "iptables",
      ),
    }),
    "kube-proxy.",
  ),
  entryFailover: optional(
    distribution,
    "Users of a dark centre reach the next one after this (health check and DNS), and go back this long after its return.",
    NETWORK_DEFAULTS.entryFailover,
  ),
  healRetransmission: optional(
    flag,
    "A healed link carries again with TCP's next doubled retransmission, not at once.",
    NETWORK_DEFAULTS.healRetransmission,
  ),
  doors: optional(
    z.array(entryPoint).min(1),
    "Front doors through which users get in, outermost first, in place of entryFailover.",
  ),
  standby: optional(
    z.array(name).min(1),
    "Centres in which a second cluster stands ready, with a control plane and a copy of every workload of its own: users who are sent there are answered while the centre has power. What goes on inside is not simulated.",
  ),
  container: optional(
    container,
    "The container network; default: pods are reached wherever the network carries.",
  ),
  dns: optional(dns, "The cluster's own names, for workload.calls."),
  addresses: optional(addresses, "Ranges of addresses: checked, and how much fits (seatrial addresses)."),
});

export type ControlPlaneInput = z.infer<typeof controlPlane>;
