/**
 * One endpoint of a TCP connection: the socket that a process holds and the kernel state that sends its data.
 *
 * After a network partition heals, members stay disconnected until the kernel's next retransmission, and the
 * retransmission timeout doubles each time. Retransmission must therefore be simulated to the millisecond.
 * However, a group sends thousands of items (application messages) per second over healthy links, and
 * simulating their packets and ACKs would cost several events each without changing the result.
 *
 * On a healthy connection, an item therefore costs one event: its arrival. The time of its ACK is stored with
 * it and is examined only when something goes wrong. An endpoint is stalled while unacknowledged data may
 * have been lost; only then does the retransmission timer run. The head is the oldest unacknowledged segment,
 * and a hole is a lost segment that later segments have overtaken. The rules follow RFC 6298 and Linux's
 * tcp_input.c and tcp_timer.c.
 */
import { assert } from "../../base/assert.ts";
import type { Micros } from "../../base/units/time.ts";
import type { HostId } from "../model.ts";
import {
  ACCEPT,
  type Dial,
  EndpointState,
  EndpointTimer,
  FIN,
  type KernelEvents,
  PING,
  type Segment,
} from "./kernel.ts";
import type { TcpPath } from "./path.ts";
import { Pings } from "./pings.ts";
import { RetransmissionTimer } from "./retransmission-timer.ts";
import { SendQueue } from "./send-queue.ts";
import { EndpointTimers } from "./timers.ts";
import type { CloseReason, HeartbeatId, Socket, SocketOwner } from "./types.ts";
import { packetsAdded, SendWindow } from "./window.ts";

/** The number of duplicate ACKs that triggers a fast retransmit (RFC 5681). */
const DUPLICATE_ACKS = 3;

/** Event counts over all connections of a network. */
export interface TcpCounters {
  retransmissions: number;
  fastRetransmissions: number;
  resets: number;
  refusals: number;
  dialTimeouts: number;
  keepAliveProbes: number;
  /** Connections dropped because retransmissions or keep-alive probes went unanswered. */
  timeouts: number;
}

/** What an endpoint needs from its network. */
export interface Kernel extends KernelEvents {
  readonly counters: TcpCounters;
  /**
   * Handles the final packet of the handshake at the dialled endpoint. Returns whether a process accepted the
   * connection.
   */
  accept(endpoint: TcpEndpoint): boolean;
  /** Responds with a reset to a packet for a connection that the receiving kernel does not know. */
  sendReset(sender: TcpEndpoint): void;
  /** Removes the connection and passes the reason to the owner of `notified`, if it has one. */
  destroy(notified: TcpEndpoint, reason: CloseReason): void;
  /** Drops this endpoint after a timeout, without notifying the other. */
  timeOut(endpoint: TcpEndpoint): void;
  /** Closes the endpoint at the request of its process. */
  close(endpoint: TcpEndpoint): void;
}

export class TcpEndpoint implements Socket {
  readonly local: HostId;
  readonly remote: HostId;
  /** The paths from this endpoint to the other and back. */
  readonly path: TcpPath;
  readonly reversePath: TcpPath;
  readonly isDialler: boolean;
  /** Identifies the endpoint in events. */
  readonly id: number;
  readonly timers: EndpointTimers;
  readonly pings: Pings;
  state: number = EndpointState.CONNECTING;
  owner: SocketOwner | undefined;
  /** The time at which the last message sent by this endpoint arrived at the other endpoint. */
  deliveredUs: Micros = 0;
  /**
   * The time at which this endpoint last received something other than an application message, such as a
   * keep-alive response or a ping.
   */
  receivedUs: Micros = 0;
  probes = 0;
  /** The time since which both paths have been up. */
  healthySinceUs: Micros = 0;
  /** The state of the dial that opened the connection. It is undefined on the accepting endpoint. */
  dial: Dial | undefined;
  readonly #kernel: Kernel;
  readonly #queue = new SendQueue();
  readonly #window = new SendWindow();
  readonly #retransmission: RetransmissionTimer;
  #peer: TcpEndpoint | undefined;
  /**
   * The generation number that this endpoint's arrival events carry. Changing it invalidates the events that
   * are already scheduled.
   */
  #epoch: number;
  #lastArrivalUs: Micros = Number.NEGATIVE_INFINITY;
  /** Whether unacknowledged data may have been lost, so that the retransmission timer is running. */
  #isStalled = false;
  #stalledSinceUs: Micros = 0;
  #packetsBehindHole = 0;

  constructor(id: number, kernel: Kernel, path: TcpPath, reversePath: TcpPath, isDialler: boolean) {
    this.id = id;
    this.#kernel = kernel;
    this.path = path;
    this.reversePath = reversePath;
    this.local = path.from;
    this.remote = path.to;
    this.isDialler = isDialler;
    this.timers = new EndpointTimers(kernel, id);
    this.pings = new Pings(this.timers, path, reversePath);
    this.#retransmission = new RetransmissionTimer(this.timers, path, reversePath);
    this.#epoch = kernel.generation();
  }

  takeOver(warm: TcpEndpoint): boolean {
    this.#window.takeOver(warm.#window);
    return this.path.from === warm.path.from && this.path.to === warm.path.to;
  }

  get peer(): TcpEndpoint {
    assert(this.#peer !== undefined, "the endpoint has no peer");
    return this.#peer;
  }

  set peer(endpoint: TcpEndpoint) {
    this.#peer = endpoint;
  }

  get isOpen(): boolean {
    return this.state === EndpointState.OPEN;
  }

  get isStalled(): boolean {
    return this.#isStalled;
  }

  get stalledSinceUs(): Micros {
    return this.#stalledSinceUs;
  }

  /** Whether both endpoints are open and both paths are up. */
  get isHealthy(): boolean {
    return this.isOpen && this.peer.isOpen && this.path.isUp && this.reversePath.isUp;
  }

  get isClean(): boolean {
    return this.isHealthy && !this.#isStalled;
  }

  /**
   * Whether a path is down, and no retransmission can deliver anything. If only the ACKs are lost, the oldest
   * unacknowledged segment can still arrive once.
   */
  get isCutOff(): boolean {
    if (!this.path.isUp) return true;
    return !this.reversePath.isUp && (this.#queue.next === undefined || !this.#queue.isHeadMissing);
  }

  get sendsOnlyHeartbeats(): boolean {
    return this.#queue.awaitsOnlyHeartbeats;
  }

  get unacknowledgedBytes(): number {
    this.#dropAcknowledged(this.#kernel.clock.now);
    return this.#queue.bytes;
  }

  get hasUnacknowledged(): boolean {
    this.#dropAcknowledged(this.#kernel.clock.now);
    return this.#queue.head !== undefined;
  }

  /** When this endpoint's kernel last received anything from the other. */
  get lastReceivedUs(): Micros {
    this.#dropAcknowledged(this.#kernel.clock.now);
    return Math.max(this.receivedUs, this.peer.deliveredUs, this.#queue.lastAckUs);
  }

  // The Socket interface.

  send(item: NonNullable<unknown>, bytes: number, heartbeatId?: HeartbeatId | undefined): void {
    assert(this.state === EndpointState.OPEN, "sent on a socket that is not open");
    this.push(item, bytes, heartbeatId);
  }

  startPings(periodUs: Micros, startUs: Micros, bytes: number): void {
    assert(periodUs > 0, "the ping period must be positive");
    this.pings.start(periodUs, startUs, bytes);
    if (!this.isClean) this.pings.armNext(this.#kernel.clock.now);
  }

  sendPadding(bytes: number): void {
    this.push(PING, bytes, undefined);
  }

  canSkip(everyUs: Micros, spreadUs: Micros): boolean {
    return this.#window.canSkip(everyUs, spreadUs, this.path.meanUs + this.reversePath.meanUs);
  }

  recordSkipped(items: number, everyUs: Micros, lastUs: Micros, arriveUs: Micros): void {
    this.deliveredUs = arriveUs;
    this.#lastArrivalUs = arriveUs;
    this.#queue.lastAckUs = arriveUs + this.reversePath.meanUs;
    this.#window.recordSkipped(items, everyUs, lastUs, this.path.meanUs + this.reversePath.meanUs);
  }

  close(): void {
    this.#kernel.close(this);
  }

  // Sending and delivery.

  push(item: NonNullable<unknown>, bytes: number, heartbeatId: HeartbeatId | undefined): void {
    const now = this.#kernel.clock.now;
    this.#dropAcknowledged(now);
    const segment = this.#queue.add(item, bytes, heartbeatId, now);
    if (this.#isStalled) this.#sendWhileStalled(this.#queue.length - 1, now);
    else this.#transmit(segment, now, this.#window.packetsInBurst(bytes, now));
  }

  /** Transmits a segment whose predecessors have all arrived or are in flight. */
  #transmit(segment: Segment, now: Micros, packets: number): void {
    const { path, reversePath } = this;
    const departUs = this.#window.departUs(now, packets, path.meanUs + reversePath.meanUs);
    segment.sentUs = departUs;
    if (!path.isUp || (path.loss > 0 && this.#isLost(segment, packets))) {
      this.#stall(departUs);
      return;
    }
    const arriveUs = Math.max(this.#lastArrivalUs, departUs + path.delayUs(segment.heartbeatId));
    segment.arriveUs = arriveUs;
    this.#lastArrivalUs = arriveUs;
    this.#queue.markInFlight();
    this.#kernel.scheduleArrival(arriveUs, this.id, this.#epoch);
    if (reversePath.isUp) segment.ackUs = arriveUs + reversePath.meanUs;
    else this.#stall(departUs);
  }

  /**
   * Decides whether a segment is randomly lost. Pings (rafthttp's link heartbeats) are exempt, because they
   * are not simulated on a healthy connection and nothing waits for them.
   */
  #isLost(segment: Segment, packets: number): boolean {
    const { item, heartbeatId, wasLost } = segment;
    if (item === PING) return false;
    if (heartbeatId === undefined || wasLost) return this.path.loses(packets);
    segment.wasLost = this.path.losesHeartbeat(heartbeatId);
    return segment.wasLost;
  }

  /** Whether a scheduled arrival event with this generation number (`epoch`) is still valid. */
  isExpecting(epoch: number): boolean {
    return epoch === this.#epoch && this.#queue.hasInFlight;
  }

  /** Handles the arrival of this endpoint's oldest in-flight segment at the other endpoint. */
  arrive(epoch: number): void {
    const segment = epoch === this.#epoch ? this.#queue.arrived() : undefined;
    if (segment === undefined) return;
    const now = this.#kernel.clock.now;
    this.deliveredUs = now;
    if (this.#isStalled && segment.ackUs === Number.POSITIVE_INFINITY && this.reversePath.isUp)
      segment.ackUs = now + this.reversePath.meanUs;
    this.#deliver(segment);
  }

  /**
   * Delivers an arrived segment. An application message goes to the process that owns the other endpoint. The
   * handshake's final ACK and a FIN are handled by that endpoint's kernel.
   */
  #deliver(segment: Segment): void {
    const item = segment.item;
    const peer = this.peer;
    if (item === ACCEPT) {
      if (!this.#kernel.accept(peer)) this.#kernel.sendReset(this);
      return;
    }
    if (item === FIN) {
      this.#kernel.destroy(peer, "closed");
      return;
    }
    if (peer.state !== EndpointState.OPEN) {
      this.#kernel.sendReset(this);
      return;
    }
    if (item === PING) return;
    // Without a heartbeat id, call `received` with two arguments instead of passing undefined as the third.
    if (segment.heartbeatId === undefined) peer.owner?.received(peer, item);
    else peer.owner?.received(peer, item, segment.heartbeatId);
  }

  #dropAcknowledged(now: Micros): void {
    if (!this.#isStalled) this.#queue.dropAcknowledged(now);
    else if (this.#retransmission.tries === 0 && this.#queue.dropCumulativelyAcknowledged(now))
      this.#clearStall();
  }

  // Failures.

  /** Handles the outgoing path going down. Packets in flight are lost. */
  onPathDown(): void {
    if (this.state === EndpointState.GONE) return;
    const now = this.#kernel.clock.now;
    this.#dropAcknowledged(now);
    this.#epoch = this.#kernel.generation();
    this.#queue.loseSegments(now);
    this.#lastArrivalUs = now;
    for (const timer of [EndpointTimer.HEAD, EndpointTimer.PROBE, EndpointTimer.SYN])
      this.timers.disarm(timer);
    this.#stallIfUnacknowledged(now);
  }

  /** Handles the reverse path going down. ACKs in flight are lost. */
  onReversePathDown(): void {
    if (this.state === EndpointState.GONE) return;
    const now = this.#kernel.clock.now;
    this.#dropAcknowledged(now);
    this.#queue.loseAcknowledgements();
    const { ACK, FAST, PROBE_RESPONSE, SYN_RESPONSE, RESET } = EndpointTimer;
    for (const timer of [ACK, FAST, PROBE_RESPONSE, SYN_RESPONSE, RESET]) this.timers.disarm(timer);
    this.#stallIfUnacknowledged(now);
  }

  /**
   * Called when a path goes down. Pings are not simulated while the connection is healthy, but the last one
   * might still have been waiting for its ACK. If so, and if it is older than all other unacknowledged
   * segments, it is added to the send queue, so that the retransmission timer starts from it.
   */
  queueUnacknowledgedPing(): void {
    const now = this.#kernel.clock.now;
    const ping = this.isOpen ? this.pings.unacknowledged(this.healthySinceUs, now) : undefined;
    if (ping === undefined) return;
    this.#dropAcknowledged(now);
    this.#queue.insertSkipped(ping);
  }

  sendPing(): void {
    if (this.state !== EndpointState.OPEN || this.isClean) return;
    this.push(PING, this.pings.bytes, undefined);
    this.pings.armNext(this.#kernel.clock.now);
  }

  #stallIfUnacknowledged(now: Micros): void {
    const { head } = this.#queue;
    if (head !== undefined) this.#stall(Math.min(head.sentUs, now));
  }

  #stall(sinceUs: Micros): void {
    if (this.#isStalled) return;
    const now = this.#kernel.clock.now;
    this.#isStalled = true;
    this.#stalledSinceUs = now;
    this.#packetsBehindHole = 0;
    this.#retransmission.start(sinceUs, now);
    this.pings.startSending(now);
  }

  /**
   * Sends the queued segment at `position` while earlier data may have been lost. Returns false if the
   * congestion window has no space for the segment, and therefore none for later segments.
   */
  #sendWhileStalled(position: number, now: Micros): boolean {
    // After a retransmission timeout, the congestion window is one packet, so only the oldest unacknowledged
    // segment is sent.
    if (this.#retransmission.tries > 0) return false;
    if (!this.#window.allows(this.#queue.packetsUpTo(position))) return false;
    const segment = this.#queue.at(position);
    this.#retransmission.postpone(now);
    if (this.#queue.pending === position) {
      this.#transmit(segment, now, segment.packets);
      return true;
    }
    segment.sentUs = now;
    if (!this.path.isUp || this.path.loses(segment.packets)) return true;
    segment.isBehindHole = true;
    segment.arriveUs = now + this.path.delayUs(segment.heartbeatId);
    this.#countBehindHole(segment);
    return true;
  }

  #countBehindHole(segment: Segment): void {
    const before = this.#packetsBehindHole;
    this.#packetsBehindHole += segment.packets;
    if (before >= DUPLICATE_ACKS || this.#packetsBehindHole < DUPLICATE_ACKS || !this.reversePath.isUp)
      return;
    this.timers.arm(
      EndpointTimer.FAST,
      Math.max(this.#kernel.clock.now, segment.arriveUs) + this.reversePath.meanUs,
    );
  }

  // Recovery.

  /**
   * Handles the retransmission timeout. It resends the oldest unacknowledged segment (the head), or drops the
   * connection if no retries are left.
   */
  retransmit(): void {
    const now = this.#kernel.clock.now;
    this.#dropAcknowledged(now);
    if (!this.#isStalled) return;
    const { path } = this;
    const head = this.#queue.head as Segment;
    if (this.#retransmission.tries === 0 && !this.#retransmission.hasExpired(head.sentUs, now)) {
      // The segment that started the timer has since been acknowledged, so restart the timer for the oldest
      // segment that is still unacknowledged.
      this.#retransmission.start(head.sentUs, now);
      return;
    }
    if (this.#retransmission.isExhausted(this.isOpen)) {
      this.#kernel.timeOut(this);
      return;
    }
    this.#kernel.counters.retransmissions++;
    this.timers.disarm(EndpointTimer.FAST);
    if (path.isUp && !path.loses(head.packets))
      this.timers.arm(EndpointTimer.HEAD, Math.max(this.#lastArrivalUs, now + path.delayUs()));
    this.#retransmission.backOff(now);
  }

  /**
   * Handles the arrival at the other host of a retransmission of the oldest unacknowledged segment (the
   * head).
   */
  headArrives(): void {
    const { state } = this.peer;
    if (state !== EndpointState.OPEN && state !== EndpointState.CONNECTING) {
      // The other side has closed or forgotten the connection, so it responds with a reset. This also ends a
      // closed socket that is still retransmitting its FIN.
      this.#kernel.sendReset(this);
      return;
    }
    const now = this.#kernel.clock.now;
    if (this.reversePath.isUp) this.timers.arm(EndpointTimer.ACK, now + this.reversePath.delayUs());
    if (!this.#queue.isHeadMissing) return;
    // The receiving process may end the connection during a delivery. That changes `#epoch`, which stops the
    // loop.
    const epoch = this.#epoch;
    let next = this.#queue.next;
    while (next !== undefined) {
      this.deliveredUs = now;
      this.#queue.markHoleFilled();
      this.#deliver(next);
      if (epoch !== this.#epoch) return;
      next = this.#queue.next;
      if (next?.isBehindHole !== true || next.arriveUs > now) return;
    }
  }

  /**
   * Handles the ACK of a retransmitted segment. It shows that both directions work again, so sending resumes.
   */
  acknowledged(): void {
    const now = this.#kernel.clock.now;
    this.#queue.acknowledged(now);
    this.#window.restart(now);
    this.#resumeSending(now);
  }

  /** Handles duplicate ACKs by retransmitting the lost data immediately. */
  fastRetransmit(): void {
    const now = this.#kernel.clock.now;
    this.#dropAcknowledged(now);
    if (!this.#isStalled || this.#retransmission.tries > 0) return;
    this.#kernel.counters.fastRetransmissions++;
    this.#window.shrink(now);
    this.#resumeSending(now);
  }

  #clearStall(): void {
    this.#isStalled = false;
    this.#retransmission.stop();
    this.timers.disarm(EndpointTimer.FAST);
  }

  /**
   * Sends all waiting segments in order. A segment that the receiver has already buffered behind a lost one
   * is not sent again, but is delivered when its turn comes.
   */
  #resumeSending(now: Micros): void {
    this.#clearStall();
    this.timers.disarm(EndpointTimer.HEAD);
    if (this.reversePath.isUp) this.#queue.acknowledgeAgain(now, this.reversePath.meanUs);
    // Waiting data is sent as one byte stream, so small items share packets (tcp_sendmsg,
    // tcp_retrans_try_collapse).
    let waitedBytes = 0;
    let hasWindowSpace = true;
    for (let i = this.#queue.pending; i < this.#queue.length; i++) {
      const segment = this.#queue.at(i);
      if (!this.#isStalled && segment.isBehindHole) this.#deliverBuffered(segment, now);
      else if (!this.#isStalled) {
        this.#transmit(segment, now, packetsAdded(waitedBytes, segment.bytes));
        waitedBytes += segment.bytes;
      } else if (segment.isBehindHole) this.#countBehindHole(segment);
      else if (hasWindowSpace) hasWindowSpace = this.#sendWhileStalled(i, now);
    }
  }

  #deliverBuffered(segment: Segment, now: Micros): void {
    segment.isBehindHole = false;
    segment.arriveUs = Math.max(this.#lastArrivalUs, segment.arriveUs, now);
    this.#lastArrivalUs = segment.arriveUs;
    this.#queue.markInFlight();
    this.#kernel.scheduleArrival(segment.arriveUs, this.id, this.#epoch);
    if (this.reversePath.isUp) segment.ackUs = segment.arriveUs + this.reversePath.meanUs;
    else this.#stall(segment.sentUs);
  }

  // Teardown.

  /**
   * Removes this endpoint from its kernel. Nothing more is sent, but packets that already left the host still
   * arrive.
   */
  drop(): void {
    this.state = EndpointState.GONE;
    this.owner = undefined;
    for (let timer = 0; timer < EndpointTimer.COUNT; timer++) this.timers.disarm(timer);
    this.#queue.stop(this.#kernel.clock.now);
    this.#isStalled = false;
  }

  /**
   * Like {@link drop}, but also discards the packets in flight, because the connection has ended on both
   * sides.
   */
  discard(): void {
    this.drop();
    this.#epoch = this.#kernel.generation();
    this.#queue.clear();
  }
}
