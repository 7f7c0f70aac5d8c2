/**
 * Compiles the settings of the control plane, kubelets, network and metrics. It applies defaults and converts
 * durations to whole microseconds.
 */

import { SECOND } from "../../base/units/time.ts";
import type {
  ApiServerModel,
  ClusterEtcdModel,
  ControllerManagerModel,
  ControlPlaneModel,
  EtcdMemberModel,
  SchedulerModel,
} from "../../cluster/model/control-plane.ts";
import type { KubeletModel } from "../../cluster/model/kubelet.ts";
import type { MetricsModel } from "../../cluster/model/model.ts";
import type { NetworkModel } from "../../cluster/model/network.ts";
import type { Problems } from "../../kube/read/problems.ts";
import type { Topology } from "../../topology/topology.ts";
import {
  API_SERVER_DEFAULTS,
  CONTROLLER_MANAGER_DEFAULTS,
  ETCD_DEFAULTS,
  KUBELET_DEFAULTS,
  LEADER_ELECTION_DEFAULTS,
  METRICS_DEFAULTS,
  NETWORK_DEFAULTS,
  SCHEDULER_DEFAULTS,
} from "../defaults.ts";
import { compileEtcdVersion } from "../etcd-version.ts";
import { durationUs, fractionOf, variateUs } from "../scalars.ts";
import { type SchedulerConfiguration, schedulerSettings } from "../scheduler-configuration.ts";
import type { ControlPlaneInput } from "../schema/control-plane.ts";
import { ETCD_QUOTA_DEFAULT } from "../schema/etcd-database.ts";
import type { ScenarioSpec } from "../schema/scenario.ts";
import { addProblem, addUnknown, type Place, placeBelow } from "../shape.ts";
import { centreId, type Instance, placeControlPlane } from "./control-plane-placement.ts";
import { compileDatabase, SIZE_FIELDS, sizeOf } from "./etcd-database.ts";
import { compileImagePulls } from "./image-pulls.ts";

/**
 * Compiles `spec.controlPlane`. `place` is the location of `spec` in the scenario file. `standby` lists the
 * centres that belong to a standby cluster; by default, they get no control plane components.
 */
export function compileControlPlane(
  input: ControlPlaneInput,
  topology: Topology,
  configuration: SchedulerConfiguration,
  place: Place,
  problems: Problems,
  standby: readonly number[] = [],
): ControlPlaneModel {
  const { hosts, members, servers, controllerManagers, schedulers } = placeControlPlane(input, {
    topology,
    standby,
    place: placeBelow(place, "controlPlane"),
    problems,
  });
  const isStacked = members.some(
    ({ centre }) => centre >= topology.centres.length && servers.some((server) => server.centre === centre),
  );
  return {
    mode: input.mode ?? "full",
    ...(input.managed === true && { isManaged: true }),
    ...(input.price !== undefined && { price: input.price }),
    ...(hosts.length === 0 ? {} : { hosts }),
    etcd: { ...compileEtcd(input.etcd ?? {}, members), ...databaseOf(input, place, problems) },
    apiServers: compileApiServers(
      { ...(isStacked ? { etcdMembers: "ownCentre" } : {}), ...input.apiServer },
      servers,
      clientsOf(input, servers, place, problems),
    ),
    controllerManager: compileControllerManager(
      input.controllerManager ?? {},
      controllerManagers,
      input.featureGates ?? {},
    ),
    scheduler: compileScheduler(input.scheduler ?? {}, schedulers, configuration),
  };
}

function compileEtcd(
  input: NonNullable<ControlPlaneInput["etcd"]>,
  members: readonly EtcdMemberModel[],
): ClusterEtcdModel {
  return {
    members,
    heartbeatIntervalUs: durationUs(input.heartbeatInterval ?? ETCD_DEFAULTS.heartbeatInterval),
    electionTimeoutUs: durationUs(input.electionTimeout ?? ETCD_DEFAULTS.electionTimeout),
    preVote: input.preVote ?? ETCD_DEFAULTS.preVote,
    // etcd always enables CheckQuorum and has no flag for it.
    checkQuorum: true,
    fsyncUs: variateUs(input.fsync ?? ETCD_DEFAULTS.fsync),
    tickPhase: input.tickPhase ?? ETCD_DEFAULTS.tickPhase,
    startUs: variateUs(input.start ?? ETCD_DEFAULTS.start),
    ...((input.version ?? input.snapshotCount) !== undefined && { version: compileEtcdVersion(input) }),
  };
}

/** A smaller quota has the wrong unit, such as `100m` for `100Mi`. */
const QUOTA_MIN_BYTES = 2 ** 20;

function databaseOf(
  { etcd = {}, mode }: ControlPlaneInput,
  spec: Place,
  problems: Problems,
): Pick<ClusterEtcdModel, "database"> {
  const place = placeBelow(spec, "controlPlane", "etcd");
  const given = SIZE_FIELDS.filter((field) => etcd[field] !== undefined);
  if (given.length === 0) return {};
  for (const field of mode === "ideal" ? given : []) {
    const message = "expected no size with controlPlane.mode: ideal, which has no etcd; set the mode to full";
    addProblem(place, [field], { message, value: etcd[field] }, problems);
  }
  const database = compileDatabase(etcd, ETCD_DEFAULTS.compactionInterval, place, problems);
  const quotaBytes = sizeOf(etcd.quota ?? ETCD_QUOTA_DEFAULT);
  if (quotaBytes > 0 && quotaBytes < QUOTA_MIN_BYTES)
    addProblem(place, ["quota"], { message: "expected at least 1Mi", value: etcd.quota }, problems);
  return { database: { ...database, quotaBytes } };
}

function clientsOf(
  { apiServer: { clients = API_SERVER_DEFAULTS.clients } = {}, nodes = [] }: ControlPlaneInput,
  servers: readonly Instance[],
  spec: Place,
  problems: Problems,
): ApiServerModel["clients"] {
  if (typeof clients === "string") return clients;
  if (!nodes.includes(clients.node)) {
    const unknown = { what: "a node of controlPlane.nodes", value: clients.node, known: nodes };
    addUnknown(spec, ["controlPlane", "apiServer", "clients", "node"], unknown, problems);
  }
  return servers.findIndex(({ name }) => name === `kube-apiserver-${clients.node}`);
}

function compileApiServers(
  input: NonNullable<ControlPlaneInput["apiServer"]>,
  instances: readonly Instance[],
  clients: ApiServerModel["clients"],
): ApiServerModel {
  return {
    instances,
    etcdMembers: input.etcdMembers ?? API_SERVER_DEFAULTS.etcdMembers,
    clients,
    requestUs: variateUs(input.request ?? API_SERVER_DEFAULTS.request),
    maxRequestsInflight: input.maxRequestsInflight ?? API_SERVER_DEFAULTS.maxRequestsInflight,
    maxMutatingRequestsInflight:
      input.maxMutatingRequestsInflight ?? API_SERVER_DEFAULTS.maxMutatingRequestsInflight,
    watchUs: variateUs(input.watch ?? API_SERVER_DEFAULTS.watch),
    clientTimeoutUs: durationUs(input.clientTimeout ?? API_SERVER_DEFAULTS.clientTimeout),
    startUs: variateUs(input.start ?? API_SERVER_DEFAULTS.start),
    failoverUs: variateUs(input.failover ?? API_SERVER_DEFAULTS.failover),
    ...(input.failover === undefined ? {} : { hidesRefusals: true }),
  };
}

function compileControllerManager(
  input: NonNullable<ControlPlaneInput["controllerManager"]>,
  instances: readonly number[],
  gates: NonNullable<ControlPlaneInput["featureGates"]>,
): ControllerManagerModel {
  const election = input.leaderElection ?? {};
  const defaults = CONTROLLER_MANAGER_DEFAULTS;
  const { deletionTieBreak = "random" } = input;
  return {
    instances,
    leaderElection: {
      leaseDurationUs: durationUs(election.leaseDuration ?? LEADER_ELECTION_DEFAULTS.leaseDuration),
      renewDeadlineUs: durationUs(election.renewDeadline ?? LEADER_ELECTION_DEFAULTS.renewDeadline),
      retryPeriodUs: durationUs(election.retryPeriod ?? LEADER_ELECTION_DEFAULTS.retryPeriod),
      // kube-controller-manager does not release its lease on exit, because the feature gate for that is
      // alpha and disabled. In measurements, a failover after SIGTERM takes as long as one after a crash.
      releaseOnCancel: false,
      restartUs: variateUs(input.restart ?? LEADER_ELECTION_DEFAULTS.restart),
    },
    nodeMonitorPeriodUs: durationUs(input.nodeMonitorPeriod ?? defaults.nodeMonitorPeriod),
    nodeMonitorGracePeriodUs: durationUs(input.nodeMonitorGracePeriod ?? defaults.nodeMonitorGracePeriod),
    monitorPassPerNodeUs: variateUs(input.monitorPassPerNode ?? defaults.monitorPassPerNode),
    nodeEvictionRate: input.nodeEvictionRate ?? defaults.nodeEvictionRate,
    secondaryNodeEvictionRate: input.secondaryNodeEvictionRate ?? defaults.secondaryNodeEvictionRate,
    unhealthyZoneThreshold: fractionOf(input.unhealthyZoneThreshold ?? defaults.unhealthyZoneThreshold),
    largeClusterSizeThreshold: input.largeClusterSizeThreshold ?? defaults.largeClusterSizeThreshold,
    clientQps: input.kubeAPIQPS ?? defaults.kubeAPIQPS,
    clientBurst: input.kubeAPIBurst ?? defaults.kubeAPIBurst,
    syncUs: variateUs(input.sync ?? defaults.sync),
    podGcPeriodUs: durationUs(input.podGcPeriod ?? defaults.podGcPeriod),
    endpointRetryFraction: fractionOf(input.endpointRetryFraction ?? defaults.endpointRetryFraction),
    endpointRetryUs: durationUs(input.endpointRetry ?? defaults.endpointRetry),
    attachUs: variateUs(input.attach ?? defaults.attach),
    detachUs: variateUs(input.detach ?? defaults.detach),
    forceDetach: !(input.disableForceDetachOnTimeout ?? defaults.disableForceDetachOnTimeout),
    ...(deletionTieBreak !== "random" && { deletionTieBreak }),
    jobSyncDelayUs: durationUs(input.jobSyncDelay ?? defaults.jobSyncDelay),
    ...((gates.MaxUnavailableStatefulSet ?? defaults.maxUnavailableStatefulSet)
      ? { maxUnavailableStatefulSet: true }
      : {}),
  };
}

/** Returns the default `tolerationSeconds` for the not-ready and unreachable taints. */
export function defaultTolerations(input: NonNullable<ControlPlaneInput["apiServer"]>): {
  readonly notReady: number;
  readonly unreachable: number;
} {
  const defaults = API_SERVER_DEFAULTS;
  return {
    notReady: input.defaultNotReadyTolerationSeconds ?? defaults.defaultNotReadyTolerationSeconds,
    unreachable: input.defaultUnreachableTolerationSeconds ?? defaults.defaultUnreachableTolerationSeconds,
  };
}

function compileScheduler(
  input: NonNullable<ControlPlaneInput["scheduler"]>,
  instances: readonly number[],
  configuration: SchedulerConfiguration,
): SchedulerModel {
  const defaults = SCHEDULER_DEFAULTS;
  return {
    instances,
    ...schedulerSettings(configuration),
    leaderElection: {
      ...configuration.leaderElection,
      // cmd/kube-scheduler sets ReleaseOnCancel.
      releaseOnCancel: true,
      restartUs: variateUs(input.restart ?? LEADER_ELECTION_DEFAULTS.restart),
    },
    cycleUs: variateUs(input.cycle ?? defaults.cycle),
    cyclePerNodeUs: durationUs(input.cyclePerNode ?? defaults.cyclePerNode),
    unschedulableTimeoutUs: durationUs(
      input.podMaxInUnschedulablePodsDuration ?? defaults.podMaxInUnschedulablePodsDuration,
    ),
    unschedulableFlushUs: durationUs(input.unschedulableFlush ?? defaults.unschedulableFlush),
    popFromBackoff: input.popFromBackoff ?? defaults.popFromBackoff,
  };
}

/** Compiles `spec.kubelet`. `place` is the location of `spec` in the scenario file, for error messages. */
export function compileKubelet(
  input: NonNullable<ScenarioSpec["kubelet"]>,
  topology: Topology,
  place: Place,
  problems: Problems,
): KubeletModel {
  const defaults = KUBELET_DEFAULTS;
  const imagePulls = compileImagePulls(
    input,
    (name) => centreId(name, topology, placeBelow(place, "kubelet", "registry"), problems),
    placeBelow(place, "kubelet"),
    problems,
  );
  const leaseSeconds = input.nodeLeaseDurationSeconds ?? defaults.nodeLeaseDurationSeconds;
  return {
    leaseRenewUs: Math.round(leaseSeconds * defaults.leaseRenewFraction * SECOND),
    leaseJitter: fractionOf(input.leaseJitter ?? defaults.leaseJitter),
    statusPeriodUs: durationUs(input.nodeStatusUpdateFrequency ?? defaults.nodeStatusUpdateFrequency),
    clientQps: input.kubeAPIQPS ?? defaults.kubeAPIQPS,
    clientBurst: input.kubeAPIBurst ?? defaults.kubeAPIBurst,
    start: {
      sandboxUs: variateUs(input.sandbox ?? defaults.sandbox),
      imagePullUs: variateUs(input.imagePull ?? defaults.imagePull),
      containerUs: variateUs(input.container ?? defaults.container),
      relistUs: variateUs(input.relist ?? defaults.relist),
      readinessUs: variateUs(input.readiness ?? defaults.readiness),
      initContainerUs: variateUs(input.initContainer ?? defaults.initContainer),
    },
    ...(imagePulls && { imagePulls }),
    shutdownGraceUs: durationUs(input.shutdownGracePeriod ?? defaults.shutdownGracePeriod),
    shutdownGraceCriticalUs: durationUs(
      input.shutdownGracePeriodCriticalPods ?? defaults.shutdownGracePeriodCriticalPods,
    ),
    terminationUs: variateUs(input.termination ?? defaults.termination),
    bootUs: variateUs(input.boot ?? defaults.boot),
    ...(input.cpuManagerPolicy === "static" ? { cores: input.topologyManagerPolicy ?? "none" } : {}),
  };
}

export function compileNetwork(input: NonNullable<ScenarioSpec["network"]>): NetworkModel {
  const defaultMinSyncPeriod = input.proxy?.mode === "ipvs" ? "0s" : NETWORK_DEFAULTS.proxyMinSyncPeriod;
  return {
    proxySyncUs: variateUs(input.proxySync ?? NETWORK_DEFAULTS.proxySync),
    proxyMinSyncPeriodUs: durationUs(input.proxyMinSyncPeriod ?? defaultMinSyncPeriod),
    entryFailoverUs: variateUs(input.entryFailover ?? NETWORK_DEFAULTS.entryFailover),
    healRetransmission: input.healRetransmission ?? NETWORK_DEFAULTS.healRetransmission,
    ...(input.proxy?.mode === undefined ? {} : { proxyMode: input.proxy.mode }),
  };
}

export function compileMetrics(
  input: NonNullable<ScenarioSpec["metrics"]>,
  defaultIntervalUs = durationUs(METRICS_DEFAULTS.seriesInterval),
): MetricsModel {
  return {
    seriesIntervalUs:
      input.seriesInterval === undefined ? defaultIntervalUs : durationUs(input.seriesInterval),
    recoveryThreshold: fractionOf(input.recoveryThreshold ?? METRICS_DEFAULTS.recoveryThreshold),
    recoveryHoldUs: durationUs(input.recoveryHold ?? METRICS_DEFAULTS.recoveryHold),
  };
}
