/**
 * kube-scheduler in motion: one pod after the other from the queue through the framework, binds sent behind its back.
 *
 * A cycle costs simulated time; a bind waits for its turn in the client's limit (50 a second after 100) while further
 * cycles go on. An unschedulable pod's status patch is sent inside the cycle and waits in the same limit, so that
 * one such pod stalls the loop behind the binds queued before it (measured, docs/concepts/control-plane.md §11).
 */

import { present } from "../../base/assert.js";
import { podLevelReason } from "../../base/metrics/pending-reasons.js";
import { type Micros, SECOND } from "../../base/units/time.js";
import { Inbox } from "../../engine/paused-process.js";
import type { Taint } from "../../kube/api/objects.js";
import { gracePeriodUs } from "../../kube/api/pods.js";
import type { Diagnosis } from "../../policies/framework/diagnosis.js";
import { pendingReasonsOf } from "../../policies/framework/failure.js";
import type { Decision, DisruptionBudget, PluginFactory, PodInfo } from "../../policies/framework/types.js";
import { VolumeTable } from "../../policies/framework/volumes.js";
import { bindImmediateClaims, bindPodVolumes } from "../../policies/kubernetes/volume-controller.js";
import type { ApiClient, ClusterCore } from "../core.js";
import type { PolicyModel } from "../model.js";
import type { PodRecord } from "../store/records.js";
import type { ApiChange } from "../store/writes.js";
import { KnownCluster, type SchedulerSetup } from "./known-cluster.js";
import { type PromisedPod, PromisedPods } from "./promised-pods.js";
import { attemptCostUs } from "./scheduling-cost.js";
import type { WaitingPod } from "./scheduling-queue.js";

/** What a `scheduler-flush` looks at: its subject. */
const BACKOFF = 0;
const UNSCHEDULABLE = 1;
const PROMISED = 2;

/** Of a pod that had its node and got no leave. Any event may bring the others theirs. */
const PERMIT_REFUSED: ReadonlySet<string> = new Set(["Permit"]);

export class Scheduler {
  readonly #core: ClusterCore;
  #setup: SchedulerSetup;
  readonly #client: ApiClient;
  /** What reaches the leading process while a signal has stopped it. */
  readonly #inbox = new Inbox();
  readonly #promised = new PromisedPods();
  readonly warnings = new Set<string>();
  /** Told of each attempt as it begins, for whoever compares attempts. */
  onAttempt: ((pod: PodRecord, look: () => Diagnosis) => void) | undefined;
  /** Told of each pod that found a node, as soon as it did. */
  onPlaced: ((pod: PodRecord, node: number) => void) | undefined;

  /** The leader's; while nobody leads, nothing is known. */
  #known: KnownCluster | undefined;
  #centre = -1;
  #generation = 0;
  #busy = false;
  /** A look at back-off, or at the unschedulable pool, is on the event list. */
  #flushing = false;
  #lookingThrough = false;
  /** When this leader's queue began: its looks at the unschedulable pool are whole periods later. */
  #startedUs: Micros = 0;
  #inFlight: { readonly waiting: WaitingPod; readonly decision: Decision } | undefined;

  constructor(
    core: ClusterCore,
    policy: PolicyModel,
    shelf: ReadonlyMap<string, PluginFactory>,
    budgets: () => readonly DisruptionBudget[],
    referenceScan = false,
    cpuMilliOf: SchedulerSetup["cpuMilliOf"] = () => undefined,
  ) {
    this.#core = core;
    const volumes = VolumeTable.of(core.model.objects);
    bindImmediateClaims(volumes);
    this.#setup = { policy, shelf, budgets, volumes, referenceScan, warnings: this.warnings, cpuMilliOf };
    const { clientQps, clientBurst } = core.model.controlPlane.scheduler;
    this.#client = core.api.client("kube-scheduler", () => this.#centre, clientQps, clientBurst);
    core.api.onDispatch((centre, change) => {
      if (this.#known === undefined || centre !== this.#centre) return;
      if (this.#inbox.paused) this.#inbox.runOrQueue(() => this.#see(change));
      else this.#see(change);
    }, "kube-scheduler");
  }

  #see(change: ApiChange): void {
    this.#leader.see(change);
    if (change.type === "podRemoved") {
      const promised = this.#promised.take(change.pod.id);
      if (promised !== undefined) this.#giveBack(promised.waiting.pod, "lost");
    }
    this.#wake();
  }

  readonly handlers = {
    "scheduler-cycle": (_: number, generation: number) =>
      this.#inbox.runOrQueue(() => this.#cycle(generation)),
    "scheduler-decided": (_: number, generation: number) =>
      this.#inbox.runOrQueue(() => this.#decided(generation)),
    "scheduler-flush": (what: number, generation: number) =>
      this.#inbox.runOrQueue(() => {
        if (generation !== this.#generation) return;
        if (what === BACKOFF) this.#flushBackoff();
        else if (what === UNSCHEDULABLE) this.#flushUnschedulable();
        else this.#flushPromised();
      }),
  };

  /** Who leads next decides by this policy, whose plugins are on the shelf. */
  configure(policy: PolicyModel): void {
    this.#setup = { ...this.#setup, policy };
  }

  onStartedLeading(centre: number): void {
    this.#centre = centre;
    this.#generation++;
    this.#inbox.clear();
    this.#busy = false;
    this.#flushing = false;
    this.#lookingThrough = false;
    this.#startedUs = this.#core.sim.now;
    this.#inFlight = undefined;
    this.#promised.clear();
    this.#client.reset();
    this.#known = new KnownCluster(
      this.#core,
      this.#setup,
      this.#core.api.unheardPods("kube-scheduler", centre),
    );
    this.#wake();
  }

  onStoppedLeading(centre: number): void {
    // A late word from a process that was overtaken changes nothing for its successor.
    if (this.#centre !== centre) return;
    this.#known = undefined;
    this.#generation++;
    this.#inbox.clear();
    this.#client.reset();
  }

  onPaused(centre: number): void {
    if (this.#centre !== centre) return;
    this.#inbox.pause();
    this.#client.pause();
  }

  /** One that was overtaken does nothing more here: its binds would find the pods bound already. */
  onResumed(centre: number): void {
    if (this.#centre !== centre || this.#known === undefined) return;
    this.#inbox.resume();
    this.#client.resume();
  }

  /** Claims and volumes as they are bound now. */
  get volumes(): VolumeTable {
    return this.#setup.volumes;
  }

  /** The node's taints as the leader knows them; null: it knows no such node; undefined: nobody leads. */
  sees(node: number): readonly Taint[] | null | undefined {
    if (this.#known === undefined) return undefined;
    const { cache } = this.#known;
    return cache.nodePosition(node) < 0 ? null : cache.node(node).taints;
  }

  get #leader(): KnownCluster {
    return present(this.#known, "who schedules leads");
  }

  #wake(): void {
    const { sim } = this.#core;
    const queue = this.#known?.queue;
    if (queue === undefined) return;
    if (!this.#busy && queue.canPop) {
      this.#busy = true;
      sim.after(0, sim.kinds["scheduler-cycle"], 0, this.#generation);
    }
    if (!this.#flushing && queue.backoffCount > 0) {
      this.#flushing = true;
      // Looks fall on whole seconds (waitUntilAlignedWithOrderingWindow).
      const next = (Math.floor(sim.now / SECOND) + 1) * SECOND;
      sim.schedule(next, sim.kinds["scheduler-flush"], BACKOFF, this.#generation);
    }
    if (!this.#lookingThrough && queue.unschedulableCount > 0) {
      this.#lookingThrough = true;
      const { unschedulableFlushUs: period } = this.#core.model.controlPlane.scheduler;
      const next = this.#startedUs + (Math.floor((sim.now - this.#startedUs) / period) + 1) * period;
      sim.schedule(next, sim.kinds["scheduler-flush"], UNSCHEDULABLE, this.#generation);
    }
  }

  #cycle(generation: number): void {
    if (generation !== this.#generation) return;
    const { sim, noise, model, observer } = this.#core;
    const known = this.#leader;
    const waiting = known.queue.pop();
    if (waiting === undefined) {
      this.#busy = false;
      return;
    }
    observer.attempt(waiting.record);
    this.onAttempt?.(waiting.record, () => known.framework(waiting.pod).diagnose(waiting.pod));
    const decision = known.framework(waiting.pod).schedule(waiting.pod);
    if (decision.kind === "scheduled") {
      this.onPlaced?.(waiting.record, decision.node);
      bindPodVolumes(this.#setup.volumes, waiting.pod, known.cache.node(decision.node));
      known.place(waiting.pod, decision.node);
    }
    this.#inFlight = { waiting, decision };
    const costs = model.controlPlane.scheduler;
    const cycleUs = noise.us("scheduler-cycle", costs.cycleUs);
    const nodes = known.cache.nodeOrder.length;
    const cost = attemptCostUs(costs, cycleUs, waiting.pod.shape, decision, nodes);
    sim.after(Math.round(cost), sim.kinds["scheduler-decided"], 0, generation);
  }

  #decided(generation: number): void {
    if (generation !== this.#generation) return;
    const { waiting, decision } = present(this.#inFlight, "a decision is in flight");
    this.#inFlight = undefined;
    if (decision.kind === "scheduled") {
      this.#permit(waiting, decision.node);
      this.#next();
    } else {
      this.#refuse(waiting, decision);
    }
  }

  #next(): void {
    this.#busy = false;
    this.#wake();
  }

  /** The pod is bound, with those that waited for it, or waits itself. */
  #permit(waiting: WaitingPod, node: number): void {
    const { sim } = this.#core;
    const permit = this.#leader.framework(waiting.pod).permits.ask(waiting.pod);
    if (permit.kind === "wait") {
      this.#promised.add({ waiting, node, untilUs: sim.now + permit.atMostUs });
      sim.after(permit.atMostUs, sim.kinds["scheduler-flush"], PROMISED, this.#generation);
      return;
    }
    this.#bind(waiting, node);
    for (const { id } of permit.others) {
      const other = this.#promised.take(id);
      if (other !== undefined) this.#bind(other.waiting, other.node);
    }
  }

  /** Pods that waited with this one lose their nodes, and are tried again later. */
  #giveBack(pod: PodInfo, why: "refused" | "lost"): void {
    for (const { id } of this.#leader.framework(pod).permits.giveUp(pod, why)) {
      const other = this.#promised.take(id);
      if (other !== undefined) this.#reject(other, "rejected: others of its group found no node");
    }
  }

  #reject({ waiting, node }: PromisedPod, message: string): void {
    const { observer, sim } = this.#core;
    const { record, pod } = waiting;
    const known = this.#leader;
    known.unplace(pod, (assumed) => assumed === node);
    observer.unschedulable(record, message);
    known.queue.refused(waiting, PERMIT_REFUSED, sim.now);
    this.#client.submit({
      type: "podUnschedulable",
      pod: record.id,
      message,
      reasons: podLevelReason(message),
      nominatedNode: -1,
    });
  }

  #flushPromised(): void {
    const { sim } = this.#core;
    for (;;) {
      const late = this.#promised.takeExpired(sim.now);
      if (late === undefined) break;
      this.#reject(late, "rejected due to timeout: others of its group found no node in time");
      this.#giveBack(late.waiting.pod, "lost");
    }
    this.#wake();
  }

  #bind(waiting: WaitingPod, node: number): void {
    const { record, pod } = waiting;
    const known = this.#leader;
    this.#client.submit({ type: "bindPod", pod: record.id, node }, (outcome) => {
      if (outcome === "ok") return;
      // Forgotten, and tried again unless it went away meanwhile.
      if (record.node < 0) known.unplace(pod, (assumed) => assumed === node);
      if (record.removed) known.queue.delete(record.id);
      else if (record.node < 0) known.queue.failed(waiting, this.#core.sim.now);
      this.#wake();
    });
  }

  #refuse(waiting: WaitingPod, decision: Extract<Decision, { kind: "unschedulable" }>): void {
    const { observer, sim } = this.#core;
    const { record, pod } = waiting;
    const { nominator, queue } = this.#leader;
    observer.unschedulable(record, decision.message, decision.filterMessage);
    if (waiting.place === "gone") {
      // Deleted, or bound by an earlier attempt, while this one was under way: nothing is nominated or evicted for it.
      this.#next();
      return;
    }
    let nominatedNode = -1;
    if (decision.preemption?.kind === "nominated") {
      nominatedNode = decision.preemption.node;
      this.#preempt(waiting, nominatedNode, decision.preemption.victims);
    } else if (decision.preemption?.kind === "notEligible" || decision.preemption?.kind === "failed") {
      nominatedNode = pod.nominatedNode;
    } else {
      nominator.denominate(pod);
    }
    this.#giveBack(pod, "refused");
    queue.refused(waiting, decision.plugins, sim.now);
    // client-go sends no patch that would change nothing.
    if (record.message === decision.message && record.nominatedNode === nominatedNode) {
      this.#next();
      return;
    }
    this.#client.submit(
      {
        type: "podUnschedulable",
        pod: record.id,
        message: decision.message,
        reasons: pendingReasonsOf(decision),
        nominatedNode,
      },
      () => this.#next(),
    );
  }

  /**
   * Weaker nominations there end; victims get the DisruptionTarget condition and are deleted, asynchronously: all but
   * one side by side, then the last, whose end is what the preemptor waits for (preemption.go, prepareCandidateAsync).
   */
  #preempt(waiting: WaitingPod, node: number, victims: readonly PodInfo[]): void {
    const { store } = this.#core;
    const { pod } = waiting;
    const { nominator } = this.#leader;
    for (const weaker of nominator.lowerPriorityOn(node, pod.shape.priority)) {
      nominator.denominate(weaker);
      const { message, reasons } = store.pod(weaker.id);
      this.#client.submit({ type: "podUnschedulable", pod: weaker.id, message, reasons, nominatedNode: -1 });
    }
    nominator.nominate(pod, node);
    const last = victims.at(-1);
    let left = victims.length - 1;
    waiting.preempting = left > 0;
    const evictLast = (): void => {
      waiting.preempting = false;
      if (last !== undefined) this.#evict(last, () => {});
    };
    if (left <= 0) {
      evictLast();
      return;
    }
    for (const victim of victims.slice(0, -1)) {
      this.#evict(victim, () => {
        if (--left === 0) evictLast();
      });
    }
  }

  #evict(victim: PodInfo, done: () => void): void {
    const record = this.#core.store.pod(victim.id);
    const graceUs = gracePeriodUs(record.template.spec);
    this.#client.submit({ type: "disruptionTarget", pod: victim.id, reason: "PreemptionByScheduler" }, () => {
      this.#client.submit({ type: "deletePod", pod: victim.id, gracePeriodUs: graceUs }, done);
    });
  }

  #flushBackoff(): void {
    this.#flushing = false;
    this.#leader.queue.flushBackoff(this.#core.sim.now);
    this.#wake();
  }

  #flushUnschedulable(): void {
    this.#lookingThrough = false;
    this.#leader.queue.flushUnschedulable(this.#core.sim.now);
    this.#wake();
  }
}
