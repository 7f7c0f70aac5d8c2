/**
 * The kubelets of all nodes: they see what is bound to them, run it (pod-workers.ts), and say that they live
 * (leases.ts). A node off the network goes on inside; a node without power has forgotten everything.
 */
import { assert, unreachable } from "../../base/assert.js";
import { type Micros, SECOND } from "../../base/units/time.js";
import { quantile } from "../../engine/variates.js";
import { PodAddresses } from "../container-network/pod-addresses.js";
import type { ApiClient, ClusterCore } from "../core.js";
import type { LeaseBook } from "../nodes/leases.js";
import type { PodRecord } from "../store/records.js";
import type { ApiChange } from "../store/writes.js";
import type { AttachDetachController } from "../volumes/attach-detach.js";
import { PodWorkers } from "./pod-workers.js";

/** A registration that failed is tried again, after 7 s at the latest (kubelet_node_status.go). */
const REGISTER_RETRY_US: Micros = 7 * SECOND;

/** From the last container's end to the machine's; assumed. */
const SHUTDOWN_US: Micros = 2 * SECOND;

interface NodeAgent {
  /** Its kubelet runs. */
  up: boolean;
  /** It has not listed its pods since it started or rejoined. */
  listing: boolean;
  generation: number;
  boots: number;
  loops: number;
  /** A status loop is due. */
  statusDue: boolean;
  client: ApiClient | undefined;
  /** It is cut off from its centre; and failures that keep it from the API servers alone. Both outlast its power. */
  isolated: boolean;
  apiCuts: number;
  /** It was started when no API server took new connections, which counts as one of them. */
  shutOut: boolean;
  /** Failures for which its kubelet says that the node is not ready. */
  complaints: number;
  /** It is being shut down: what follows when the pods that are being stopped have ended. */
  shutdown: (() => void) | undefined;
  /** When the provider delivered the machine, in place of the topology's word; Infinity: it was given back. */
  delivered: Micros | undefined;
}

export class Kubelets {
  readonly #core: ClusterCore;
  readonly #leases: LeaseBook;
  readonly #workers: PodWorkers;
  readonly #nodes: NodeAgent[];
  /** By node. Each API server's watchers hear of every pod: the question comes for three times as many as there are. */
  readonly #centres: Int32Array;

  constructor(core: ClusterCore, leases: LeaseBook, volumes: AttachDetachController) {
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
      apiCuts: 0,
      shutOut: false,
      complaints: 0,
      shutdown: undefined,
      delivered: undefined,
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
    core.api.onDispatch((centre, change) => this.#see(centre, change));
    core.api.onAvailability(() => this.#listWaiting());
  }

  readonly addresses: PodAddresses;
  readonly handlers: PodWorkers["handlers"] &
    Readonly<
      Record<
        "kubelet-status" | "kubelet-boot" | "kubelet-shutdown",
        (node: number, generation: number) => void
      >
    >;

  /** Before the run: pods that the store already places are taken over; those already ready go on running. */
  start(): void {
    const { sim, model, store } = this.#core;
    for (const { id, joinsAtUs } of model.topology.nodes) {
      if (joinsAtUs === undefined) continue;
      // Without controllers of nodes nobody would take the new Node's not-ready taint off.
      assert(model.controlPlane.mode === "full", "nodes join a full control plane");
      const agent = this.#node(id);
      agent.up = false;
      this.#leases.stop(id);
      if (Number.isFinite(joinsAtUs))
        sim.schedule(joinsAtUs, sim.kinds["kubelet-boot"], id, agent.generation);
    }
    this.addresses.start();
    for (const node of store.nodes) {
      for (const pod of node.pods) {
        if (pod.phase === "Running" && pod.deletingUs < 0) this.#workers.adoptRunning(pod);
        else this.#workers.see(pod);
      }
    }
  }

  /** Its containers really run, on a lit node, and have passed readiness: what a request that reaches it finds. */
  isServing(pod: PodRecord): boolean {
    return this.#workers.isServing(pod);
  }

  /** When its containers were last started, or -1. */
  startedUs(pod: PodRecord): Micros {
    return this.#workers.startedUs(pod);
  }

  /** Told of every change of {@link isServing}. */
  onServing(listener: (pod: PodRecord, serving: boolean) => void): void {
    this.#workers.onServing(listener);
  }

  /** A readiness probe of running containers says so; they go on. */
  setWell(pod: PodRecord, ready: boolean): void {
    this.#workers.setWell(pod, ready);
  }

  /** The containers of a pod are killed, alone or with the sandbox that they share. */
  crash(pod: PodRecord, withSandbox: boolean): void {
    this.#workers.crash(pod, withSandbox);
  }

  /** The node runs short of something: the pod has failed, and leaves it. */
  evict(pod: PodRecord): void {
    this.#workers.evict(pod);
  }

  /** All kubelets have looked at their nodes' memory: `short` have too little left. What is new of that they report. */
  lookedAtMemory(short: ReadonlySet<number>): void {
    for (const node of this.#workers.pressure.looked(short)) this.#statusSoon(node);
  }

  /** A liveness probe has running containers restarted. */
  restart(pod: PodRecord): void {
    this.#workers.restart(pod);
  }

  /** Everything on the node stops at once. */
  powerOff(node: number): void {
    const agent = this.#node(node);
    agent.up = false;
    agent.generation++;
    agent.statusDue = false;
    agent.shutdown = undefined;
    this.#leases.stop(node);
    this.#workers.killAll(node);
    agent.client?.reset();
  }

  /** Power is back: the kubelet runs after its boot time. */
  powerOn(node: number): void {
    const { sim, streams, model } = this.#core;
    const agent = this.#node(node);
    const u = streams.counted("kubelet/boot").uniform(node, agent.boots++);
    const boot = Math.max(0, Math.round(quantile(model.kubelet.bootUs, u)));
    const joinsAtUs = agent.delivered ?? model.topology.nodes[node]?.joinsAtUs ?? 0;
    const at = Math.max(sim.now + boot, joinsAtUs);
    agent.generation++;
    if (Number.isFinite(at)) sim.schedule(at, sim.kinds["kubelet-boot"], node, agent.generation);
  }

  /** A machine that was ordered is there: its kubelet starts now. */
  deliver(node: number): void {
    const { sim } = this.#core;
    const agent = this.#node(node);
    agent.delivered = sim.now;
    sim.after(0, sim.kinds["kubelet-boot"], node, ++agent.generation);
  }

  /** The machine is given back, and stays off until it is delivered again. */
  withdraw(node: number): void {
    this.powerOff(node);
    this.#node(node).delivered = Number.POSITIVE_INFINITY;
  }

  /**
   * Graceful node shutdown (pkg/kubelet/nodeshutdown): the Node turns NotReady, its pods are stopped, critical ones last, and
   * have Failed; then `off` is called. Without a grace period that is at once. Pods that are bound meanwhile wait.
   */
  shutDown(node: number, off: () => void): void {
    const { shutdownGraceUs, shutdownGraceCriticalUs } = this.#core.model.kubelet;
    const agent = this.#node(node);
    if (shutdownGraceUs === 0 || !agent.up) {
      off();
      return;
    }
    const { sim } = this.#core;
    const step = (lastsUs: Micros, next: () => void): void => {
      agent.shutdown = next;
      sim.after(lastsUs, sim.kinds["kubelet-shutdown"], node, agent.generation);
    };
    const regularUs = Math.max(0, shutdownGraceUs - shutdownGraceCriticalUs);
    step(this.#workers.shutDown(node, false, regularUs), () =>
      step(this.#workers.shutDown(node, true, shutdownGraceCriticalUs), () => step(SHUTDOWN_US, off)),
    );
    this.#postStatus(node);
  }

  /** It reaches no API server; the rest of the network, and what runs, goes on. */
  loseApi(node: number): void {
    this.#node(node).apiCuts++;
    this.#leases.setOnNetwork(node, false);
  }

  findApi(node: number): void {
    const agent = this.#node(node);
    assert(agent.apiCuts > 0, "a kubelet finds the API again that it had lost");
    agent.apiCuts--;
    this.#rejoin(node);
  }

  /**
   * The kubelet says at once that its node is not ready, as when its container runtime or its network plugin hangs, or
   * that it is ready again. What runs goes on.
   */
  callReady(node: number, well: boolean): void {
    const agent = this.#node(node);
    agent.complaints += well ? -1 : 1;
    assert(agent.complaints >= 0, "a node that is well again had been unwell");
    if (agent.up && agent.complaints === (well ? 0 : 1)) this.#postStatus(node);
  }

  #isReady(node: number): boolean {
    const { shutdown, complaints } = this.#node(node);
    return shutdown === undefined && complaints === 0 && this.addresses.hasRange(node);
  }

  /** The kubelet's process is there. */
  runs(node: number): boolean {
    return this.#node(node).up;
  }

  reachesApi(node: number): boolean {
    return this.#node(node).apiCuts === 0 && this.#core.network.nodeOnNetwork(node);
  }

  /** Off the network; what runs goes on. */
  isolate(node: number): void {
    this.#node(node).isolated = true;
    this.#leases.setOnNetwork(node, false);
  }

  /**
   * On the network again: its pods are listed at once, the lease follows at its own tick, the Node turns Ready at the
   * next status loop.
   */
  reconnect(node: number): void {
    this.#node(node).isolated = false;
    this.#rejoin(node);
  }

  #rejoin(node: number): void {
    const agent = this.#node(node);
    if (agent.isolated || agent.apiCuts > 0) return;
    this.#leases.setOnNetwork(node, true);
    if (!agent.up) return;
    agent.listing = true;
    this.#list(node);
    this.#statusSoon(node);
  }

  #see(centre: number, change: ApiChange): void {
    switch (change.type) {
      case "podBound":
      case "podDeleting":
      case "podRemoved":
      case "podStatus": {
        const { node } = change.pod;
        if (node >= 0 && this.#hears(centre, node)) this.#workers.see(change.pod);
        break;
      }
      case "nodeReady":
        if (
          change.ready !== (this.#isReady(change.node) ? "True" : "False") &&
          this.#hears(centre, change.node)
        )
          this.#statusSoon(change.node);
        break;
      case "podAdded":
      case "podNominated":
      case "podGates":
      case "nodeAdded":
      case "nodeRemoved":
      case "nodeTaints":
      case "endpoints":
      case "replicaSet":
      case "workload":
        break;
      default:
        unreachable(change);
    }
  }

  #hears(centre: number, node: number): boolean {
    if (this.#centres[node] !== centre) return false;
    const agent = this.#node(node);
    return agent.up && !agent.listing && agent.shutdown === undefined && this.reachesApi(node);
  }

  #booted(node: number, generation: number): void {
    const agent = this.#node(node);
    if (agent.generation !== generation) return;
    if (!this.#core.store.node(node).exists) {
      this.#register(node, generation);
      return;
    }
    agent.up = true;
    this.#workers.booted(node);
    this.#connect(node);
    this.#leases.resume(node);
    agent.listing = true;
    this.#list(node);
    agent.statusDue = true;
    this.#postStatus(node);
  }

  /** API servers whose certificates have expired are none to a kubelet that starts. */
  #connect(node: number): void {
    const { api, model } = this.#core;
    const agent = this.#node(node);
    const centre = model.topology.nodes[node]?.centre ?? -1;
    const shutOut = api.attached(centre) >= 0 && !api.acceptsConnections(centre);
    if (shutOut === agent.shutOut) return;
    agent.shutOut = shutOut;
    const of = `node/${model.topology.nodes[node]?.name}`;
    const fact = { of, condition: "shutOut", cause: null, amount: 1, unit: "nodes", detail: "" } as const;
    this.#core.observer.condition(`shut-out/${node}`, shutOut ? fact : undefined);
    if (shutOut) this.loseApi(node);
    else this.findApi(node);
  }

  /** A kubelet whose Node is not there yet makes it, and begins its work once it is (registerWithAPIServer). */
  #register(node: number, generation: number): void {
    const { sim } = this.#core;
    this.#client(node).submit({ type: "createNode", node }, (outcome) => {
      if (this.#node(node).generation !== generation) return;
      const made = outcome === "ok" || outcome === "conflict";
      sim.after(made ? 0 : REGISTER_RETRY_US, sim.kinds["kubelet-boot"], node, generation);
    });
  }

  /** Lists the node's pods from the API, as soon as there is one to ask. */
  #list(node: number): void {
    const agent = this.#node(node);
    const { api, model } = this.#core;
    if (!agent.listing || !agent.up || !this.reachesApi(node)) return;
    if (api.attached(model.topology.nodes[node]?.centre ?? -1) < 0) return;
    agent.listing = false;
    this.#workers.resync(node);
  }

  #listWaiting(): void {
    this.#nodes.forEach((agent, node) => {
      if (agent.shutOut) this.#connect(node);
      if (agent.listing) this.#list(node);
    });
  }

  /** The kubelet's next status loop will see that the API says something else than itself. */
  #statusSoon(node: number): void {
    const agent = this.#node(node);
    if (agent.statusDue) return;
    agent.statusDue = true;
    this.#statusAtNextLoop(node);
  }

  #statusAtNextLoop(node: number): void {
    const { sim } = this.#core;
    sim.after(this.#toNextLoopUs(node), sim.kinds["kubelet-status"], node, this.#node(node).generation);
  }

  /** Loops are `statusPeriodUs` to 4 % more apart, at a phase that nobody else knows. */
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
    const agent = this.#node(node);
    const { generation } = agent;
    const ready = this.#isReady(node) ? "True" : "False";
    const { pressure } = this.#workers;
    const memoryPressure = pressure.isUnder(node);
    this.#client(node).submit({ type: "nodeReady", node, ready, memoryPressure }, (outcome) => {
      if (agent.generation !== generation) return;
      if (outcome === "ok") {
        agent.statusDue = false;
        this.#leases.reported(node);
        if (pressure.isUnder(node) !== memoryPressure) this.#statusSoon(node);
      } else this.#statusAtNextLoop(node);
    });
  }

  #client(node: number): ApiClient {
    const agent = this.#node(node);
    if (agent.client === undefined) {
      const { api, model } = this.#core;
      const centre = model.topology.nodes[node]?.centre ?? -1;
      const { clientQps, clientBurst } = model.kubelet;
      const where = (): number => (this.reachesApi(node) ? centre : -1);
      agent.client = api.client(`kubelet/${node}`, where, clientQps, clientBurst);
    }
    return agent.client;
  }

  #node(node: number): NodeAgent {
    return this.#nodes[node] as NodeAgent;
  }
}
