/**
 * Serves the linearizable reads of one process, like etcd's linearizableReadLoop. It runs one ReadIndex round
 * at a time for all reads that were waiting when the round started. Later reads wait for the next round.
 */
import type { Micros } from "../../base/units/time.ts";
import { ETCD_LIMITS } from "../model.ts";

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
  /** Returns a new context, the id of a ReadIndex request. It is unique among all processes of the group. */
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
   * The log index that must be applied before the current reads are served. It is -1 until Raft has confirmed
   * their ReadIndex request.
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

  /**
   * Handles Raft's response to a ReadIndex request. A response to an earlier, abandoned request is ignored.
   */
  confirmed(context: number, index: number, appliedIndex: number): void {
    if (this.#current === undefined || context !== this.#context || this.#confirmedIndex >= 0) return;
    this.#confirmedIndex = index;
    this.applied(appliedIndex);
  }

  /** Serves the current reads if the applied index has reached their read index. */
  applied(appliedIndex: number): void {
    if (this.#confirmedIndex < 0 || appliedIndex < this.#confirmedIndex) return;
    this.#finishRound(undefined);
  }

  /**
   * Called when this member learns of a leader, even if it is the same leader as before. It fails the reads
   * whose ReadIndex request is still unconfirmed.
   */
  leaderChanged(): void {
    if (this.#current !== undefined && this.#confirmedIndex < 0) this.#finishRound("leaderChanged");
  }

  /**
   * Resends an unconfirmed ReadIndex request when the first entry of a term is applied, because a new leader
   * can answer such requests only from then on.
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
   * Sets the timer for the next ReadIndex retry or timeout, unless a timer is already pending. A pending
   * timer is never too late, because later requests have later deadlines. A request that succeeds therefore
   * needs no timer event of its own.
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
