/**
 * Computes the time at which a client reconnects after a server outage. Clients are not notified that the
 * server is back, so the time follows from their exponential back-off.
 */
import { type Micros, SECOND } from "../../base/units/time.ts";

/** Returns a uniform random number in [0, 1) for the jitter of the n-th back-off wait. */
export type SampleWait = (nth: number) => number;

/**
 * gRPC's connection back-off: 1 s × 1.6ⁿ ± 20 %, up to 120 s. An attempt that gets no response times out
 * after 20 s.
 */
const DIAL = { firstUs: SECOND, factor: 1.6, jitter: 0.2, mostUs: 120 * SECOND, silentTryUs: 20 * SECOND };
/**
 * An API server pings etcd after 30 s without traffic and closes the connection 10 s later. The idle period
 * may already have begun when etcd stops responding.
 */
const PING_US = 10 * SECOND;
const IDLE_US = 30 * SECOND;

/**
 * A reflector's back-off: 0.8 s, doubling up to 30 s, with each wait multiplied by a random factor from 1 to
 * 2 (client-go, reflector.go).
 */
const RELIST = { firstUs: 0.8 * SECOND, mostUs: 30 * SECOND, resetUs: 120 * SECOND };

/**
 * Clients whose watches broke at the same moment make their first retries within an interval of this length.
 */
export const FIRST_RELIST_SPREAD_US = RELIST.firstUs;

/**
 * Returns the time at which an API server's connection to etcd works again. The connection broke at `lostUs`,
 * and etcd responds again from `backUs` on. `unresponsive` means that etcd was paused rather than down, so
 * that the old connection and each new attempt have to time out first.
 */
export function reconnectedUs(
  lostUs: Micros,
  backUs: Micros,
  unresponsive: boolean,
  sample: SampleWait,
): Micros {
  let attemptUs = lostUs;
  if (unresponsive) attemptUs += PING_US + Math.round(sample(0) * IDLE_US);
  if (attemptUs >= backUs) return backUs;
  let waitUs = DIAL.firstUs;
  for (let nth = 1; ; nth++) {
    if (unresponsive) attemptUs += DIAL.silentTryUs;
    if (attemptUs >= backUs) return backUs; // The attempt in progress succeeds.
    attemptUs += Math.round(waitUs * (1 - DIAL.jitter + 2 * DIAL.jitter * sample(nth)));
    if (attemptUs >= backUs) return attemptUs;
    waitUs = Math.min(DIAL.mostUs, waitUs * DIAL.factor);
  }
}

/**
 * The back-off state of a reflector. It persists after a successful attempt, and resets after two minutes
 * without a retry.
 */
export class RelistBackoff {
  #waits = 0;
  #lastUs: Micros = Number.NEGATIVE_INFINITY;

  waitUs(now: Micros, random: number): Micros {
    if (now - this.#lastUs > RELIST.resetUs) this.#waits = 0;
    this.#lastUs = now;
    const waitUs = Math.min(RELIST.mostUs, RELIST.firstUs * 2 ** this.#waits);
    this.#waits++;
    return Math.round(waitUs * (1 + random));
  }
}

/**
 * Returns the time at which a client's watches run again. The watches broke at `lostUs`, and an API server
 * responds again from `backUs` on. If `serverRestarted` is true, the server's watch cache starts after the
 * last revision that the client saw. The first attempt then fails with "too old resource version", and the
 * second one relists.
 */
export function relistedUs(
  lostUs: Micros,
  backUs: Micros,
  serverRestarted: boolean,
  backoff: RelistBackoff,
  sample: SampleWait,
): Micros {
  let attemptUs = lostUs;
  let attemptsLeft = serverRestarted ? 2 : 1;
  for (let nth = 0; ; nth++) {
    attemptUs += backoff.waitUs(attemptUs, sample(nth));
    if (attemptUs >= backUs) attemptsLeft--;
    if (attemptsLeft === 0) return attemptUs;
  }
}
