/**
 * The input of the simulator: a scenario that has been validated and compiled to plain, immutable data that
 * can be sent to a worker thread. Times are whole µs, and locations are dense ids from the topology. The
 * defaults and their sources are in scenario/defaults.ts.
 */

import type { Assumption } from "../../base/assumption.ts";
import type { DisplayNames } from "../../base/display-names.ts";
import type { EvidenceByName } from "../../base/evidence.ts";
import type { ProviderFault } from "../../base/failures/fault-injector.ts";
import type { Inventory } from "../../base/inventory.ts";
import type { MetricRef } from "../../base/metrics/ranking.ts";
import type { LatencyBound } from "../../base/metrics/state-facts.ts";
import type { Problem } from "../../base/problem.ts";
import type { ServiceRoles } from "../../base/service-roles.ts";
import type { TopologyTerms } from "../../base/topology-terms.ts";
import type { Micros } from "../../base/units/time.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { KubernetesVersion } from "../../kube/api/version.ts";
import type { PoolSettings } from "../../kube/providers/pools.ts";
import type { ProviderName } from "../../kube/providers/table.ts";
import type { ProfileSpec } from "../../policies/framework/profile-spec.ts";
import type { Topology } from "../../topology/topology.ts";
import type { ApplicationModel } from "../applications/rules/model.ts";
import type { PlacedStoreModel } from "../applications/rules/places.ts";
import type { AutoscalingModel } from "../autoscaling/rules/model.ts";
import type { DiscoveryModel } from "../discovery/rules/model.ts";
import type { DeschedulerPolicy } from "../isolation/rules/descheduler/policy.ts";
import type { IsolationModel } from "../isolation/rules/model.ts";
import type { DiskModel } from "../load/rules/disk-model.ts";
import type { LoadModel } from "../load/rules/model.ts";
import type { TimedWrite } from "../store/writes.ts";
import type { ClusterModel } from "./clusters.ts";
import type { ControlPlaneModel, SchedulerSettings } from "./control-plane.ts";
import type { DataModel, SingleStore } from "./data.ts";
import type { ExternalModel } from "./external.ts";
import type { FailureModel } from "./failures.ts";
import type { KubeletModel } from "./kubelet.ts";
import type { ActorModel, SiteRepair } from "./manual-actions.ts";
import type { MeshModel } from "./mesh.ts";
import type { NetworkModel, TrafficModel } from "./network.ts";
import type { RequirementsModel } from "./requirements.ts";
import type { ShareManagerModel, StorageModel } from "./storage.ts";
import type { ArrivalModel, CronJobModel, RolloutModel } from "./workload.ts";

export interface Model {
  /**
   * The words that the scenario file uses for centres and sites, such as "zone" and "region". They affect
   * only the wording of the output.
   */
  readonly terms?: TopologyTerms;
  /** They change what a run records, and never what happens in it. */
  readonly requirements?: RequirementsModel;
  readonly name: string;
  /** The simulation does not read them. */
  readonly displayNames?: DisplayNames;
  /** The release whose scheduling rules apply. The default is 1.34. */
  readonly kubernetesVersion?: KubernetesVersion;
  /** The base seed. The random streams of a replication derive from `<seed>/<replication>`. */
  readonly seed: string;
  /** From each of these times on, the short delays are sampled as if with another seed. Only paired runs have any. */
  readonly reseededUs?: readonly Micros[];
  readonly warmUpUs: Micros;
  /** The end of the run, measured from time 0, so it includes the warm-up. */
  readonly horizonUs: Micros;
  /** Set if only the arrivals end at the horizon, and the run continues until its jobs have finished. */
  readonly finishJobs?: true;
  /** If set, a run ends before the horizon, once it has settled. */
  readonly earlyEnd?: SettlingTimes | undefined;
  readonly topology: Topology;
  /** Who repairs and upgrades the nodes. `providerOfNode` gives that of each node. */
  readonly provider?: ProviderName;
  /** How long after the power of a centre or site its links to the other centres return. */
  readonly linksAfterPowerUs?: Micros;
  /** Set if the provider fails whenever a centre or site is lost. */
  readonly providerOutage?: ProviderFault & { readonly forUs: Micros; readonly isInOwnSite: boolean };
  readonly nodeUpgrades?: readonly PoolSettings[];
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
  /** The same for the entries with `exact`, which take precedence. */
  readonly exactPlacement?: ReadonlyMap<string, readonly number[]>;
  /** The DaemonSets whose pods count as the last to have started before the first failure. */
  readonly updatedDaemonSets?: readonly string[];
  /** The simulation does not read it. The challenge samples the placements that these leave behind. */
  readonly siteRepairs?: readonly SiteRepair[];
  /** Set if the run begins with the pods that another run has started (warm-up.ts). */
  readonly started?: StartedObjects;
  readonly arrivals: readonly ArrivalModel[];
  readonly rollouts: readonly RolloutModel[];
  readonly traffic: readonly TrafficModel[];
  readonly failures: readonly FailureModel[];
  /** Set if `--failure` has left out other failures. The simulation does not read it. */
  readonly onlyFailure?: { readonly name: string; readonly isStandard: boolean } | undefined;
  readonly actors: readonly ActorModel[];
  readonly metrics: MetricsModel;
  /** undefined if the scenario has no CronJobs. */
  readonly cronJobs?: readonly CronJobModel[];
  /** Calls between services, and Services that are created during the run; undefined if there are neither. */
  readonly discovery?: DiscoveryModel;
  /** The routes of the clients that are in a service mesh; undefined if the objects have no mesh. */
  readonly mesh?: MeshModel;
  /** The load model; undefined if request rates are constant and pods have unlimited capacity. */
  readonly load?: LoadModel;
  /** undefined if the scenario says nothing about the use of the nodes' disks. */
  readonly disks?: DiskModel;
  /** The workloads that serve by a quorum or through a primary; undefined if there are none. */
  readonly applications?: readonly ApplicationModel[];
  /** The stores outside the cluster that exist from the start. It is empty if there are only later ones. */
  readonly placedStores?: readonly PlacedStoreModel[];
  readonly external?: readonly ExternalModel[];
  readonly storage?: readonly StorageModel[];
  readonly shareManagers?: readonly ShareManagerModel[];
  /** They change what a run records, and never what happens in it. */
  readonly singleStores?: readonly SingleStore[];
  /** The workloads that hold data without replicating it. This affects only the remedies in the output. */
  readonly unreplicatedStores?: readonly string[];
  /** The replicated stores that have no serving rule, because detection is off. The simulation does not read it. */
  readonly undetectedStores?: readonly string[];
  /** The names of the nodes whose losses a run records. */
  readonly recordedNodes?: readonly string[];
  /** The stores that run in several clusters, each with the only one that has its data. */
  readonly homeClusters?: readonly { readonly of: string; readonly cluster: number }[];
  /** The data whose loss is measured; undefined if there is none. */
  readonly data?: readonly DataModel[];
  /** undefined if the scenario has no autoscaling. */
  readonly autoscaling?: AutoscalingModel;
  /** undefined if the scenario has no descheduler. */
  readonly descheduler?: DeschedulerModel;
  /** Isolation rules; undefined if there are none. Constraints in the manifests are audited either way. */
  readonly isolation?: IsolationModel;
  /**
   * Set if the scenario has several clusters. This model then describes them together (clusters.ts), and each has a
   * model of its own.
   */
  readonly clusters?: readonly ClusterModel[];
  /** Set in the model of one of several clusters: its index. The other centres carry only its network traffic. */
  readonly cluster?: number;
}

/** A run has settled from `fromUs` on, once no runbook has worked and no failure was repaired for `quietUs`. */
export interface SettlingTimes {
  readonly fromUs: Micros;
  readonly quietUs: Micros;
  /** If only the added failures run until they have settled: the file's horizon, at which its own runs end. */
  readonly writtenUs?: Micros;
}

export interface StartedObjects {
  /** What was written to the API after `objects` had been applied. */
  readonly writes: readonly TimedWrite[];
  /** The storage objects with their bindings. */
  readonly volumes: readonly KubernetesObject[];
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
  /** The program and arguments that run `file` as a child process. */
  readonly command?: readonly string[];
  /**
   * The autoscalers and workloads that are removed from the scenario when this policy is simulated (see
   * under-policy.ts).
   */
  readonly without?: readonly string[];
  /** Kueue's objects under this policy. Each replaces the scenario's object of the same kind and name. */
  readonly kueue?: readonly KubernetesObject[];
  /** What the policy's scheduler configuration sets besides its profiles, if that differs from the cluster's. */
  readonly scheduler?: SchedulerSettings;
}

export interface MetricsModel {
  /** The interval between the rows of timeseries.csv. */
  readonly seriesIntervalUs: Micros;
  /**
   * A workload has recovered when its success rate stays at or above this fraction of the pre-fault level for
   * `recoveryHoldUs`.
   */
  readonly recoveryThreshold: number;
  /** How long the success rate must stay up to count as recovered. */
  readonly recoveryHoldUs: Micros;
  /** Set to measure the network latency that users experience. */
  readonly latency?: true;
  /** A run that exceeds one of these records what the slow requests spent their time on. */
  readonly latencyBounds?: readonly LatencyBound[];
  /** Set to measure the latency of etcd writes, in a simulation of its own. */
  readonly etcdWriteLatency?: true;
  readonly normalLatency?: true;
  readonly beforeFailure?: true;
  readonly skew?: true;
  readonly writeLatencyMax?: true;
  readonly timeWithoutPods?: true;
  /** The patterns of the Services whose own RTO is reported, besides that of their workloads. */
  readonly rtoServices?: readonly string[];
  /** The workloads, priorities and ClusterQueues whose waits are reported besides those of the cluster. */
  readonly waitSubjects?: readonly string[];
}

/** The options of one run that are not part of the model. */
export interface RunOptions {
  /** Keep the event log (events.csv). */
  readonly events?: boolean;
  /** Add the `recording` from which the report and the web page play the run back. */
  readonly playback?: boolean;
  /** Let the runner simulate a run again without its failures, if that decides whether they caused a bad state. */
  readonly controlRun?: boolean;
  /**
   * Set to false if nothing reads which runbook ended an outage. The paired runs that find it are then made only if a
   * failure was repaired or a copy took over, because they then also decide whether the outage needed that. No metric
   * depends on them.
   */
  readonly runbookCredit?: boolean;
  /**
   * Set it if nothing reads the means, the time series or the length of the run. The run then ends once it has settled, provided
   * that the cluster is at rest (rest.ts), and has `facts.hasEndedAtRest`.
   */
  readonly endsAtRest?: SettlingTimes | undefined;
  /** Leave out the yearly downtime of a failure with rates, unless continuing the run is enough to measure it. */
  readonly defersCost?: boolean;
  /** Set to false to skip the audit of isolation rules. */
  readonly audit?: boolean;
  /** Check every invariant after every event. */
  readonly checkInvariants?: boolean;
  /** Add `reasons` to the rows of the pods that have no node at the end. */
  readonly pendingReasons?: boolean;
  /**
   * Set to false if nothing reads the metrics of response times, whose percentiles take most of a load step.
   * They are still measured if an objective limits a latency, and `responseTimeMax` always is.
   */
  readonly responseTimes?: boolean;
  readonly stepsMax?: number;
  /**
   * Use the unoptimised reference implementations instead of the fast paths. They simulate idle time event by
   * event, run every iteration of the autoscalers' loops, and recompute response times instead of reusing
   * them.
   */
  readonly reference?: boolean;
  /**
   * Make each scheduling attempt call every plugin for every node. Tests compare this with the default,
   * faster scan, which evaluates groups of equivalent nodes together.
   */
  readonly referenceScan?: boolean;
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
  /** How many runs of a round follow each other and can share a warm-up, if not one for each of the model's failures. */
  readonly failureVariants?: number;
  /** The number that the user asked for, if `replications` was rounded up for failures with `separateRuns`. */
  readonly wantedReplications?: number;
  /** Set if that number counts the runs of each failure, as with `--each-failure`. */
  readonly countsRounds?: true;
  /** What the scenario and its compilation assumed, including the defaults with a condition. The simulation does not read it. */
  readonly assumptions?: readonly Assumption[];
  /** It accounts for every part of the input. The simulation does not read it. */
  readonly inventory?: Inventory;
  /** The problems that turn a PASS into a WARN, such as the deciding gaps. The simulation does not read it. */
  readonly unmodelled?: readonly Problem[];
  /** What the input shows beyond `model`. It belongs to that model, and the simulation does not read it. */
  readonly evidence: EvidenceByName;
  /** The simulation does not read it. The scenarios of `check`, which weighs its findings itself, have none. */
  readonly serviceRoles?: ServiceRoles;
  /** The simplifications that the user has checked elsewhere. The simulation does not read it. */
  readonly acceptedSimplifications?: readonly string[];
  /** The metrics that the summary starts with, the primary one first. */
  readonly declaredMetrics?: readonly MetricRef[];
}
