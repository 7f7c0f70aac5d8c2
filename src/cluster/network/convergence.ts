/**
 * How long the routers between centres take to give up a failed link, and to use a repaired one. The rules follow RFC 2328
 * (OSPF), RFC 4271 (BGP) and RFC 5880 (BFD), and the constants are those of FRR 8.4 in tools/recordings/routed-wan.
 */
import { MILLISECOND, type Micros, SECOND } from "../../base/units/time.ts";
import { quantile } from "../../engine/variates.ts";
import type { Liveness, Routing } from "../../topology/routing.ts";
import { RETRANSMISSION_MAX_US } from "./rules/retransmission.ts";

/** Returns uniform random numbers in [0, 1). */
type Random = () => number;

/** The time from noticing a failure until the new routes are installed. */
const INSTALL_US = { ospf: 30 * MILLISECOND, bgp: 80 * MILLISECOND } as const;
/** The time from the connection of two BGP peers until they have exchanged their routes. */
const BGP_EXCHANGE_US = 1.3 * SECOND;

/** Returns, for each end of a link, the time from a silent failure until that end has rerouted. */
export function silentFailureUs(routing: Routing, random: Random): [Micros, Micros] {
  if (routing.kind === "convergence") {
    const timeUs = quantile(routing.timeUs, random());
    return [timeUs, timeUs];
  }
  // Both BGP peers start their keepalive timers when the session is established, so they keep the same phase.
  const sessionPhase = random();
  const atOneEnd = (): Micros => {
    const protocolUs =
      routing.kind === "bgp" ? expiryUs(routing.keepalive, sessionPhase) : expiryUs(routing.hello, random());
    const bfdUs = routing.bfd === undefined ? Infinity : expiryUs(routing.bfd, random());
    return Math.min(protocolUs, bfdUs) + INSTALL_US[routing.kind];
  };
  return [atOneEnd(), atOneEnd()];
}

/** An upper bound on the time from a failure until open connections use the detour. */
export function longestReroutingUs(routing: Routing | undefined): Micros {
  if (routing === undefined) return 0;
  // The protocols take longest if a message has just arrived, which is phase 0.
  const [timeUs] = silentFailureUs(routing, () => (routing.kind === "convergence" ? 0.999 : 0));
  return timeUs + RETRANSMISSION_MAX_US;
}

/** Returns how long before a failure the last message arrived at an end that reroutes `afterUs` after it. */
export function lastMessageAgeUs(routing: Routing, afterUs: Micros): Micros {
  return routing.kind === "convergence" ? 0 : silentFailureUs(routing, () => 0)[0] - afterUs;
}

/** The timeout has been running since the last message, which arrived up to one interval before the failure. */
function expiryUs({ intervalUs, timeoutUs }: Liveness, phase: number): Micros {
  return timeoutUs - phase * intervalUs;
}

/** Returns the time until an end that has lost the carrier has rerouted. A plain convergence time ignores the carrier. */
export function carrierLossUs({ kind }: Routing): Micros {
  return kind === "convergence" ? Infinity : INSTALL_US[kind];
}

/** Returns the time from the repair of a link until it is used again. The routers gave it up `unusedUs` ago. */
export function reconnectionUs(routing: Routing, unusedUs: Micros, random: Random): Micros {
  if (routing.kind === "convergence") return quantile(routing.timeUs, random());
  // An adjacency needs a hello from each end.
  if (routing.kind === "ospf") return Math.max(random(), random()) * routing.hello.intervalUs;
  // The peer that tries first connects. Its attempts back off from the loss of the session, up to the retry interval.
  return BGP_EXCHANGE_US + Math.min(random(), random()) * Math.min(unusedUs, routing.connectRetryUs);
}
