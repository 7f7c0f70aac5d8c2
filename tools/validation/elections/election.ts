/**
 * Simulates a single leader election among RaftNodes without clients or log traffic, as in the published
 * election experiments (Raft paper §9.3, dissertation chapter 9).
 *
 * RaftNode's election timer differs from the paper's. Like etcd's library, it counts ticks and resets at
 * every term change. The paper's servers have continuous timers, which they reset only when they hear from
 * the current leader, grant a vote or start an election (figure 2, "Rules for Servers"). This module
 * therefore runs the timers itself and never ticks the nodes. It resets a timer in those three cases, and
 * calls {@link RaftNode.campaign} when the timer fires.
 */
import { assert, present } from "../../../src/base/assert.ts";
import type { Micros } from "../../../src/base/units/time.ts";
import type { RandomStreams } from "../../../src/engine/random.ts";
import { Simulation } from "../../../src/engine/simulation.ts";
import { SlotTable } from "../../../src/engine/slots.ts";
import { type Effects, ETCD_RAFT_DEFAULTS, type RaftConfig } from "../../../src/raft/host.ts";
import type { Message } from "../../../src/raft/messages.ts";
import { RaftNode } from "../../../src/raft/node.ts";
import { type Entry, type MemberId, NONE, type Role } from "../../../src/raft/state.ts";

/** An inclusive range that is sampled uniformly. */
export interface Span {
  readonly fromUs: Micros;
  readonly toUs: Micros;
}

/** The parameters of one election. */
export interface ElectionSetting {
  /** The number of members in the cluster. */
  readonly servers: number;
  /**
   * The log length of each running member. All entries have the same term, so a longer log is more up to date
   * (§5.4.1).
   */
  readonly logLengths: readonly number[];
  readonly electionTimeout: Span;
  /** Election timeouts are rounded to a multiple of this. 1 disables rounding. */
  readonly timerStepUs: Micros;
  /** The one-way latency, sampled for each message. */
  readonly oneWay: Span;
  /**
   * The duration of one durable write, or 0 to ignore the disk. {@link writesOf} gives the number of writes
   * needed for one message or timeout. While a server writes, it processes no input and sends no messages.
   */
  readonly diskWriteUs: Micros;
  /**
   * The old leader broadcasts one heartbeat at time zero and crashes at a uniformly random time within this
   * interval. If undefined, there is no old leader, and all election timers start at time zero.
   */
  readonly heartbeatIntervalUs: Micros | undefined;
  /** Elections that last longer than this are abandoned. */
  readonly limitUs: Micros;
}

/**
 * The result of one election. Times are measured from the old leader's crash, or from time zero if there was
 * no old leader.
 */
export interface ElectionOutcome {
  /** When the final leader was elected, or Infinity if the election was abandoned. */
  readonly electedUs: Micros;
  /** When all other running members knew the new leader, or Infinity if the election was abandoned. */
  readonly announcedUs: Micros;
  /** The number of terms that the election took, including the new leader's term. */
  readonly terms: number;
}

type ElectionEvent = "timer" | "arrival" | "diskFree";
const EVENT_KINDS: readonly ElectionEvent[] = ["timer", "arrival", "diskFree"];

/** The term of the crashed leader, in which all log entries were created. */
const TERM_BEFORE = 1;
/** An upper bound on member IDs, used to give each member distinct random stream counters. */
const MEMBERS_MAX = 16;
/** Placeholder settings for RaftNode's own election timer, which this module does not use. */
const UNUSED_TIMER = { electionTicks: 2, heartbeatTicks: 1, sampleElectionTicks: () => 2 } as const;

interface Server {
  readonly node: RaftNode;
  /** Incremented whenever the timer is set or stopped, which invalidates older timer events. */
  timerGeneration: number;
  timersSet: number;
  /** True until the `diskFree` event. */
  isWriting: boolean;
  /**
   * The inputs that arrived while the server was writing to disk, in order. Each is a message, or the
   * `timerGeneration` of an election timer that fired.
   */
  readonly waiting: (Message | number)[];
  /** The messages to send when the write completes. */
  readonly outbox: Message[];
}

/**
 * Simulates one election. Each trial number has its own random numbers, so its result does not depend on
 * which other trials are run.
 */
export function simulateElection(
  setting: ElectionSetting,
  streams: RandomStreams,
  trial: number,
): ElectionOutcome {
  return new Election(setting, streams, trial).run();
}

class Election {
  readonly #setting: ElectionSetting;
  readonly #streams: RandomStreams;
  readonly #trial: number;
  readonly #simulation = new Simulation<ElectionEvent>(EVENT_KINDS);
  readonly #messages = new SlotTable<Message>();
  /** Indexed by ID - 1. Higher IDs belong to members that are down. */
  readonly #servers: readonly Server[];
  readonly #crashedAt: Micros;
  #messagesSent = 0;
  #leader: MemberId = NONE;
  #leaderTerm = 0;
  #electedAt = Number.POSITIVE_INFINITY;
  #announcedAt = Number.POSITIVE_INFINITY;

  constructor(setting: ElectionSetting, streams: RandomStreams, trial: number) {
    this.#setting = setting;
    this.#streams = streams;
    this.#trial = trial;
    const up = setting.logLengths.length;
    assert(up <= setting.servers, `${up} of ${setting.servers} servers are up`);
    assert(setting.servers < MEMBERS_MAX, `${setting.servers} servers`);
    const voters = Array.from({ length: setting.servers }, (_, i) => i + 1);
    this.#servers = setting.logLengths.map((length, i) => newServer(i + 1, voters, length));
    this.#crashedAt =
      setting.heartbeatIntervalUs === undefined
        ? 0
        : this.#sample("crash", { fromUs: 0, toUs: setting.heartbeatIntervalUs }, 0, 0);
    this.#simulation.handle({
      timer: (member, generation) => this.#receive(this.#server(member), generation),
      arrival: (member, handle) => this.#receive(this.#server(member), this.#messages.take(handle)),
      diskFree: (member) => this.#onDiskFree(this.#server(member)),
    });
  }

  run(): ElectionOutcome {
    const { heartbeatIntervalUs, servers, limitUs } = this.#setting;
    for (const server of this.#servers) {
      if (heartbeatIntervalUs === undefined) this.#setTimer(server);
      else this.#send(lastHeartbeat(servers, server.node.id));
    }
    this.#simulation.run(this.#crashedAt + limitUs);
    return {
      electedUs: this.#electedAt - this.#crashedAt,
      announcedUs: this.#announcedAt - this.#crashedAt,
      terms: this.#leaderTerm - TERM_BEFORE,
    };
  }

  #receive(server: Server, input: Message | number): void {
    if (server.isWriting) server.waiting.push(input);
    else this.#step(server, input);
  }

  #step(server: Server, input: Message | number): void {
    const { node } = server;
    const { role, term } = node;
    if (typeof input !== "number") {
      const effects = node.receive(input);
      const isFromLeader = input.type === "AppendEntries" || input.type === "Heartbeat";
      if (isFromLeader && input.term === node.term) {
        this.#setTimer(server);
        this.#checkAnnounced();
      }
      this.#applyEffects(server, effects, role, term);
    } else if (input === server.timerGeneration) {
      this.#setTimer(server);
      this.#applyEffects(server, node.campaign(), role, term);
    }
  }

  /**
   * Carries out the effects that a node returned for one input. It resets the election timer if needed,
   * starts any disk write, and sends the messages once that write is done.
   */
  #applyEffects(server: Server, effects: Effects, roleBefore: Role, termBefore: number): void {
    const { node, outbox } = server;
    let grantsVote = false;
    for (const message of effects.messages) {
      if (message.type === "RequestVoteResponse" && message.voteGranted) grantsVote = true;
      outbox.push(message);
    }
    const becomesLeader = node.role === "leader" && roleBefore !== "leader";
    if (becomesLeader) this.#becomeLeader(server);
    else if (grantsVote || (roleBefore === "leader" && node.role !== "leader")) this.#setTimer(server);
    if (effects.writeSequence === node.durableSequence) {
      this.#flush(server);
      return;
    }
    const us = this.#setting.diskWriteUs * writesOf(node, node.term > termBefore, grantsVote);
    if (us === 0) {
      this.#written(server);
      return;
    }
    server.isWriting = true;
    this.#simulation.after(us, this.#simulation.kinds.diskFree, node.id);
  }

  #becomeLeader(server: Server): void {
    server.timerGeneration += 1;
    this.#leader = server.node.id;
    this.#leaderTerm = server.node.term;
    this.#electedAt = this.#simulation.now;
  }

  #written(server: Server): void {
    const { node } = server;
    const { role, term } = node;
    this.#applyEffects(server, node.persisted(node.writeSequence), role, term);
  }

  #onDiskFree(server: Server): void {
    server.isWriting = false;
    this.#written(server);
    while (!server.isWriting) {
      const input = server.waiting.shift();
      if (input === undefined) return;
      this.#step(server, input);
    }
  }

  #flush(server: Server): void {
    for (const message of server.outbox) this.#send(message);
    server.outbox.length = 0;
  }

  #send(message: Message): void {
    if (message.to > this.#servers.length) return;
    const us = this.#sample("network", this.#setting.oneWay, this.#messagesSent++, 0);
    this.#simulation.after(us, this.#simulation.kinds.arrival, message.to, this.#messages.put(message));
  }

  #setTimer(server: Server): void {
    const { electionTimeout, timerStepUs } = this.#setting;
    server.timerGeneration += 1;
    const us = this.#sample("timeout", electionTimeout, server.timersSet++, server.node.id);
    const roundedUs = Math.round(us / timerStepUs) * timerStepUs;
    this.#simulation.after(roundedUs, this.#simulation.kinds.timer, server.node.id, server.timerGeneration);
  }

  #checkAnnounced(): void {
    for (const { node } of this.#servers) {
      if (node.leader !== this.#leader || node.term !== this.#leaderTerm) return;
    }
    this.#announcedAt = this.#simulation.now;
    this.#simulation.stop();
  }

  #sample(purpose: string, span: Span, nth: number, member: MemberId): Micros {
    const width = span.toUs - span.fromUs;
    if (width === 0) return span.fromUs;
    const u = this.#streams.counted(purpose).uniform(this.#trial, nth * MEMBERS_MAX + member);
    return span.fromUs + Math.floor(u * (width + 1));
  }

  #server(member: MemberId): Server {
    return present(this.#servers[member - 1], `member ${member} is down`);
  }
}

/**
 * Returns the number of durable writes that a server makes for one input. The numbers follow LogCabin, the
 * implementation on which the paper's data was measured. A candidate writes its term and vote together. A
 * follower writes a new term and a granted vote separately. A log change writes the entry and then the list
 * of entries.
 */
export function writesOf(node: Pick<RaftNode, "role">, isNewTerm: boolean, grantsVote: boolean): number {
  if (isNewTerm && node.role === "candidate") return 1;
  if (isNewTerm || grantsVote) return (isNewTerm ? 1 : 0) + (grantsVote ? 1 : 0);
  return 2;
}

/**
 * Returns the old leader's last heartbeat. In the paper, a heartbeat is an AppendEntries without entries
 * (§5.2).
 */
function lastHeartbeat(from: MemberId, to: MemberId): Message {
  return {
    type: "AppendEntries",
    from,
    to,
    term: TERM_BEFORE,
    prevLogIndex: 0,
    prevLogTerm: 0,
    entries: [],
    leaderCommit: 0,
  };
}

function newServer(id: MemberId, voters: readonly MemberId[], logLength: number): Server {
  const config: RaftConfig = {
    ...ETCD_RAFT_DEFAULTS,
    ...UNUSED_TIMER,
    id,
    voters,
    preVote: false,
    checkQuorum: false,
  };
  const entries = Array.from(
    { length: logLength },
    (_, i): Entry => ({ term: TERM_BEFORE, index: i + 1, data: i + 1 }),
  );
  const hardState = { term: TERM_BEFORE, votedFor: NONE, commitIndex: 0 };
  const node = RaftNode.restart(config, hardState, entries);
  node.persisted(node.writeSequence);
  return { node, timerGeneration: 0, timersSet: 0, isWriting: false, waiting: [], outbox: [] };
}
