/**
 * One end of a connection: the socket that a process holds, and the kernel's side of it that sends.
 *
 * How long members cannot talk after a cut link is healed is not the cut's length but the kernel's: it tries again after
 * waits that double, and until the next try the stream stands still. So retransmission has to be simulated to the
 * millisecond; but a group sends thousands of items a second on healthy lines, and playing their packets and
 * acknowledgements would cost several events for each of them, to no effect. Therefore: where nothing is cut
 * or lost an item costs one event, its arrival; acknowledgements are times kept beside the items, and are looked at when
 * something goes wrong. Rules: RFC 6298 (retransmission), Linux' tcp_input.c and tcp_timer.c.
 */
import { assert } from "../../base/assert.js";
import type { Micros } from "../../base/units/time.js";
import type { HostId } from "../model.js";
import { ACCEPT, type Dial, type EndEvents, EndState, EndTimer, FIN, PULSE, type Segment } from "./kernel.js";
import type { TcpPath } from "./path.js";
import { Pulses } from "./pulses.js";
import { RetransmissionTimer } from "./retransmission-timer.js";
import { SendQueue } from "./send-queue.js";
import { EndTimers } from "./timers.js";
import type { Beat, CloseReason, Socket, SocketOwner } from "./types.js";
import { packetsAdded, SendWindow } from "./window.js";

/** Later packets that make a loss certain (RFC 5681). */
const DUPLICATE_ACKS = 3;

/** How often something was noticed, over all connections of a network. */
export interface TcpTally {
  retransmissions: number;
  fastRetransmissions: number;
  resets: number;
  refusals: number;
  dialTimeouts: number;
  keepAliveProbes: number;
  /** Retransmissions or keep-alives that went unanswered for too long. */
  timeouts: number;
}

/** What an end needs of its network. */
export interface EndHost extends EndEvents {
  readonly tally: TcpTally;
  /** The dialled end hears the handshake's last packet: whether a process takes it. */
  accept(end: TcpEnd): boolean;
  /** A packet reached an end that its kernel does not know. */
  answerUnknown(sender: TcpEnd): void;
  /** The connection is over for both; the owner of `told`, if any, hears why. */
  destroy(told: TcpEnd, reason: CloseReason): void;
  /** Nothing answered this end for too long: it alone gives up. */
  giveUp(end: TcpEnd): void;
  /** Closed by its process. */
  leave(end: TcpEnd): void;
}

export class TcpEnd implements Socket {
  readonly local: HostId;
  readonly remote: HostId;
  /** From this end to the other, and back. */
  readonly path: TcpPath;
  readonly back: TcpPath;
  readonly isDialler: boolean;
  /** Names the end in events. */
  readonly id: number;
  readonly timers: EndTimers;
  readonly pulses: Pulses;
  state: number = EndState.CONNECTING;
  owner: SocketOwner | undefined;
  /** When the last item of this end arrived at the other. */
  deliveredUs: Micros = 0;
  /** Something reached this end that is no item: an answered probe, a pulse. */
  heardUs: Micros = 0;
  probes = 0;
  /** Since when both paths carry. */
  healthySinceUs: Micros = 0;
  /** Of an end that dials or has dialled. */
  dial: Dial | undefined;
  readonly #host: EndHost;
  readonly #queue = new SendQueue();
  readonly #window = new SendWindow();
  readonly #retransmission: RetransmissionTimer;
  #other: TcpEnd | undefined;
  /** Of the arrivals that are still to come. */
  #epoch: number;
  #lastArrivalUs: Micros = Number.NEGATIVE_INFINITY;
  /** Something unacknowledged may be lost: the retransmission timer runs. */
  #isStalled = false;
  #packetsBehindHole = 0;

  constructor(id: number, host: EndHost, path: TcpPath, back: TcpPath, isDialler: boolean) {
    this.id = id;
    this.#host = host;
    this.path = path;
    this.back = back;
    this.local = path.from;
    this.remote = path.to;
    this.isDialler = isDialler;
    this.timers = new EndTimers(host, id);
    this.pulses = new Pulses(this.timers, path, back);
    this.#retransmission = new RetransmissionTimer(this.timers, path, back);
    this.#epoch = host.stamp();
  }

  get other(): TcpEnd {
    assert(this.#other !== undefined, "a connection has two ends");
    return this.#other;
  }

  set other(end: TcpEnd) {
    this.#other = end;
  }

  get isOpen(): boolean {
    return this.state === EndState.OPEN;
  }

  get isStalled(): boolean {
    return this.#isStalled;
  }

  /** Whether everything that is sent now is answered as a matter of course. */
  get isHealthy(): boolean {
    return this.isOpen && this.other.isOpen && this.path.carries && this.back.carries;
  }

  get isClean(): boolean {
    return this.isHealthy && !this.#isStalled;
  }

  get unacknowledgedBytes(): number {
    this.#forgetAcknowledged(this.#host.clock.now);
    return this.#queue.bytes;
  }

  get hasUnacknowledged(): boolean {
    this.#forgetAcknowledged(this.#host.clock.now);
    return this.#queue.head !== undefined;
  }

  /** When this end's kernel last heard from the other, as far as items and acknowledgements tell. */
  get lastHeardUs(): Micros {
    this.#forgetAcknowledged(this.#host.clock.now);
    return Math.max(this.heardUs, this.other.deliveredUs, this.#queue.lastAckUs);
  }

  // What the process does.

  send(item: NonNullable<unknown>, bytes: number, beat?: Beat | undefined): void {
    assert(this.state === EndState.OPEN, "sent on a socket that is not open");
    this.push(item, bytes, beat);
  }

  pulse(periodUs: Micros, startUs: Micros, bytes: number): void {
    assert(periodUs > 0, "a pulse has a period");
    this.pulses.start(periodUs, startUs, bytes);
    if (!this.isClean) this.pulses.armNext(this.#host.clock.now);
  }

  canPass(everyUs: Micros, spreadUs: Micros): boolean {
    return this.#window.canPass(everyUs, spreadUs, this.path.meanUs + this.back.meanUs);
  }

  passed(items: number, everyUs: Micros, lastUs: Micros, arriveUs: Micros): void {
    this.deliveredUs = arriveUs;
    this.#lastArrivalUs = arriveUs;
    this.#queue.lastAckUs = arriveUs + this.back.meanUs;
    this.#window.passed(items, everyUs, lastUs, this.path.meanUs + this.back.meanUs);
  }

  close(): void {
    this.#host.leave(this);
  }

  // What is sent, and arrives.

  push(item: NonNullable<unknown>, bytes: number, beat: Beat | undefined): void {
    const now = this.#host.clock.now;
    this.#forgetAcknowledged(now);
    const segment = this.#queue.add(item, bytes, beat, now);
    if (this.#isStalled) this.#sendBehind(this.#queue.length - 1, now);
    else this.#launch(segment, now, this.#window.packetsInBurst(bytes, now));
  }

  /** Sends a segment before which everything has arrived or is under way. */
  #launch(segment: Segment, now: Micros, packets: number): void {
    const { path, back } = this;
    const departUs = this.#window.departUs(now, packets, path.meanUs + back.meanUs);
    segment.sentUs = departUs;
    if (!path.carries || (path.loss > 0 && this.#isLost(segment, packets))) {
      this.#stall(departUs);
      return;
    }
    const arriveUs = Math.max(this.#lastArrivalUs, departUs + path.delayUs(segment.beat));
    segment.arriveUs = arriveUs;
    this.#lastArrivalUs = arriveUs;
    this.#queue.launched();
    this.#host.scheduleArrival(arriveUs, this.id, this.#epoch);
    if (back.carries) segment.ackUs = arriveUs + back.meanUs;
    else this.#stall(departUs);
  }

  /** A pulse is never lost: it is not sent while nothing is wrong, and nobody waits for it. */
  #isLost(segment: Segment, packets: number): boolean {
    const { item, beat, wasLost } = segment;
    if (item === PULSE) return false;
    if (beat === undefined || wasLost) return this.path.loses(packets);
    segment.wasLost = this.path.losesBeat(beat);
    return segment.wasLost;
  }

  /** Whether arrivals of that time are still to come. */
  isExpecting(epoch: number): boolean {
    return epoch === this.#epoch && this.#queue.isExpecting;
  }

  /** An item of this end arrives at the other. */
  arrive(epoch: number): void {
    const segment = epoch === this.#epoch ? this.#queue.arrived() : undefined;
    if (segment === undefined) return;
    const now = this.#host.clock.now;
    this.deliveredUs = now;
    if (this.#isStalled && segment.ackUs === Number.POSITIVE_INFINITY && this.back.carries)
      segment.ackUs = now + this.back.meanUs;
    this.#deliver(segment);
  }

  /** Hands an arrived item to the other end's owner, or to its kernel. */
  #deliver(segment: Segment): void {
    const item = segment.item;
    const other = this.other;
    if (item === ACCEPT) {
      if (!this.#host.accept(other)) this.#host.answerUnknown(this);
      return;
    }
    if (item === FIN) {
      this.#host.destroy(other, "closed");
      return;
    }
    if (other.state !== EndState.OPEN) {
      this.#host.answerUnknown(this);
      return;
    }
    if (item === PULSE) return;
    // Owners that know no beats have no use for a third argument that is undefined.
    if (segment.beat === undefined) other.owner?.received(other, item);
    else other.owner?.received(other, item, segment.beat);
  }

  #forgetAcknowledged(now: Micros): void {
    if (!this.#isStalled) this.#queue.forget(now);
    else if (this.#retransmission.tries === 0 && this.#queue.forgetCumulatively(now)) this.#resume();
  }

  // What goes wrong.

  /** Packets of this end do not reach the other host from now on; those under way are lost. */
  forwardCut(): void {
    if (this.state === EndState.GONE) return;
    const now = this.#host.clock.now;
    this.#forgetAcknowledged(now);
    this.#epoch = this.#host.stamp();
    this.#queue.loseSegments(now);
    this.#lastArrivalUs = now;
    for (const timer of [EndTimer.HEAD, EndTimer.PROBE, EndTimer.SYN]) this.timers.disarm(timer);
    this.#stallIfUnacknowledged(now);
  }

  /** Acknowledgements do not come back from now on; those under way are lost. */
  backwardCut(): void {
    if (this.state === EndState.GONE) return;
    const now = this.#host.clock.now;
    this.#forgetAcknowledged(now);
    this.#queue.loseAcknowledgements();
    const { ACK, FAST, PROBE_ANSWER, SYN_ANSWER, RESET } = EndTimer;
    for (const timer of [ACK, FAST, PROBE_ANSWER, SYN_ANSWER, RESET]) this.timers.disarm(timer);
    this.#stallIfUnacknowledged(now);
  }

  /** The last pulse was unanswered when a path was cut: it is what the retransmission's clock starts from, if it is the first. */
  recallPulse(): void {
    const now = this.#host.clock.now;
    const pulse = this.isOpen ? this.pulses.unanswered(this.healthySinceUs, now) : undefined;
    if (pulse === undefined) return;
    this.#forgetAcknowledged(now);
    this.#queue.recall(pulse);
  }

  pulseDue(): void {
    if (this.state !== EndState.OPEN || this.isClean) return;
    this.push(PULSE, this.pulses.bytes, undefined);
    this.pulses.armNext(this.#host.clock.now);
  }

  #stallIfUnacknowledged(now: Micros): void {
    const { head } = this.#queue;
    if (head !== undefined) this.#stall(Math.min(head.sentUs, now));
  }

  #stall(sinceUs: Micros): void {
    if (this.#isStalled) return;
    const now = this.#host.clock.now;
    this.#isStalled = true;
    this.#packetsBehindHole = 0;
    this.#retransmission.start(sinceUs, now);
    this.pulses.play(now);
  }

  /**
   * Sends a segment, by its place, while something before it is unacknowledged for longer than it should be. False: the
   * window has no room for it, nor for any behind it.
   */
  #sendBehind(place: number, now: Micros): boolean {
    // After a timeout the window is one packet, the head: all else waits.
    if (this.#retransmission.tries > 0) return false;
    if (!this.#window.hasRoomFor(this.#queue.packetsUpTo(place))) return false;
    const segment = this.#queue.at(place);
    this.#retransmission.postpone(now);
    if (this.#queue.pending === place) {
      this.#launch(segment, now, segment.packets);
      return true;
    }
    segment.sentUs = now;
    if (!this.path.carries || this.path.loses(segment.packets)) return true;
    segment.isBehindHole = true;
    segment.arriveUs = now + this.path.delayUs(segment.beat);
    this.#countBehindHole(segment);
    return true;
  }

  #countBehindHole(segment: Segment): void {
    const before = this.#packetsBehindHole;
    this.#packetsBehindHole += segment.packets;
    if (before >= DUPLICATE_ACKS || this.#packetsBehindHole < DUPLICATE_ACKS || !this.back.carries) return;
    this.timers.arm(EndTimer.FAST, Math.max(this.#host.clock.now, segment.arriveUs) + this.back.meanUs);
  }

  // How it is mended.

  /** No answer within the timeout: the head is sent again, if there are tries left. */
  retransmit(): void {
    const now = this.#host.clock.now;
    this.#forgetAcknowledged(now);
    if (!this.#isStalled) return;
    const { path } = this;
    const head = this.#queue.head as Segment;
    if (this.#retransmission.tries === 0 && !this.#retransmission.isOver(head.sentUs, now)) {
      // What was unacknowledged first has been acknowledged since; the clock is the next one's.
      this.#retransmission.start(head.sentUs, now);
      return;
    }
    if (this.#retransmission.isExhausted(this.isOpen)) {
      this.#host.giveUp(this);
      return;
    }
    this.#host.tally.retransmissions++;
    this.timers.disarm(EndTimer.FAST);
    if (path.carries && !path.loses(head.packets))
      this.timers.arm(EndTimer.HEAD, Math.max(this.#lastArrivalUs, now + path.delayUs()));
    this.#retransmission.backOff(now);
  }

  /** The retransmitted head reached the other host. */
  headArrives(): void {
    const { state } = this.other;
    if (state !== EndState.OPEN && state !== EndState.CONNECTING) {
      // A goodbye needs no answer: an orphan's other end is unknown there, and that settles it as well.
      this.#host.answerUnknown(this);
      return;
    }
    const now = this.#host.clock.now;
    if (this.back.carries) this.timers.arm(EndTimer.ACK, now + this.back.delayUs());
    if (!this.#queue.isHeadMissing) return;
    // The epoch tells whether an owner that is called here ended the connection.
    const epoch = this.#epoch;
    let next = this.#queue.next;
    while (next !== undefined) {
      this.deliveredUs = now;
      this.#queue.filled();
      this.#deliver(next);
      if (epoch !== this.#epoch) return;
      next = this.#queue.next;
      if (next?.isBehindHole !== true || next.arriveUs > now) return;
    }
  }

  /** The acknowledgement of a retransmitted head is back: the path carries both ways, everything flows. */
  acknowledged(): void {
    const now = this.#host.clock.now;
    this.#queue.acknowledged(now);
    this.#window.restart(now);
    this.#flow(now);
  }

  /** Duplicate acknowledgements told of a loss: what was lost is sent again at once. */
  fastRetransmit(): void {
    const now = this.#host.clock.now;
    this.#forgetAcknowledged(now);
    if (!this.#isStalled || this.#retransmission.tries > 0) return;
    this.#host.tally.fastRetransmissions++;
    this.#window.shrink(now);
    this.#flow(now);
  }

  #resume(): void {
    this.#isStalled = false;
    this.#retransmission.stop();
    this.timers.disarm(EndTimer.FAST);
  }

  /** Sends everything that waits, in order; what the receiver keeps behind the hole comes out when its turn is there. */
  #flow(now: Micros): void {
    this.#resume();
    this.timers.disarm(EndTimer.HEAD);
    if (this.back.carries) this.#queue.acknowledgeAgain(now, this.back.meanUs);
    // What waited leaves as one stream of bytes: small items share packets (tcp_sendmsg, tcp_retrans_try_collapse).
    let waitedBytes = 0;
    let hasRoom = true;
    for (let i = this.#queue.pending; i < this.#queue.length; i++) {
      const segment = this.#queue.at(i);
      if (!this.#isStalled && segment.isBehindHole) this.#release(segment, now);
      else if (!this.#isStalled) {
        this.#launch(segment, now, packetsAdded(waitedBytes, segment.bytes));
        waitedBytes += segment.bytes;
      } else if (segment.isBehindHole) this.#countBehindHole(segment);
      else if (hasRoom) hasRoom = this.#sendBehind(i, now);
    }
  }

  #release(segment: Segment, now: Micros): void {
    segment.isBehindHole = false;
    segment.arriveUs = Math.max(this.#lastArrivalUs, segment.arriveUs, now);
    this.#lastArrivalUs = segment.arriveUs;
    this.#queue.launched();
    this.#host.scheduleArrival(segment.arriveUs, this.id, this.#epoch);
    if (this.back.carries) segment.ackUs = segment.arriveUs + this.back.meanUs;
    else this.#stall(segment.sentUs);
  }

  // How it ends.

  /** The kernel knows the connection no more: nothing more is sent, what left the host before still arrives. */
  vanish(): void {
    this.state = EndState.GONE;
    this.owner = undefined;
    for (let timer = 0; timer < EndTimer.COUNT; timer++) this.timers.disarm(timer);
    this.#queue.stop(this.#host.clock.now);
    this.#isStalled = false;
  }

  /** The connection is over for both ends: nothing arrives any more. */
  forget(): void {
    this.vanish();
    this.#epoch = this.#host.stamp();
    this.#queue.clear();
  }
}
