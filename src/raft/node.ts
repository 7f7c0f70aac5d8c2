/**
 * One member of a Raft group as a pure state machine. Each input returns the effects that the host (the code
 * that embeds the node, such as the etcd model) must carry out. The node has no clock, random source, network
 * or disk, so two nodes with the same inputs behave identically.
 *
 * The host must:
 * 1. Call {@link RaftNode.tick} once per tick of the member's own ticker while the member is up.
 * 2. Send `effects.messages[i]` no earlier than write `effects.sendAfter[i]` is durable (0 means
 *    immediately), and pass incoming messages to {@link RaftNode.receive}. The network may delay, drop,
 *    duplicate and reorder them.
 * 3. Keep an fsync running while `effects.writeSequence` is above the last sequence that it reported. An
 *    fsync covers all writes made before it started. When it completes, the host calls
 *    {@link RaftNode.persisted} with that sequence and releases the messages that waited for it. Reported
 *    sequences must not decrease.
 * 4. Restore its state machine from `effects.snapshot` if there is one, apply `effects.committed` in order,
 *    and serve `effects.readStates` once their indexes are applied.
 * 5. Keep `effects.dropped` if it wants to retry them, and propose them again when `effects.softStateChanged`
 *    is set and a leader is known.
 * 6. On a crash, discard the node and all unsent messages, read {@link RaftNode.durableImage}, and later call
 *    {@link RaftNode.restart}. Proposals, reads, timers and unsynced writes are lost.
 * 7. Report the outcome of each snapshot that it sent ({@link RaftNode.reportSnapshot}), because snapshots
 *    use a separate channel.
 * 8. Stop a member that has been removed. No one contacts it any more, so it may never learn of its removal.
 * 9. Read the effects before the next call on the same node, because the effects object is reused.
 *
 * Storage writes are asynchronous in the sense of etcd's raft library: a step never waits for the disk, and
 * each message names the write that it waits for.
 *
 * The semantics are those of etcd's raft library in 3.5, with these differences:
 * - A leader's own log counts towards a majority when its fsync is reported, not when the next batch starts.
 * - A heartbeat response for one ReadIndex request also counts towards the quorum of earlier requests.
 * - Even a single voter answers no read before the first commit of its term.
 * - A configuration change takes effect in the step that commits it, and an invalid one is rejected when
 *   proposed.
 *
 * Later versions of the library are the source of `stepDownOnRemoval`, `checksConfigurationChanges`,
 * `forgetLeader`, and the rule that replication resumes after any snapshot from which the leader's log can
 * continue.
 */
import { AssertionError, assert, unreachable } from "../base/assert.ts";
import { type AppliedBy, commitComputed, isInStep, resumeReplication, storeComputed } from "./computed.ts";
import { RaftCore } from "./core.ts";
import { describeCore } from "./describe.ts";
import { campaign, countOwnVote, forgetLeader, tickElection, tickHeartbeat } from "./election.ts";
import type { Effects, Input, RaftConfig } from "./host.ts";
import {
  isIdle,
  lastHeartbeatWithin,
  skipTicksAsFollower,
  skipTicksAsLeader,
  skipTicksAsOutsider,
  staysOutside,
} from "./idle.ts";
import type { LogView } from "./log.ts";
import { applyCommittedChanges, handleProposeChange } from "./membership.ts";
import type { Message } from "./messages.ts";
import type { ProgressState } from "./progress.ts";
import { handleReadIndex } from "./reads.ts";
import { receiveMessage } from "./receive.ts";
import { handleOwnPersisted, handlePropose, handleUnreachable } from "./replication.ts";
import { handleSnapshotReport, takeSnapshot } from "./snapshots.ts";
import {
  type Configuration,
  type ConfigurationChange,
  type DurableImage,
  EMPTY_DATA,
  type Entry,
  type HardState,
  type MemberId,
  NONE,
  type Role,
  type Snapshot,
} from "./state.ts";
import { handleTransferLeadership } from "./transfer.ts";

const EMPTY_HARD_STATE: HardState = { term: 0, votedFor: NONE, commitIndex: 0 };

/** A read-only view of the leader's progress for one member. */
export interface ProgressView {
  readonly id: MemberId;
  readonly matchIndex: number;
  readonly nextIndex: number;
  readonly state: ProgressState;
  readonly isPaused: boolean;
}

export class RaftNode {
  readonly #core: RaftCore;

  private constructor(core: RaftCore) {
    this.#core = core;
  }

  /** Creates a member with an empty disk. */
  static start(config: RaftConfig): RaftNode {
    return RaftNode.restart(config, EMPTY_HARD_STATE, []);
  }

  /**
   * Restarts a member from the contents of its disk. The effects of its first step contain the committed
   * entries after `appliedIndex`, so that the state machine can catch up. Entries covered by the snapshot are
   * left out. If the state machine is behind the snapshot, the caller must restore it from the snapshot.
   */
  static restart(
    config: RaftConfig,
    hardState: HardState,
    entries: readonly Entry[],
    appliedIndex = 0,
    snapshot?: Snapshot,
  ): RaftNode {
    const image = snapshot === undefined ? { hardState, entries } : { hardState, snapshot, entries };
    return new RaftNode(new RaftCore(config, image, appliedIndex));
  }

  get id(): MemberId {
    return this.#core.id;
  }

  /** The latest configuration that this member knows to be committed. */
  get configuration(): Configuration {
    return this.#core.configuration;
  }

  get voters(): readonly MemberId[] {
    return this.#core.configuration.voters;
  }

  get votersOutgoing(): readonly MemberId[] {
    return this.#core.configuration.votersOutgoing;
  }

  /** The latest snapshot that this member took or installed. */
  get snapshot(): Snapshot | undefined {
    return this.#core.snapshot;
  }

  get term(): number {
    return this.#core.term;
  }

  get votedFor(): MemberId {
    return this.#core.votedFor;
  }

  /** The term that was last reported durable. */
  get durableTerm(): number {
    return this.#core.wal.durableTerm;
  }

  /** The vote that was last reported durable. */
  get durableVotedFor(): MemberId {
    return this.#core.wal.durableVotedFor;
  }

  get role(): Role {
    return this.#core.role;
  }

  /** The leader of the current term, or NONE if it is unknown. */
  get leader(): MemberId {
    return this.#core.leader;
  }

  get commitIndex(): number {
    return this.#core.log.commitIndex;
  }

  get log(): LogView {
    return this.#core.log;
  }

  /** The target of the leadership transfer in progress, or NONE. */
  get leadTransferee(): MemberId {
    return this.#core.leadTransferee;
  }

  /**
   * Ticks since the member last heard from its leader or started a campaign. On a leader, ticks since the
   * last quorum check.
   */
  get electionElapsed(): number {
    return this.#core.electionElapsed;
  }

  /** The number of ticks without a leader after which this member campaigns. */
  get randomizedElectionTicks(): number {
    return this.#core.randomizedElectionTicks;
  }

  /** Sequence number of the latest write that was reported durable. */
  get durableSequence(): number {
    return this.#core.wal.durableSequence;
  }

  /** Sequence number of the latest write. */
  get writeSequence(): number {
    return this.#core.wal.writeSequence;
  }

  /** Returns the leader's progress for `member`, or undefined if this node is not the leader. */
  progress(member: MemberId): ProgressView | undefined {
    return this.#core.role === "leader" ? this.#core.progressOf(member) : undefined;
  }

  /**
   * Returns what a crash leaves on disk. By default, that is every write that was reported durable. Pass a
   * later `sequence` to include writes that completed but were not reported. Pass `tornEntries` to simulate a
   * partial write, in which that many entries of the following write survive.
   */
  durableImage(sequence: number = this.#core.wal.durableSequence, tornEntries = 0): DurableImage {
    return this.#core.wal.imageAt(sequence, tornEntries);
  }

  /** Calls the method that corresponds to `input.type`, for callers that represent inputs as values. */
  step(input: Input): Effects {
    switch (input.type) {
      case "tick":
        return this.tick();
      case "receive":
        return this.receive(input.message);
      case "propose":
        return this.propose(input.data);
      case "proposeChange":
        return this.proposeChange(input.change, input.data);
      case "persisted":
        return this.persisted(input.writeSequence);
      case "campaign":
        return this.campaign();
      case "reportUnreachable":
        return this.reportUnreachable(input.member);
      case "reportSnapshot":
        return this.reportSnapshot(input.member, input.isDelivered);
      case "takeSnapshot":
        return this.takeSnapshot(input.index, input.compactThrough);
      case "readIndex":
        return this.readIndex(input.context);
      case "transferLeadership":
        return this.transferLeadership(input.transferee);
      case "forgetLeader":
        return this.forgetLeader();
      default:
        return unreachable(input);
    }
  }

  /** Advances the member's logical clock by one tick. */
  tick(): Effects {
    const core = this.#core;
    const { role, leader } = core;
    core.beginStep();
    if (role === "leader") tickHeartbeat(core);
    else tickElection(core);
    return endStep(core, role, leader);
  }

  receive(message: Message): Effects {
    const core = this.#core;
    const { role, leader } = core;
    core.beginStep();
    // Build the error text only on failure, because this runs for every message.
    if (message.to !== core.id) throwMisdelivered(message, core.id);
    receiveMessage(core, message);
    return endStep(core, role, leader);
  }

  /** Proposes the items of `data` for the log, in order. There must be at least one. */
  propose(data: readonly number[]): Effects {
    const core = this.#core;
    const { role, leader } = core;
    core.beginStep();
    assert(data.length > 0, "a proposal must not be empty");
    handlePropose(core, data, false);
    return endStep(core, role, leader);
  }

  /**
   * Proposes a configuration change in an entry that carries `data`. The outcome appears in
   * {@link RaftNode.configuration}.
   */
  proposeChange(change: ConfigurationChange, data: number = EMPTY_DATA): Effects {
    const core = this.#core;
    const { role, leader } = core;
    core.beginStep();
    handleProposeChange(core, change, data, false);
    return endStep(core, role, leader);
  }

  /** Reports that all writes through `writeSequence` are durable. */
  persisted(writeSequence: number): Effects {
    const core = this.#core;
    const { role, leader } = core;
    core.beginStep();
    core.wal.persisted(writeSequence);
    core.log.persisted(writeSequence);
    if (role === "leader") handleOwnPersisted(core);
    else countOwnVote(core);
    return endStep(core, role, leader);
  }

  /** Starts a campaign as if the election timeout had expired. */
  campaign(): Effects {
    const core = this.#core;
    const { role, leader } = core;
    core.beginStep();
    campaign(core);
    return endStep(core, role, leader);
  }

  /** Reports that messages to `member` were lost. A leader goes back to probing that member. */
  reportUnreachable(member: MemberId): Effects {
    const core = this.#core;
    const { role, leader } = core;
    core.beginStep();
    if (role === "leader") handleUnreachable(core, member);
    return endStep(core, role, leader);
  }

  /**
   * Reports whether the transport delivered a snapshot to `member`. Without this report, the leader resumes
   * replication only when the member responds.
   */
  reportSnapshot(member: MemberId, isDelivered: boolean): Effects {
    const core = this.#core;
    const { role, leader } = core;
    core.beginStep();
    if (role === "leader") handleSnapshotReport(core, member, isDelivered);
    return endStep(core, role, leader);
  }

  /**
   * Reports that the caller has saved its state machine at the applied `index`, and compacts the log through
   * `compactThrough`, which must not exceed `index`. After a restart, the log starts right after the
   * snapshot. Without `isSaved`, only the log in memory is compacted, and a restart undoes that.
   */
  takeSnapshot(index: number, compactThrough: number = index, isSaved = true): Effects {
    const core = this.#core;
    const { role, leader } = core;
    core.beginStep();
    takeSnapshot(core, index, compactThrough, isSaved);
    return endStep(core, role, leader);
  }

  /**
   * Requests a linearizable read, identified by `context`. The response appears in `readStates` in this or a
   * later step. The request may be lost, so the caller must retry it. etcd does so every 500 ms.
   */
  readIndex(context: number): Effects {
    const core = this.#core;
    const { role, leader } = core;
    core.beginStep();
    handleReadIndex(core, core.id, context);
    return endStep(core, role, leader);
  }

  /** Requests a leadership transfer to `transferee`. The leader gives up after one election timeout. */
  transferLeadership(transferee: MemberId): Effects {
    const core = this.#core;
    const { role, leader } = core;
    core.beginStep();
    handleTransferLeadership(core, transferee);
    return endStep(core, role, leader);
  }

  /**
   * Makes a follower forget its leader until it hears from one again. Call this when the leader is known to
   * be gone, so that another member can be elected sooner.
   */
  forgetLeader(): Effects {
    const core = this.#core;
    const { role, leader } = core;
    core.beginStep();
    forgetLeader(core);
    return endStep(core, role, leader);
  }

  /**
   * Whether this leader, which is about to tick, and its running `followers` are idle, so that ticks,
   * heartbeats and their responses would change only counters. No message may be in flight. See idle.ts for
   * the conditions.
   */
  isIdleWith(followers: readonly RaftNode[]): boolean {
    return isIdle(this.#core, RaftNode.#cores(followers));
  }

  /**
   * Of this leader's next `count` ticks, returns the number (counted from 1) of the last one that sends
   * heartbeats. Returns 0 if none does.
   */
  lastHeartbeatWithin(count: number): number {
    return lastHeartbeatWithin(this.#core, count);
  }

  /**
   * Updates the leader of an idle group as if `count` ticks had passed, with all their heartbeats and
   * responses.
   */
  skipTicksAsLeader(followers: readonly RaftNode[], count: number): void {
    skipTicksAsLeader(this.#core, RaftNode.#cores(followers), count);
  }

  /**
   * Updates a follower of an idle group as if `count` ticks had passed. `ticksSinceHeartbeat` is how many of
   * those ticks come after the last heartbeat, or undefined if no heartbeat arrives.
   */
  skipTicksAsFollower(count: number, ticksSinceHeartbeat: number | undefined): void {
    skipTicksAsFollower(this.#core, count, ticksSinceHeartbeat);
  }

  /**
   * Whether this member, which no leader reaches, changes nothing but its election timer while it exchanges
   * messages only with `neighbours`. See idle.ts for the conditions.
   */
  staysOutside(neighbours: readonly RaftNode[]): boolean {
    return staysOutside(this.#core, RaftNode.#cores(neighbours));
  }

  /** Updates such a member as if `count` ticks had passed, and returns the number of its pre-vote rounds. */
  skipTicksAsOutsider(count: number): number {
    return skipTicksAsOutsider(this.#core, count);
  }

  /** Whether the commits of this leader and its `followers` may be computed. See computed.ts for this and the next three. */
  isInStepWith(followers: readonly RaftNode[]): boolean {
    return isInStep(this.#core, RaftNode.#cores(followers));
  }

  storeComputed(entries: readonly Entry[]): void {
    storeComputed(this.#core, entries);
  }

  commitComputed(index: number): void {
    commitComputed(this.#core, index);
  }

  resumeReplication(followers: readonly AppliedBy[]): Effects {
    const core = this.#core;
    const { role, leader } = core;
    core.beginStep();
    resumeReplication(core, followers);
    return endStep(core, role, leader);
  }

  /** Returns the full state as multi-line text. */
  describe(): string {
    return describeCore(this.#core);
  }

  static #cores(nodes: readonly RaftNode[]): RaftCore[] {
    return nodes.map((node) => node.#core);
  }
}

function throwMisdelivered(message: Message, id: MemberId): never {
  throw new AssertionError(`a message for ${message.to} was delivered to ${id}`);
}

function endStep(core: RaftCore, roleBefore: Role, leaderBefore: MemberId): Effects {
  if (core.configuredIndex < core.log.commitIndex || core.configuration.autoLeave)
    applyCommittedChanges(core);
  return core.endStep(roleBefore, leaderBefore);
}
