/**
 * Periodic application-level pings, such as rafthttp's link heartbeats.
 *
 * Pings matter only when a connection fails, where one may be the first unacknowledged segment and start the
 * retransmission timer. On a healthy connection they are therefore not sent, and their times are computed
 * when needed.
 */
import type { Micros } from "../../base/units/time.ts";
import { EndpointTimer, PING, type Segment } from "./kernel.ts";
import type { TcpPath } from "./path.ts";
import type { EndpointTimers } from "./timers.ts";

export class Pings {
  /** The size of each ping. */
  bytes = 0;
  readonly #timers: EndpointTimers;
  readonly #path: TcpPath;
  readonly #reversePath: TcpPath;
  /** The interval between pings, or 0 if pings are disabled. */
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

  /**
   * Starts simulating each ping. It is called when something goes wrong with the connection, because pings
   * are not simulated while it is healthy.
   */
  startSending(now: Micros): void {
    if (this.#periodUs > 0 && !this.#timers.isArmed(EndpointTimer.PING)) this.armNext(now);
  }

  /** Arms the timer for the next ping. */
  armNext(now: Micros): void {
    const periods = Math.max(0, Math.floor((now - this.#startUs) / this.#periodUs) + 1);
    this.#timers.arm(EndpointTimer.PING, this.#startUs + periods * this.#periodUs);
  }

  /**
   * Returns the time at which the most recent ping would have been sent. Pings are not simulated on a healthy
   * connection, so this time is computed from the ping interval. Returns -Infinity if no ping was due since
   * `sinceUs`, or if pings are currently being simulated. Call it only while the connection is healthy, or at
   * the moment when it fails.
   */
  lastUs(sinceUs: Micros, now: Micros): Micros {
    if (this.#periodUs === 0 || this.#timers.isArmed(EndpointTimer.PING)) return Number.NEGATIVE_INFINITY;
    const periods = Math.floor((now - this.#startUs) / this.#periodUs);
    const last = this.#startUs + periods * this.#periodUs;
    return periods >= 0 && last >= sinceUs ? last : Number.NEGATIVE_INFINITY;
  }

  /**
   * Pings are not simulated on a healthy connection. If the most recent one would still be waiting for its
   * ACK, this returns a segment for it, and otherwise undefined. The segment counts as already delivered,
   * because no process reads pings.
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
