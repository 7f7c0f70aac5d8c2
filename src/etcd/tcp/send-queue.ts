/**
 * What an end was handed and does not know to have arrived, in order. A segment knows when its acknowledgement is back, so
 * acknowledgements cost no events: they are looked at when somebody asks.
 */
import type { Micros } from "../../units/time.js";
import { NOTHING, type Segment } from "./kernel.js";
import type { Beat } from "./types.js";
import { packetsOf } from "./window.js";

/** Segments forgotten at a time. */
const FORGET_BATCH = 64;

export class SendQueue {
  /** When an acknowledgement came back last. */
  lastAckUs: Micros = 0;
  // In order: [0, #acked) to be forgotten, [#acked, #delivered) arrived and unacknowledged as far as looked at,
  // [#delivered, #pending) under way with an event each, [#pending, length) waiting for a retransmission.
  readonly #segments: Segment[] = [];
  #acked = 0;
  #delivered = 0;
  #pending = 0;
  /** Those that nobody needs any more. */
  readonly #spares: Segment[] = [];

  get length(): number {
    return this.#segments.length;
  }

  /** The place of the first that waits for a retransmission. */
  get pending(): number {
    return this.#pending;
  }

  /** The first that is unacknowledged. */
  get head(): Segment | undefined {
    return this.#segments[this.#acked];
  }

  /** The first that has not arrived. */
  get next(): Segment | undefined {
    return this.#segments[this.#delivered];
  }

  /** Whether an arrival is still to come. */
  get isExpecting(): boolean {
    return this.#delivered < this.#pending;
  }

  /** Whether the head is missing at the other end, and nothing is under way. */
  get isHeadMissing(): boolean {
    return this.#delivered === this.#acked && this.#pending === this.#delivered;
  }

  /** Of all that are unacknowledged. */
  get bytes(): number {
    let bytes = 0;
    for (let i = this.#acked; i < this.#segments.length; i++) bytes += this.at(i).bytes;
    return bytes;
  }

  at(place: number): Segment {
    return this.#segments[place] as Segment;
  }

  /** Unacknowledged packets up to this place. */
  packetsUpTo(place: number): number {
    let packets = 0;
    for (let i = this.#acked; i <= place; i++) packets += this.at(i).packets;
    return packets;
  }

  /** Acknowledged ones are used again: most connections have a few items on their way at a time. */
  add(item: NonNullable<unknown>, bytes: number, beat: Beat | undefined, sentUs: Micros): Segment {
    const packets = packetsOf(bytes);
    const ackUs = Number.POSITIVE_INFINITY;
    let segment = this.#spares.pop();
    if (segment === undefined)
      segment = {
        item,
        packets,
        bytes,
        beat,
        sentUs,
        arriveUs: 0,
        ackUs,
        isBehindHole: false,
        wasLost: false,
      };
    else {
      segment.item = item;
      segment.packets = packets;
      segment.bytes = bytes;
      segment.beat = beat;
      segment.sentUs = sentUs;
      segment.arriveUs = 0;
      segment.ackUs = ackUs;
      segment.isBehindHole = false;
      segment.wasLost = false;
    }
    this.#segments.push(segment);
    return segment;
  }

  /** One that was never added has arrived, and its acknowledgement is missing: the head now, if it left before all others. */
  recall(segment: Segment): void {
    const { head } = this;
    if (head !== undefined && head.sentUs <= segment.sentUs) return;
    this.#segments.splice(this.#acked, 0, segment);
    this.#delivered++;
    this.#pending++;
  }

  /** The first that waits is under way. */
  launched(): void {
    this.#pending++;
  }

  /** The first that is under way has arrived; undefined: none is. */
  arrived(): Segment | undefined {
    return this.#delivered < this.#pending ? this.#segments[this.#delivered++] : undefined;
  }

  /** The first that has not arrived has done so, by a retransmission. */
  filled(): void {
    this.#delivered++;
    this.#pending = this.#delivered;
  }

  /** All that has arrived is acknowledged now. */
  acknowledged(now: Micros): void {
    this.#acked = this.#delivered;
    this.lastAckUs = now;
  }

  /** Acknowledgements that were lost are sent again, and take so long. */
  acknowledgeAgain(now: Micros, delayUs: Micros): void {
    for (let i = this.#acked; i < this.#pending; i++) {
      const segment = this.at(i);
      if (segment.ackUs === Number.POSITIVE_INFINITY)
        segment.ackUs = Math.max(now, segment.arriveUs) + delayUs;
    }
  }

  /** Drops what is known to be acknowledged. */
  forget(now: Micros): void {
    const segments = this.#segments;
    let acked = this.#acked;
    while (acked < this.#delivered && (segments[acked] as Segment).ackUs <= now) acked++;
    if (acked > this.#acked) {
      this.lastAckUs = (segments[acked - 1] as Segment).ackUs;
      this.#acked = acked;
    }
    if (acked === 0) return;
    if (acked === segments.length) {
      // One by one, which keeps the array's places for what comes next.
      while (segments.length > 0) {
        const segment = segments.pop() as Segment;
        segment.item = NOTHING;
        if (this.#spares.length < FORGET_BATCH) this.#spares.push(segment);
      }
      this.#delivered = 0;
      this.#pending = 0;
      this.#acked = 0;
    } else if (acked >= FORGET_BATCH) {
      segments.splice(0, acked);
      this.#delivered -= acked;
      this.#pending -= acked;
      this.#acked = 0;
    }
  }

  /**
   * As {@link forget}, where acknowledgements were lost: they are cumulative, a later one stands for the earlier ones.
   * Whether nothing is unacknowledged any more.
   */
  forgetCumulatively(now: Micros): boolean {
    for (let i = this.#delivered - 1; i >= this.#acked; i--) {
      const { ackUs } = this.at(i);
      if (ackUs > now) continue;
      this.#acked = i + 1;
      this.lastAckUs = ackUs;
      break;
    }
    this.forget(now);
    return this.#segments.length === 0;
  }

  /** What is under way is lost, and so is what would have come to lie behind a hole. */
  loseSegments(now: Micros): void {
    for (let i = this.#delivered; i < this.#segments.length; i++) {
      const segment = this.at(i);
      if (i < this.#pending || segment.arriveUs > now) segment.isBehindHole = false;
    }
    this.#pending = this.#delivered;
  }

  loseAcknowledgements(): void {
    for (let i = this.#acked; i < this.#segments.length; i++) this.at(i).ackUs = Number.POSITIVE_INFINITY;
  }

  /** Nothing more is sent: only what has left the host still arrives. */
  stop(now: Micros): void {
    let keep = this.#delivered;
    while (keep < this.#pending && this.at(keep).sentUs <= now) keep++;
    this.#segments.length = keep;
    this.#pending = keep;
  }

  clear(): void {
    this.#segments.length = 0;
    this.#acked = 0;
    this.#delivered = 0;
    this.#pending = 0;
  }
}
