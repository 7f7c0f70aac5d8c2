/**
 * Log entries for a hosting simulation that keeps its own state machine, such as the Kubernetes objects. The
 * entries are positive integers, which are negated in the log to distinguish them from etcd's own requests.
 * The proposer has its own timeout, so only entries that wait for a leader are tracked here.
 */

import type { Micros } from "../../base/units/time.js";
import { NONE } from "../../raft/types.js";
import { requestTimeoutUs } from "../model.js";
import type { GroupContext } from "./process-types.js";
import type { Server } from "./server.js";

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
   * Handles an entry that Raft dropped. It is retried if there was no leader, but not if a leadership
   * transfer was in progress.
   */
  onDropped(entry: number): void {
    if (this.#server.loop.node.leader === NONE) this.#hold(entry);
  }

  /** Proposes the held entries that are younger than the request timeout, once Raft knows a leader. */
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
