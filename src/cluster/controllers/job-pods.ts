/**
 * Keeps the sets of active, terminating and Ready pods that a Job's sync needs. The sets are updated on each
 * pod change instead of by scanning the Job's pods, because finished pods remain in the API and would make
 * each scan slower.
 */
import { isTerminal } from "../../kube/api/pods.ts";
import type { JobRecord, PodRecord } from "../store/records.ts";
import { isActive, isTerminating, setMembership } from "./pods.ts";

/**
 * The pods of one Job. The Job controller must call `update` whenever one of the pods changes in the store.
 */
export class JobPods {
  readonly #job: JobRecord;
  readonly #active = new Set<PodRecord>();
  readonly #terminating = new Set<PodRecord>();
  readonly #ready = new Set<PodRecord>();
  readonly #newlyEnded = new Set<PodRecord>();
  /** The number of pods that work on each completion index. */
  readonly #working: number[] = [];
  /**
   * The completion index at which the search for pending indexes starts. Each lower index either has a pod
   * working on it or is in `#done`.
   */
  #pendingFrom = 0;
  #done: ReadonlySet<number>;

  constructor(job: JobRecord) {
    this.#job = job;
    this.#done = job.doneIndexes;
    for (const pod of job.pods) this.update(pod);
  }

  /** The active pods, in order of creation. */
  get active(): ReadonlySet<PodRecord> {
    return this.#active;
  }

  /** The pods that are being deleted and have not ended yet. */
  get terminating(): ReadonlySet<PodRecord> {
    return this.#terminating;
  }

  /** The number of Ready pods. */
  get ready(): number {
    return this.#ready.size;
  }

  /**
   * Returns the existing pods that have ended since the last call. It may also return pods that ended
   * earlier.
   */
  takeEnded(): PodRecord[] {
    const ended = [...this.#newlyEnded];
    this.#newlyEnded.clear();
    return ended;
  }

  /**
   * Returns the lowest completion indexes that are neither done nor being worked on, or none if the Job is
   * not indexed (firstPendingIndexes).
   */
  pendingIndexes(count: number): number[] {
    const { indexed, doneIndexes, completions } = this.#job;
    if (!indexed) return [];
    // Only an etcd restore can undo completed indexes. It replaces the `doneIndexes` object, so the search
    // starts again from index 0 when that object has changed.
    if (doneIndexes !== this.#done) this.#pendingFrom = 0;
    this.#done = doneIndexes;
    const pending: number[] = [];
    for (let index = this.#pendingFrom; index < completions && pending.length < count; index++) {
      if (!doneIndexes.has(index) && (this.#working[index] ?? 0) === 0) pending.push(index);
      else if (pending.length === 0) this.#pendingFrom = index + 1;
    }
    return pending;
  }

  update(pod: PodRecord): void {
    const { removed, ordinal } = pod;
    const { indexed, replaceFailedOnly, doneIndexes } = this.#job;
    const activeDelta = setMembership(this.#active, pod, !removed && isActive(pod));
    const terminatingDelta = setMembership(
      this.#terminating,
      pod,
      !removed && isTerminating(pod) && !isTerminal(pod),
    );
    setMembership(this.#ready, pod, pod.ready);
    setMembership(this.#newlyEnded, pod, !removed && isTerminal(pod));
    // A pod that was imported from a cluster snapshot may have no valid completion index.
    if (!indexed || !Number.isInteger(ordinal) || ordinal < 0) return;
    const delta = activeDelta + (replaceFailedOnly ? terminatingDelta : 0);
    this.#working[ordinal] = (this.#working[ordinal] ?? 0) + delta;
    if (delta < 0 && !doneIndexes.has(ordinal)) this.#pendingFrom = Math.min(this.#pendingFrom, ordinal);
  }
}
