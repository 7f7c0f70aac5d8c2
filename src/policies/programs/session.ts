/**
 * Each scheduler gets a process of its own, so that no state passes from one to another. Nothing announces the end of
 * an old leader or of a copy of a cluster, so only the processes that were used last keep running. If a stopped one
 * is needed again, a new process receives the same requests, which restores the state of a deterministic program.
 */
import { Connection } from "./connection.ts";
import type { Program } from "./pipe-messages.ts";

/** It applies separately to the sessions that can be restored and to those that cannot. */
const RUNNING_MAX = 8;
const HISTORY_CHARACTERS_MAX = 4_000_000;
export const DEFAULT_TIMEOUT_SECONDS = 20;

/** In the order of their last use. */
const running = new Set<Session>();

export class Session {
  readonly program: Program;
  readonly #limitSeconds: number;
  #connection: Connection | undefined;
  /** The text that precedes the next request. */
  #unsent: string;
  /** What has been sent, unless it is too much to keep. */
  #history: string[] | undefined = [];
  #sentCharacters = 0;

  /** The process starts with the first request. */
  constructor(program: Program, start: object, limitSeconds: number) {
    this.program = program;
    this.#unsent = `${JSON.stringify(start)}\n`;
    this.#limitSeconds = limitSeconds;
  }

  ask(request: object): string {
    running.delete(this);
    running.add(this);
    const connection = this.#connection ?? this.#connect();
    const text = `${this.#unsent}${JSON.stringify(request)}\n`;
    this.#unsent = "";
    this.#sentCharacters += text.length;
    if (this.#sentCharacters > HISTORY_CHARACTERS_MAX) this.#history = undefined;
    this.#history?.push(text);
    return connection.exchange(text, "an answer", this.#limitSeconds);
  }

  /** Returns the last lines of the program's stderr. */
  stop(): string {
    const stderr = this.#connection?.stop() ?? "";
    this.#connection = undefined;
    running.delete(this);
    return stderr;
  }

  #connect(): Connection {
    if (this.#history === undefined)
      throw new Error(`the program was stopped, because at most ${RUNNING_MAX} can run at the same time`);
    for (const isRestorable of [true, false]) {
      const group = [...running].filter((one) => (one.#history !== undefined) === isRestorable);
      for (const session of group.slice(0, -RUNNING_MAX)) session.stop();
    }
    this.#connection = new Connection(this.program);
    this.#connection.exchange("", "a greeting", Math.max(DEFAULT_TIMEOUT_SECONDS, this.#limitSeconds));
    for (const text of this.#history) this.#connection.exchange(text, "an answer", this.#limitSeconds);
    return this.#connection;
  }
}

export function stopSessionsOf(program: Program): void {
  for (const session of running) if (session.program === program) session.stop();
}
