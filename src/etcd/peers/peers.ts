/**
 * A member's transport to its peers, modelled on rafthttp in etcd 3.5. Two members have four streams between
 * them, two in each direction, and each stream is dialled by its reader. Without a stream, messages are sent
 * as individual HTTP requests (peer.go, stream.go, pipeline.go and snapshot_sender.go at v3.5.30).
 */
import { assert, unreachable } from "../../base/assert.ts";
import type { Micros } from "../../base/units/time.ts";
import type { InstallSnapshot, Message } from "../../raft/messages.ts";
import { dialTimeoutUs, ETCD_LIMITS, type EtcdModel, type HostId, type MemberNumber } from "../model.ts";
import type { HeartbeatId, Network, Socket, SocketOwner } from "../tcp/types.ts";
import { Pipeline, POST_IDLE_TIMEOUT_US, PostServer, SnapshotPost } from "./pipeline.ts";
import {
  type PeerContext,
  PeerPurpose,
  PeerStatus,
  RESPONSE_HEADER_BYTES,
  STREAM_ACCEPTED,
  STREAM_GONE,
  STREAM_REFUSED,
  type StreamChannel,
} from "./protocol.ts";
import { StreamReader, StreamWriter } from "./stream.ts";
import type { PeerTimers } from "./timers.ts";
import type { Backlog, PeerTransport, PeerUpcalls } from "./types.ts";

export interface HttpPeersSetup {
  readonly network: Network;
  /** The transport timers, which all members of the group share. */
  readonly timers: PeerTimers;
  readonly model: Pick<EtcdModel, "heartbeatUs" | "electionUs" | "backgroundTraffic">;
  readonly self: MemberNumber;
  readonly host: HostId;
  readonly upcalls: PeerUpcalls;
}

/**
 * Whether the tag (`purpose`) of an incoming connection shows that a peer, not a client, dialled it. Such a
 * connection must be passed to {@link HttpPeers.accept}.
 */
function isPeerPurpose(purpose: NonNullable<unknown>): purpose is PeerPurpose {
  return purpose instanceof PeerPurpose;
}

/**
 * The transport of one process. The process listens on its host and passes peer connections to `accept`. The
 * transport uses no random numbers; all delays come from the network.
 */
export class HttpPeers implements PeerTransport {
  readonly #network: Network;
  readonly #context: PeerContext;
  readonly #peers = new Map<MemberNumber, Peer>();
  /**
   * Members that requested a stream before this member knew them as peers. Messages to them are sent as
   * individual HTTP requests (rafthttp's pipeline).
   */
  readonly #remotes = new Map<MemberNumber, Remote>();
  readonly #removed = new Set<MemberNumber>();
  #isStarted = false;
  #isStopped = false;

  constructor(setup: HttpPeersSetup) {
    const { network, timers, model, self, host, upcalls } = setup;
    this.#network = network;
    const dialUs = dialTimeoutUs(model);
    this.#context = {
      get nowUs() {
        return timers.nowUs;
      },
      self,
      model,
      upcalls,
      after: (delayUs, action) =>
        timers.after(delayUs, self, () => {
          if (!this.#isStopped) action();
        }),
      dial: (to, purpose, owner, heartbeatId) =>
        this.#network.dial(host, to, purpose, dialUs, owner, heartbeatId),
      redial: (to, purpose, owner, firstUs) =>
        this.#network.redial(host, to, purpose, dialUs, owner, firstUs, ETCD_LIMITS.redialUs),
    };
  }

  start(): void {
    this.#isStarted = true;
    for (const peer of this.#peers.values()) peer.start();
  }

  stop(): void {
    this.#isStopped = true;
  }

  addPeer(member: MemberNumber, host: HostId): void {
    if (this.#peers.has(member)) return;
    assert(member !== this.#context.self, "a member cannot be its own peer");
    this.#removed.delete(member);
    const peer = new Peer(this.#context, member, host);
    this.#peers.set(member, peer);
    if (this.#isStarted) peer.start();
  }

  /**
   * Adds a member that is not yet a peer. Messages to it are sent as individual HTTP requests (rafthttp's
   * pipeline), and no streams are opened to it.
   */
  addRemote(member: MemberNumber, host: HostId): void {
    if (this.#peers.has(member) || this.#remotes.has(member)) return;
    this.#remotes.set(member, new Remote(this.#context, member, host));
  }

  removePeer(member: MemberNumber): void {
    this.#removed.add(member);
    this.#peers.get(member)?.stop();
    this.#peers.delete(member);
    this.#remotes.get(member)?.stop();
    this.#remotes.delete(member);
  }

  send(message: Message, bytes: number, heartbeatId?: HeartbeatId): void {
    const member = message.to - 1;
    const peer = this.#peers.get(member);
    if (peer !== undefined) peer.send(message, bytes, heartbeatId);
    else this.#remotes.get(member)?.send(message, bytes, heartbeatId);
  }

  get activePeers(): number {
    let active = 0;
    for (const peer of this.#peers.values()) if (peer.status.sinceUs !== undefined) active++;
    return active;
  }

  activeSinceUs(member: MemberNumber): Micros | undefined {
    return this.#peers.get(member)?.status.sinceUs;
  }

  isClean(member: MemberNumber): boolean {
    return this.#peers.get(member)?.isClean === true;
  }

  sendsOnlyHeartbeats(member: MemberNumber): boolean {
    return this.#peers.get(member)?.writer("message").sendsOnlyHeartbeats === true;
  }

  canSkipHeartbeats(member: MemberNumber, everyUs: Micros, spreadUs: Micros): boolean {
    return this.#peers.get(member)?.writer("message").canSkip(everyUs, spreadUs) === true;
  }

  recordSkippedHeartbeats(
    member: MemberNumber,
    count: number,
    everyUs: Micros,
    lastUs: Micros,
    arriveUs: Micros,
  ): void {
    this.#peers.get(member)?.writer("message").recordSkipped(count, everyUs, lastUs, arriveUs);
  }

  isSilent(member: MemberNumber): boolean {
    return this.#peers.get(member)?.isSilent === true;
  }

  backlogTo(member: MemberNumber): Backlog {
    return this.#peers.get(member)?.backlog ?? "none";
  }

  recordSkippedWhileStalled(member: MemberNumber, count: number, bytes: number, forUs: Micros): void {
    this.#peers.get(member)?.writer("message").recordSkippedWhileStalled(count, bytes, forUs);
  }

  /** Accepts a connection that a peer dialled and returns its handler. */
  accept(socket: Socket, purpose: NonNullable<unknown>): SocketOwner {
    assert(isPeerPurpose(purpose), "the connection was not dialled by a peer's transport");
    const { channel, from } = purpose;
    switch (channel) {
      case "append":
      case "message":
        return this.#streamOwner(channel, from);
      case "post":
      case "snapshot": {
        // A snapshot may take arbitrarily long to arrive, so only pipeline connections have an idle timeout.
        const idleTimeoutUs = channel === "post" ? POST_IDLE_TIMEOUT_US : Number.POSITIVE_INFINITY;
        return new PostServer(this.#context, socket, idleTimeoutUs, () => !this.#removed.has(from));
      }
      default:
        return unreachable(channel);
    }
  }

  /**
   * Returns the handler for an incoming stream connection. The dialling peer sends only its initial request,
   * so anything received is treated as that request.
   */
  #streamOwner(channel: StreamChannel, from: MemberNumber): SocketOwner {
    return {
      received: (socket) => {
        const peer = this.#peers.get(from);
        if (peer === undefined) {
          const isRemoved = this.#removed.has(from);
          if (!isRemoved) this.addRemote(from, socket.remote);
          socket.send(isRemoved ? STREAM_GONE : STREAM_REFUSED, RESPONSE_HEADER_BYTES);
          return;
        }
        socket.send(STREAM_ACCEPTED, RESPONSE_HEADER_BYTES);
        peer.writer(channel).attach(socket);
      },
      closed: (socket) => this.#peers.get(from)?.writer(channel).closed(socket),
    };
  }
}

/** All channels to and from one other member. */
class Peer {
  readonly status: PeerStatus;
  readonly #context: PeerContext;
  readonly #member: MemberNumber;
  readonly #host: HostId;
  readonly #appends: StreamWriter;
  readonly #messages: StreamWriter;
  readonly #readers: readonly StreamReader[];
  readonly #pipeline: Pipeline;
  readonly #snapshots = new Set<SnapshotPost>();

  constructor(context: PeerContext, member: MemberNumber, host: HostId) {
    const status = new PeerStatus(context);
    this.status = status;
    this.#context = context;
    this.#member = member;
    this.#host = host;
    this.#appends = new StreamWriter(context, member, status);
    this.#messages = new StreamWriter(context, member, status);
    this.#pipeline = new Pipeline(context, member, host, status);
    this.#readers = (["append", "message"] as const).map(
      (channel) => new StreamReader(context, channel, host, status),
    );
  }

  get isSilent(): boolean {
    return (
      !this.#appends.isWorking &&
      !this.#messages.isWorking &&
      this.#pipeline.isIdle &&
      this.#snapshots.size === 0 &&
      this.status.sinceUs === undefined
    );
  }

  get backlog(): Backlog {
    const { backlog } = this.#pipeline;
    // While there is a stream, no new message enters the pipeline, so it does not stay full.
    return backlog === "full" && this.#messages.isWorking ? "some" : backlog;
  }

  get isClean(): boolean {
    return this.#appends.isClean && this.#messages.isClean;
  }

  start(): void {
    for (const reader of this.#readers) reader.start();
  }

  stop(): void {
    for (const reader of this.#readers) reader.stop();
    this.#appends.stop();
    this.#messages.stop();
    this.#pipeline.stop();
    for (const snapshot of this.#snapshots) snapshot.stop();
    this.#snapshots.clear();
  }

  writer(channel: StreamChannel): StreamWriter {
    return channel === "append" ? this.#appends : this.#messages;
  }

  /**
   * Sends a message over the best available channel, as rafthttp does. AppendEntries messages use the append
   * stream if it is connected. Otherwise a message uses the general message stream or, if that is down too,
   * an individual HTTP request (the pipeline). A snapshot gets its own connection.
   */
  send(message: Message, bytes: number, heartbeatId: HeartbeatId | undefined): void {
    const { type } = message;
    if (type === "InstallSnapshot") {
      this.#sendSnapshot(message, bytes);
      return;
    }
    let isAccepted: boolean;
    if (type === "AppendEntries" && this.#appends.isWorking)
      isAccepted = this.#appends.send(message, bytes, heartbeatId);
    else if (this.#messages.isWorking) isAccepted = this.#messages.send(message, bytes, heartbeatId);
    else isAccepted = this.#pipeline.send({ message, bytes, heartbeatId });
    if (!isAccepted) this.#context.after(0, this.#reportUnreachable);
  }

  readonly #reportUnreachable = (): void => this.#context.upcalls.unreachable(this.#member);

  #sendSnapshot(message: InstallSnapshot, bytes: number): void {
    const post = new SnapshotPost(this.#context, this.#member, this.status, message, bytes, (done) =>
      this.#snapshots.delete(done),
    );
    this.#snapshots.add(post);
    post.start(this.#host);
  }
}

class Remote {
  readonly #pipeline: Pipeline;

  constructor(context: PeerContext, member: MemberNumber, host: HostId) {
    this.#pipeline = new Pipeline(context, member, host, new PeerStatus(context));
  }

  /** Silently drops the message if the pipeline's buffer is full. */
  send(message: Message, bytes: number, heartbeatId: HeartbeatId | undefined): void {
    this.#pipeline.send({ message, bytes, heartbeatId });
  }

  stop(): void {
    this.#pipeline.stop();
  }
}
