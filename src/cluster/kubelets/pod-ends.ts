/** How a pod's containers end: by themselves, stopped by a probe or with their pod; and what is free again then. */

import type { Micros } from "../../base/units/time.js";
import { gracePeriodUs, sidecarsOf } from "../../kube/api/pods.js";
import type { ClusterCore } from "../core.js";
import type { PodRecord } from "../store/records.js";
import { endingUs, sidecarsEndingUs } from "./endings.js";
import type { PodParts } from "./pod-parts.js";
import { backOff, type PodWorker, ranWell } from "./pod-worker.js";
import type { WorkerBook } from "./worker-book.js";

export class PodEnds {
  readonly #core: ClusterCore;
  readonly #book: WorkerBook;
  readonly #parts: PodParts;

  constructor(core: ClusterCore, book: WorkerBook, parts: PodParts) {
    this.#core = core;
    this.#book = book;
    this.#parts = parts;
  }

  kill(worker: PodWorker): void {
    worker.stage = "killed";
    this.#book.forgetTimers(worker);
    const { spec } = worker.pod.template;
    const terminationUs = this.#book.draw(worker, "termination", this.#core.model.kubelet.terminationUs);
    this.#book.timer(worker, "kubelet-stage", endingUs(spec.containers, gracePeriodUs(spec), terminationUs));
  }

  /** The containers have ended by themselves, or were stopped by a probe. */
  exited(worker: PodWorker, how: "Succeeded" | "Failed"): void {
    this.stop(worker);
    this.#book.forgetTimers(worker);
    const { restartPolicy } = worker.pod.template.spec;
    if (restartPolicy === "Always" || (restartPolicy === "OnFailure" && how === "Failed")) {
      if (ranWell(worker.startedUs, this.#core.sim.now)) worker.backoffUs = 0;
      worker.stage = "waiting";
      this.#book.timer(worker, "kubelet-stage", backOff(worker));
      worker.status.phase = "Running";
      worker.status.restarts++;
    } else {
      const { allUs } = this.#endings(worker, gracePeriodUs(worker.pod.template.spec));
      if (allUs === 0) this.end(worker, how);
      else {
        // Sidecars are told to stop now, and the pod has ended when they have.
        worker.stage = "closing";
        worker.outcome = how;
        worker.status.phase = "Running";
        this.#book.timer(worker, "kubelet-terminated", allUs);
      }
    }
    this.#parts.statuses.write(worker.status);
  }

  /** Its containers are not started again. */
  end(worker: PodWorker, how: "Succeeded" | "Failed"): void {
    worker.stage = "ended";
    worker.status.phase = how;
    this.release(worker.pod);
    this.#parts.volumes.unmount(worker.pod);
    this.#parts.addresses.release(worker.pod);
  }

  /** Returns how long it takes, in µs. */
  terminate(worker: PodWorker, limitUs = Number.POSITIVE_INFINITY): Micros {
    if (worker.stage === "ending" || worker.stage === "closing") return 0;
    if (worker.stage === "ended") {
      worker.status.mayGo = true;
      this.#parts.statuses.write(worker.status);
      return 0;
    }
    const { pod } = worker;
    const graceUs = pod.deletingUs >= 0 ? pod.gracePeriodUs : gracePeriodUs(pod.template.spec);
    const { ownUs, allUs } = this.#endings(worker, Math.min(limitUs, graceUs));
    worker.stage = "ending";
    worker.closingUs = allUs - ownUs;
    this.#parts.images?.forget(worker.pod);
    this.#book.forgetTimers(worker);
    this.#book.timer(worker, "kubelet-terminated", ownUs);
    return allUs;
  }

  /** What the containers need, or the init container that runs, and what all need with the sidecars that have started. */
  #endings(worker: PodWorker, graceUs: Micros): { readonly ownUs: Micros; readonly allUs: Micros } {
    const { spec } = worker.pod.template;
    const { terminationUs } = this.#core.model.kubelet;
    const isInitialising = worker.stage === "initialising";
    const lastsUs =
      worker.running || isInitialising ? this.#book.draw(worker, "termination", terminationUs) : 0;
    const ownUs = endingUs(worker.running ? spec.containers : [], graceUs, lastsUs);
    const sidecars = sidecarsOf(spec).filter(
      (sidecar) => spec.initContainers.indexOf(sidecar) < worker.initialised,
    );
    const allUs = sidecarsEndingUs(sidecars, graceUs, ownUs, ({ name }) =>
      this.#book.draw(worker, `termination/${name}`, terminationUs),
    );
    return { ownUs, allUs };
  }

  terminated(pod: number, generation: number): void {
    const worker = this.#book.current(pod, generation);
    if (worker === undefined) return;
    this.stop(worker);
    if (worker.stage === "ending" && worker.closingUs > 0) {
      worker.stage = "closing";
      this.#book.timer(worker, "kubelet-terminated", worker.closingUs);
      return;
    }
    this.release(worker.pod);
    worker.stage = "ended";
    worker.status.mayGo = true;
    this.#parts.volumes.unmount(worker.pod);
    this.#parts.addresses.release(worker.pod);
    if (worker.pod.removed) {
      this.drop(worker);
      return;
    }
    // A service told to stop ends well (measured); work that was stopped before its end did not.
    const well = worker.pod.template.spec.restartPolicy === "Always" && !worker.shutDown;
    worker.status.phase = worker.outcome ?? (well ? "Succeeded" : "Failed");
    this.#parts.statuses.write(worker.status);
  }

  stop(worker: PodWorker): void {
    worker.status.ready = false;
    this.#book.setListening(worker, false);
    if (!worker.running) return;
    worker.running = false;
    this.#core.observer.pod("stopped", worker.pod);
  }

  /** What its node had set aside for it is free. */
  release(pod: PodRecord): void {
    this.#parts.room.release(pod);
    this.#core.cores?.release(pod);
  }

  drop(worker: PodWorker): void {
    this.#parts.addresses.release(worker.pod);
    this.release(worker.pod);
    this.#parts.images?.forget(worker.pod);
    this.#parts.statuses.drop(worker.status);
    this.#book.remove(worker);
  }
}
