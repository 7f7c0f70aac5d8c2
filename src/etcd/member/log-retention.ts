/**
 * Decides when a process compacts its Raft log, and how far (snapshotIfNeededAndCompactRaftLog in etcd's server.go). A
 * follower that lacks a compacted entry gets the leader's database file, whereas any other keeps its own.
 *
 * A bulk write is one entry here, but many in a real log. The omitted ones count as if they had come at the beginning of
 * its period, so that a follower is never taken to lack those that were written while it was still up.
 */
import type { EtcdModel } from "../model.ts";

interface OmittedEntries {
  readonly afterIndex: number;
  readonly count: number;
}

export class LogRetention {
  readonly #model: EtcdModel;
  /** The applied index at the last snapshot on disk. */
  savedIndex: number;
  /** The applied index at the last snapshot of any kind, less the entries that have been omitted since. */
  #countedFrom: number;
  #lastBulkIndex: number;
  #omitted: OmittedEntries[] = [];

  constructor(model: EtcdModel, savedIndex: number, appliedIndex: number) {
    this.#model = model;
    this.savedIndex = savedIndex;
    this.#countedFrom = savedIndex;
    this.#lastBulkIndex = appliedIndex;
  }

  /** Continues the counts of a process whose log is longer by `entries`. */
  takeOver(warm: LogRetention, entries: number): void {
    this.savedIndex = warm.savedIndex - entries;
    this.#countedFrom = warm.#countedFrom - entries;
  }

  appliedBulkWrite(index: number, count: number): void {
    this.#omitted.push({ afterIndex: this.#lastBulkIndex, count });
    this.#lastBulkIndex = index;
    this.#countedFrom -= count;
  }

  /** Returns where a snapshot is due, if one is. Omitted entries cost no write to the disk. */
  due(appliedIndex: number): "disk" | "memory" | undefined {
    const { snapshotCount, memorySnapshotCount = snapshotCount } = this.#model;
    if (appliedIndex - this.savedIndex > snapshotCount) return "disk";
    return appliedIndex - this.#countedFrom > memorySnapshotCount ? "memory" : undefined;
  }

  entriesUntilSaved(appliedIndex: number): number {
    return this.savedIndex + this.#model.snapshotCount - appliedIndex;
  }

  /** Records a snapshot, and returns the last index before the entries that are kept for slow followers. */
  snapshotAt(index: number, isSaved: boolean): number {
    if (isSaved) this.savedIndex = index;
    this.#countedFrom = index;
    const through = this.#omitted.reduceRight(
      (last, { afterIndex, count }) => Math.max(last, Math.min(afterIndex, last + count)),
      index - this.#model.snapshotCatchUpEntries,
    );
    this.#omitted = this.#omitted.filter(({ afterIndex }) => afterIndex >= through);
    return through;
  }
}
