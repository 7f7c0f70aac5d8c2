/** Starts a pod's containers stage by stage, and updates the pod's status while they run. */

import type { Micros } from "../../base/units/time.ts";
import type { Variate } from "../../base/units/variate.ts";
import { PROXY_START_US } from "../../kube/api/meshes.ts";
import type { ClusterCore } from "../core.ts";
import { ReadinessGates } from "../entry-points/readiness-gates.ts";
import type { PodRecord } from "../store/records.ts";
import { type ProbeOutcome, podProbeOutcome } from "./container-probes.ts";
import { initStep } from "./init-steps.ts";
import type { PodDependencies } from "./pod-dependencies.ts";
import type { PodTermination } from "./pod-termination.ts";
import { backOff, isTerminatingOrEnded, type PodWorker, type ProbeFailure } from "./pod-worker.ts";
import { hasPortConflict } from "./port-conflict.ts";
import type { WorkerRegistry } from "./worker-registry.ts";

/** Runs the probes whose result depends on other pods. */
export interface Prober {
  readonly failure: ProbeFailure;
  started?(pod: PodRecord): void;
  /** Is asked when the pod would become Ready. If it refuses, it sets the pod's readiness later. */
  passes(pod: PodRecord): boolean;
}

export class PodStartup {
  readonly #core: ClusterCore;
  readonly #workers: WorkerRegistry;
  readonly #deps: PodDependencies;
  readonly #termination: PodTermination;
  readonly #gates: ReadinessGates | undefined;
  /** Selects the pods that an injected failure keeps in CrashLoopBackOff. */
  crashesOnStart: ((pod: PodRecord) => boolean) | undefined;
  readonly probers: Prober[] = [];

  constructor(
    core: ClusterCore,
    workers: WorkerRegistry,
    deps: PodDependencies,
    termination: PodTermination,
  ) {
    this.#core = core;
    this.#workers = workers;
    this.#deps = deps;
    this.#gates = ReadinessGates.of(core);
    this.#termination = termination;
  }

  /** Mounts the pod's volumes. Nothing else starts until they are attached (WaitForAttachAndMount). */
  mount(worker: PodWorker): void {
    worker.stage = "mounting";
    // All init containers run again in a new sandbox.
    worker.initialised = 0;
    worker.sidecarsReadyUs = 0;
    worker.startFails = false;
    if (!this.#deps.volumes.mount(worker.pod)) return;
    const waitUs = this.#core.storage?.mountWaitUs(worker.pod) ?? 0;
    if (waitUs > 0) this.#workers.setTimer(worker, "kubelet-stage", waitUs);
    else this.#createSandbox(worker);
  }

  /**
   * Starts the pod again after its sandbox was lost and its containers have stopped (PodSandboxChanged in
   * kuberuntime_manager.go). The pod gets a new network and address.
   */
  recreateSandbox(worker: PodWorker): void {
    worker.sandboxLost = false;
    if (isTerminatingOrEnded(worker)) return;
    this.#deps.addresses.release(worker.pod);
    this.#workers.cancelTimers(worker);
    this.mount(worker);
  }

  /**
   * Allocates the pod's address and creates its sandbox, or retries later if no address is free
   * (FailedCreatePodSandBox).
   */
  #createSandbox(worker: PodWorker): void {
    if (!this.#deps.addresses.allocate(worker.pod)) {
      worker.stage = "awaitingAddress";
      const random = this.#core.noise.uniform("kubelet/no-address");
      this.#workers.setTimer(worker, "kubelet-stage", this.#deps.addresses.retryUs(random));
      return;
    }
    const { sandboxUs, imagePullUs, containerUs } = this.#workers.timingsOf(worker).start;
    const sandbox = this.#workers.sampleUs(worker, "sandbox", sandboxUs);
    if (this.#deps.images !== undefined) {
      worker.stage = "pulling";
      this.#workers.setTimer(worker, "kubelet-stage", sandbox);
      return;
    }
    const pulled = sandbox + this.#workers.sampleUs(worker, "image-pull", imagePullUs);
    const hasInitContainers = worker.pod.template.spec.initContainers.length > 0;
    worker.stage = hasInitContainers ? "pulling" : "starting";
    const delay = hasInitContainers
      ? pulled
      : pulled + this.#workers.sampleUs(worker, "container", containerUs);
    this.#workers.setTimer(worker, "kubelet-stage", delay);
  }

  onStageEnd(pod: number, generation: number): void {
    const worker = this.#workers.current(pod, generation);
    if (worker === undefined || this.#staysBroken(worker)) return;
    switch (worker.stage) {
      case "starting":
        this.run(worker);
        if (this.crashesOnStart?.(worker.pod)) this.#termination.exited(worker, "Failed");
        else this.#startProbes(worker);
        return;
      case "mounting":
        this.mount(worker);
        return;
      case "awaitingAddress":
        this.#createSandbox(worker);
        return;
      case "running":
        this.#syncStatus(worker);
        return;
      case "waiting":
      case "pulling":
        this.#create(worker);
        return;
      case "initialising":
        this.#initialise(worker);
        return;
      case "killed":
        this.#termination.exited(worker, "Failed");
        if (worker.sandboxLost) this.recreateSandbox(worker);
        return;
      default:
        return;
    }
  }

  /**
   * Keeps a pod with the fault of a snapshot from starting. The kubelet's retries would change nothing that another
   * component reads, so they get no events.
   */
  #staysBroken(worker: PodWorker): boolean {
    const fault = this.#core.store.faults.of(worker.pod);
    if (fault === undefined || worker.stage === "awaitingAddress") return false;
    worker.stage = "waiting";
    worker.status.phase = fault.phase;
    this.#deps.statuses.write(worker.status);
    return true;
  }

  /** Creates the containers as soon as their images are present. */
  #create(worker: PodWorker): void {
    const { imagePullUs } = this.#workers.timingsOf(worker).start;
    const images = this.#deps.images;
    const waitUs =
      images === undefined
        ? 0
        : images.waitUs(worker.pod, this.#workers.sampleUs(worker, "image-pull", imagePullUs));
    if (waitUs > 0) {
      worker.stage = "pulling";
      this.#workers.setTimer(worker, "kubelet-stage", waitUs);
    } else this.#initialise(worker);
  }

  /** Starts the next init container, or the regular containers if all init containers are done. */
  #initialise(worker: PodWorker): void {
    const { sim, model } = this.#core;
    const { initContainers } = model.kubelet;
    const { start, terminationUs } = this.#workers.timingsOf(worker);
    const { workload, template } = worker.pod;
    const container = template.spec.initContainers[worker.initialised];
    if (container === undefined) {
      worker.stage = "starting";
      const containerUs = this.#workers.sampleUs(worker, "container", start.containerUs);
      const { meshProxy } = template.spec;
      const proxyUs = meshProxy && !worker.proxyListening ? PROXY_START_US : 0;
      if (meshProxy?.holdsApplication === false)
        worker.sidecarsReadyUs = Math.max(worker.sidecarsReadyUs, sim.now + containerUs + proxyUs);
      this.#workers.setTimer(
        worker,
        "kubelet-stage",
        containerUs + (meshProxy?.holdsApplication ? proxyUs : 0),
      );
      return;
    }
    worker.stage = "initialising";
    if (worker.startFails) worker.status.restarts++;
    const { name } = container;
    const { restarts } = worker.status;
    const duration = initContainers?.get(`${workload}/${name}`) ?? start.initContainerUs;
    const sample = (part: string, variate: Variate): Micros =>
      this.#workers.sampleUs(worker, `init/${name}/${restarts}/${part}`, variate);
    const step = initStep(container, worker.admittedUs, sim.now, duration, start, sample);
    let remainingUs = step.endUs - sim.now;
    worker.startFails = step.failed;
    if (step.failed) {
      this.#core.observer.podFailed(worker.pod, "slowStartKilled", "sidecar's startupProbe");
      remainingUs += sample("termination", terminationUs) + backOff(worker, this.#core.observer);
    } else {
      worker.initialised++;
      worker.sidecarsReadyUs = Math.max(worker.sidecarsReadyUs, step.readyUs);
      worker.backoffUs = 0;
    }
    this.#workers.setTimer(worker, "kubelet-stage", remainingUs);
  }

  run(worker: PodWorker): void {
    worker.stage = "running";
    this.#workers.setRunning(worker, true);
    worker.probeFailures = undefined;
    worker.starts++;
    worker.startedUs = this.#core.sim.now;
    this.#core.observer.pod("started", worker.pod);
    if (worker.pod.template.spec.meshProxy) this.#workers.setProxyListening(worker, true);
  }

  /**
   * Computes when the newly started application begins to respond, and when its probes make it Ready or kill
   * it. Then sets the timers for these events.
   */
  #startProbes(worker: PodWorker): void {
    const { pod, admittedUs, startedUs } = worker;
    const { containers } = pod.template.spec;
    const { start, readyUs: measuredUs } = this.#workers.timingsOf(worker);
    const isBroken = this.#core.store.defectOf(pod) !== undefined;
    const readyUs = isBroken ? undefined : measuredUs;
    const afterStart = (part: string, variate: Variate): Micros =>
      startedUs + this.#workers.sampleUs(worker, part, variate);
    const { slowerStart } = this.#core.model.kubelet;
    const lateUs = slowerStart && startedUs >= slowerStart.fromUs ? slowerStart.byUs : 0;
    // Without a probe, the time until a pod is Ready says nothing about when its application responds.
    const isProbed =
      readyUs !== undefined && containers.some((one) => one.readinessProbe ?? one.startupProbe);
    const respondsUs = isProbed ? afterStart("ready", readyUs) : afterStart("readiness", start.readinessUs);
    const listeningUs = isBroken ? Number.POSITIVE_INFINITY : respondsUs + lateUs;
    const observedUs = afterStart("relist", start.relistUs);
    const verdict: ProbeOutcome =
      readyUs === undefined
        ? podProbeOutcome(containers, { admittedUs, startedUs, observedUs, listeningUs })
        : {
            readyUs: isProbed ? listeningUs : afterStart("ready", readyUs) + lateUs,
            killedUs: Number.POSITIVE_INFINITY,
          };
    const containersReadyUs = Math.max(verdict.readyUs, worker.sidecarsReadyUs);
    worker.probes = {
      readyUs: containersReadyUs + (this.#gates?.delayUs(pod, containersReadyUs) ?? 0),
      killedUs: verdict.killedUs,
      graceSeconds: verdict.graceSeconds,
    };
    // A pod without a Service receives no requests, so the exact time at which it starts to listen does not
    // matter and needs no timer.
    if (pod.services.length === 0) worker.listening = !isBroken;
    else if (!isBroken) this.#workers.setTimer(worker, "pod-listening", listeningUs - startedUs);
    this.#workers.setTimer(worker, "kubelet-stage", observedUs - startedUs);
    if (Number.isFinite(pod.durationUs)) this.#workers.setTimer(worker, "pod-completed", pod.durationUs);
    for (const prober of this.probers) prober.started?.(pod);
  }

  /**
   * Updates the status of a running pod. Called when the kubelet first observes the containers and when a
   * probe result changes.
   */
  #syncStatus(worker: PodWorker): void {
    const { now } = this.#core.sim;
    const isDue = now >= worker.probes.readyUs && !worker.status.ready;
    const retryUs = isDue ? (this.#gates?.retryUs(worker.pod) ?? 0) : 0;
    if (retryUs > 0) worker.probes = { ...worker.probes, readyUs: now + retryUs };
    const { readyUs, killedUs } = worker.probes;
    const defect = this.#core.store.defectOf(worker.pod);
    if (defect !== undefined) this.#core.observer.podFailed(worker.pod, "brokenVersion", defect.image);
    if (defect?.kind === "crashes") {
      this.#termination.exited(worker, "Failed");
      return;
    }
    if (now >= killedUs) {
      const hasStartupProbe = worker.pod.template.spec.containers.some(({ startupProbe }) => startupProbe);
      const probe = hasStartupProbe ? "startupProbe" : "livenessProbe";
      if (defect === undefined) this.#core.observer.podFailed(worker.pod, "slowStartKilled", probe);
      this.#termination.kill(worker, worker.probes.graceSeconds);
      return;
    }
    worker.status.phase = "Running";
    if (hasPortConflict(worker.pod)) {
      this.#crashOnPortConflict(worker);
      return;
    }
    const hasStarted = now >= readyUs;
    const failing = this.probers.filter((prober) => hasStarted && !prober.passes(worker.pod));
    worker.status.ready = hasStarted && failing.length === 0;
    if (failing.length > 0) worker.probeFailures = new Set(failing.map(({ failure }) => failure));
    const nextUs = Math.min(hasStarted ? Number.POSITIVE_INFINITY : readyUs, killedUs);
    if (Number.isFinite(nextUs)) this.#workers.setTimer(worker, "kubelet-stage", nextUs - now);
    this.#deps.statuses.write(worker.status);
  }

  /**
   * Handles two containers of the pod that use the same port. The second one exits as soon as it starts, so
   * the kubelet keeps restarting it and the pod never becomes Ready.
   */
  #crashOnPortConflict(worker: PodWorker): void {
    this.#core.observer.podFailed(worker.pod, "portConflict");
    worker.status.ready = false;
    worker.status.restarts++;
    this.#workers.setTimer(worker, "kubelet-stage", backOff(worker, this.#core.observer));
    this.#deps.statuses.write(worker.status);
  }
}
