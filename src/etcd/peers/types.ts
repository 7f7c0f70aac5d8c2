/** The interface between a member's raft loop and its peer transport, modelled on etcd's rafthttp. */

import type { Micros } from "../../base/units/time.ts";
import type { Message } from "../../raft/messages.ts";
import type { HostId, MemberNumber } from "../model.ts";
import type { HeartbeatId } from "../tcp/types.ts";

/**
 * Callbacks from the transport to the process. They are never called from within one of the transport's
 * methods.
 */
export interface PeerUpcalls {
  /**
   * Delivers a Raft message from a peer. `heartbeatId` is the id that the sender gave it, if it is a
   * heartbeat or a heartbeat response.
   */
  received(message: Message, heartbeatId?: HeartbeatId): void;
  /**
   * Reports that a message to the member could not be sent, or that its connection broke. A Raft leader then
   * puts that follower back into the probe state.
   */
  unreachable(member: MemberNumber): void;
  snapshotSent(member: MemberNumber, isDelivered: boolean): void;
  /** A peer reported that this member was removed from the group. The real etcd then exits. */
  removed?(): void;
}

/**
 * How many messages wait to be sent as individual HTTP requests. With "none", a new one starts at once. With
 * "full", a new one is dropped unless a request has just ended.
 */
export type Backlog = "none" | "some" | "full";

/** The transport of one process, with the same lifetime as the process. */
export interface PeerTransport {
  /** Dials the streams from all known peers. */
  start(): void;
  /**
   * Disables the transport's timers when the process exits. The caller is responsible for closing the host's
   * sockets.
   */
  stop(): void;
  addPeer(member: MemberNumber, host: HostId): void;
  /** Closes all connections to and from the peer. */
  removePeer(member: MemberNumber): void;
  /**
   * Sends a message of size `bytes` without blocking. As in etcd, a message that cannot be sent is dropped
   * and the peer is reported unreachable.
   */
  send(message: Message, bytes: number, heartbeatId?: HeartbeatId | undefined): void;
  /** Whether both streams to the member are connected and would transmit a message without waiting. */
  isClean(member: MemberNumber): boolean;
  /** Whether the message stream to the member is connected, and only heartbeats or their responses are on their way. */
  sendsOnlyHeartbeats(member: MemberNumber): boolean;
  /**
   * Whether idle fast-forward may skip the heartbeats (or heartbeat responses) to this member, given that
   * they are sent every `everyUs` with a jitter of up to `spreadUs`.
   */
  canSkipHeartbeats(member: MemberNumber, everyUs: Micros, spreadUs: Micros): boolean;
  /**
   * Updates the connection's state after idle fast-forward has skipped `count` heartbeats (or heartbeat
   * responses). The last one would have been sent at `lastUs` and would have arrived at `arriveUs`.
   */
  recordSkippedHeartbeats(
    member: MemberNumber,
    count: number,
    everyUs: Micros,
    lastUs: Micros,
    arriveUs: Micros,
  ): void;
  /**
   * Whether the member is disconnected and nothing is in flight to it, so that another failed heartbeat would
   * change nothing.
   */
  isSilent(member: MemberNumber): boolean;
  backlogTo(member: MemberNumber): Backlog;
  /**
   * If the message stream to the member is stalled, updates it after idle fast-forward has skipped a period of
   * `forUs`, in which `count` messages of size `bytes` would have been sent.
   */
  recordSkippedWhileStalled(member: MemberNumber, count: number, bytes: number, forUs: Micros): void;
  /** Number of peers that are currently connected. */
  readonly activePeers: number;
  /** Returns the time since which the member has been connected, or undefined if it is not connected. */
  activeSinceUs(member: MemberNumber): Micros | undefined;
}
