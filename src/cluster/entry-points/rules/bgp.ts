/**
 * Computes how long the BIRD routing daemon takes to close and to re-establish a BGP session with a host that
 * announces an anycast address. Measurements are in tools/recordings/front-doors. Times are in ms, and
 * random numbers are uniform in [0, 1).
 */
import { type HostFailureMode, type RandomSource, refuses } from "./host-failures.ts";

/** BIRD sets each timer to a random 75 to 100 % of its nominal value (RFC 4271, section 10). */
export function jittered(ms: number, random: number): number {
  return ms * (0.75 + 0.25 * random);
}

/**
 * Returns the time from a link failure until the BGP hold timer expires, which is the hold time minus the age
 * of the last keepalive. Keepalives are sent every third of the hold time. `timer`, `keepalive` and `age` are
 * random numbers.
 */
export function holdExpiresMs(holdMs: number, timer: number, keepalive: number, age: number): number {
  return jittered(holdMs, timer) - age * jittered(holdMs / 3, keepalive);
}

/** The longest time that BIRD's main loop sleeps. */
const SLEEP_MS = 3000;
/** How often BIRD scans the kernel's devices and routes (`scan time`). */
const SCANS_MS = [60_000, 60_000] as const;

/** The periodic activity that wakes up BIRD's main loop on a router. */
export interface RouterActivity {
  readonly holdMs: number;
  /** The number of sessions with other hosts. Each one both sends and receives keepalives. */
  readonly otherSessions: number;
  readonly scansMs?: readonly number[];
}

/**
 * Returns the time from the expiry of the BGP hold timer until BIRD closes the session and withdraws its
 * route. The timer only schedules the closing. BIRD's main loop runs scheduled events, then timers, and then
 * sleeps (io_loop, sysdep/unix/io.c), so the closing waits until the loop next wakes up.
 */
export function closingMs(
  { holdMs, otherSessions, scansMs = SCANS_MS }: RouterActivity,
  random: RandomSource,
): number {
  let atMs = SLEEP_MS;
  for (const everyMs of scansMs) atMs = Math.min(atMs, random() * everyMs);
  for (let one = 0; one < 2 * otherSessions; one++) {
    atMs = Math.min(atMs, random() * jittered(holdMs / 3, random()));
  }
  return atMs;
}

/**
 * Returns the time from a link failure until BFD ends the session: the detection time minus the age of the
 * last packet. BIRD sends a packet every 75 to 90 % of the interval.
 */
export function bfdExpiresMs(intervalMs: number, multiplier: number, packet: number, age: number): number {
  return intervalMs * (multiplier - age * (0.75 + 0.15 * packet));
}

/**
 * After a BGP session error, a peer neither opens nor accepts connections for this long (BIRD's `error wait
 * time`). It then waits CONNECT_DELAY_MS before its first attempt and after each refusal (`connect delay
 * time`).
 */
const ERROR_WAIT_MS = 60_000;
const CONNECT_DELAY_MS = 5000;
/**
 * An error within this time of the previous one doubles the wait, up to a maximum (`error forget time`,
 * `error wait time`).
 */
const ERROR_FORGOTTEN_MS = 300_000;
const ERROR_WAIT_MAX_MS = 300_000;

/**
 * Returns how long a BGP peer waits after a session error before it reconnects. `beforeMs` is the wait after
 * the previous error, or undefined if there was none, and `sinceMs` is the time since that error.
 */
export function errorWaitMs(beforeMs: number | undefined, sinceMs: number): number {
  if (beforeMs === undefined || sinceMs >= ERROR_FORGOTTEN_MS) return ERROR_WAIT_MS;
  return Math.min(2 * beforeMs, ERROR_WAIT_MAX_MS);
}

/** One peer of a session that ended with an error. */
export interface FailedPeer {
  readonly lostMs: number;
  /** The random number that jitters its error wait timer. */
  readonly wait: number;
  /** The result of {@link errorWaitMs}. Defaults to the wait after a first error. */
  readonly waitMs?: number;
}

/**
 * Returns the time at which the BGP session between two peers is re-established, assuming that the network
 * has recovered by then.
 */
export function reconnectMs(one: FailedPeer, other: FailedPeer, random: RandomSource): number {
  const acceptMs = [one, other].map(acceptsFromMs);
  const bothMs = Math.max(...acceptMs);
  return Math.min(...acceptMs.map((ms) => nextAttemptMs(ms, bothMs, random)));
}

function acceptsFromMs({ lostMs, wait, waitMs = ERROR_WAIT_MS }: FailedPeer): number {
  return lostMs + jittered(waitMs, wait);
}

/**
 * Returns the time of the first connection attempt at or after `earliestMs`, for a peer whose error wait
 * ended at `fromMs`.
 */
function nextAttemptMs(fromMs: number, earliestMs: number, random: RandomSource): number {
  let atMs = fromMs;
  do atMs += jittered(CONNECT_DELAY_MS, random());
  while (atMs < earliestMs);
  return atMs;
}

export interface BgpSettings extends RouterActivity {
  readonly bfd?: { readonly intervalMs: number; readonly multiplier: number };
}

/**
 * Returns the time from a host's failure until its route is withdrawn. If only the routing process ends, its
 * session closes and the route is withdrawn immediately.
 */
export function routeWithdrawalMs(
  settings: BgpSettings,
  mode: HostFailureMode,
  random: RandomSource,
): number {
  if (refuses(mode)) return 0;
  const { holdMs, bfd } = settings;
  // A BFD notification wakes the main loop, so there is no closing delay.
  if (bfd !== undefined) return bfdExpiresMs(bfd.intervalMs, bfd.multiplier, random(), random());
  return Math.max(0, holdExpiresMs(holdMs, random(), random(), random())) + closingMs(settings, random);
}

/**
 * How long Linux sends ARP requests for an unreachable neighbour, once a second, before it reports "no route
 * to host".
 */
const NO_ROUTE_MS = 3000;
const PROBE_MS = 1000;

/**
 * Returns the time from a host's recovery until its route is back. The session ended `lostMs` ago, and
 * `waitMs` is the result of {@link errorWaitMs}. Both peers wait after an error. A peer whose wait ends while
 * the network is still down keeps retrying.
 */
export function routeRecoveryMs(
  lostMs: number,
  mode: HostFailureMode,
  random: RandomSource,
  waitMs: number = ERROR_WAIT_MS,
): number {
  // The delay before a connection attempt. If only the host's BGP process exited, this is the whole recovery
  // time, because neither the router nor the restarted process has an error wait to observe.
  const delayMs = () => jittered(CONNECT_DELAY_MS, random());
  if (refuses(mode)) return delayMs();
  const peer = () => ({ lostMs: -lostMs, wait: random(), waitMs });
  const router = peer();
  if (mode === "powerLoss") {
    const acceptsMs = acceptsFromMs(router);
    if (acceptsMs < 0) return Math.min(delayMs(), connectedAfterMs(delayMs(), random()));
    return Math.min(nextAttemptMs(0, acceptsMs, random), acceptsMs + delayMs());
  }
  const atMs = reconnectMs(router, peer(), random);
  return atMs >= 0
    ? atMs
    : Math.min(connectedAfterMs(delayMs(), random()), connectedAfterMs(delayMs(), random()));
}

/**
 * Returns the time from the network's recovery until a BGP peer that has been retrying connects. The random
 * number `phase` determines whether the peer is between two attempts or in the middle of one when the network
 * recovers.
 */
function connectedAfterMs(delayMs: number, phase: number): number {
  const atMs = phase * (delayMs + NO_ROUTE_MS);
  return atMs < delayMs ? delayMs - atMs : PROBE_MS - ((atMs - delayMs) % PROBE_MS);
}
