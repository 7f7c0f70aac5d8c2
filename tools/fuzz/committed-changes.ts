/**
 * The ground truth of a run, taken from the entries that the members apply: the store's changes by revision
 * and the times at which leases ended.
 */

import type { Micros } from "../../src/base/units/time.ts";
import type { LoggedRequest, WatchEvent } from "../../src/etcd/requests.ts";
import { type RevisionChanges, StoreHistory } from "../consistency/changes.ts";
import { FuzzViolation } from "./violation.ts";

export class CommittedChanges {
  /** The requests that changed the store. */
  readonly effective = new Set<LoggedRequest>();
  /** For each lease ID, when its revocation was first applied. */
  readonly leaseEndsUs = new Map<number, Micros>();
  readonly #changes: { readonly request: LoggedRequest; readonly events: readonly WatchEvent[] }[] = [];
  #appliedIndex = 0;

  /** Records that a member applied the entry, and returns whether it was the first to do so. */
  applied(index: number): boolean {
    if (index <= this.#appliedIndex) return false;
    this.#appliedIndex = index;
    return true;
  }

  /**
   * Records that a member applied a request that changed its store. Throws if members disagree about the
   * revision.
   */
  wrote(request: LoggedRequest, events: readonly WatchEvent[]): void {
    const revision = events[0]?.kv.modRevision ?? 0;
    const known = this.#changes[revision - 2];
    if (known === undefined) {
      if (revision !== this.#changes.length + 2)
        throw new FuzzViolation(
          "state-machines",
          `revision ${revision} follows revision ${this.#changes.length + 1}`,
        );
      this.#changes.push({ request, events });
      this.effective.add(request);
    } else if (known.request !== request) {
      throw new FuzzViolation(
        "state-machines",
        `revision ${revision} was written by ${JSON.stringify(request)}, but on another member by ${JSON.stringify(known.request)}`,
      );
    }
  }

  get revision(): number {
    return this.#changes.length + 1;
  }

  /** Returns all changes so far. `calledUs` gives the time at which a request was issued, if known. */
  history(calledUs: (request: LoggedRequest) => Micros | undefined): StoreHistory {
    return new StoreHistory(
      this.#changes.map(({ request, events }, at): RevisionChanges => {
        const called = calledUs(request);
        return called === undefined
          ? { revision: at + 2, events }
          : { revision: at + 2, events, calledUs: called };
      }),
    );
  }
}
