import type { MemberId } from "./state.ts";

/**
 * How a leader replicates to one follower.
 * - probe: The matching index is unknown, so the leader sends one AppendEntries with entries per response or
 *   heartbeat.
 * - replicate: The logs match so far, so the leader sends entries optimistically, up to the in-flight limit.
 * - snapshot: The follower is behind the compacted log. A snapshot is in flight and no entries are sent.
 */
export type ProgressState = "probe" | "replicate" | "snapshot";

/** The leader's view of one member's log (figure 2, "volatile state on leaders"), with flow control. */
export class Progress {
  readonly id: MemberId;
  /** The member's log is known to match the leader's, and to be durable, through this index. */
  matchIndex = 0;
  /** Index of the next entry to send. Invariant: it is greater than `matchIndex`. */
  nextIndex = 1;
  state: ProgressState = "probe";
  /** In the probe state, whether entries were sent and are still unacknowledged. */
  probeSent = false;
  /** In the snapshot state, the index of the snapshot in flight. */
  pendingSnapshot = 0;
  /** Whether the member has responded since the last quorum check. */
  recentActive = false;
  /**
   * The highest `context` in the member's heartbeat responses. The member has confirmed the leader for all
   * ReadIndex requests up to that number (see reads.ts).
   */
  readRound = 0;
  /** Whether the member is a voter. In a joint configuration, this refers to the new set of voters. */
  isVoter = true;
  /** Whether the member is in the old set of voters of a joint configuration. */
  isOutgoing = false;
  readonly inflights: Inflights;

  constructor(id: MemberId, inflightMessagesMax: number) {
    this.id = id;
    this.inflights = new Inflights(inflightMessagesMax);
  }

  /**
   * Resets the progress at the start of a term. `nextIndex` starts just after the leader's last entry (§5.3).
   */
  reset(lastIndex: number): void {
    this.matchIndex = 0;
    this.nextIndex = lastIndex + 1;
    this.state = "probe";
    this.probeSent = false;
    this.pendingSnapshot = 0;
    this.recentActive = false;
    this.readRound = 0;
    this.inflights.clear();
  }

  /**
   * Enters the probe state. Probing starts just after `matchIndex`, or after the snapshot's index if a
   * snapshot was sent and is not known to have failed.
   */
  becomeProbe(): void {
    this.nextIndex = Math.max(this.matchIndex, this.pendingSnapshot) + 1;
    this.#enter("probe");
  }

  becomeReplicate(): void {
    this.nextIndex = this.matchIndex + 1;
    this.#enter("replicate");
  }

  becomeSnapshot(index: number): void {
    this.nextIndex = index + 1;
    this.#enter("snapshot");
    this.pendingSnapshot = index;
  }

  get isPaused(): boolean {
    if (this.state === "replicate") return this.inflights.isFull;
    return this.state === "snapshot" || this.probeSent;
  }

  /** Records an acknowledgement through `index`. Returns whether `matchIndex` advanced. */
  maybeUpdate(index: number): boolean {
    if (this.nextIndex <= index) this.nextIndex = index + 1;
    if (index <= this.matchIndex) return false;
    this.matchIndex = index;
    this.probeSent = false;
    return true;
  }

  /**
   * Lowers `nextIndex` after the member rejected an append. `rejected` is the append's `prevLogIndex`, and
   * `hint` is the highest index at which the logs may match. Returns false if the rejection is stale, which
   * can happen because messages may be reordered.
   */
  maybeDecrease(rejected: number, hint: number): boolean {
    if (this.state === "replicate") {
      if (rejected <= this.matchIndex) return false;
      this.nextIndex = this.matchIndex + 1;
      return true;
    }
    if (this.nextIndex - 1 !== rejected) return false;
    this.nextIndex = Math.max(Math.min(rejected, hint + 1), this.matchIndex + 1);
    this.probeSent = false;
    return true;
  }

  #enter(state: ProgressState): void {
    this.state = state;
    this.probeSent = false;
    this.pendingSnapshot = 0;
    this.inflights.clear();
  }
}

/**
 * The AppendEntries messages in flight to one follower, oldest first. Each is identified by its last entry's
 * index.
 */
class Inflights {
  readonly #max: number;
  /** A ring buffer that grows on demand, because most followers have very few messages in flight. */
  #ring: number[] = [];
  #start = 0;
  #count = 0;

  constructor(max: number) {
    this.#max = max;
  }

  get count(): number {
    return this.#count;
  }

  get isFull(): boolean {
    return this.#count === this.#max;
  }

  clear(): void {
    this.#start = 0;
    this.#count = 0;
  }

  add(lastIndex: number): void {
    if (this.#count === this.#ring.length) this.#grow();
    this.#ring[(this.#start + this.#count) % this.#ring.length] = lastIndex;
    this.#count += 1;
  }

  /** Frees the messages whose last index is at most `index`. */
  freeThrough(index: number): void {
    while (this.#count > 0 && (this.#ring[this.#start] as number) <= index) this.freeFirst();
  }

  freeFirst(): void {
    this.#start = (this.#start + 1) % this.#ring.length;
    this.#count -= 1;
  }

  #grow(): void {
    const size = Math.min(this.#max, Math.max(8, this.#ring.length * 2));
    const ring: number[] = new Array<number>(size).fill(0);
    for (let i = 0; i < this.#count; i++) {
      ring[i] = this.#ring[(this.#start + i) % this.#ring.length] as number;
    }
    this.#ring = ring;
    this.#start = 0;
  }
}
