/**
 * The unacknowledged segments of an endpoint, in order. An event for each ACK would double the cost of a
 * message, so each segment stores the time of its ACK instead, and acknowledged segments are removed lazily.
 */
import type { Micros } from "../../base/units/time.ts";
import { type Segment, UNUSED } from "./kernel.ts";
import type { HeartbeatId } from "./types.ts";
import { packetsOf } from "./window.ts";

/** Acknowledged segments are removed from the array in batches of at least this size. */
const DROP_BATCH = 64;

export class SendQueue {
  /** When the last ACK arrived. */
  lastAckUs: Micros = 0;
  // The array has four consecutive ranges:
  // - [0, #acked) is acknowledged and waits to be removed.
  // - [#acked, #delivered) has arrived but was unacknowledged when last checked.
  // - [#delivered, #pending) is in flight, with one arrival event each.
  // - [#pending, #length) waits for a retransmission.
  readonly #segments: Segment[] = [];
  #acked = 0;
  #delivered = 0;
  #pending = 0;
  /** The number of segments in use. Objects at and after this position in `#segments` are kept for reuse. */
  #length = 0;

  get length(): number {
    return this.#length;
  }

  /** The position of the first segment that waits for a retransmission. */
  get pending(): number {
    return this.#pending;
  }

  /** The oldest unacknowledged segment. */
  get head(): Segment | undefined {
    return this.#acked < this.#length ? this.at(this.#acked) : undefined;
  }

  /** The oldest segment that has not arrived. */
  get next(): Segment | undefined {
    return this.#delivered < this.#length ? this.at(this.#delivered) : undefined;
  }

  /** Whether any segment is in flight. */
  get hasInFlight(): boolean {
    return this.#delivered < this.#pending;
  }

  /** Whether the oldest unacknowledged segment has not reached the receiver, and no segment is in flight. */
  get isHeadMissing(): boolean {
    return this.#delivered === this.#acked && this.#pending === this.#delivered;
  }

  /** Whether every segment that has not arrived has a heartbeat id. */
  get awaitsOnlyHeartbeats(): boolean {
    for (let i = this.#delivered; i < this.#length; i++)
      if (this.at(i).heartbeatId === undefined) return false;
    return true;
  }

  /** The total size of the unacknowledged segments. */
  get bytes(): number {
    let bytes = 0;
    for (let i = this.#acked; i < this.#length; i++) bytes += this.at(i).bytes;
    return bytes;
  }

  at(position: number): Segment {
    return this.#segments[position] as Segment;
  }

  /** Counts the unacknowledged packets through `position`. */
  packetsUpTo(position: number): number {
    let packets = 0;
    for (let i = this.#acked; i <= position; i++) packets += this.at(i).packets;
    return packets;
  }

  /**
   * Appends a segment. It reuses acknowledged segment objects, because most connections have only a few items
   * in flight.
   */
  add(
    item: NonNullable<unknown>,
    bytes: number,
    heartbeatId: HeartbeatId | undefined,
    sentUs: Micros,
  ): Segment {
    if (this.#length === this.#segments.length) this.#segments.push(blankSegment());
    const segment = this.at(this.#length++);
    segment.item = item;
    segment.packets = packetsOf(bytes);
    segment.bytes = bytes;
    segment.heartbeatId = heartbeatId;
    segment.sentUs = sentUs;
    segment.arriveUs = 0;
    segment.ackUs = Number.POSITIVE_INFINITY;
    segment.isBehindHole = false;
    segment.wasLost = false;
    return segment;
  }

  /**
   * Inserts a ping that was not simulated at the front of the queue, as delivered but unacknowledged. Does
   * nothing if the queue has an unacknowledged segment that was sent at the same time or earlier.
   */
  insertSkipped(segment: Segment): void {
    const { head } = this;
    if (head !== undefined && head.sentUs <= segment.sentUs) return;
    this.#segments.splice(this.#acked, 0, Object.assign(blankSegment(), segment));
    this.#length++;
    this.#delivered++;
    this.#pending++;
  }

  /** Marks the first waiting segment as in flight. */
  markInFlight(): void {
    this.#pending++;
  }

  /**
   * Marks the first segment in flight as arrived and returns it, or returns undefined if none is in flight.
   */
  arrived(): Segment | undefined {
    return this.#delivered < this.#pending ? this.#segments[this.#delivered++] : undefined;
  }

  /** Marks the first missing segment as arrived through a retransmission. */
  markHoleFilled(): void {
    this.#delivered++;
    this.#pending = this.#delivered;
  }

  /** Marks all arrived segments as acknowledged. */
  acknowledged(now: Micros): void {
    this.#acked = this.#delivered;
    this.lastAckUs = now;
  }

  /**
   * Schedules a new ACK for the delivered and in-flight segments that have no ACK on its way, because the
   * first one was lost. The new ACK arrives `delayUs` from now, or `delayUs` after the segment's arrival if
   * that is later.
   */
  acknowledgeAgain(now: Micros, delayUs: Micros): void {
    for (let i = this.#acked; i < this.#pending; i++) {
      const segment = this.at(i);
      if (segment.ackUs === Number.POSITIVE_INFINITY)
        segment.ackUs = Math.max(now, segment.arriveUs) + delayUs;
    }
  }

  /** Removes the segments whose ACK has arrived. */
  dropAcknowledged(now: Micros): void {
    let acked = this.#acked;
    for (; acked < this.#delivered; acked++) {
      const segment = this.at(acked);
      if (segment.ackUs > now) break;
      this.lastAckUs = segment.ackUs;
      segment.item = UNUSED;
    }
    this.#acked = acked;
    if (acked >= DROP_BATCH) this.#segments.splice(0, acked);
    else if (acked < this.#length) return;
    this.#length -= acked;
    this.#delivered -= acked;
    this.#pending -= acked;
    this.#acked = 0;
  }

  /**
   * Like {@link dropAcknowledged} when some ACKs were lost. ACKs are cumulative, so a later one covers the
   * earlier segments. Returns whether everything is now acknowledged.
   */
  dropCumulativelyAcknowledged(now: Micros): boolean {
    for (let i = this.#delivered - 1; i >= this.#acked; i--) {
      const { ackUs } = this.at(i);
      if (ackUs > now) continue;
      this.#acked = i + 1;
      this.lastAckUs = ackUs;
      break;
    }
    this.dropAcknowledged(now);
    return this.#length === 0;
  }

  /**
   * Marks all segments in flight as lost, so that they wait for a retransmission. This includes those that
   * the receiver would have buffered behind an earlier lost segment.
   */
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

  /** Discards the unsent segments. Those that already left the host still arrive. */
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

/**
 * Creates an empty segment. Its times start as Infinity, so that V8 stores the fields as doubles from the
 * start. With 0, V8 would deoptimise the code that reads them when times reach 2^31 µs, after 36 simulated
 * minutes.
 */
function blankSegment(): Segment {
  return {
    item: UNUSED,
    packets: 0,
    bytes: 0,
    heartbeatId: undefined,
    sentUs: Number.POSITIVE_INFINITY,
    arriveUs: Number.POSITIVE_INFINITY,
    ackUs: Number.POSITIVE_INFINITY,
    isBehindHole: false,
    wasLost: false,
  };
}
