/**
 * Stops a pod's containers and frees the pod's resources. Containers stop when they exit on their own, when a
 * probe kills them, or when their pod is terminated.
 */

import { type Micros, SECOND } from "../../base/units/time.ts";
import { gracePeriodUs, sidecarsOf } from "../../kube/api/pods.ts";
import type { ClusterCore } from "../core.ts";
import type { PodRecord } from "../store/records.ts";
import type { PodDependencies } from "./pod-dependencies.ts";
import { backOff, type PodWorker, resetsBackoff } from "./pod-worker.ts";
import { containersTerminationUs, exceedsGracePeriod, sidecarsTerminationUs } from "./termination-time.ts";
import type { WorkerRegistry } from "./worker-registry.ts";

export class PodTermination {
  readonly #core: ClusterCore;
  readonly #workers: WorkerRegistry;
  readonly #deps: PodDependencies;

  constructor(core: ClusterCore, workers: WorkerRegistry, deps: PodDependencies) {
    this.#core = core;
    this.#workers = workers;
    this.#deps = deps;
  }

  /**
   * Stops the containers in order to restart them. `graceSeconds` is the grace period of the probe that failed,
   * which replaces the pod's (setTerminationGracePeriod in kuberuntime_container.go).
   */
  kill(worker: PodWorker, graceSeconds?: number): void {
    worker.stage = "killed";
    this.#workers.cancelTimers(worker);
    const { spec } = worker.pod.template;
    const terminationUs = this.#workers.sampleUs(
      worker,
      "termination",
      this.#workers.timingsOf(worker).terminationUs,
    );
    this.#workers.setTimer(
      worker,
      "kubelet-stage",
      containersTerminationUs(
        spec.containers,
        graceSeconds === undefined ? gracePeriodUs(spec) : graceSeconds * SECOND,
        terminationUs,
      ),
    );
  }

  /** Handles containers that have exited or were killed by a probe, according to the pod's restart policy. */
  exited(worker: PodWorker, phase: "Succeeded" | "Failed"): void {
    this.stop(worker);
    this.#workers.cancelTimers(worker);
    const { restartPolicy } = worker.pod.template.spec;
    if (restartPolicy === "Always" || (restartPolicy === "OnFailure" && phase === "Failed")) {
      if (resetsBackoff(worker.startedUs, this.#core.sim.now)) worker.backoffUs = 0;
      worker.stage = "waiting";
      this.#workers.setTimer(worker, "kubelet-stage", backOff(worker, this.#core.observer));
      worker.status.phase = "Running";
      worker.status.restarts++;
    } else {
      const { totalUs } = this.#terminationTimes(worker, gracePeriodUs(worker.pod.template.spec));
      if (totalUs === 0) this.end(worker, phase);
      else {
        // The sidecars are stopped next. The pod ends when they have exited.
        worker.stage = "stoppingSidecars";
        worker.outcome = phase;
        worker.status.phase = "Running";
        this.#workers.setTimer(worker, "kubelet-terminated", totalUs);
      }
    }
    this.#deps.statuses.write(worker.status);
  }

  /** Moves the pod to a terminal phase. Its containers are not restarted. */
  end(worker: PodWorker, phase: "Succeeded" | "Failed"): void {
    worker.stage = "ended";
    worker.status.phase = phase;
    this.#workers.setProxyListening(worker, false);
    this.release(worker.pod);
    this.#deps.volumes.unmount(worker.pod);
    this.#deps.addresses.release(worker.pod);
  }

  /** Starts the pod's graceful termination and returns how long it takes. */
  terminate(worker: PodWorker, limitUs = Number.POSITIVE_INFINITY): Micros {
    if (worker.stage === "terminating" || worker.stage === "stoppingSidecars") return 0;
    if (worker.stage === "ended") {
      worker.status.canBeDeleted = true;
      this.#deps.statuses.write(worker.status);
      return 0;
    }
    const { pod } = worker;
    const graceUs = pod.deletingUs >= 0 ? pod.gracePeriodUs : gracePeriodUs(pod.template.spec);
    const times = this.#terminationTimes(worker, Math.min(limitUs, graceUs));
    const { containersUs } = times;
    const { meshProxy } = pod.template.spec;
    const drainUs = worker.proxyListening ? Math.min(limitUs, graceUs, meshProxy?.drainUs ?? 0) : 0;
    const totalUs = Math.max(times.totalUs, drainUs);
    worker.stage = "terminating";
    if (times.isKilled) worker.sigkillUs = this.#core.sim.now + Math.round(containersUs);
    worker.sidecarsStopUs = totalUs - containersUs;
    this.#deps.images?.forget(worker.pod);
    this.#workers.cancelTimers(worker);
    if (meshProxy?.outlivesApplication === false) this.#workers.setTimer(worker, "proxy-exited", drainUs);
    if (times.closeUs < containersUs) this.#workers.setTimer(worker, "pod-closed", times.closeUs);
    this.#workers.setTimer(worker, "kubelet-terminated", containersUs);
    return totalUs;
  }

  /**
   * Returns how long termination takes. `containersUs` covers the regular containers, or the init container
   * that is running. `totalUs` also includes the sidecars that have started, which stop afterwards.
   * `closeUs` is the time until the application refuses new connections.
   */
  #terminationTimes(
    worker: PodWorker,
    graceUs: Micros,
  ): {
    readonly containersUs: Micros;
    readonly totalUs: Micros;
    readonly closeUs: Micros;
    readonly isKilled: boolean;
  } {
    const { spec } = worker.pod.template;
    const { terminationUs, closeUs: close } = this.#workers.timingsOf(worker);
    const isInitialising = worker.stage === "initialising";
    const exitUs =
      worker.running || isInitialising ? this.#workers.sampleUs(worker, "termination", terminationUs) : 0;
    // The proxy of a mesh has its own times.
    const proxy = spec.meshProxy?.container;
    const own = proxy === undefined ? spec.containers : spec.containers.filter(({ name }) => name !== proxy);
    const containersUs = containersTerminationUs(worker.running ? own : [], graceUs, exitUs);
    const sidecars = sidecarsOf(spec).filter(
      (sidecar) => sidecar.name !== proxy && spec.initContainers.indexOf(sidecar) < worker.initialised,
    );
    const totalUs = sidecarsTerminationUs(sidecars, graceUs, containersUs, ({ name }) =>
      this.#workers.sampleUs(worker, `termination/${name}`, terminationUs),
    );
    const closeUs =
      close === undefined
        ? containersUs
        : containersTerminationUs(own, graceUs, this.#workers.sampleUs(worker, "close", close));
    return { containersUs, totalUs, closeUs, isKilled: exceedsGracePeriod(own, graceUs, exitUs) };
  }

  terminated(pod: number, generation: number): void {
    const worker = this.#workers.current(pod, generation);
    if (worker === undefined) return;
    const hasSidecarsLeft = worker.stage === "terminating" && worker.sidecarsStopUs > 0;
    if (!hasSidecarsLeft) this.#workers.setProxyListening(worker, false);
    this.stop(worker);
    if (hasSidecarsLeft) {
      worker.stage = "stoppingSidecars";
      this.#workers.setTimer(worker, "kubelet-terminated", worker.sidecarsStopUs);
      return;
    }
    this.release(worker.pod);
    worker.stage = "ended";
    worker.status.canBeDeleted = true;
    this.#deps.volumes.unmount(worker.pod);
    this.#deps.addresses.release(worker.pod);
    if (worker.pod.removed) {
      this.drop(worker);
      return;
    }
    // A long-running service exits with code 0 on SIGTERM, as observed on a real cluster. A batch pod that is
    // stopped before it completes is marked Failed, and so is a pod stopped by a node shutdown.
    const exitsCleanly = worker.pod.template.spec.restartPolicy === "Always" && !worker.shutDown;
    worker.status.phase = worker.outcome ?? (exitsCleanly ? "Succeeded" : "Failed");
    this.#deps.statuses.write(worker.status);
  }

  stop(worker: PodWorker): void {
    worker.status.ready = false;
    this.#workers.setListening(worker, false);
    if (!worker.running) return;
    this.#workers.setRunning(worker, false);
    this.#core.observer.pod("stopped", worker.pod);
  }

  /** Frees the resources that the node had reserved for the pod. */
  release(pod: PodRecord): void {
    this.#deps.admission.release(pod);
    this.#core.cores?.release(pod);
  }

  drop(worker: PodWorker): void {
    this.#workers.setProxyListening(worker, false);
    this.#deps.addresses.release(worker.pod);
    this.release(worker.pod);
    this.#deps.images?.forget(worker.pod);
    this.#deps.statuses.drop(worker.status);
    this.#workers.remove(worker);
  }
}
