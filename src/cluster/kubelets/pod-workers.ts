/**
 * The kubelets' reactions to pod events: starting pods (pod-startup.ts), stopping them (pod-termination.ts)
 * and reporting their status. The actual state of the containers is kept here. The store holds only the
 * status that has been written to the API.
 */

import type { Micros } from "../../base/units/time.ts";
import { TERMINATING } from "../../kube/api/pod-faults.ts";
import { isTerminal, type PodPhase } from "../../kube/api/pods.ts";
import { CRITICAL_PRIORITY } from "../../kube/api/well-known.ts";
import type { PodAddresses } from "../container-network/pod-addresses.ts";
import type { ApiClient, ClusterCore } from "../core.ts";
import type { PodRecord } from "../store/records.ts";
import type { Shutdown } from "../traffic/endpoints.ts";
import type { AttachDetachController } from "../volumes/attach-detach.ts";
import { Images } from "./images.ts";
import { NodeAdmission } from "./node-admission.ts";
import { NodePressure } from "./node-pressure.ts";
import type { PodDependencies } from "./pod-dependencies.ts";
import { PodStartup, type Prober } from "./pod-startup.ts";
import { PodTermination } from "./pod-termination.ts";
import { isTerminatingOrEnded, type PodWorker, type ProbeFailure } from "./pod-worker.ts";
import { StatusManager } from "./status-manager.ts";
import { type PodTimer, WorkerRegistry } from "./worker-registry.ts";

/** The part of a pod's state that is stored on the node's disk and therefore survives a power loss. */
interface PersistedPod {
  readonly starts: number;
  readonly restarts: number;
  /** The pod's terminal phase, if its containers had already ended. */
  readonly ended: PodPhase | undefined;
}

export class PodWorkers {
  readonly #core: ClusterCore;
  readonly #workers: WorkerRegistry;
  readonly #deps: PodDependencies;
  readonly #startup: PodStartup;
  readonly #termination: PodTermination;
  readonly pressure: NodePressure;
  /** The pod state that survived a power loss, by node and then by pod id. */
  readonly #persisted: (Map<number, PersistedPod> | undefined)[] = [];

  constructor(
    core: ClusterCore,
    volumes: AttachDetachController,
    addresses: PodAddresses,
    clientOf: (node: number) => ApiClient,
  ) {
    this.#core = core;
    const { imagePulls } = core.model.kubelet;
    this.#deps = {
      statuses: new StatusManager(core, clientOf, (pod) => this.onRemoved(pod)),
      volumes,
      addresses,
      images: imagePulls && new Images(core, imagePulls),
      admission: new NodeAdmission(core.model.topology),
    };
    this.pressure = new NodePressure(core);
    this.#workers = new WorkerRegistry(core);
    this.#termination = new PodTermination(core, this.#workers, this.#deps);
    this.#startup = new PodStartup(core, this.#workers, this.#deps, this.#termination);
    volumes.onAttached((pod) => {
      const worker = this.#workers.find(pod.id);
      if (worker?.stage === "mounting") this.#startup.mount(worker);
    });
    this.handlers = {
      ...this.#deps.statuses.handlers,
      "kubelet-stage": (pod, generation) => this.#startup.onStageEnd(pod, generation),
      "kubelet-terminated": (pod, generation) => this.#termination.terminated(pod, generation),
      "pod-listening": (pod, generation) => {
        const worker = this.#workers.current(pod, generation);
        if (worker !== undefined) this.#workers.setListening(worker, true);
      },
      "proxy-exited": (pod, generation) => {
        const worker = this.#workers.current(pod, generation);
        if (worker === undefined) return;
        this.#workers.setProxyListening(worker, false);
        this.#workers.setListening(worker, false);
      },
      "pod-closed": (pod, generation) => {
        const worker = this.#workers.current(pod, generation);
        if (worker?.listening) this.#workers.setListening(worker, false, true);
      },
      "pod-completed": (pod, generation) => {
        const worker = this.#workers.current(pod, generation);
        if (worker !== undefined) this.#termination.exited(worker, "Succeeded");
      },
    };
  }

  takeOver(warm: PodWorkers): boolean {
    return this.#core.store.pods.every(({ id }) => {
      const other = warm.#workers.find(id);
      return other !== undefined && this.#workers.find(id)?.takeOver(other) === true;
    });
  }

  readonly handlers: StatusManager["handlers"] &
    Readonly<Record<PodTimer, (pod: number, generation: number) => void>>;

  isServing(pod: PodRecord): boolean {
    return this.#workers.find(pod.id)?.listening === true;
  }

  shutdownOf(pod: PodRecord): Shutdown {
    const worker = this.#workers.find(pod.id);
    if (worker?.isDraining) return "draining";
    return worker?.sigkillUs === this.#core.sim.now ? "killed" : undefined;
  }

  hasOnlyProxy(pod: PodRecord): boolean {
    const worker = this.#workers.find(pod.id);
    return worker?.proxyListening === true && !worker.listening;
  }

  startedUs(pod: PodRecord): Micros {
    return this.#workers.find(pod.id)?.startedUs ?? -1;
  }

  runningUs(pod: PodRecord): Micros {
    const worker = this.#workers.find(pod.id);
    return worker?.stage === "running" ? this.#core.sim.now - worker.startedUs : 0;
  }

  activePods(node: number): PodRecord[] {
    return [...this.#workers.onNode(node)]
      .filter((worker) => !isTerminatingOrEnded(worker))
      .map(({ pod }) => pod);
  }

  hasEnded(pod: PodRecord): boolean {
    const worker = this.#workers.find(pod.id);
    return worker === undefined ? pod.removed || isTerminal(pod) : worker.stage === "ended";
  }

  onRunning(listener: (pod: PodRecord, isRunning: boolean) => void): void {
    this.#workers.onRunning(listener);
  }

  onServing(listener: (pod: PodRecord, serving: boolean) => void): void {
    this.#workers.onServing(listener);
  }

  /** Syncs a pod that the kubelet has observed on its node, whatever its state. Repeated calls are safe. */
  sync(pod: PodRecord): void {
    const worker = this.#workers.find(pod.id);
    if (worker !== undefined) {
      if (pod.removed) this.onRemoved(pod);
      else if (pod.deletingUs >= 0) this.#termination.terminate(worker);
      // An ideal API never loses a final status, so the kubelet can forget the pod.
      else if (isTerminal(pod) && worker.stage === "ended" && this.#core.model.controlPlane.mode === "ideal")
        this.#termination.drop(worker);
      else this.#deps.statuses.write(worker.status);
      return;
    }
    // Whatever holds a pod that is stuck, such as a finalizer, also outlasts a reboot.
    if (pod.removed || this.#core.store.faults.of(pod)?.reason === TERMINATING) return;
    if (pod.deletingUs >= 0) this.#termination.terminate(this.#add(pod));
    else if (!isTerminal(pod)) this.#admitAndStart(this.#add(pod));
  }

  /** Fails a new pod without starting it, because the node is shutting down (Admit in nodeshutdown). */
  reject(pod: PodRecord): void {
    if (!pod.removed && this.#workers.find(pod.id) === undefined) this.#fail(this.#add(pod));
  }

  /** Adopts a pod that is already running at the start of the run, such as one from a snapshot. */
  adoptRunning(pod: PodRecord): void {
    const worker = this.#add(pod);
    worker.initialised = pod.template.spec.initContainers.length;
    this.#deps.addresses.allocate(pod);
    this.#deps.admission.reserve(pod);
    this.#core.cores?.admit(pod);
    this.#deps.images?.adopt(pod);
    this.#startup.run(worker);
    if (this.#core.store.faults.of(pod) !== undefined) worker.stage = "waiting";
    this.#workers.setListening(worker, pod.ready);
    Object.assign(worker.status, { phase: "Running", ready: pod.ready });
    worker.status.reported = { phase: "Running", ready: pod.ready };
  }

  /**
   * Handles the removal of a pod object. Containers that still run are terminated gracefully, and no status
   * is reported.
   */
  onRemoved(pod: PodRecord): void {
    const worker = this.#workers.find(pod.id);
    if (worker === undefined) return;
    // The pod does not count against the node's resources any more.
    this.#deps.admission.release(pod);
    if (worker.running) {
      this.#termination.terminate(worker);
      return;
    }
    this.#deps.volumes.unmount(pod);
    this.#termination.drop(worker);
  }

  /** Begins or ends one reason why a running pod's readiness probe fails. */
  setReadiness(pod: PodRecord, ready: boolean, by: ProbeFailure): void {
    const worker = this.#workers.find(pod.id);
    if (worker?.stage !== "running" || worker.status.phase !== "Running") return;
    worker.probeFailures ??= new Set();
    if (ready) worker.probeFailures.delete(by);
    else worker.probeFailures.add(by);
    worker.status.ready = worker.probeFailures.size === 0;
    this.#deps.statuses.write(worker.status);
  }

  isProbed(pod: PodRecord): boolean {
    return this.#workers.find(pod.id)?.stage === "running";
  }

  addProber(prober: Prober): void {
    this.#startup.probers.push(prober);
  }

  /** Kills and restarts the containers after a liveness probe has reached its failure threshold. */
  restart(pod: PodRecord, graceSeconds?: number): void {
    const worker = this.#workers.find(pod.id);
    if (worker?.stage === "running") this.#termination.kill(worker, graceSeconds);
  }

  /**
   * Crashes a pod's containers, after which the pod's restart policy applies. With `withSandbox`, the sandbox
   * is killed instead. The containers then keep running until the kubelet stops them gracefully to create a
   * new sandbox (SyncPod in kuberuntime_manager.go). With `shareProcessNamespace`, however, the kernel kills
   * them together with the sandbox (pid_namespaces(7)).
   */
  crash(pod: PodRecord, withSandbox: boolean): void {
    const worker = this.#workers.find(pod.id);
    if (worker?.stage !== "running") return;
    if (withSandbox && pod.template.spec.shareProcessNamespace !== true) {
      worker.sandboxLost = true;
      this.#termination.kill(worker);
      return;
    }
    this.#termination.exited(worker, "Failed");
    if (withSandbox) this.#startup.recreateSandbox(worker);
  }

  crashOnStart(matches: (pod: PodRecord) => boolean): void {
    this.#startup.crashesOnStart = matches;
  }

  /**
   * Kills the containers immediately and fails the pod, whatever its restart policy (evictPod in
   * eviction_manager.go). Node pressure is a disruption, whereas a pod that exceeds its storage limit is at fault itself.
   */
  evict(pod: PodRecord, isNodePressure: boolean): void {
    const worker = this.#workers.find(pod.id);
    if (worker === undefined || isTerminatingOrEnded(worker)) return;
    this.#termination.stop(worker);
    this.#workers.cancelTimers(worker);
    if (isNodePressure) worker.status.disruptionReason = "TerminationByKubelet";
    this.#termination.end(worker, "Failed");
    this.#deps.statuses.write(worker.status);
  }

  /** Syncs all pods of a node after it was off the network or without power. */
  resync(node: number): void {
    for (const worker of [...this.#workers.onNode(node)]) this.sync(worker.pod);
    for (const pod of [...this.#core.store.node(node).pods]) this.sync(pod);
    this.#persisted[node] = undefined;
  }

  /** Called when a new kubelet process has started on the node. */
  booted(node: number): void {
    this.#deps.volumes.rebooted(node);
    this.#deps.statuses.booted(node);
  }

  /**
   * Terminates pods for a node shutdown and marks them Failed: the critical pods if `critical` is true, and
   * otherwise the non-critical pods. Each pod gets its grace period, up to `limitUs`. Returns the time until
   * the last one has ended.
   */
  shutDown(node: number, critical: boolean, limitUs: Micros): Micros {
    let longest = 0;
    for (const worker of this.#workers.onNode(node)) {
      const { priority = 0 } = worker.pod.template.spec;
      if (priority >= CRITICAL_PRIORITY !== critical || isTerminatingOrEnded(worker)) continue;
      worker.shutDown = true;
      worker.status.disruptionReason = "TerminationByKubelet";
      longest = Math.max(longest, this.#termination.terminate(worker, limitUs));
    }
    return longest;
  }

  /** Stops all containers on a node that has lost power, and keeps only the state that is on its disk. */
  killAll(node: number): void {
    this.#deps.images?.powerOff(node);
    this.pressure.forget(node);
    const persisted = this.#persisted[node] ?? new Map<number, PersistedPod>();
    this.#persisted[node] = persisted;
    for (const worker of [...this.#workers.onNode(node)]) {
      const { pod, starts, status, stage, outcome } = worker;
      const ended = stage === "ended" ? status.phase : outcome;
      if (starts > 0) persisted.set(pod.id, { starts, restarts: status.restarts, ended });
      this.#termination.stop(worker);
      this.#termination.drop(worker);
    }
  }

  #add(pod: PodRecord): PodWorker {
    return this.#workers.add(pod, this.#deps.statuses.add(pod));
  }

  /**
   * Admits and starts a pod. A pod whose containers died in a power loss is started again unless its restart
   * policy is `Never`, in which case it fails (computePodActions in kuberuntime_manager.go, getPhase in
   * kubelet_pods.go).
   */
  #admitAndStart(worker: PodWorker): void {
    const { pod } = worker;
    const persisted = this.#persisted[pod.node]?.get(pod.id);
    if (persisted !== undefined) {
      worker.starts = persisted.starts;
      worker.status.restarts = persisted.restarts;
      const ended = persisted.ended ?? (pod.template.spec.restartPolicy === "Never" ? "Failed" : undefined);
      if (ended !== undefined) {
        worker.stage = "ended";
        worker.status.phase = ended;
        this.#deps.statuses.write(worker.status);
        return;
      }
      worker.status.restarts++;
    }
    // After a brief power loss the API may still show the pod as Ready, so the status is corrected.
    this.#deps.statuses.write(worker.status);
    // The kubelet rejects a pod because of node pressure (Evicted), a lack of resources (such as OutOfcpu)
    // or a lack of exclusive cores (TopologyAffinityError). A rejected pod fails, whatever its restart
    // policy.
    const isAdmitted = this.pressure.admits(pod) && this.#deps.admission.admit(pod);
    if (!isAdmitted || this.#core.cores?.admit(pod) === false) {
      this.#termination.release(pod);
      this.#fail(worker);
      return;
    }
    this.#startup.mount(worker);
  }

  #fail(worker: PodWorker): void {
    worker.stage = "ended";
    worker.status.phase = "Failed";
    this.#deps.statuses.write(worker.status);
  }
}
