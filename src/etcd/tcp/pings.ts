/**
 * Periodic application-level pings, such as rafthttp's link heartbeats.
 *
 * Pings matter only when a connection fails, where one may be the first unacknowledged segment and start the
 * retransmission timer. On a healthy connection they are therefore not sent, and their times are computed
 * when needed.
 */
import type { Micros } from "../../base/units/time.js";
import { EndpointTimer, PING, type Segment } from "./kernel.js";
import type { TcpPath } from "./path.js";
import type { EndpointTimers } from "./timers.js";

export class Pings {
  /** The size of each ping. */
  bytes = 0;
  readonly #timers: EndpointTimers;
  readonly #path: TcpPath;
  readonly #reversePath: TcpPath;
  /** 0 if pings are disabled. */
  #periodUs: Micros = 0;
  #startUs: Micros = 0;

  constructor(timers: EndpointTimers, path: TcpPath, reversePath: TcpPath) {
    this.#timers = timers;
    this.#path = path;
    this.#reversePath = reversePath;
  }

  start(periodUs: Micros, startUs: Micros, bytes: number): void {
    this.#periodUs = periodUs;
    this.#startUs = startUs;
    this.bytes = bytes;
  }

  /** Starts sending real pings when something goes wrong with the connection. */
  startSending(now: Micros): void {
    if (this.#periodUs > 0 && !this.#timers.isArmed(EndpointTimer.PING)) this.armNext(now);
  }

  /** Arms the timer for the next ping. */
  armNext(now: Micros): void {
    const periods = Math.max(0, Math.floor((now - this.#startUs) / this.#periodUs) + 1);
    this.#timers.arm(EndpointTimer.PING, this.#startUs + periods * this.#periodUs);
  }

  /**
   * Returns when the latest skipped ping would have been sent, or -Infinity if there was none since
   * `sinceUs`. It is valid only while the connection is healthy, or at the moment when it fails.
   */
  lastUs(sinceUs: Micros, now: Micros): Micros {
    if (this.#periodUs === 0 || this.#timers.isArmed(EndpointTimer.PING)) return Number.NEGATIVE_INFINITY;
    const periods = Math.floor((now - this.#startUs) / this.#periodUs);
    const last = this.#startUs + periods * this.#periodUs;
    return periods >= 0 && last >= sinceUs ? last : Number.NEGATIVE_INFINITY;
  }

  /**
   * Returns the latest skipped ping as a segment if its ACK has not arrived yet. No process sees a ping, so
   * it counts as delivered.
   */
  unacknowledged(sinceUs: Micros, now: Micros): Segment | undefined {
    const sentUs = this.lastUs(sinceUs, now);
    const arriveUs = sentUs + this.#path.meanUs;
    const ackUs = arriveUs + this.#reversePath.meanUs;
    if (ackUs <= now) return undefined;
    return {
      item: PING,
      packets: 1,
      bytes: this.bytes,
      heartbeatId: undefined,
      sentUs,
      arriveUs: Math.min(now, arriveUs),
      ackUs,
      isBehindHole: false,
      wasLost: false,
    };
  }
}
