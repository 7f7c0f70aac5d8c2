/** Models a process that is paused by SIGSTOP and resumed later. */

/** Runs a process's input handlers immediately, or queues them in order while the process is paused. */
export class Inbox {
  #waiting: (() => void)[] | undefined;

  get paused(): boolean {
    return this.#waiting !== undefined;
  }

  pause(): void {
    this.#waiting ??= [];
  }

  runOrQueue(action: () => void): void {
    if (this.#waiting === undefined) action();
    else this.#waiting.push(action);
  }

  /** Runs the handlers that were queued during the pause. */
  resume(): void {
    const waiting = this.#waiting ?? [];
    this.#waiting = undefined;
    for (const action of waiting) this.runOrQueue(action);
  }

  /** Discards the queued handlers when the process exits. */
  clear(): void {
    this.#waiting = undefined;
  }
}
