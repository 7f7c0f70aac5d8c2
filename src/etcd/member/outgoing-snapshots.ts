/**
 * Sends database snapshots to peers that are far behind, and delays log compaction meanwhile (sendMergedSnap
 * in etcd 3.5).
 */
import { membersOf } from "../../raft/configuration.ts";
import type { InstallSnapshot } from "../../raft/messages.ts";
import { ETCD_LIMITS, type MemberNumber } from "../model.ts";
import type { GroupContext } from "./process-types.ts";
import type { Server } from "./server.ts";

/**
 * The maximum number of outgoing snapshots that can wait for the state machine to reach their index
 * (maxInFlightMsgSnap in etcd).
 */
const WAITING_MAX = 16;

export class OutgoingSnapshots {
  readonly #group: GroupContext;
  readonly #server: Server;
  /** Snapshots that wait until the state machine has applied their index. */
  #waiting: InstallSnapshot[] = [];
  /** Number of snapshots in flight, by peer. */
  readonly #inFlight = new Map<MemberNumber, number>();
  /**
   * The number of snapshots that block log compaction. A snapshot does so while it is in flight, and for 30 s
   * (`releaseDelayUs`) after its delivery.
   */
  #blockingCount = 0;

  constructor(group: GroupContext, server: Server) {
    this.#group = group;
    this.#server = server;
  }

  /**
   * Whether log compaction must wait, because a peer that was sent a snapshot still needs the entries after
   * it.
   */
  get blocksCompaction(): boolean {
    return this.#blockingCount > 0;
  }

  add(message: InstallSnapshot): void {
    if (this.#waiting.length < WAITING_MAX) this.#waiting.push(message);
    this.sendDue();
  }

  /**
   * Sends the waiting snapshots whose index the state machine has just reached. A snapshot is dropped if the
   * state machine is already past its index. That happens only after this member has lost its leadership,
   * when Raft no longer waits for the snapshot's result.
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
