/** How TCP's retransmissions delay or save the traffic between centres (measured; see docs/concepts/network.md). */
import { type Micros, SECOND } from "../../../base/units/time.ts";

/** Linux's first retransmission timeout on a link within a city. It doubles with each attempt. */
const USUAL_TIMEOUT_US = 0.21 * SECOND;
/** What Linux adds to the round trip to get that timeout. */
const TIMEOUT_MARGIN_US = 0.206 * SECOND;

/**
 * The longest retransmission interval in the model, about 27 s. It is the last interval that begins before clients give
 * up a broken connection and reconnect, which they do 13 to 39 s into a partition. On a real cluster, centres that were
 * partitioned for 100 and 150 s were back 9 to 16 s after the repair.
 */
export const RETRANSMISSION_MAX_US = USUAL_TIMEOUT_US * 2 ** 7;

/**
 * The number of times that a packet is sent before a user gives up. A user waits about 5 s, and TCP
 * retransmits after 0.2, 0.6, 1.4 and 3 s. A request therefore fails only if all five transmissions are lost.
 */
const TRANSMISSIONS = 5;

/** Returns the first retransmission from `now` on, of a connection whose packets have been lost since `sinceUs`. */
export function nextRetransmissionUs(sinceUs: Micros, now: Micros, timeoutUs = USUAL_TIMEOUT_US): Micros {
  let waitUs = timeoutUs;
  let atUs = sinceUs + waitUs;
  while (atUs < now) {
    waitUs = Math.min(RETRANSMISSION_MAX_US, 2 * waitUs);
    atUs += waitUs;
  }
  return Math.ceil(atUs);
}

/**
 * The same on a routed path, as recorded in tools/recordings/routed-wan. The timeout follows the round trip before the
 * failure, and a loss probe precedes the first one, so the attempts come after 1, 2, 4 and 8 timeouts.
 */
export function nextRoutedRetransmissionUs(sinceUs: Micros, now: Micros, roundTripUs: Micros): Micros {
  const timeoutUs = TIMEOUT_MARGIN_US + roundTripUs;
  const probeUs = sinceUs + timeoutUs;
  return now <= probeUs ? Math.ceil(probeUs) : nextRetransmissionUs(probeUs, now, timeoutUs);
}

/**
 * Returns the probability that every transmission is lost. It multiplies in a loop because the last bit of
 * `**` depends on the JavaScript engine's version.
 */
export function allLostProbability(loss: number): number {
  let probability = 1;
  for (let i = 0; i < TRANSMISSIONS; i++) probability *= loss;
  return probability;
}
