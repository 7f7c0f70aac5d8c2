/**
 * etcd's log as the API reads it: whose request each entry is, and how far the objects are after it. The first member that applies
 * an entry changes the objects; the others come to that state when they apply it too.
 */
import { IdMap } from "../../engine/id-map.js";
import type { ClusterCore } from "../core.js";
import type { StoreHistory } from "../store/history.js";
import type { Request } from "./api-requests.js";

export class AppliedLog {
  readonly #core: ClusterCore;
  readonly #history: StoreHistory | undefined;
  #nextData = 1;
  /** By the number proposed to Raft; gone once applied. */
  #proposed = new IdMap<Request>();
  /** By index of the entry: who asked for it and has no answer yet. */
  readonly #requestAt: (Request | undefined)[] = [undefined];
  /** By index of the entry: the store's revision after it. */
  readonly #revisionAfter: number[] = [0];
  /** By index of the entry: length of the history after it, where there is one. */
  readonly #writtenAfter: number[] = [0];
  readonly #memberRevision: number[] = [];

  /** `history` hears of each write that had an effect. */
  constructor(core: ClusterCore, history: StoreHistory | undefined) {
    this.#core = core;
    this.#history = history;
  }

  /** The number by which Raft knows the request. */
  register(request: Request): number {
    const data = this.#nextData++;
    this.#proposed.set(data, request);
    return data;
  }

  /** A member has applied the entry. Returns who asked for it, if that has no answer yet. */
  apply(member: number, index: number, data: number): Request | undefined {
    // Whoever is first to apply an entry has applied all before it.
    if (index === this.#revisionAfter.length) this.#change(data);
    this.#memberRevision[member] = this.#revisionAfter[index] as number;
    return this.#requestAt[index];
  }

  #change(data: number): void {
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

  /** Who asked for the entry is answered. */
  answered(index: number): void {
    this.#requestAt[index] = undefined;
  }

  /** The store's revision that the member has reached. */
  revisionOf(member: number): number {
    return this.#memberRevision[member] ?? 0;
  }

  /** How many writes had had an effect when this entry was applied, where there is a history. */
  writtenAfter(index: number): number {
    return this.#writtenAfter[index] ?? this.#history?.length ?? 0;
  }

  /** Entries after this one are gone; they had changed nothing. */
  endAt(index: number): void {
    for (const list of [this.#requestAt, this.#revisionAfter, this.#writtenAfter]) {
      list.length = Math.min(list.length, index + 1);
    }
  }

  /** What was proposed so far will not be applied. */
  forgetProposed(): void {
    this.#proposed = new IdMap();
  }

  /**
   * The objects have gone back, and the next entry comes after this one. `isNew`: the entries up to there are another log's, which
   * begins with the objects of now.
   */
  goOnFrom(index: number, isNew: boolean): void {
    this.#requestAt.length = 0;
    this.#requestAt.length = index + 1;
    this.#revisionAfter.length = index + 1;
    // Members that catch up along an old log come to the state of now with its last entry.
    this.#revisionAfter.fill(this.#core.store.revision, isNew ? 0 : index);
    this.#writtenAfter.length = index + 1;
    this.#writtenAfter.fill(this.#history?.length ?? 0);
  }
}
