/**
 * The settings and the observer interface of a "bare" Raft group, which is a simulation of Raft without
 * etcd's server.
 */

import type { Micros } from "../../src/base/units/time.ts";
import type { MemberNumber, PathModel } from "../../src/etcd/model.ts";
import type { RaftConfig } from "../../src/raft/host.ts";
import type { RaftNode } from "../../src/raft/node.ts";

export interface BareGroupModel {
  /** Number of members. All are voters and start at time 0. */
  readonly members: number;
  readonly tickUs: Micros;
  /**
   * After a member starts, its first tick is delayed by a random fraction of this duration. With 0, members
   * that start together tick simultaneously.
   */
  readonly phaseSpreadUs: Micros;
  /** Raft settings that differ from etcd's defaults. */
  readonly raft?: Partial<Omit<RaftConfig, "id" | "voters" | "sampleElectionTicks">>;
  /** The delay and loss of each network link, indexed by sending member and then by receiving member. */
  readonly paths: readonly (readonly PathModel[])[];
  /** The duration of one fsync, which covers all writes made before it starts. */
  readonly fsyncUs: Micros;
  /**
   * The number of entries applied between snapshots. After a snapshot, half this many entries are kept in the
   * log for slow followers.
   */
  readonly snapshotEntries: number;
  readonly clients: readonly BareClient[];
  readonly plan: readonly BareFault[];
  /**
   * Enables idle fast-forward, which skips idle heartbeat rounds without changing anything that a {@link
   * BareObserver} sees.
   */
  readonly skips: boolean;
}

/**
 * A client that proposes through one member, waits until that member applies the entry or the timeout
 * expires, pauses, and repeats.
 */
export interface BareClient {
  readonly member: MemberNumber;
  readonly firstUs: Micros;
  readonly thinkUs: Micros;
  readonly timeoutUs: Micros;
}

export type BareFault =
  /**
   * Crashes a member, or the leader at that time. The member loses its unsynced state and restarts later.
   * Nothing happens if there is no leader or the member is already down.
   */
  | {
      readonly type: "crash";
      readonly atUs: Micros;
      readonly member: MemberNumber | "leader";
      readonly downUs: Micros;
    }
  /** Drops all messages in one direction, including those in flight. */
  | {
      readonly type: "cut";
      readonly atUs: Micros;
      readonly from: MemberNumber;
      readonly to: MemberNumber;
      readonly forUs: Micros;
    };

export type BareOutcome = "applied" | "refused" | "timeout";

/** Receives the observable events of a group. The time of an event is the group's `nowUs`. */
export interface BareObserver {
  /** Called when the member starts and when its role, term or known leader changes. */
  changed?(member: MemberNumber, node: RaftNode): void;
  /** Called when the member applies an entry, and again if it reapplies the entry after a restart. */
  applied?(member: MemberNumber, index: number, term: number, data: number): void;
  answered?(client: number, sentUs: Micros, outcome: BareOutcome): void;
  crashed?(member: MemberNumber): void;
}
