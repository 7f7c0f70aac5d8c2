/** Pods that are Ready but not yet available: the only ones of which time alone changes what a controller thinks. */
import type { Micros } from "../../base/units/time.js";
import type { PodRecord } from "../store/records.js";
import { isAvailable, keepIn } from "./pods.js";

/** Those of one owner. */
export class RipeningPods {
  readonly #pods = new Set<PodRecord>();
  readonly #minReadySeconds: number;
  readonly #onRipe: ((pod: PodRecord) => void) | undefined;

  /** `onRipe` hears of each that {@link at} finds to have become available. */
  constructor(minReadySeconds: number, onRipe?: (pod: PodRecord) => void) {
    this.#minReadySeconds = minReadySeconds;
    this.#onRipe = onRipe;
  }

  /** The pod has changed. */
  note(pod: PodRecord): void {
    if (this.#minReadySeconds > 0) keepIn(this.#pods, pod, pod.ready);
  }

  /** `now` never falls. */
  at(now: Micros): ReadonlySet<PodRecord> {
    for (const pod of this.#pods) {
      if (!isAvailable(pod, this.#minReadySeconds, now)) continue;
      this.#pods.delete(pod);
      this.#onRipe?.(pod);
    }
    return this.#pods;
  }
}
