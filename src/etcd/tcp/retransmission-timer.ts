/**
 * The retransmission timer of RFC 6298, as Linux sets it in tcp_timer.c and tcp_output.c. Its exponential
 * backoff decides how long a connection stays stalled after a partition has healed.
 */
import { type Micros, SECOND } from "../../base/units/time.ts";
import { EndpointTimer } from "./kernel.ts";
import { kernelTimerUs, retransmissionTimeoutUs, type TcpPath } from "./path.ts";
import type { EndpointTimers } from "./timers.ts";

/** The maximum interval between retransmissions (TCP_RTO_MAX). */
const RTO_MAX_US: Micros = 120 * SECOND;

/**
 * The number of retransmissions before a connection is dropped (net.ipv4.tcp_retries2). The lower limit
 * applies to an orphan, a socket that its process has closed (tcp_orphan_retries = 0, which Linux treats as
 * 8).
 */
const TRIES_MAX = 15;
const ORPHAN_TRIES_MAX = 8;

/**
 * Linux's tail loss probe is due after two round trips plus this time, which is two jiffies at 250 Hz
 * (TCP_TIMEOUT_MIN).
 */
const PROBE_EXTRA_US: Micros = 8_000;

export class RetransmissionTimer {
  /** Number of retransmissions since the timer was started. */
  tries = 0;
  readonly #timers: EndpointTimers;
  readonly #path: TcpPath;
  readonly #reversePath: TcpPath;
  /** The current deadline for the first retransmission. */
  #dueUs: Micros = 0;
  /**
   * The timeout before any backoff, fixed when the timer starts. Linux doubles the stored value
   * (tcp_retransmit_timer) and measures the round trip only from ACKs, so a stalled connection does not notice
   * that the path's delay has changed.
   */
  #timeoutUs: Micros = 0;

  constructor(timers: EndpointTimers, path: TcpPath, reversePath: TcpPath) {
    this.#timers = timers;
    this.#path = path;
    this.#reversePath = reversePath;
  }

  /** Starts the timer for a segment that was sent at `sentUs`. */
  start(sentUs: Micros, now: Micros): void {
    this.tries = 0;
    this.#timeoutUs = retransmissionTimeoutUs(this.#path, this.#reversePath);
    this.#set(Math.max(now, kernelTimerUs(sentUs, this.#timeoutUs)));
  }

  /** Whether the timeout has expired for a segment that was sent at `sentUs`. */
  hasExpired(sentUs: Micros, now: Micros): boolean {
    return sentUs + this.#timeoutUs <= now;
  }

  /**
   * Whether no retransmissions are left. `isOpen` is false for a socket that its process has closed, which
   * has a lower limit.
   */
  isExhausted(isOpen: boolean): boolean {
    return this.tries === (isOpen ? TRIES_MAX : ORPHAN_TRIES_MAX);
  }

  /**
   * Called when new data is sent. It moves the retransmission deadline to two round trips plus two jiffies
   * from now, if that is later than the current deadline (tcp_schedule_loss_probe in Linux). As long as new
   * data is sent more often than that, the timer does not fire.
   */
  postpone(now: Micros): void {
    const probeUs = 2 * (this.#path.meanUs + this.#reversePath.meanUs) + PROBE_EXTRA_US;
    const dueUs = kernelTimerUs(now, probeUs);
    if (this.#timers.isArmed(EndpointTimer.RETRANSMIT) && dueUs > this.#dueUs) this.#set(dueUs);
  }

  /** Doubles the timeout after a retransmission. */
  backOff(now: Micros): void {
    this.tries++;
    const waitUs = this.#timeoutUs * 2 ** this.tries;
    this.#timers.arm(EndpointTimer.RETRANSMIT, kernelTimerUs(now, Math.min(waitUs, RTO_MAX_US)));
  }

  stop(): void {
    this.tries = 0;
    this.#timers.disarm(EndpointTimer.RETRANSMIT);
  }

  #set(dueUs: Micros): void {
    this.#dueUs = dueUs;
    this.#timers.arm(EndpointTimer.RETRANSMIT, dueUs);
  }
}
