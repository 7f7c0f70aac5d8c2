/**
 * Proposes Raft log entries on behalf of an enclosing simulation that keeps its own state machine, such as
 * the Kubernetes objects. That simulation identifies each entry by a positive integer. The log stores the
 * negated integer, to distinguish these entries from etcd's own requests. The proposer handles its own
 * timeouts, so this file tracks only the entries that wait for a leader.
 */

import type { Micros } from "../../base/units/time.ts";
import { NONE } from "../../raft/state.ts";
import { requestTimeoutUs } from "../model.ts";
import type { GroupContext } from "./process-types.ts";
import type { Server } from "./server.ts";

interface HeldEntry {
  readonly entry: number;
  readonly sinceUs: Micros;
}

export class HostedEntries {
  readonly #group: GroupContext;
  readonly #server: Server;
  readonly #timeoutUs: Micros;
  #held: HeldEntry[] = [];

  constructor(group: GroupContext, server: Server) {
    this.#group = group;
    this.#server = server;
    this.#timeoutUs = requestTimeoutUs(group.model);
  }

  propose(entry: number): void {
    const { inbox, loop } = this.#server;
    if (inbox.paused) {
      inbox.runOrQueue(() => this.propose(entry));
      return;
    }
    if (loop.node.leader === NONE) this.#hold(entry);
    else loop.propose(-entry);
  }

  /**
   * Handles an entry that Raft dropped. If there is no leader, the entry is queued and proposed again later.
   * If a leadership transfer caused the drop, the entry is lost.
   */
  onDropped(entry: number): void {
    if (this.#server.loop.node.leader === NONE) this.#hold(entry);
  }

  /**
   * Proposes the entries that were queued while there was no leader. Entries older than the request timeout
   * are discarded.
   */
  onLeaderKnown(): void {
    if (this.#held.length === 0) return;
    // Defer the proposals, because this is called from within a Raft step.
    this.#server.after(0, () => {
      if (this.#server.loop.node.leader === NONE) return;
      const oldestUs = this.#group.clock.now - this.#timeoutUs;
      const held = this.#held;
      this.#held = [];
      for (const { entry, sinceUs } of held) if (sinceUs > oldestUs) this.propose(entry);
    });
  }

  #hold(entry: number): void {
    this.#held.push({ entry, sinceUs: this.#group.clock.now });
  }
}
