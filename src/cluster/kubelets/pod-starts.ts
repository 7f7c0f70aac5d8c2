/** How a pod's containers start, stage by stage, and what the kubelet sees of them while they run. */
import type { Micros } from "../../base/units/time.js";
import type { Variate } from "../../base/units/variate.js";
import type { ClusterCore } from "../core.js";
import { probeVerdict } from "./container-probes.js";
import { initStep } from "./init-steps.js";
import type { PodEnds } from "./pod-ends.js";
import type { PodParts } from "./pod-parts.js";
import { backOff, isEnding, type PodWorker } from "./pod-worker.js";
import { hasPortClash } from "./port-clash.js";
import type { WorkerBook } from "./worker-book.js";

export class PodStarts {
  readonly #core: ClusterCore;
  readonly #book: WorkerBook;
  readonly #parts: PodParts;
  readonly #ends: PodEnds;

  constructor(core: ClusterCore, book: WorkerBook, parts: PodParts, ends: PodEnds) {
    this.#core = core;
    this.#book = book;
    this.#parts = parts;
    this.#ends = ends;
  }

  /** Nothing of a pod starts before its volumes are there (WaitForAttachAndMount). */
  mount(worker: PodWorker): void {
    worker.stage = "mounting";
    // In a new sandbox all init containers run again.
    worker.initialised = 0;
    worker.sidecarsReadyUs = 0;
    worker.startFails = false;
    if (this.#parts.volumes.mount(worker.pod)) this.#address(worker);
  }

  /** Its sandbox is gone, and no container runs (kuberuntime_manager.go, PodSandboxChanged): network and address are made anew, too. */
  beginAnew(worker: PodWorker): void {
    worker.sandboxLost = false;
    if (isEnding(worker)) return;
    this.#parts.addresses.release(worker.pod);
    this.#book.forgetTimers(worker);
    this.mount(worker);
  }

  /** No sandbox without an address (FailedCreatePodSandBox). */
  #address(worker: PodWorker): void {
    if (!this.#parts.addresses.take(worker.pod)) {
      worker.stage = "unaddressed";
      const draw = this.#core.noise.uniform("kubelet/no-address");
      this.#book.timer(worker, "kubelet-stage", this.#parts.addresses.retryUs(draw));
      return;
    }
    const { sandboxUs, imagePullUs, containerUs } = this.#core.model.kubelet.start;
    const sandbox = this.#book.draw(worker, "sandbox", sandboxUs);
    if (this.#parts.images !== undefined) {
      worker.stage = "pulling";
      this.#book.timer(worker, "kubelet-stage", sandbox);
      return;
    }
    const pulled = sandbox + this.#book.draw(worker, "image-pull", imagePullUs);
    const hasSteps = worker.pod.template.spec.initContainers.length > 0;
    worker.stage = hasSteps ? "pulling" : "starting";
    const delay = hasSteps ? pulled : pulled + this.#book.draw(worker, "container", containerUs);
    this.#book.timer(worker, "kubelet-stage", delay);
  }

  stageOver(pod: number, generation: number): void {
    const worker = this.#book.current(pod, generation);
    if (worker === undefined) return;
    switch (worker.stage) {
      case "starting":
        this.run(worker);
        this.#watch(worker);
        return;
      case "unaddressed":
        this.#address(worker);
        return;
      case "running":
        this.#look(worker);
        return;
      case "waiting":
      case "pulling":
        this.#create(worker);
        return;
      case "initialising":
        this.#initialise(worker);
        return;
      case "killed":
        this.#ends.exited(worker, "Failed");
        if (worker.sandboxLost) this.beginAnew(worker);
        return;
      default:
        return;
    }
  }

  /** Containers are made as soon as their images are there. */
  #create(worker: PodWorker): void {
    const { imagePullUs } = this.#core.model.kubelet.start;
    const images = this.#parts.images;
    const waitUs =
      images === undefined
        ? 0
        : images.waitUs(worker.pod, this.#book.draw(worker, "image-pull", imagePullUs));
    if (waitUs > 0) {
      worker.stage = "pulling";
      this.#book.timer(worker, "kubelet-stage", waitUs);
    } else this.#initialise(worker);
  }

  /** The next init container; the pod's own containers where all are done. */
  #initialise(worker: PodWorker): void {
    const { sim, model } = this.#core;
    const { start, initContainers } = model.kubelet;
    const { workload, template } = worker.pod;
    const container = template.spec.initContainers[worker.initialised];
    if (container === undefined) {
      worker.stage = "starting";
      this.#book.timer(worker, "kubelet-stage", this.#book.draw(worker, "container", start.containerUs));
      return;
    }
    worker.stage = "initialising";
    if (worker.startFails) worker.status.restarts++;
    const { name } = container;
    const { restarts } = worker.status;
    const lasts = initContainers?.get(`${workload}/${name}`) ?? start.initContainerUs;
    const draw = (part: string, variate: Variate): Micros =>
      this.#book.draw(worker, `init/${name}/${restarts}/${part}`, variate);
    const step = initStep(container, worker.admittedUs, sim.now, lasts, start, draw);
    let restUs = step.endUs - sim.now;
    worker.startFails = step.failed;
    if (step.failed) {
      restUs += draw("termination", model.kubelet.terminationUs) + backOff(worker);
    } else {
      worker.initialised++;
      worker.sidecarsReadyUs = Math.max(worker.sidecarsReadyUs, step.readyUs);
      worker.backoffUs = 0;
    }
    this.#book.timer(worker, "kubelet-stage", restUs);
  }

  run(worker: PodWorker): void {
    worker.stage = "running";
    worker.running = true;
    worker.starts++;
    worker.startedUs = this.#core.sim.now;
    this.#core.observer.pod("started", worker.pod);
  }

  /** Containers have started: when the application answers, and what the probes will make of that. */
  #watch(worker: PodWorker): void {
    const { pod, admittedUs, startedUs } = worker;
    const { relistUs, readinessUs } = this.#core.model.kubelet.start;
    const listeningUs = startedUs + this.#book.draw(worker, "readiness", readinessUs);
    const seenUs = startedUs + this.#book.draw(worker, "relist", relistUs);
    const start = { admittedUs, startedUs, seenUs, listeningUs };
    const verdict = probeVerdict(pod.template.spec.containers, start);
    worker.verdict = {
      readyUs: Math.max(verdict.readyUs, worker.sidecarsReadyUs),
      killedUs: verdict.killedUs,
    };
    // Nobody asks a pod without a service.
    if (pod.services.length === 0) worker.listening = true;
    else this.#book.timer(worker, "pod-listening", listeningUs - startedUs);
    this.#book.timer(worker, "kubelet-stage", seenUs - startedUs);
    if (Number.isFinite(pod.durationUs)) this.#book.timer(worker, "pod-completed", pod.durationUs);
  }

  /** The kubelet looks at running containers when something about them is new. */
  #look(worker: PodWorker): void {
    const { now } = this.#core.sim;
    const { readyUs, killedUs } = worker.verdict;
    if (now >= killedUs) {
      this.#ends.kill(worker);
      return;
    }
    worker.status.phase = "Running";
    if (hasPortClash(worker.pod)) {
      this.#crashOne(worker);
      return;
    }
    worker.status.ready = now >= readyUs;
    const nextUs = Math.min(worker.status.ready ? Number.POSITIVE_INFINITY : readyUs, killedUs);
    if (Number.isFinite(nextUs)) this.#book.timer(worker, "kubelet-stage", nextUs - now);
    this.#parts.statuses.write(worker.status);
  }

  /** The second container on a port ends as soon as it starts: the pod runs, restarts it, and is never Ready. */
  #crashOne(worker: PodWorker): void {
    worker.status.ready = false;
    worker.status.restarts++;
    this.#book.timer(worker, "kubelet-stage", backOff(worker));
    this.#parts.statuses.write(worker.status);
  }
}
