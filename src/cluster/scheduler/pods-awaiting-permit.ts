/**
 * Assumed pods that wait for approval before they are bound, because a Permit plugin returned Wait
 * (kube-scheduler's waiting pods).
 */
import type { Micros } from "../../base/units/time.ts";
import type { WaitingPod } from "./scheduling-queue.ts";

export interface PodAwaitingPermit {
  readonly waiting: WaitingPod;
  readonly node: number;
  readonly untilUs: Micros;
}

export class PodsAwaitingPermit {
  readonly #pods = new Map<number, PodAwaitingPermit>();

  add(pod: PodAwaitingPermit): void {
    this.#pods.set(pod.waiting.record.id, pod);
  }

  /** Removes and returns the pod, or returns undefined if it was not waiting. */
  take(podId: number): PodAwaitingPermit | undefined {
    const pod = this.#pods.get(podId);
    this.#pods.delete(podId);
    return pod;
  }

  /** Removes and returns the longest-waiting pod whose timeout has expired. */
  takeExpired(now: Micros): PodAwaitingPermit | undefined {
    for (const [id, { untilUs }] of this.#pods) if (untilUs <= now) return this.take(id);
    return undefined;
  }

  clear(): void {
    this.#pods.clear();
  }
}
