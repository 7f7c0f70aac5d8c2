/**
 * Applies injected failures to the components of a cluster. Failures can overlap, so the active ones are
 * counted, either here or by the affected component. A node, link or process is up again only when all
 * failures that took it down have been repaired.
 */

import { fail, present } from "../../base/assert.ts";
import type {
  ClockSkew,
  DataDamage,
  FaultInjector,
  ProviderFault,
  Slowdown,
} from "../../base/failures/fault-injector.ts";
import type { FailureTarget } from "../../base/failures/targets.ts";
import type { Micros } from "../../base/units/time.ts";
import type { Applications } from "../applications/applications.ts";
import type { ClusterCore } from "../core.ts";
import type { EntryPointChain } from "../entry-points/entry-point-chain.ts";
import type { EtcdMembers } from "../etcd/etcd.ts";
import type { Kubelets } from "../kubelets/kubelet.ts";
import type { Kubectl } from "../manual-actions/kubectl.ts";
import type { NetworkState } from "../network/network.ts";
import { locationOfNode } from "../network/rules/locations.ts";
import type { Instances } from "../nodes/instances.ts";
import type { NodeLeases } from "../nodes/leases.ts";
import { centresOf, locationsOf, nodesOf, podKey, processesIn } from "./failure-targets.ts";
import { FaultCounts } from "./fault-counts.ts";
import { LinkFaults } from "./link-faults.ts";
import type { ProviderApi } from "./provider-api.ts";

/** The instances of one control plane component. */
interface Processes {
  crash(id: number): void;
  restart(id: number): void;
  pause(id: number): void;
  resume(id: number): void;
  expire(id: number): void;
  renew(id: number): void;
}

/**
 * The instances of a component that uses leader election, such as kube-scheduler. Each instance is identified
 * by the id of its centre.
 */
interface Candidates extends Processes {
  terminate(centre: number): void;
}

/** The components that faults act on. */
export interface FallibleParts {
  readonly network: NetworkState;
  readonly etcd: EtcdMembers;
  readonly api: Processes;
  readonly controllerElection: Candidates;
  readonly schedulerElection: Candidates;
  readonly kubelets: Kubelets;
  readonly leases: NodeLeases;
  readonly instances: Instances;
  readonly provider: ProviderApi;
  /**
   * The load balancers and other entry points in front of the cluster, or undefined if the scenario has none.
   */
  readonly entryPoints: EntryPointChain | undefined;
  readonly stores: Applications | undefined;
  readonly kubectl: Kubectl;
}

export class ClusterFaults implements FaultInjector {
  readonly #core: ClusterCore;
  readonly #parts: FallibleParts;
  readonly #onPowerChange: () => void;
  readonly #links: LinkFaults;
  readonly #killed = new FaultCounts();
  readonly #paused = new FaultCounts();
  /** For each workload or pod, the number of active failures that make its containers crash when they start. */
  readonly #crashLoops = new Map<string, number>();
  /**
   * For each node that is shutting down gracefully but still has power, the number of shutdowns that have
   * been requested.
   */
  readonly #pendingShutdowns = new Map<number, number>();
  /** The control plane nodes that have lost power and not booted since. */
  readonly #stoppedHosts = new Set<number>();
  /** The nodes that are off because their instance was terminated. */
  readonly #terminated = new Set<number>();

  constructor(core: ClusterCore, parts: FallibleParts, onPowerChange: () => void) {
    this.#core = core;
    this.#parts = parts;
    this.#onPowerChange = onPowerChange;
    this.#links = new LinkFaults(core.model, parts.network);
    parts.kubelets.onBoot((node) => this.#startControlPlane(node));
    parts.instances.onDelivery((node) => {
      if (!this.#terminated.delete(node)) return;
      this.#powerOnNode(node);
      onPowerChange();
    });
  }

  powerOff(target: FailureTarget): void {
    const { topology, controlPlane } = this.#core.model;
    for (const centre of centresOf(topology, target)) {
      this.#parts.network.powerOffCentre(centre);
      for (const instance of processesIn(controlPlane, centre)) this.kill(instance);
    }
    for (const instance of this.#processesOfCluster(target)) this.kill(instance);
    for (const node of this.#nodesOf(target)) {
      this.#completeShutdown(node);
      this.#powerOffNode(node);
    }
  }

  powerOn(target: FailureTarget): void {
    const { topology, controlPlane } = this.#core.model;
    for (const centre of centresOf(topology, target)) {
      this.#parts.network.powerOnCentre(centre);
      for (const instance of processesIn(controlPlane, centre)) this.restart(instance);
    }
    for (const instance of this.#processesOfCluster(target)) this.restart(instance);
    for (const node of this.#nodesOf(target)) this.#powerOnNode(node);
  }

  shutDown(target: FailureTarget): void {
    for (const node of this.#nodesOf(target)) {
      const pending = this.#pendingShutdowns.get(node) ?? 0;
      this.#pendingShutdowns.set(node, pending + 1);
      if (pending > 0) continue;
      this.#parts.kubelets.shutDown(node, () => {
        this.#completeShutdown(node);
        this.#onPowerChange();
      });
    }
  }

  startUp(target: FailureTarget): void {
    for (const node of this.#nodesOf(target)) {
      this.#completeShutdown(node);
      this.#powerOnNode(node);
    }
  }

  drain(target: FailureTarget): void {
    for (const node of this.#nodesOf(target)) this.#parts.kubectl.drain(node, () => undefined);
  }

  uncordon(target: FailureTarget): void {
    for (const node of this.#nodesOf(target)) this.#parts.kubectl.cordon(node, false, () => undefined);
  }

  terminateInstances(target: FailureTarget, noticeUs: Micros): void {
    const { instances, kubectl } = this.#parts;
    for (const node of this.#nodesOf(target)) {
      if (noticeUs === 0) this.#terminateInstance(node);
      else if (instances.giveNotice(node)) {
        const abandonDrain = kubectl.drain(node, () => undefined);
        kubectl.wait(noticeUs, () => {
          if (!instances.hasNotice(node)) return;
          abandonDrain();
          this.#terminateInstance(node);
          this.#onPowerChange();
        });
      }
    }
  }

  replaceInstances(target: FailureTarget): void {
    for (const node of this.#nodesOf(target)) this.#parts.instances.replace(node);
  }

  failProvider(target: FailureTarget, fault: ProviderFault): void {
    this.#parts.provider.fail(target, fault);
  }

  restoreProvider(target: FailureTarget, fault: ProviderFault): void {
    this.#parts.provider.restore(target, fault);
  }

  #terminateInstance(node: number): void {
    const { instances } = this.#parts;
    if (!instances.exists(node)) return;
    this.#completeShutdown(node);
    this.#terminated.add(node);
    this.#powerOffNode(node);
    instances.terminate(node);
  }

  isolate(target: FailureTarget): void {
    const { network, kubelets } = this.#parts;
    this.#links.isolate(target);
    for (const node of this.#nodesToIsolate(target)) if (network.isolateNode(node)) kubelets.isolate(node);
  }

  rejoin(target: FailureTarget): void {
    const { network, kubelets } = this.#parts;
    this.#links.rejoin(target);
    for (const node of this.#nodesToIsolate(target)) if (network.rejoinNode(node)) kubelets.reconnect(node);
  }

  setLinkDown(target: FailureTarget): void {
    this.#links.setLinkDown(target);
  }

  setLinkUp(target: FailureTarget): void {
    this.#links.setLinkUp(target);
  }

  addSlowdown(target: FailureTarget, slowdown: Slowdown): void {
    if (target.kind === "etcdMember") this.#parts.etcd.slow(target.member, slowdown.latency);
    else this.#links.addSlowdown(target, slowdown);
  }

  removeSlowdown(target: FailureTarget, slowdown: Slowdown): void {
    if (target.kind === "etcdMember") this.#parts.etcd.undoSlow(target.member, slowdown.latency);
    else this.#links.removeSlowdown(target, slowdown);
  }

  kill(target: FailureTarget): void {
    if (target.kind === "store") {
      this.#parts.stores?.placed.setFailed(target, true);
      return;
    }
    if (target.kind === "podsOf") {
      if (target.untilRepair) this.#countCrashLoop(target.workload, 1);
      this.#crashPods(target.workload, target.what === "sandboxes");
      return;
    }
    const [owner, id] = this.#processOf(target);
    if (this.#killed.add(target.kind, id)) owner.crash(id);
  }

  terminate(target: FailureTarget): void {
    const { controllerElection, schedulerElection, entryPoints } = this.#parts;
    if (target.kind === "controllerManager") controllerElection.terminate(target.centre);
    if (target.kind === "scheduler") schedulerElection.terminate(target.centre);
    if (target.kind === "entryPoint") entryPoints?.terminate(target.host);
    this.kill(target);
  }

  restart(target: FailureTarget): void {
    if (target.kind === "store") {
      this.#parts.stores?.placed.setFailed(target, false);
      return;
    }
    if (target.kind === "podsOf") {
      if (target.untilRepair) this.#countCrashLoop(target.workload, -1);
      return;
    }
    const [owner, id] = this.#processOf(target);
    if (this.#killed.remove(target.kind, id)) owner.restart(id);
  }

  pause(target: FailureTarget): void {
    const [owner, id] = this.#controlPlaneProcessOf(target);
    if (this.#paused.add(target.kind, id)) owner.pause(id);
  }

  resume(target: FailureTarget): void {
    const [owner, id] = this.#controlPlaneProcessOf(target);
    if (this.#paused.remove(target.kind, id)) owner.resume(id);
  }

  expireCertificate(target: FailureTarget): void {
    const [owner, id] = this.#controlPlaneProcessOf(target);
    owner.expire(id);
  }

  renewCertificate(target: FailureTarget): void {
    const [owner, id] = this.#controlPlaneProcessOf(target);
    owner.renew(id);
  }

  damageData(target: FailureTarget, damage: DataDamage): void {
    present(this.#parts.stores, "a store that is damaged exists").damage(target, damage);
  }

  blockApi(target: FailureTarget): void {
    for (const node of this.#nodesOf(target)) this.#parts.kubelets.disconnectFromApi(node);
  }

  unblockApi(target: FailureTarget): void {
    for (const node of this.#nodesOf(target)) this.#parts.kubelets.reconnectToApi(node);
  }

  reportReady(target: FailureTarget, isReady: boolean): void {
    for (const node of this.#nodesOf(target)) this.#parts.kubelets.setHealthy(node, isReady);
  }

  skewClocks(target: FailureTarget, skew: ClockSkew): void {
    for (const node of this.#nodesOf(target)) this.#parts.leases.addClockFault(node, skew);
  }

  correctClocks(target: FailureTarget, skew: ClockSkew): void {
    for (const node of this.#nodesOf(target)) this.#parts.leases.removeClockFault(node, skew);
  }

  #nodesOf(target: FailureTarget): number[] {
    return nodesOf(this.#core.model.topology, target);
  }

  #powerOffNode(node: number): void {
    if (!this.#parts.network.powerOffNode(node)) return;
    this.#parts.kubelets.powerOff(node);
    const processes = this.#processesOn(node);
    if (processes.length === 0 || this.#stoppedHosts.has(node)) return;
    this.#stoppedHosts.add(node);
    for (const instance of processes) this.kill(instance);
  }

  /** Starts the control plane processes of a node that has booted. Static pods need no API server for that. */
  #startControlPlane(node: number): void {
    if (!this.#stoppedHosts.delete(node)) return;
    for (const instance of this.#processesOn(node)) this.restart(instance);
  }

  #processesOn(node: number): FailureTarget[] {
    const { model } = this.#core;
    const location = locationOfNode(model, node);
    return location < 0 ? [] : processesIn(model.controlPlane, location);
  }

  #powerOnNode(node: number): void {
    if (this.#parts.network.powerOnNode(node)) this.#parts.kubelets.powerOn(node);
  }

  /**
   * Powers the node off if it is shutting down gracefully. This is called when its pods have stopped, or
   * earlier if the node loses power or is started again.
   */
  #completeShutdown(node: number): void {
    const pending = this.#pendingShutdowns.get(node) ?? 0;
    this.#pendingShutdowns.delete(node);
    for (let count = 0; count < pending; count++) this.#powerOffNode(node);
  }

  /** The nodes of a centre or a site still reach each other, so only its links are cut. */
  #nodesToIsolate(target: FailureTarget): number[] {
    return centresOf(this.#core.model.topology, target).length > 0 ? [] : this.#nodesOf(target);
  }

  #processesOfCluster(target: FailureTarget): FailureTarget[] {
    const { model } = this.#core;
    if (target.kind !== "cluster") return [];
    return locationsOf(model, target).flatMap((location) => processesIn(model.controlPlane, location));
  }

  #crashPods(workload: string, withSandbox: boolean): void {
    for (const pod of [...this.#core.store.livePods]) {
      if (pod.workload !== workload && podKey(pod) !== workload) continue;
      this.#core.observer.podFailed(pod, "crash");
      this.#parts.kubelets.crash(pod, withSandbox);
    }
  }

  #countCrashLoop(workload: string, delta: 1 | -1): void {
    const loops = this.#crashLoops;
    loops.set(workload, (loops.get(workload) ?? 0) + delta);
    this.#parts.kubelets.crashOnStart((pod) => {
      const crashes = (loops.get(pod.workload) ?? 0) + (loops.get(podKey(pod)) ?? 0) > 0;
      if (crashes) this.#core.observer.podFailed(pod, "crash");
      return crashes;
    });
  }

  #processOf(target: FailureTarget): [owner: Pick<Processes, "crash" | "restart">, id: number] {
    if (target.kind !== "entryPoint") return this.#controlPlaneProcessOf(target);
    return [present(this.#parts.entryPoints, "an entry point that fails exists"), target.host];
  }

  #controlPlaneProcessOf(target: FailureTarget): [owner: Processes, id: number] {
    switch (target.kind) {
      case "etcdMember":
        return [this.#parts.etcd, target.member];
      case "apiServer":
        return [this.#parts.api, target.instance];
      case "controllerManager":
        return [this.#parts.controllerElection, target.centre];
      case "scheduler":
        return [this.#parts.schedulerElection, target.centre];
      default:
        return fail(`a ${target.kind} is not a control plane process`);
    }
  }
}
