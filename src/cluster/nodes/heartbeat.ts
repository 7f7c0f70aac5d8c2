/**
 * A rhythm that every node keeps (lease renewals, status reports), computed when somebody looks instead of simulated:
 * the n-th beat of a node follows from the one before, a drawn interval and whether the API could be written then.
 *
 * Intervals come in pairs, the second as much shorter than their mean as the first is longer: each is drawn evenly from
 * its range, and two last as long as any two. So a look costs the same after a month as after a minute.
 */
import type { Micros } from "../../base/units/time.js";

export interface HeartbeatRules {
  /** Time of the first attempt of the run. */
  readonly first: (node: number) => Micros;
  /** From beat 2 × `pair` (0 is the one before the run) to the attempt at the next, at most `pairUs`. */
  readonly interval: (node: number, pair: number) => Micros;
  /** What two intervals last together, from an even beat on. */
  readonly pairUs: Micros;
  /** From the failed attempt at `failedUs` to the next one; `failures` ≥ 1 in a row. */
  readonly retry: (node: number, failures: number) => Micros;
}

/** A beat that a recorded run had: one at `atUs`, none from then until after `silentUntilUs`. */
export interface Pin {
  readonly atUs: Micros;
  readonly silentUntilUs: Micros;
}

export class Heartbeat {
  readonly #rules: HeartbeatRules;
  readonly #last: Float64Array;
  readonly #next: Float64Array;
  readonly #beats: Float64Array;
  readonly #failures: Float64Array;
  /** Nodes whose clocks run at another rate than 1. */
  readonly #rates = new Map<number, number>();
  /** Pins still ahead of each node that has some, earliest first. */
  readonly #pins = new Map<number, Pin[]>();

  constructor(nodes: number, rules: HeartbeatRules) {
    this.#rules = rules;
    this.#last = new Float64Array(nodes);
    this.#next = new Float64Array(nodes);
    this.#beats = new Float64Array(nodes);
    this.#failures = new Float64Array(nodes);
    for (let node = 0; node < nodes; node++) {
      this.#next[node] = rules.first(node);
      this.#last[node] = (this.#next[node] as number) - this.#interval(node, 0);
      this.#beats[node] = 1;
    }
  }

  /** Last beat that got through at or before the time settled to; negative where it was before the run. */
  last(node: number): Micros {
    return this.#last[node] as number;
  }

  /** The attempt after the time settled to; Infinity: it has stopped. */
  next(node: number): Micros {
    return this.#next[node] as number;
  }

  /** Its last beat came at `sinceUs` or later, and the next follows its interval after it. */
  isRegular(node: number, sinceUs: Micros): boolean {
    const goesOn = (this.#next[node] as number) < Number.POSITIVE_INFINITY && this.#failures[node] === 0;
    return goesOn && this.last(node) >= sinceUs && !this.#pins.has(node) && !this.#rates.has(node);
  }

  /** The node's clock, by which it waits, runs so many times as fast from `now` on, which must be settled. */
  setRate(node: number, rate: number, now: Micros): void {
    const before = this.#rates.get(node) ?? 1;
    if (rate === 1) this.#rates.delete(node);
    else this.#rates.set(node, rate);
    const next = this.#next[node] as number;
    if (Number.isFinite(next)) this.#next[node] = now + Math.round(((next - now) * before) / rate);
  }

  /** Every attempt up to `now`, given that all of them since the last settling had this fate. */
  settle(node: number, now: Micros, succeeds: boolean): void {
    if (succeeds) this.#passPairs(node, now);
    while ((this.#next[node] as number) <= now) {
      const at = this.#next[node] as number;
      if (succeeds) this.beat(node, at);
      else {
        const failures = (this.#failures[node] as number) + 1;
        this.#failures[node] = failures;
        this.#plan(node, at + this.#scaled(node, this.#rules.retry(node, failures)));
      }
    }
  }

  /** One got through at `now`; the next follows its interval later. */
  beat(node: number, now: Micros): void {
    this.#last[node] = now;
    this.#failures[node] = 0;
    const k = this.#beats[node] as number;
    this.#beats[node] = k + 1;
    this.#plan(node, now + this.#scaled(node, this.#interval(node, k)));
  }

  /** The node has stopped: no attempts until {@link resume}. */
  stop(node: number): void {
    this.#next[node] = Number.POSITIVE_INFINITY;
  }

  /** The node runs again and makes its first attempt at `at`. */
  resume(node: number, at: Micros): void {
    this.#failures[node] = 0;
    this.#next[node] = at;
  }

  /** Makes the node keep to a recorded beat. Pins are given in order of time, before the run. */
  pin(node: number, pin: Pin): void {
    const pins = this.#pins.get(node);
    if (pins === undefined) this.#pins.set(node, [pin]);
    else pins.push(pin);
    this.#plan(node, this.#next[node] as number);
  }

  /** Whole pairs of beats that get through, but for the last: at least one more beat comes by `now`. */
  #passPairs(node: number, now: Micros): void {
    const { pairUs } = this.#rules;
    if (now - (this.#next[node] as number) < 2 * pairUs) return;
    if (this.#pins.has(node) || this.#rates.has(node)) return;
    if ((this.#beats[node] as number) % 2 === 1) this.beat(node, this.#next[node] as number);
    const next = this.#next[node] as number;
    const pairs = Math.floor((now - next) / pairUs);
    this.#next[node] = next + pairs * pairUs;
    this.#beats[node] = (this.#beats[node] as number) + 2 * pairs;
  }

  #scaled(node: number, waitUs: Micros): Micros {
    const rate = this.#rates.get(node);
    return rate === undefined ? waitUs : Math.round(waitUs / rate);
  }

  #interval(node: number, k: number): Micros {
    const first = this.#rules.interval(node, Math.floor(k / 2));
    return k % 2 === 0 ? first : this.#rules.pairUs - first;
  }

  #plan(node: number, next: Micros): void {
    const pins = this.#pins.get(node);
    let at = next;
    if (pins !== undefined) {
      const last = this.#last[node] as number;
      let first = pins[0];
      while (first !== undefined && last >= first.atUs && next > first.silentUntilUs) {
        pins.shift();
        first = pins[0];
      }
      if (first === undefined) this.#pins.delete(node);
      if (first !== undefined && last < first.atUs) at = Math.min(at, first.atUs);
      else if (first !== undefined && at <= first.silentUntilUs) at = first.silentUntilUs + 1;
    }
    this.#next[node] = at;
  }
}
