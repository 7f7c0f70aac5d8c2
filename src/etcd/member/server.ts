/**
 * The server of one etcd process after it has booted: the raft loop, the state machine and the API. It is
 * discarded when the process exits, and only the member's disk survives (see member.ts).
 */

import type { Micros } from "../../base/units/time.ts";
import { DelaySequence } from "../../engine/delay-sequence.ts";
import type { Inbox } from "../../engine/paused-process.ts";
import { membersOf } from "../../raft/configuration.ts";
import type { RaftConfig } from "../../raft/host.ts";
import type { Message } from "../../raft/messages.ts";
import {
  type Configuration,
  type ConfigurationChange,
  type DurableImage,
  EMPTY_DATA,
  type Entry,
  NONE,
  type Role,
  type Snapshot,
} from "../../raft/state.ts";
import { ETCD_LIMITS, type MemberNumber, raftId, requestTimeoutUs } from "../model.ts";
import type { PeerTransport, PeerUpcalls } from "../peers/types.ts";
import { Store, type StoreSnapshot } from "../store/store.ts";
import { WatchHub } from "../store/watch.ts";
import type { HeartbeatId } from "../tcp/types.ts";
import { Defragmentation } from "./defragmentation.ts";
import { HostedEntries } from "./hosted-entries.ts";
import { LogRetention } from "./log-retention.ts";
import { MESSAGE_BYTES, messageBytes } from "./message-bytes.ts";
import { OutgoingSnapshots } from "./outgoing-snapshots.ts";
import type { GroupContext } from "./process-types.ts";
import { RaftLoop, type RaftLoopHost } from "./raft-loop.ts";
import { ReadLoop } from "./read-loop.ts";
import { RequestHandler } from "./request-handler.ts";

/**
 * The raft loop counts as active if its last tick was less than this many tick intervals ago (isActive in
 * etcd's server.go).
 */
const ACTIVE_TICKS = 3;
/**
 * If applying a batch of entries takes less simulated time than this, the batch is applied immediately, which
 * saves an event.
 */
const APPLY_EVENT_US = 200;
/**
 * The time that a follower needs to switch to a database snapshot after saving it. This includes opening and
 * reading the new database and closing the old one. In a real etcd, this switch and the rest of the catch-up
 * took a median of 170 ms with 1,000 keys of 1 kB, and 188 ms with 5,000.
 */
const RESTORE_US = 180_000;
/** The delay before a removed member exits (10 × 100 ms in server.go). */
const REMOVED_EXIT_US = 1_000_000;
/**
 * A newly started process polls for connected peers before it fast-forwards its election timer. These are the
 * polling interval and the maximum number of polls.
 */
const PEER_POLL_US = 50_000;
const PEER_POLLS_MAX = 100;

/** A saved copy of the state machine at an index. */
export interface StoreCheckpoint {
  readonly index: number;
  readonly store: StoreSnapshot;
}

interface Batch {
  readonly snapshot: Snapshot | undefined;
  readonly entries: readonly Entry[];
}

export interface ServerSetup {
  readonly member: MemberNumber;
  readonly incarnation: number;
  readonly inbox: Inbox;
  readonly config: RaftConfig;
  readonly image: DurableImage;
  readonly store: Store;
  /** The applied index of `store`. */
  readonly appliedIndex: number;
  /** The index from which the entries until the next snapshot are counted. */
  readonly savedIndex: number;
  /**
   * Copies of the store at earlier log indexes. If the log in `image` starts from a snapshot, one copy is at
   * that snapshot's index.
   */
  readonly checkpoints: readonly StoreCheckpoint[];
  /** Whether the member starts with an empty disk and must learn the group's state from its peers. */
  readonly isJoining: boolean;
  /** Whether the member starts as the only member of its group. */
  readonly startsAlone: boolean;
}

export class Server implements RaftLoopHost, PeerUpcalls {
  readonly member: MemberNumber;
  readonly incarnation: number;
  /** The input to the process, which is queued while the process is paused. */
  readonly inbox: Inbox;
  readonly loop: RaftLoop;
  readonly peers: PeerTransport;
  readonly handler: RequestHandler;
  readonly hosted: HostedEntries;
  readonly reads: ReadLoop;
  readonly defragmentation: Defragmentation;
  store: Store;
  /**
   * Copies of the store at the two most recent Raft snapshots. The older copy is kept because the newer
   * snapshot may not be on disk yet.
   */
  checkpoints: readonly StoreCheckpoint[];
  watches: WatchHub;
  appliedIndex: number;
  /** The commit index of the last batch handed over for applying, which is the value that the API reports. */
  committedIndex: number;
  /**
   * The Raft id of the leader as this process's client API sees it, or NONE. It is updated once per batch, so
   * it can lag behind the Raft node.
   */
  leader = NONE;
  /** When this process last became leader, or -Infinity if it never did. */
  leadElectedUs = Number.NEGATIVE_INFINITY;
  /** Whether the member serves clients, which it does once it has announced its start through the log. */
  isReady = false;
  readonly #group: GroupContext;
  readonly #fsyncs: DelaySequence;
  readonly #startsAlone: boolean;
  #isJoining: boolean;
  #queue: Batch[] = [];
  #isApplying = false;
  #retention: LogRetention;
  readonly #snapshots: OutgoingSnapshots;
  /**
   * The applied index at the last commit of the database file. `#backendInterval` numbers the 100 ms commit
   * interval in which that commit was recorded.
   */
  #backendIndex: number;
  #backendInterval: number;
  /** The time of the loop's last tick. */
  #tickedUs: Micros;
  /** When this process finished booting. Backend commits and lease checks are timed from this moment. */
  readonly startedUs: Micros;

  constructor(group: GroupContext, setup: ServerSetup, makePeers: (upcalls: PeerUpcalls) => PeerTransport) {
    this.#group = group;
    this.member = setup.member;
    this.incarnation = setup.incarnation;
    this.inbox = setup.inbox;
    this.store = setup.store;
    this.checkpoints = setup.checkpoints;
    this.watches = new WatchHub(setup.store);
    this.appliedIndex = setup.appliedIndex;
    this.committedIndex = setup.appliedIndex;
    this.#backendIndex = setup.appliedIndex;
    this.startedUs = group.clock.now;
    this.#tickedUs = group.clock.now;
    this.#backendInterval = 0;
    this.#startsAlone = setup.startsAlone;
    this.#isJoining = setup.isJoining;
    this.#retention = new LogRetention(group.model, setup.savedIndex, setup.appliedIndex);
    const stream = group.streams.counted(`etcd/${group.model.members[this.member]?.name}/fsync`);
    this.#fsyncs = new DelaySequence((nth) => stream.bits(setup.incarnation, nth + 1));
    this.loop = new RaftLoop(setup.config, setup.image, setup.appliedIndex, setup.incarnation, this);
    this.peers = makePeers(this);
    this.reads = new ReadLoop(
      {
        requestReadIndex: (context) => this.loop.readIndex(context),
        nextContext: () => group.nextId(),
        nowUs: () => group.clock.now,
        after: (delayUs, action) => this.after(delayUs, action),
      },
      requestTimeoutUs(group.model),
    );
    this.#snapshots = new OutgoingSnapshots(group, this);
    this.handler = new RequestHandler(group, this);
    this.hosted = new HostedEntries(group, this);
    this.defragmentation = new Defragmentation(group, this);
  }

  /** Returns the index in this log that corresponds to the last snapshot on the disk of `warm`. It can be negative. */
  takeOver(warm: Server): number {
    this.#fsyncs.takeOver(warm.#fsyncs);
    this.#retention.takeOver(warm.#retention, warm.appliedIndex - this.appliedIndex);
    if (warm.loop.node.log.firstIndex > 1) this.loop.takeSnapshot(this.appliedIndex, 1, false);
    return this.#retention.savedIndex;
  }

  /** Dials the peers, starts the raft loop and announces the member's start through the log. */
  start(): void {
    for (const id of membersOf(this.configuration)) this.#addPeer(id);
    this.peers.start();
    this.loop.start();
    if (this.appliedIndex > 0 && !membersOf(this.configuration).includes(raftId(this.member)))
      this.#exitIfRemoved();
    if (this.#startsAlone) this.loop.advanceTicks(this.#electionTicks - 1);
    else this.#waitForPeers(PEER_POLLS_MAX);
    this.handler.publish();
  }

  stop(): void {
    this.peers.stop();
    this.defragmentation.abort();
  }

  /**
   * Handles a Raft tick. In etcd, a joining member has no configuration, so it cannot campaign until a leader
   * contacts it. In this model, it starts with the group's initial configuration, which may list it as a
   * voter. Its ticks are therefore ignored until it has a term. Later ticks must count, because a follower
   * ignores vote requests until an election timeout has passed without contact from the leader.
   */
  tick(): void {
    if (this.#isJoining && this.loop.node.term === 0) return;
    this.#isJoining = false;
    this.loop.tick();
  }

  /** Accounts for ticks that idle fast-forward skipped. */
  skipTicks(count: number): void {
    this.loop.ticks += count;
    this.#tickedUs += count * this.#group.model.heartbeatUs;
  }

  /** Whether the process serves clients, has applied every committed entry, and could apply another at once. */
  get hasNothingToDo(): boolean {
    const isBusy =
      this.inbox.paused || this.loop.isSaving || this.#isApplying || this.defragmentation.isRunning;
    return this.isReady && !isBusy;
  }

  /** The number of entries that can be applied before a snapshot has to be saved. */
  get entriesUntilSnapshot(): number {
    return this.#retention.entriesUntilSaved(this.appliedIndex);
  }

  /** Accounts for the computed entries through `index`, the last of which was applied at `atUs`. */
  appliedComputed(index: number, atUs: Micros): void {
    this.loop.commitComputed(index);
    this.committedIndex = index;
    this.#backendIndex = index - 1;
    this.#backendInterval = this.#interval(atUs);
    while (this.appliedIndex < index) {
      this.appliedIndex++;
      this.#takeSnapshotIfDue();
    }
  }

  sampleFsyncUs(): Micros {
    const fsyncUs = this.#group.fsyncOf(this.member);
    return Math.max(
      1,
      fsyncUs.kind === "constant" ? Math.round(fsyncUs.value) : this.#fsyncs.nextUs(fsyncUs),
    );
  }

  get configuration(): Configuration {
    return this.loop.node.configuration;
  }

  get isLearner(): boolean {
    const { learners, learnersNext } = this.configuration;
    const id = raftId(this.member);
    return learners.includes(id) || learnersNext.includes(id);
  }

  /**
   * Confirms leadership before a leader-only action, like etcd's ensureLeadership. If the raft loop ticked
   * recently, the member is assumed to still lead. Otherwise the loop may have been blocked on the disk and
   * missed a new leader, so a ReadIndex request checks the leadership. `then` may be called synchronously.
   *
   * The check fails after the request timeout, which includes the wait for an earlier ReadIndex round
   * (ensureLeadership in server.go at v3.5.30).
   */
  ensureLeadership(then: (isLeader: boolean) => void): void {
    const { clock, model } = this.#group;
    if (clock.now < this.#tickedUs + ACTIVE_TICKS * model.heartbeatUs) {
      then(true);
      return;
    }
    let isDone = false;
    const done = (isLeader: boolean): void => {
      if (isDone) return;
      isDone = true;
      then(isLeader);
    };
    this.reads.add((failure) => done(failure === undefined && this.loop.node.leader === raftId(this.member)));
    this.after(requestTimeoutUs(model), () => done(false));
  }

  get isLeader(): boolean {
    return this.leader === raftId(this.member);
  }

  /**
   * The index of the last log entry whose effects are in the database file. The database (etcd's backend)
   * commits every 100 ms, counted from the end of the boot.
   */
  get backendIndex(): number {
    return this.#interval() > this.#backendInterval ? this.appliedIndex : this.#backendIndex;
  }

  after(delayUs: Micros, action: () => void): void {
    this.#group.after(this.member, this.incarnation, delayUs, action);
  }

  // The RaftLoopHost interface.

  ticked(): void {
    this.#tickedUs = this.#group.clock.now;
  }

  proposing(): void {
    this.#group.observer.proposing?.(this.member);
  }

  save(): void {
    this.#group.saveAfter(this.member, this.incarnation, this.sampleFsyncUs());
  }

  send(message: Message, heartbeatId: HeartbeatId | undefined): void {
    this.#group.observer.sent?.(this.member, message);
    // Skip the type check if there is a heartbeat id, because the message is then a heartbeat or a heartbeat
    // response.
    if (heartbeatId === undefined && message.type === "InstallSnapshot") {
      this.#snapshots.add(message);
      return;
    }
    const bytes = heartbeatId === undefined ? messageBytes(message, this.#group) : MESSAGE_BYTES;
    this.peers.send(message, bytes, heartbeatId);
  }

  changed(role: Role, roleBefore: Role, leader: number, leaderBefore: number): void {
    const { observer } = this.#group;
    const { term } = this.loop.node;
    if (role !== roleBefore || leader === leaderBefore) observer.role?.(this.member, role, roleBefore, term);
    if (leader !== leaderBefore) {
      observer.leader?.(this.member, leader === NONE ? undefined : leader - 1, term);
      if (leader === NONE) return;
      this.handler.proposals.onLeaderKnown();
      this.hosted.onLeaderKnown();
    }
  }

  softState(role: Role, leader: number): void {
    const isNew = leader !== NONE && leader !== this.leader;
    this.leader = leader;
    if (role !== "leader") this.store.leases.demote();
    if (isNew && this.isLeader) this.leadElectedUs = this.#group.clock.now;
    if (isNew) this.reads.leaderChanged();
  }

  readState(context: number, index: number): void {
    this.reads.confirmed(context, index, this.appliedIndex);
  }

  apply(snapshot: Snapshot | undefined, entries: readonly Entry[]): void {
    this.committedIndex = entries[entries.length - 1]?.index ?? snapshot?.index ?? this.committedIndex;
    if (this.#isApplying) this.#queue.push({ snapshot, entries });
    else this.#applyFrom({ snapshot, entries });
  }

  dropped(data: number): void {
    if (data < 0) {
      this.hosted.onDropped(-data);
      return;
    }
    const proposal = this.#group.proposal(data);
    if (proposal !== undefined && proposal.incarnation === this.incarnation)
      this.handler.proposals.onDropped(proposal.id);
  }

  // The PeerUpcalls interface.

  received(message: Message, heartbeatId?: HeartbeatId): void {
    if (this.inbox.paused) {
      // Use `bind`, because a closure would make V8 allocate a context for every message.
      this.inbox.runOrQueue(this.received.bind(this, message, heartbeatId));
      return;
    }
    this.#group.observer.received?.(this.member, message);
    this.loop.receive(message, heartbeatId);
  }

  unreachable(member: MemberNumber): void {
    this.inbox.runOrQueue(() => this.loop.reportUnreachable(raftId(member)));
  }

  snapshotSent(member: MemberNumber, isDelivered: boolean): void {
    if (this.inbox.paused) {
      this.inbox.runOrQueue(() => this.snapshotSent(member, isDelivered));
      return;
    }
    this.#snapshots.finished(member, isDelivered);
    this.#group.observer.internalEvent?.(this.member, isDelivered ? "snapshotDelivered" : "snapshotFailed");
    this.loop.reportSnapshot(raftId(member), isDelivered);
  }

  // The state machine.

  #applyFrom(first: Batch | undefined): void {
    // Applying entries can make Raft commit further entries. This flag makes them queue behind the current
    // batch.
    this.#isApplying = true;
    for (let batch = first; batch !== undefined; batch = this.#queue.shift()) {
      const { applyUs } = this.#group.model.costs;
      const restoreUs = batch.snapshot === undefined ? 0 : RESTORE_US;
      const costUs = restoreUs + Math.round(batch.entries.length * applyUs);
      if (costUs >= APPLY_EVENT_US || this.defragmentation.isRunning) {
        this.#applyLater(batch, costUs);
        return;
      }
      this.#applyBatch(batch);
    }
    this.#isApplying = false;
  }

  #applyLater(batch: Batch, costUs: Micros): void {
    this.after(costUs, () =>
      this.defragmentation.whenUnlocked(() => {
        this.#applyBatch(batch);
        this.#applyFrom(this.#queue.shift());
      }),
    );
  }

  #applyBatch({ snapshot, entries }: Batch): void {
    this.#commitBackendIfDue();
    if (snapshot !== undefined) this.#install(snapshot);
    for (const entry of entries) {
      if (entry.index <= this.appliedIndex) continue;
      this.#applyEntry(entry);
      this.appliedIndex = entry.index;
      this.#snapshots.sendDue();
      // A new member has to receive the initial data, which is in no entry.
      if (entry.change !== undefined && this.#group.model.database !== undefined) this.#takeSnapshot(true, 1);
    }
    this.reads.applied(this.appliedIndex);
    this.#takeSnapshotIfDue();
  }

  #applyEntry(entry: Entry): void {
    const { observer } = this.#group;
    if (entry.data < 0) {
      observer.hosted?.(this.member, entry.index, -entry.data);
      return;
    }
    const proposal = entry.data === EMPTY_DATA ? undefined : this.#group.proposal(entry.data);
    observer.applied?.(this.member, entry.index, proposal?.request);
    if (entry.change !== undefined) {
      this.#applyChange(entry.change);
      if (proposal !== undefined) this.handler.proposals.onApplied(proposal, this.handler.members.list());
      return;
    }
    if (proposal?.request === undefined) {
      this.reads.firstCommitInTerm();
      if (this.isLeader) {
        this.store.leases.promote(this.#group.model.electionUs, this.#group.clock.now);
        this.handler.leases.scheduleExpiryCheck();
      }
      return;
    }
    const { now } = this.#group.clock;
    const hadAlarm = this.store.alarms.size > 0;
    const { outcome, events, raisesAlarm } = this.store.apply(proposal.request, entry.index, now);
    const { type } = proposal.request;
    if (type === "bulkWrite") this.#retention.appliedBulkWrite(entry.index, proposal.request.puts);
    if (type === "compact" || type === "bulkDelete" || hadAlarm !== this.store.alarms.size > 0)
      observer.space?.(this.member);
    if (events.length > 0) {
      observer.wrote?.(this.member, proposal.request, events);
      if (this.watches.count > 0) this.handler.watches.notify(events);
    }
    if (raisesAlarm) this.handler.proposals.onAppliedOverQuota(proposal, outcome);
    else this.handler.proposals.onApplied(proposal, outcome);
    if (outcome.type === "lease") this.handler.leases.scheduleExpiryCheck();
  }

  #applyChange(change: ConfigurationChange): void {
    for (const { type, member } of change.changes) {
      if (type === "remove") {
        this.store.unpublish(member - 1);
        if (member === raftId(this.member)) this.#exitIfRemoved();
        else this.#removePeer(member - 1);
      } else if (type !== "update") this.#addPeer(member);
    }
  }

  #install(snapshot: Snapshot): void {
    this.#group.observer.internalEvent?.(this.member, "snapshotInstalled");
    const { index } = snapshot;
    const store = this.#group.snapshotDataOf(snapshot);
    this.store.leases.demote();
    this.store = Store.restore(store, this.#group.model);
    this.checkpoints = [{ index, store }];
    this.watches.switchHistory(this.store);
    this.handler.watches.sync();
    this.appliedIndex = index;
    this.#retention = new LogRetention(this.#group.model, index, index);
    this.#backendIndex = index;
    const members = membersOf(snapshot.configuration);
    for (let m = 0; m < this.#group.model.members.length; m++) {
      if (members.includes(raftId(m))) this.#addPeer(raftId(m));
      else if (m !== this.member) this.#removePeer(m);
    }
  }

  #takeSnapshotIfDue(): void {
    const due = this.#retention.due(this.appliedIndex);
    if (due !== undefined) this.#takeSnapshot(due === "disk");
  }

  #takeSnapshot(isSaved: boolean, compactThrough?: number): void {
    const index = this.appliedIndex;
    if (isSaved) {
      this.#group.observer.internalEvent?.(this.member, "snapshotTaken");
      // Commit the database file first, so that it is never behind the start of the compacted log.
      this.#backendIndex = index;
      this.checkpoints = [...this.checkpoints.slice(-1), { index, store: this.store.snapshot() }];
    }
    // A snapshot in memory drops the first entry even of a short log, so that a new member gets the database file.
    const through = Math.max(this.#retention.snapshotAt(index, isSaved), isSaved ? 0 : 1);
    this.loop.takeSnapshot(
      index,
      this.#snapshots.blocksCompaction ? 0 : (compactThrough ?? through),
      isSaved,
    );
  }

  /**
   * Stops the process one second after its removal from the group, as etcd's server does. This model reuses
   * member ids, so a member that rejoins replays the entry that once removed it. The process therefore keeps
   * running if it is a member again after that second.
   */
  #exitIfRemoved(): void {
    this.after(REMOVED_EXIT_US, () => {
      if (membersOf(this.configuration).includes(raftId(this.member))) return;
      this.#group.exitRemoved(this.member, this.incarnation);
    });
  }

  #removePeer(member: MemberNumber): void {
    this.peers.removePeer(member);
    this.#snapshots.removed(member);
  }

  #addPeer(id: number): void {
    if (id !== raftId(this.member)) this.peers.addPeer(id - 1, this.#group.hostOf(id - 1));
  }

  get #electionTicks(): number {
    return this.loop.electionTicks;
  }

  /**
   * Polls until at least two peers are connected, and then fast-forwards the election timer, so that a
   * restarted group elects a leader quickly.
   */
  #waitForPeers(pollsLeft: number): void {
    if (pollsLeft === 0) return;
    this.after(PEER_POLL_US, () => {
      if (this.peers.activePeers > 1 && !this.#isJoining) {
        this.#group.observer.internalEvent?.(this.member, "timerAdvanced");
        this.loop.advanceTicks(this.#electionTicks - 2);
      } else this.#waitForPeers(pollsLeft - 1);
    });
  }

  #interval(atUs = this.#group.clock.now): number {
    return Math.floor((atUs - this.startedUs) / ETCD_LIMITS.backendIntervalUs);
  }

  #commitBackendIfDue(): void {
    const interval = this.#interval();
    if (interval === this.#backendInterval) return;
    this.#backendInterval = interval;
    this.#backendIndex = this.appliedIndex;
  }
}
