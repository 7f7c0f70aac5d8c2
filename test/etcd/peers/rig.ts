/**
 * A test harness that runs etcd peer transports on a simulated network and records the callbacks that they
 * make.
 */
import type { BackgroundTraffic, MemberNumber } from "../../../src/etcd/model.ts";
import { HttpPeers } from "../../../src/etcd/peers/peers.ts";
import type { PeerUpcalls } from "../../../src/etcd/peers/types.ts";
import type { HeartbeatId } from "../../../src/etcd/tcp/types.ts";
import type { AppendEntries, Heartbeat, Message } from "../../../src/raft/messages.ts";
import { MS, Rig, type RigOptions } from "../tcp/rig.ts";

class Process implements PeerUpcalls {
  readonly peers: HttpPeers;
  readonly messages: { readonly at: number; readonly message: Message }[] = [];
  readonly unreachables: { readonly at: number; readonly member: MemberNumber }[] = [];
  readonly snapshots: {
    readonly at: number;
    readonly member: MemberNumber;
    readonly isDelivered: boolean;
  }[] = [];
  lastHeartbeatId: HeartbeatId | undefined;
  wasNotifiedOfRemoval = false;
  readonly #rig: PeersRig;

  constructor(rig: PeersRig, member: MemberNumber) {
    this.#rig = rig;
    const { network, timers } = rig;
    this.peers = new HttpPeers({
      network,
      timers,
      model: { heartbeatUs: 100_000, electionUs: 1_000_000, ...rig.background },
      self: member,
      host: member,
      upcalls: this,
    });
  }

  received(message: Message, heartbeatId?: HeartbeatId): void {
    this.messages.push({ at: this.#rig.nowMs, message });
    this.lastHeartbeatId = heartbeatId;
  }

  removed(): void {
    this.wasNotifiedOfRemoval = true;
  }

  unreachable(member: MemberNumber): void {
    this.unreachables.push({ at: this.#rig.nowMs, member });
  }

  snapshotSent(member: MemberNumber, isDelivered: boolean): void {
    this.snapshots.push({ at: this.#rig.nowMs, member, isDelivered });
  }

  /** Returns the arrival times in ms of all messages of one type. */
  arrivals(type: Message["type"] = "Heartbeat"): number[] {
    return this.messages.filter(({ message }) => message.type === type).map(({ at }) => at);
  }
}

export class PeersRig extends Rig {
  readonly processes: Process[] = [];

  readonly background: { readonly backgroundTraffic?: BackgroundTraffic };

  constructor(members: number, options: RigOptions = {}, backgroundTraffic?: BackgroundTraffic) {
    super({ hosts: members, ...options });
    this.background = backgroundTraffic === undefined ? {} : { backgroundTraffic };
    for (let member = 0; member < members; member++) this.start(member);
  }

  get nowMs(): number {
    return this.simulation.now / MS;
  }

  process(member: MemberNumber): Process {
    const process = this.processes[member];
    if (process === undefined) throw new Error(`no process of member ${member}`);
    return process;
  }

  /** Starts a process whose peers are `known`, or all members by default. */
  start(member: MemberNumber, known?: readonly MemberNumber[]): Process {
    const process = new Process(this, member);
    this.processes[member] = process;
    this.network.listen(member, { accept: (socket, purpose) => process.peers.accept(socket, purpose) });
    const all = known ?? Array.from({ length: this.hostCount }, (_, m) => m);
    for (const other of all) if (other !== member) process.peers.addPeer(other, other);
    process.peers.start();
    return process;
  }

  kill(member: MemberNumber): void {
    this.process(member).peers.stop();
    this.network.exit(member);
  }

  send(message: Message, bytes = 100): void {
    this.process(message.from - 1).peers.send(message, bytes);
  }
}

/** `from` and `to` are member numbers, not Raft ids. */
export function heartbeat(from: MemberNumber, to: MemberNumber, context = 0): Heartbeat {
  return { type: "Heartbeat", from: from + 1, to: to + 1, term: 1, leaderCommit: 0, context };
}

export function append(from: MemberNumber, to: MemberNumber, index = 0): AppendEntries {
  return {
    type: "AppendEntries",
    from: from + 1,
    to: to + 1,
    term: 1,
    prevLogIndex: index,
    prevLogTerm: 1,
    entries: [],
    leaderCommit: 0,
  };
}
