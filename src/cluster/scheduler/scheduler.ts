/**
 * kube-scheduler's main loop. It takes one pod at a time from the queue, runs the scheduling framework on it,
 * and binds it asynchronously.
 *
 * A scheduling cycle takes simulated time. A bind waits for the client's rate limiter (by default 50 QPS,
 * burst 100) while further cycles run. The status patch for an unschedulable pod is sent synchronously
 * through the same limiter, so one such pod stalls the loop until the binds queued before it have been sent
 * (measured).
 */

import { present } from "../../base/assert.ts";
import type { Measurement } from "../../base/metrics/metric-table.ts";
import { podLevelReason } from "../../base/metrics/pending-reasons.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import { Inbox } from "../../engine/paused-process.ts";
import type { Taint } from "../../kube/api/tolerations.ts";
import type { Decision } from "../../policies/framework/decision.ts";
import type { FilterDiagnosis } from "../../policies/framework/diagnosis.ts";
import { pendingReasonsOf } from "../../policies/framework/failure.ts";
import { isGangMember } from "../../policies/framework/gangs.ts";
import type { PluginFactory } from "../../policies/framework/plugin.ts";
import type { PodInfo } from "../../policies/framework/pod-info.ts";
import type { DisruptionBudget } from "../../policies/framework/post-filter.ts";
import { VolumeTable } from "../../policies/framework/volumes.ts";
import { bindImmediateClaims, bindPodVolumes } from "../../policies/kubernetes/volume-controller.ts";
import type { ApiClient, ClusterCore } from "../core.ts";
import type { PolicyModel } from "../model/model.ts";
import type { PodRecord } from "../store/records.ts";
import type { ApiChange } from "../store/writes.ts";
import { ClusterDevices } from "./cluster-devices.ts";
import { DeviceUsage } from "./device-usage.ts";
import { InitialPlacement } from "./initial-placement.ts";
import { JobQueue } from "./job-queue.ts";
import { ObstacleFinder } from "./obstacles.ts";
import { type PodAwaitingPermit, PodsAwaitingPermit } from "./pods-awaiting-permit.ts";
import { Preemptions } from "./preemptions.ts";
import { provisionerNodes, type SchedulerSetup, SchedulerView } from "./scheduler-view.ts";
import { attemptCostUs } from "./scheduling-cost.ts";
import type { WaitingPod } from "./scheduling-queue.ts";

/** The subjects of a `scheduler-flush` event, which say what to flush. */
const BACKOFF = 0;
const UNSCHEDULABLE = 1;
const PERMIT = 2;
const RETRY = 3;

/**
 * The set of rejecting plugins that is recorded for a pod that failed at Permit. Any cluster event requeues
 * such a pod, because the event may make the rest of its pod group schedulable.
 */
const REJECTED_BY_PERMIT: ReadonlySet<string> = new Set(["Permit"]);

export class Scheduler {
  readonly #core: ClusterCore;
  #setup: SchedulerSetup;
  readonly #client: ApiClient;
  /** Holds the events that arrive while the leading process is paused. */
  readonly #inbox = new Inbox();
  readonly #obstacles = new ObstacleFinder();
  readonly #awaitingPermit = new PodsAwaitingPermit();
  readonly #preemptions: Preemptions;
  /** The times at which a policy has asked for another attempt. */
  readonly #retryTimes = new Set<Micros>();
  readonly warnings = new Set<string>();
  /** Called at the start of each scheduling attempt, for tools that compare attempts. */
  onAttempt: ((pod: PodRecord, diagnose: () => FilterDiagnosis) => void) | undefined;
  /** Called as soon as a node is selected for a pod. */
  onPlaced: ((pod: PodRecord, node: number) => void) | undefined;

  /** The leader's view of the cluster. Undefined while there is no leader. */
  #view: SchedulerView | undefined;
  readonly #deviceUsage: DeviceUsage;
  #centre = -1;
  #generation = 0;
  #busy = false;
  /** Whether a flush of the back-off queues, or of the unschedulable pool, is scheduled. */
  #backoffFlushScheduled = false;
  #unschedulableFlushScheduled = false;
  /**
   * The time at which the current leader started. The unschedulable pool is flushed at multiples of
   * `unschedulableFlushUs` after this time.
   */
  #startedUs: Micros = 0;
  /** The warning for each pod that is not on its node of an exact placement, by pod id. */
  readonly #refusals = new Map<number, string>();
  /** The decisions of the current cycle: one, or one for each Pending member of a gang. */
  #inFlight: { readonly waiting: WaitingPod; readonly decision: Decision }[] = [];

  constructor(
    core: ClusterCore,
    policy: PolicyModel,
    registry: ReadonlyMap<string, PluginFactory>,
    budgets: () => readonly DisruptionBudget[],
    referenceScan = false,
    cpuMilliOf: SchedulerSetup["cpuMilliOf"] = () => undefined,
  ) {
    this.#core = core;
    const volumes = VolumeTable.of(core.model.started?.volumes ?? core.model.objects);
    bindImmediateClaims(volumes, () => provisionerNodes(core));
    this.#deviceUsage = new DeviceUsage(core.model.warmUpUs);
    const { warnings } = this;
    const placement = InitialPlacement.of(core.model);
    this.#setup = { policy, registry, budgets, volumes, referenceScan, warnings, cpuMilliOf, placement };
    const { clientQps, clientBurst } = core.model.controlPlane.scheduler;
    this.#client = core.api.client("kube-scheduler", () => this.#centre, clientQps, clientBurst);
    this.#preemptions = new Preemptions(core, this.#client, (preemptor) => {
      this.#view?.queue.activate(preemptor);
      this.#wake();
    });
    core.api.onDispatch((centre, change) => {
      if (this.#view === undefined || centre !== this.#centre) return;
      if (this.#inbox.paused) this.#inbox.runOrQueue(() => this.#onChange(change));
      else this.#onChange(change);
    }, "kube-scheduler");
  }

  takeOver(warm: Scheduler): boolean {
    if (warm.#setup.placement) this.#setup.placement?.takeOver(warm.#setup.placement);
    if (warm.#core.store.exact) this.#core.store.exact?.takeOver(warm.#core.store.exact);
    if (warm.#refusals.size > 0) return false;
    return warm.#view !== undefined && this.#view?.takeOver(warm.#view) === true;
  }

  failureBegan(): void {
    this.#core.store.exact?.end(this.#core.sim.now);
    this.#view?.dateUpdatedPods();
  }

  #onChange(change: ApiChange): void {
    if (change.type === "podDeleting" || change.type === "podRemoved")
      this.#preemptions.release(change.pod.id);
    this.#leaderView.onChange(change);
    if (change.type === "podRemoved") {
      const awaiting = this.#awaitingPermit.take(change.pod.id);
      if (awaiting !== undefined) this.#rejectGroup(awaiting.waiting.pod, "lost");
    }
    this.#wake();
  }

  readonly handlers = {
    "scheduler-cycle": (_: number, generation: number) =>
      this.#inbox.runOrQueue(() => this.#cycle(generation)),
    "scheduler-decided": (_: number, generation: number) =>
      this.#inbox.runOrQueue(() => this.#decided(generation)),
    "scheduler-flush": (subject: number, generation: number) =>
      this.#inbox.runOrQueue(() => {
        if (generation !== this.#generation) return;
        if (subject === BACKOFF) this.#flushBackoff();
        else if (subject === UNSCHEDULABLE) this.#flushUnschedulable();
        else if (subject === RETRY) this.#retry();
        else this.#flushPermit();
      }),
  };

  /** Sets the policy that the next leader uses. Its plugins must be in the registry. */
  configure(policy: PolicyModel): void {
    this.#setup = { ...this.#setup, policy };
  }

  onStartedLeading(centre: number): void {
    this.#centre = centre;
    this.#generation++;
    this.#inbox.clear();
    this.#busy = false;
    this.#backoffFlushScheduled = false;
    this.#unschedulableFlushScheduled = false;
    this.#startedUs = this.#core.sim.now;
    this.#awaitingPermit.clear();
    this.#preemptions.clear();
    this.#retryTimes.clear();
    this.#client.reset();
    this.#view = new SchedulerView(
      this.#core,
      this.#setup,
      this.#core.api.unobservedPods("kube-scheduler", centre),
      {
        retryAt: (timeUs) => this.#retryAt(timeUs),
        reportHeld: (pod, reason) => this.#reportHeld(pod, reason),
      },
    );
    ClusterDevices.of(this.#core).latest = this.#view.cache;
    for (const pod of this.#core.store.exact?.moved.splice(0) ?? []) this.#checkMoved(pod);
    this.#wake();
  }

  /** Deletes a pod of a snapshot that cannot run on its given node, so that its replacement is scheduled as usual. */
  #checkMoved(record: PodRecord): void {
    const view = this.#leaderView;
    const pod = view.placedPod(record);
    if (pod === undefined) return;
    view.unplace(pod, () => true);
    if (view.framework(pod).canRunOn(pod, record.node)) view.place(pod, record.node);
    else {
      this.#warnIfRefused(record, pod, -1);
      this.#client.submit({ type: "deletePod", pod: record.id, gracePeriodUs: 0 });
    }
  }

  /** `chosen` is the node that the pod has got, or -1. A later attempt replaces the warning of an earlier one. */
  #warnIfRefused(record: PodRecord, pod: PodInfo, chosen: number): void {
    const { store, model } = this.#core;
    const node = store.exact?.nodeOf(record);
    if (node === undefined) return;
    this.warnings.delete(this.#refusals.get(pod.id) ?? "");
    this.#refusals.delete(pod.id);
    if (node === chosen) return;
    const view = this.#leaderView;
    const reason =
      view.cache.nodePosition(node) < 0
        ? "the node has not joined"
        : (view.framework(pod).checkRunning(pod, node)?.reasons.join(", ") ??
          "its gang is scheduled as a whole");
    const warning = `workload.placement: a pod of ${record.workload} (${pod.name}) cannot start on ${model.topology.nodes[node]?.name}, and is scheduled as usual: ${reason}`;
    this.#refusals.set(pod.id, warning);
    this.warnings.add(warning);
  }

  /** Whether a pod could not start where `workload.placement` puts it. */
  get hasRefusedPlacement(): boolean {
    return this.#refusals.size > 0;
  }

  onStoppedLeading(centre: number): void {
    // A late notification from a former leader must not affect its successor.
    if (this.#centre !== centre) return;
    this.#view = undefined;
    this.#generation++;
    this.#inbox.clear();
    this.#client.reset();
  }

  onPaused(centre: number): void {
    if (this.#centre !== centre) return;
    this.#inbox.pause();
    this.#client.pause();
  }

  /**
   * Resumes the paused process if it is still the current leader. A former leader that resumes is ignored,
   * because its binds would find the pods already bound.
   */
  onResumed(centre: number): void {
    if (this.#centre !== centre || this.#view === undefined) return;
    this.#inbox.resume();
    this.#client.resume();
  }

  get configuration(): Pick<SchedulerSetup, "policy" | "registry"> {
    return this.#setup;
  }

  /** The claims and volumes with their current bindings. */
  get volumes(): VolumeTable {
    return this.#setup.volumes;
  }

  /**
   * Returns the node's taints in the leader's view, null if the leader does not know the node, or undefined
   * if there is no leader.
   */
  observedTaints(node: number): readonly Taint[] | null | undefined {
    if (this.#view === undefined) return undefined;
    const { cache } = this.#view;
    return cache.nodePosition(node) < 0 ? null : cache.node(node).taints;
  }

  /** The time at which the policy will look at the waiting jobs again, or Infinity. */
  get nextRetryUs(): Micros {
    if (this.#view === undefined || this.#view.jobs.waiting.length === 0) return Number.POSITIVE_INFINITY;
    return [...this.#retryTimes].reduce((first, timeUs) => Math.min(first, timeUs), Number.POSITIVE_INFINITY);
  }

  metrics(): readonly Measurement[] {
    return this.#deviceUsage.metrics(this.#core.sim.now);
  }

  get #leaderView(): SchedulerView {
    return present(this.#view, "only a leading scheduler schedules");
  }

  #wake(): void {
    const { sim } = this.#core;
    const queue = this.#view?.queue;
    if (queue === undefined) return;
    this.#deviceUsage.record(this.#leaderView.cache, sim.now);
    if (!this.#busy && queue.canPop) {
      this.#busy = true;
      sim.after(0, sim.kinds["scheduler-cycle"], 0, this.#generation);
    }
    if (!this.#backoffFlushScheduled && queue.backoffCount > 0) {
      this.#backoffFlushScheduled = true;
      // Flushes are aligned to whole seconds (waitUntilAlignedWithOrderingWindow).
      const next = (Math.floor(sim.now / SECOND) + 1) * SECOND;
      sim.schedule(next, sim.kinds["scheduler-flush"], BACKOFF, this.#generation);
    }
    if (!this.#unschedulableFlushScheduled && queue.unschedulableCount > 0) {
      this.#unschedulableFlushScheduled = true;
      const { unschedulableFlushUs: period } = this.#core.model.controlPlane.scheduler;
      const next = this.#startedUs + (Math.floor((sim.now - this.#startedUs) / period) + 1) * period;
      sim.schedule(next, sim.kinds["scheduler-flush"], UNSCHEDULABLE, this.#generation);
    }
  }

  #cycle(generation: number): void {
    if (generation !== this.#generation) return;
    const { sim } = this.#core;
    const view = this.#leaderView;
    // A batch system sees all arrivals and ends of one instant before it decides.
    if (view.queue instanceof JobQueue && sim.isDueNowBesides("scheduler-cycle")) {
      sim.after(0, sim.kinds["scheduler-cycle"], 0, generation);
      return;
    }
    const waiting = view.queue.pop();
    if (waiting === undefined) {
      this.#busy = false;
      return;
    }
    const framework = view.framework(waiting.pod);
    this.#inFlight = [];
    this.onAttempt?.(waiting.record, () => framework.diagnose(waiting.pod));
    let costUs = 0;
    if (!isGangMember(waiting.pod)) costUs = this.#assume(waiting, view.schedule(waiting));
    else {
      for (const [pod, decision] of view.gangs.schedule(waiting.pod, framework)) {
        const member = view.queue.popMember(pod.id);
        if (member !== undefined) costUs += this.#assume(member, decision);
      }
    }
    view.jobs.settle();
    sim.after(Math.round(costUs), sim.kinds["scheduler-decided"], 0, generation);
  }

  /** Records the decision and reserves its node, if any. Returns the time that the attempt takes, in µs. */
  #assume(waiting: WaitingPod, decision: Decision): number {
    const { noise, model, observer } = this.#core;
    const view = this.#leaderView;
    observer.attempt(waiting.record);
    this.#warnIfRefused(waiting.record, waiting.pod, decision.kind === "scheduled" ? decision.node : -1);
    if (decision.kind === "scheduled") {
      this.onPlaced?.(waiting.record, decision.node);
      bindPodVolumes(this.#setup.volumes, waiting.pod, view.cache, decision.node);
      view.place(waiting.pod, decision.node);
    }
    this.#inFlight.push({ waiting, decision });
    const costs = model.controlPlane.scheduler;
    const cycleUs = noise.us("scheduler-cycle", costs.cycleUs);
    return attemptCostUs(costs, cycleUs, waiting.pod.shape, decision, view.cache.nodeOrder.length);
  }

  /** Carries out the cycle's decisions. The next cycle starts when all status patches have been answered. */
  #decided(generation: number): void {
    if (generation !== this.#generation) return;
    let open = this.#inFlight.length + 1;
    const done = (): void => {
      if (--open === 0) this.#next();
    };
    for (const { waiting, decision } of this.#inFlight) {
      if (decision.kind === "scheduled") {
        this.#permit(waiting, decision.node);
        done();
      } else this.#handleUnschedulable(waiting, decision, done);
    }
    this.#preemptForPolicy();
    done();
  }

  /** Stops the jobs that the policy's `preempt` selects for a job that found no node. */
  #preemptForPolicy(): void {
    const { queue } = this.#leaderView;
    const waiting = this.#inFlight[0]?.waiting;
    if (!(queue instanceof JobQueue) || waiting?.subQueue !== "unschedulable") return;
    for (const victim of queue.victimsFor(waiting)) this.#preemptions.evict(victim, waiting, () => {});
  }

  #reportHeld({ record }: WaitingPod, message: string): void {
    const reasons = podLevelReason("other", message);
    const { id: pod, nominatedNode } = record;
    this.#core.observer.unschedulable(record, message, reasons);
    this.#client.submit({ type: "podUnschedulable", pod, message, reasons, nominatedNode });
  }

  #retryAt(timeUs: Micros): void {
    const { sim, model } = this.#core;
    if (timeUs > model.horizonUs || this.#retryTimes.has(timeUs)) return;
    this.#retryTimes.add(timeUs);
    sim.schedule(timeUs, sim.kinds["scheduler-flush"], RETRY, this.#generation);
  }

  #retry(): void {
    for (const timeUs of this.#retryTimes) if (timeUs <= this.#core.sim.now) this.#retryTimes.delete(timeUs);
    this.#leaderView.queue.retryAll();
    this.#wake();
  }

  #next(): void {
    this.#busy = false;
    this.#wake();
  }

  /**
   * Runs the Permit plugins. The pod either waits, or is bound together with the pods that were waiting for
   * it.
   */
  #permit(waiting: WaitingPod, node: number): void {
    const { sim } = this.#core;
    const permit = this.#leaderView.framework(waiting.pod).permits.ask(waiting.pod);
    if (permit.kind === "wait") {
      this.#awaitingPermit.add({ waiting, node, untilUs: sim.now + permit.atMostUs });
      sim.after(permit.atMostUs, sim.kinds["scheduler-flush"], PERMIT, this.#generation);
      return;
    }
    this.#bind(waiting, node);
    for (const { id } of permit.others) {
      const other = this.#awaitingPermit.take(id);
      if (other !== undefined) this.#bind(other.waiting, other.node);
    }
  }

  /**
   * Rejects the other pods of this pod's group that are waiting at Permit. They lose their reserved nodes and
   * are retried later.
   */
  #rejectGroup(pod: PodInfo, reason: "refused" | "lost"): void {
    for (const { id } of this.#leaderView.framework(pod).permits.giveUp(pod, reason)) {
      const other = this.#awaitingPermit.take(id);
      if (other !== undefined) this.#reject(other, "rejected: others of its group found no node");
    }
  }

  #reject({ waiting, node }: PodAwaitingPermit, message: string): void {
    const { observer, sim } = this.#core;
    const { record, pod } = waiting;
    const view = this.#leaderView;
    view.unplace(pod, (assumed) => assumed === node);
    const reasons = podLevelReason("podGroup", message);
    observer.unschedulable(record, message, reasons);
    view.addJob(pod);
    view.queue.rejected(waiting, REJECTED_BY_PERMIT, sim.now);
    this.#client.submit({ type: "podUnschedulable", pod: record.id, message, reasons, nominatedNode: -1 });
  }

  #flushPermit(): void {
    const { sim } = this.#core;
    for (;;) {
      const expired = this.#awaitingPermit.takeExpired(sim.now);
      if (expired === undefined) break;
      this.#reject(expired, "rejected due to timeout: others of its group found no node in time");
      this.#rejectGroup(expired.waiting.pod, "lost");
    }
    this.#wake();
  }

  #bind(waiting: WaitingPod, node: number): void {
    const { record, pod } = waiting;
    const view = this.#leaderView;
    this.#client.submit({ type: "bindPod", pod: record.id, node }, (outcome) => {
      if (outcome === "ok") return;
      // The bind failed. Remove the assumed pod from the cache unless it has been bound meanwhile, and retry
      // it if it still exists.
      if (record.node < 0) view.unplace(pod, (assumed) => assumed === node);
      if (record.removed) view.queue.delete(record.id);
      else if (record.node < 0) {
        if (waiting.subQueue === "inFlight") view.addJob(pod);
        view.queue.failed(waiting, this.#core.sim.now);
      }
      this.#wake();
    });
  }

  #handleUnschedulable(
    waiting: WaitingPod,
    decision: Extract<Decision, { kind: "unschedulable" }>,
    done: () => void,
  ): void {
    const { observer, sim } = this.#core;
    const { record, pod } = waiting;
    const { nominator, queue } = this.#leaderView;
    const reasons =
      record.message === decision.message
        ? record.reasons
        : this.#obstacles.withObstacles(pendingReasonsOf(decision), waiting, this.#leaderView, sim.now);
    observer.unschedulable(record, decision.message, reasons, decision.filterMessage);
    if (waiting.subQueue === "gone") {
      // During this attempt, the pod was deleted or an earlier bind succeeded. It therefore gets no nominated
      // node and preempts nothing.
      done();
      return;
    }
    let nominatedNode = -1;
    if (decision.preemption?.kind === "nominated") {
      nominatedNode = decision.preemption.node;
      this.#preemptions.nominate(waiting, nominatedNode, decision.preemption.victims, nominator);
    } else if (decision.preemption?.kind === "notEligible" || decision.preemption?.kind === "failed") {
      nominatedNode = pod.nominatedNode;
    } else {
      nominator.denominate(pod);
    }
    this.#rejectGroup(pod, "refused");
    queue.rejected(waiting, decision.plugins, sim.now);
    // client-go does not send a patch that changes nothing.
    if (record.message === decision.message && record.nominatedNode === nominatedNode) {
      done();
      return;
    }
    this.#client.submit(
      {
        type: "podUnschedulable",
        pod: record.id,
        message: decision.message,
        reasons,
        nominatedNode,
      },
      done,
    );
  }

  #flushBackoff(): void {
    this.#backoffFlushScheduled = false;
    this.#leaderView.queue.flushBackoff(this.#core.sim.now);
    this.#wake();
  }

  #flushUnschedulable(): void {
    this.#unschedulableFlushScheduled = false;
    this.#leaderView.queue.flushUnschedulable(this.#core.sim.now);
    this.#wake();
  }
}
