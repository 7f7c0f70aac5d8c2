/**
 * The settings of an etcd group, its network and its disks as plain data, and the constants of etcd 3.5. All
 * times are whole µs.
 */
import { MILLISECOND, type Micros, SECOND } from "../base/units/time.ts";
import type { Variate } from "../base/units/variate.ts";

/** An index into {@link EtcdModel.hosts}. */
export type HostId = number;

/** An index into {@link EtcdModel.members}. The member's Raft id is one higher (see {@link raftId}). */
export type MemberNumber = number;

/** A machine. Each member and each group of clients runs on its own host. */
export interface HostModel {
  readonly name: string;
  /** The name of the centre (data centre or zone) that contains the host. */
  readonly centre: string;
}

/** One direction of the network between two hosts. */
export interface PathModel {
  /** The delay of a packet in µs. A connection delivers in order regardless of the sampled delays. */
  readonly oneWayUs: Variate;
  /** The probability that a packet is lost, from 0 to 1. */
  readonly loss: number;
}

export interface MemberModel {
  readonly name: string;
  readonly host: HostId;
  /**
   * Whether the member joins after the group has started. Such a member has an empty disk and is down until
   * it is added and started.
   */
  readonly joinsLater?: boolean;
  /** Whether an initial member is a learner. */
  readonly isLearner?: boolean;
  /**
   * A fixed offset for the Raft ticks of this member's first process. The process ticks this long after each
   * multiple of the tick interval, counted from the group's start. By default, {@link EtcdModel.tickPhase}
   * decides the offset.
   */
  readonly firstTickOffsetUs?: Micros;
}

/** The processing times of a member, excluding the network. */
export interface EtcdCosts {
  /**
   * The time in µs to handle one client request, including the time spent in etcd's HTTP gateway and in the
   * client process. Half passes before the request is processed and half afterwards.
   */
  readonly requestUs: Variate;
  /** The duration of one write-ahead log fsync in µs. */
  readonly fsyncUs: Variate;
  /** The time to apply one entry. */
  readonly applyUs: number;
  /**
   * The time in µs from process start to dialling the peers, which is spent opening the database and the log.
   */
  readonly bootUs: Variate;
}

export interface EtcdModel {
  readonly hosts: readonly HostModel[];
  /** The network path between each pair of hosts, as `paths[sender][receiver]`. */
  readonly paths: readonly (readonly PathModel[])[];
  readonly members: readonly MemberModel[];
  /** The tick interval (--heartbeat-interval). */
  readonly heartbeatUs: Micros;
  /** The election timeout (--election-timeout). It is rounded down to whole ticks. */
  readonly electionUs: Micros;
  readonly preVote: boolean;
  readonly checkQuorum: boolean;
  /**
   * How Raft confirms linearizable reads. etcd uses "safe" (ReadIndex). "lease-based" is available for
   * comparison.
   */
  readonly readOnlyOption: "safe" | "lease-based";
  /**
   * How the Raft ticks of the initial members are offset from each other. With "synchronized", the members start
   * within {@link TOGETHER_SPREAD_US} of each other. With "random", each member gets a random offset of up to
   * one tick interval.
   */
  readonly tickPhase: "synchronized" | "random";
  readonly costs: EtcdCosts;
  /** Number of entries applied between snapshots (--snapshot-count). */
  readonly snapshotCount: number;
  /** Since etcd 3.6, the log in memory is also compacted after this many entries. */
  readonly memorySnapshotCount?: number;
  /**
   * The number of log entries before a snapshot that compaction keeps, so that slow followers can catch up
   * without the snapshot.
   */
  readonly snapshotCatchUpEntries: number;
  /** The size limit of the backend (--quota-backend-bytes). */
  readonly quotaBytes: number;
  readonly strictReconfigCheck: boolean;
  /** Whether that check refuses a new member unless all voters are connected, instead of a quorum. */
  readonly addNeedsAllVoters?: boolean;
  /** Maximum number of learners (--max-learners). */
  readonly maxLearners: number;
  /**
   * A member rejects proposals while more than this many committed entries wait to be applied. It defaults to
   * `applyGapMax` of {@link ETCD_LIMITS}.
   */
  readonly applyGapMax?: number;
  /**
   * Enables idle fast-forward, which skips the periods in which members only exchange heartbeats. The results
   * are the same, except that those heartbeats are not sent.
   */
  readonly skips?: boolean;
  /**
   * With `skips`, also skips the steady state of a group that is partitioned or has no quorum. The results are
   * then the same only within a tolerance (steady-partition.ts).
   */
  readonly skipsPartitions?: boolean;
  readonly backgroundTraffic?: BackgroundTraffic;
  readonly database?: DatabaseModel;
}

/**
 * The data that is not simulated key by key, and the periodic compactions. Sizes are bytes of the database file, as
 * `etcdctl endpoint status` shows them.
 */
export interface DatabaseModel {
  /** The size of the latest revisions at the start. */
  readonly liveBytes: number;
  /** The size of each member's file at the start. What exceeds `liveBytes` consists of free pages. */
  readonly fileBytes: number;
  /** Writes of new keys, which stay live. */
  readonly growthBytesPerSecond: number;
  /** Writes that replace a value, whose earlier revision a compaction frees. */
  readonly rewriteBytesPerSecond: number;
  /** The size of one write of either kind, which is one entry of a real log. */
  readonly writeBytes: number;
  /** The kubelets' Lease renewals, which lengthen a real log too. */
  readonly renewalsPerSecond?: number;
  /** kube-apiserver's --etcd-compaction-interval. 0 turns it off. */
  readonly compactionIntervalUs: Micros;
  /** etcd's --auto-compaction-retention in the periodic mode. 0 turns it off. */
  readonly autoCompactionRetentionUs: Micros;
}

/** An operator's command that makes space in the database. */
export type MaintenanceCommand =
  /** Deletes live bulk data: a size, or a fraction of what there is. */
  | {
      readonly kind: "deleteKeys";
      readonly amount: { readonly bytes: number } | { readonly fraction: number };
    }
  /** Compacts up to the current revision. */
  | { readonly kind: "compact" }
  /** Without `member`, all members are defragmented in turn. `forUs` is the time for each. */
  | { readonly kind: "defragment"; readonly member?: MemberNumber; readonly forUs?: Micros }
  | { readonly kind: "disarm" };

/**
 * The assumed time to copy 1 GB. etcd has no rule for it. One report has 17 to 21 s for 2.12 GB
 * (github.com/gardener/etcd-backup-restore/issues/1061).
 */
export const DEFRAGMENTATION_US_PER_GB: Micros = 9 * SECOND;

/**
 * Traffic between the members that is not simulated as messages, in bytes per second. It matters only on a stalled
 * stream, where it fills the send buffer. The member then gives up the stream, instead of waiting for a
 * retransmission that may be two minutes away.
 */
export interface BackgroundTraffic {
  /** The leader's additional heartbeats, which confirm linearizable reads. */
  readonly heartbeats: number;
  /** The requests that a follower forwards while it has a leader. */
  readonly forwarded: number;
  /** The entries that the leader appends to its log. */
  readonly entries: number;
}

/**
 * The maximum offset between the Raft ticks of members that are started together. Measurements of a real etcd
 * cluster showed offsets of 1 to 13 ms over a whole run.
 */
export const TOGETHER_SPREAD_US: Micros = 13 * MILLISECOND;

/** Constants from the source of etcd 3.5.30. */
export const ETCD_LIMITS = {
  /** The minimum interval between two dials of a peer stream. */
  redialUs: 100 * MILLISECOND,
  /** The timeout for dialling a peer is this plus the election timeout. */
  dialBaseUs: SECOND,
  /** The interval of keep-alive messages on a stream. */
  streamHeartbeatUs: Math.round((5 * SECOND) / 3),
  /** The request timeout is this plus twice the election timeout. */
  requestBaseUs: 5 * SECOND,
  /** The delay before an unanswered ReadIndex request is sent again. */
  readIndexRetryUs: 500 * MILLISECOND,
  /** Proposals are rejected while more than this many committed entries wait to be applied. */
  applyGapMax: 5000,
  /** The interval between backend commits. */
  backendIntervalUs: 100 * MILLISECOND,
  /** The maximum size of a client request. */
  requestBytesMax: 1.5 * 1024 * 1024,
  /** The maximum size of an append message. */
  appendBytesMax: 1024 * 1024,
  /** The interval between checks for expired leases. */
  leaseCheckUs: 500 * MILLISECOND,
  /** A membership change requires that a quorum has been connected for this long (the health interval). */
  healthyUs: 5 * SECOND,
  /** After a snapshot is delivered, the sender does not compact its log for this long. */
  releaseDelayUs: 30 * SECOND,
  /** A learner may be promoted once it has this fraction of the leader's log. */
  learnerReadyShare: 0.9,
} as const;

/** The defaults of etcd 3.5. */
export const ETCD_MODEL_DEFAULTS = {
  heartbeatUs: 100 * MILLISECOND,
  electionUs: 1000 * MILLISECOND,
  preVote: true,
  checkQuorum: true,
  readOnlyOption: "safe",
  tickPhase: "random",
  snapshotCount: 100_000,
  snapshotCatchUpEntries: 5000,
  quotaBytes: 2 * 1024 * 1024 * 1024,
  strictReconfigCheck: true,
  maxLearners: 1,
} as const;

/** Returns a member's Raft id, which is a positive integer. */
export function raftId(member: MemberNumber): number {
  return member + 1;
}

/** Returns the timeout for dialling a peer. */
export function dialTimeoutUs(model: Pick<EtcdModel, "electionUs">): Micros {
  return ETCD_LIMITS.dialBaseUs + model.electionUs;
}

/** Returns etcd's request timeout: 5 s plus twice the election timeout (server/config). */
export function requestTimeoutUs(model: Pick<EtcdModel, "electionUs">): Micros {
  return ETCD_LIMITS.requestBaseUs + 2 * model.electionUs;
}
