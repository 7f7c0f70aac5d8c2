/**
 * The node lifecycle controller (pkg/controller/nodelifecycle, release 1.36). It detects nodes that have
 * stopped sending heartbeats, sets their Ready condition to Unknown, marks their pods not ready, and taints
 * the nodes at the rate that their zone's state allows.
 *
 * A monitor pass visits all nodes in random order, with eight workers. The next pass begins
 * `nodeMonitorPeriod` after the previous one has ended. All writes and Events share the controller's
 * rate-limited client. As an optimisation, a pass that writes nothing skips the healthy nodes
 * (node-probes.ts), and idle fast-forward skips the passes that would only repeat the previous one.
 */

import { MILLISECOND, type Micros } from "../../base/units/time.ts";
import type { IdleTimer } from "../../engine/idle-timers.ts";
import type { Taint } from "../../kube/api/tolerations.ts";
import { EventRecorder } from "../controllers/event-recorder.ts";
import type { ApiClient, ClusterCore, Controller } from "../core.ts";
import type { NodeReady, PodRecord } from "../store/records.ts";
import type { ApiChange } from "../store/writes.ts";
import type { NodeLeases } from "./leases.ts";
import { NoExecuteWorker } from "./no-execute-worker.ts";
import { NoScheduleWorkers } from "./no-schedule-workers.ts";
import { NodeProbes } from "./node-probes.ts";
import {
  DISK_PRESSURE_NO_SCHEDULE,
  hasTaint,
  NOT_READY_NO_EXECUTE,
  UNREACHABLE_NO_EXECUTE,
} from "./node-taints.ts";
import { TaintPatcher } from "./taint-patcher.ts";
import { type ZoneCounts, type ZoneState, Zones } from "./zone-disruption.ts";

/** The number of workers in a monitor pass (scheduler.UpdateWorkerSize). */
const WORKERS = 8;
/** A node status write is tried five times, 20 ms apart (NodeHealthUpdateRetry and retrySleepTime). */
const STATUS_RETRY_US = 20 * MILLISECOND;
const STATUS_TRIES = 5;

/**
 * One write in a sequence, either of a pod's status or of a node's taints. `onResult` receives whether it
 * succeeded.
 */
type Step =
  | { readonly pod: number; readonly onResult: (ok: boolean) => void }
  | {
      readonly node: number;
      readonly add?: readonly Taint[];
      readonly remove?: readonly Taint[];
      readonly onResult?: (ok: boolean) => void;
    };

/** A monitor pass in progress, with the nodes as they were listed at its start. */
interface Pass {
  readonly order: readonly number[];
  readonly ready: readonly NodeReady[];
  readonly taints: readonly (readonly Taint[])[];
  next: number;
  workersBusy: number;
  /** Whether the time that the pass needs to scan all nodes has elapsed. */
  scanned: boolean;
  ended: boolean;
  readonly counts: ZoneCounts;
  /** The number of failed status writes in this pass, by node. */
  readonly tries: Map<number, number>;
}

export class NodeLifecycle implements Controller {
  readonly name = "node-lifecycle-controller";
  readonly #core: ClusterCore;
  readonly #probes: NodeProbes;
  readonly #unoptimised: boolean;
  readonly #graceUs: () => Micros;
  readonly #client: ApiClient;
  readonly #events: EventRecorder;
  readonly #patcher: TaintPatcher;
  readonly #noSchedule: NoScheduleWorkers;
  readonly #noExecute: NoExecuteWorker;
  readonly #zones: Zones;
  #centre = -1;
  #generation = 0;
  /** The nodes as last observed through the controller's watch. */
  #exists: boolean[] = [];
  /** The number of nodes that exist. */
  #nodeCount = 0;
  #ready: NodeReady[] = [];
  #taints: (readonly Taint[])[] = [];
  /**
   * The nodes that were unhealthy when a monitor pass last visited them, or whose condition or taints have
   * changed since.
   */
  readonly #unhealthy = new Set<number>();
  #nodesToRetry = new Set<number>();
  #pass: Pass | undefined;
  #passes = 0;
  /** Adjusts the start time of the next pass, so that passes line up with a recorded run. */
  adjustPassStart: ((dueUs: Micros) => Micros) | undefined;

  /**
   * If `unoptimised` is true, every pass visits every node and every tick of the NoExecute worker is an
   * event. That is slower and gives the same results. `graceUs` returns nodeMonitorGracePeriod, which is read
   * each time the controller starts.
   */
  constructor(
    core: ClusterCore,
    leases: NodeLeases,
    unoptimised = false,
    graceUs = () => core.model.controlPlane.controllerManager.nodeMonitorGracePeriodUs,
  ) {
    const { controllerManager } = core.model.controlPlane;
    this.#core = core;
    this.#probes = new NodeProbes(leases);
    this.#unoptimised = unoptimised;
    this.#graceUs = graceUs;
    this.#client = core.api.client(
      this.name,
      () => this.#centre,
      controllerManager.clientQps,
      controllerManager.clientBurst,
    );
    this.#events = new EventRecorder(this.#client);
    const autoscaled = core.model.autoscaling?.nodes?.groups.flatMap(({ nodes }) => nodes) ?? [];
    this.#zones = new Zones(core.model.topology.nodes, controllerManager, autoscaled);
    this.#patcher = new TaintPatcher(core, this.#client);
    this.#noSchedule = new NoScheduleWorkers(core, leases, this.#patcher, (node) => ({
      ready: this.#readyOf(node),
      taints: this.#taintsOf(node),
      unschedulable: core.store.node(node).unschedulable,
      memoryPressure: core.store.node(node).memoryPressure,
      // A node that has the taint in a snapshot keeps it.
      diskPressure:
        core.store.node(node).diskPressure ||
        hasTaint(core.store.node(node).ownTaints, DISK_PRESSURE_NO_SCHEDULE),
    }));
    this.#noExecute = new NoExecuteWorker(core, this.#patcher, (node) => this.#readyOf(node), unoptimised);
  }

  readonly handlers = {
    "monitor-pass": (_: number, generation: number) => {
      if (generation === this.#generation) this.#beginPass();
    },
    "monitor-mark": (node: number, generation: number) => {
      if (generation === this.#generation && this.#pass !== undefined) this.#writeUnknown(this.#pass, node);
    },
    "monitor-pass-end": (_: number, generation: number) => {
      if (generation !== this.#generation || this.#pass === undefined) return;
      this.#pass.scanned = true;
      this.#maybeEndPass(this.#pass);
    },
    "eviction-worker": (_: number, generation: number) => this.#noExecute.tick(generation),
    "node-reported": (node: number, generation: number) => this.#noSchedule.reported(node, generation),
    "taint-retry": (generation: number, slot: number) => this.#patcher.retry(generation, slot),
  };

  readonly idleHandlers = {
    "monitor-pass": (_: number, generation: number) =>
      generation === this.#generation ? this.#idlePasses() : undefined,
  };

  /**
   * The state of each zone, in the order in which the zones first appear in the topology. Used by tests and
   * reports.
   */
  get zoneStates(): readonly ZoneState[] {
    return this.#zones.states;
  }

  start(centre: number): void {
    const { store, sim } = this.#core;
    this.stop();
    this.#centre = centre;
    this.#exists = store.nodes.map((node) => node.exists);
    this.#nodeCount = this.#nodes().length;
    this.#ready = store.nodes.map((node) => node.ready);
    this.#taints = store.nodes.map((node) => node.taints);
    this.#probes.start(store.nodes.length, this.#graceUs());
    this.#unhealthy.clear();
    for (const node of this.#nodes()) this.#unhealthy.add(node);
    this.#zones.start(this.#exists);
    this.#passes = 0;
    this.#noExecute.start(this.#zones.queues);
    for (const node of this.#nodes()) this.#noSchedule.add(node);
    this.#passAt(this.#passStartUs(sim.now));
  }

  stop(): void {
    this.#generation++;
    this.#centre = -1;
    this.#pass = undefined;
    this.#nodesToRetry = new Set();
    this.#client.reset();
    this.#events.reset();
    this.#patcher.stop();
    this.#noSchedule.stop();
    this.#noExecute.stop();
  }

  onChange(change: ApiChange): void {
    if (change.type === "nodeAdded") this.#nodeAdded(change.node);
    if (change.type === "nodeRemoved") this.#nodeRemoved(change.node);
    if (change.type === "nodeReady" || change.type === "nodeTaints") this.#unhealthy.add(change.node);
    if (change.type === "nodeReady") {
      if (this.#ready[change.node] === "Unknown" && change.ready !== "Unknown")
        this.#probes.returned(change.node, this.#core.sim.now);
      this.#ready[change.node] = change.ready;
      this.#noSchedule.add(change.node);
    } else if (change.type === "nodeTaints") {
      this.#taints[change.node] = this.#core.store.node(change.node).taints;
      this.#noSchedule.add(change.node);
    }
  }

  #nodeAdded(node: number): void {
    if (this.#exists[node] === true) return; // The node was in this leader's initial list.
    const { ready, taints } = this.#core.store.node(node);
    this.#exists[node] = true;
    this.#nodeCount++;
    this.#ready[node] = ready;
    this.#taints[node] = taints;
    this.#unhealthy.add(node);
    this.#zones.join(node);
    this.#noSchedule.add(node);
  }

  #nodeRemoved(node: number): void {
    if (this.#exists[node] !== true) return;
    this.#exists[node] = false;
    this.#nodeCount--;
    this.#unhealthy.delete(node);
    this.#zones.queueOf(node).remove(node);
    this.#zones.leave(node);
  }

  /** Returns the ids of the nodes that exist. */
  #nodes(): number[] {
    return this.#exists.flatMap((exists, node) => (exists ? [node] : []));
  }

  #beginPass(): void {
    const first = this.#passes++ === 0;
    const { now } = this.#core.sim;
    const order = this.#shuffled(first ? this.#nodes() : this.#nodesToVisit(), now);
    this.#probes.recordPass(now);
    const pass = this.#newPass(order, this.#zones.countsWithout(order));
    this.#forgetHealthy(order);
    this.#scanUntil(pass, now + this.#sampleScanUs());
    if (first) this.#registerNodes(pass);
    else this.#startWorkers(pass);
  }

  /** Samples the time that a pass needs to scan all nodes. */
  #sampleScanUs(): Micros {
    const { noise, model } = this.#core;
    return (
      noise.us("monitor-pass", model.controlPlane.controllerManager.monitorPassPerNodeUs) * this.#nodeCount
    );
  }

  #scanUntil(pass: Pass, endUs: Micros): void {
    const { sim } = this.#core;
    this.#pass = pass;
    sim.schedule(endUs, sim.kinds["monitor-pass-end"], 0, this.#generation);
  }

  /**
   * Returns the timer of the passes if they write nothing and change no zone's state until a node times out. Such a
   * pass only updates probe timestamps, which are reconstructed from its time, and reorders the queues of zones that
   * evict nothing, for which only the last pass counts.
   */
  #idlePasses(): IdleTimer | undefined {
    if (this.#passes === 0 || this.#nodesToRetry.size > 0) return undefined;
    const suspects = this.#possiblyUnhealthy();
    if (!suspects.every((node) => this.#isSettled(node))) return undefined;
    const counts = this.#zones.countsWithout(suspects);
    for (const node of suspects) this.#zones.count(counts, node, this.#readyOf(node));
    if (this.#zones.change(counts).kind !== "none") return undefined;

    const { sim } = this.#core;
    const mayTimeOut = suspects.filter((node) => this.#readyOf(node) !== "Unknown");
    const queued = suspects.filter((node) => this.#readyOf(node) !== "True" && !this.#isTainted(node));
    let passUs = sim.now;
    let isScanning = false;
    return {
      skip: () => {
        if (isScanning) {
          isScanning = false;
          return this.#nextPassUs() - sim.now;
        }
        for (const node of mayTimeOut) if (this.#probes.wouldTimeOut(node, sim.now)) return undefined;
        isScanning = true;
        passUs = sim.now;
        this.#probes.recordPass(passUs);
        return this.#sampleScanUs();
      },
      resume: (atUs) => {
        for (const node of this.#shuffled(queued, passUs)) this.#zones.queueOf(node).moveToEnd(node);
        if (isScanning) this.#scanUntil(this.#newPass([], counts), atUs);
        else this.#passAt(atUs);
      },
    };
  }

  /** Whether the controller has done all that it can about the node's current condition. */
  #isSettled(node: number): boolean {
    const ready = this.#readyOf(node);
    if (ready === "True") return !this.#isTainted(node) && !this.#unhealthy.has(node);
    const [wanted, opposite] = noExecuteTaints(ready);
    const taints = this.#taintsOf(node);
    const queue = this.#zones.queueOf(node);
    if (hasTaint(taints, opposite) || !queue.has(node)) return false;
    return hasTaint(taints, wanted) || queue.bucket.perSecond === 0;
  }

  #isTainted(node: number): boolean {
    const taints = this.#taintsOf(node);
    return hasTaint(taints, UNREACHABLE_NO_EXECUTE) || hasTaint(taints, NOT_READY_NO_EXECUTE);
  }

  /**
   * Returns the nodes that the monitor pass has to visit. If the pass will write to the API, it visits all
   * nodes, because a write occupies a worker and can delay any other visit. Otherwise it visits only the
   * unhealthy nodes, because the other visits would take no time and have no effect.
   */
  #nodesToVisit(): number[] {
    const { now } = this.#core.sim;
    const visits: number[] = [];
    let writes = this.#nodesToRetry.size > 0;
    for (const node of this.#possiblyUnhealthy()) {
      const ready = this.#readyOf(node);
      const tainted = this.#isTainted(node);
      const timedOut = ready !== "Unknown" && this.#probes.wouldTimeOut(node, now);
      if (ready === "True" && !tainted && !timedOut) continue;
      visits.push(node);
      writes ||= timedOut || (ready === "True" && tainted);
    }
    return writes || this.#unoptimised ? this.#nodes() : visits;
  }

  /**
   * Returns the nodes that may be unhealthy. All others are Ready, have no not-ready or unreachable NoExecute
   * taint, and are renewing their leases.
   */
  #possiblyUnhealthy(): readonly number[] {
    const irregular = this.#probes.irregularNodes();
    if (irregular === undefined) return this.#nodes();
    const candidates = new Set(this.#unhealthy);
    for (const node of irregular) if (this.#exists[node] === true) candidates.add(node);
    return [...candidates];
  }

  /**
   * Returns the nodes in random order. The real controller lists nodes from a hash map, so their order
   * differs in every pass.
   */
  #shuffled(nodes: readonly number[], passUs: Micros): number[] {
    const stream = this.#core.streams.counted("node-lifecycle/order");
    return nodes
      .map((node) => ({ node, key: stream.uniform(node, passUs) }))
      .sort((a, b) => a.key - b.key || a.node - b.node)
      .map(({ node }) => node);
  }

  /** All nodes that a pass does not visit count as checked and healthy. */
  #forgetHealthy(visited: readonly number[]): void {
    const visits = new Set(visited);
    for (const node of this.#unhealthy) {
      if (visits.has(node)) continue;
      this.#zones.queueOf(node).remove(node);
      this.#unhealthy.delete(node);
    }
  }

  /** Creates a pass that visits the nodes in `order`. `counts` has all other nodes. */
  #newPass(order: readonly number[], counts: ZoneCounts): Pass {
    return {
      order,
      // A pass that visits no nodes does not need a snapshot of their state.
      ready: order.length === 0 ? this.#ready : [...this.#ready],
      taints: order.length === 0 ? this.#taints : [...this.#taints],
      next: 0,
      workersBusy: 0,
      scanned: false,
      ended: false,
      counts,
      tries: new Map(),
    };
  }

  /**
   * In its first pass, a new leader removes the not-ready and unreachable NoExecute taints from all nodes,
   * one node at a time. Only then does it check their health.
   */
  #registerNodes(pass: Pass): void {
    const steps: Step[] = [];
    for (const node of pass.order) {
      this.#events.event(eventObject(node));
      steps.push(...this.#markReachable(node, this.#taintsOf(node)));
    }
    pass.workersBusy++;
    this.#runSteps(steps, 0, () => {
      pass.workersBusy--;
      this.#startWorkers(pass);
    });
  }

  #startWorkers(pass: Pass): void {
    const workers = Math.min(WORKERS, pass.order.length);
    pass.workersBusy += workers;
    for (let worker = 0; worker < workers; worker++) this.#work(pass);
  }

  /**
   * Runs one worker, which visits nodes until a visit needs a write. It is called again when that write has
   * finished.
   */
  #work(pass: Pass): void {
    while (pass.next < pass.order.length) {
      const node = pass.order[pass.next++] as number;
      if (!this.#visit(pass, node)) return;
    }
    pass.workersBusy--;
    this.#maybeEndPass(pass);
  }

  /** Returns true if the visit finished without a write. */
  #visit(pass: Pass, node: number): boolean {
    const ready = pass.ready[node] as NodeReady;
    if (this.#probes.probeTimedOut(node, this.#core.sim.now) && ready !== "Unknown") {
      this.#writeUnknown(pass, node);
      return false;
    }
    return this.#processNode(pass, node, ready, ready);
  }

  #writeUnknown(pass: Pass, node: number): void {
    this.#client.submit({ type: "nodeReady", node, ready: "Unknown" }, (outcome) => {
      if (outcome === "ok") {
        // Update the controller's view immediately. In reality the informer cache shows the change within a
        // millisecond or two, long before the NoExecute worker's next tick.
        this.#ready[node] = "Unknown";
        this.#unhealthy.add(node);
        if (this.#processNode(pass, node, pass.ready[node] as NodeReady, "Unknown")) this.#work(pass);
        return;
      }
      const tries = (pass.tries.get(node) ?? 0) + 1;
      pass.tries.set(node, tries);
      const { sim } = this.#core;
      if (tries < STATUS_TRIES) sim.after(STATUS_RETRY_US, sim.kinds["monitor-mark"], node, this.#generation);
      else this.#work(pass); // Give up. This pass leaves the node out of its zone's counts and does not taint it.
    });
  }

  /**
   * Updates the node's taints, its eviction queue and its pods once its condition is known. Returns true if
   * nothing has to be written.
   */
  #processNode(pass: Pass, node: number, observed: NodeReady, current: NodeReady): boolean {
    this.#zones.count(pass.counts, node, current);
    const steps = this.#taintSteps(node, pass.taints[node] as readonly Taint[], current);
    if (current !== observed && current !== "True") this.#events.event(eventObject(node));
    const becameNotReady = current !== "True" && observed === "True";
    if (becameNotReady || (this.#nodesToRetry.has(node) && observed !== "True")) {
      this.#nodesToRetry.delete(node);
      for (const pod of this.#core.store.node(node).pods) {
        if (pod.ready) steps.push(this.#markPodNotReady(node, pod));
      }
    } else if (current === "True") {
      this.#nodesToRetry.delete(node);
    }
    if (steps.length === 0) return true;
    this.#runSteps(steps, 0, () => this.#work(pass));
    return false;
  }

  #markPodNotReady(node: number, pod: PodRecord): Step {
    return {
      pod: pod.id,
      onResult: (ok) => {
        if (ok) this.#events.event(pod.id);
        else this.#nodesToRetry.add(node);
      },
    };
  }

  #taintSteps(node: number, taints: readonly Taint[], current: NodeReady): Step[] {
    if (current === "True") return this.#markReachable(node, taints);
    const [wanted, opposite] = noExecuteTaints(current);
    if (hasTaint(taints, opposite)) {
      return [
        { node, add: [wanted] },
        { node, remove: [opposite] },
      ];
    }
    // Until a node has its NoExecute taint, every pass removes it from the queue and adds it again. The queue
    // is therefore in the order of the last pass.
    if (hasTaint(taints, wanted)) this.#zones.queueOf(node).add(node);
    else this.#zones.queueOf(node).moveToEnd(node);
    this.#noExecute.wake();
    return [];
  }

  /**
   * Returns the steps that remove both NoExecute taints and take the node out of its queue
   * (markNodeAsReachable).
   */
  #markReachable(node: number, taints: readonly Taint[]): Step[] {
    const steps: Step[] = [];
    let failed = false;
    for (const taint of [UNREACHABLE_NO_EXECUTE, NOT_READY_NO_EXECUTE]) {
      if (!hasTaint(taints, taint)) continue;
      const onResult = (ok: boolean): void => {
        failed ||= !ok;
        if (!failed) this.#zones.queueOf(node).remove(node);
      };
      steps.push({ node, remove: [taint], onResult });
    }
    if (steps.length === 0) this.#zones.queueOf(node).remove(node);
    return steps;
  }

  #runSteps(steps: readonly Step[], from: number, done: () => void): void {
    const step = steps[from];
    if (step === undefined) {
      done();
      return;
    }
    const next = (ok: boolean): void => {
      step.onResult?.(ok);
      this.#runSteps(steps, from + 1, done);
    };
    if ("node" in step) this.#patcher.patch(step.node, step, next);
    else {
      this.#client.submit({ type: "podStatus", pod: step.pod, ready: false }, (outcome) =>
        next(outcome === "ok" || outcome === "notFound"),
      );
    }
  }

  #maybeEndPass(pass: Pass): void {
    if (pass !== this.#pass || !pass.scanned || pass.ended || pass.workersBusy > 0) return;
    pass.ended = true;
    this.#handleDisruption(pass, () => {
      this.#pass = undefined;
      this.#passAt(this.#nextPassUs());
    });
  }

  /** Returns the start time of the pass after one that ends now. */
  #nextPassUs(): Micros {
    const { sim, model } = this.#core;
    return this.#passStartUs(sim.now + model.controlPlane.controllerManager.nodeMonitorPeriodUs);
  }

  #passStartUs(dueUs: Micros): Micros {
    return Math.max(this.#core.sim.now, this.adjustPassStart?.(dueUs) ?? dueUs);
  }

  #passAt(atUs: Micros): void {
    const { sim } = this.#core;
    sim.schedule(atUs, sim.kinds["monitor-pass"], 0, this.#generation);
  }

  /** Applies the new zone states and eviction rates at the end of a pass. */
  #handleDisruption(pass: Pass, done: () => void): void {
    const change = this.#zones.change(pass.counts);
    const settle = (): void => {
      this.#zones.apply(pass.counts, this.#core.sim.now);
      this.#noExecute.wake();
      done();
    };
    if (change.kind === "enterMasterDisruption") {
      const steps = pass.ready.flatMap((_, node) => this.#markReachable(node, this.#taintsOf(node)));
      this.#runSteps(steps, 0, settle);
      return;
    }
    if (change.kind === "leaveMasterDisruption") this.#probes.restartGrace(this.#core.sim.now);
    settle();
  }

  /** Returns the leader's view of the node, or undefined while the controller is not leading. */
  observedNode(node: number): { readonly ready: NodeReady; readonly taints: readonly Taint[] } | undefined {
    return this.#centre < 0 ? undefined : { ready: this.#readyOf(node), taints: this.#taintsOf(node) };
  }

  #readyOf(node: number): NodeReady {
    return this.#ready[node] as NodeReady;
  }

  #taintsOf(node: number): readonly Taint[] {
    return this.#taints[node] as readonly Taint[];
  }
}

/** Returns the NoExecute taint that a node with this condition should have, and the one that it should not have. */
function noExecuteTaints(ready: Exclude<NodeReady, "True">): readonly [wanted: Taint, opposite: Taint] {
  return ready === "Unknown"
    ? [UNREACHABLE_NO_EXECUTE, NOT_READY_NO_EXECUTE]
    : [NOT_READY_NO_EXECUTE, UNREACHABLE_NO_EXECUTE];
}

/**
 * Returns the key that identifies a node to the Event recorder. It is negative so that it cannot collide with
 * pod ids, which are also used as keys.
 */
function eventObject(node: number): number {
  return -1 - node;
}
