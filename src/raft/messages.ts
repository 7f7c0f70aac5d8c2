/** The messages that Raft members send to each other. */
import type { ConfigurationChange, Entry, MemberId, Snapshot } from "./state.ts";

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
