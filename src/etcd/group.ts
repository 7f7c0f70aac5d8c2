/**
 * A group of etcd members on a network. It provides the operations on the members and dispatches their
 * events.
 */
import { present } from "../base/assert.ts";
import type { Variate } from "../base/units/variate.ts";
import type { RandomStreams } from "../engine/random.ts";
import { SlotTable } from "../engine/slots.ts";
import type { Snapshot } from "../raft/state.ts";
import { CLIENT_PURPOSE } from "./clients/client.ts";
import type { EtcdClock, EtcdHandlers } from "./events.ts";
import type { Backup, EtcdGroupControl, EtcdObserver, StartOptions } from "./group-types.ts";
import { Member } from "./member/member.ts";
import type { GroupContext, Proposal } from "./member/process-types.ts";
import { type FastForwardNetwork, MemberTicks } from "./member-ticks.ts";
import { type EtcdModel, type HostId, type MemberNumber, TOGETHER_SPREAD_US } from "./model.ts";
import { HttpPeers } from "./peers/peers.ts";
import { PeerTimers } from "./peers/timers.ts";
import type { PeerUpcalls } from "./peers/types.ts";
import type { StoreSnapshot } from "./store/store.ts";
import type { Socket, SocketOwner } from "./tcp/types.ts";

interface Timer {
  readonly incarnation: number;
  readonly action: () => void;
}

export class EtcdGroup implements EtcdGroupControl, GroupContext {
  readonly clock: EtcdClock;
  readonly network: FastForwardNetwork;
  readonly ticks: MemberTicks;
  readonly model: EtcdModel;
  readonly streams: RandomStreams;
  readonly observer: EtcdObserver;
  readonly members: readonly Member[];
  readonly handlers: EtcdHandlers<"member-tick" | "member-saved" | "member-timer" | "peer-timer">;
  readonly #proposals: Proposal[] = [];
  readonly #timers = new SlotTable<Timer>();
  readonly #peerTimers: PeerTimers;
  /**
   * The store contents of each Raft snapshot that is being sent. An entry is garbage-collected with its
   * snapshot.
   */
  readonly #snapshotData = new WeakMap<Snapshot, StoreSnapshot>();
  #lastId = 0;
  /** Per-member overrides of the model's fsync time. */
  readonly #fsyncs: (Variate | undefined)[] = [];

  constructor(
    clock: EtcdClock,
    network: FastForwardNetwork,
    model: EtcdModel,
    streams: RandomStreams,
    observer: EtcdObserver = {},
  ) {
    this.clock = clock;
    this.network = network;
    this.model = model;
    this.streams = streams;
    this.observer = observer;
    this.#peerTimers = new PeerTimers(clock);
    this.handlers = {
      "member-tick": (member, incarnation) => this.ticks.handleTick(member, incarnation),
      "member-saved": (member, incarnation) => {
        const one = this.#member(member);
        if (one.incarnation !== incarnation) return;
        if (one.inbox.paused) one.inbox.runOrQueue(() => one.server?.loop.saved());
        else one.server?.loop.saved();
      },
      "member-timer": (member, slot) => {
        const { incarnation, action } = this.#timers.take(slot);
        const one = this.#member(member);
        if (one.incarnation === incarnation) one.inbox.runOrQueue(action);
      },
      ...this.#peerTimers.handlers,
    };
    this.members = model.members.map(
      (_, number) => new Member(this, number, (member, upcalls) => this.#makePeers(member, upcalls)),
    );
    // An observer of messages must see every heartbeat, so it disables idle fast-forward.
    const observesMessages = observer.sent !== undefined || observer.received !== undefined;
    const skips = model.skips === true && !observesMessages;
    this.ticks = new MemberTicks(clock, network, this.members, model, skips);
  }

  start(): void {
    const stream = this.streams.counted("etcd/start");
    for (const member of this.members) {
      if (member.model.joinsLater === true) continue;
      const spread = this.model.tickPhase === "synchronized" ? TOGETHER_SPREAD_US : this.model.heartbeatUs;
      const offsetUs = Math.floor(stream.uniform(member.number) * spread);
      this.#start(member, {}, member.model.firstTickOffsetUs ?? offsetUs);
    }
  }

  kill(member: MemberNumber): void {
    this.#member(member).kill();
  }

  powerOff(member: MemberNumber): void {
    this.#member(member).powerOff();
  }

  powerOn(member: MemberNumber): void {
    this.#member(member).powerOn();
  }

  pause(member: MemberNumber): void {
    const one = this.#member(member);
    if (one.isUp) one.inbox.pause();
  }

  resume(member: MemberNumber): void {
    this.#member(member).inbox.resume();
    this.ticks.resumed(member);
  }

  startMember(number: MemberNumber, options: StartOptions = {}): void {
    const member = this.#member(number);
    this.#start(member, options, undefined);
  }

  leader(): MemberNumber | undefined {
    let leader: Member | undefined;
    for (const member of this.members) {
      if (member.role === "leader" && (leader === undefined || member.term > leader.term)) leader = member;
    }
    return leader?.number;
  }

  member(member: MemberNumber): Member {
    return this.#member(member);
  }

  /**
   * Sets the member's fsync time, or restores the model's if `fsyncUs` is undefined. A running fsync is not
   * affected.
   */
  setFsync(member: MemberNumber, fsyncUs: Variate | undefined): void {
    this.#fsyncs[this.#member(member).number] = fsyncUs;
  }

  databaseFile(member: MemberNumber): Backup {
    return this.#member(member).databaseFile();
  }

  // The GroupContext interface, which the member processes use.

  fsyncOf(member: MemberNumber): Variate {
    return this.#fsyncs[member] ?? this.model.costs.fsyncUs;
  }

  hostOf(member: MemberNumber): HostId {
    return this.#member(member).model.host;
  }

  propose(proposal: Proposal): number {
    return this.#proposals.push(proposal);
  }

  proposal(data: number): Proposal | undefined {
    return data > 0 ? this.#proposals[data - 1] : undefined;
  }

  attachSnapshotData(snapshot: Snapshot, content: StoreSnapshot): void {
    this.#snapshotData.set(snapshot, content);
  }

  snapshotDataOf(snapshot: Snapshot): StoreSnapshot {
    return present(this.#snapshotData.get(snapshot), "the snapshot has no data attached");
  }

  nextId(): number {
    return ++this.#lastId;
  }

  after(member: MemberNumber, incarnation: number, delayUs: number, action: () => void): void {
    const slot = this.#timers.put({ incarnation, action });
    this.clock.after(delayUs, this.clock.kinds["member-timer"], member, slot);
  }

  saveAfter(member: MemberNumber, incarnation: number, delayUs: number): void {
    this.clock.after(delayUs, this.clock.kinds["member-saved"], member, incarnation);
  }

  exitRemoved(member: MemberNumber, incarnation: number): void {
    if (this.#member(member).incarnation === incarnation) this.kill(member);
  }

  /**
   * Starts the member's process and schedules the end of its boot. If `bootUs` is undefined, the boot time is
   * sampled from the model.
   */
  #start(member: Member, options: StartOptions, bootUs: number | undefined): void {
    const delay = member.start(options, bootUs);
    const { incarnation } = member;
    this.after(member.number, incarnation, delay, () => {
      const server = member.boot(options);
      this.network.listen(member.model.host, {
        accept: (socket, purpose) => this.#accept(member, socket, purpose),
      });
      server.start();
      this.ticks.start(member.number);
      this.observer.booted?.(member.number);
    });
  }

  #makePeers(self: MemberNumber, upcalls: PeerUpcalls): HttpPeers {
    const { network, model } = this;
    return new HttpPeers({
      network,
      timers: this.#peerTimers,
      model,
      self,
      host: this.hostOf(self),
      upcalls,
    });
  }

  #accept(member: Member, socket: Socket, purpose: NonNullable<unknown>): SocketOwner {
    const server = present(member.server, "a listening member has no server");
    if (purpose === CLIENT_PURPOSE) return server.handler.accept(socket);
    return (server.peers as HttpPeers).accept(socket, purpose);
  }

  #member(number: MemberNumber): Member {
    return present(this.members[number], "unknown member number");
  }
}
