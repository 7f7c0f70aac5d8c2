/**
 * The raft loop of one process, as in etcd's server. It handles Raft's output in batches (etcd's `Ready`),
 * one at a time. While the loop waits for the disk, Raft still processes incoming messages, but their effects
 * go into the next batch. A leader sends a batch's messages before it saves the batch. Any other member sends
 * them afterwards.
 */

import type { AppliedBy } from "../../raft/computed.ts";
import type { Effects, RaftConfig } from "../../raft/host.ts";
import type { Message } from "../../raft/messages.ts";
import { RaftNode } from "../../raft/node.ts";
import {
  type ConfigurationChange,
  type DurableImage,
  type Entry,
  NONE,
  type Role,
  type Snapshot,
} from "../../raft/state.ts";
import type { HeartbeatId } from "../tcp/types.ts";
import { Outbox } from "./outbox.ts";

/** What the loop needs from its process. */
export interface RaftLoopHost {
  /** Starts an fsync. The host calls {@link RaftLoop.saved} when it completes. */
  save(): void;
  /**
   * Passes a message to the transport, which must not call back into the loop before it returns.
   * `heartbeatId` is set for a heartbeat that a tick produced and for the response to one.
   */
  send(message: Message, heartbeatId: HeartbeatId | undefined): void;
  /** Reports the role and the leader as of the current batch. */
  softState(role: Role, leader: number): void;
  /**
   * Reports the latest ReadIndex request that Raft has confirmed since the previous batch, with the index
   * that the read must wait for.
   */
  readState(context: number, index: number): void;
  /** Applies `snapshot`, if there is one, and then the entries in order. */
  apply(snapshot: Snapshot | undefined, entries: readonly Entry[]): void;
  /** Reports one of this host's proposals that Raft dropped. */
  dropped(data: number): void;
  /**
   * Reports a change of role or leader, or a new campaign, as soon as it happens and without waiting for a
   * batch.
   */
  changed(role: Role, roleBefore: Role, leader: number, leaderBefore: number): void;
  /** Called just before each Raft tick. It tells the host that the loop is not blocked on the disk. */
  ticked?(): void;
  /** Called just before Raft gets a proposal, whether this host's own or a forwarded one. */
  proposing?(): void;
}

/** Describes how much of a partly written batch of log records survives a power failure. */
export interface TornWrite {
  /**
   * The fraction of the batch's records that survive, counted from the first record, in [0, 1). A record is a
   * Raft hard state, a run of entries or a snapshot.
   */
  readonly fraction: number;
  /** The number of entries that survive from the first incomplete record. */
  readonly entries: number;
}

const NOTHING_SURVIVES: TornWrite = { fraction: 0, entries: 0 };
const NO_ENTRIES: readonly Entry[] = [];

export class RaftLoop {
  readonly node: RaftNode;
  readonly #host: RaftLoopHost;
  readonly #incarnation: number;
  /** The election timeout in ticks. */
  readonly electionTicks: number;
  #outgoing = new Outbox();
  #committed: Entry[] | undefined;
  #snapshot: Snapshot | undefined;
  #readContext = -1;
  #readIndex = 0;
  #softStateChanged = false;
  /** The sequence number of the write being synced, or 0 if the loop is not waiting for the disk. */
  #saving = 0;
  /**
   * Messages of the batch being saved, which are sent afterwards. This buffer is swapped with
   * {@link #outgoing} for each batch.
   */
  #held = new Outbox();
  #missedTick = false;
  /**
   * The snapshot of the batch being saved and the committed entries after it. They are applied once the batch
   * is durable.
   */
  #waitingSnapshot: Snapshot | undefined;
  #waitingCommitted: readonly Entry[] = NO_ENTRIES;
  #isHandling = false;
  #role: Role = "follower";
  #leader = NONE;
  #term: number;
  /** The number of Raft ticks since this process started. */
  ticks = 0;
  /** The commit index of the most recent batch. */
  #batchCommitIndex: number;
  /**
   * The commit index on disk, which can lag behind the one in memory. If only the commit index has changed,
   * etcd keeps the new hard state in a buffer until it writes something else (see raft.MustSync and the page
   * writer of etcd's write-ahead log).
   */
  #savedCommitIndex: number;

  constructor(
    config: RaftConfig,
    image: DurableImage,
    appliedIndex: number,
    incarnation: number,
    host: RaftLoopHost,
  ) {
    this.#host = host;
    this.#incarnation = incarnation;
    this.electionTicks = config.electionTicks;
    this.node = RaftNode.restart(config, image.hardState, image.entries, appliedIndex, image.snapshot);
    this.#batchCommitIndex = image.hardState.commitIndex;
    this.#savedCommitIndex = image.hardState.commitIndex;
    this.#term = image.hardState.term;
  }

  /**
   * Applies the committed entries on disk that the state machine lacks. Call it once, before any other
   * method.
   */
  start(): void {
    this.#step(this.node.persisted(this.node.durableSequence), undefined);
  }

  /** Handles a tick. While the loop waits for the disk, one tick is kept and further ones are dropped. */
  tick(): void {
    if (this.#saving > 0) {
      this.#missedTick = true;
      return;
    }
    this.#tick();
  }

  /** Runs several ticks at once, as etcd does to shorten the first election timeout after a start. */
  advanceTicks(count: number): void {
    for (let i = 0; i < count; i++) this.#tick();
  }

  /**
   * Passes an incoming message to Raft. If it is a heartbeat, the response gets the same `heartbeatId`, which
   * determines its network delay.
   */
  receive(message: Message, heartbeatId: HeartbeatId | undefined): void {
    if (heartbeatId === undefined && isProposal(message)) this.#host.proposing?.();
    this.#step(
      this.node.receive(message),
      heartbeatId !== undefined && message.type === "Heartbeat" ? heartbeatId : undefined,
    );
  }

  propose(data: number): void {
    this.#host.proposing?.();
    this.#step(this.node.propose([data]), undefined);
  }

  proposeChange(change: ConfigurationChange, data: number): void {
    this.#host.proposing?.();
    this.#step(this.node.proposeChange(change, data), undefined);
  }

  readIndex(context: number): void {
    this.#step(this.node.readIndex(context), undefined);
  }

  campaign(): void {
    this.#step(this.node.campaign(), undefined);
  }

  transferLeadership(transferee: number): void {
    this.#step(this.node.transferLeadership(transferee), undefined);
  }

  reportUnreachable(member: number): void {
    this.#step(this.node.reportUnreachable(member), undefined);
  }

  reportSnapshot(member: number, isDelivered: boolean): void {
    this.#step(this.node.reportSnapshot(member, isDelivered), undefined);
  }

  /**
   * Takes a Raft snapshot at `index` and compacts the log through `compactThrough`. Does nothing if Raft
   * already has a snapshot at or after `index`.
   */
  takeSnapshot(index: number, compactThrough: number, isSaved = true): void {
    if (index <= (this.node.snapshot?.index ?? 0)) return;
    this.#step(this.node.takeSnapshot(index, compactThrough, isSaved), undefined);
  }

  /** Records computed commits through `index`. The last fsync was for that entry, and so saved the commit index before it. */
  commitComputed(index: number): void {
    this.node.commitComputed(index);
    this.#batchCommitIndex = index;
    this.#savedCommitIndex = index - 1;
  }

  resumeReplication(followers: readonly AppliedBy[]): void {
    this.#step(this.node.resumeReplication(followers), undefined);
  }

  /** Handles the completion of the fsync. */
  saved(): void {
    const sequence = this.#saving;
    this.#saving = 0;
    this.#savedCommitIndex = this.#batchCommitIndex;
    // Hold back the next batch until the messages of the saved batch have been sent. Entries that this fsync
    // commits, and the effects of applying them, belong to the next batch.
    this.#isHandling = true;
    this.#addToBatch(this.node.persisted(sequence), undefined);
    this.#applyWaiting();
    this.#isHandling = false;
    this.#sendHeld();
    if (this.#missedTick) {
      this.#missedTick = false;
      this.#tick();
    }
    this.#handleReady();
  }

  /**
   * Returns what a crash leaves on disk. If `keepsWritten` is true, only the process died, so the batch being
   * written survives in the kernel. Otherwise the power failed, and only the synced data survives, plus the
   * part of that batch that `torn` specifies.
   */
  image(keepsWritten: boolean, torn: TornWrite = NOTHING_SURVIVES): DurableImage {
    const { node } = this;
    const { durableSequence } = node;
    const isWriting = keepsWritten && this.#saving > 0;
    const pending = this.#saving > 0 ? this.#saving - durableSequence : 0;
    const survived = isWriting ? pending : Math.min(pending, Math.floor(torn.fraction * (pending + 1)));
    const image = node.durableImage(durableSequence + survived, survived < pending ? torn.entries : 0);
    const { entries, snapshot, hardState } = image;
    const last = entries[entries.length - 1]?.index ?? snapshot?.index ?? 0;
    const saved = isWriting ? this.#batchCommitIndex : this.#savedCommitIndex;
    const commitIndex = Math.max(hardState.commitIndex, Math.min(saved, last));
    return { ...image, hardState: { ...hardState, commitIndex } };
  }

  /** Whether the loop is waiting for the disk. */
  get isSaving(): boolean {
    return this.#saving > 0;
  }

  #tick(): void {
    this.ticks += 1;
    this.#host.ticked?.();
    const heartbeatId =
      this.node.role === "leader" ? { incarnation: this.#incarnation, tick: this.ticks } : undefined;
    this.#step(this.node.tick(), heartbeatId);
  }

  #step(effects: Effects, heartbeatId: HeartbeatId | undefined): void {
    if (this.#hasOnlyMessages(effects)) {
      this.#sendImmediately(effects, heartbeatId);
      return;
    }
    this.#addToBatch(effects, heartbeatId);
    this.#handleReady();
  }

  /**
   * Whether a Raft step produced only messages, and the loop is free to send them at once without forming a
   * batch. This is the fast path for heartbeats.
   */
  #hasOnlyMessages(effects: Effects): boolean {
    return (
      !this.#isHandling &&
      this.#saving === 0 &&
      !effects.softStateChanged &&
      effects.committed.length === 0 &&
      effects.dropped.length === 0 &&
      effects.readStates.length === 0 &&
      effects.snapshot === undefined &&
      effects.writeSequence === this.node.durableSequence &&
      this.node.term === this.#term &&
      this.node.role !== "pre-candidate"
    );
  }

  #sendImmediately({ messages }: Effects, heartbeatId: HeartbeatId | undefined): void {
    if (messages.length === 0) return;
    this.#batchCommitIndex = this.node.commitIndex;
    this.#isHandling = true;
    for (let i = 0; i < messages.length; i++) {
      const message = messages[i] as Message;
      this.#host.send(
        message,
        heartbeatId !== undefined && isHeartbeatOrResponse(message) ? heartbeatId : undefined,
      );
    }
    this.#isHandling = false;
  }

  /** Adds the effects of one Raft step to the next batch (etcd's `Ready`). */
  #addToBatch(effects: Effects, heartbeatId: HeartbeatId | undefined): void {
    const { messages, sendAfter, committed, dropped, readStates } = effects;
    let isPreCampaign = false;
    for (let i = 0; i < messages.length; i++) {
      const message = messages[i] as Message;
      const { type } = message;
      if (type === "PreVote") isPreCampaign = true;
      const after = sendAfter[i] as number;
      if (type === "AppendEntriesResponse") this.#outgoing.addAcknowledgement(message, after);
      else
        this.#outgoing.add(
          message,
          after,
          heartbeatId !== undefined && isHeartbeatOrResponse(message) ? heartbeatId : undefined,
        );
    }
    if (effects.snapshot !== undefined) {
      this.#snapshot = effects.snapshot;
      this.#committed = undefined;
    }
    for (let i = 0; i < committed.length; i++) {
      if (this.#committed === undefined) this.#committed = [committed[i] as Entry];
      else this.#committed.push(committed[i] as Entry);
    }
    // Check the length first, because an out-of-bounds read is slow in V8 and most steps pass through here.
    const last = readStates.length > 0 ? readStates[readStates.length - 1] : undefined;
    if (last !== undefined) {
      this.#readContext = last.context;
      this.#readIndex = last.index;
    }
    if (effects.softStateChanged) this.#softStateChanged = true;
    if (effects.softStateChanged || isPreCampaign || this.node.term !== this.#term)
      this.#reportChange(isPreCampaign);
    for (let i = 0; i < dropped.length; i++) this.#host.dropped(dropped[i] as number);
  }

  #reportChange(isPreCampaign: boolean): void {
    const { role, leader, term } = this.node;
    const roleBefore = this.#role;
    const leaderBefore = this.#leader;
    const isCampaign = isPreCampaign || (role === "candidate" && term !== this.#term);
    this.#role = role;
    this.#leader = leader;
    this.#term = term;
    if (role !== roleBefore || leader !== leaderBefore || isCampaign)
      this.#host.changed(role, roleBefore, leader, leaderBefore);
  }

  /** Handles batches until none is left or one has to wait for the disk. */
  #handleReady(): void {
    if (this.#isHandling) return;
    this.#isHandling = true;
    while (this.#saving === 0 && this.#hasReady()) this.#handleBatch();
    this.#isHandling = false;
  }

  #hasReady(): boolean {
    return (
      this.#outgoing.size > 0 ||
      this.#committed !== undefined ||
      this.#softStateChanged ||
      this.#readContext >= 0 ||
      this.#snapshot !== undefined ||
      this.node.writeSequence > this.node.durableSequence
    );
  }

  #handleBatch(): void {
    const { node } = this;
    const host = this.#host;
    const outgoing = this.#outgoing;
    const committed = this.#committed ?? NO_ENTRIES;
    const snapshot = this.#snapshot;
    const readContext = this.#readContext;
    const isLeader = node.role === "leader";
    this.#outgoing = this.#held;
    this.#held = outgoing;
    this.#committed = undefined;
    this.#snapshot = undefined;
    this.#readContext = -1;
    this.#batchCommitIndex = node.commitIndex;
    if (node.writeSequence > node.durableSequence) this.#saving = node.writeSequence;
    if (this.#softStateChanged) {
      this.#softStateChanged = false;
      host.softState(node.role, node.leader);
    }
    if (readContext >= 0) host.readState(readContext, this.#readIndex);
    // A leader immediately sends the messages that do not depend on a pending write.
    if (isLeader) this.#sendThrough(node.durableSequence);
    if (snapshot !== undefined) {
      // Apply the snapshot only after it is on disk. Raft writes every snapshot that it installs, so this
      // batch is certain to have an fsync.
      this.#waitingSnapshot = snapshot;
      this.#waitingCommitted = committed;
    } else if (committed.length > 0) host.apply(undefined, committed);
    if (this.#saving > 0) host.save();
    else this.#sendHeld();
  }

  /**
   * Sends those messages of the current batch that need no log write later than sequence number `write` to be
   * on disk.
   */
  #sendThrough(write: number): void {
    const held = this.#held;
    for (let i = 0; i < held.size; i++) {
      const queued = held.at(i);
      if (queued.isDone || queued.after > write) continue;
      queued.isDone = true;
      this.#host.send(queued.message, queued.heartbeatId);
    }
  }

  #applyWaiting(): void {
    const snapshot = this.#waitingSnapshot;
    if (snapshot === undefined) return;
    const committed = this.#waitingCommitted;
    this.#waitingSnapshot = undefined;
    this.#waitingCommitted = NO_ENTRIES;
    this.#host.apply(snapshot, committed);
  }

  #sendHeld(): void {
    this.#sendThrough(this.node.writeSequence);
    this.#held.clear();
  }
}

function isProposal({ type }: Message): boolean {
  return type === "Propose" || type === "ProposeChange";
}

/** Whether the message is a heartbeat or a heartbeat response. */
function isHeartbeatOrResponse(message: Message): boolean {
  // Read `type` once, because messages have many shapes and each access is a megamorphic lookup.
  const { type } = message;
  return type === "Heartbeat" || type === "HeartbeatResponse";
}
