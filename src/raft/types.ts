/**
 * The protocol's types: entries, messages, inputs and effects. Names follow the Raft paper (Ongaro and
 * Ousterhout, "In Search of an Understandable Consensus Algorithm", extended version), whose sections are
 * cited as §n. Where the paper has no name, they follow etcd's raft library. The "host" is the code that
 * embeds a Raft node and provides its clock, network, disk and state machine.
 */

/** A member's id, which is a positive integer. 0 is reserved for {@link NONE}. */
export type MemberId = number;

/** The id used when no leader is known or no vote has been cast. */
export const NONE: MemberId = 0;

/** An entry of the replicated log. It must never be modified, because members share the object. */
export interface Entry {
  readonly term: number;
  /** Position in the log, counted from 1. */
  readonly index: number;
  /**
   * The proposed value, a number that Raft does not interpret. It is {@link EMPTY_DATA} in the entry that a
   * new leader appends.
   */
  readonly data: number;
  /** A configuration change, which takes effect when the entry is committed. Most entries have none. */
  readonly change?: ConfigurationChange;
}

/**
 * A change to one member. "update" has no effect in Raft. It exists so that the application can distribute a
 * member's new address.
 */
export interface MemberChange {
  readonly type: "add-voter" | "add-learner" | "remove" | "update";
  readonly member: MemberId;
}

/**
 * A membership change (§6; dissertation §4). `transition` selects how it is made:
 * - "auto" applies a single change in one step, and treats several changes like "implicit".
 * - "implicit" enters a joint configuration, which the leader leaves automatically.
 * - "explicit" enters a joint configuration and stays in it until {@link LEAVE_JOINT} (an empty "auto"
 *   change).
 */
export interface ConfigurationChange {
  readonly transition: "auto" | "implicit" | "explicit";
  readonly changes: readonly MemberChange[];
}

/** The change that ends a joint configuration, so that only the new voters remain. */
export const LEAVE_JOINT: ConfigurationChange = Object.freeze({ transition: "auto", changes: [] });

/** The data of the no-op entry that a leader appends at the start of its term (§8). */
export const EMPTY_DATA = 0;

/** A server's state (§5.1), including the pre-candidate state of PreVote (Ongaro's dissertation, §9.6). */
export type Role = "follower" | "pre-candidate" | "candidate" | "leader";

/** The state besides the log that must survive a crash (figure 2, "persistent state"). */
export interface HardState {
  readonly term: number;
  /** The member voted for in `term`, or {@link NONE}. */
  readonly votedFor: MemberId;
  /**
   * The commit index. Raft's safety does not require persisting it, but it lets a restarted member apply
   * entries without waiting for a leader.
   */
  readonly commitIndex: number;
}

/**
 * The members of a group (§6). Each list is sorted by id. Invariants:
 * - A learner is in neither set of voters.
 * - Every member of `learnersNext` is in `votersOutgoing`.
 * - Without outgoing voters, `learnersNext` is empty and `autoLeave` is false.
 */
export interface Configuration {
  /** The voters. In a joint configuration, these are the incoming voters (C_new). */
  readonly voters: readonly MemberId[];
  /** The outgoing voters (C_old) of a joint configuration. It is empty otherwise. */
  readonly votersOutgoing: readonly MemberId[];
  /** Members that receive the log but do not vote (dissertation §4.2.1). */
  readonly learners: readonly MemberId[];
  /** Outgoing voters that become learners when the group leaves the joint configuration. */
  readonly learnersNext: readonly MemberId[];
  /** Whether the leader leaves the joint configuration automatically once it is committed. */
  readonly autoLeave: boolean;
}

/**
 * The metadata of a snapshot, which replaces the log through `index` (§7). The state machine's data is stored
 * outside Raft.
 */
export interface Snapshot {
  readonly index: number;
  /** The term of the entry at `index`. */
  readonly term: number;
  /** The configuration at `index`. */
  readonly configuration: Configuration;
}

/**
 * The contents of a member's disk, from which it can restart. The entries are in order and start just after
 * the snapshot, or at index 1 if there is none.
 */
export interface DurableImage {
  readonly hardState: HardState;
  readonly snapshot?: Snapshot;
  readonly entries: readonly Entry[];
}

interface Addressed {
  readonly from: MemberId;
  readonly to: MemberId;
}

/**
 * Asks whether the recipient would grant a vote. `term` is the term of the planned campaign, one above the
 * sender's.
 */
export interface PreVote extends Addressed {
  readonly type: "PreVote";
  readonly term: number;
  readonly lastLogIndex: number;
  readonly lastLogTerm: number;
}

/**
 * The response to a PreVote. If the vote is granted, `term` is the requested term. Otherwise it is the
 * responder's own term.
 */
export interface PreVoteResponse extends Addressed {
  readonly type: "PreVoteResponse";
  readonly term: number;
  readonly voteGranted: boolean;
}

/** The RequestVote RPC (figure 2 of the Raft paper). */
export interface RequestVote extends Addressed {
  readonly type: "RequestVote";
  readonly term: number;
  readonly lastLogIndex: number;
  readonly lastLogTerm: number;
  /**
   * Whether the leader requested this campaign to transfer its leadership. Voters then respond even if they
   * have recently heard from that leader (dissertation §4.2.3).
   */
  readonly isTransfer: boolean;
}

export interface RequestVoteResponse extends Addressed {
  readonly type: "RequestVoteResponse";
  readonly term: number;
  readonly voteGranted: boolean;
}

/**
 * The AppendEntries RPC (figure 2 of the Raft paper). Without entries, it carries only the commit index and
 * the consistency check.
 */
export interface AppendEntries extends Addressed {
  readonly type: "AppendEntries";
  readonly term: number;
  readonly prevLogIndex: number;
  readonly prevLogTerm: number;
  readonly entries: readonly Entry[];
  readonly leaderCommit: number;
}

export interface AppendEntriesResponse extends Addressed {
  readonly type: "AppendEntriesResponse";
  readonly term: number;
  readonly success: boolean;
  /**
   * On success, the sender's log matches the leader's through this index. On rejection, this is the rejected
   * `prevLogIndex`.
   */
  readonly index: number;
  /**
   * On rejection, the highest index at which the sender's log may match the leader's (§5.3, "optimized to
   * reduce the number of rejected AppendEntries"). It is 0 on success.
   */
  readonly hintIndex: number;
  /** The term of the sender's entry at `hintIndex`. */
  readonly hintTerm: number;
}

/**
 * Prevents followers from campaigning, and carries the commit index, capped at the follower's match index.
 */
export interface Heartbeat extends Addressed {
  readonly type: "Heartbeat";
  readonly term: number;
  readonly leaderCommit: number;
  /**
   * The number of the latest ReadIndex request that waits for a quorum to confirm the leader (dissertation
   * §6.4), or 0 if there is none. Requests are numbered from 1 in each term.
   */
  readonly context: number;
}

export interface HeartbeatResponse extends Addressed {
  readonly type: "HeartbeatResponse";
  readonly term: number;
  /** The `context` of the heartbeat that this message responds to. */
  readonly context: number;
}

/**
 * Replaces a log that ends before the leader's starts (§7). As in etcd, the snapshot is not split into
 * chunks.
 */
export interface InstallSnapshot extends Addressed {
  readonly type: "InstallSnapshot";
  readonly term: number;
  readonly snapshot: Snapshot;
}

/** Proposals that a follower forwards to its known leader. The message belongs to no term, so `term` is 0. */
export interface Propose extends Addressed {
  readonly type: "Propose";
  readonly term: 0;
  readonly data: readonly number[];
}

/** A configuration change that is forwarded like a proposal. */
export interface ProposeChange extends Addressed {
  readonly type: "ProposeChange";
  readonly term: 0;
  readonly change: ConfigurationChange;
  readonly data: number;
}

/**
 * A read request that a follower forwards to its known leader. The message belongs to no term, so `term` is
 * 0.
 */
export interface ReadIndex extends Addressed {
  readonly type: "ReadIndex";
  readonly term: 0;
  /** The id that the requester gave the read. */
  readonly context: number;
}

/** The leader's response. The read may be served by a state machine that has applied `index`. */
export interface ReadIndexResponse extends Addressed {
  readonly type: "ReadIndexResponse";
  readonly term: number;
  readonly context: number;
  readonly index: number;
}

/**
 * A request, forwarded by a follower, that the leader transfer leadership to `transferee` (dissertation
 * §3.10).
 */
export interface TransferLeadership extends Addressed {
  readonly type: "TransferLeadership";
  readonly term: number;
  readonly transferee: MemberId;
}

/** Asks the target of a leadership transfer to campaign immediately (dissertation §3.10). */
export interface TimeoutNow extends Addressed {
  readonly type: "TimeoutNow";
  readonly term: number;
}

/** A message between members. Messages are immutable, so the recipient may keep them. */
export type Message =
  | PreVote
  | PreVoteResponse
  | RequestVote
  | RequestVoteResponse
  | AppendEntries
  | AppendEntriesResponse
  | Heartbeat
  | HeartbeatResponse
  | InstallSnapshot
  | Propose
  | ProposeChange
  | ReadIndex
  | ReadIndexResponse
  | TransferLeadership
  | TimeoutNow;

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
