/**
 * Sends database snapshots to peers that are far behind, and delays log compaction meanwhile (sendMergedSnap
 * in etcd 3.5).
 */
import { membersOf } from "../../raft/configuration.js";
import type { InstallSnapshot } from "../../raft/types.js";
import { ETCD_LIMITS, type MemberNumber } from "../model.js";
import type { GroupContext } from "./process-types.js";
import type { Server } from "./server.js";

/** Maximum number of snapshots that wait for the state machine (maxInFlightMsgSnap). */
const WAITING_MAX = 16;

export class OutgoingSnapshots {
  readonly #group: GroupContext;
  readonly #server: Server;
  /** Snapshots that wait until the state machine has applied their index. */
  #waiting: InstallSnapshot[] = [];
  /** Number of snapshots in flight, by peer. */
  readonly #inFlight = new Map<MemberNumber, number>();
  /**
   * Number of snapshots that are in flight or arrived less than the release delay ago. They block log
   * compaction.
   */
  #blockingCount = 0;

  constructor(group: GroupContext, server: Server) {
    this.#group = group;
    this.#server = server;
  }

  /** Whether the log must be kept for the recipient of a snapshot. */
  get blocksCompaction(): boolean {
    return this.#blockingCount > 0;
  }

  add(message: InstallSnapshot): void {
    if (this.#waiting.length < WAITING_MAX) this.#waiting.push(message);
    this.sendDue();
  }

  /**
   * Sends the snapshots whose index the state machine has just reached. A snapshot whose index has already
   * been passed is dropped. That happens only if this member lost its leadership before the batch finished,
   * so nothing waits for it.
   */
  sendDue(): void {
    const waiting = this.#waiting;
    if (waiting.length === 0) return;
    const { appliedIndex, configuration, store, peers } = this.#server;
    this.#waiting = waiting.filter(({ snapshot }) => snapshot.index > appliedIndex);
    for (const message of waiting) {
      const { to, snapshot } = message;
      if (snapshot.index !== appliedIndex || !membersOf(configuration).includes(to)) continue;
      this.#blockingCount++;
      this.#inFlight.set(to - 1, (this.#inFlight.get(to - 1) ?? 0) + 1);
      this.#group.attachSnapshotData(snapshot, store.snapshot());
      peers.send(message, store.backendBytes);
    }
  }

  /** Handles the transport's report that a snapshot was delivered or failed. */
  finished(member: MemberNumber, isDelivered: boolean): void {
    const remaining = this.#inFlight.get(member) ?? 0;
    if (remaining === 0) return;
    this.#inFlight.set(member, remaining - 1);
    if (isDelivered) this.#server.after(ETCD_LIMITS.releaseDelayUs, () => this.#blockingCount--);
    else this.#blockingCount--;
  }

  /** Forgets the snapshots in flight to a removed peer, for which no report will arrive. */
  removed(member: MemberNumber): void {
    this.#blockingCount -= this.#inFlight.get(member) ?? 0;
    this.#inFlight.delete(member);
  }
}
