/**
 * The parts that the workload controllers have in common: a work queue, a rate-limited API client in the
 * leader's centre, an Event recorder, and the expectations that track pending pod creations and deletions.
 */

import { SECOND } from "../../base/units/time.ts";
import { gracePeriodUs } from "../../kube/api/pods.ts";
import type { ApiClient, ClusterCore, RequestOutcome } from "../core.ts";
import type { PodRecord } from "../store/records.ts";
import type { ApiWrite, NewPod } from "../store/writes.ts";
import { EventRecorder } from "./event-recorder.ts";
import { Expectations } from "./expectations.ts";
import type { QueueOptions, Sync, WorkQueue, WorkQueues } from "./work-queue.ts";

/** A sync creates pods in batches of 1, 2, 4 and so on (SlowStartInitialBatchSize in pkg/controller). */
const SLOW_START_INITIAL_BATCH = 1;

export class ControllerLoop {
  readonly core: ClusterCore;
  readonly queue: WorkQueue;
  readonly client: ApiClient;
  readonly events: EventRecorder;
  readonly expectations: Expectations;
  #centre = -1;

  constructor(core: ClusterCore, queues: WorkQueues, name: string, sync: Sync, options: QueueOptions = {}) {
    const { clientQps, clientBurst } = core.model.controlPlane.controllerManager;
    this.core = core;
    this.queue = queues.create(name, sync, options);
    this.client = core.api.client(name, () => this.#centre, clientQps, clientBurst);
    this.events = new EventRecorder(this.client);
    queues.eventRecorders.push(this.events);
    this.expectations = new Expectations(() => core.sim.now);
  }

  /**
   * Starts the controller with empty state for a new leader in `centre`. `keys` is the number of objects that
   * the controller manages, and all of them are queued for a sync.
   */
  start(centre: number, keys: number): void {
    this.stop();
    this.#centre = centre;
    this.queue.start();
    for (let key = 0; key < keys; key++) this.queue.add(key);
  }

  stop(): void {
    this.#centre = -1;
    this.queue.stop();
    this.client.reset();
    this.events.reset();
    this.expectations.reset();
  }

  /**
   * Queues another sync of the owner for the time at which the next of its Ready pods will have been Ready
   * for `minReadySeconds` (FindMinNextPodAvailabilityCheck).
   */
  requeueWhenAvailable(owner: number, pods: Iterable<PodRecord>, minReadySeconds: number): void {
    if (minReadySeconds === 0) return;
    const { now } = this.core.sim;
    let nextUs = Number.POSITIVE_INFINITY;
    for (const { ready, readyChangedUs } of pods) {
      const availableUs = readyChangedUs + minReadySeconds * SECOND;
      if (ready && availableUs > now) nextUs = Math.min(nextUs, availableUs);
    }
    if (nextUs < Number.POSITIVE_INFINITY) this.queue.addAfter(owner, nextUs - now);
  }

  /** Updates the owner's expectations with a watch event for one of its pods. */
  observePod(owner: number, type: "podAdded" | "podDeleting" | "podRemoved", pod: PodRecord): void {
    if (type === "podAdded") this.expectations.creationObserved(owner);
    else this.expectations.deletionObserved(owner, pod.id);
  }

  /**
   * Creates `count` pods in batches of 1, 2, 4 and so on. Each batch is sent when the previous one has
   * completed. After a batch with an error, the remaining pods are left to the next sync. One Event is
   * recorded for each created pod, unless there is no rate limit for it to use up.
   */
  createPods(
    owner: number,
    count: number,
    make: (index: number) => NewPod,
    done: (ok: boolean) => void,
  ): void {
    this.expectations.expectCreations(owner, count);
    const isRateLimited = this.core.model.controlPlane.mode === "full";
    const batch = (from: number, size: number): void => {
      const to = Math.min(count, from + size);
      let waiting = to - from;
      let ok = true;
      const onResponse = (outcome: RequestOutcome): void => {
        if (outcome !== "ok") {
          ok = false;
          this.expectations.creationObserved(owner);
        } else if (isRateLimited) this.events.event(owner);
        if (--waiting > 0) return;
        if (ok && to < count) {
          batch(to, size * 2);
          return;
        }
        for (let skipped = to; skipped < count; skipped++) this.expectations.creationObserved(owner);
        done(ok);
      };
      for (let index = from; index < to; index++) {
        this.client.submit({ type: "createPod", pod: make(index) }, onResponse);
      }
    };
    if (count === 0) done(true);
    else batch(0, SLOW_START_INITIAL_BATCH);
  }

  /**
   * Deletes the pods in parallel, each with its own grace period. A pod that is already gone is not an error.
   */
  deletePods(owner: number, pods: readonly PodRecord[], done: (ok: boolean) => void): void {
    this.expectations.expectDeletions(
      owner,
      pods.map((pod) => pod.id),
    );
    let waiting = pods.length;
    let ok = true;
    if (waiting === 0) done(true);
    for (const pod of pods) {
      this.client.submit(deletionOf(pod), (outcome) => {
        if (outcome === "ok") this.events.event(owner);
        else {
          this.expectations.deletionObserved(owner, pod.id);
          if (outcome !== "notFound") ok = false;
        }
        if (--waiting === 0) done(ok);
      });
    }
  }
}

/** Returns a delete request with the pod's own grace period. */
function deletionOf(pod: PodRecord): ApiWrite {
  return { type: "deletePod", pod: pod.id, gracePeriodUs: gracePeriodUs(pod.template.spec) };
}
