/** The ReadIndex requests that a leader has not answered yet. */
import type { MemberId } from "./types.js";

/** A read somebody asked for: the member whose host did, and what that host calls it. */
interface Read {
  readonly from: MemberId;
  readonly context: number;
}

interface Round extends Read {
  /** Counted from 1 in the leader's term. */
  readonly round: number;
  readonly index: number;
}

/** A leader's reads under way. */
export class PendingReads {
  /** Waiting for a quorum to answer a heartbeat of their round or a later one, oldest first. */
  #rounds: Round[] = [];
  #lastRound = 0;
  /** Waiting for the first commit of this leader's own term. */
  #early: Read[] = [];

  /** The latest round that waits; 0 for none. */
  get latestRound(): number {
    return this.#rounds.length === 0 ? 0 : this.#lastRound;
  }

  /** No read waits for anything. */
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

  /** Takes the reads that wait for a commit of this term. */
  takeEarly(): readonly Read[] {
    const early = this.#early;
    if (early.length > 0) this.#early = [];
    return early;
  }

  /** Takes the reads of all rounds through `confirmed`. */
  takeThrough(confirmed: number): readonly Round[] {
    let done = 0;
    while (done < this.#rounds.length && (this.#rounds[done] as Round).round <= confirmed) done++;
    return this.#rounds.splice(0, done);
  }
}
