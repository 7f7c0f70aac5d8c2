/**
 * The settings of an etcd group, its network and its disks as plain data, and the constants of etcd 3.5. All
 * times are whole µs.
 */
import { MILLISECOND, type Micros, SECOND } from "../base/units/time.js";
import type { Variate } from "../base/units/variate.js";

/** An index into {@link EtcdModel.hosts}. */
export type HostId = number;

/** An index into {@link EtcdModel.members}. The member's Raft id is one higher (see {@link raftId}). */
export type MemberNumber = number;

/** A machine. Each member and each group of clients runs on its own host. */
export interface HostModel {
  readonly name: string;
  /** The name of the host's centre. */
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
  /** Whether the member is not an initial member. It is then empty and down until it is added and started. */
  readonly joinsLater?: boolean;
  /** Whether an initial member is a learner. */
  readonly isLearner?: boolean;
  /**
   * A fixed tick phase for this member's first process, which then ticks this long after each multiple of the
   * tick interval from the group's start. By default, {@link EtcdModel.tickPhase} decides.
   */
  readonly firstTickOffsetUs?: Micros;
}

/** The processing times of a member, excluding the network. */
export interface EtcdCosts {
  /**
   * The time in µs to handle one client request, including the gateway and the client process. Half passes
   * before the request is processed and half afterwards.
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
  /** Indexed by sending host, then by receiving host. */
  readonly paths: readonly (readonly PathModel[])[];
  readonly members: readonly MemberModel[];
  /** The tick interval (--heartbeat-interval). */
  readonly heartbeatUs: Micros;
  /** The election timeout (--election-timeout). It is rounded down to whole ticks. */
  readonly electionUs: Micros;
  readonly preVote: boolean;
  readonly checkQuorum: boolean;
  /** etcd uses "safe". "lease-based" is available for comparison. */
  readonly readOnlyOption: "safe" | "lease-based";
  /**
   * The tick phases of the initial members. With "together", they start within {@link TOGETHER_SPREAD_US} of
   * each other. With "drawn", each phase is uniformly distributed over one tick.
   */
  readonly tickPhase: "together" | "drawn";
  readonly costs: EtcdCosts;
  /** Number of entries applied between snapshots (--snapshot-count). */
  readonly snapshotCount: number;
  /** Number of entries retained before a snapshot for slow followers. */
  readonly snapshotCatchUpEntries: number;
  /** The size limit of the backend (--quota-backend-bytes). */
  readonly quotaBytes: number;
  readonly strictReconfigCheck: boolean;
  /** Maximum number of learners (--max-learners). */
  readonly maxLearners: number;
  /**
   * Defaults to `applyGapMax` of {@link ETCD_LIMITS}. A lower value makes a slow member reject proposals
   * sooner.
   */
  readonly applyGapMax?: number;
  /** Enables idle fast-forward, which changes nothing observable except that heartbeats are not sent. */
  readonly skips?: boolean;
}

/**
 * The spread of tick phases among members that start together. The reference measurements showed 1 to 13 ms
 * over a whole run.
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
  tickPhase: "drawn",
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

/** Returns etcd's request timeout: 5 s plus twice the election timeout (server/config). */
export function requestTimeoutUs(model: Pick<EtcdModel, "electionUs">): Micros {
  return ETCD_LIMITS.requestBaseUs + 2 * model.electionUs;
}
