/** The pods that kubelets run, by id and node, with what their start and their end share: timers, draws, and who answers. */

import type { Micros } from "../../base/units/time.js";
import type { Variate } from "../../base/units/variate.js";
import { IdMap } from "../../engine/id-map.js";
import type { CounterBasedStream } from "../../engine/random.js";
import { sampleDelayUs } from "../../engine/variates.js";
import type { ClusterCore } from "../core.js";
import type { PodRecord } from "../store/records.js";
import { PodWorker } from "./pod-worker.js";
import type { PodStatus } from "./status-manager.js";

/** Container starts of one incarnation that have draws of their own. */
const STARTS_MAX = 1024;

export type PodTimer = "kubelet-stage" | "kubelet-terminated" | "pod-listening" | "pod-completed";

export class WorkerBook {
  readonly #core: ClusterCore;
  readonly #workers = new IdMap<PodWorker>();
  readonly #byNode: Set<PodWorker>[];
  readonly #listeners: ((pod: PodRecord, serving: boolean) => void)[] = [];
  #generations = 0;
  /** By stage, then workload: of the revision asked about last. */
  readonly #draws = new Map<
    string,
    Map<string, { readonly revision: number; readonly draws: CounterBasedStream }>
  >();

  constructor(core: ClusterCore) {
    this.#core = core;
    this.#byNode = core.model.topology.nodes.map(() => new Set());
  }

  find(pod: number): PodWorker | undefined {
    return this.#workers.get(pod);
  }

  /** Whose timer this is; undefined where it is stale. */
  current(pod: number, generation: number): PodWorker | undefined {
    const worker = this.#workers.get(pod);
    return worker?.generation === generation ? worker : undefined;
  }

  on(node: number): Set<PodWorker> {
    return this.#byNode[node] as Set<PodWorker>;
  }

  add(pod: PodRecord, status: PodStatus): PodWorker {
    const worker = new PodWorker(pod, status, this.#core.sim.now, ++this.#generations);
    this.#workers.set(pod.id, worker);
    this.on(pod.node).add(worker);
    return worker;
  }

  remove(worker: PodWorker): void {
    worker.generation = -1;
    this.#workers.delete(worker.pod.id);
    this.on(worker.pod.node).delete(worker);
  }

  /** Its timers are stale from now on. */
  forgetTimers(worker: PodWorker): void {
    worker.generation = ++this.#generations;
  }

  timer(worker: PodWorker, kind: PodTimer, delay: Micros): void {
    const { sim } = this.#core;
    sim.after(Math.round(delay), sim.kinds[kind], worker.pod.id, worker.generation);
  }

  /** A stage's length, the same for every policy: addressed by what the pod is, not by when it starts. */
  draw(worker: PodWorker, stage: string, variate: Variate): Micros {
    if (variate.kind === "constant") return Math.max(0, Math.round(variate.value));
    const { ordinal, incarnation } = worker.pod;
    const bits = this.#drawsFor(worker.pod, stage).bits(
      Math.max(0, ordinal),
      incarnation * STARTS_MAX + (worker.starts % STARTS_MAX),
    );
    return sampleDelayUs(variate, bits);
  }

  /** Each revision of a Deployment counts its pods anew. */
  #drawsFor({ workload, revision }: PodRecord, stage: string): CounterBasedStream {
    let ofStage = this.#draws.get(stage);
    if (ofStage === undefined) {
      ofStage = new Map();
      this.#draws.set(stage, ofStage);
    }
    let known = ofStage.get(workload);
    if (known?.revision !== revision) {
      const draws = this.#core.streams.counted(`kubelet/${stage}/${workload}/${revision}`);
      known = { revision, draws };
      ofStage.set(workload, known);
    }
    return known.draws;
  }

  onServing(listener: (pod: PodRecord, serving: boolean) => void): void {
    this.#listeners.push(listener);
  }

  setListening(worker: PodWorker, listening: boolean): void {
    if (worker.listening === listening) return;
    worker.listening = listening;
    for (const listener of this.#listeners) listener(worker.pod, listening);
  }
}
