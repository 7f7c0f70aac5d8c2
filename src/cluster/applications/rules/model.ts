/** The compiled form of an application whose pods depend on each other, such as a database. */

import { stepsWith } from "../../../base/step-kinds.ts";
import type { Micros } from "../../../base/units/time.ts";
import type { Variate } from "../../../base/units/variate.ts";
import type { Procedures } from "./procedures.ts";
import { majorityOf } from "./quorum.ts";

/** What the pods of a workload do in their application. */
export const ROLES = {
  member: { votes: true, holdsData: true, canLead: true },
  controller: { votes: true, holdsData: false, canLead: true },
  arbiter: { votes: true, holdsData: false, canLead: false },
  nonVoting: { votes: false, holdsData: true, canLead: true },
  replica: { votes: false, holdsData: true, canLead: false },
  proxy: { votes: false, holdsData: false, canLead: false },
} as const;

export type Role = keyof typeof ROLES;

export interface ApplicationModel {
  /** The subject of the application's results: its first workload that can lead. */
  readonly name: string;
  /** The name of the profile, or undefined if the user wrote the whole rule. */
  readonly profile?: string;
  /** The folder of src/products that has that profile, if it is built in. It selects advice and edits, and no behaviour. */
  readonly product?: string;
  readonly members: readonly MemberWorkload[];
  /** Set if the members are not pods, but processes outside the cluster (rules/places.ts). */
  readonly isPlaced?: true;
  /** The centres of a volume that all members but the standbys share. It survives the loss of one of them. */
  readonly sharedVolume?: readonly number[];
  /**
   * - `majority`: a pod serves while it reaches an elected leader that reaches a quorum.
   * - `quorum`: there is no leader, and a pod serves while it reaches a quorum.
   * - `primary`: one pod accepts the writes.
   */
  readonly serves: "majority" | "quorum" | "primary";
  /** The number of voters that must reach each other; undefined means more than half. */
  readonly quorum?: number;
  /** Set if a quorum must also reach this many members with data, whether they vote or not. */
  readonly holdersMin?: number;
  /**
   * What replaces a lost leader: a vote of the members, an operator, a lease in the Kubernetes API, or
   * nothing. It is `none` for the rule `quorum`, which has no leader.
   */
  readonly election: "members" | "operator" | "lease" | "none";
  /** The workloads of the operator. If there are none, the operator is assumed to be always running. */
  readonly operators: readonly string[];
  /**
   * The time until the loss of a member is acted on, in µs. For an operator, it starts when the primary's pod
   * is no longer Ready in the API.
   */
  readonly detectionUs: Variate;
  /** Takes its place if only the process has ended, so that the node closes and refuses its connections. */
  readonly crashDetectionUs?: Variate;
  /** What the profile knows of the checks behind that time. For `lease`, they are the renewals of the lock. */
  readonly heartbeat?: Partial<HeartbeatModel>;
  readonly commit?: CommitModel;
  /** After how much silence a replication stream is closed, if the product changes its database's default. */
  readonly replicationTimeoutUs?: Micros;
  /** Set if neither the scenario nor the manifests state that time. It affects only the assumptions in the output. */
  readonly hasDefaultDetection?: true;
  /** The same for the lag of the replicas. */
  readonly hasDefaultLag?: true;
  /** The product's setting that has switched its failover off, in words. Only the diagnosis reads it. */
  readonly noFailoverSetting?: string;
  /** The same for the settings because of which its writes wait for no replica, although it is set up for that. */
  readonly asyncSettings?: readonly string[];
  /** The part of the detection time that is CloudNativePG's `failoverDelay`. Only the diagnosis reads it. */
  readonly failoverDelayUs?: Micros;
  /** The time from then until the new leader serves, in µs. */
  readonly promotionUs: Variate;
  /**
   * How long a primary that is cut off keeps accepting writes. Infinity means until it is replaced. If it varies, it
   * has the same quantile as the detection time, because both count from the last heartbeat.
   */
  readonly stepDownUs: Variate;
  /** Set if it then shuts down: how much longer its open sessions write, while it refuses new ones. */
  readonly sessionsUs?: Micros;
  /** Whether a primary whose pod is deleted first waits for its sessions to end. That wait is not simulated. */
  readonly hasSmartShutdown?: boolean;
  /** How much longer clients that ask the application keep using a silent primary after it was replaced. */
  readonly rediscoveryUs?: Variate;
  /** For `majority`: set if writes wait for every member that holds data, until a lost one has been removed. */
  readonly removal?: RemovalModel;
  /** For `majority`: set if each shard has a master of its own, and only the masters vote. */
  readonly shards?: ShardLayout;
  /** Set if a member is not Ready on its own (peer-waits.ts). */
  readonly readiness?: Readiness;
  /** Whether a leader that is shut down gracefully hands over, so that no detection time passes. */
  readonly handover: boolean;
  /** For `lease`: whether the primary stays in office without the API while it reaches all members. */
  readonly failsafe: boolean;
  /** For `lease`: what the profile knows of the lock. */
  readonly lock?: LockModel;
  /** For `majority`: whether the members that reach a quorum keep serving while there is no leader. */
  readonly sharded?: true;
  /** The centres in which the leader is preferred, best first. */
  readonly primaryIn: readonly number[];
  /** The pod that is labelled as the primary in a snapshot. */
  readonly firstPrimary?: string;
  /** The names of the nodes whose members start as the primary, one for each shard, and as its synchronous standbys. */
  readonly primaryOn?: readonly string[];
  readonly synchronousOn?: readonly string[];
  readonly replication: ReplicationModel;
  /** Set if some clients wait for no replica: how much of its last writes a leader loses, unless it hands over. */
  readonly unreplicatedUs?: Micros;
  /** Whether the results include the data that failovers lose. */
  readonly reportsData: boolean;
  /** Set if its data may be lost. The simulation does not read it. */
  readonly isCache?: true;
  /** For Kafka: its partitions decide what a write waits for, and not its quorum. */
  readonly partitions?: PartitionModel;
  /** The choices of its users that the advice about an outage can name. The simulation does not read it. */
  readonly adjustable?: {
    /** What has made a quorum larger than the majority: a low parity of its erasure code, or a setting for the quorum. */
    readonly quorum?: "lowParity" | "raisedQuorum";
    /** Set if a member that holds data can take the place of an arbiter. */
    readonly arbiter?: true;
  };
  /** Set if it cannot replicate synchronously. The simulation does not read it. */
  readonly isAsyncOnly?: true;
  /** Set if a former primary undoes its own writes after an automatic failover. `recovery.rewinds` overrides it. */
  readonly rewindsAfterFailover?: true;
  /** The profile's table, if it has one. */
  readonly procedures?: Procedures;
  /** The rate of writes from `spec.data`, if it has an item for the application. */
  readonly writesPerSecond?: number;
  /** Its `writeSize`, even without a `recovery`. */
  readonly writeBytes?: number;
  /** Set if `spec.data` gives its size or its backup, or if a step of a runbook acts on it. */
  readonly recovery?: RecoveryModel;
  readonly services: readonly ApplicationService[];
  /** With several clusters: what each of those that have the application runs. It overrides the fields above. */
  readonly instances?: readonly Instance[];
  /** Set if these instances hold one store. Otherwise each has its own. */
  readonly acrossClusters?: AcrossClusters;
}

/** What replication needs to know of a store, whether its members are pods or centres. */
export interface StoreModel
  extends Pick<
    ApplicationModel,
    | "name"
    | "serves"
    | "election"
    | "removal"
    | "commit"
    | "recovery"
    | "acrossClusters"
    | "writesPerSecond"
    | "sharedVolume"
    | "unreplicatedUs"
  > {
  /** A write must satisfy each of several rules. */
  readonly replication: ReplicationModel | readonly ReplicationModel[];
}

/** A store whose members are centres. Each rule is that of the replica in its centre. */
export interface CentreStoreModel extends StoreModel {
  /** The centre of the primary. */
  readonly centre: number;
  readonly replication: readonly (ReplicationModel & { readonly centre: number })[];
  readonly writesPerSecond: number;
  readonly isCache: boolean;
}

export interface Instance
  extends Pick<
    ApplicationModel,
    "members" | "quorum" | "operators" | "firstPrimary" | "primaryOn" | "shards"
  > {
  readonly cluster: number;
}

export interface AcrossClusters {
  /** The cluster that accepts the writes when the run starts. */
  readonly primary: number;
  /** With `sync`, the nearest standby cluster confirms each write. With `none`, the others start without data. */
  readonly mode: "async" | "sync" | "none";
  /** How far a standby cluster that confirms nothing is behind. */
  readonly lagUs: Micros;
  /** Set if a standby cluster only reads the archived log. Only the advice reads it. */
  readonly readsArchive?: true;
  /** Set if an automation promotes a standby cluster, once none has reached a primary for this long. */
  readonly promoteAfterUs?: Micros;
  /** Set if that automation also takes the clients from the former primary, as soon as they reach the new one. */
  readonly movesClients?: true;
}

export function instancesOf(model: ApplicationModel): readonly Instance[] {
  return model.instances ?? [{ ...model, cluster: 0 }];
}

/** Whether the primary chooses the replicas that confirm, instead of taking the fastest. */
export function namesReplicas({ commit }: StoreModel, { replacementUs }: ReplicationModel): boolean {
  return replacementUs !== undefined || commit?.awaits === "first";
}

export function neverStepsDown({ stepDownUs }: ApplicationModel): boolean {
  return stepDownUs.kind === "constant" && stepDownUs.value === Infinity;
}

/** Whether one pod holds the only copy of the data. */
export function hasOneCopy({ members, isPlaced, acrossClusters }: ApplicationModel): boolean {
  const holders = members.filter(({ role, replicas }) => ROLES[role].holdsData && replicas > 0);
  return !isPlaced && !acrossClusters && holders.length === 1 && holders[0]?.replicas === 1;
}

export function hasPods({ members }: Instance): boolean {
  return members.some(({ role, replicas }) => ROLES[role].canLead && replicas > 0);
}

export interface RecoveryModel {
  /** Without a size, members catch up at once. */
  readonly sizeBytes?: number;
  readonly writeBytes?: number;
  /** The highest rate at which one member receives data, whatever its path. */
  readonly copyBytesPerSecond?: number;
  /** Whether a member that has diverged undoes its own writes, instead of copying the whole store. */
  readonly rewinds?: boolean;
  /** In the order of the file. It is absent rather than empty. */
  readonly backups?: readonly BackupModel[];
  readonly delayedReplica?: DelayedReplicaModel;
}

export function canBeRestored(recovery: RecoveryModel | undefined): boolean {
  return (recovery?.backups ?? recovery?.delayedReplica) !== undefined;
}

/** Returns the centres that keep any of the store's backups. */
export function backupCentresOf(recovery: RecoveryModel | undefined): number[] {
  return [...new Set(recovery?.backups?.flatMap(({ centres }) => centres))];
}

export interface BackupModel {
  readonly everyUs: Micros;
  readonly centres: readonly number[];
  readonly restoreUs: Micros;
  /** How long it is kept. If the scenario does not say, it is simulated as kept. */
  readonly retentionUs?: Micros;
  /** Whether it is immutable or offline. If the scenario does not say, it is simulated as protected. */
  readonly isProtected?: boolean;
  /** Set if the log is archived with it. `replayUs` is the time to replay the log of one whole interval. */
  readonly pointInTime?: {
    readonly archiveEveryUs: Micros;
    readonly replayUs: Micros;
    /** Set if only the manifests show it. The restore of a lost store then does without it, as the scenario says. */
    readonly isOnlyForDamage?: true;
  };
}

/** A replica that applies the log late. It is no member of the application, and serves only to restore damaged data. */
export interface DelayedReplicaModel {
  readonly centres: readonly number[];
  readonly delayUs: Micros;
  readonly restoreUs: Micros;
}

export const DATA_STEPS = stepsWith("onData");

/** A step of a runbook that acts on an application. */
export interface DataStep {
  readonly kind: (typeof DATA_STEPS)[number];
  /** Any workload of the application. */
  readonly of: string;
  /** Where it acts. It is empty for the steps that change the replication mode. */
  readonly centres: readonly number[];
  /** Set while it runs, if it has a `duration`: the time that has passed before it acts. */
  readonly spentUs?: Micros;
  /** Set while it runs: whether a failure has triggered its runbook. */
  readonly followsFailure?: boolean;
}

export interface LockModel {
  /** Whether the members use the control plane's etcd directly, instead of the Kubernetes API. */
  readonly isInEtcd: boolean;
  readonly ttlUs: Micros;
  /** The interval of the renewals. */
  readonly loopUs: Micros;
  /** A replica that is further behind the primary's published position is not promoted automatically. */
  readonly lagBytesMax: number;
  /** How often a primary in failsafe mode calls the members, and how long it waits for a silent one. */
  readonly failsafeCheck?: { readonly everyUs: Micros; readonly timeoutUs: Micros };
}

export interface HeartbeatModel {
  /** A peer is given up when `attempts` checks in a row have each taken longer than `timeoutUs`. */
  readonly timeoutUs: Micros;
  readonly attempts: number;
  /** Whether a check avoids the stalls of the replication stream, on a connection that is replaced when it hangs. */
  readonly reconnects: boolean;
}

/** How a product's commits differ from a wait for the fastest replicas that its rule needs. */
export interface CommitModel {
  /**
   * - `first`: the replicas that connected first confirm, even if others are faster.
   * - `all`: for `quorum`, a write waits for every member that is online.
   * - `totalOrder`: a write also waits for the earlier writes of all other members.
   */
  readonly awaits?: "first" | "all" | "totalOrder";
  /** Set if a confirmation cannot overtake the previous exchange. */
  readonly transport?: "serialStream";
  /** Set if a member passes each write on to the leader of its shard, and these are spread evenly. */
  readonly forwardsToShard?: true;
}

export interface RemovalModel {
  /** The time until the leader notices a silent follower, if it differs from the time to notice a silent leader. */
  readonly detectionUs?: Variate;
  /** The time that a new leader needs to remove the silent members, unless its election has done so. */
  readonly afterElectionUs?: Variate;
}

/** Only with `quorum` does a member that has become Ready still need the others. */
export type Readiness = "peer" | "quorumAtStart" | "quorum";

/** A higher factor counts as this one, which bounds the cost of the arithmetic. */
export const REPLICATION_FACTOR_MAX = 9;

/** The topics that are replicated alike. */
export interface TopicModel {
  /** Their names, as a text. It is absent if they have the brokers' defaults. */
  readonly topic?: string;
  readonly factor: number;
  readonly minInSync: number;
  /** min.insync.replicas, if it is above the factor. More replicas would raise `minInSync` up to it. */
  readonly statedMinInSync?: number;
  /** Set if topics are declared, and none of them is replicated like this. */
  readonly isAutoCreated?: true;
}

export function topicsOf(model: PartitionModel): TopicModel[] {
  return [model, ...(model.others ?? [])];
}

export interface PartitionModel extends TopicModel {
  /** The topics that are replicated differently. */
  readonly others?: readonly TopicModel[];
  /** replica.lag.time.max.ms */
  readonly lagTimeUs: Micros;
  /** The node label whose value is a broker's rack. It is absent without rack awareness. */
  readonly rackLabel?: string;
  /** The settings that nothing states. The simulation does not read it. */
  readonly assumed: readonly AssumedSetting[];
}

export interface AssumedSetting {
  readonly about: "factor" | "minInSync" | "racks";
  /** The name under which a rule can state it. */
  readonly setting: string;
}

export interface ShardLayout {
  /** The names of each shard's pods, beginning with its first master. */
  readonly pods: readonly (readonly string[])[];
  /** Whether all shards refuse requests while one is known to have no master. */
  readonly needsAll: boolean;
}

/**
 * Where a pod keeps its data: on a `volume` that outlives it, in a `hostPath` of its node, or in a volume that goes with
 * the `pod`, such as an emptyDir. With `none`, it declares no storage, as shortened manifests often do.
 */
export type DataStorage = "volume" | "hostPath" | "pod" | "none";

export interface MemberWorkload {
  readonly workload: string;
  readonly role: Role;
  readonly replicas: number;
  readonly storage?: DataStorage | undefined;
}

export interface ReplicationModel {
  /** The number of replicas that must confirm a write: 0 for asynchronous replication. */
  readonly confirmations: number | "majority";
  /** Set if the rule is only about the replicas in this centre. */
  readonly centre?: number;
  /** How long writes wait for missing confirmations before the primary continues alone. May be Infinity. */
  readonly timeoutUs: Micros;
  /**
   * Set if the primary chooses the replicas that confirm writes: how long it waits for a silent one before another takes
   * its place. It does not wait for one that is shut down gracefully.
   */
  readonly replacementUs?: Micros;
  /** How far the replicas that do not confirm writes are behind. */
  readonly lagUs: Micros;
  /** Whether a replica that may lack acknowledged writes can be promoted. */
  readonly promoteAsync: boolean;
}

/** A Service that selects pods of the application. */
export interface ApplicationService {
  readonly namespace: string;
  readonly name: string;
  /**
   * What a pod needs to answer a request of this Service: only to run (`running`, such as reads from a
   * replica), to be part of the working application (`member`), or to be its primary (`primary`).
   */
  readonly needs: "running" | "member" | "primary";
  /**
   * How the endpoints are narrowed. `primaryLabel` and `replicaLabel` follow a label that is written through
   * the API. With `direct`, clients learn from the application which pods to use.
   */
  readonly endpoints: "all" | "primaryLabel" | "replicaLabel" | "direct";
}

export interface Quorum {
  /** The workloads whose pods vote, and the number of these pods. */
  readonly workloads: readonly string[];
  readonly members: number;
  readonly quorum: number;
}

/** Returns undefined for an application that serves without a quorum of its own members. */
export function quorumOf({
  serves,
  election,
  members,
  quorum,
  shards,
}: ApplicationModel): Quorum | undefined {
  if (shards !== undefined) return undefined;
  const voting = members.filter(({ role }) => ROLES[role].votes);
  const count = voting.reduce((sum, { replicas }) => sum + replicas, 0);
  if ((serves === "primary" && election !== "members") || count < 2) return undefined;
  return {
    workloads: voting.map(({ workload }) => workload),
    members: count,
    quorum: quorum ?? majorityOf(count),
  };
}
