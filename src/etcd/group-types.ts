/** The interfaces for controlling and observing an etcd group from outside. */

import type { Message } from "../raft/messages.ts";
import type { Role } from "../raft/state.ts";
import type { MemberNumber } from "./model.ts";
import type { LoggedRequest, WatchEvent } from "./requests.ts";
import type { Store, StoreSnapshot } from "./store/store.ts";

/** Special ways to start a process. By default it starts from the contents of its disk. */
export interface StartOptions {
  /** --force-new-cluster: the member starts alone and discards the entries after its commit index. */
  readonly forceNewCluster?: boolean;
  /**
   * Restores a backup into a new group of these members (etcdutl snapshot restore). Each must be started with
   * the same backup.
   */
  readonly restore?: { readonly backup: Backup; readonly members: readonly MemberNumber[] };
  /** Starts with an empty disk, like a newly added member. */
  readonly wiped?: boolean;
}

/** A saved database (etcdctl snapshot save) or a copy of a member's database file. */
export interface Backup {
  readonly revision: number;
  readonly store: StoreSnapshot;
}

/** Events inside a process that are not visible to clients or peers. */
export type InternalEvent =
  /** The member has queued a client request until it knows a leader. */
  | "proposalHeld"
  /** Raft dropped a proposal although a leader was known, because of a leadership transfer. */
  | "proposalRefused"
  /** A proposal was rejected because too many committed entries were waiting to be applied. */
  | "tooManyRequests"
  /**
   * A newly started process connected to its peers and fast-forwarded its election timer, as etcd does to
   * elect a leader sooner.
   */
  | "timerAdvanced"
  | "snapshotTaken"
  | "snapshotInstalled"
  | "snapshotDelivered"
  | "snapshotFailed"
  /**
   * A watch that was behind the store (an unsynced watch, in etcd's terms) received events that it had
   * missed.
   */
  | "watchBroughtUp"
  /** A watch was cancelled because it needed compacted revisions. */
  | "watchCompacted";

/**
 * Optional callbacks for events in the members. They are called synchronously and must not modify the group.
 */
export interface EtcdObserver {
  /** Called when a process starts or exits. */
  process?(member: MemberNumber, isUp: boolean): void;
  /** Called when the process has finished booting. */
  booted?(member: MemberNumber): void;
  /**
   * Called when the member starts serving clients, which it does once it has announced itself through the
   * Raft log (etcd's publish step).
   */
  ready?(member: MemberNumber): void;
  /**
   * Called where etcd logs "became pre-candidate", "became candidate", "became leader" or "became follower".
   */
  role?(member: MemberNumber, role: Role, before: Role, term: number): void;
  /** Called when the member's known leader changes, where etcd logs "elected leader" or "lost leader". */
  leader?(member: MemberNumber, leader: MemberNumber | undefined, term: number): void;
  /** Called when an entry is applied. `request` is undefined for Raft's own entries. */
  applied?(member: MemberNumber, index: number, request: LoggedRequest | undefined): void;
  /**
   * Called when a member applies a log entry that the enclosing simulation proposed, such as a write of a
   * Kubernetes object (see member/hosted-entries.ts).
   */
  hosted?(member: MemberNumber, index: number, entry: number): void;
  /**
   * Called just before the member's Raft node gets a proposal. As an exception, this callback may modify the group, to
   * hand computed commits over to Raft (computed-commits.ts).
   */
  proposing?(member: MemberNumber): void;
  /** Called when a Raft message is passed to the transport. */
  sent?(member: MemberNumber, message: Message): void;
  /** Called when a Raft message has arrived, just before the member's Raft node processes it. */
  received?(member: MemberNumber, message: Message): void;
  /** Called with all changes of a revision when an applied request changes the store. */
  wrote?(member: MemberNumber, request: LoggedRequest, events: readonly WatchEvent[]): void;
  /**
   * Called when the NOSPACE alarm begins or ends on the member, or the member has applied a compaction or a deletion of bulk
   * data.
   */
  space?(member: MemberNumber): void;
  /** Called when a defragmentation begins or ends. */
  defragmenting?(member: MemberNumber, isRunning: boolean): void;
  /** Called for internal events that no other callback reports. */
  internalEvent?(member: MemberNumber, event: InternalEvent): void;
}

/** The current state of a member. */
export interface MemberState {
  readonly number: MemberNumber;
  readonly name: string;
  readonly isUp: boolean;
  /** Whether the member serves clients. */
  readonly isReady: boolean;
  readonly role: Role | undefined;
  readonly term: number;
  readonly leader: MemberNumber | undefined;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly lastLogIndex: number;
  /** The member's state machine, or undefined while it is down. */
  readonly store: Store | undefined;
}

/** The operations that can be performed on a group from outside. */
export interface EtcdGroupControl {
  /** Starts the initial members. */
  start(): void;
  /**
   * Kills the process, like kill -9. The kernel keeps its unsynced writes and still delivers the data that it
   * sent.
   */
  kill(member: MemberNumber): void;
  /** Pauses the process, like SIGSTOP. Its kernel keeps running, and incoming data is queued. */
  pause(member: MemberNumber): void;
  /** Resumes the process, like SIGCONT. It then handles the queued input. */
  resume(member: MemberNumber): void;
  /** Cuts the member's power. Unsynced writes are lost and packets go unanswered. */
  powerOff(member: MemberNumber): void;
  powerOn(member: MemberNumber): void;
  /**
   * Starts a process from the member's disk. The process boots, catches up with the log and then serves
   * clients.
   */
  startMember(member: MemberNumber, options?: StartOptions): void;
  /** Returns the member with the highest term among those that consider themselves leader, if any. */
  leader(): MemberNumber | undefined;
  member(member: MemberNumber): MemberState;
  /** Returns a copy of the member's database file, which is current as of the last backend commit. */
  databaseFile(member: MemberNumber): Backup;
}
