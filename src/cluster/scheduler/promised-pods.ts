/** Pods that have a node and wait for leave to be bound (kube-scheduler's waiting pods: Permit said Wait). */
import type { Micros } from "../../base/units/time.js";
import type { WaitingPod } from "./scheduling-queue.js";

export interface PromisedPod {
  readonly waiting: WaitingPod;
  readonly node: number;
  readonly untilUs: Micros;
}

export class PromisedPods {
  readonly #pods = new Map<number, PromisedPod>();

  add(pod: PromisedPod): void {
    this.#pods.set(pod.waiting.record.id, pod);
  }

  /** The pod waits no longer; undefined: it did not. */
  take(podId: number): PromisedPod | undefined {
    const pod = this.#pods.get(podId);
    this.#pods.delete(podId);
    return pod;
  }

  /** Takes one whose time is over, the longest waiting first. */
  takeExpired(now: Micros): PromisedPod | undefined {
    for (const [id, { untilUs }] of this.#pods) if (untilUs <= now) return this.take(id);
    return undefined;
  }

  clear(): void {
    this.#pods.clear();
  }
}
