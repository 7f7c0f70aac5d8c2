/** When what is unacknowledged is sent again: the one timer of RFC 6298, as Linux' tcp_timer.c and tcp_output.c set it. */
import { type Micros, SECOND } from "../../base/units/time.js";
import { EndTimer } from "./kernel.js";
import { kernelTimerUs, retransmissionTimeoutUs, type TcpPath } from "./path.js";
import type { EndTimers } from "./timers.js";

/** Longest wait between two retransmissions (TCP_RTO_MAX). */
const WAIT_MAX_US: Micros = 120 * SECOND;

/** Retransmissions of one item before the connection is given up (net.ipv4.tcp_retries2), and of an orphan's (tcp_orphan_retries 0). */
const TRIES_MAX = 15;
const ORPHAN_TRIES_MAX = 8;

/** Two ticks of a kernel with 250 a second (TCP_TIMEOUT_MIN), beside two round trips, until a loss probe. */
const PROBE_EXTRA_US: Micros = 8_000;

export class RetransmissionTimer {
  /** Retransmissions since it was started. */
  tries = 0;
  readonly #timers: EndTimers;
  readonly #path: TcpPath;
  readonly #back: TcpPath;
  /** As it was set last before a first retransmission. */
  #dueUs: Micros = 0;

  constructor(timers: EndTimers, path: TcpPath, back: TcpPath) {
    this.#timers = timers;
    this.#path = path;
    this.#back = back;
  }

  /** For what left at `sentUs`. */
  start(sentUs: Micros, now: Micros): void {
    this.tries = 0;
    this.#set(Math.max(now, kernelTimerUs(sentUs, retransmissionTimeoutUs(this.#path, this.#back))));
  }

  /** Whether the timeout of what left at `sentUs` is over. */
  isOver(sentUs: Micros, now: Micros): boolean {
    return sentUs + retransmissionTimeoutUs(this.#path, this.#back) <= now;
  }

  /** Whether there are no tries left; `isHeld`: a process holds the socket. */
  isExhausted(isHeld: boolean): boolean {
    return this.tries === (isHeld ? TRIES_MAX : ORPHAN_TRIES_MAX);
  }

  /**
   * New data sets the timer anew, to two round trips and two ticks once the head's own timeout is over (Linux'
   * tcp_schedule_loss_probe): as long as something new leaves in shorter intervals nothing is sent again.
   */
  postpone(now: Micros): void {
    const probeUs = 2 * (this.#path.meanUs + this.#back.meanUs) + PROBE_EXTRA_US;
    const dueUs = kernelTimerUs(now, probeUs);
    if (this.#timers.isArmed(EndTimer.RETRANSMIT) && dueUs > this.#dueUs) this.#set(dueUs);
  }

  /** Something was sent again: the wait for its answer is twice as long as the last one. */
  backOff(now: Micros): void {
    this.tries++;
    const waitUs = retransmissionTimeoutUs(this.#path, this.#back) * 2 ** this.tries;
    this.#timers.arm(EndTimer.RETRANSMIT, kernelTimerUs(now, Math.min(waitUs, WAIT_MAX_US)));
  }

  stop(): void {
    this.tries = 0;
    this.#timers.disarm(EndTimer.RETRANSMIT);
  }

  #set(dueUs: Micros): void {
    this.#dueUs = dueUs;
    this.#timers.arm(EndTimer.RETRANSMIT, dueUs);
  }
}
