/**
 * The sender's congestion window.
 *
 * Slow start delays a large transfer over a long link, such as a follower's catch-up. ACKs are not simulated
 * as events, so the window grows in rounds of one round trip each instead of with every ACK.
 */
import type { Micros } from "../../base/units/time.ts";

/** The payload of one packet: the Ethernet MTU of 1500 bytes minus the IP and TCP headers with timestamps. */
const SEGMENT_BYTES = 1448;

/** The initial window in packets (RFC 6928). */
const INITIAL_WINDOW = 10;

/**
 * The congestion window in packets after recovery from a retransmission timeout. In measurements on Linux
 * 6.18, the window was 30 to 36 packets a few seconds after each recovery, however little the stream was
 * sending. That was at a round trip of 30 ms; at 2.5 ms it was 40 to 70.
 */
const RECOVERED_WINDOW = 32;

/**
 * The congestion window in packets that is assumed for a connection that has carried traffic but never had a
 * retransmission timeout. Windows of 18 to 20 packets were measured.
 */
const USED_WINDOW = 18;

/** Linux's maximum receive buffer (6 MiB), in packets. */
const LARGEST_WINDOW = 4000;

/**
 * The congestion window shrinks back to its initial size if the sender is idle for one round trip plus this
 * time. That sum approximates the retransmission timeout.
 */
const IDLE_US: Micros = 200_000;

/**
 * The number of skipped heartbeats that `recordSkipped` replays. When single packets are sent at least a
 * round trip apart, the congestion window stops changing after this many.
 */
const PACKETS_REMEMBERED = 4;

/** Returns the number of packets needed for `bytes`, which is at least one. */
export function packetsOf(bytes: number): number {
  return bytes <= SEGMENT_BYTES ? 1 : Math.ceil(bytes / SEGMENT_BYTES);
}

/** Returns how many more packets are needed when `bytes` are appended to a stream of `bytesBefore`. */
export function packetsAdded(bytesBefore: number, bytes: number): number {
  return Math.ceil((bytesBefore + bytes) / SEGMENT_BYTES) - Math.ceil(bytesBefore / SEGMENT_BYTES);
}

export class SendWindow {
  /** The congestion window, in packets per round trip. */
  #size = INITIAL_WINDOW;
  /**
   * The window size to restore once the data that queued up during a retransmission timeout has been sent, or
   * 0 for none.
   */
  #sizeAfterRecovery = 0;
  #roundStartUs: Micros = Number.NEGATIVE_INFINITY;
  #usedInRound = 0;
  #lastSentUs: Micros = Number.NEGATIVE_INFINITY;
  /** Number of items sent through the window. */
  #sends = 0;
  /** Whether the connection has recovered from a retransmission timeout. */
  #hasRecovered = false;
  /** The bytes written at the instant `#burstUs`. */
  #burstBytes = 0;
  #burstUs: Micros = -1;

  /**
   * Returns how many packets `bytes` add to the data sent at this instant. Writes at the same instant share
   * packets, because the writer flushes once.
   */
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
   * Returns the time at which the last of `packets` packets leaves the host, if they are written now. Packets
   * that exceed the congestion window wait for the next round trip, and the window then doubles (slow start).
   * The window resets after an idle time longer than the retransmission timeout.
   */
  departUs(nowUs: Micros, packets: number, roundTripUs: Micros): Micros {
    if (nowUs >= this.#roundStartUs + roundTripUs) this.#newRound(nowUs, roundTripUs);
    let remaining = packets;
    while (this.#usedInRound + remaining > this.#size) {
      remaining -= Math.max(0, this.#size - this.#usedInRound);
      this.#roundStartUs += roundTripUs;
      this.#size = Math.min(this.#size * 2, LARGEST_WINDOW);
      this.#usedInRound = 0;
    }
    this.#usedInRound += remaining;
    const depart = this.#roundStartUs > nowUs ? this.#roundStartUs : nowUs;
    this.#lastSentUs = depart;
    this.#sends++;
    return depart;
  }

  /**
   * Whether the congestion window allows `packets` unacknowledged packets while the connection is waiting to
   * retransmit lost data.
   */
  allows(packets: number): boolean {
    const used = this.#hasRecovered ? RECOVERED_WINDOW : this.#sends > USED_WINDOW ? USED_WINDOW : 0;
    return packets <= Math.max(this.#size, used);
  }

  /**
   * Whether {@link recordSkipped} can stand in for packets that are sent every `everyUs` with a jitter of up
   * to `spreadUs`. It cannot if the window is above its initial size and the jitter decides whether a gap is
   * long enough to reset it.
   */
  canSkip(everyUs: Micros, spreadUs: Micros, roundTripUs: Micros): boolean {
    const isLarge = Math.max(this.#size, this.#sizeAfterRecovery) > INITIAL_WINDOW;
    const pauseUs = roundTripUs + IDLE_US;
    return !isLarge || everyUs + spreadUs <= pauseUs || everyUs - spreadUs > pauseUs;
  }

  /**
   * Updates the congestion window as if `packets` single packets had been sent `everyUs` apart, the last one
   * at `lastUs`. Only the last few packets affect the window, so only those are replayed.
   */
  recordSkipped(packets: number, everyUs: Micros, lastUs: Micros, roundTripUs: Micros): void {
    const replayed = Math.min(packets, PACKETS_REMEMBERED);
    this.#sends += packets - replayed;
    this.#lastSentUs = Math.max(this.#lastSentUs, lastUs - replayed * everyUs);
    for (let i = replayed - 1; i >= 0; i--) this.departUs(lastUs - i * everyUs, 1, roundTripUs);
  }

  /**
   * Restarts slow start from two packets after a retransmission timeout. The previous size is restored once
   * the backlog is sent.
   */
  restart(nowUs: Micros): void {
    this.#sizeAfterRecovery = Math.max(this.#size, this.#sizeAfterRecovery, RECOVERED_WINDOW);
    this.#size = 2;
    this.#hasRecovered = true;
    this.#startRound(nowUs);
  }

  /** Reduces the window after a fast retransmit, by CUBIC's factor of 0.7. */
  shrink(nowUs: Micros): void {
    this.#size = Math.max(2, Math.ceil(this.#size * 0.7));
    this.#startRound(nowUs);
  }

  #newRound(nowUs: Micros, roundTripUs: Micros): void {
    if (this.#sizeAfterRecovery > 0) {
      this.#size = Math.max(this.#size, this.#sizeAfterRecovery);
      this.#sizeAfterRecovery = 0;
    }
    // Reset the window after an idle period. Otherwise grow it, but only if the sender used at least half of
    // it, as Linux does.
    if (nowUs - this.#lastSentUs > roundTripUs + IDLE_US) this.#size = Math.min(this.#size, INITIAL_WINDOW);
    else if (2 * this.#usedInRound >= this.#size)
      this.#size = Math.min(this.#size + this.#usedInRound, LARGEST_WINDOW);
    this.#startRound(nowUs);
  }

  #startRound(nowUs: Micros): void {
    this.#roundStartUs = nowUs;
    this.#usedInRound = 0;
  }

  takeOver(warm: SendWindow): void {
    this.#size = warm.#size;
    this.#roundStartUs = warm.#roundStartUs;
    this.#usedInRound = warm.#usedInRound;
    this.#lastSentUs = warm.#lastSentUs;
    this.#sends = warm.#sends;
  }
}
