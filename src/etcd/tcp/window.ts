/** How much a sender may have on its way: slow start, counted in rounds of one round trip each instead of acknowledgements. */
import type { Micros } from "../../base/units/time.js";

/** Bytes in one packet: an Ethernet frame's 1500 less the headers with time stamps. */
const SEGMENT_BYTES = 1448;

/** Packets in the first round (RFC 6928). */
const INITIAL_WINDOW = 10;

/**
 * Packets per round of a stream that has been through a stall: Linux 6.18 showed congestion windows of 30 to 36 some
 * seconds after each (30 ms round trip; 40 to 70 at 2.5 ms), however few the stream needed.
 */
const RECOVERED_WINDOW = 32;

/** Packets that a stream in use may have unanswered before a first stall, as {@link RECOVERED_WINDOW} after it: windows of 18 to 20 were seen. */
const USED_WINDOW = 18;

/** Linux' largest receive buffer (6 MiB), in packets. */
const LARGEST_WINDOW = 4000;

/** Pause after which the window starts small again: about a retransmission timeout beyond the round trip. */
const IDLE_US: Micros = 200_000;

/** After so many packets, a round trip or more apart, a window grows no more. */
const PACKETS_REMEMBERED = 4;

/** Packets that so many bytes take; at least one. */
export function packetsOf(bytes: number): number {
  return bytes <= SEGMENT_BYTES ? 1 : Math.ceil(bytes / SEGMENT_BYTES);
}

/** Packets that so many bytes add to others that leave as one stream with them. */
export function packetsAdded(bytesBefore: number, bytes: number): number {
  return Math.ceil((bytesBefore + bytes) / SEGMENT_BYTES) - Math.ceil(bytesBefore / SEGMENT_BYTES);
}

export class SendWindow {
  /** Packets per round. */
  #size = INITIAL_WINDOW;
  /** Once what waited during a stall has left; 0: nothing to go back to. */
  #sizeAfter = 0;
  #roundStartUs: Micros = Number.NEGATIVE_INFINITY;
  #usedInRound = 0;
  #lastSentUs: Micros = Number.NEGATIVE_INFINITY;
  /** Items sent while nothing was wrong. */
  #sends = 0;
  /** After a timeout that was answered. */
  #hasRecovered = false;
  /** Bytes handed over at one instant, the last. */
  #burstBytes = 0;
  #burstUs: Micros = -1;

  /** Packets that so many bytes, handed over now, add to what leaves at this instant: who writes in a loop flushes once. */
  packetsInBurst(bytes: number, nowUs: Micros): number {
    if (nowUs !== this.#burstUs) {
      this.#burstUs = nowUs;
      this.#burstBytes = 0;
    }
    const before = this.#burstBytes;
    this.#burstBytes += bytes;
    if (this.#burstBytes <= SEGMENT_BYTES) return before === 0 ? 1 : 0;
    return Math.max(before === 0 ? 1 : 0, packetsAdded(before, bytes));
  }

  /**
   * When the last of so many packets, handed over now, leaves: those above the window wait for the next round, and the
   * window doubles with each round that it limits. After a pause above the retransmission timeout it is small again.
   */
  departUs(nowUs: Micros, packets: number, roundTripUs: Micros): Micros {
    if (nowUs >= this.#roundStartUs + roundTripUs) this.#newRound(nowUs, roundTripUs);
    let left = packets;
    while (this.#usedInRound + left > this.#size) {
      left -= Math.max(0, this.#size - this.#usedInRound);
      this.#roundStartUs += roundTripUs;
      this.#size = Math.min(this.#size * 2, LARGEST_WINDOW);
      this.#usedInRound = 0;
    }
    this.#usedInRound += left;
    const depart = this.#roundStartUs > nowUs ? this.#roundStartUs : nowUs;
    this.#lastSentUs = depart;
    this.#sends++;
    return depart;
  }

  /** Whether so many packets may be unanswered while the first of them is so for longer than it should be. */
  hasRoomFor(packets: number): boolean {
    const used = this.#hasRecovered ? RECOVERED_WINDOW : this.#sends > USED_WINDOW ? USED_WINDOW : 0;
    return packets <= Math.max(this.#size, used);
  }

  /**
   * Whether {@link passed} may stand for packets that leave every `everyUs`, each up to `spreadUs` earlier or later: not where
   * the pauses between them would now and then be long enough for the window to be small again.
   */
  canPass(everyUs: Micros, spreadUs: Micros, roundTripUs: Micros): boolean {
    const isLarge = Math.max(this.#size, this.#sizeAfter) > INITIAL_WINDOW;
    const pauseUs = roundTripUs + IDLE_US;
    return !isLarge || everyUs + spreadUs <= pauseUs || everyUs - spreadUs > pauseUs;
  }

  /** So many packets have left one by one, the last at `lastUs`. All that is remembered of them is settled by the last few. */
  passed(packets: number, everyUs: Micros, lastUs: Micros, roundTripUs: Micros): void {
    const few = Math.min(packets, PACKETS_REMEMBERED);
    this.#sends += packets - few;
    this.#lastSentUs = Math.max(this.#lastSentUs, lastUs - few * everyUs);
    for (let i = few - 1; i >= 0; i--) this.departUs(lastUs - i * everyUs, 1, roundTripUs);
  }

  /** A retransmission timeout was answered at last: what waits leaves in slow start from two packets; then it is as before. */
  restart(nowUs: Micros): void {
    this.#sizeAfter = Math.max(this.#size, this.#sizeAfter, RECOVERED_WINDOW);
    this.#size = 2;
    this.#hasRecovered = true;
    this.#begin(nowUs);
  }

  /** A loss was repaired by fast retransmission: less at a time from here on (CUBIC's seven tenths). */
  shrink(nowUs: Micros): void {
    this.#size = Math.max(2, Math.ceil(this.#size * 0.7));
    this.#begin(nowUs);
  }

  #newRound(nowUs: Micros, roundTripUs: Micros): void {
    if (this.#sizeAfter > 0) {
      this.#size = Math.max(this.#size, this.#sizeAfter);
      this.#sizeAfter = 0;
    }
    // Linux lets the window grow only while the sender uses at least half of it.
    if (nowUs - this.#lastSentUs > roundTripUs + IDLE_US) this.#size = Math.min(this.#size, INITIAL_WINDOW);
    else if (2 * this.#usedInRound >= this.#size)
      this.#size = Math.min(this.#size + this.#usedInRound, LARGEST_WINDOW);
    this.#begin(nowUs);
  }

  #begin(nowUs: Micros): void {
    this.#roundStartUs = nowUs;
    this.#usedInRound = 0;
  }
}
