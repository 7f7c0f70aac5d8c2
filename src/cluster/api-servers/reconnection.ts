/**
 * When clients are back after the server that they talked to was away: nobody tells them, they try, each time after a
 * longer wait.
 */
import { type Micros, SECOND } from "../../base/units/time.js";

/** A uniform draw for the n-th wait. */
export type Draw = (nth: number) => number;

/** gRPC's connection back-off: 1 s × 1.6ⁿ ± 20 %, at most 120 s; a try that hears nothing lasts 20 s. */
const DIAL = { firstUs: SECOND, factor: 1.6, jitter: 0.2, mostUs: 120 * SECOND, silentTryUs: 20 * SECOND };
/** An API server pings a silent etcd after 30 s and gives up 10 s later; its pings may be under way already. */
const PING_US = 10 * SECOND;
const IDLE_US = 30 * SECOND;

/** A reflector's back-off: 0.8 s doubling to 30 s, each 1 to 2 times as long (client-go, reflector.go). */
const RELIST = { firstUs: 0.8 * SECOND, mostUs: 30 * SECOND, resetUs: 120 * SECOND };

/** Clients whose watches broke together come back within this after their first wait. */
export const FIRST_RELIST_SPREAD_US = RELIST.firstUs;

/**
 * From when an API server's connection to etcd works again that broke at `lostUs`, if etcd answers from `backUs` on.
 * `silent`: its process stood still, so that the connection was first believed, and every new one too.
 */
export function reconnectedUs(lostUs: Micros, backUs: Micros, silent: boolean, draw: Draw): Micros {
  let tryUs = lostUs;
  if (silent) tryUs += PING_US + Math.round(draw(0) * IDLE_US);
  if (tryUs >= backUs) return backUs;
  let waitUs = DIAL.firstUs;
  for (let nth = 1; ; nth++) {
    if (silent) tryUs += DIAL.silentTryUs;
    if (tryUs >= backUs) return backUs; // the try under way succeeds
    tryUs += Math.round(waitUs * (1 - DIAL.jitter + 2 * DIAL.jitter * draw(nth)));
    if (tryUs >= backUs) return tryUs;
    waitUs = Math.min(DIAL.mostUs, waitUs * DIAL.factor);
  }
}

/** A reflector's waits so far, which outlast its success: they begin anew after two quiet minutes. */
export class RelistBackoff {
  #waits = 0;
  #lastUs: Micros = Number.NEGATIVE_INFINITY;

  waitUs(now: Micros, drawn: number): Micros {
    if (now - this.#lastUs > RELIST.resetUs) this.#waits = 0;
    this.#lastUs = now;
    const waitUs = Math.min(RELIST.mostUs, RELIST.firstUs * 2 ** this.#waits);
    this.#waits++;
    return Math.round(waitUs * (1 + drawn));
  }
}

/**
 * From when a client's watches run again that broke at `lostUs`, if an API server answers from `backUs` on. `anew`: it
 * started since, so that its cache begins after what the client saw last: the first try only learns that
 * ("too old resource version"), and the next one lists everything.
 */
export function relistedUs(
  lostUs: Micros,
  backUs: Micros,
  anew: boolean,
  backoff: RelistBackoff,
  draw: Draw,
): Micros {
  let tryUs = lostUs;
  let left = anew ? 2 : 1;
  for (let nth = 0; ; nth++) {
    tryUs += backoff.waitUs(tryUs, draw(nth));
    if (tryUs >= backUs) left--;
    if (left === 0) return tryUs;
  }
}
