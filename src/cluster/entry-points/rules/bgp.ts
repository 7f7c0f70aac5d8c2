/** An address announced by BGP from several doors: when BIRD's sessions end and come back. Figures: docs/validation/entry-points.md. Times in ms; draws in [0, 1). */
import { type Absence, type Draw, refuses } from "./absence.js";

/** BIRD sets its timers anew each time, to 75 to 100 % of their value (RFC 4271, section 10). */
export function jittered(ms: number, draw: number): number {
  return ms * (0.75 + 0.25 * draw);
}

export const DEFAULT_HOLD_MS = 240_000;

/** From a cut to the end of the session: the hold timer, less the age of the last keepalive (one each third of the hold time). */
export function holdExpiresMs(holdMs: number, timer: number, keepalive: number, age: number): number {
  return jittered(holdMs, timer) - age * jittered(holdMs / 3, keepalive);
}

/** BIRD's main loop sleeps for so long at the most. */
const SLEEP_MS = 3000;
/** How often it looks at the kernel's devices and routes (`scan time`). */
const SCANS_MS = [60_000, 60_000] as const;

/** What wakes a router's BIRD now and then. */
export interface RouterLife {
  readonly holdMs: number;
  /** Sessions with other doors: keepalives go both ways. */
  readonly otherSessions: number;
  readonly scansMs?: readonly number[];
}

/**
 * From the end of the hold timer until the session is closed and its route goes. The main loop runs what is scheduled before it looks at timers, and
 * then sleeps (io_loop, sysdep/unix/io.c): what a timer schedules waits until something else wakes it.
 */
export function closingMs({ holdMs, otherSessions, scansMs = SCANS_MS }: RouterLife, draw: Draw): number {
  let atMs = SLEEP_MS;
  for (const everyMs of scansMs) atMs = Math.min(atMs, draw() * everyMs);
  for (let one = 0; one < 2 * otherSessions; one++) {
    atMs = Math.min(atMs, draw() * jittered(holdMs / 3, draw()));
  }
  return atMs;
}

/** From a cut to the end of the session under BFD, less the age of the last packet: BIRD sends one each 75 to 90 % of the interval. */
export function bfdExpiresMs(intervalMs: number, multiplier: number, packet: number, age: number): number {
  return intervalMs * (multiplier - age * (0.75 + 0.15 * packet));
}

/**
 * After an error a side neither connects nor accepts for so long (`error wait time`). Then it waits before it connects, and again after each refusal
 * (`connect delay time`).
 */
const ERROR_WAIT_MS = 60_000;
const CONNECT_DELAY_MS = 5000;
/** Errors that follow each other sooner than that double the wait, up to the most (`error forget time`, `error wait time`). */
const ERROR_FORGOTTEN_MS = 300_000;
const ERROR_WAIT_MOST_MS = 300_000;

/** How long a side waits after an error, `sinceMs` after the one before, which it waited out for `beforeMs`; undefined: there was none. */
export function errorWaitMs(beforeMs: number | undefined, sinceMs: number): number {
  if (beforeMs === undefined || sinceMs >= ERROR_FORGOTTEN_MS) return ERROR_WAIT_MS;
  return Math.min(2 * beforeMs, ERROR_WAIT_MOST_MS);
}

/** One side of a session that died of an error. */
export interface LostSide {
  readonly lostMs: number;
  /** A draw for its timer. */
  readonly wait: number;
  /** {@link errorWaitMs}; left out: that of a first error. */
  readonly waitMs?: number;
}

/** When a session is up again over a network that works by then. */
export function reconnectMs(one: LostSide, other: LostSide, draw: Draw): number {
  const acceptMs = [one, other].map(acceptsFromMs);
  const bothMs = Math.max(...acceptMs);
  return Math.min(...acceptMs.map((ms) => askedMs(ms, bothMs, draw)));
}

function acceptsFromMs({ lostMs, wait, waitMs = ERROR_WAIT_MS }: LostSide): number {
  return lostMs + jittered(waitMs, wait);
}

/** The first time after `heardMs` that a side asks which began at `fromMs`. */
function askedMs(fromMs: number, heardMs: number, draw: Draw): number {
  let atMs = fromMs;
  do atMs += jittered(CONNECT_DELAY_MS, draw());
  while (atMs < heardMs);
  return atMs;
}

export interface BgpSettings extends RouterLife {
  readonly bfd?: { readonly intervalMs: number; readonly multiplier: number };
}

/** From the loss of a door until its route is gone. A routing process that ends closes its session, and the route goes with it. */
export function routeGoneMs(settings: BgpSettings, absence: Absence, draw: Draw): number {
  if (refuses(absence)) return 0;
  const { holdMs, bfd } = settings;
  // News of BFD wakes the main loop by itself.
  if (bfd !== undefined) return bfdExpiresMs(bfd.intervalMs, bfd.multiplier, draw(), draw());
  return Math.max(0, holdExpiresMs(holdMs, draw(), draw(), draw())) + closingMs(settings, draw);
}

/** So long Linux looks for a neighbour that is gone, once a second, before it says that there is no way to it. */
const NO_WAY_MS = 3000;
const PROBE_MS = 1000;

/**
 * From a door's return until its route is there again, where the session died `lostMs` ago; `waitMs`: {@link errorWaitMs}. Both sides remember an error and wait; one whose wait is
 * over goes on asking in vain while the network is away.
 */
export function routeBackMs(
  lostMs: number,
  absence: Absence,
  draw: Draw,
  waitMs: number = ERROR_WAIT_MS,
): number {
  // A process that ended left no error behind, and one that starts anew remembers none.
  const delayMs = () => jittered(CONNECT_DELAY_MS, draw());
  if (refuses(absence)) return delayMs();
  const side = () => ({ lostMs: -lostMs, wait: draw(), waitMs });
  const router = side();
  if (absence === "dark") {
    const acceptsMs = acceptsFromMs(router);
    if (acceptsMs < 0) return Math.min(delayMs(), heardMs(delayMs(), draw()));
    return Math.min(askedMs(0, acceptsMs, draw), acceptsMs + delayMs());
  }
  const atMs = reconnectMs(router, side(), draw);
  return atMs >= 0 ? atMs : Math.min(heardMs(delayMs(), draw()), heardMs(delayMs(), draw()));
}

/** When a side is heard that has asked in vain: somewhere between two tries, or in the middle of one. */
function heardMs(delayMs: number, place: number): number {
  const atMs = place * (delayMs + NO_WAY_MS);
  return atMs < delayMs ? delayMs - atMs : PROBE_MS - ((atMs - delayMs) % PROBE_MS);
}
