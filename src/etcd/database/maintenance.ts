/** The commands with which an operator makes space in the database. Each is retried until it succeeds. */
import { type Micros, SECOND } from "../../base/units/time.ts";
import type { EtcdGroup } from "../group.ts";
import { type MaintenanceCommand, type MemberNumber, requestTimeoutUs } from "../model.ts";
import type { LoggedRequest } from "../requests.ts";
import type { Store } from "../store/store.ts";
import { COMPACTED } from "../store/store-errors.ts";
import { type DatabaseHost, writableServer } from "./host.ts";

/** The assumed time after which an operator runs the next command, or repeats one that failed. */
const PAUSE_US = SECOND;

/** `unchanged` means that there was nothing to do, and `noMember` that no member could be defragmented. */
export type CommandResult = "changed" | "unchanged" | "noMember";

export interface CommandListener {
  done(result: CommandResult): void;
  /** Called after each attempt that got no answer. */
  unanswered?(): void;
}

export class Maintenance {
  readonly #group: EtcdGroup;
  readonly #host: DatabaseHost;

  constructor(group: EtcdGroup, host: DatabaseHost) {
    this.#group = group;
    this.#host = host;
  }

  run(command: MaintenanceCommand, listener: CommandListener): void {
    switch (command.kind) {
      case "deleteKeys": {
        const { amount } = command;
        let keptBytes: number | undefined;
        let isNeeded = false;
        const done = (): void => listener.done(isNeeded ? "changed" : "unchanged");
        this.#propose({ ...listener, done }, ({ bulkBytes }) => {
          const bytes = "bytes" in amount ? amount.bytes : Math.round(amount.fraction * bulkBytes);
          keptBytes ??= Math.max(0, bulkBytes - bytes);
          isNeeded ||= keptBytes < bulkBytes;
          return [{ type: "bulkDelete", keptBytes }];
        });
        return;
      }
      case "compact": {
        // The pause lets every follower apply the compaction before it is defragmented.
        const done = (result: CommandResult): void => this.#host.after(PAUSE_US, () => listener.done(result));
        this.#propose({ ...listener, done }, ({ revision }) => [{ type: "compact", revision }]);
        return;
      }
      case "disarm":
        // `etcdctl alarm disarm` lists the alarms, and deactivates each (client/v3/maintenance.go).
        this.#propose(listener, ({ alarms }) =>
          [...alarms].map((member) => ({ type: "alarm", action: "deactivate", alarm: "nospace", member })),
        );
        return;
      case "defragment":
        if (command.member === undefined) this.#defragmentFrom(0, command.forUs, listener, "noMember");
        else
          this.#defragment(command.member, command.forUs, (isComplete) =>
            isComplete ? listener.done("changed") : this.#retry(listener, () => this.run(command, listener)),
          );
    }
  }

  /** Like `etcdctl defrag --cluster`, it goes on to the next member if one fails. */
  #defragmentFrom(
    member: MemberNumber,
    forUs: Micros | undefined,
    listener: CommandListener,
    soFar: CommandResult,
  ): void {
    const next = (isComplete: boolean): void =>
      this.#defragmentFrom(member + 1, forUs, listener, isComplete ? "changed" : soFar);
    if (member === this.#group.members.length) listener.done(soFar);
    else this.#defragment(member, forUs, next);
  }

  #defragment(member: MemberNumber, forUs: Micros | undefined, done: (isComplete: boolean) => void): void {
    const { server, inbox } = this.#group.member(member);
    if (server === undefined || inbox.paused || this.#host.reaches?.(member) === false) done(false);
    // The callback is deferred, because it may be called while the process is being killed.
    else server.defragmentation.request(forUs, (isComplete) => this.#host.after(0, () => done(isComplete)));
  }

  #propose(listener: CommandListener, requestsFor: (store: Store) => readonly LoggedRequest[]): void {
    const retry = (): void => this.#retry(listener, () => this.#propose(listener, requestsFor));
    const server = writableServer(this.#group);
    if (server === undefined) {
      retry();
      return;
    }
    const requests = requestsFor(server.store);
    let remaining = requests.length;
    let hasTimedOut = false;
    if (remaining === 0) listener.done("unchanged");
    for (const request of requests) {
      server.handler.proposals.propose(request, (outcome) => {
        const succeeded = outcome.type !== "error" || outcome === COMPACTED;
        if (succeeded && !hasTimedOut && --remaining === 0)
          listener.done(outcome === COMPACTED ? "unchanged" : "changed");
      });
    }
    // The command has a timeout of its own, because a process that exits does not respond.
    this.#host.after(requestTimeoutUs(this.#group.model), () => {
      hasTimedOut = remaining > 0;
      if (hasTimedOut) retry();
    });
  }

  #retry(listener: CommandListener, action: () => void): void {
    listener.unanswered?.();
    this.#host.after(PAUSE_US, action);
  }
}
