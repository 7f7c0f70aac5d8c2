/**
 * The kubelets of all nodes. Each one watches the pods bound to its node, runs them (pod-workers.ts) and
 * renews the node's lease (nodes/leases.ts). A node that is off the network keeps running its pods. A node
 * that loses power loses all in-memory state.
 */

import { assert, unreachable } from "../../base/assert.ts";
import type { Shortage } from "../../base/metrics/cause-facts.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import { quantile } from "../../engine/variates.ts";
import { PodAddresses } from "../container-network/pod-addresses.ts";
import type { ApiClient, ClusterCore } from "../core.ts";
import type { NodeLeases } from "../nodes/leases.ts";
import type { PodRecord } from "../store/records.ts";
import type { ApiChange } from "../store/writes.ts";
import type { Shutdown } from "../traffic/endpoints.ts";
import type { AttachDetachController } from "../volumes/attach-detach.ts";
import type { Prober } from "./pod-startup.ts";
import type { ProbeFailure } from "./pod-worker.ts";
import { PodWorkers } from "./pod-workers.ts";

/** The maximum delay before a failed registration is retried (kubelet_node_status.go). */
const REGISTER_RETRY_US: Micros = 7 * SECOND;

/** The assumed time from the last container's exit until the machine is off. */
const SHUTDOWN_US: Micros = 2 * SECOND;

interface KubeletState {
  /** The kubelet is running. */
  up: boolean;
  /** The kubelet has not listed its pods since it started or reconnected. */
  listing: boolean;
  generation: number;
  boots: number;
  loops: number;
  /** A node status update is pending. */
  statusDue: boolean;
  client: ApiClient | undefined;
  /**
   * `isolated` means that the node is disconnected from its centre. `apiOutages` counts the failures that
   * disconnect it only from the API servers. Both persist across a power cycle.
   */
  isolated: boolean;
  apiOutages: number;
  /**
   * Whether the kubelet cannot connect because it started while no API server accepted new connections. This
   * counts as one of the `apiOutages`.
   */
  lockedOut: boolean;
  /** The number of active failures that make the kubelet report NotReady. */
  notReadyCauses: number;
  /** During a graceful node shutdown, the callback to run when the current phase of the shutdown ends. */
  shutdown: (() => void) | undefined;
  /**
   * The time at which the cloud provider delivered the machine, which overrides the topology's `joinsAtUs`.
   * It is Infinity after the machine has been returned to the provider.
   */
  deliveredUs: Micros | undefined;
}

export class Kubelets {
  readonly #core: ClusterCore;
  readonly #leases: NodeLeases;
  readonly #workers: PodWorkers;
  readonly #nodes: KubeletState[];
  /** The centre of each node, in a flat array because it is read for every pod change in every centre. */
  readonly #centres: Int32Array;
  readonly #bootListeners: ((node: number) => void)[] = [];

  constructor(core: ClusterCore, leases: NodeLeases, volumes: AttachDetachController) {
    this.#core = core;
    this.#leases = leases;
    this.addresses = new PodAddresses(core);
    this.#workers = new PodWorkers(core, volumes, this.addresses, (node) => this.#client(node));
    this.#centres = Int32Array.from(core.model.topology.nodes, ({ centre }) => centre);
    this.#nodes = core.model.topology.nodes.map(() => ({
      up: true,
      listing: false,
      generation: 0,
      boots: 0,
      loops: 0,
      statusDue: false,
      client: undefined,
      isolated: false,
      apiOutages: 0,
      lockedOut: false,
      notReadyCauses: 0,
      shutdown: undefined,
      deliveredUs: undefined,
    }));
    this.handlers = {
      ...this.#workers.handlers,
      "kubelet-status": (node, generation) => this.#statusLoop(node, generation),
      "kubelet-boot": (node, generation) => this.#booted(node, generation),
      "kubelet-shutdown": (node, generation) => {
        const { shutdown, generation: current } = this.#node(node);
        if (current === generation) shutdown?.();
      },
    };
    core.api.onDispatch((centre, change) => this.#onChange(centre, change));
    core.api.onAvailability(() => this.#listWaiting());
  }

  takeOver(warm: Kubelets): boolean {
    return this.#workers.takeOver(warm.#workers);
  }

  readonly addresses: PodAddresses;
  readonly handlers: PodWorkers["handlers"] &
    Readonly<
      Record<
        "kubelet-status" | "kubelet-boot" | "kubelet-shutdown",
        (node: number, generation: number) => void
      >
    >;

  /** Adopts the pods that are bound at the start of the run. Those that are already running keep running. */
  start(): void {
    const { sim, model, store } = this.#core;
    for (const { id, joinsAtUs } of model.topology.nodes) {
      if (joinsAtUs === undefined) continue;
      // Without the node lifecycle controller, the new Node's not-ready taint would never be removed.
      assert(model.controlPlane.mode === "full", "nodes can join only in the full control-plane mode");
      const kubelet = this.#node(id);
      kubelet.up = false;
      this.#leases.stop(id);
      if (Number.isFinite(joinsAtUs))
        sim.schedule(joinsAtUs, sim.kinds["kubelet-boot"], id, kubelet.generation);
    }
    this.addresses.start();
    for (const node of store.nodes) {
      for (const pod of node.pods) {
        if (pod.phase === "Running" && pod.deletingUs < 0) this.#workers.adoptRunning(pod);
        else this.#workers.sync(pod);
      }
    }
  }

  /**
   * Returns whether the pod's containers are actually running and its application responds, whatever its
   * status in the API says.
   */
  isServing(pod: PodRecord): boolean {
    return this.#workers.isServing(pod);
  }

  /** Whether the mesh proxy in the pod accepts requests although the application does not listen. */
  hasOnlyProxy(pod: PodRecord): boolean {
    return this.#workers.hasOnlyProxy(pod);
  }

  shutdownOf(pod: PodRecord): Shutdown {
    return this.#workers.shutdownOf(pod);
  }

  /** Returns when the pod's containers were last started, or -1. */
  startedUs(pod: PodRecord): Micros {
    return this.#workers.startedUs(pod);
  }

  /** Returns the time since the pod's containers last started, or 0 if they do not run or are being stopped. */
  runningUs(pod: PodRecord): Micros {
    return this.#workers.runningUs(pod);
  }

  /** Returns the pods that the node's kubelet has admitted, and that are neither terminating nor ended. */
  activePods(node: number): PodRecord[] {
    return this.#workers.activePods(node);
  }

  /** Whether the pod's containers have exited and will not start again. */
  hasEnded(pod: PodRecord): boolean {
    return this.#workers.hasEnded(pod);
  }

  /** Registers a listener that is called when a pod's containers start, and when they have exited. */
  onRunning(listener: (pod: PodRecord, isRunning: boolean) => void): void {
    this.#workers.onRunning(listener);
  }

  /** Registers a listener for every change of {@link isServing}, {@link hasOnlyProxy} or {@link shutdownOf}. */
  onServing(listener: (pod: PodRecord, serving: boolean) => void): void {
    this.#workers.onServing(listener);
  }

  /** Registers a listener that is called when a node has booted, before its kubelet contacts the API. */
  onBoot(listener: (node: number) => void): void {
    this.#bootListeners.push(listener);
  }

  /** Sets the result of a running pod's readiness probe. The containers keep running. */
  setReadiness(pod: PodRecord, ready: boolean, by: ProbeFailure): void {
    this.#workers.setReadiness(pod, ready, by);
  }

  /** Returns whether the pod's containers are running, and are not being stopped. */
  isProbed(pod: PodRecord): boolean {
    return this.#workers.isProbed(pod);
  }

  addProber(prober: Prober): void {
    this.#workers.addProber(prober);
  }

  /** Kills a pod's containers, or its sandbox if `withSandbox` is true. */
  crash(pod: PodRecord, withSandbox: boolean): void {
    this.#workers.crash(pod, withSandbox);
  }

  /** Makes the containers of the matching pods exit as soon as they start. It replaces any earlier test. */
  crashOnStart(matches: (pod: PodRecord) => boolean): void {
    this.#workers.crashOnStart(matches);
  }

  /** Evicts a pod because of node pressure or its own storage limit. The pod fails. */
  evict(pod: PodRecord, isNodePressure: boolean): void {
    this.#workers.evict(pod, isNodePressure);
  }

  /** Updates one pressure condition of all nodes, and reports the changes. `shortages` is keyed by node. */
  reportPressure(resource: Shortage["resource"], shortages: ReadonlyMap<number, Shortage>): void {
    for (const node of this.#workers.pressure.update(resource, shortages)) this.#scheduleStatusUpdate(node);
  }

  isUnderPressure(node: number, resource: Shortage["resource"]): boolean {
    return this.#workers.pressure.has(node, resource);
  }

  /** Restarts a running pod's containers after a failed liveness probe. */
  restart(pod: PodRecord, graceSeconds?: number): void {
    this.#workers.restart(pod, graceSeconds);
  }

  /** Stops everything on the node immediately. */
  powerOff(node: number): void {
    const kubelet = this.#node(node);
    kubelet.up = false;
    kubelet.generation++;
    kubelet.statusDue = false;
    kubelet.shutdown = undefined;
    this.#core.observer.machineDown(node, true);
    this.#leases.stop(node);
    this.#workers.killAll(node);
    kubelet.client?.reset();
  }

  /** Restores power. The kubelet starts after the node's boot time. */
  powerOn(node: number): void {
    const { sim, streams, model } = this.#core;
    const kubelet = this.#node(node);
    const u = streams.counted("kubelet/boot").uniform(node, kubelet.boots++);
    const boot = Math.max(0, Math.round(quantile(model.kubelet.bootUs, u)));
    const joinsAtUs = kubelet.deliveredUs ?? model.topology.nodes[node]?.joinsAtUs ?? 0;
    const at = Math.max(sim.now + boot, joinsAtUs);
    kubelet.generation++;
    if (Number.isFinite(at)) sim.schedule(at, sim.kinds["kubelet-boot"], node, kubelet.generation);
  }

  /** Starts the kubelet of a machine that the cloud provider has just delivered. */
  deliver(node: number): void {
    const { sim } = this.#core;
    const kubelet = this.#node(node);
    kubelet.deliveredUs = sim.now;
    // In a rack without power, the machine boots when the power returns.
    if (!this.#core.network.isNodePowered(node)) return;
    sim.after(0, sim.kinds["kubelet-boot"], node, ++kubelet.generation);
  }

  /** Whether the machine exists: it has joined or been delivered, and has not been returned. */
  hasMachine(node: number): boolean {
    const { sim, model } = this.#core;
    return (this.#node(node).deliveredUs ?? model.topology.nodes[node]?.joinsAtUs ?? 0) <= sim.now;
  }

  /** Returns the machine to the cloud provider. It stays off until it is delivered again. */
  withdraw(node: number): void {
    this.powerOff(node);
    this.#node(node).deliveredUs = Number.POSITIVE_INFINITY;
  }

  /**
   * Performs a graceful node shutdown (pkg/kubelet/nodeshutdown), and then calls `off`. The Node becomes
   * NotReady, and its pods are terminated and marked Failed, with critical pods last. Pods that are bound
   * during the shutdown are rejected and fail. If no shutdown grace period is configured, `off` is called
   * immediately.
   */
  shutDown(node: number, off: () => void): void {
    const { shutdownGraceUs, shutdownGraceCriticalUs } = this.#core.model.kubelet;
    const kubelet = this.#node(node);
    if (shutdownGraceUs === 0 || !kubelet.up) {
      off();
      return;
    }
    const { sim } = this.#core;
    const step = (durationUs: Micros, next: () => void): void => {
      kubelet.shutdown = next;
      sim.after(durationUs, sim.kinds["kubelet-shutdown"], node, kubelet.generation);
    };
    const regularUs = Math.max(0, shutdownGraceUs - shutdownGraceCriticalUs);
    step(this.#workers.shutDown(node, false, regularUs), () =>
      step(this.#workers.shutDown(node, true, shutdownGraceCriticalUs), () => step(SHUTDOWN_US, off)),
    );
    this.#postStatus(node);
  }

  /**
   * Disconnects the kubelet from the API servers. The rest of the node's network and its pods keep working.
   */
  disconnectFromApi(node: number): void {
    this.#node(node).apiOutages++;
    this.#leases.setOnNetwork(node, false);
  }

  reconnectToApi(node: number): void {
    const kubelet = this.#node(node);
    assert(kubelet.apiOutages > 0, "only a disconnected kubelet reconnects to the API");
    kubelet.apiOutages--;
    this.#rejoin(node);
  }

  /**
   * Begins or ends a failure that makes the kubelet report NotReady immediately, such as a hung container
   * runtime or network plugin. Running pods are not affected.
   */
  setHealthy(node: number, isHealthy: boolean): void {
    const kubelet = this.#node(node);
    kubelet.notReadyCauses += isHealthy ? -1 : 1;
    assert(kubelet.notReadyCauses >= 0, "only an unhealthy node becomes healthy");
    if (kubelet.up && kubelet.notReadyCauses === (isHealthy ? 0 : 1)) this.#postStatus(node);
  }

  #isReady(node: number): boolean {
    const { shutdown, notReadyCauses } = this.#node(node);
    return shutdown === undefined && notReadyCauses === 0 && this.addresses.hasRange(node);
  }

  /** Returns whether the kubelet's process is running. */
  isRunning(node: number): boolean {
    return this.#node(node).up;
  }

  reachesApi(node: number): boolean {
    return this.#node(node).apiOutages === 0 && this.#core.network.nodeOnNetwork(node);
  }

  /** Takes the node off the network. Its pods keep running. */
  isolate(node: number): void {
    this.#node(node).isolated = true;
    this.#leases.setOnNetwork(node, false);
  }

  /**
   * Reconnects the node to the network. The kubelet lists its pods immediately, renews its lease at the next
   * attempt, and reports Ready at its next periodic status update.
   */
  reconnect(node: number): void {
    this.#node(node).isolated = false;
    this.#rejoin(node);
  }

  #rejoin(node: number): void {
    const kubelet = this.#node(node);
    if (kubelet.isolated || kubelet.apiOutages > 0) return;
    this.#leases.setOnNetwork(node, true);
    if (!kubelet.up) return;
    kubelet.listing = true;
    this.#list(node);
    this.#scheduleStatusUpdate(node);
  }

  #onChange(centre: number, change: ApiChange): void {
    switch (change.type) {
      case "podBound":
      case "podDeleting":
      case "podRemoved":
      case "podStatus": {
        const { node } = change.pod;
        if (node < 0 || !this.#isWatching(centre, node)) break;
        if (this.#node(node).shutdown === undefined) this.#workers.sync(change.pod);
        else if (change.type === "podBound") this.#workers.reject(change.pod);
        break;
      }
      case "nodeReady":
        if (change.ready !== (this.#isReady(change.node) ? "True" : "False"))
          this.#correctStatus(centre, change.node);
        break;
      case "nodeTaints": {
        // An etcd restore can bring back a Node with other pressure conditions.
        const { memoryPressure, diskPressure, ready } = this.#core.store.node(change.node);
        if (ready !== "Unknown" && !this.#matchesPressure(change.node, memoryPressure, diskPressure))
          this.#correctStatus(centre, change.node);
        break;
      }
      case "podAdded":
      case "podNominated":
      case "podGates":
      case "nodeAdded":
      case "nodeRemoved":
      case "endpoints":
      case "replicaSet":
      case "workload":
        break;
      default:
        unreachable(change);
    }
  }

  #correctStatus(centre: number, node: number): void {
    if (this.#isWatching(centre, node) && this.#node(node).shutdown === undefined)
      this.#scheduleStatusUpdate(node);
  }

  #matchesPressure(node: number, memory: boolean, disk: boolean): boolean {
    return (
      this.isUnderPressure(node, "memory") === memory &&
      this.isUnderPressure(node, "ephemeral-storage") === disk
    );
  }

  #isWatching(centre: number, node: number): boolean {
    if (this.#centres[node] !== centre) return false;
    const kubelet = this.#node(node);
    return kubelet.up && !kubelet.listing && this.reachesApi(node);
  }

  #booted(node: number, generation: number): void {
    const kubelet = this.#node(node);
    if (kubelet.generation !== generation) return;
    for (const listener of this.#bootListeners) listener(node);
    if (!this.#core.store.node(node).exists) {
      this.#register(node, generation);
      return;
    }
    kubelet.up = true;
    this.#core.observer.machineDown(node, false);
    this.#workers.booted(node);
    this.#connect(node);
    this.#leases.resume(node);
    kubelet.listing = true;
    this.#list(node);
    kubelet.statusDue = true;
    this.#postStatus(node);
  }

  /**
   * Updates `lockedOut`. A newly started kubelet cannot connect while the certificates of the API servers are
   * expired.
   */
  #connect(node: number): void {
    const { api, model } = this.#core;
    const kubelet = this.#node(node);
    const centre = model.topology.nodes[node]?.centre ?? -1;
    const lockedOut = api.attached(centre) >= 0 && !api.acceptsConnections(centre);
    if (lockedOut === kubelet.lockedOut) return;
    kubelet.lockedOut = lockedOut;
    const of = `node/${model.topology.nodes[node]?.name}`;
    const fact = { of, condition: "shutOut", cause: null, amount: 1, unit: "nodes", detail: "" } as const;
    this.#core.observer.condition(`shut-out/${node}`, lockedOut ? fact : undefined);
    if (lockedOut) this.disconnectFromApi(node);
    else this.reconnectToApi(node);
  }

  /**
   * Creates the kubelet's Node object. The kubelet starts its work once the Node exists
   * (registerWithAPIServer).
   */
  #register(node: number, generation: number): void {
    const { sim } = this.#core;
    this.#client(node).submit({ type: "createNode", node }, (outcome) => {
      if (this.#node(node).generation !== generation) return;
      const exists = outcome === "ok" || outcome === "conflict";
      sim.after(exists ? 0 : REGISTER_RETRY_US, sim.kinds["kubelet-boot"], node, generation);
    });
  }

  /** Lists the node's pods if a list is pending and an API server is reachable. */
  #list(node: number): void {
    const kubelet = this.#node(node);
    const { api, model } = this.#core;
    if (!kubelet.listing || !kubelet.up || !this.reachesApi(node)) return;
    if (api.attached(model.topology.nodes[node]?.centre ?? -1) < 0) return;
    kubelet.listing = false;
    this.#workers.resync(node);
  }

  #listWaiting(): void {
    this.#nodes.forEach((kubelet, node) => {
      if (kubelet.lockedOut) this.#connect(node);
      if (kubelet.listing) this.#list(node);
    });
  }

  /**
   * Schedules a write of the node's status for the kubelet's next periodic status update. Called when the
   * Node in the API may differ from the kubelet's own state.
   */
  #scheduleStatusUpdate(node: number): void {
    const kubelet = this.#node(node);
    if (kubelet.statusDue) return;
    kubelet.statusDue = true;
    this.#statusAtNextLoop(node);
  }

  #statusAtNextLoop(node: number): void {
    const { sim } = this.#core;
    sim.after(this.#toNextLoopUs(node), sim.kinds["kubelet-status"], node, this.#node(node).generation);
  }

  /**
   * Samples the time until the kubelet's next periodic status update. Updates are `statusPeriodUs` plus
   * jitter (up to 4 % by default) apart, and the current position within that period is random.
   */
  #toNextLoopUs(node: number): Micros {
    const { streams, model } = this.#core;
    const { statusPeriodUs, leaseJitter } = model.kubelet;
    const u = streams.counted("kubelet/status-loop").uniform(node, this.#node(node).loops++);
    return Math.round(u * statusPeriodUs * (1 + leaseJitter));
  }

  #statusLoop(node: number, generation: number): void {
    if (this.#node(node).generation === generation) this.#postStatus(node);
  }

  #postStatus(node: number): void {
    const kubelet = this.#node(node);
    const { generation } = kubelet;
    const ready = this.#isReady(node) ? "True" : "False";
    const memoryPressure = this.isUnderPressure(node, "memory");
    const diskPressure = this.isUnderPressure(node, "ephemeral-storage");
    this.#client(node).submit({ type: "nodeReady", node, ready, memoryPressure, diskPressure }, (outcome) => {
      if (kubelet.generation !== generation) return;
      if (outcome === "ok") {
        kubelet.statusDue = false;
        this.#leases.reported(node);
        if (!this.#matchesPressure(node, memoryPressure, diskPressure)) this.#scheduleStatusUpdate(node);
      } else this.#statusAtNextLoop(node);
    });
  }

  #client(node: number): ApiClient {
    const kubelet = this.#node(node);
    if (kubelet.client === undefined) {
      const { api, model } = this.#core;
      const centre = model.topology.nodes[node]?.centre ?? -1;
      const { clientQps, clientBurst } = model.kubelet;
      const currentCentre = (): number => (this.reachesApi(node) ? centre : -1);
      kubelet.client = api.client(`kubelet/${node}`, currentCentre, clientQps, clientBurst);
    }
    return kubelet.client;
  }

  #node(node: number): KubeletState {
    return this.#nodes[node] as KubeletState;
  }
}
