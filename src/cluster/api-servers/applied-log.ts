/**
 * The API servers' view of etcd's log. For each entry, it records the API request that caused the entry and
 * the store revision that resulted. All etcd members share one object store, which changes when the first
 * member applies an entry. The other members reach that revision when they apply the same entry.
 */
import { IdMap } from "../../engine/id-map.ts";
import type { ClusterCore } from "../core.ts";
import type { StoreHistory } from "../store/history.ts";
import type { Request } from "./api-requests.ts";

export class AppliedLog {
  readonly #core: ClusterCore;
  readonly #history: StoreHistory | undefined;
  #nextProposalId = 1;
  /** Requests that are proposed but not yet applied, by proposal id. */
  #proposed = new IdMap<Request>();
  /**
   * The API request that caused each log entry, by log index. It is cleared once the response has been sent.
   */
  readonly #requestAt: (Request | undefined)[] = [undefined];
  /** The store revision after each entry, by log index. */
  readonly #revisionAfter: number[] = [0];
  /**
   * The number of successful API writes up to and including each log entry, by log index. It is only filled
   * if a write history is kept for etcd restores.
   */
  readonly #writtenAfter: number[] = [0];
  readonly #memberRevision: number[] = [];

  /**
   * If `history` is given, each successful API write is added to it, so that an etcd restore can undo the
   * write.
   */
  constructor(core: ClusterCore, history: StoreHistory | undefined) {
    this.#core = core;
    this.#history = history;
  }

  /** The writes of a shared warm-up precede every entry of this log. */
  takeOverHistory(warm: StoreHistory): void {
    this.#history?.takeOver(warm);
    this.#writtenAfter.fill(warm.length);
  }

  /** Registers a request that is about to be proposed to Raft, and returns its proposal id. */
  register(request: Request): number {
    const data = this.#nextProposalId++;
    this.#proposed.set(data, request);
    return data;
  }

  /**
   * Records that a member has applied an entry. Returns the entry's request if it still awaits a response.
   */
  apply(member: number, index: number, data: number): Request | undefined {
    // The first member to apply an entry has already applied all earlier entries, so a new entry always has
    // the next index.
    if (index === this.#revisionAfter.length) this.#applyToStore(data);
    this.#memberRevision[member] = this.#revisionAfter[index] as number;
    return this.#requestAt[index];
  }

  #applyToStore(data: number): void {
    const { sim, store } = this.#core;
    const request = this.#proposed.get(data);
    if (request !== undefined) {
      this.#proposed.delete(data);
      request.outcome = store.apply(request.operation, sim.now);
      if (request.outcome === "ok") this.#history?.add(request.operation, sim.now);
    }
    this.#requestAt.push(request);
    this.#revisionAfter.push(store.revision);
    if (this.#history !== undefined) this.#writtenAfter.push(this.#history.length);
  }

  /** Records that the response to the entry's request has been sent. */
  markResponded(index: number): void {
    this.#requestAt[index] = undefined;
  }

  /** Returns the store revision that the member has reached. */
  revisionOf(member: number): number {
    return this.#memberRevision[member] ?? 0;
  }

  /**
   * Returns the number of successful API writes up to and including the log entry at `index`, or 0 if no
   * write history is kept.
   */
  writtenAfter(index: number): number {
    return this.#writtenAfter[index] ?? this.#history?.length ?? 0;
  }

  /** Drops the log entries after `index`. The caller guarantees that none of them changed the store. */
  truncateAfter(index: number): void {
    for (const list of [this.#requestAt, this.#revisionAfter, this.#writtenAfter]) {
      list.length = Math.min(list.length, index + 1);
    }
  }

  /** Drops all pending proposals, which will never be applied. */
  dropProposals(): void {
    this.#proposed = new IdMap();
  }

  /**
   * Continues the log after `index` once the store has been rolled back. If `isNew` is true, the entries up
   * to `index` belong to a new log that starts with the current state of the store.
   */
  continueAfter(index: number, isNew: boolean): void {
    this.#requestAt.length = 0;
    this.#requestAt.length = index + 1;
    this.#revisionAfter.length = index + 1;
    // An etcd member that is still catching up on the old log reaches the store's current revision when it
    // applies the entry at `index`.
    this.#revisionAfter.fill(this.#core.store.revision, isNew ? 0 : index);
    this.#writtenAfter.length = index + 1;
    this.#writtenAfter.fill(this.#history?.length ?? 0);
  }
}
