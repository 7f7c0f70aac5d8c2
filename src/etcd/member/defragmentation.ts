/**
 * The defragmentations of one process. Each locks the backend while it copies the database to a new file (defrag in
 * server/mvcc/backend/backend.go). Meanwhile the member applies no entry and serves no read. Raft does not use the
 * backend, so the member still sends heartbeats, votes and appends entries to its log.
 */
import type { Micros } from "../../base/units/time.ts";
import { DEFRAGMENTATION_US_PER_GB } from "../model.ts";
import type { GroupContext } from "./process-types.ts";
import type { Server } from "./server.ts";

interface Request {
  readonly durationUs: Micros | undefined;
  readonly done: (isComplete: boolean) => void;
}

export class Defragmentation {
  readonly #group: GroupContext;
  readonly #server: Server;
  /** The first request is in progress, and the others wait for it. */
  readonly #requests: Request[] = [];
  readonly #blocked: (() => void)[] = [];
  isRunning = false;

  constructor(group: GroupContext, server: Server) {
    this.#group = group;
    this.#server = server;
  }

  /** Without `durationUs`, the time follows from the size in use. `done` gets false if the process exits first. */
  request(durationUs: Micros | undefined, done: (isComplete: boolean) => void): void {
    if (this.#requests.push({ durationUs, done }) === 1) this.#begin();
  }

  /** Runs `action` as soon as the backend is not locked. */
  whenUnlocked(action: () => void): void {
    if (this.isRunning) this.#blocked.push(action);
    else action();
  }

  /** Called when the process exits. The old file stays as it was. */
  abort(): void {
    if (this.isRunning) this.#setRunning(false);
    for (const { done } of this.#requests.splice(0)) done(false);
  }

  #begin(): void {
    const [request] = this.#requests;
    if (request === undefined) return;
    const server = this.#server;
    const copyUs = Math.round((server.store.bytesInUse / 1e9) * DEFRAGMENTATION_US_PER_GB);
    this.#setRunning(true);
    server.after(request.durationUs ?? copyUs, () => {
      server.store.defragment();
      this.#setRunning(false);
      for (const action of this.#blocked.splice(0)) action();
      this.#requests.shift();
      this.#begin();
      request.done(true);
    });
  }

  #setRunning(isRunning: boolean): void {
    this.isRunning = isRunning;
    this.#group.observer.defragmenting?.(this.#server.member, isRunning);
  }
}
