/**
 * The long-lived streams between two members. The sending member has the writer, and the receiving member has
 * the reader, which dials.
 */

import { MILLISECOND, type Micros, SECOND } from "../../base/units/time.ts";
import type { Message } from "../../raft/messages.ts";
import { ETCD_LIMITS, type HostId, type MemberNumber } from "../model.ts";
import type { CloseReason, HeartbeatId, Redialler, Socket } from "../tcp/types.ts";
import {
  type OutgoingMessage,
  type PeerContext,
  PeerPurpose,
  type PeerStatus,
  REQUEST_HEADER_BYTES,
  STREAM_ACCEPTED,
  STREAM_GONE,
  STREAM_REFUSED,
  STREAM_REQUEST,
  type StreamChannel,
} from "./protocol.ts";

/** Maximum number of messages queued for a blocked writer (streamBufSize in rafthttp). */
const STREAM_BUFFER = 4096;
/** The size of rafthttp's link heartbeat (the keep-alive message on a stream), including its framing. */
const LINK_HEARTBEAT_BYTES = 20;
/** The framing overhead of a message in a chunked response. */
const FRAME_BYTES = 16;
/**
 * How many unacknowledged bytes the kernel accepts before a write blocks. This is Linux's initial send buffer
 * (87,040 bytes) minus its bookkeeping overhead.
 */
const SEND_BUFFER_BYTES = 55_000;
/**
 * A write fails after blocking for this long, which is the deadline on connections accepted by a peer
 * listener (ConnWriteTimeout in rafthttp).
 */
const WRITE_TIMEOUT_US: Micros = 5 * SECOND;
/**
 * After this many consecutive refused dials, further redials are no longer simulated one by one (see
 * tcp/redial.ts). By then, the last data that the peer's exited process sent has certainly arrived.
 */
const REFUSALS_BEFORE_SKIPPING = 2;
/** How often a blocked writer retries. */
const BLOCKED_POLL_US: Micros = 50 * MILLISECOND;

/** The background traffic that has entered the send buffer during the stall that began at `sinceUs`. */
interface BufferedBackground {
  readonly sinceUs: Micros;
  lastHeartbeatUs: Micros;
  heartbeatBytes: number;
  entryBytes: number;
}

/** The sending side of one stream. */
export class StreamWriter {
  readonly #context: PeerContext;
  readonly #member: MemberNumber;
  readonly #status: PeerStatus;
  /**
   * The time of the first link heartbeat (rafthttp's keep-alive message). Its ticker starts when the writer
   * is created, whether or not a connection is attached.
   */
  readonly #firstPingUs: Micros;
  #socket: Socket | undefined;
  #blocked: OutgoingMessage[] = [];
  #blockedSinceUs: Micros = 0;
  #background: BufferedBackground | undefined;

  constructor(context: PeerContext, member: MemberNumber, status: PeerStatus) {
    this.#context = context;
    this.#member = member;
    this.#status = status;
    this.#firstPingUs = context.nowUs + ETCD_LIMITS.streamHeartbeatUs;
  }

  get isWorking(): boolean {
    return this.#socket !== undefined;
  }

  /** Whether a message sent now is transmitted without waiting. */
  get isClean(): boolean {
    return this.#socket?.isClean === true && this.#blocked.length === 0;
  }

  get sendsOnlyHeartbeats(): boolean {
    return this.#socket?.sendsOnlyHeartbeats === true;
  }

  canSkip(everyUs: Micros, spreadUs: Micros): boolean {
    return this.#socket?.canSkip(everyUs, spreadUs) === true;
  }

  recordSkipped(messages: number, everyUs: Micros, lastUs: Micros, arriveUs: Micros): void {
    this.#socket?.recordSkipped(messages, everyUs, lastUs, arriveUs);
  }

  /**
   * Adds the bytes of skipped messages and link heartbeats to a stalled stream. If they fill the send buffer, a
   * write would have timed out during the skipped period.
   */
  recordSkippedWhileStalled(messages: number, bytes: number, forUs: Micros): void {
    const socket = this.#socket;
    if (socket?.isStalled !== true) return;
    const pings = Math.round(forUs / ETCD_LIMITS.streamHeartbeatUs);
    socket.sendPadding(messages * (bytes + FRAME_BYTES) + pings * LINK_HEARTBEAT_BYTES);
    if (messages > 0 && this.#isFull()) this.#context.after(0, () => this.#timeOut(socket));
  }

  /** Attaches a connection from the peer's reader, replacing the previous one. */
  attach(socket: Socket): void {
    this.#socket?.close();
    if (this.#blocked.length > 0) this.#dropBlocked();
    this.#socket = socket;
    this.#status.activate();
    socket.startPings(ETCD_LIMITS.streamHeartbeatUs, this.#firstPingUs, LINK_HEARTBEAT_BYTES);
  }

  /** Returns false if the buffer is full. Call it only while `isWorking` is true. */
  send(message: Message, bytes: number, heartbeatId: HeartbeatId | undefined): boolean {
    if (this.#socket?.isStalled === true) this.#addBackground(message, this.#socket.stalledSinceUs);
    if (this.#blocked.length === 0 && !this.#isFull()) {
      this.#socket?.send(message, bytes + FRAME_BYTES, heartbeatId);
      return true;
    }
    if (this.#blocked.length >= STREAM_BUFFER) return false;
    this.#blocked.push({ message, bytes, heartbeatId });
    if (this.#blocked.length === 1) {
      this.#blockedSinceUs = this.#context.nowUs;
      this.#retryBlockedLater(this.#socket);
    }
    return true;
  }

  /** Handles the kernel's report that the connection has closed. */
  closed(socket: Socket): void {
    if (socket === this.#socket) this.#disconnect();
  }

  stop(): void {
    this.#socket?.close();
    this.#socket = undefined;
    this.#blocked = [];
  }

  #isFull(): boolean {
    const socket = this.#socket;
    if (socket?.isStalled !== true) return false;
    const background = this.#background;
    const backgroundBytes =
      background?.sinceUs === socket.stalledSinceUs ? background.heartbeatBytes + background.entryBytes : 0;
    return socket.unacknowledgedBytes + backgroundBytes > SEND_BUFFER_BYTES;
  }

  /**
   * A heartbeat or its response stands for the background traffic since the previous one, but for at most one
   * heartbeat interval. An append carries all entries that the follower has missed since the stall began.
   */
  #addBackground({ type }: Message, sinceUs: Micros): void {
    const { nowUs, model } = this.#context;
    const rates = model.backgroundTraffic;
    if (rates === undefined) return;
    if (this.#background?.sinceUs !== sinceUs)
      this.#background = { sinceUs, lastHeartbeatUs: sinceUs, heartbeatBytes: 0, entryBytes: 0 };
    const background = this.#background;
    if (type === "AppendEntries") background.entryBytes = (rates.entries * (nowUs - sinceUs)) / SECOND;
    if (type !== "Heartbeat" && type !== "HeartbeatResponse") return;
    const rate = type === "Heartbeat" ? rates.heartbeats : rates.forwarded;
    background.heartbeatBytes +=
      (rate * Math.min(nowUs - background.lastHeartbeatUs, model.heartbeatUs)) / SECOND;
    background.lastHeartbeatUs = nowUs;
  }

  #retryBlockedLater(socket: Socket | undefined): void {
    this.#context.after(BLOCKED_POLL_US, () => {
      if (socket === undefined || socket !== this.#socket || this.#blocked.length === 0) return;
      let sent = 0;
      for (; sent < this.#blocked.length && !this.#isFull(); sent++) {
        const { message, bytes, heartbeatId } = this.#blocked[sent] as OutgoingMessage;
        socket.send(message, bytes + FRAME_BYTES, heartbeatId);
      }
      if (sent > 0) {
        this.#blocked.splice(0, sent);
        this.#blockedSinceUs = this.#context.nowUs;
      }
      if (this.#blocked.length === 0) return;
      if (this.#context.nowUs - this.#blockedSinceUs < WRITE_TIMEOUT_US) this.#retryBlockedLater(socket);
      else this.#timeOut(socket);
    });
  }

  #timeOut(socket: Socket): void {
    socket.close();
    this.closed(socket);
  }

  #disconnect(): void {
    this.#socket = undefined;
    this.#blocked = [];
    this.#status.deactivate();
    this.#context.upcalls.unreachable(this.#member);
  }

  #dropBlocked(): void {
    this.#blocked = [];
    this.#context.after(0, () => this.#context.upcalls.unreachable(this.#member));
  }
}

/**
 * The receiving side of a stream. It dials, requests the stream, and redials whenever the stream breaks. It
 * has no read deadline, so only TCP keep-alive detects a silent connection.
 */
export class StreamReader implements Redialler {
  readonly #context: PeerContext;
  readonly #purpose: PeerPurpose;
  readonly #host: HostId;
  readonly #status: PeerStatus;
  #socket: Socket | undefined;
  /** The time of the last retry. Retries are at least {@link ETCD_LIMITS.redialUs} apart. */
  #lastRetryUs: Micros = Number.NEGATIVE_INFINITY;
  /** Number of consecutive refused dials. */
  #refusals = 0;
  /**
   * While dials are certain to be refused, the network repeats them without simulating each one. This
   * function cancels those dials. It is undefined at other times.
   */
  #cancelRedial: (() => void) | undefined;
  #isStopped = false;

  constructor(context: PeerContext, channel: StreamChannel, host: HostId, status: PeerStatus) {
    this.#context = context;
    this.#purpose = new PeerPurpose(channel, context.self);
    this.#host = host;
    this.#status = status;
  }

  start(): void {
    this.#socket = this.#context.dial(this.#host, this.#purpose, this);
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelRedial?.();
    this.#socket?.close();
    this.#socket = undefined;
  }

  dialled(socket: Socket, sinceUs: Micros): void {
    this.#cancelRedial = undefined;
    this.#socket = socket;
    this.#lastRetryUs = sinceUs;
  }

  resumed(nextUs: Micros): void {
    this.#cancelRedial = undefined;
    this.#startAt(nextUs);
  }

  connected(socket: Socket): void {
    this.#refusals = 0;
    socket.send(STREAM_REQUEST, REQUEST_HEADER_BYTES);
  }

  received(socket: Socket, item: NonNullable<unknown>, heartbeatId?: HeartbeatId): void {
    if (item === STREAM_ACCEPTED) this.#status.activate();
    else if (item === STREAM_REFUSED || item === STREAM_GONE) {
      socket.close();
      this.#reconnect();
      if (item === STREAM_GONE) this.#context.upcalls.removed?.();
    } else this.#context.upcalls.received(item as Message, heartbeatId);
  }

  closed(_socket: Socket, reason: CloseReason): void {
    this.#refusals = reason === "refused" ? this.#refusals + 1 : 0;
    this.#reconnect();
  }

  #reconnect(): void {
    this.#socket = undefined;
    this.#status.deactivate();
    const atUs = Math.max(this.#context.nowUs, this.#lastRetryUs + ETCD_LIMITS.redialUs);
    if (this.#refusals >= REFUSALS_BEFORE_SKIPPING && !this.#isStopped)
      this.#cancelRedial = this.#context.redial(this.#host, this.#purpose, this, atUs);
    if (this.#cancelRedial === undefined) this.#startAt(atUs);
  }

  #startAt(atUs: Micros): void {
    this.#lastRetryUs = atUs;
    this.#context.after(atUs - this.#context.nowUs, () => {
      if (!this.#isStopped) this.start();
    });
  }
}
