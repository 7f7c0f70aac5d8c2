/**
 * Inspects the cluster after every event. It checks Raft's safety properties and that the state machines
 * agree, and counts protocol transitions.
 */

import type { Micros } from "../../src/base/units/time.ts";
import type { EtcdEvent } from "../../src/etcd/events.ts";
import type { EtcdObserver, InternalEvent } from "../../src/etcd/group-types.ts";
import { type EtcdModel, type MemberNumber, raftId } from "../../src/etcd/model.ts";
import type { LoggedRequest } from "../../src/etcd/requests.ts";
import type { EtcdSimulation } from "../../src/etcd/simulation.ts";
import { RaftInvariants } from "../../src/raft/checkers.ts";
import { changeConfiguration, simpleConfiguration } from "../../src/raft/configuration.ts";
import type { Message } from "../../src/raft/messages.ts";
import type { RaftNode } from "../../src/raft/node.ts";
import { type Configuration, type ConfigurationChange, NONE, type Role } from "../../src/raft/state.ts";
import type { CommittedChanges } from "./committed-changes.ts";
import type { Counter, Transition } from "./counts.ts";
import { FuzzViolation } from "./violation.ts";

/** State machines are compared at every log index that is a multiple of this. */
const COMPARED_EVERY = 64;

const INTERNAL_TRANSITIONS: Readonly<Record<InternalEvent, Transition>> = {
  proposalHeld: "proposal held without a leader",
  proposalRefused: "proposal refused in a transfer",
  tooManyRequests: "too many requests",
  timerAdvanced: "election timer advanced at start",
  snapshotTaken: "snapshot taken",
  snapshotInstalled: "snapshot installed",
  snapshotDelivered: "snapshot delivered",
  snapshotFailed: "snapshot failed",
  watchBroughtUp: "watch brought up",
  watchCompacted: "watch compacted",
};

/**
 * The index and term of the last Raft log entry at the previous inspection of a member. It is used to detect
 * log truncation.
 */
interface LogSeen {
  node: RaftNode | undefined;
  lastIndex: number;
  lastTerm: number;
}

export class FuzzObserver {
  readonly invariants = new RaftInvariants();
  readonly #model: EtcdModel;
  readonly #counter: Counter;
  readonly #committed: CommittedChanges;
  readonly #logs: LogSeen[];
  /** The members that received a message during the current event. */
  readonly #reached: MemberNumber[] = [];
  readonly #digests = new Map<number, number>();
  /** For each member, the times at which its processes started and ended. */
  readonly #processesUs: Micros[][];
  readonly #leaderTerms: { readonly atUs: Micros; readonly term: number }[] = [];
  /** For each member, the term in which it last became leader. */
  readonly #leadTerms: number[] = [];
  readonly #lastContexts: number[] = [];
  #configuration: Configuration;
  #configuredIndex = 0;
  #world: EtcdSimulation | undefined;

  constructor(model: EtcdModel, counter: Counter, committed: CommittedChanges) {
    this.#model = model;
    this.#counter = counter;
    this.#committed = committed;
    this.#logs = model.members.map(() => ({ node: undefined, lastIndex: 0, lastTerm: 0 }));
    this.#processesUs = model.members.map(() => []);
    const initialMembers = model.members.flatMap((one, m) =>
      one.joinsLater === true ? [] : [{ one, id: raftId(m) }],
    );
    this.#configuration = simpleConfiguration(
      initialMembers.filter(({ one }) => one.isLearner !== true).map(({ id }) => id),
      initialMembers.filter(({ one }) => one.isLearner === true).map(({ id }) => id),
    );
  }

  /** Starts observing the simulation. */
  attach(world: EtcdSimulation): void {
    this.#world = world;
    world.simulation.observe((kind, subject) => this.#afterEvent(kind, subject));
  }

  readonly callbacks: EtcdObserver = {
    process: (member) => {
      this.#processesUs[member]?.push(this.#now);
      // Whether a process started or ended, the member's volatile state is gone. A new process is inspected
      // once it has booted.
      this.invariants.crashed(raftId(member));
      const log = this.#logs[member];
      if (log !== undefined) log.node = undefined;
    },
    role: (member, role, before, term) => this.#role(member, role, before, term),
    applied: (member, index, request) => this.#applied(member, index, request),
    sent: (member, message) => this.#sent(member, message),
    received: (member, message) => this.#received(member, message),
    wrote: (_, request, events) => this.#committed.wrote(request, events),
    internalEvent: (member, what) => {
      // Record the committed entries before the log is compacted.
      if (what === "snapshotTaken") this.#inspect(member);
      this.#counter.transition(INTERNAL_TRANSITIONS[what]);
    },
  };

  /** The latest configuration that any member has committed. */
  get configuration(): Configuration {
    for (; this.#configuredIndex < this.invariants.committedIndex; this.#configuredIndex++) {
      const change = this.invariants.committedEntry(this.#configuredIndex + 1)?.change;
      if (change === undefined) continue;
      this.#countChange(change);
      this.#configuration =
        changeConfiguration(this.#configuration, change).configuration ?? this.#configuration;
    }
    return this.#configuration;
  }

  /** The number of times that the member's process has started or ended up to the given time. */
  processAt(member: MemberNumber, atUs: Micros): number {
    return (this.#processesUs[member] ?? []).filter((us) => us <= atUs).length;
  }

  leaderTermAt(atUs: Micros): number {
    let highest = 0;
    for (const { atUs: since, term } of this.#leaderTerms)
      if (since <= atUs) highest = Math.max(highest, term);
    return highest;
  }

  /** Throws if the member's store differs from that of another member at the same applied index. */
  compare(member: MemberNumber): void {
    const store = this.#world?.group.member(member).store;
    if (store === undefined) return;
    this.#compareAt(member, this.#world?.group.member(member).appliedIndex ?? 0);
  }

  get #now(): Micros {
    return this.#world?.now ?? 0;
  }

  #node(member: MemberNumber): RaftNode | undefined {
    return this.#world?.group.member(member).server?.loop.node;
  }

  #afterEvent(kind: EtcdEvent, subject: number): void {
    switch (kind) {
      case "member-tick":
      case "member-saved":
      case "member-timer":
      case "peer-timer":
        this.#inspect(subject);
        break;
      case "etcd-planned":
        for (let m = 0; m < this.#logs.length; m++) this.#inspect(m);
        break;
    }
    for (let member = this.#reached.pop(); member !== undefined; member = this.#reached.pop())
      this.#inspect(member);
  }

  #inspect(member: MemberNumber): void {
    const node = this.#node(member);
    if (node === undefined) return;
    this.invariants.observe(node);
    const seen = this.#logs[member] as LogSeen;
    const { lastIndex } = node.log;
    if (seen.node === node && seen.lastIndex > 0 && seen.lastIndex >= node.log.firstIndex) {
      if (lastIndex < seen.lastIndex || node.log.termAt(seen.lastIndex) !== seen.lastTerm)
        this.#counter.transition("log truncated");
    }
    seen.node = node;
    seen.lastIndex = lastIndex;
    seen.lastTerm = node.log.termAt(lastIndex);
  }

  #role(member: MemberNumber, role: Role, before: Role, term: number): void {
    const counter = this.#counter;
    switch (role) {
      case "pre-candidate":
        counter.transition("pre-vote round");
        break;
      case "candidate":
        counter.transition("candidacy");
        break;
      case "leader":
        counter.transition("leader elected");
        this.#leadTerms[member] = term;
        this.#leaderTerms.push({ atUs: this.#now, term });
        break;
      case "follower":
        if (before === "candidate") counter.transition("candidate gave way");
        else if (before === "leader")
          counter.transition(
            term > (this.#leadTerms[member] ?? 0)
              ? "leader stepped down for a higher term"
              : "leader stepped down by check quorum",
          );
        break;
    }
  }

  #applied(member: MemberNumber, index: number, request: LoggedRequest | undefined): void {
    if ((index - 1) % COMPARED_EVERY === 0) this.#compareAt(member, index - 1);
    if (!this.#committed.applied(index)) return;
    // Reading `configuration` counts the newly committed membership changes. Do it here, while a leader that
    // is being removed is still the leader.
    void this.configuration;
    const counter = this.#counter;
    switch (request?.type) {
      case "leaseRevoke":
        if (!this.#committed.leaseEndsUs.has(request.id))
          this.#committed.leaseEndsUs.set(request.id, this.#now);
        break;
      case "alarm":
        counter.transition(request.action === "activate" ? "quota alarm raised" : "quota alarm taken back");
        break;
      case "compact":
        counter.transition("store compacted");
        break;
    }
  }

  #countChange(change: ConfigurationChange): void {
    const leader = this.#world?.group.leader();
    for (const { type, member } of change.changes) {
      if (type === "add-learner") this.#counter.transition("learner added");
      else if (type === "add-voter")
        this.#counter.transition(
          this.#configuration.learners.includes(member) ? "learner promoted" : "voter added",
        );
      else if (type === "remove") {
        this.#counter.transition("member removed");
        if (member - 1 === leader) this.#counter.transition("leader removed");
      }
    }
  }

  #compareAt(member: MemberNumber, index: number): void {
    const digest = this.#world?.group.member(member).store?.digest();
    if (digest === undefined) return;
    const other = this.#digests.get(index);
    if (other === undefined) this.#digests.set(index, digest);
    else if (other !== digest)
      throw new FuzzViolation("state-machines", `member ${member} differs from another at index ${index}`);
  }

  #sent(member: MemberNumber, message: Message): void {
    const counter = this.#counter;
    switch (message.type) {
      case "AppendEntries": {
        const state = this.#node(member)?.progress(message.to)?.state;
        if (state === "probe") counter.transition("append while probing");
        else if (state === "replicate") counter.transition("append while replicating");
        break;
      }
      case "AppendEntriesResponse":
        if (message.success) break;
        counter.transition("append refused");
        if (message.hintTerm > 0) counter.transition("append refused with a term as hint");
        break;
      case "InstallSnapshot":
        counter.transition("snapshot sent");
        break;
      case "ReadIndex":
        counter.transition(
          this.#lastContexts[member] === message.context
            ? "read asked again"
            : "read index asked of the leader",
        );
        this.#lastContexts[member] = message.context;
        break;
      case "Propose":
        counter.transition("proposal handed on");
        break;
    }
  }

  /** Called before the member processes the message. */
  #received(member: MemberNumber, message: Message): void {
    this.#reached.push(member);
    const node = this.#node(member);
    if (node === undefined) return;
    const counter = this.#counter;
    switch (message.type) {
      case "PreVote":
      case "RequestVote": {
        const isPre = message.type === "PreVote";
        if (message.term < node.term || (message.term === node.term && isPre)) break;
        const isUpToDate =
          message.lastLogTerm > node.log.termAt(node.log.lastIndex) ||
          (message.lastLogTerm === node.log.termAt(node.log.lastIndex) &&
            message.lastLogIndex >= node.log.lastIndex);
        const isTransfer = message.type === "RequestVote" && message.isTransfer;
        const isInLeaderLease =
          this.#model.checkQuorum && node.leader !== NONE && node.electionElapsed < this.#electionTicks;
        if (message.term > node.term && isInLeaderLease && !isTransfer)
          counter.transition(isPre ? "pre-vote refused by lease" : "vote request unheard by lease");
        else if (!isUpToDate) counter.transition(isPre ? "pre-vote refused by log" : "vote refused by log");
        else if (isPre) counter.transition("pre-vote granted");
        else if (message.term > node.term || node.votedFor === message.from || node.votedFor === NONE)
          counter.transition("vote granted");
        else counter.transition("vote refused, given to another");
        break;
      }
      case "ReadIndex":
        if (node.role === "leader" && node.log.termAt(node.commitIndex) !== node.term)
          counter.transition("read held before the term's first commit");
        break;
    }
  }

  get #electionTicks(): number {
    return Math.floor(this.#model.electionUs / this.#model.heartbeatUs);
  }
}
