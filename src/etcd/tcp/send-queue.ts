/**
 * What an end was handed and does not know to have arrived, in order. A segment knows when its acknowledgement is back, so
 * acknowledgements cost no events: they are looked at when somebody asks.
 */
import type { Micros } from "../../base/units/time.js";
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
  /** Segments behind so many are kept to be used again. */
  #length = 0;

  get length(): number {
    return this.#length;
  }

  /** The place of the first that waits for a retransmission. */
  get pending(): number {
    return this.#pending;
  }

  /** The first that is unacknowledged. */
  get head(): Segment | undefined {
    return this.#acked < this.#length ? this.at(this.#acked) : undefined;
  }

  /** The first that has not arrived. */
  get next(): Segment | undefined {
    return this.#delivered < this.#length ? this.at(this.#delivered) : undefined;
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
    for (let i = this.#acked; i < this.#length; i++) bytes += this.at(i).bytes;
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
    if (this.#length === this.#segments.length) this.#segments.push(blankSegment());
    const segment = this.at(this.#length++);
    segment.item = item;
    segment.packets = packetsOf(bytes);
    segment.bytes = bytes;
    segment.beat = beat;
    segment.sentUs = sentUs;
    segment.arriveUs = 0;
    segment.ackUs = Number.POSITIVE_INFINITY;
    segment.isBehindHole = false;
    segment.wasLost = false;
    return segment;
  }

  /** One that was never added has arrived, and its acknowledgement is missing: the head now, if it left before all others. */
  recall(segment: Segment): void {
    const { head } = this;
    if (head !== undefined && head.sentUs <= segment.sentUs) return;
    this.#segments.splice(this.#acked, 0, Object.assign(blankSegment(), segment));
    this.#length++;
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
    let acked = this.#acked;
    for (; acked < this.#delivered; acked++) {
      const segment = this.at(acked);
      if (segment.ackUs > now) break;
      this.lastAckUs = segment.ackUs;
      segment.item = NOTHING;
    }
    this.#acked = acked;
    if (acked >= FORGET_BATCH) this.#segments.splice(0, acked);
    else if (acked < this.#length) return;
    this.#length -= acked;
    this.#delivered -= acked;
    this.#pending -= acked;
    this.#acked = 0;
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
    return this.#length === 0;
  }

  /** What is under way is lost, and so is what would have come to lie behind a hole. */
  loseSegments(now: Micros): void {
    for (let i = this.#delivered; i < this.#length; i++) {
      const segment = this.at(i);
      if (i < this.#pending || segment.arriveUs > now) segment.isBehindHole = false;
    }
    this.#pending = this.#delivered;
  }

  loseAcknowledgements(): void {
    for (let i = this.#acked; i < this.#length; i++) this.at(i).ackUs = Number.POSITIVE_INFINITY;
  }

  /** Nothing more is sent: only what has left the host still arrives. */
  stop(now: Micros): void {
    let keep = this.#delivered;
    while (keep < this.#pending && this.at(keep).sentUs <= now) keep++;
    this.#length = keep;
    this.#pending = keep;
  }

  clear(): void {
    this.#segments.length = 0;
    this.#length = 0;
    this.#acked = 0;
    this.#delivered = 0;
    this.#pending = 0;
  }
}

/** Its times are no small integers, or V8 would compile all that reads them anew after 36 simulated minutes. */
function blankSegment(): Segment {
  return {
    item: NOTHING,
    packets: 0,
    bytes: 0,
    beat: undefined,
    sentUs: Number.POSITIVE_INFINITY,
    arriveUs: Number.POSITIVE_INFINITY,
    ackUs: Number.POSITIVE_INFINITY,
    isBehindHole: false,
    wasLost: false,
  };
}
