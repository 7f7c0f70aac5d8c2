/** What Kueue reads from the status of a Job (pkg/controller/jobs/job). */
import { isActive } from "../controllers/pods.ts";
import type { JobRecord, PodRecord } from "../store/records.ts";

/** Returns the most pods that the Job can still run at once (Job.ReclaimablePods). */
export function remainingPods({ completions, parallelism, succeeded }: JobRecord): number {
  return Math.max(0, (completions < 0 ? parallelism : completions) - succeeded);
}

/** Follows the pods of a Job, so that a pod event does not cost a scan of all of them. */
export class JobReadiness {
  readonly #job: JobRecord;
  readonly #ready = new Set<PodRecord>();
  readonly #succeeded = new Set<PodRecord>();

  constructor(job: JobRecord) {
    this.#job = job;
    for (const pod of job.pods) this.update(pod);
  }

  /** Must be called after every change of one of the Job's pods. */
  update(pod: PodRecord): void {
    this.#ready.delete(pod);
    this.#succeeded.delete(pod);
    if (!this.#job.pods.has(pod)) return;
    if (pod.phase === "Succeeded") this.#succeeded.add(pod);
    else if (pod.ready && isActive(pod)) this.#ready.add(pod);
  }

  /** Whether as many pods as the Job runs at once are Ready or have succeeded (Job.PodsReady). */
  get arePodsReady(): boolean {
    const { parallelism, completions, succeeded } = this.#job;
    const wanted = completions < 0 ? parallelism : Math.min(parallelism, completions);
    // The Job's status counts a pod only some time after the pod has succeeded.
    return this.#ready.size + Math.max(succeeded, this.#succeeded.size) >= wanted;
  }
}
