/**
 * Serves the linearizable reads of one process, like etcd's linearizableReadLoop. It runs one ReadIndex round
 * at a time for all reads that were waiting when the round started. Later reads wait for the next round.
 */
import type { Micros } from "../../base/units/time.js";
import { ETCD_LIMITS } from "../model.js";

/** The reason why a read failed. The request handler translates it to an etcd error. */
export type ReadFailure = "leaderChanged" | "timeout";

/** Called when a read can be served or has failed. */
export type ReadWaiter = (failure: ReadFailure | undefined) => void;

export interface ReadLoopHost {
  /**
   * Sends a ReadIndex request to Raft. The response, if there is one, is passed to {@link ReadLoop.confirmed}
   * with the same context.
   */
  requestReadIndex(context: number): void;
  /** Returns a number that no process of the group has used. */
  nextContext(): number;
  nowUs(): Micros;
  after(delayUs: Micros, action: () => void): void;
}

export class ReadLoop {
  readonly #host: ReadLoopHost;
  readonly #timeoutUs: Micros;
  #waiting: ReadWaiter[] = [];
  #current: ReadWaiter[] | undefined;
  #context = -1;
  /**
   * The index that must be applied before this round's reads are served, or -1 until Raft confirms the round.
   */
  #confirmedIndex = -1;
  #deadlineUs: Micros = 0;
  /** When the ReadIndex request is next retried. */
  #retryUs: Micros = 0;
  #isTimerSet = false;

  constructor(host: ReadLoopHost, timeoutUs: Micros) {
    this.#host = host;
    this.#timeoutUs = timeoutUs;
  }

  /** Whether no read is pending. */
  get isIdle(): boolean {
    return this.#current === undefined;
  }

  add(waiter: ReadWaiter): void {
    this.#waiting.push(waiter);
    if (this.#current === undefined) this.#startRound();
  }

  /** Handles Raft's confirmation of a round. Confirmations of abandoned rounds are ignored. */
  confirmed(context: number, index: number, appliedIndex: number): void {
    if (this.#current === undefined || context !== this.#context || this.#confirmedIndex >= 0) return;
    this.#confirmedIndex = index;
    this.applied(appliedIndex);
  }

  /** Handles an advance of the applied index. */
  applied(appliedIndex: number): void {
    if (this.#confirmedIndex < 0 || appliedIndex < this.#confirmedIndex) return;
    this.#finishRound(undefined);
  }

  /** Fails an unconfirmed round when this member learns of a leader, even if it is the same one as before. */
  leaderChanged(): void {
    if (this.#current !== undefined && this.#confirmedIndex < 0) this.#finishRound("leaderChanged");
  }

  /**
   * Retries an unconfirmed round when the first entry of a term is applied, because the new leader can then
   * answer reads.
   */
  firstCommitInTerm(): void {
    if (this.#current !== undefined && this.#confirmedIndex < 0) this.#requestReadIndex();
  }

  #startRound(): void {
    this.#current = this.#waiting;
    this.#waiting = [];
    this.#context = this.#host.nextContext();
    this.#confirmedIndex = -1;
    this.#deadlineUs = this.#host.nowUs() + this.#timeoutUs;
    this.#requestReadIndex();
  }

  #requestReadIndex(): void {
    this.#retryUs = this.#host.nowUs() + ETCD_LIMITS.readIndexRetryUs;
    this.#setTimer();
    this.#host.requestReadIndex(this.#context);
  }

  /**
   * One timer serves all rounds, because later rounds are due later. A round that succeeds therefore needs no
   * event of its own.
   */
  #setTimer(): void {
    if (this.#isTimerSet) return;
    this.#isTimerSet = true;
    const dueUs = Math.min(this.#retryUs, this.#deadlineUs);
    this.#host.after(dueUs - this.#host.nowUs(), () => {
      this.#isTimerSet = false;
      this.#onTimer();
    });
  }

  #onTimer(): void {
    if (this.#current === undefined || this.#confirmedIndex >= 0) return;
    const now = this.#host.nowUs();
    if (now >= this.#deadlineUs) this.#finishRound("timeout");
    else if (now >= this.#retryUs) this.#requestReadIndex();
    else this.#setTimer();
  }

  #finishRound(failure: ReadFailure | undefined): void {
    const done = this.#current ?? [];
    this.#current = undefined;
    this.#confirmedIndex = -1;
    for (const waiter of done) waiter(failure);
    if (this.#current === undefined && this.#waiting.length > 0) this.#startRound();
  }
}
