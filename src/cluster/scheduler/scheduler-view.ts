/**
 * The leading scheduler's view of the cluster: the objects that its watches have delivered, plus the pods
 * that it has assumed, in the form that the scheduling framework uses. The scheduling loop is in
 * scheduler.ts.
 */

import { assert, present } from "../../base/assert.ts";
import { everyPair } from "../../base/units/lists.ts";
import type { Micros } from "../../base/units/time.ts";
import { IdMap } from "../../engine/id-map.ts";
import { isTerminal } from "../../kube/api/pods.ts";
import { userOf } from "../../kube/api/workloads.ts";
import { SchedulerCache } from "../../policies/framework/cache.ts";
import type { Decision } from "../../policies/framework/decision.ts";
import { SchedulingFramework } from "../../policies/framework/framework.ts";
import { Gangs } from "../../policies/framework/gangs.ts";
import { JobTable } from "../../policies/framework/job-table.ts";
import type { Submission } from "../../policies/framework/jobs.ts";
import { type CompiledNode, compileNode } from "../../policies/framework/node.ts";
import { isTaintEvent } from "../../policies/framework/node-taints.ts";
import { Nominator } from "../../policies/framework/nominator.ts";
import type { Plugin, PluginFactory } from "../../policies/framework/plugin.ts";
import type { PodInfo } from "../../policies/framework/pod-info.ts";
import { PodShapes } from "../../policies/framework/pod-shapes.ts";
import type { DisruptionBudget } from "../../policies/framework/post-filter.ts";
import { ResourceTable } from "../../policies/framework/resources.ts";
import { ensureClaims, type VolumeTable } from "../../policies/framework/volumes.ts";
import { bindImmediateClaims } from "../../policies/kubernetes/volume-controller.ts";
import { bySchedulerName, MISSING_OBJECT_SCHEDULER_NAME } from "../../policies/profiles.ts";
import type { TopologyNode } from "../../topology/topology.ts";
import type { ClusterCore } from "../core.ts";
import type { PolicyModel } from "../model/model.ts";
import type { PodRecord } from "../store/records.ts";
import type { ClusterStore } from "../store/store.ts";
import type { ApiChange } from "../store/writes.ts";
import { ClusterDevices } from "./cluster-devices.ts";
import { scheduleAroundExpected } from "./expected-pods.ts";
import type { InitialPlacement } from "./initial-placement.ts";
import { JobQueue } from "./job-queue.ts";
import { ShapesByTemplate } from "./pod-shapes.ts";
import { type PodQueue, type QueueRules, SchedulingQueue, type WaitingPod } from "./scheduling-queue.ts";

/** The scheduler's configuration, and the state that survives a change of leader. */
export interface SchedulerSetup {
  readonly policy: PolicyModel;
  readonly registry: ReadonlyMap<string, PluginFactory>;
  readonly budgets: () => readonly DisruptionBudget[];
  /**
   * The PersistentVolumeClaims and PersistentVolumes. The simulated scheduler also does the work of the
   * volume controllers, so provisioning and binding take no time. A claim stays bound to the location where
   * its first pod was scheduled.
   */
  readonly volumes: VolumeTable;
  /** Whether to call every plugin for every node instead of using the faster scan (see `RunOptions`). */
  readonly referenceScan: boolean;
  readonly warnings: Set<string>;
  /** Returns a pod's CPU usage in millicores, as reported by metrics-server. */
  readonly cpuMilliOf: (podId: number) => number | undefined;
  readonly placement: InitialPlacement | undefined;
}

/** What a policy can make the scheduler do. */
export interface SchedulerCalls {
  retryAt(timeUs: Micros): void;
  reportHeld(pod: WaitingPod, reason: string): void;
}

export class SchedulerView {
  readonly #core: ClusterCore;
  readonly #setup: SchedulerSetup;
  readonly #resources = new ResourceTable();
  readonly #shapes: ShapesByTemplate;
  readonly #frameworks: ReadonlyMap<string, SchedulingFramework>;
  readonly #infos = new IdMap<PodInfo>();
  /** The node of each pod in the cache, including assumed pods. */
  readonly #cached = new IdMap<number>();
  /** The nodes in the cache, by id. */
  readonly #nodes: (CompiledNode | undefined)[] = [];
  readonly cache = new SchedulerCache(this.#resources);
  readonly nominator = new Nominator();
  readonly gangs = new Gangs(this.cache, this.nominator, ({ id }) => this.#cached.get(id) ?? -1);
  readonly jobs: JobTable;
  readonly queue: PodQueue;

  /**
   * Builds a new leader's view from all objects in the API, except the `unobserved` pods that its watches
   * have not delivered yet.
   */
  constructor(
    core: ClusterCore,
    setup: SchedulerSetup,
    unobserved: ReadonlySet<number>,
    calls: SchedulerCalls,
  ) {
    const { store, model, streams } = core;
    const { policy, registry, budgets, volumes, referenceScan, cpuMilliOf } = setup;
    this.#core = core;
    this.#setup = setup;
    this.#shapes = new ShapesByTemplate(store, model.topology, new PodShapes(this.#resources, model.objects));
    this.cache.setVolumes(volumes);
    ClusterDevices.of(core).attachTo(this.cache);
    for (const object of model.objects) {
      if (object.kind === "Namespace")
        this.cache.setNamespaceLabels(object.metadata.name, object.metadata.labels);
    }
    for (const node of store.nodes) if (node.exists) this.#addNode(node.id);
    const { cache, nominator } = this;
    const now = (): number => core.sim.now;
    const { gangs } = this;
    const possibleNodes = (pod: PodInfo) =>
      this.#frameworks.get(pod.shape.schedulerName)?.possibleNodes(pod) ?? [];
    const jobs = new JobTable({ cache, gangs, now, possibleNodes, retryAt: calls.retryAt });
    this.jobs = jobs;
    const parts = {
      jobs,
      queuePlugins: new Map<string, Plugin>(),
      cache,
      nominator,
      streams,
      now,
      cpuMilliOf,
      referenceScan,
      podDisruptionBudgets: budgets,
    };
    this.#frameworks = bySchedulerName(
      policy.profiles,
      (profile) => new SchedulingFramework(profile, registry, parts),
    );
    const anyFramework = present(this.#frameworks.values().next().value, "a policy has at least one profile");
    for (const warning of anyFramework.warnings) setup.warnings.add(warning);
    const hints: QueueRules = {
      compare: (a, b) => anyFramework.compareQueued(a, b),
      listens: (pod, refusedBy, kind) => this.framework(pod).listens(refusedBy, kind),
      mayRequeue: (pod, refusedBy, event) => this.framework(pod).mayRequeue(pod, refusedBy, event),
    };
    const limits = model.controlPlane.scheduler;
    const { queuePolicy } = anyFramework;
    this.queue =
      queuePolicy === undefined
        ? new SchedulingQueue(limits, hints)
        : new JobQueue({
            ...queuePolicy,
            hints,
            limits,
            jobs,
            cache,
            now,
            referenceScan,
            reportHeld: calls.reportHeld,
          });
    for (const pod of store.livePods) if (!unobserved.has(pod.id)) this.#podAdded(pod);
    jobs.settle();
  }

  /** Called when a failure begins, which fixes the start time of the pods of updated DaemonSets. */
  dateUpdatedPods(): void {
    const { store, model } = this.#core;
    if (model.updatedDaemonSets === undefined) return;
    for (const pod of store.livePods) {
      const info = this.#infos.get(pod.id);
      if (info?.startTimeUs === Number.MAX_SAFE_INTEGER)
        info.startTimeUs = this.#startTimeUs(pod, pod.boundUs);
    }
  }

  /** The devices and GPU cards of a pod depend on the order of scheduling, and pod groups remember their attempts. */
  takeOver(warm: SchedulerView): boolean {
    for (const { id, template } of this.#core.store.livePods) {
      const [own, other] = [this.#infos.get(id), warm.#infos.get(id)];
      if (!own || !other || own.shape.gpus > 0 || own.shape.podGroup || template.spec.resourceClaims)
        return false;
      own.startTimeUs = other.startTimeUs;
    }
    return everyPair([...this.#frameworks.values()], [...warm.#frameworks.values()], (own, other) =>
      own.takeOver(other),
    );
  }

  /** Returns the framework of the profile that the pod's `schedulerName` selects. */
  framework(pod: PodInfo): SchedulingFramework {
    const framework = this.#frameworks.get(pod.shape.schedulerName);
    assert(framework !== undefined, `a queued pod has a profile`);
    return framework;
  }

  /** Runs one attempt. */
  schedule(waiting: WaitingPod): Decision {
    const { pod, record } = waiting;
    const { exact } = this.#core.store;
    const framework = this.framework(pod);
    if (exact === undefined) return framework.schedule(pod);
    this.jobs.settle();
    const given = exact.nodeOf(record);
    return given !== undefined && framework.canRunOn(pod, given)
      ? framework.scheduleOn(pod, given)
      : scheduleAroundExpected(waiting, exact, this.#core, this, this.#shapes);
  }

  /** Returns the pod if the cache has it on its node, and one of the profiles would schedule it. */
  placedPod({ id, node }: PodRecord): PodInfo | undefined {
    const info = this.#infos.get(id);
    return info && this.#cached.get(id) === node && this.#frameworks.has(info.shape.schedulerName)
      ? info
      : undefined;
  }

  /** Applies a watch event. */
  onChange(change: ApiChange): void {
    const { sim } = this.#core;
    switch (change.type) {
      case "podAdded":
        this.#podAdded(change.pod);
        break;
      case "podBound":
        this.#podBound(change.pod);
        break;
      case "podStatus":
        if (isTerminal(change.pod)) this.#forget(change.pod);
        break;
      case "podDeleting": {
        const info = this.#infos.get(change.pod.id);
        if (info === undefined) break;
        const byPreemption = change.pod.disruptionReason === "PreemptionByScheduler";
        this.cache.terminatePod(info, this.#cached.get(info.id) ?? -1, byPreemption);
        this.queue.moveOn({ kind: "AssignedPodUpdate", pod: info }, sim.now);
        break;
      }
      case "podRemoved":
        this.#podRemoved(change.pod);
        break;
      case "podGates":
        this.#podGates(change.pod);
        break;
      case "nodeAdded":
        if (this.#nodes[change.node] !== undefined) break; // The node was in this leader's initial list.
        this.queue.moveOn({ kind: "NodeAdd", node: this.#addNode(change.node) }, sim.now);
        break;
      case "nodeRemoved":
        this.#nodeRemoved(change.node);
        break;
      case "nodeTaints":
        this.#nodeTaints(change.node);
        break;
      default:
        break; // No other change affects scheduling.
    }
    this.jobs.settle();
  }

  #reportNoScheduler(pod: PodRecord, schedulerName: string): void {
    if (schedulerName === MISSING_OBJECT_SCHEDULER_NAME) {
      this.#core.observer.podFailed(pod, "missingObject");
      return;
    }
    this.#core.observer.podFailed(pod, "noScheduler", schedulerName);
    this.#setup.warnings.add(
      `${pod.workload}: no profile is named "${schedulerName}", so its pods are never scheduled`,
    );
  }

  #podAdded(pod: PodRecord): void {
    if (this.#infos.has(pod.id) || pod.removed) return;
    if (isTerminal(pod)) {
      if (pod.template.spec.schedulingGroup !== undefined)
        this.gangs.remove(this.#infoOf(pod), pod.phase === "Succeeded");
      return;
    }
    const info = this.#infoOf(pod);
    if (pod.node >= 0) {
      this.place(info, pod.node);
      return;
    }
    const framework = this.#frameworks.get(info.shape.schedulerName);
    if (framework === undefined) {
      this.#reportNoScheduler(pod, info.shape.schedulerName);
      return;
    }
    const nominatedNode =
      pod.nominatedNode >= 0
        ? pod.nominatedNode
        : (this.#core.store.exact?.takeNode(pod) ?? this.#setup.placement?.takeNode(pod));
    if (nominatedNode !== undefined) this.nominator.nominate(info, nominatedNode);
    const { podGroup } = info.shape;
    if (this.queue instanceof JobQueue && podGroup !== undefined && podGroup.gang === undefined) {
      this.#setup.warnings.add(
        "the pods of a Coscheduling PodGroup are separate jobs to this policy, so later jobs can overtake the group; use a gang to keep its place",
      );
    }
    const isGated = framework.preEnqueue(info) !== undefined;
    if (!isGated) this.addJob(info);
    this.queue.add(pod, info, this.#core.sim.now, isGated);
  }

  /** Adds the pod to the jobs that policies see, unless it is among them. */
  addJob(info: PodInfo): void {
    if (!this.jobs.isFollowed || this.jobs.of(info) !== undefined) return;
    const { store, sim } = this.#core;
    this.jobs.add(info, submissionOf(store.pod(info.id), store), sim.now);
  }

  /** Moves the pod to the active queue if its last scheduling gate was removed. */
  #podGates(pod: PodRecord): void {
    if (this.queue.find(pod.id)?.subQueue !== "gated") return;
    const info = this.#infoOf(pod);
    if (this.framework(info).preEnqueue(info) !== undefined) return;
    this.addJob(info);
    this.queue.ungate(pod.id, info);
  }

  /**
   * Handles a removed pod. Removing a nominated pod frees capacity on its nominated node
   * (deletePodFromSchedulingQueue in eventhandlers.go).
   */
  #podRemoved(pod: PodRecord): void {
    const info = this.#infos.get(pod.id);
    const wasNominated = info !== undefined && info.nominatedNode >= 0 && !this.#cached.has(pod.id);
    this.queue.delete(pod.id);
    this.#forget(pod);
    this.#infos.delete(pod.id);
    if (info !== undefined) this.#frameworks.get(info.shape.schedulerName)?.permits.forget(info);
    this.#deleteEphemeralClaims(pod);
    if (wasNominated) this.queue.moveOn({ kind: "AssignedPodDelete", pod: info }, this.#core.sim.now);
  }

  #addNode(id: number): CompiledNode {
    const node = this.#compileNode(id);
    this.cache.addNode(node);
    this.#nodes[id] = node;
    return node;
  }

  #nodeRemoved(id: number): void {
    const before = this.#nodes[id];
    if (before === undefined) return;
    this.cache.removeNode(id);
    this.#nodes[id] = undefined;
    this.queue.moveOn({ kind: "NodeDelete", before }, this.#core.sim.now);
  }

  #nodeTaints(id: number): void {
    const before = this.#nodes[id];
    if (before === undefined) return;
    const node = this.#compileNode(id);
    this.cache.updateNode(node);
    this.#nodes[id] = node;
    if (isTaintEvent(before.info, node.info))
      this.queue.moveOn({ kind: "NodeTaintUpdate", before, node }, this.#core.sim.now);
  }

  #podBound(pod: PodRecord): void {
    this.queue.delete(pod.id);
    if (isTerminal(pod) || pod.removed) return;
    const info = this.#infos.get(pod.id) ?? this.#infoOf(pod);
    info.startTimeUs = this.#startTimeUs(pod, this.#core.sim.now);
    // A bind that timed out may still succeed after the pod was assumed on another node. The pod is then
    // moved to its actual node in the cache (AddPod in cache.go).
    this.unplace(info, (assumed) => assumed !== pod.node);
    if (!this.#cached.has(pod.id)) this.place(info, pod.node);
    this.queue.moveOn({ kind: "AssignedPodAdd", pod: info }, this.#core.sim.now);
  }

  #forget(pod: PodRecord): void {
    const info = this.#infos.get(pod.id);
    if (info === undefined) return;
    this.nominator.denominate(info);
    this.gangs.remove(info, pod.phase === "Succeeded");
    this.jobs.remove(info, pod.phase === "Succeeded");
    this.unplace(info, () => true);
  }

  /** Adds a bound or assumed pod to the node in the cache. */
  place(info: PodInfo, node: number): void {
    this.nominator.denominate(info);
    this.#cached.set(info.id, node);
    this.cache.addPod(info, node);
    this.addJob(info);
    this.jobs.place(info, node);
  }

  /**
   * Removes the pod from its node in the cache if `matches` accepts that node, and requeues the pods that may
   * fit as a result.
   */
  unplace(info: PodInfo, matches: (node: number) => boolean): void {
    const node = this.#cached.get(info.id);
    if (node === undefined || !matches(node)) return;
    this.#cached.delete(info.id);
    this.cache.removePod(info, node);
    this.jobs.remove(info);
    this.queue.moveOn({ kind: "AssignedPodDelete", pod: info }, this.#core.sim.now);
  }

  /** Deletes the claims of the pod's generic ephemeral volumes, which the pod owns. */
  #deleteEphemeralClaims({ namespace, name, template }: PodRecord): void {
    for (const volume of template.spec.volumes) {
      if (volume.ephemeral !== undefined)
        this.#setup.volumes.deleteClaim(namespace, `${name}-${volume.name}`);
    }
  }

  #startTimeUs(pod: PodRecord, boundUs: number): number {
    return this.#core.store.exact?.startTimeUs(pod, boundUs) ?? boundUs;
  }

  #infoOf(pod: PodRecord): PodInfo {
    if (pod.template.spec.volumes.length > 0) {
      const { namespace, name, template } = pod;
      ensureClaims(this.#setup.volumes, { namespace, name, uid: String(pod.id) }, template.spec);
      bindImmediateClaims(this.#setup.volumes, () => provisionerNodes(this.#core));
    }
    const info: PodInfo = {
      id: pod.id,
      name: pod.name,
      shape: this.#shapes.of(pod),
      startTimeUs: pod.boundUs >= 0 ? this.#startTimeUs(pod, pod.boundUs) : Number.POSITIVE_INFINITY,
      terminating: pod.deletingUs >= 0,
      terminatingByPreemption: pod.deletingUs >= 0 && pod.disruptionReason === "PreemptionByScheduler",
      nominatedNode: -1,
      durationUs: pod.durationUs,
    };
    this.#infos.set(pod.id, info);
    this.gangs.add(info);
    return info;
  }

  #compileNode(id: number): CompiledNode {
    const { store, model } = this.#core;
    const node = present(model.topology.nodes[id], `node ${id} exists`);
    const record = store.node(id);
    return compileNode(
      {
        name: node.name,
        labels: node.labels,
        taints: record.taints,
        unschedulable: record.unschedulable,
        allocatable: node.allocatable,
        images: [],
        ...(node.declaredFeatures && { declaredFeatures: node.declaredFeatures }),
      },
      id,
      this.#resources,
    );
  }
}

function submissionOf(pod: PodRecord, store: ClusterStore): Submission {
  const job = pod.owner.kind === "Job" ? store.job(pod.owner.id) : undefined;
  const { name, createdUs, id, durationUs, fullDurationUs = durationUs } = job ?? pod;
  const user = job?.user ?? userOf(pod.template) ?? pod.namespace;
  const requestedUs = job?.requestedUs ?? fullDurationUs;
  return { name, user, submittedUs: createdUs, sequence: id, requestedUs, runTimeUs: fullDurationUs };
}

/** The nodes whose zones get new volumes. A provisioner waits for the first node, so without any, those to come count. */
export function provisionerNodes({ model, store }: ClusterCore): readonly TopologyNode[] {
  const existing = model.topology.nodes.filter(({ id }) => store.nodes[id]?.exists);
  return existing.length > 0 ? existing : model.topology.nodes;
}
