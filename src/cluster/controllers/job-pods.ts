/** What a Job's sync asks of its pods, kept by each change of one: those that have ended stay, and would be walked over for ever. */
import { isTerminal } from "../../kube/api/pods.js";
import type { JobRecord, PodRecord } from "../store/records.js";
import { isActive, isTerminating, keepIn } from "./pods.js";

/** Of one Job. Who has it tells it of each change of a pod, as it is applied. */
export class JobPods {
  readonly #job: JobRecord;
  readonly #active = new Set<PodRecord>();
  readonly #terminating = new Set<PodRecord>();
  readonly #ready = new Set<PodRecord>();
  readonly #newlyEnded = new Set<PodRecord>();
  /** By index: how many pods work on it. */
  readonly #working: number[] = [];
  /** Each index below is worked on, or is one of these done ones. */
  #pendingFrom = 0;
  #done: ReadonlySet<number>;

  constructor(job: JobRecord) {
    this.#job = job;
    this.#done = job.doneIndexes;
    for (const pod of job.pods) this.note(pod);
  }

  /** In order of creation. */
  get active(): ReadonlySet<PodRecord> {
    return this.#active;
  }

  /** Being deleted, and not ended yet. */
  get terminating(): ReadonlySet<PodRecord> {
    return this.#terminating;
  }

  /** How many are Ready. */
  get ready(): number {
    return this.#ready.size;
  }

  /** Pods that have ended and are still there: each that has since the last call, and perhaps others. */
  takeEnded(): PodRecord[] {
    const ended = [...this.#newlyEnded];
    this.#newlyEnded.clear();
    return ended;
  }

  /** The lowest numbers that are not done and that no pod works on; empty where pods have none (firstPendingIndexes). */
  pendingIndexes(count: number): number[] {
    const { indexed, doneIndexes, completions } = this.#job;
    if (!indexed) return [];
    // Indexes are undone only by a restore of etcd, which brings a set of its own.
    if (doneIndexes !== this.#done) this.#pendingFrom = 0;
    this.#done = doneIndexes;
    const pending: number[] = [];
    for (let index = this.#pendingFrom; index < completions && pending.length < count; index++) {
      if (!doneIndexes.has(index) && (this.#working[index] ?? 0) === 0) pending.push(index);
      else if (pending.length === 0) this.#pendingFrom = index + 1;
    }
    return pending;
  }

  note(pod: PodRecord): void {
    const { removed, ordinal } = pod;
    const { indexed, replaceFailedOnly, doneIndexes } = this.#job;
    const moreActive = keepIn(this.#active, pod, !removed && isActive(pod));
    const moreTerminating = keepIn(
      this.#terminating,
      pod,
      !removed && isTerminating(pod) && !isTerminal(pod),
    );
    keepIn(this.#ready, pod, pod.ready);
    keepIn(this.#newlyEnded, pod, !removed && isTerminal(pod));
    // A snapshot's pod may say anything of its index.
    if (!indexed || !Number.isInteger(ordinal) || ordinal < 0) return;
    const more = moreActive + (replaceFailedOnly ? moreTerminating : 0);
    this.#working[ordinal] = (this.#working[ordinal] ?? 0) + more;
    if (more < 0 && !doneIndexes.has(ordinal)) this.#pendingFrom = Math.min(this.#pendingFrom, ordinal);
  }
}
