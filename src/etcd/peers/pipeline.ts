/**
 * Sends messages as individual HTTP requests. A member uses this when it has no stream to a peer, and for
 * snapshots.
 */

import { type Micros, SECOND } from "../../base/units/time.ts";
import type { InstallSnapshot, Message } from "../../raft/messages.ts";
import type { HostId, MemberNumber } from "../model.ts";
import type { HeartbeatId, Socket, SocketOwner } from "../tcp/types.ts";
import {
  type OutgoingMessage,
  type PeerContext,
  PeerPurpose,
  type PeerStatus,
  POST_ACCEPTED,
  POST_REFUSED,
  REQUEST_HEADER_BYTES,
  RESPONSE_HEADER_BYTES,
} from "./protocol.ts";
import type { Backlog } from "./types.ts";

/**
 * Maximum concurrent requests to one peer (connPerPipeline in rafthttp) and maximum queued messages
 * (pipelineBufSize).
 */
const WORKERS = 4;
const BUFFER = 64;
/**
 * The server closes an idle connection after this long, because of its listener's read deadline
 * (ConnReadTimeout in rafthttp).
 */
export const POST_IDLE_TIMEOUT_US: Micros = 5 * SECOND;

export class Pipeline {
  readonly #context: PeerContext;
  readonly #member: MemberNumber;
  readonly #host: HostId;
  readonly #status: PeerStatus;
  /** Messages that wait for a worker. */
  readonly #waiting: OutgoingMessage[] = [];
  /**
   * Messages that one of the pipeline's workers has taken, and that wait for a connection to be established.
   */
  readonly #unconnected: OutgoingMessage[] = [];
  readonly #connections = new Set<PostConnection>();
  /** Idle connections. As in Go's HTTP client, the most recently used one is reused first. */
  readonly #idle: PostConnection[] = [];
  #busyWorkers = 0;

  constructor(context: PeerContext, member: MemberNumber, host: HostId, status: PeerStatus) {
    this.#context = context;
    this.#member = member;
    this.#host = host;
    this.#status = status;
  }

  /** Whether there is no request in flight and no connection. */
  get isIdle(): boolean {
    return this.#busyWorkers === 0 && this.#connections.size === 0;
  }

  get backlog(): Backlog {
    if (this.#busyWorkers < WORKERS) return "none";
    return this.#waiting.length >= BUFFER - WORKERS ? "full" : "some";
  }

  /** Returns false if the buffer is full. */
  send(outgoing: OutgoingMessage): boolean {
    if (this.#busyWorkers < WORKERS) this.#startRequest(outgoing);
    else if (this.#waiting.length < BUFFER) this.#waiting.push(outgoing);
    else return false;
    return true;
  }

  stop(): void {
    this.#waiting.length = 0;
    this.#unconnected.length = 0;
    this.#idle.length = 0;
    for (const connection of this.#connections) connection.close();
    this.#connections.clear();
  }

  #startRequest(outgoing: OutgoingMessage): void {
    this.#busyWorkers++;
    const idle = this.#idle.pop();
    if (idle !== undefined) {
      idle.post(outgoing);
      return;
    }
    this.#unconnected.push(outgoing);
    const connection = new PostConnection({
      onIdle: () => this.#onIdle(connection),
      onResponse: (isAccepted) => {
        this.#finished(isAccepted);
        if (!isAccepted) this.#context.upcalls.removed?.();
      },
      closed: (wasPosting, wasConnected) => this.#closed(connection, wasPosting, wasConnected),
    });
    this.#connections.add(connection);
    connection.dial(this.#context, this.#host, outgoing.heartbeatId);
  }

  #onIdle(connection: PostConnection): void {
    const next = this.#unconnected.shift();
    if (next === undefined) this.#idle.push(connection);
    else connection.post(next);
  }

  #closed(connection: PostConnection, wasPosting: boolean, wasConnected: boolean): void {
    this.#connections.delete(connection);
    const position = this.#idle.indexOf(connection);
    if (position >= 0) this.#idle.splice(position, 1);
    // Fail the request that was in progress. If the dial itself failed, fail the oldest message that waits
    // for a connection.
    if (wasPosting || (!wasConnected && this.#unconnected.shift() !== undefined)) this.#finished(false);
  }

  #finished(isAccepted: boolean): void {
    this.#busyWorkers--;
    if (isAccepted) this.#status.activate();
    else {
      this.#status.deactivate();
      this.#context.upcalls.unreachable(this.#member);
    }
    const next = this.#waiting.shift();
    if (next !== undefined) this.#startRequest(next);
  }
}

interface PostOwner {
  /** Called when the connection is established and after each response. */
  onIdle(): void;
  onResponse(isAccepted: boolean): void;
  closed(wasPosting: boolean, wasConnected: boolean): void;
}

class PostConnection implements SocketOwner {
  readonly #owner: PostOwner;
  #socket: Socket | undefined;
  #isConnected = false;
  #isPosting = false;

  constructor(owner: PostOwner) {
    this.#owner = owner;
  }

  dial(context: PeerContext, host: HostId, heartbeatId: HeartbeatId | undefined): void {
    this.#socket = context.dial(host, new PeerPurpose("post", context.self), this, heartbeatId);
  }

  post({ message, bytes, heartbeatId }: OutgoingMessage): void {
    this.#isPosting = true;
    this.#socket?.send(message, bytes + REQUEST_HEADER_BYTES, heartbeatId);
  }

  close(): void {
    this.#socket?.close();
  }

  connected(): void {
    this.#isConnected = true;
    this.#owner.onIdle();
  }

  received(_socket: Socket, response: NonNullable<unknown>): void {
    this.#isPosting = false;
    this.#owner.onIdle();
    this.#owner.onResponse(response === POST_ACCEPTED);
  }

  closed(): void {
    this.#owner.closed(this.#isPosting, this.#isConnected);
  }
}

/** The server side of one pipeline or snapshot connection. */
export class PostServer implements SocketOwner {
  readonly #context: PeerContext;
  readonly #idleTimeoutUs: Micros;
  readonly #isSenderAllowed: () => boolean;
  #lastUsedUs: Micros;
  #isClosed = false;

  /** The connection is closed after `idleTimeoutUs` without a request, or never if that is Infinity. */
  constructor(context: PeerContext, socket: Socket, idleTimeoutUs: Micros, isSenderAllowed: () => boolean) {
    this.#context = context;
    this.#idleTimeoutUs = idleTimeoutUs;
    this.#isSenderAllowed = isSenderAllowed;
    this.#lastUsedUs = context.nowUs;
    if (idleTimeoutUs < Number.POSITIVE_INFINITY) this.#closeLater(socket, idleTimeoutUs);
  }

  received(socket: Socket, item: NonNullable<unknown>, heartbeatId?: HeartbeatId): void {
    this.#lastUsedUs = this.#context.nowUs;
    const isAccepted = this.#isSenderAllowed();
    if (isAccepted) this.#context.upcalls.received(item as Message, heartbeatId);
    if (socket.isOpen) socket.send(isAccepted ? POST_ACCEPTED : POST_REFUSED, RESPONSE_HEADER_BYTES);
  }

  closed(): void {
    this.#isClosed = true;
  }

  #closeLater(socket: Socket, delayUs: Micros): void {
    this.#context.after(delayUs, () => {
      if (this.#isClosed || !socket.isOpen) return;
      const remainingUs = this.#lastUsedUs + this.#idleTimeoutUs - this.#context.nowUs;
      if (remainingUs > 0) this.#closeLater(socket, remainingUs);
      else socket.close();
    });
  }
}

/** The transfer of one snapshot to a peer. */
export class SnapshotPost implements SocketOwner {
  readonly #context: PeerContext;
  readonly #member: MemberNumber;
  readonly #status: PeerStatus;
  readonly #message: InstallSnapshot;
  readonly #bytes: number;
  readonly #done: (post: SnapshotPost) => void;
  #socket: Socket | undefined;

  constructor(
    context: PeerContext,
    member: MemberNumber,
    status: PeerStatus,
    message: InstallSnapshot,
    bytes: number,
    done: (post: SnapshotPost) => void,
  ) {
    this.#context = context;
    this.#member = member;
    this.#status = status;
    this.#message = message;
    this.#bytes = bytes;
    this.#done = done;
  }

  start(host: HostId): void {
    this.#socket = this.#context.dial(host, new PeerPurpose("snapshot", this.#context.self), this);
  }

  stop(): void {
    this.#socket?.close();
  }

  connected(socket: Socket): void {
    socket.send(this.#message, this.#bytes + REQUEST_HEADER_BYTES);
  }

  received(socket: Socket, response: NonNullable<unknown>): void {
    socket.close();
    this.#end(response === POST_ACCEPTED);
  }

  closed(): void {
    this.#end(false);
  }

  #end(isDelivered: boolean): void {
    this.#done(this);
    if (isDelivered) this.#status.activate();
    else {
      this.#status.deactivate();
      this.#context.upcalls.unreachable(this.#member);
    }
    this.#context.upcalls.snapshotSent(this.#member, isDelivered);
  }
}
