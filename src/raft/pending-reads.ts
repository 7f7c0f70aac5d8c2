/** The ReadIndex requests that a leader has not answered yet. */
import type { MemberId } from "./state.ts";

/**
 * A ReadIndex request. `from` is the member on which it was made, and `context` is the id that the caller
 * gave it.
 */
interface Read {
  readonly from: MemberId;
  readonly context: number;
}

interface Round extends Read {
  /**
   * The number of the heartbeat round that confirms this read. Each read starts a new round, counted from 1
   * in the leader's term.
   */
  readonly round: number;
  readonly index: number;
}

export class PendingReads {
  /** Reads that wait for a quorum to acknowledge a heartbeat of their round or a later one, oldest first. */
  #rounds: Round[] = [];
  #lastRound = 0;
  /** Reads that wait for the first commit in this leader's term. */
  #early: Read[] = [];

  /** The number of the heartbeat round that the newest pending read waits for, or 0 if there is none. */
  get latestRound(): number {
    return this.#rounds.length === 0 ? 0 : this.#lastRound;
  }

  get isEmpty(): boolean {
    return this.#rounds.length === 0 && this.#early.length === 0;
  }

  clear(): void {
    if (this.#rounds.length > 0) this.#rounds = [];
    if (this.#early.length > 0) this.#early = [];
    this.#lastRound = 0;
  }

  hold(from: MemberId, context: number): void {
    this.#early.push({ from, context });
  }

  begin(from: MemberId, context: number, index: number): number {
    this.#lastRound += 1;
    this.#rounds.push({ from, context, index, round: this.#lastRound });
    return this.#lastRound;
  }

  /** Removes and returns the reads that wait for the first commit in this term. */
  takeEarly(): readonly Read[] {
    const early = this.#early;
    if (early.length > 0) this.#early = [];
    return early;
  }

  /** Removes and returns the reads whose heartbeat round is at most `confirmed`. */
  takeThrough(confirmed: number): readonly Round[] {
    let done = 0;
    while (done < this.#rounds.length && (this.#rounds[done] as Round).round <= confirmed) done++;
    return this.#rounds.splice(0, done);
  }
}
