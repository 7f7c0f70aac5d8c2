/**
 * A periodic heartbeat of every node, such as lease renewals or status reports. Simulating each beat as an
 * event would be too slow, so beats are computed on demand. The time of each beat follows from the previous
 * beat, a random interval, and whether the API was writable. To "settle" a node is to compute its beats up to
 * a given time.
 *
 * The random intervals come in pairs with a constant sum: the first is uniformly distributed, and the second
 * is as far below the mean as the first is above it. Whole pairs can therefore be skipped, so settling a
 * month costs the same as settling a minute.
 */
import type { Micros } from "../../base/units/time.ts";

export interface HeartbeatRules {
  /** Returns the time of the node's first attempt in the run. */
  readonly first: (node: number) => Micros;
  /**
   * Returns the first of the two intervals in pair number `pair`, which runs from beat 2 × `pair` to the next
   * attempt. It is at most `pairUs`. Beat 0 is the last one before the run.
   */
  readonly interval: (node: number, pair: number) => Micros;
  /** The constant sum of the two intervals in each pair. A pair starts at an even-numbered beat. */
  readonly pairUs: Micros;
  /** Returns the wait after `failures` consecutive failed attempts (at least 1). */
  readonly retry: (node: number, failures: number) => Micros;
  /** How long an attempt waits for its response. */
  readonly timeoutUs: Micros;
  /** Returns the uniform random number that decides whether the attempt at this time times out. */
  readonly random: (node: number, atUs: Micros) => number;
}

/**
 * A heartbeat whose time is fixed ("pinned") to match a recording of a real cluster. The node beats at
 * `atUs`, and then not again until after `silentUntilUs`.
 */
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
  /** The clock rates of the nodes whose rate is not 1. */
  readonly #rates = new Map<number, number>();
  /** For each node, the recorded heartbeats that it still has to reproduce, earliest first. */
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

  /**
   * Returns the time of the node's last successful beat, as of the last call to {@link settle}. It is
   * negative if that beat was before the run.
   */
  last(node: number): Micros {
    return this.#last[node] as number;
  }

  /**
   * Returns the time of the node's next attempt, as of the last call to {@link settle}, or Infinity if the
   * node is stopped.
   */
  next(node: number): Micros {
    return this.#next[node] as number;
  }

  /**
   * Returns whether the node's last beat was at or after `sinceUs` and the next one follows after a normal
   * interval.
   */
  isRegular(node: number, sinceUs: Micros): boolean {
    const isBeating = (this.#next[node] as number) < Number.POSITIVE_INFINITY && this.#failures[node] === 0;
    return isBeating && this.last(node) >= sinceUs && !this.#pins.has(node) && !this.#rates.has(node);
  }

  /**
   * Sets the rate of the node's clock, which scales its heartbeat intervals from `now` on. Call {@link
   * settle} with `now` first.
   */
  setRate(node: number, rate: number, now: Micros): void {
    const before = this.#rates.get(node) ?? 1;
    if (rate === 1) this.#rates.delete(node);
    else this.#rates.set(node, rate);
    const next = this.#next[node] as number;
    if (Number.isFinite(next)) this.#next[node] = now + Math.round(((next - now) * before) / rate);
  }

  /**
   * Computes the node's heartbeat attempts up to `now`. `succeeds` says whether the attempts since the last
   * call can succeed, and `timeoutRate` is the probability that the network makes one time out.
   */
  settle(node: number, now: Micros, succeeds: boolean, timeoutRate: number): void {
    if (succeeds && timeoutRate === 0) this.#skipPairs(node, now);
    while ((this.#next[node] as number) <= now) {
      const at = this.#next[node] as number;
      const timesOut = timeoutRate > 0 && this.#rules.random(node, at) < timeoutRate;
      if (succeeds && !timesOut) this.beat(node, at);
      else {
        const failures = (this.#failures[node] as number) + 1;
        this.#failures[node] = failures;
        // An attempt that has timed out is repeated at once.
        const waitUs = Math.max(this.#rules.retry(node, failures), timesOut ? this.#rules.timeoutUs : 0);
        this.#scheduleNext(node, at + this.#scaled(node, waitUs));
      }
    }
  }

  /** Records a successful beat at `now` and schedules the next attempt. */
  beat(node: number, now: Micros): void {
    this.#last[node] = now;
    this.#failures[node] = 0;
    const k = this.#beats[node] as number;
    this.#beats[node] = k + 1;
    this.#scheduleNext(node, now + this.#scaled(node, this.#interval(node, k)));
  }

  /** Stops the node's attempts until {@link resume} is called. */
  stop(node: number): void {
    this.#next[node] = Number.POSITIVE_INFINITY;
  }

  /** Resumes the node's attempts, starting at `at`. */
  resume(node: number, at: Micros): void {
    this.#failures[node] = 0;
    this.#next[node] = at;
  }

  /**
   * Fixes the time of one of the node's beats to match a recording. Pins must be added in chronological
   * order, before the run.
   */
  pin(node: number, pin: Pin): void {
    this.#pins.getOrInsert(node, []).push(pin);
    this.#scheduleNext(node, this.#next[node] as number);
  }

  /**
   * Skips ahead by whole pairs of successful beats, whose total duration is constant. At least one beat up to
   * `now` is left for the caller to compute.
   */
  #skipPairs(node: number, now: Micros): void {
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

  #scheduleNext(node: number, next: Micros): void {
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
