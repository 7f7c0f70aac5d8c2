import { assert } from "../base/assert.ts";
import { changeConfiguration, isJoint, membersOf, simpleConfiguration } from "./configuration.ts";
import type { Effects, RaftConfig, ReadState } from "./host.ts";
import { RaftLog } from "./log.ts";
import type { Message } from "./messages.ts";
import { PendingReads } from "./pending-reads.ts";
import { Progress } from "./progress.ts";
import { majorityIndex, type VoteResult, voteResult } from "./quorum.ts";
import {
  type Configuration,
  type DurableImage,
  type Entry,
  type MemberId,
  NONE,
  type Role,
  type Snapshot,
} from "./state.ts";
import { WriteAheadLog } from "./wal.ts";

/** The mutable form of `Effects`, which a step fills in. */
interface MutableEffects extends Effects {
  readonly messages: Message[];
  snapshot: Snapshot | undefined;
  readonly sendAfter: number[];
  readonly committed: Entry[];
  readonly dropped: number[];
  readonly readStates: ReadState[];
  softStateChanged: boolean;
  writeSequence: number;
}

/** A voter's response in the current election. */
export type Ballot = "none" | "granted" | "refused";

/**
 * The state of one member that election and replication share (figure 2 of the Raft paper), and the
 * operations that both need. It is internal to src/raft. Other code uses RaftNode.
 */
export class RaftCore {
  readonly id: MemberId;
  readonly config: RaftConfig;
  readonly log: RaftLog;
  readonly wal: WriteAheadLog;
  configuration: Configuration;
  /** Configuration changes through this index are in effect. */
  configuredIndex: number;
  /** On a leader, the log has no configuration change after this index. */
  pendingChangeIndex = 0;
  /** True in the common case of no learners and no joint configuration, where quorums are simple to count. */
  #isSimpleQuorum = true;
  /** The latest snapshot, which this member either took itself or received from a leader. */
  snapshot: Snapshot | undefined;
  /**
   * One entry per member of the configuration, sorted by id and normally including this member. The
   * replication state is meaningful only on a leader.
   */
  progress: readonly Progress[] = [];
  /** Responses in the current election, parallel to `progress`. */
  ballots: Ballot[] = [];
  readonly reads = new PendingReads();
  readonly effects: MutableEffects;

  term: number;
  votedFor: MemberId;
  role: Role = "follower";
  /** The leader of `term`, or NONE if it is unknown. */
  leader: MemberId = NONE;
  /** The target of the leadership transfer in progress, or NONE. */
  leadTransferee: MemberId = NONE;

  /**
   * Ticks since the member last heard from its leader or started a campaign. On a leader, ticks since the
   * last quorum check.
   */
  electionElapsed = 0;
  heartbeatElapsed = 0;
  /** The election timeout in ticks. Each {@link RaftCore.reset} samples a new one. */
  randomizedElectionTicks = 0;
  #sampleTerm = -1;
  #sampleCount = 0;

  /** Sequence number of the latest write that contains `term` and `votedFor`. */
  #hardStateSequence = 0;
  /** Entries through this index have been returned in `effects.committed` or are covered by a snapshot. */
  deliveredIndex: number;

  constructor(config: RaftConfig, image: DurableImage, appliedIndex: number) {
    checkConfig(config);
    const { term, votedFor, commitIndex } = image.hardState;
    this.id = config.id;
    this.config = config;
    this.snapshot = image.snapshot;
    this.log = new RaftLog(image.entries, commitIndex, image.snapshot);
    this.wal = new WriteAheadLog(image);
    this.configuration = this.configurationAt(commitIndex);
    this.configuredIndex = commitIndex;
    this.switchToConfiguration(this.configuration);
    this.term = term;
    this.votedFor = votedFor;
    assert(
      appliedIndex <= commitIndex,
      `applied index ${appliedIndex} is beyond the commit index ${commitIndex}`,
    );
    assert(this.log.lastTerm <= term, `the log's last term ${this.log.lastTerm} is above the term ${term}`);
    // Entries covered by the snapshot are not returned for applying. If the state machine is behind the
    // snapshot, the caller restores it from the snapshot.
    this.deliveredIndex = Math.max(appliedIndex, image.snapshot?.index ?? 0);
    this.effects = {
      messages: [],
      snapshot: undefined,
      sendAfter: [],
      committed: [],
      dropped: [],
      readStates: [],
      softStateChanged: false,
      writeSequence: 0,
    };
    this.becomeFollower(term, NONE);
  }

  becomeFollower(term: number, leader: MemberId): void {
    this.reset(term);
    this.leader = leader;
    this.role = "follower";
  }

  /**
   * Resets the timers, the known leader and the recorded votes, and samples a new election timeout. It is
   * called on becoming follower, candidate or leader, but not on becoming pre-candidate.
   */
  reset(term: number): void {
    assert(term >= this.term, `the term cannot decrease from ${this.term} to ${term}`);
    if (term !== this.term) this.setTermAndVote(term, NONE);
    this.leader = NONE;
    this.electionElapsed = 0;
    this.heartbeatElapsed = 0;
    this.#resetElectionTimeout();
    this.ballots.fill("none");
    this.leadTransferee = NONE;
    this.reads.clear();
  }

  /** Whether the current term and vote are durable. */
  get isHardStateDurable(): boolean {
    return this.#hardStateSequence <= this.wal.durableSequence;
  }

  /** Changes the hard state and writes it to the write-ahead log. */
  setTermAndVote(term: number, votedFor: MemberId): void {
    this.term = term;
    this.votedFor = votedFor;
    this.#hardStateSequence = this.wal.writeHardState(term, votedFor, this.log.commitIndex);
  }

  /**
   * Replaces the log after `lastKept` with the consecutive `entries`, and writes them to the write-ahead log
   * together with `commitIndex`.
   *
   * The commit index must be in the same write. A member that restarts with a configuration change in its log
   * then knows that the previous change was committed. Otherwise it could be elected by a majority of an
   * obsolete configuration.
   */
  writeEntries(
    lastKept: number,
    entries: readonly Entry[],
    commitIndex: number = this.log.commitIndex,
  ): void {
    if (lastKept < this.log.lastIndex) this.log.truncateAfter(lastKept);
    for (const entry of entries) this.log.append(entry);
    const { term, votedFor, log } = this;
    log.trackWrite(this.wal.writeEntries(term, votedFor, commitIndex, lastKept, entries));
  }

  /** Replaces the log with a leader's snapshot and writes the snapshot to disk. */
  install(snapshot: Snapshot): void {
    const { term, votedFor, log } = this;
    log.restore(snapshot);
    this.snapshot = snapshot;
    log.trackWrite(this.wal.writeSnapshot(term, votedFor, log.commitIndex, snapshot, true));
    this.deliveredIndex = snapshot.index;
    this.configuredIndex = snapshot.index;
    this.effects.snapshot = snapshot;
    this.switchToConfiguration(snapshot.configuration);
  }

  /**
   * Returns the configuration at the committed `index`. It starts from the latest snapshot, or from the
   * initial configuration, and applies the later changes.
   */
  configurationAt(index: number): Configuration {
    const { voters, learners } = this.config;
    let configuration = this.snapshot?.configuration ?? simpleConfiguration(voters, learners);
    for (let i = (this.snapshot?.index ?? 0) + 1; i <= index; i++) {
      const { change } = this.log.entry(i);
      if (change === undefined) continue;
      const changed = changeConfiguration(configuration, change);
      assert(
        changed.configuration !== undefined,
        `the log contains an invalid configuration change: ${changed.refusal}`,
      );
      configuration = changed.configuration;
    }
    return configuration;
  }

  /**
   * Switches to a configuration. Existing members keep their replication progress. A new member is first
   * probed at the end of the log, and counts as recently active until the next quorum check, which gives it
   * time to respond.
   */
  switchToConfiguration(configuration: Configuration): void {
    this.configuration = configuration;
    const { progress, ballots } = this;
    const { voters, votersOutgoing } = configuration;
    const members = membersOf(configuration);
    const before = members.map((id) => progress.findIndex((one) => one.id === id));
    this.progress = before.map((at, i) => {
      const id = members[i] as MemberId;
      const one = progress[at] ?? this.#newProgress(id);
      one.isVoter = voters.includes(id);
      one.isOutgoing = votersOutgoing.includes(id);
      return one;
    });
    this.ballots = before.map((at) => ballots[at] ?? "none");
    this.#isSimpleQuorum = voters.length === members.length && !isJoint(configuration);
  }

  /** Acknowledges the leader's log through `index`, once those entries are durable. */
  acknowledge(to: MemberId, index: number): void {
    const { id: from, term } = this;
    this.sendAfterEntries(
      { type: "AppendEntriesResponse", from, to, term, success: true, index, hintIndex: 0, hintTerm: 0 },
      index,
    );
  }

  /**
   * Sends without waiting for the disk. This is for messages that make no claim about the sender's durable
   * state, such as a leader's appends and heartbeats.
   */
  send(message: Message): void {
    this.effects.messages.push(message);
    this.effects.sendAfter.push(0);
  }

  /** Sends once term and vote are durable (figure 2: "updated on stable storage before responding to RPCs"). */
  sendAfterHardState(message: Message): void {
    const sequence = this.#hardStateSequence;
    this.effects.messages.push(message);
    this.effects.sendAfter.push(sequence > this.wal.durableSequence ? sequence : 0);
  }

  /** Sends once term, vote, and the log through `index` are durable. */
  sendAfterEntries(message: Message, index: number): void {
    if (index <= this.log.stableIndex) {
      this.sendAfterHardState(message);
      return;
    }
    this.effects.messages.push(message);
    this.effects.sendAfter.push(this.wal.writeSequence);
  }

  /** Returns the progress of `id`, or undefined if it is not a member. */
  progressOf(id: MemberId): Progress | undefined {
    for (const progress of this.progress) if (progress.id === id) return progress;
    return undefined;
  }

  /** Whether this member is the only voter, and so forms a majority by itself. */
  get isOnlyVoter(): boolean {
    const { voters } = this.configuration;
    return voters.length === 1 && voters[0] === this.id && !isJoint(this.configuration);
  }

  /**
   * Whether this leader accepts proposals. It does not during a leadership transfer or after its own removal.
   */
  get acceptsProposals(): boolean {
    return this.leadTransferee === NONE && this.progressOf(this.id) !== undefined;
  }

  /**
   * Returns the highest value that a majority of the voters has reached, where `reached` gives each member's
   * value, such as its match index. A joint configuration needs a majority of both the old and the new voters
   * (§6).
   */
  quorumIndex(reached: (progress: Progress) => number): number {
    if (this.#isSimpleQuorum) return majorityIndex(this.progress.map(reached));
    const index = majorityIndex(this.progress.filter((one) => one.isVoter).map(reached));
    if (!isJoint(this.configuration)) return index;
    return Math.min(index, majorityIndex(this.progress.filter((one) => one.isOutgoing).map(reached)));
  }

  /**
   * Tallies a vote. `ballotOf(i)` returns the response of the member at position i in `progress`. A joint
   * configuration needs a majority of both the old and the new voters (§6).
   */
  quorumVote(ballotOf: (i: number) => Ballot): VoteResult {
    const incoming = this.#vote((progress) => progress.isVoter, ballotOf);
    if (this.#isSimpleQuorum || !isJoint(this.configuration)) return incoming;
    const outgoing = this.#vote((progress) => progress.isOutgoing, ballotOf);
    if (incoming === outgoing) return incoming;
    return incoming === "lost" || outgoing === "lost" ? "lost" : "pending";
  }

  /** Clears the effects of the previous step. */
  beginStep(): void {
    const effects = this.effects;
    // Popping keeps the array's capacity, whereas setting the length to 0 would free it and force a new
    // allocation.
    while (effects.messages.length > 0) {
      effects.messages.pop();
      effects.sendAfter.pop();
    }
    if (effects.snapshot !== undefined) effects.snapshot = undefined;
    while (effects.committed.length > 0) effects.committed.pop();
    if (effects.dropped.length > 0) effects.dropped.length = 0;
    if (effects.readStates.length > 0) effects.readStates.length = 0;
  }

  /**
   * Fills in the remaining effects of a step and returns them. The arguments are the role and the leader at
   * the start of the step.
   */
  endStep(roleBefore: Role, leaderBefore: MemberId): Effects {
    const effects = this.effects;
    let last = this.log.commitIndex;
    if (this.config.appliesStableOnly) last = Math.min(last, this.log.stableIndex);
    while (this.deliveredIndex < last) {
      this.deliveredIndex += 1;
      effects.committed.push(this.log.entry(this.deliveredIndex));
    }
    effects.softStateChanged = this.role !== roleBefore || this.leader !== leaderBefore;
    effects.writeSequence = this.wal.writeSequence;
    return effects;
  }

  #vote(isCounted: (progress: Progress) => boolean, ballotOf: (i: number) => Ballot): VoteResult {
    let [size, granted, refused] = [0, 0, 0];
    for (let i = 0; i < this.progress.length; i++) {
      if (!isCounted(this.progress[i] as Progress)) continue;
      size += 1;
      const ballot = ballotOf(i);
      if (ballot === "granted") granted += 1;
      else if (ballot === "refused") refused += 1;
    }
    return voteResult(granted, refused, size);
  }

  #newProgress(id: MemberId): Progress {
    const progress = new Progress(id, this.config.inflightMessagesMax);
    progress.nextIndex = Math.max(this.log.lastIndex, 1);
    progress.recentActive = true;
    return progress;
  }

  #resetElectionTimeout(): void {
    if (this.term !== this.#sampleTerm) {
      this.#sampleTerm = this.term;
      this.#sampleCount = 0;
    }
    const ticks = this.config.sampleElectionTicks(this.id, this.term, this.#sampleCount);
    this.#sampleCount += 1;
    const minimum = this.config.electionTicks;
    assert(
      Number.isInteger(ticks) && ticks >= minimum && ticks < 2 * minimum,
      `an election timeout of ${ticks} ticks is not between ${minimum} and ${2 * minimum - 1}`,
    );
    this.randomizedElectionTicks = ticks;
  }
}

function checkConfig(config: RaftConfig): void {
  const { readOnlyOption, checkQuorum } = config;
  const { id, voters, electionTicks, heartbeatTicks, inflightMessagesMax, entriesPerMessageMax } = config;
  assert(Number.isInteger(id) && id > NONE, `member id ${id} is not a positive integer`);
  const initialMembers = [...voters, ...(config.learners ?? [])];
  assert(
    new Set(initialMembers).size === initialMembers.length,
    `a member is named twice: ${initialMembers.join(", ")}`,
  );
  assert(
    Number.isInteger(heartbeatTicks) && heartbeatTicks >= 1,
    `heartbeatTicks must be a positive integer, got ${heartbeatTicks}`,
  );
  assert(
    Number.isInteger(electionTicks) && electionTicks > heartbeatTicks,
    `electionTicks must be an integer above heartbeatTicks (${heartbeatTicks}), got ${electionTicks}`,
  );
  assert(
    readOnlyOption === "safe" || checkQuorum,
    "lease-based reads require check-quorum, which enforces the lease",
  );
  assert(inflightMessagesMax >= 1, `inflightMessagesMax must be at least 1, got ${inflightMessagesMax}`);
  assert(entriesPerMessageMax >= 1, `entriesPerMessageMax must be at least 1, got ${entriesPerMessageMax}`);
}
