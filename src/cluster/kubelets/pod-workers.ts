/**
 * What kubelets do with their pods when something happens: start them (pod-starts.ts), stop them (pod-ends.ts), and tell
 * the API what became of them. The containers' truth is here; the store knows only what has been written.
 */

import type { Micros } from "../../base/units/time.js";
import type { PodPhase } from "../../kube/api/objects.js";
import { isTerminal } from "../../kube/api/pods.js";
import { CRITICAL_PRIORITY } from "../../kube/api/well-known.js";
import type { PodAddresses } from "../container-network/pod-addresses.js";
import type { ApiClient, ClusterCore } from "../core.js";
import type { PodRecord } from "../store/records.js";
import type { AttachDetachController } from "../volumes/attach-detach.js";
import { Images } from "./images.js";
import { MemoryPressure } from "./memory-pressure.js";
import { NodeAdmission } from "./node-admission.js";
import { PodEnds } from "./pod-ends.js";
import type { PodParts } from "./pod-parts.js";
import { PodStarts } from "./pod-starts.js";
import { isEnding, type PodWorker } from "./pod-worker.js";
import { StatusManager } from "./status-manager.js";
import { type PodTimer, WorkerBook } from "./worker-book.js";

/** What a node's disk still knows of a pod after a power cut. */
interface Remains {
  readonly starts: number;
  readonly restarts: number;
  /** Its containers had ended for good. */
  readonly ended: PodPhase | undefined;
}

export class PodWorkers {
  readonly #core: ClusterCore;
  readonly #book: WorkerBook;
  readonly #parts: PodParts;
  readonly #starts: PodStarts;
  readonly #ends: PodEnds;
  readonly pressure: MemoryPressure;
  /** By node, then pod id. */
  readonly #remains: (Map<number, Remains> | undefined)[] = [];

  constructor(
    core: ClusterCore,
    volumes: AttachDetachController,
    addresses: PodAddresses,
    clientOf: (node: number) => ApiClient,
  ) {
    this.#core = core;
    const { registry } = core.model.kubelet;
    this.#parts = {
      statuses: new StatusManager(core, clientOf, (pod) => this.gone(pod)),
      volumes,
      addresses,
      images: registry === undefined ? undefined : new Images(core, registry),
      room: new NodeAdmission(core.model.topology),
    };
    this.pressure = new MemoryPressure(core);
    this.#book = new WorkerBook(core);
    this.#ends = new PodEnds(core, this.#book, this.#parts);
    this.#starts = new PodStarts(core, this.#book, this.#parts, this.#ends);
    volumes.onAttached((pod) => {
      const worker = this.#book.find(pod.id);
      if (worker?.stage === "mounting") this.#starts.mount(worker);
    });
    this.handlers = {
      ...this.#parts.statuses.handlers,
      "kubelet-stage": (pod, generation) => this.#starts.stageOver(pod, generation),
      "kubelet-terminated": (pod, generation) => this.#ends.terminated(pod, generation),
      "pod-listening": (pod, generation) => {
        const worker = this.#book.current(pod, generation);
        if (worker !== undefined) this.#book.setListening(worker, true);
      },
      "pod-completed": (pod, generation) => {
        const worker = this.#book.current(pod, generation);
        if (worker !== undefined) this.#ends.exited(worker, "Succeeded");
      },
    };
  }

  readonly handlers: StatusManager["handlers"] &
    Readonly<Record<PodTimer, (pod: number, generation: number) => void>>;

  isServing(pod: PodRecord): boolean {
    return this.#book.find(pod.id)?.listening === true;
  }

  startedUs(pod: PodRecord): Micros {
    return this.#book.find(pod.id)?.startedUs ?? -1;
  }

  onServing(listener: (pod: PodRecord, serving: boolean) => void): void {
    this.#book.onServing(listener);
  }

  /** The kubelet has seen the pod on its node, in whatever state; safe to call again. */
  see(pod: PodRecord): void {
    const worker = this.#book.find(pod.id);
    if (worker !== undefined) {
      if (pod.removed) this.gone(pod);
      else if (pod.deletingUs >= 0) this.#ends.terminate(worker);
      else this.#parts.statuses.write(worker.status);
      return;
    }
    if (pod.removed) return;
    if (pod.deletingUs >= 0) this.#ends.terminate(this.#add(pod));
    else if (!isTerminal(pod)) this.#begin(this.#add(pod));
  }

  /** A pod that already ran before the run began (a snapshot's). */
  adoptRunning(pod: PodRecord): void {
    const worker = this.#add(pod);
    worker.initialised = pod.template.spec.initContainers.length;
    this.#parts.addresses.take(pod);
    this.#parts.room.take(pod);
    this.#core.cores?.admit(pod);
    this.#parts.images?.adopt(pod);
    this.#starts.run(worker);
    this.#book.setListening(worker, pod.ready);
    Object.assign(worker.status, { phase: "Running", ready: pod.ready });
    worker.status.told = { phase: "Running", ready: pod.ready };
  }

  /** The object is gone; containers that still run are stopped in their own time, and nobody is told. */
  gone(pod: PodRecord): void {
    const worker = this.#book.find(pod.id);
    if (worker === undefined) return;
    // The kubelet no longer counts it.
    this.#parts.room.release(pod);
    if (worker.running) {
      this.#ends.terminate(worker);
      return;
    }
    this.#parts.volumes.unmount(pod);
    this.#ends.drop(worker);
  }

  /** Running containers were asked by a readiness probe: they take too long now, or no longer do. */
  setWell(pod: PodRecord, ready: boolean): void {
    const worker = this.#book.find(pod.id);
    if (worker?.stage !== "running" || worker.status.phase !== "Running") return;
    worker.status.ready = ready;
    this.#parts.statuses.write(worker.status);
  }

  /** A liveness probe of running containers failed often enough: they are stopped, and started again. */
  restart(pod: PodRecord): void {
    const worker = this.#book.find(pod.id);
    if (worker?.stage === "running") this.#ends.kill(worker);
  }

  /**
   * Running containers end at once and are started again by the rules of their pod. Those whose sandbox is killed run on, until the
   * kubelet stops them in their own time to make a new one (SyncPod in kuberuntime_manager.go); where they share its process
   * namespace the kernel kills them with it (pid_namespaces(7)).
   */
  crash(pod: PodRecord, withSandbox: boolean): void {
    const worker = this.#book.find(pod.id);
    if (worker?.stage !== "running") return;
    if (withSandbox && pod.template.spec.shareProcessNamespace !== true) {
      worker.sandboxLost = true;
      this.#ends.kill(worker);
      return;
    }
    this.#ends.exited(worker, "Failed");
    if (withSandbox) this.#starts.beginAnew(worker);
  }

  /** The pod has failed whatever its restartPolicy, and its containers are gone at once (eviction_manager.go, evictPod). */
  evict(pod: PodRecord): void {
    const worker = this.#book.find(pod.id);
    if (worker === undefined || isEnding(worker)) return;
    this.#ends.stop(worker);
    this.#book.forgetTimers(worker);
    this.#ends.end(worker, "Failed");
    this.#parts.statuses.write(worker.status);
  }

  /** After a time without network or power: all pods are looked at again. */
  resync(node: number): void {
    for (const worker of [...this.#book.on(node)]) this.see(worker.pod);
    for (const pod of [...this.#core.store.node(node).pods]) this.see(pod);
    this.#remains[node] = undefined;
  }

  /** A new kubelet process runs on the node. */
  booted(node: number): void {
    this.#parts.volumes.rebooted(node);
    this.#parts.statuses.booted(node);
  }

  /**
   * Stops the node's critical pods, or all others, each with its grace period but at most `limitUs`, since the machine goes
   * down: they have Failed. Returns when the last of them ends, in µs from now.
   */
  shutDown(node: number, critical: boolean, limitUs: Micros): Micros {
    let longest = 0;
    for (const worker of this.#book.on(node)) {
      const { priority = 0 } = worker.pod.template.spec;
      if (priority >= CRITICAL_PRIORITY !== critical || isEnding(worker)) continue;
      worker.shutDown = true;
      longest = Math.max(longest, this.#ends.terminate(worker, limitUs));
    }
    return longest;
  }

  /** Power is gone: no container runs, and only the disk remembers. */
  killAll(node: number): void {
    this.#parts.images?.powerOff(node);
    this.pressure.forget(node);
    const remains = this.#remains[node] ?? new Map<number, Remains>();
    this.#remains[node] = remains;
    for (const worker of [...this.#book.on(node)]) {
      const { pod, starts, status, stage, outcome } = worker;
      const ended = stage === "ended" ? status.phase : outcome;
      if (starts > 0) remains.set(pod.id, { starts, restarts: status.restarts, ended });
      this.#ends.stop(worker);
      this.#ends.drop(worker);
    }
  }

  #add(pod: PodRecord): PodWorker {
    return this.#book.add(pod, this.#parts.statuses.add(pod));
  }

  /**
   * A pod whose containers died with the node's power starts again only where its restartPolicy lets it: with Never it
   * has failed (kuberuntime_manager.go, computePodActions; kubelet_pods.go, getPhase).
   */
  #begin(worker: PodWorker): void {
    const { pod } = worker;
    const remains = this.#remains[pod.node]?.get(pod.id);
    if (remains !== undefined) {
      worker.starts = remains.starts;
      worker.status.restarts = remains.restarts;
      const ended = remains.ended ?? (pod.template.spec.restartPolicy === "Never" ? "Failed" : undefined);
      if (ended !== undefined) {
        worker.stage = "ended";
        worker.status.phase = ended;
        this.#parts.statuses.write(worker.status);
        return;
      }
      worker.status.restarts++;
    }
    // A node that was off for a moment: what the API still calls Ready is not.
    this.#parts.statuses.write(worker.status);
    // A pod that the node is too short of memory for, or has no room or no cores for, has failed, whatever its restartPolicy
    // (Evicted, OutOfcpu, TopologyAffinityError).
    const isAdmitted = this.pressure.admits(pod) && this.#parts.room.admit(pod);
    if (!isAdmitted || this.#core.cores?.admit(pod) === false) {
      this.#ends.release(pod);
      worker.stage = "ended";
      worker.status.phase = "Failed";
      this.#parts.statuses.write(worker.status);
      return;
    }
    this.#starts.mount(worker);
  }
}
