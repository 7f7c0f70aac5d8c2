/**
 * The settings and inputs that a host gives to a Raft node, and the effects that it gets back. The host is
 * the code that embeds the node and provides its clock, network, disk and state machine.
 */

import type { Message } from "./messages.ts";
import type { ConfigurationChange, Entry, MemberId, Snapshot } from "./state.ts";

/**
 * An input to a node. RaftNode has a method of the same name for each, which avoids allocating this object.
 */
export type Input =
  | { readonly type: "tick" }
  | { readonly type: "receive"; readonly message: Message }
  | { readonly type: "propose"; readonly data: readonly number[] }
  | { readonly type: "proposeChange"; readonly change: ConfigurationChange; readonly data: number }
  | { readonly type: "persisted"; readonly writeSequence: number }
  | { readonly type: "campaign" }
  | { readonly type: "reportUnreachable"; readonly member: MemberId }
  | { readonly type: "reportSnapshot"; readonly member: MemberId; readonly isDelivered: boolean }
  | { readonly type: "takeSnapshot"; readonly index: number; readonly compactThrough: number }
  | { readonly type: "readIndex"; readonly context: number }
  | { readonly type: "transferLeadership"; readonly transferee: MemberId }
  | { readonly type: "forgetLeader" };

/**
 * The response to a read. The read is linearizable once the state machine has applied `index` (§8;
 * dissertation §6.4).
 */
export interface ReadState {
  /** The id that was passed to `readIndex`. */
  readonly context: number;
  readonly index: number;
}

/**
 * What the host (the code that embeds the node) must do after a step. Each node reuses one such object, so
 * the host must finish reading it before the node's next step. The messages and entries in it may be kept,
 * but the arrays may not.
 */
export interface Effects {
  /** Messages to send in this order, each no earlier than {@link Effects.sendAfter} allows. */
  readonly messages: readonly Message[];
  /**
   * For each message, the sequence number of the disk write that must be durable before it is sent. 0 means
   * that it can be sent immediately.
   */
  readonly sendAfter: readonly number[];
  /**
   * A snapshot received from the leader, if any. The state machine must be restored from it before
   * `committed` is applied.
   */
  readonly snapshot: Snapshot | undefined;
  /**
   * Newly committed entries to apply, in log order. Each is returned once in the lifetime of a node (§5.3).
   */
  readonly committed: readonly Entry[];
  /**
   * The proposals that this member dropped, for example because no leader is known or a leadership transfer
   * is in progress. They may be proposed again.
   */
  readonly dropped: readonly number[];
  /**
   * The ReadIndex requests made on this member that were confirmed in this step, in the order of
   * confirmation.
   */
  readonly readStates: readonly ReadState[];
  /** Whether the step changed the node's role or its known leader. */
  readonly softStateChanged: boolean;
  /**
   * Sequence number of the node's latest write. If it is above the last one passed to `persisted`, an fsync
   * is needed.
   */
  readonly writeSequence: number;
}

/** The settings of one member. */
export interface RaftConfig {
  readonly id: MemberId;
  /**
   * The initial voters, which must be the same on every member. A member that joins later learns of
   * subsequent changes from the log or from a snapshot.
   */
  readonly voters: readonly MemberId[];
  /** The initial learners. */
  readonly learners?: readonly MemberId[];
  /** The election timeout E in ticks. The randomised timeout is between E and 2E - 1. */
  readonly electionTicks: number;
  /** The leader's heartbeat interval in ticks. */
  readonly heartbeatTicks: number;
  /** Whether a member runs a pre-vote round before it campaigns (dissertation §9.6). */
  readonly preVote: boolean;
  /**
   * Whether a leader steps down after `electionTicks` without hearing from a majority. It also makes members
   * that have recently heard from a leader ignore vote requests (dissertation §6.2, §4.2.3).
   */
  readonly checkQuorum: boolean;
  /**
   * How a leader confirms its leadership before it answers a read (dissertation §6.4). "safe" uses a round of
   * heartbeats. "lease-based" assumes that its quorum has not yet elected another leader, which requires
   * CheckQuorum and bounded clock drift.
   */
  readonly readOnlyOption: "safe" | "lease-based";
  /**
   * Whether entries are returned for applying only after they are durable on this member, as in etcd's raft
   * library with asynchronous storage writes. It does not affect when messages are sent; see
   * {@link Effects.sendAfter}.
   */
  readonly appliesStableOnly: boolean;
  /**
   * Whether a leader steps down as soon as a committed change removes or demotes it. Otherwise it keeps
   * leading, without counting towards the quorum, until another member campaigns.
   */
  readonly stepDownOnRemoval: boolean;
  /**
   * Whether a leader rejects a configuration change while another may be pending (dissertation §4.1), or when
   * the change is invalid for the current configuration. If this is false, the proposer must make both checks
   * itself, because joint configurations depend on them.
   */
  readonly checksConfigurationChanges: boolean;
  /** Maximum number of non-empty AppendEntries messages in flight to one follower. */
  readonly inflightMessagesMax: number;
  /**
   * Maximum number of entries in one AppendEntries message. It stands for etcd's 1 MiB message limit divided
   * by the size of an entry.
   */
  readonly entriesPerMessageMax: number;
  /**
   * Returns the randomised election timeout, in whole ticks from `electionTicks` to 2 * `electionTicks` - 1.
   * `nth` counts this member's calls in `term` since the node was created, from 0. It must be a pure function
   * so that runs are reproducible.
   */
  readonly sampleElectionTicks: (id: MemberId, term: number, nth: number) => number;
}

/**
 * The defaults of etcd 3.5: a 1000 ms election timeout with 100 ms ticks, 4096/8 messages in flight, PreVote
 * and CheckQuorum enabled, and reads confirmed by heartbeats. The 1 MiB message limit is modelled as 1024
 * entries of 1 KiB.
 */
export const ETCD_RAFT_DEFAULTS = {
  electionTicks: 10,
  heartbeatTicks: 1,
  preVote: true,
  checkQuorum: true,
  readOnlyOption: "safe",
  appliesStableOnly: false,
  stepDownOnRemoval: false,
  checksConfigurationChanges: true,
  inflightMessagesMax: 512,
  entriesPerMessageMax: 1024,
} as const;
