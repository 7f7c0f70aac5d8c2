/**
 * The recordings' client: one request in each slot at a random moment of it, never waiting for earlier ones. `new` opens a connection for each
 * request, `kept` takes the least recently used of a pool of ten. Both ask the same door.
 */
import { Stalls } from "./stalls.js";

/** Uniform in [0, 1). */
export type Chance = () => number;

/** How a request ended. Letters of the recordings: o ok, r refused, R reset, c connect time-out, t answer time-out, x closed, … */
export interface Reply<Link> {
  readonly letter: string;
  readonly endMs: number;
  /** Who answered, "" if nobody. */
  readonly server: string;
  /** The connection, if it lives on. */
  readonly link: Link | undefined;
}

/** A door in one trial. Asked in order of time. */
export interface Door<Link> {
  /** A new connection and its first request. */
  open(atMs: number): Reply<Link>;
  /** One more request over a kept connection. */
  again(link: Link, atMs: number): Reply<Link>;
  /** When the other side closes the connection that idles since `sinceMs`; Infinity: never. */
  closedMs(link: Link, sinceMs: number): number;
}

export interface ClientSettings {
  readonly intervalMs: number;
  readonly observeMs: number;
  /** Median answer time before the event. */
  readonly normalMs: number;
  readonly kept: boolean;
  /** When the machine stands still; drawn if the door needs not know. */
  readonly stalls?: Stalls;
}

/** What the recordings say of one client in one trial. */
export interface Seen {
  readonly requests: number;
  readonly failed: number;
  /** By letter, failures that ended after the event. */
  readonly kinds: Readonly<Record<string, number>>;
  readonly firstFailMs: number | undefined;
  readonly lastFailMs: number | undefined;
  readonly slow: number;
  /** Successes after the event by server. */
  readonly okBy: Readonly<Record<string, number>>;
  /** End of the last success by server. */
  readonly lastOkMs: Readonly<Record<string, number>>;
}

const POOL = 10;
/** How long before the event the clients start. */
const WARM_UP_MS = 400;
const SLOW_MS = 100;
/** After a stall a client sends what is due one by one. */
const APART_MS = 1;

/** When the machine of a trial stands still, from before the clients start. */
export function stallsOf(observeMs: number, chance: Chance): Stalls {
  return new Stalls(-2 * WARM_UP_MS, observeMs, chance);
}

/** Plays both clients through one trial. */
export function playClients<Link>(
  door: Door<Link>,
  settings: ClientSettings,
  chance: Chance,
): { readonly new: Seen; readonly kept: Seen | undefined } {
  const { intervalMs, observeMs, normalMs, kept } = settings;
  const stalls = settings.stalls ?? stallsOf(observeMs, chance);
  const ledgers = [new Ledger(normalMs), new Ledger(normalMs)] as const;
  const pool = new Pool(door);
  const late = (reply: Reply<Link>): Reply<Link> => {
    const endMs = stalls.heldMs(reply.endMs);
    return endMs === reply.endMs ? reply : { ...reply, endMs };
  };
  const startMs = -intervalMs * Math.ceil(WARM_UP_MS / intervalMs);
  if (kept) for (let n = 0; n < POOL; n++) pool.give(door.open(startMs - POOL + n).link, startMs - POOL + n);
  let [lastNewMs, lastKeptMs] = [-Infinity, -Infinity];
  for (let slotMs = startMs; slotMs < observeMs; slotMs += intervalMs) {
    const newMs = Math.max(stalls.heldMs(slotMs + chance() * intervalMs), lastNewMs + APART_MS);
    lastNewMs = newMs;
    const askNew = () => ledgers[0].note(newMs, late(door.open(newMs)));
    if (!kept) {
      askNew();
      continue;
    }
    const keptMs = Math.max(stalls.heldMs(slotMs + chance() * intervalMs), lastKeptMs + APART_MS);
    lastKeptMs = keptMs;
    if (newMs < keptMs) askNew();
    const link = pool.take(keptMs);
    const reply = late(link === undefined ? door.open(keptMs) : door.again(link, keptMs));
    pool.give(reply.link, reply.endMs);
    ledgers[1].note(keptMs, reply);
    if (newMs >= keptMs) askNew();
  }
  return { new: ledgers[0].seen(), kept: kept ? ledgers[1].seen() : undefined };
}

class Pool<Link> {
  readonly #door: Door<Link>;
  /** By the moment since when they idle. */
  #idle: { readonly link: Link; readonly sinceMs: number }[] = [];

  constructor(door: Door<Link>) {
    this.#door = door;
  }

  give(link: Link | undefined, sinceMs: number): void {
    if (link === undefined) return;
    let place = this.#idle.length;
    while (place > 0 && (this.#idle[place - 1]?.sinceMs ?? 0) > sinceMs) place--;
    this.#idle.splice(place, 0, { link, sinceMs });
  }

  take(atMs: number): Link | undefined {
    for (;;) {
      const first = this.#idle[0];
      if (first === undefined || first.sinceMs > atMs) return undefined;
      const back = this.#idle.findIndex(({ sinceMs }) => sinceMs > atMs);
      const idling = back < 0 ? this.#idle.length : back;
      if (idling > POOL) this.#idle.splice(POOL, idling - POOL);
      this.#idle.shift();
      if (this.#door.closedMs(first.link, first.sinceMs) > atMs) return first.link;
    }
  }
}

class Ledger {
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

  note(startMs: number, { letter, endMs, server }: Reply<unknown>): void {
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

  seen(): Seen {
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
