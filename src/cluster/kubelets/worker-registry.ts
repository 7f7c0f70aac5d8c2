/**
 * Holds the pod workers of all kubelets, by pod id and by node. It also provides what both pod start-up and
 * pod termination need: timers, random durations, and notifications when a pod starts or stops serving.
 */

import type { Micros } from "../../base/units/time.ts";
import type { Variate } from "../../base/units/variate.ts";
import { IdMap } from "../../engine/id-map.ts";
import type { CounterBasedStream } from "../../engine/random.ts";
import { sampleDelayUs } from "../../engine/variates.ts";
import type { ClusterCore } from "../core.ts";
import type { PodTimings } from "../model/kubelet.ts";
import type { PodRecord } from "../store/records.ts";
import { PodWorker } from "./pod-worker.ts";
import type { PodStatus } from "./status-manager.ts";

/**
 * Each of a pod's first 1024 container starts gets its own random numbers. After that, the numbers repeat.
 */
const MAX_STARTS = 1024;

export type PodTimer =
  "kubelet-stage" | "kubelet-terminated" | "pod-listening" | "proxy-exited" | "pod-closed" | "pod-completed";

export class WorkerRegistry {
  readonly #core: ClusterCore;
  readonly #workers = new IdMap<PodWorker>();
  readonly #byNode: Set<PodWorker>[];
  readonly #listeners: ((pod: PodRecord, serving: boolean) => void)[] = [];
  readonly #runningListeners: ((pod: PodRecord, isRunning: boolean) => void)[] = [];
  #generations = 0;
  /**
   * Caches one random stream for each stage (such as "sandbox") and workload. The stream belongs to the
   * revision of the workload that was used last.
   */
  readonly #streams = new Map<
    string,
    Map<string, { readonly revision: number; readonly stream: CounterBasedStream }>
  >();

  constructor(core: ClusterCore) {
    this.#core = core;
    this.#byNode = core.model.topology.nodes.map(() => new Set());
  }

  find(pod: number): PodWorker | undefined {
    return this.#workers.get(pod);
  }

  /** Returns the worker that a timer belongs to, or undefined if the timer was cancelled. */
  current(pod: number, generation: number): PodWorker | undefined {
    const worker = this.#workers.get(pod);
    return worker?.generation === generation ? worker : undefined;
  }

  onNode(node: number): Set<PodWorker> {
    return this.#byNode[node] as Set<PodWorker>;
  }

  add(pod: PodRecord, status: PodStatus): PodWorker {
    const worker = new PodWorker(pod, status, this.#core.sim.now, ++this.#generations);
    this.#workers.set(pod.id, worker);
    this.onNode(pod.node).add(worker);
    return worker;
  }

  remove(worker: PodWorker): void {
    worker.generation = -1;
    this.#workers.delete(worker.pod.id);
    this.onNode(worker.pod.node).delete(worker);
  }

  /** Cancels the worker's pending timers. */
  cancelTimers(worker: PodWorker): void {
    worker.generation = ++this.#generations;
  }

  setTimer(worker: PodWorker, kind: PodTimer, delay: Micros): void {
    const { sim } = this.#core;
    sim.after(Math.round(delay), sim.kinds[kind], worker.pod.id, worker.generation);
  }

  /**
   * Samples the duration of one stage of a pod's start-up or termination. The random number depends on the
   * pod's identity and not on the time, so the duration is the same under every scheduling policy.
   */
  sampleUs(worker: PodWorker, stage: string, variate: Variate): Micros {
    if (variate.kind === "constant") return Math.max(0, Math.round(variate.value));
    const { ordinal, incarnation } = worker.pod;
    const bits = this.#streamFor(worker.pod, stage).bits(
      Math.max(0, ordinal),
      incarnation * MAX_STARTS + (worker.starts % MAX_STARTS),
    );
    return sampleDelayUs(variate, bits);
  }

  /**
   * Returns the random stream for one stage of a workload's revision. Each revision needs its own stream,
   * because pod ordinals, which select the random number, start again in each revision of a Deployment.
   */
  #streamFor({ workload, revision }: PodRecord, stage: string): CounterBasedStream {
    const byWorkload = this.#streams.getOrInsertComputed(stage, () => new Map());
    let cached = byWorkload.get(workload);
    if (cached?.revision !== revision) {
      const stream = this.#core.streams.counted(`kubelet/${stage}/${workload}/${revision}`);
      cached = { revision, stream };
      byWorkload.set(workload, cached);
    }
    return cached.stream;
  }

  timingsOf({ pod }: PodWorker): PodTimings {
    const { kubelet } = this.#core.model;
    return kubelet.timings?.get(pod.workload) ?? kubelet;
  }

  onRunning(listener: (pod: PodRecord, isRunning: boolean) => void): void {
    this.#runningListeners.push(listener);
  }

  setRunning(worker: PodWorker, isRunning: boolean): void {
    worker.running = isRunning;
    for (const listener of this.#runningListeners) listener(worker.pod, isRunning);
  }

  onServing(listener: (pod: PodRecord, serving: boolean) => void): void {
    this.#listeners.push(listener);
  }

  setProxyListening(worker: PodWorker, listening: boolean): void {
    if (worker.proxyListening === listening) return;
    worker.proxyListening = listening;
    if (!worker.listening) for (const listener of this.#listeners) listener(worker.pod, false);
  }

  setListening(worker: PodWorker, listening: boolean, isDraining = false): void {
    if (worker.listening === listening && worker.isDraining === isDraining) return;
    worker.isDraining = isDraining;
    worker.listening = listening;
    for (const listener of this.#listeners) listener(worker.pod, listening);
  }
}
