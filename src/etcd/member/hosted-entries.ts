/**
 * Entries that mean something only to whoever runs the group inside a larger simulation and keeps the state machine itself
 * (Kubernetes' objects): positive whole numbers, in the log as negative ones. Whoever proposes has a time limit of its own, so
 * nothing is kept of what was proposed but what waits for a leader.
 */

import type { Micros } from "../../base/units/time.js";
import { NONE } from "../../raft/types.js";
import { requestTimeoutUs } from "../model.js";
import type { GroupContext } from "./process-types.js";
import type { Server } from "./server.js";

interface Held {
  readonly entry: number;
  readonly sinceUs: Micros;
}

export class HostedEntries {
  readonly #group: GroupContext;
  readonly #server: Server;
  readonly #timeoutUs: Micros;
  #held: Held[] = [];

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

  /** Raft took it back: there is no leader, or this one is handing over. Only the former is worth waiting for. */
  refused(entry: number): void {
    if (this.#server.loop.node.leader === NONE) this.#hold(entry);
  }

  /** This process' raft knows a leader: what was held for less than a request's time limit is proposed. */
  leaderKnown(): void {
    if (this.#held.length === 0) return;
    // Not from within a step of Raft.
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
