/**
 * Tracks pods that are Ready but not yet available, because `minReadySeconds` has not passed. These pods need
 * tracking because they become available without any watch event.
 */
import type { Micros } from "../../base/units/time.ts";
import type { PodRecord } from "../store/records.ts";
import { isAvailable, setMembership } from "./pods.ts";

/** The pods of one workload that are Ready but have not yet been Ready for `minReadySeconds`. */
export class NotYetAvailablePods {
  readonly #pods = new Set<PodRecord>();
  readonly #minReadySeconds: number;
  readonly #onAvailable: ((pod: PodRecord) => void) | undefined;

  /** `onAvailable` is called for each pod that {@link at} finds to have become available. */
  constructor(minReadySeconds: number, onAvailable?: (pod: PodRecord) => void) {
    this.#minReadySeconds = minReadySeconds;
    this.#onAvailable = onAvailable;
  }

  /** Call this when the pod has changed. */
  update(pod: PodRecord): void {
    if (this.#minReadySeconds > 0) setMembership(this.#pods, pod, pod.ready);
  }

  /** Returns the pods that are not yet available at `now`, which must not decrease between calls. */
  at(now: Micros): ReadonlySet<PodRecord> {
    for (const pod of this.#pods) {
      if (!isAvailable(pod, this.#minReadySeconds, now)) continue;
      this.#pods.delete(pod);
      this.#onAvailable?.(pod);
    }
    return this.#pods;
  }
}
