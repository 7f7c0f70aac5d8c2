/**
 * The defaults of the scenario format, written as they would be in a file, each with its source.
 *
 * "Measured" values come from a real Kubernetes 1.36.2 control plane or a real etcd 3.5.30, which ran on one
 * machine with emulated network delays and injected failures. "Assumed" values have no published source, so
 * users should set their own.
 */
import type { DistributionSpec } from "./scalars.ts";

type Defaults = Readonly<Record<string, DistributionSpec | string | number | boolean>>;

export const SCENARIO_DEFAULTS = {
  seed: "1",
  /** Eight runs are enough for a useful 95 % confidence interval, and few enough to finish quickly. */
  replications: 8,
  warmUp: "0s",
  /** The calendar time at which a run starts, for CronJob schedules. This date is a Monday. */
  startsAt: "2026-01-05T00:00:00Z",
  /** A run starts with a new cluster, whose CronJobs have only just been created. */
  cronJobsInProgress: false,
} as const satisfies Defaults;

export const TOPOLOGY_DEFAULTS = {
  /** The default of kubelet --max-pods. */
  pods: 110,
  /** The allocatable ephemeral-storage of a pool that states none, and the least that `seatrial init` writes. */
  disk: "100Gi",
  /**
   * The one-way latency within a centre. It is half of the round-trip times in Pingmesh, which have a median
   * of 0.22 to 0.27 ms and a p99 of 1.3 ms (Guo et al., SIGCOMM 2015).
   */
  withinCentre: { logNormal: { median: "125us", p99: "650us" } },
  /**
   * The one-way latency between centres of one site. 50 to 100 km of fibre at 4.9 µs/km, plus network
   * equipment, gives a round trip of 1 to 2 ms. The p99 is assumed.
   */
  sameSite: { logNormal: { median: "1ms", p99: "2ms" } },
  /**
   * The one-way latency between sites. It assumes a distance of 1000 km, a fibre route that is 1.3 to 2 times
   * as long, and delays in network equipment.
   */
  otherSite: "15ms",
  loss: 0,
} as const satisfies Defaults;

/** The defaults of FRR 8.4 with its traditional profile (lib/libospf.h, bgpd/bgpd.h, bfdd/bfd.h). */
export const ROUTING_DEFAULTS = {
  dead: "40s",
  hold: "180s",
  connectRetry: "120s",
  bfdInterval: "300ms",
  bfdMultiplier: 3,
} as const satisfies Defaults;

export const ETCD_DEFAULTS = {
  /** kube-apiserver --etcd-compaction-interval. */
  compactionInterval: "5m",
  /** etcd --heartbeat-interval. */
  heartbeatInterval: "100ms",
  /** etcd --election-timeout. */
  electionTimeout: "1s",
  /** etcd --pre-vote, enabled by default since 3.5. */
  preVote: true,
  /**
   * Measured WAL syncs had a mean of 0.6 to 3 ms, depending on the run, and 56 to 94 % took less than 1 ms.
   */
  fsync: { logNormal: { median: "500us", p99: "5ms" } },
  /**
   * Each member's Raft ticks get a random phase, because real members start at different times. In
   * measurements, synchronized ticks cause more split votes.
   */
  tickPhase: "random",
  /**
   * Measured from process start to the first response: 184 ms with no log entries to catch up on, and 434 ms
   * with 5000.
   */
  start: { uniform: { min: "184ms", max: "434ms" } },
  /** The number of members if the scenario does not list any. */
  membersCount: 3,
} as const satisfies Defaults;

export const API_SERVER_DEFAULTS = {
  /**
   * The time that an API server takes to handle a request. In measurements on a busy machine, a pair of
   * requests took 10 to 35 ms, including etcd and the network.
   */
  request: { logNormal: { median: "4ms", p99: "30ms" } },
  /**
   * The delay of a watch event. It is derived from the measured reaction time of controllers. That time has a
   * median of 20 to 50 ms and also includes the controller's sync and its API request.
   */
  watch: { logNormal: { median: "5ms", p99: "40ms" } },
  /** --default-not-ready-toleration-seconds, --default-unreachable-toleration-seconds. */
  defaultNotReadyTolerationSeconds: 300,
  defaultUnreachableTolerationSeconds: 300,
  /** --max-requests-inflight, --max-mutating-requests-inflight. */
  maxRequestsInflight: 400,
  maxMutatingRequestsInflight: 200,
  /**
   * The timeout of an API request. It is that of the kubelet's lease client, which times out after the
   * renewal interval (nodeLeaseDurationSeconds × 0.25).
   */
  clientTimeout: "10s",
  /** Measured from process start to the first write: 1.3 to 1.5 s. */
  start: { uniform: { min: "1300ms", max: "1500ms" } },
  /**
   * Each API server connects to all etcd members, as kubeadm configures it for external etcd
   * (--etcd-servers). With stacked etcd, each API server would use only its local member.
   */
  etcdMembers: "all",
  /**
   * Kubelets and controllers can use the API servers of all centres, as if there were a load balancer in
   * front of them.
   */
  clients: "all",
  /**
   * Measured: a failed API server is removed from the `kubernetes` Service after 12 to 28 s. Its lease has a
   * TTL of 15 s and is checked every 10 s.
   */
  failover: { uniform: { min: "12s", max: "28s" } },
} as const satisfies Defaults;

export const LEADER_ELECTION_DEFAULTS = {
  /** --leader-elect-lease-duration. */
  leaseDuration: "15s",
  /** --leader-elect-renew-deadline. */
  renewDeadline: "10s",
  /** --leader-elect-retry-period. */
  retryPeriod: "2s",
  /**
   * The assumed time to restart a component whose process has exited. The kubelet notices the exit within its
   * 1 s relist period and then restarts the container.
   */
  restart: { uniform: { min: "1s", max: "3s" } },
} as const satisfies Defaults;

export const CONTROLLER_MANAGER_DEFAULTS = {
  /** --node-monitor-period. */
  nodeMonitorPeriod: "5s",
  /** --node-monitor-grace-period, 50 s since Kubernetes 1.32. */
  nodeMonitorGracePeriod: "50s",
  /** --node-eviction-rate, in nodes per second in each zone. */
  nodeEvictionRate: 0.1,
  /** --secondary-node-eviction-rate. */
  secondaryNodeEvictionRate: 0.01,
  /** --unhealthy-zone-threshold. */
  unhealthyZoneThreshold: 0.55,
  /** --large-cluster-size-threshold. */
  largeClusterSizeThreshold: 50,
  /** --kube-api-qps and --kube-api-burst. Each controller has its own rate limiter. */
  kubeAPIQPS: 20,
  kubeAPIBurst: 30,
  /**
   * The time that the node lifecycle controller spends on each node in one health check pass. In measurements
   * with 100 nodes and a period of 5 s, the passes started 5.010 to 5.055 s apart.
   */
  monitorPassPerNode: { uniform: { min: "100us", max: "550us" } },
  /**
   * The duration of one controller sync. In measurements, a replacement pod was created 1 to 500 ms after a
   * deletion, with a median of 50 ms. That time also includes the watch event and the API request.
   */
  sync: { logNormal: { median: "15ms", p99: "200ms" } },
  /** gcCheckPeriod in pkg/controller/podgc. */
  podGcPeriod: "20s",
  /** Measured: one EndpointSlice sync in ten finds a stale informer cache and is retried after 1 s. */
  endpointRetryFraction: 0.1,
  endpointRetry: "1s",
  /** The assumed time to attach a block volume to a node, or to detach it. */
  attach: { logNormal: { median: "3s", p99: "15s" } },
  detach: { logNormal: { median: "3s", p99: "15s" } },
  /** --disable-force-detach-on-timeout. */
  disableForceDetachOnTimeout: false,
  /** Measured: the Job controller batches pod events for 1 s. */
  jobSyncDelay: "1s",
  /**
   * The MaxUnavailableStatefulSet feature gate is beta, but disabled by default from 1.35.4 to 1.36
   * (kubernetes/kubernetes#137904).
   */
  maxUnavailableStatefulSet: false,
  /** The HPAScaleToZero feature gate is alpha in 1.36. */
  scaleToZero: false,
} as const satisfies Defaults;

export const SCHEDULER_DEFAULTS = {
  /** KubeSchedulerConfiguration clientConnection. */
  qps: 50,
  burst: 100,
  /**
   * The fixed part of the duration of a scheduling cycle. Together with `cyclePerNode`, it gives about 680
   * pods per second on 5000 nodes, of which 500 are scored. That rate is scheduler_perf's threshold for basic
   * pods. For comparison, a typical cycle took 1.3 ms in a measured series of 1100 cycles on 100 nodes.
   */
  cycle: { logNormal: { median: "850us", p99: "2500us" } },
  /**
   * The time to filter and score one node, which is added to `cycle`. For comparison, a scheduling decision
   * takes 0.9 ms longer with 500 scored nodes than with 100.
   */
  cyclePerNode: "1us",
  /** KubeSchedulerConfiguration podInitialBackoffSeconds, podMaxBackoffSeconds. */
  podInitialBackoffSeconds: 1,
  podMaxBackoffSeconds: 10,
  /** kube-scheduler --pod-max-in-unschedulable-pods-duration. */
  podMaxInUnschedulablePodsDuration: "5m",
  /** The scheduling queue checks its unschedulable pods every 30 s (pkg/scheduler/backend/queue). */
  unschedulableFlush: "30s",
  /** The SchedulerPopFromBackoffQ feature gate, enabled by default since 1.33. */
  popFromBackoff: true,
} as const satisfies Defaults;

export const KUBELET_DEFAULTS = {
  /**
   * KubeletConfiguration nodeLeaseDurationSeconds. The kubelet renews the lease after a quarter of this time.
   */
  nodeLeaseDurationSeconds: 40,
  /** renewIntervalFraction in pkg/kubelet. */
  leaseRenewFraction: 0.25,
  /** The jitter factor of client-go's lease controller. Measured renewals are 10.0 to 10.4 s apart. */
  leaseJitter: 0.04,
  /** KubeletConfiguration nodeStatusUpdateFrequency. */
  nodeStatusUpdateFrequency: "10s",
  /** KubeletConfiguration kubeAPIQPS and kubeAPIBurst. */
  kubeAPIQPS: 50,
  kubeAPIBurst: 100,
  /** The assumed time to create the sandbox and set up its network. */
  sandbox: { uniform: { min: "200ms", max: "1s" } },
  /** The assumed time to pull an image. The real time depends on the image and the registry. */
  imagePull: { logNormal: { median: "2s", p99: "15s" } },
  /** The assumed time to create and start the containers. */
  container: { uniform: { min: "100ms", max: "500ms" } },
  /** The kubelet lists containers once per second (genericPlegRelistPeriod in pkg/kubelet). */
  relist: { uniform: { min: "0s", max: "1s" } },
  /** The assumed startup time of the application. */
  readiness: { logNormal: { median: "1s", p99: "4s" } },
  /** The assumed run time of an init container. The real time depends on what the container does. */
  initContainer: "1s",
  /**
   * The assumed time that containers take to exit after SIGTERM. It is capped at the pod's
   * terminationGracePeriodSeconds.
   */
  termination: { logNormal: { median: "1s", p99: "10s" } },
  /** Graceful node shutdown is disabled by default in KubeletConfiguration. */
  shutdownGracePeriod: "0s",
  shutdownGracePeriodCriticalPods: "0s",
  /** The assumed time for the firmware, the kernel and system services to start. */
  boot: { uniform: { min: "60s", max: "180s" } },
} as const satisfies Defaults;

export const NETWORK_DEFAULTS = {
  /** The assumed time until kube-proxy has written its rules and the kernel applies them. */
  proxySync: { uniform: { min: "10ms", max: "50ms" } },
  /**
   * KubeProxyConfiguration minSyncPeriod in iptables and nftables mode: the pause after each sync
   * (pkg/proxy/runner).
   */
  proxyMinSyncPeriod: "1s",
  /**
   * The time until clients are redirected away from a failed centre. It models a fast global load balancer,
   * with a health check every 10 s, three failed checks and a DNS TTL of 30 s.
   */
  entryFailover: "60s",
  /**
   * Measured: after a partition heals, a TCP connection resumes only at its next retransmission. With
   * exponential backoff, retransmission k occurs 0.21 s × (2^k − 1) after the partition began.
   */
  healRetransmission: true,
} as const satisfies Defaults;

/** Linux gives up an unanswered connection after 924.6 s (net.ipv4.tcp_retries2 = 15, in ip-sysctl.rst). */
export const DEAD_CONNECTION_TIMEOUT = "15m25s";

export const DNS_DEFAULTS = {
  /** The name that kubeadm gives the CoreDNS Service. */
  service: "kube-system/kube-dns",
  /**
   * The Corefiles of EKS, AKS and NodeLocal DNSCache keep answers for 30 s. Since late 2024, kubeadm's keeps none
   * for the cluster's domain, which is `0s` here.
   */
  cache: "30s",
} as const;

export const ENTRY_POINT_DEFAULTS = {
  /**
   * Assumed for a fast global load balancer: a health check every 10 s, three failed checks, and a DNS TTL of
   * 30 s.
   */
  ttl: "30s",
  /** Route 53 gives an HTTP check 4 s to connect, and then 2 s for the status. */
  nameCheck: { every: "10s", timeout: "4s", statusTimeout: "2s", failures: 3, successes: 3 },
  /**
   * HAProxy's defaults: inter 2s, fall 3, rise 2. keepalived's check scripts are usually configured
   * similarly.
   */
  check: { every: "2s", failures: 3, successes: 2 },
  /** keepalived advert_int. */
  advert: "1s",
  /** BIRD's default BGP hold time. */
  hold: "240s",
  /** A common BFD setting on routers. BIRD's default is 100 ms × 5. */
  bfdInterval: "300ms",
  bfdMultiplier: 3,
  /** ingress-nginx proxy-connect-timeout, proxy-next-upstream-tries. */
  connectTimeout: "5s",
  tries: 3,
  /** nginx proxy_connect_timeout, max_fails and fail_timeout. */
  passiveConnectTimeout: "60s",
  failures: 1,
  failTimeout: "10s",
} as const;

/**
 * The times to failure and to repair for `timeToFailure: published`. Node and rack failures, which include
 * restarts, are from Ford et al. (OSDI 2010). Rack repairs are from Dean (2009), and links between centres
 * from Meza et al. (IMC 2018). The values for whole centres are assumed.
 */
export const PUBLISHED_RATES = {
  node: { failure: { exponential: { mean: "130d" } }, repair: { logNormal: { median: "5m", p90: "15m" } } },
  rack: { failure: { exponential: { mean: "3650d" } }, repair: { uniform: { min: "1h", max: "6h" } } },
  centre: { failure: { exponential: { mean: "2555d" } }, repair: { uniform: { min: "1h", max: "24h" } } },
  link: { failure: { exponential: { mean: "1710h" } }, repair: { exponential: { mean: "14h" } } },
} as const;

export const METRICS_DEFAULTS = {
  seriesInterval: "10s",
  /**
   * These values define the recovery time (RTO). A workload has recovered once its success rate has stayed,
   * for 30 s, at or above 99 % of its level before the failure.
   */
  recoveryThreshold: 0.99,
  recoveryHold: "30s",
} as const satisfies Defaults;

/** For a serving rule without a profile. The times are round figures in the range of the built-in profiles. */
export const APPLICATION_DEFAULTS = {
  detection: "10s",
  promotion: "1s",
  stepDown: "0s",
  /** The same as for the copies in `spec.data`. */
  lag: "1s",
  timeout: "10s",
} as const;

export const DISK_DEFAULTS = {
  /** KubeletConfiguration evictionHard, on Linux. */
  evictionHard: { "nodefs.available": "10%", "imagefs.available": "15%" },
  /** KubeletConfiguration containerLogMaxFiles (5) × containerLogMaxSize (10Mi). */
  logsMax: "50Mi",
} as const;
