/**
 * Simulates the two clients that the recordings use. Each sends one request at a random time in every
 * interval, without waiting for earlier responses. The client called `new` opens a connection for each
 * request. The client called `kept` has a pool of ten connections and reuses the one that has been idle
 * longest. Both connect to the same load balancer or address.
 */
import { Stalls } from "./stalls.ts";

/** Returns a uniform random number in [0, 1). */
export type RandomSource = () => number;

/**
 * The result of a request. `letter` is the recordings' code, such as o (ok), r (refused), R (reset), c
 * (connect timeout), t (response timeout) or x (closed).
 */
export interface Reply<Connection> {
  readonly letter: string;
  readonly endMs: number;
  /** The server that responded, or "" if none did. */
  readonly server: string;
  /** The connection, if it is still open. */
  readonly link: Connection | undefined;
}

/**
 * The load balancer or address that the clients connect to during one trial. Its methods must be called in
 * order of simulated time.
 */
export interface EntryPoint<Connection> {
  /** Opens a connection and sends its first request. */
  open(atMs: number): Reply<Connection>;
  /** Sends another request on an open connection. */
  reuse(link: Connection, atMs: number): Reply<Connection>;
  /**
   * Returns the time at which the peer closes a connection that has been idle since `sinceMs`, or Infinity if
   * it never does.
   */
  closedMs(link: Connection, sinceMs: number): number;
}

export interface ClientSettings {
  readonly intervalMs: number;
  readonly observeMs: number;
  /** The median response time before the injected failure. */
  readonly normalMs: number;
  readonly kept: boolean;
  /**
   * The periods in which the recording machine is paused. Pass them if the entry point uses them too. By
   * default they are sampled for this trial.
   */
  readonly stalls?: Stalls;
}

/** The results of one client in one trial, as the recordings report them. */
export interface ClientResult {
  readonly requests: number;
  readonly failed: number;
  /**
   * The number of failed requests that ended after the injected event, by result code (see {@link Reply}).
   */
  readonly kinds: Readonly<Record<string, number>>;
  readonly firstFailMs: number | undefined;
  readonly lastFailMs: number | undefined;
  readonly slow: number;
  /** The number of successful responses after the injected event, by server. */
  readonly okBy: Readonly<Record<string, number>>;
  /** The time of each server's last successful response. */
  readonly lastOkMs: Readonly<Record<string, number>>;
}

const POOL = 10;
/** The clients start this long before the injected event. */
const WARM_UP_MS = 400;
const SLOW_MS = 100;
/** After a pause of the machine, a client sends its overdue requests this far apart. */
const APART_MS = 1;

/**
 * Samples the periods in which the recording machine is paused during one trial, including the clients'
 * warm-up.
 */
export function stallsOf(observeMs: number, random: RandomSource): Stalls {
  return new Stalls(-2 * WARM_UP_MS, observeMs, random);
}

/** Simulates both clients for one trial. */
export function simulateClients<Connection>(
  entryPoint: EntryPoint<Connection>,
  settings: ClientSettings,
  random: RandomSource,
): { readonly new: ClientResult; readonly kept: ClientResult | undefined } {
  const { intervalMs, observeMs, normalMs, kept } = settings;
  const stalls = settings.stalls ?? stallsOf(observeMs, random);
  const counters = [new ResultCounter(normalMs), new ResultCounter(normalMs)] as const;
  const pool = new Pool(entryPoint);
  const late = (reply: Reply<Connection>): Reply<Connection> => {
    const endMs = stalls.heldMs(reply.endMs);
    return endMs === reply.endMs ? reply : { ...reply, endMs };
  };
  const startMs = -intervalMs * Math.ceil(WARM_UP_MS / intervalMs);
  if (kept)
    for (let n = 0; n < POOL; n++) pool.release(entryPoint.open(startMs - POOL + n).link, startMs - POOL + n);
  let [lastNewMs, lastKeptMs] = [-Infinity, -Infinity];
  for (let slotMs = startMs; slotMs < observeMs; slotMs += intervalMs) {
    const newMs = Math.max(stalls.heldMs(slotMs + random() * intervalMs), lastNewMs + APART_MS);
    lastNewMs = newMs;
    const sendNew = () => counters[0].record(newMs, late(entryPoint.open(newMs)));
    if (!kept) {
      sendNew();
      continue;
    }
    const keptMs = Math.max(stalls.heldMs(slotMs + random() * intervalMs), lastKeptMs + APART_MS);
    lastKeptMs = keptMs;
    if (newMs < keptMs) sendNew();
    const link = pool.take(keptMs);
    const reply = late(link === undefined ? entryPoint.open(keptMs) : entryPoint.reuse(link, keptMs));
    pool.release(reply.link, reply.endMs);
    counters[1].record(keptMs, reply);
    if (newMs >= keptMs) sendNew();
  }
  return { new: counters[0].result(), kept: kept ? counters[1].result() : undefined };
}

class Pool<Connection> {
  readonly #entryPoint: EntryPoint<Connection>;
  /** Sorted by the time at which each connection became idle. */
  #idle: { readonly link: Connection; readonly sinceMs: number }[] = [];

  constructor(entryPoint: EntryPoint<Connection>) {
    this.#entryPoint = entryPoint;
  }

  release(link: Connection | undefined, sinceMs: number): void {
    if (link === undefined) return;
    let place = this.#idle.length;
    while (place > 0 && (this.#idle[place - 1]?.sinceMs ?? 0) > sinceMs) place--;
    this.#idle.splice(place, 0, { link, sinceMs });
  }

  take(atMs: number): Connection | undefined {
    for (;;) {
      const first = this.#idle[0];
      if (first === undefined || first.sinceMs > atMs) return undefined;
      const back = this.#idle.findIndex(({ sinceMs }) => sinceMs > atMs);
      const idling = back < 0 ? this.#idle.length : back;
      if (idling > POOL) this.#idle.splice(POOL, idling - POOL);
      this.#idle.shift();
      if (this.#entryPoint.closedMs(first.link, first.sinceMs) > atMs) return first.link;
    }
  }
}

class ResultCounter {
  readonly #normalMs: number;
  readonly #kinds: Record<string, number> = {};
  readonly #okBy: Record<string, number> = {};
  readonly #lastOkMs: Record<string, number> = {};
  #requests = 0;
  #failed = 0;
  #slow = 0;
  #firstFailMs: number | undefined;
  #lastFailMs: number | undefined;

  constructor(normalMs: number) {
    this.#normalMs = normalMs;
  }

  record(startMs: number, { letter, endMs, server }: Reply<unknown>): void {
    if (startMs >= 0) this.#requests++;
    if (endMs < 0) return;
    if (letter === "o") {
      if (endMs - startMs > this.#normalMs + SLOW_MS) this.#slow++;
      this.#okBy[server] = (this.#okBy[server] ?? 0) + 1;
      this.#lastOkMs[server] = Math.max(endMs, this.#lastOkMs[server] ?? endMs);
      return;
    }
    this.#failed++;
    this.#kinds[letter] = (this.#kinds[letter] ?? 0) + 1;
    this.#firstFailMs = Math.min(startMs, this.#firstFailMs ?? startMs);
    this.#lastFailMs = Math.max(startMs, this.#lastFailMs ?? startMs);
  }

  result(): ClientResult {
    return {
      requests: this.#requests,
      failed: this.#failed,
      kinds: this.#kinds,
      firstFailMs: this.#firstFailMs,
      lastFailMs: this.#lastFailMs,
      slow: this.#slow,
      okBy: this.#okBy,
      lastOkMs: this.#lastOkMs,
    };
  }
}
