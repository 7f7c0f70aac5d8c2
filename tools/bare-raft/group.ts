/**
 * Simulates a "bare" Raft group, whose members run the Raft algorithm without etcd's server. It models ticks,
 * datagrams, disks, crashes and clients that propose entries. It is used for long simulations that depend
 * only on Raft, such as years of leader crashes. Tests also use it to compare idle fast-forward
 * (src/etcd/idle-fast-forward.ts) with a run that simulates every heartbeat.
 *
 * As in src/etcd, members are numbered from 0, and a member's Raft id is its number plus one.
 */
import { assert, present } from "../../src/base/assert.ts";
import type { Micros } from "../../src/base/units/time.ts";
import type { CounterBasedStream, RandomStreams } from "../../src/engine/random.ts";
import { Simulation } from "../../src/engine/simulation.ts";
import { fastForwardIdle, type IdleFollower, type IdleGroup } from "../../src/etcd/idle-fast-forward.ts";
import { type MemberNumber, raftId } from "../../src/etcd/model.ts";
import type { HeartbeatId } from "../../src/etcd/tcp/types.ts";
import { type Effects, ETCD_RAFT_DEFAULTS, type RaftConfig } from "../../src/raft/host.ts";
import type { Message } from "../../src/raft/messages.ts";
import { RaftNode } from "../../src/raft/node.ts";
import { type DurableImage, EMPTY_DATA, type Entry, type MemberId, NONE } from "../../src/raft/state.ts";
import { BareLink, LOST } from "./link.ts";
import type { BareGroupModel, BareObserver, BareOutcome } from "./model.ts";

const BARE_EVENTS = [
  /** A member ticks. The arguments are (member, tick generation). */
  "tick",
  /** A message arrives. The argument is its index in `#messages`. */
  "arrive",
  /** The sender's transport reports that a snapshot was not sent. The arguments are (from, to). */
  "unsent",
  /** An fsync completes. The arguments are (member, incarnation). */
  "saved",
  /** A client's timer fires. The arguments are (client, timer generation). */
  "client",
  /** A planned fault starts. The argument is its index in the plan. */
  "planned",
  /** A crashed member restarts. The argument is the member. */
  "restart",
  /** A link comes back up. The arguments are (from, to). */
  "heal",
] as const;

/** A message that waits for a write to become durable. */
interface PendingMessage {
  readonly message: Message;
  readonly sendAfter: number;
  readonly heartbeatId: HeartbeatId | undefined;
}

class Member implements IdleFollower {
  readonly number: MemberNumber;
  running: RaftNode | undefined;
  image: DurableImage = { hardState: { term: 0, votedFor: NONE, commitIndex: 0 }, entries: [] };
  /** Number of times that the member has started. */
  incarnation = 0;
  /** The number of ticks since the member last started. */
  ticks = 0;
  nextTickUs: Micros = 0;
  /** Incremented to cancel the pending tick: a tick event that carries a different generation is ignored. */
  tickGeneration = 0;
  /**
   * The sequence number with which this member's pending tick was scheduled. It orders simultaneous ticks.
   */
  tickOrder = 0;
  /** The sequence number of the last write that the running fsync covers, or 0 if no fsync is running. */
  savingThrough = 0;
  appliedIndex = 0;
  term = 0;
  waiting: PendingMessage[] = [];

  constructor(number: MemberNumber) {
    this.number = number;
  }

  get node(): RaftNode {
    return present(this.running, "the member is down");
  }
}

interface ClientState {
  /** The client's pending proposal, or {@link EMPTY_DATA} if there is none. */
  data: number;
  sentUs: Micros;
  generation: number;
  operations: number;
}

export class BareGroup implements IdleGroup {
  readonly tickUs: Micros;
  /** The number of heartbeat rounds that idle fast-forward skipped. */
  roundsSkipped = 0;
  readonly #model: BareGroupModel;
  readonly #observer: BareObserver;
  readonly #simulation = new Simulation(BARE_EVENTS);
  readonly #members: readonly Member[];
  readonly #links: readonly (readonly BareLink[])[];
  readonly #phases: CounterBasedStream;
  readonly #timeouts: CounterBasedStream;
  readonly #clients: readonly ClientState[];
  /** The messages in flight and their heartbeat ids, indexed by slot. */
  readonly #messages: (Message | undefined)[] = [];
  readonly #heartbeatIds: (HeartbeatId | undefined)[] = [];
  readonly #freeSlots: number[] = [];
  #tickOrders = 0;

  constructor(model: BareGroupModel, streams: RandomStreams, observer: BareObserver = {}) {
    this.#model = model;
    this.#observer = observer;
    this.tickUs = model.tickUs;
    this.#phases = streams.counted("bare/phase");
    this.#timeouts = streams.counted("bare/timeout");
    this.#members = Array.from({ length: model.members }, (_, number) => new Member(number));
    this.#links = model.paths.map((row, from) =>
      row.map((path, to) => new BareLink(path, streams, `bare/${from}>${to}`)),
    );
    this.#clients = model.clients.map(() => ({ data: EMPTY_DATA, sentUs: 0, generation: 0, operations: 0 }));
    this.#simulation.handle({
      tick: (member, generation) => this.#tick(this.#member(member), generation),
      arrive: (slot) => this.#arrive(slot),
      unsent: (from, to) => this.#reportSnapshot(this.#member(from), to, false),
      saved: (member, incarnation) => this.#saved(this.#member(member), incarnation),
      client: (client, generation) => this.#clientTimer(client, generation),
      planned: (number) => this.#injectFault(number),
      restart: (member) => this.#start(this.#member(member)),
      heal: (from, to) => {
        this.#link(raftId(from), raftId(to)).cuts -= 1;
      },
    });
    const { kinds } = this.#simulation;
    model.plan.forEach(({ atUs }, i) => {
      this.#simulation.schedule(atUs, kinds.planned, i);
    });
    model.clients.forEach(({ firstUs }, i) => {
      this.#simulation.schedule(firstUs, kinds.client, i, 0);
    });
    for (const member of this.#members) this.#start(member);
  }

  /** Runs the simulation up to and including `untilUs`. */
  run(untilUs: Micros): void {
    this.#simulation.run(untilUs);
  }

  get nowUs(): Micros {
    return this.#simulation.now;
  }

  /** Number of events handled. */
  get steps(): number {
    return this.#simulation.steps;
  }

  /** Returns the member's Raft node, or undefined while the member is down. */
  node(member: MemberNumber): RaftNode | undefined {
    return this.#member(member).running;
  }

  /** The leader with the highest term, if there is one. */
  get leader(): MemberNumber | undefined {
    let [best, term] = [undefined as MemberNumber | undefined, -1];
    for (const { number, running } of this.#members) {
      if (running?.role === "leader" && running.term > term) [best, term] = [number, running.term];
    }
    return best;
  }

  // The next two methods implement IdleGroup.

  roundsOnTime(leader: MemberId, maxRounds: number): number {
    let slowest = 0;
    for (const { number } of this.#members) {
      const to = raftId(number);
      if (to === leader) continue;
      slowest = Math.max(slowest, this.#link(leader, to).maxDelayUs + this.#link(to, leader).maxDelayUs);
    }
    return slowest < this.tickUs ? maxRounds : 0;
  }

  heartbeatDelayUs(leader: MemberId, follower: MemberId, tick: number): Micros {
    const { incarnation, ticks } = this.#member(leader - 1);
    return this.#link(leader, follower).heartbeatDelayUs({ incarnation, tick: ticks + tick }, false);
  }

  /** Matches the events that idle fast-forward may skip: ticks and stale client timers. */
  readonly #isSkippable = (kind: number, subject: number, detail: number): boolean => {
    const { kinds } = this.#simulation;
    return kind === kinds.tick || (kind === kinds.client && this.#clients[subject]?.generation !== detail);
  };

  #tick(member: Member, generation: number): void {
    if (generation !== member.tickGeneration) return;
    const { node } = member;
    if (this.#model.skips && node.role === "leader" && this.#fastForwardIdle(member)) return;
    member.ticks += 1;
    this.#scheduleTick(member, this.nowUs + this.tickUs);
    const heartbeatId =
      node.role === "leader" ? { incarnation: member.incarnation, tick: member.ticks } : undefined;
    this.#handleEffects(member, node.tick(), heartbeatId);
  }

  #fastForwardIdle(leader: Member): boolean {
    const followers = this.#members.filter((one) => one.running !== undefined && one !== leader);
    // Nothing outside the group can affect it, so its own event list shows how long it stays idle.
    const idleUntilUs = this.#simulation.idleUntil(this.#isSkippable);
    const rounds = fastForwardIdle(this, leader.node, followers, idleUntilUs);
    if (rounds === 0) return false;
    this.roundsSkipped += rounds;
    // Simultaneous events run in the order in which they were scheduled, so reschedule the ticks in their
    // previous order.
    const live = [leader, ...followers].sort((a, b) => a.tickOrder - b.tickOrder);
    for (const member of live) {
      member.ticks += rounds;
      member.tickGeneration += 1;
      this.#scheduleTick(member, member.nextTickUs + rounds * this.tickUs);
    }
    return true;
  }

  #scheduleTick(member: Member, atUs: Micros): void {
    member.nextTickUs = atUs;
    member.tickOrder = ++this.#tickOrders;
    this.#simulation.schedule(atUs, this.#simulation.kinds.tick, member.number, member.tickGeneration);
  }

  /**
   * Carries out the effects that a member's Raft node returned, such as sending messages and saving entries.
   * `heartbeatId` is set if they were caused by a leader's tick or by a heartbeat message.
   */
  #handleEffects(member: Member, effects: Effects, heartbeatId?: HeartbeatId): void {
    const { messages, sendAfter } = effects;
    for (let i = 0; i < messages.length; i++) {
      const message = messages[i] as Message;
      const after = sendAfter[i] as number;
      if (after === 0) this.#send(message, heartbeatId);
      else member.waiting.push({ message, sendAfter: after, heartbeatId });
    }
    const { node } = member;
    if (effects.softStateChanged || node.term !== member.term) {
      member.term = node.term;
      this.#observer.changed?.(member.number, node);
    }
    if (effects.snapshot !== undefined) member.appliedIndex = effects.snapshot.index;
    if (effects.dropped.length > 0) this.#rejectDropped(effects.dropped);
    if (effects.writeSequence > node.durableSequence) this.#save(member);
    if (effects.committed.length > 0) this.#applyAll(member, effects.committed);
  }

  #send(message: Message, heartbeatId: HeartbeatId | undefined): void {
    const link = this.#link(message.from, message.to);
    const isResponse = message.type === "HeartbeatResponse";
    const hasHeartbeatId = heartbeatId !== undefined && (isResponse || message.type === "Heartbeat");
    const delayUs = hasHeartbeatId ? link.heartbeatDelayUs(heartbeatId, isResponse) : link.nextDelayUs();
    if (delayUs === LOST || link.cuts > 0) {
      this.#lose(message);
      return;
    }
    const slot = this.#freeSlots.pop() ?? this.#messages.length;
    this.#messages[slot] = message;
    this.#heartbeatIds[slot] = hasHeartbeatId ? heartbeatId : undefined;
    this.#simulation.after(delayUs, this.#simulation.kinds.arrive, slot);
  }

  #arrive(slot: number): void {
    const message = this.#messages[slot] as Message;
    const heartbeatId = this.#heartbeatIds[slot];
    this.#messages[slot] = undefined;
    this.#freeSlots.push(slot);
    const member = this.#member(message.to - 1);
    const isDelivered = member.running !== undefined && this.#link(message.from, message.to).cuts === 0;
    if (isDelivered) this.#handleEffects(member, member.node.receive(message), heartbeatId);
    if (message.type === "InstallSnapshot")
      this.#reportSnapshot(this.#member(message.from - 1), message.to - 1, isDelivered);
  }

  /**
   * If the lost message is a snapshot, notifies the sender. This uses a separate event, because the sender's
   * current effects are still being processed.
   */
  #lose(message: Message): void {
    if (message.type !== "InstallSnapshot") return;
    this.#simulation.after(0, this.#simulation.kinds.unsent, message.from - 1, message.to - 1);
  }

  /** Reports to the sender whether its snapshot was delivered. The report has no network delay. */
  #reportSnapshot(sender: Member, to: MemberNumber, isDelivered: boolean): void {
    if (sender.running === undefined) return;
    this.#handleEffects(sender, sender.running.reportSnapshot(raftId(to), isDelivered));
  }

  #save(member: Member): void {
    if (member.savingThrough > 0) return;
    member.savingThrough = member.node.writeSequence;
    this.#simulation.after(
      this.#model.fsyncUs,
      this.#simulation.kinds.saved,
      member.number,
      member.incarnation,
    );
  }

  #saved(member: Member, incarnation: number): void {
    if (member.running === undefined || member.incarnation !== incarnation) return;
    const through = member.savingThrough;
    member.savingThrough = 0;
    const released = member.waiting.filter((one) => one.sendAfter <= through);
    member.waiting = member.waiting.filter((one) => one.sendAfter > through);
    const effects = member.running.persisted(through);
    for (const { message, heartbeatId } of released) this.#send(message, heartbeatId);
    this.#handleEffects(member, effects);
  }

  #applyAll(member: Member, committed: readonly Entry[]): void {
    for (const { index, term, data } of committed) this.#apply(member, index, term, data);
    this.#takeSnapshot(member);
  }

  #apply(member: Member, index: number, term: number, data: number): void {
    member.appliedIndex = index;
    this.#observer.applied?.(member.number, index, term, data);
    if (data === EMPTY_DATA) return;
    const client = this.#clientOf(data);
    if (this.#clients[client]?.data === data && this.#model.clients[client]?.member === member.number)
      this.#finishOperation(client, "applied");
  }

  #takeSnapshot(member: Member): void {
    const { node, appliedIndex } = member;
    const { snapshotEntries } = this.#model;
    if (appliedIndex - (node.snapshot?.index ?? 0) < snapshotEntries) return;
    this.#handleEffects(
      member,
      node.takeSnapshot(appliedIndex, appliedIndex - Math.floor(snapshotEntries / 2)),
    );
  }

  #clientTimer(client: number, generation: number): void {
    const state = present(this.#clients[client], `no client ${client}`);
    const { member: number, timeoutUs } = present(this.#model.clients[client], `no client ${client}`);
    if (state.generation !== generation) return;
    if (state.data !== EMPTY_DATA) {
      this.#finishOperation(client, "timeout");
      return;
    }
    state.operations += 1;
    state.data = state.operations * this.#clients.length + client;
    state.sentUs = this.nowUs;
    state.generation += 1;
    this.#simulation.after(timeoutUs, this.#simulation.kinds.client, client, state.generation);
    const member = this.#member(number);
    if (member.running === undefined) this.#finishOperation(client, "refused");
    else this.#handleEffects(member, member.running.propose([state.data]));
  }

  #rejectDropped(dropped: readonly number[]): void {
    for (const data of dropped) {
      const client = this.#clientOf(data);
      if (this.#clients[client]?.data === data) this.#finishOperation(client, "refused");
    }
  }

  #finishOperation(client: number, outcome: BareOutcome): void {
    const state = present(this.#clients[client], `no client ${client}`);
    const { thinkUs } = present(this.#model.clients[client], `no client ${client}`);
    state.data = EMPTY_DATA;
    state.generation += 1;
    this.#simulation.after(thinkUs, this.#simulation.kinds.client, client, state.generation);
    this.#observer.answered?.(client, state.sentUs, outcome);
  }

  #injectFault(number: number): void {
    const fault = present(this.#model.plan[number], `no fault ${number} in the plan`);
    const { kinds } = this.#simulation;
    if (fault.type === "cut") {
      this.#link(raftId(fault.from), raftId(fault.to)).cuts += 1;
      this.#simulation.after(fault.forUs, kinds.heal, fault.from, fault.to);
      return;
    }
    const victim = fault.member === "leader" ? this.leader : fault.member;
    if (victim === undefined) return;
    const member = this.#member(victim);
    if (member.running === undefined) return;
    member.image = member.running.durableImage();
    member.running = undefined;
    member.waiting = [];
    member.savingThrough = 0;
    member.tickGeneration += 1;
    this.#observer.crashed?.(victim);
    this.#simulation.after(fault.downUs, kinds.restart, victim);
  }

  #start(member: Member): void {
    assert(member.running === undefined, `member ${member.number} started twice`);
    const { hardState, snapshot, entries } = member.image;
    const config = this.#config(raftId(member.number));
    const node = RaftNode.restart(config, hardState, entries, 0, snapshot);
    member.running = node;
    member.incarnation += 1;
    member.ticks = 0;
    member.appliedIndex = snapshot?.index ?? 0;
    member.term = node.term;
    this.#observer.changed?.(member.number, node);
    const fraction = this.#phases.uniform(member.number, member.incarnation);
    this.#scheduleTick(member, this.nowUs + this.tickUs + Math.floor(fraction * this.#model.phaseSpreadUs));
  }

  #config(id: MemberId): RaftConfig {
    const settings = { ...ETCD_RAFT_DEFAULTS, ...this.#model.raft };
    const { electionTicks } = settings;
    const timeouts = this.#timeouts;
    return {
      ...settings,
      id,
      voters: this.#members.map((member) => raftId(member.number)),
      sampleElectionTicks: (member, term, nth) =>
        electionTicks + Math.floor(timeouts.uniform(member * 0x1_0000_0000 + term, nth) * electionTicks),
    };
  }

  #clientOf(data: number): number {
    return data % this.#clients.length;
  }

  #link(from: MemberId, to: MemberId): BareLink {
    return (this.#links[from - 1] as readonly BareLink[])[to - 1] as BareLink;
  }

  #member(number: MemberNumber): Member {
    return this.#members[number] as Member;
  }
}
