/** The fix of each remedy in the list (remedies/list). */
import type { FixName } from "../list/remedy.ts";
import { candidatesOf } from "../workloads/candidates.ts";
import { dropMinDomains, honorTaints, requireSpread } from "../workloads/placement.ts";
import { MISSING_OBJECTS } from "./admission/missing-objects.ts";
import { NO_BARE_PRIORITY, POD_SECURITY } from "./admission/pod-admission.ts";
import { HIGHER_QUOTA } from "./admission/quota.ts";
import { IGNORE_WEBHOOK, WEBHOOK_REPLICAS } from "./admission/webhook-outage.ts";
import { ADVICE_ONLY } from "./advice-only.ts";
import { REPLACE_ARBITER } from "./arbiter.ts";
import { MORE_BANDWIDTH } from "./by-hand/bandwidth.ts";
import { OWNED_POD } from "./by-hand/bare-pod.ts";
import { OUT_OF_SERVICE } from "./by-hand/node-fencing.ts";
import { PLACED_FAILOVER, SHORTER_LAG } from "./by-hand/placed-times.ts";
import { REPLICATED_STORE } from "./by-hand/replicated-store.ts";
import { MORE_STORAGE_ZONES, SPANNING_STORAGE } from "./by-hand/spanning-storage.ts";
import { MORE_ADDRESSES } from "./containers/addresses.ts";
import { SAME_NODE } from "./containers/attached-volumes.ts";
import {
  PARALLEL_IMAGE_PULLS,
  PRE_PULLED_IMAGES,
  pinnedImages,
  REGISTRY_MIRROR,
} from "./containers/images.ts";
import {
  DISTINCT_PORTS,
  FIRST_REPLICA,
  GRACEFUL_STOP,
  LONGER_TERMINATION,
  MIN_READY,
} from "./containers/lifecycle.ts";
import { ON_DEMAND_NODES } from "./containers/on-demand.ts";
import { PATIENT_LIVENESS, PATIENT_READINESS, STARTUP_PROBE } from "./containers/probes.ts";
import {
  ETCD_COMPACTION,
  HIGHER_IN_FLIGHT_LIMITS,
  LARGER_ETCD_QUOTA,
  LONGER_ELECTION_TIMEOUT,
  MORE_INSTANCES,
} from "./control-plane/settings.ts";
import { BACKUP_INTERVAL, BACKUP_PLACE, SYNC_STANDBY } from "./data.ts";
import { API_LOAD_BALANCER, AUTOMATIC_FAILBACK, CROSS_ZONE, MORE_ENTRY_PLACES } from "./entry-places.ts";
import { FASTER_CHECKS, SHORTER_TTL } from "./entry-timers.ts";
import { OTHER_ETCD_LAYOUT } from "./etcd-layout.ts";
import {
  DATA_MEMBER,
  FAILSAFE,
  MIN_REPLICAS_TO_WRITE,
  NO_SMART_SHUTDOWN,
  PARALLEL_START,
  REDIS_QUORUM,
} from "./failover.ts";
import { FASTER_FAILOVER, SHORTER_FAILOVER_DELAY } from "./failover-timers.ts";
import type { Fix } from "./fix.ts";
import { PARTITIONS } from "./kafka.ts";
import { MORE_NODES } from "./nodes.ts";
import { PACKING } from "./packing.ts";
import { PARALLEL_STEPS } from "./parallel-steps.ts";
import { REROUTING, SERVICE_CHECK } from "./partitions.ts";
import { CONNECTION_LIFETIME, DNS_TTL, PLACED_REPLICAS, SEMI_SYNC, STANDBY } from "./placed-stores.ts";
import { DAEMON_PRIORITY, GAP_PRIORITY, PRIORITY } from "./priority.ts";
import { THIRD_PLACE, THIRD_PLACE_FOR_ETCD } from "./quorum/third-member.ts";
import { MAX_REPLICAS, SPARE_REPLICAS } from "./replicas.ts";
import {
  CONFIRMED_WRITES,
  FEWER_CONFIRMATIONS,
  instancesOverZones,
  QUORUM_COMMIT,
  SYNC_REPLICATION,
} from "./replication.ts";
import {
  ALL_ANNOUNCERS,
  DNS_FALLBACK,
  ENTRY_CAPACITY,
  FASTER_TAKEOVER,
  HEALTH_CHECKS,
  MILDER_EJECTION,
  OTHER_SERVICE_CHECK,
  READINESS_GATE,
  SOONER_HEALTHY,
} from "./requests/balancers.ts";
import {
  CALL_TIMEOUT,
  CONNECTION_TIMEOUT,
  FEWER_RETRIES,
  independentProbe,
  RETRY,
} from "./requests/clients.ts";
import { enableServiceLinks, useClusterDns } from "./requests/discovery.ts";
import { ALLOW_TRAFFIC } from "./requests/network-policies.ts";
import { BOUNDED_QUEUE, CALLEE_REPLICAS } from "./requests/overload.ts";
import {
  ALL_ZONES,
  NARROW_SELECTOR,
  ofBackend,
  READY_ENDPOINTS,
  SERVICE_SELECTOR,
  TARGET_PORT,
} from "./requests/services.ts";
import { LEAVE_SLOW_NETWORK } from "./requests/slow-network.ts";
import { RESTART_AFTER_OUTAGE, RESTART_AFTER_REPAIR } from "./restart.ts";
import { RUNBOOK_STEP } from "./runbook-step.ts";
import { DELETE_LOST_NODES, RECOVER_ETCD_SPACE, ROLLBACK } from "./runbooks/new-runbooks.ts";
import { STEP_ORDER } from "./runbooks/step-order.ts";
import { SURGE_UPGRADE } from "./runbooks/surge-upgrade.ts";
import { takeoversForRestores } from "./runbooks/takeovers.ts";
import {
  ADD_MEMBER_AFTER_REPAIR,
  REBUILD_BEFORE_SWITCHOVER,
  RETURN_MEMBERS,
  RETURN_TO_SYNC_REPLICATION,
} from "./runbooks/way-back.ts";
import { DNS_REPLICAS, FULL_STANDBY, LARGER_DISKS, ONE_AUTOSCALER } from "./scheduling/capacity-settings.ts";
import { HIGHER_CLUSTER_LIMIT } from "./scheduling/cluster-limits.ts";
import { LARGER_NODES } from "./scheduling/larger-nodes.ts";
import {
  LONGER_BACK_OFF,
  LONGER_PROVISION_TIME,
  SHORTER_PROVISION_TIME,
  ZONAL_GROUPS,
} from "./scheduling/node-autoscaler.ts";
import { PREFER_NODES, PREFER_PODS, SCHEDULE_ANYWAY, TOLERATE_TAINT } from "./scheduling/node-rules.ts";
import {
  EXEMPT_FROM_DESCHEDULER,
  MISSING_STORAGE_CLASS,
  NODE_LOCAL_DNS,
} from "./scheduling/other-controllers.ts";
import {
  ENOUGH_RESOURCES,
  HIGHER_CPU_LIMIT,
  HIGHER_CPU_REQUEST,
  MISSING_REQUESTS,
  RESOURCE_LIMIT,
} from "./scheduling/resources.ts";
import {
  DAEMONS_WITHOUT_SURGE,
  FORBID_OVERLAP,
  LONGER_TOLERATIONS,
  ROLLING_UPDATE,
  SELECT_ALL_PODS,
} from "./scheduling/workload-settings.ts";
import { LEAVE_SLOW_CENTRE, WEAKER_REPLICATION } from "./slow-members.ts";
import { KEEP_AWAY, SPREAD } from "./spread.ts";
import { ANY_SERVER_NODE, NEAR_STORAGE } from "./storage-places.ts";
import { AUTOMATIC_FAILOVER } from "./stores/automatic-failover.ts";
import { BACKUP_AND_RESTORE, WRITE_ALONE_AFTER_RESTORE } from "./stores/backup.ts";
import { ARCHIVED_LOG, DELAYED_REPLICA, LONGER_RETENTION, PROTECTED_BACKUP } from "./stores/clean-copies.ts";
import { CORRECTED_SETTING } from "./stores/corrected-setting.ts";
import { DAMAGE_LIMITS } from "./stores/damage-limits.ts";
import { PRIMARY_ENDPOINT } from "./stores/primary-endpoint.ts";
import { STRICT_REPLICATION } from "./strict-replication.ts";
import { TENANT_POOL } from "./tenant-pool.ts";
import { SHORTER_GRACE_PERIOD, SHORTER_TOLERATIONS } from "./timers.ts";
import { CLAIM, LATE_BINDING, LONGHORN_FAILOVER, LONGHORN_RELEASE, LONGHORN_REPLICAS } from "./volumes.ts";
import { EXEMPT_WEBHOOK } from "./webhooks.ts";
import { CLUSTER_TRAFFIC, LOCAL_TRAFFIC, ofManifests, pullIfNotPresent, unpinRegion } from "./workloads.ts";

export const FIXES: Readonly<Record<FixName, Fix>> = {
  // Workloads
  replicas: forStores(ofManifests(...candidatesOf("replicas"))),
  spareReplicas: SPARE_REPLICAS,
  maxReplicas: MAX_REPLICAS,
  spread: SPREAD,
  keepAway: KEEP_AWAY,
  priority: PRIORITY,
  daemonPriority: DAEMON_PRIORITY,
  budget: ofManifests(...candidatesOf("budget")),
  unblockDrain: ofManifests(...candidatesOf("unblockDrain")),
  rollout: ofManifests(...candidatesOf("rollout")),
  unblockRollout: ofManifests(...candidatesOf("unblockRollout")),
  preStop: ofManifests(...candidatesOf("preStop")),
  readinessProbe: ofManifests(...candidatesOf("readinessProbe")),
  pullPolicy: { alternatives: [...ofManifests([pullIfNotPresent]).alternatives, [pinnedImages]] },
  exemptWebhook: EXEMPT_WEBHOOK,
  dataMember: { alternatives: [REPLACE_ARBITER, ...DATA_MEMBER.alternatives] },
  unpin: ofManifests(...candidatesOf("unpin"), [unpinRegion, requireSpread]),
  unblock: ofManifests(...candidatesOf("unblock")),
  localTraffic: LOCAL_TRAFFIC,
  clusterTraffic: CLUSTER_TRAFFIC,

  // Containers
  startupProbe: STARTUP_PROBE,
  patientLiveness: PATIENT_LIVENESS,
  patientReadiness: PATIENT_READINESS,
  independentReadiness: independentProbe("readiness"),
  independentLiveness: independentProbe("liveness"),
  independentStartup: independentProbe("startup"),
  longerTermination: LONGER_TERMINATION,
  gracefulStop: GRACEFUL_STOP,
  minReady: ofBackend(MIN_READY),
  firstReplica: FIRST_REPLICA,
  distinctPorts: DISTINCT_PORTS,
  registryMirror: REGISTRY_MIRROR,
  prePull: PRE_PULLED_IMAGES,
  parallelPulls: PARALLEL_IMAGE_PULLS,
  podAddresses: MORE_ADDRESSES,
  outOfService: OUT_OF_SERVICE,
  sameNode: SAME_NODE,
  onDemand: ON_DEMAND_NODES,

  // Requests
  connectionTimeout: CONNECTION_TIMEOUT,
  callTimeout: CALL_TIMEOUT,
  fewerRetries: FEWER_RETRIES,
  retries: RETRY,
  boundedQueue: BOUNDED_QUEUE,
  calleeReplicas: CALLEE_REPLICAS,
  allZones: ALL_ZONES,
  spreadBackends: ofBackend(ofManifests([requireSpread], ...candidatesOf("replicas"))),
  serviceSelector: SERVICE_SELECTOR,
  narrowSelector: NARROW_SELECTOR,
  targetPort: TARGET_PORT,
  clusterDns: ofManifests([useClusterDns]),
  serviceLinks: ofManifests([enableServiceLinks]),
  readyEndpoints: READY_ENDPOINTS,
  allowTraffic: ALLOW_TRAFFIC,
  healthChecks: HEALTH_CHECKS,
  allAnnouncers: ALL_ANNOUNCERS,
  entryCapacity: ENTRY_CAPACITY,
  dnsFallback: DNS_FALLBACK,
  leaveSlowNetwork: LEAVE_SLOW_NETWORK,
  otherServiceCheck: OTHER_SERVICE_CHECK,
  readinessGate: READINESS_GATE,
  milderEjection: MILDER_EJECTION,
  soonerHealthy: SOONER_HEALTHY,
  fasterTakeover: FASTER_TAKEOVER,

  // Stores
  etcdLayout: OTHER_ETCD_LAYOUT,
  members: forStores(ofManifests(...candidatesOf("members"))),
  syncReplication: SYNC_REPLICATION,
  weakerReplication: WEAKER_REPLICATION,
  quorumCommit: QUORUM_COMMIT,
  failsafe: FAILSAFE,
  fewerConfirmations: FEWER_CONFIRMATIONS,
  confirmedWrites: CONFIRMED_WRITES,
  syncStandby: SYNC_STANDBY,
  smartShutdown: NO_SMART_SHUTDOWN,
  minReplicasToWrite: MIN_REPLICAS_TO_WRITE,
  redisQuorum: REDIS_QUORUM,
  storeSetting: CORRECTED_SETTING,
  partitions: PARTITIONS,
  parallelStart: PARALLEL_START,
  backupInterval: BACKUP_INTERVAL,
  backupPlace: BACKUP_PLACE,
  placedReplicas: PLACED_REPLICAS,
  standby: STANDBY,
  semiSync: SEMI_SYNC,
  dnsTtl: DNS_TTL,
  primaryEndpoint: PRIMARY_ENDPOINT,
  connectionLifetime: CONNECTION_LIFETIME,
  longhornRelease: LONGHORN_RELEASE,
  longhornReplicas: LONGHORN_REPLICAS,
  longhornFailover: LONGHORN_FAILOVER,
  lateBinding: LATE_BINDING,
  claim: CLAIM,
  nearStorage: NEAR_STORAGE,
  anyServerNode: ANY_SERVER_NODE,
  strictReplication: STRICT_REPLICATION,
  replicatedStore: REPLICATED_STORE,
  spanningStorage: SPANNING_STORAGE,
  moreStorageZones: MORE_STORAGE_ZONES,
  ownedPod: OWNED_POD,
  placedFailover: PLACED_FAILOVER,
  shorterLag: SHORTER_LAG,
  moreBandwidth: MORE_BANDWIDTH,

  // Damaged data
  damageLimits: DAMAGE_LIMITS,
  longerRetention: LONGER_RETENTION,
  protectedBackup: PROTECTED_BACKUP,
  archivedLog: ARCHIVED_LOG,
  delayedReplica: DELAYED_REPLICA,
  writeAloneAfterRestore: WRITE_ALONE_AFTER_RESTORE,

  // Runbooks
  runbookStep: RUNBOOK_STEP,
  restart: RESTART_AFTER_REPAIR,
  restartAfterOutage: RESTART_AFTER_OUTAGE,
  parallelSteps: PARALLEL_STEPS,
  leaveSlowCentre: LEAVE_SLOW_CENTRE,
  rebuildBeforeSwitchover: REBUILD_BEFORE_SWITCHOVER,
  addMemberAfterRepair: ADD_MEMBER_AFTER_REPAIR,
  returnMembers: RETURN_MEMBERS,
  returnToSyncReplication: RETURN_TO_SYNC_REPLICATION,

  // The network
  rerouting: REROUTING,
  serviceCheck: SERVICE_CHECK,
  crossZone: CROSS_ZONE,
  entryPlaces: MORE_ENTRY_PLACES,
  automaticFailback: AUTOMATIC_FAILBACK,
  apiLoadBalancer: API_LOAD_BALANCER,

  // Quorums and recovery
  thirdPlace: THIRD_PLACE,
  thirdPlaceForEtcd: THIRD_PLACE_FOR_ETCD,
  automaticFailover: AUTOMATIC_FAILOVER,
  backupAndRestore: BACKUP_AND_RESTORE,

  // Admission
  podSecurity: POD_SECURITY,
  noBarePriority: NO_BARE_PRIORITY,
  higherQuota: HIGHER_QUOTA,
  missingObjects: MISSING_OBJECTS,
  webhookReplicas: WEBHOOK_REPLICAS,
  ignoreWebhook: IGNORE_WEBHOOK,

  // Scheduling and resources
  tolerateTaint: TOLERATE_TAINT,
  preferNodes: PREFER_NODES,
  preferPods: PREFER_PODS,
  scheduleAnyway: SCHEDULE_ANYWAY,
  zonalGroups: ZONAL_GROUPS,
  clusterLimit: HIGHER_CLUSTER_LIMIT,
  longerProvisionTime: LONGER_PROVISION_TIME,
  shorterProvisionTime: SHORTER_PROVISION_TIME,
  longerBackOff: LONGER_BACK_OFF,
  largerNodes: LARGER_NODES,
  largerDisks: LARGER_DISKS,
  fullStandby: FULL_STANDBY,
  dnsReplicas: DNS_REPLICAS,
  oneAutoscaler: ONE_AUTOSCALER,
  enoughResources: ENOUGH_RESOURCES,
  resourceLimit: RESOURCE_LIMIT,
  cpuLimit: HIGHER_CPU_LIMIT,
  cpuRequest: HIGHER_CPU_REQUEST,
  missingRequests: MISSING_REQUESTS,
  longerTolerations: LONGER_TOLERATIONS,
  forbidOverlap: FORBID_OVERLAP,
  daemonsWithoutSurge: DAEMONS_WITHOUT_SURGE,
  rollingUpdate: ROLLING_UPDATE,
  selectAllPods: SELECT_ALL_PODS,
  exemptFromDescheduler: EXEMPT_FROM_DESCHEDULER,
  nodeLocalDns: NODE_LOCAL_DNS,
  missingStorageClass: MISSING_STORAGE_CLASS,

  // Operations
  stepOrder: STEP_ORDER,
  rollback: ROLLBACK,
  deleteLostNodes: DELETE_LOST_NODES,
  surgeUpgrade: SURGE_UPGRADE,

  // The control plane
  recoverEtcdSpace: RECOVER_ETCD_SPACE,
  etcdQuota: LARGER_ETCD_QUOTA,
  etcdCompaction: ETCD_COMPACTION,
  electionTimeout: LONGER_ELECTION_TIMEOUT,
  inFlightLimits: HIGHER_IN_FLIGHT_LIMITS,
  moreInstances: MORE_INSTANCES,

  // A plan's second answer
  tenantPool: TENANT_POOL,
  packing: PACKING,
  gapPriority: GAP_PRIORITY,
  milderSpread: ofManifests([honorTaints], [dropMinDomains], [honorTaints, dropMinDomains]),

  // Timers
  shorterTtl: SHORTER_TTL,
  fasterChecks: FASTER_CHECKS,
  fasterFailover: FASTER_FAILOVER,
  failoverDelay: SHORTER_FAILOVER_DELAY,
  gracePeriod: SHORTER_GRACE_PERIOD,
  tolerations: SHORTER_TOLERATIONS,

  nodes: MORE_NODES,
  sharedDomain: ofManifests(...candidatesOf("sharedDomain")),

  adviceOnly: ADVICE_ONLY,
};

/** A store needs more than a higher number of replicas. */
function forStores({ alternatives }: Fix): Fix {
  return { alternatives: alternatives.map((one) => [...one, instancesOverZones, takeoversForRestores]) };
}
