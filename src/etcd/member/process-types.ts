/** The interface between a member's process and its group. */

import type { Micros } from "../../base/units/time.ts";
import type { Variate } from "../../base/units/variate.ts";
import type { RandomStreams } from "../../engine/random.ts";
import type { ConfigurationChange, Snapshot } from "../../raft/state.ts";
import type { EtcdClock } from "../events.ts";
import type { EtcdObserver } from "../group-types.ts";
import type { EtcdModel, HostId, MemberNumber } from "../model.ts";
import type { LoggedRequest } from "../requests.ts";
import type { StoreSnapshot } from "../store/store.ts";
import type { Network } from "../tcp/types.ts";

/** The content of a log entry and the process that proposed it. */
export interface Proposal {
  /** The client's request, or undefined if the proposal is a membership change. */
  readonly request: LoggedRequest | undefined;
  readonly change: ConfigurationChange | undefined;
  readonly member: MemberNumber;
  /** Identifies which of the member's successive processes made the proposal and waits for its result. */
  readonly incarnation: number;
  /** The id under which the proposing process tracks the pending request. */
  readonly id: number;
  readonly bytes: number;
}

export interface GroupContext {
  readonly clock: EtcdClock;
  readonly network: Network;
  readonly model: EtcdModel;
  readonly streams: RandomStreams;
  readonly observer: EtcdObserver;
  hostOf(member: MemberNumber): HostId;
  /** Returns the current distribution of the member's write-ahead log fsync time in µs. */
  fsyncOf(member: MemberNumber): Variate;
  /** Stores a proposal and returns the number that represents it in the log. */
  propose(proposal: Proposal): number;
  proposal(data: number): Proposal | undefined;
  /** Attaches the state machine's data to a Raft snapshot that is being sent. */
  attachSnapshotData(snapshot: Snapshot, content: StoreSnapshot): void;
  snapshotDataOf(snapshot: Snapshot): StoreSnapshot;
  /** Returns a number that is unique within the group. */
  nextId(): number;
  /** Runs `action` after the delay, unless the process has exited by then. */
  after(member: MemberNumber, incarnation: number, delayUs: Micros, action: () => void): void;
  /** Schedules the completion of this process's fsync (a "member-saved" event) after the delay. */
  saveAfter(member: MemberNumber, incarnation: number, delayUs: Micros): void;
  /** Stops a member's process after it has learned that the member was removed from the group. */
  exitRemoved(member: MemberNumber, incarnation: number): void;
}
