/**
 * A cluster in which no time passes, for scheduling pods on a snapshot. It holds the snapshot's objects in a
 * scheduler cache, and has one scheduling framework for each scheduler profile.
 */

import { assert, present } from "../base/assert.ts";
import { RandomStreams } from "../engine/random.ts";
import type { PodDisruptionBudget, PriorityClass } from "../kube/api/disruptions.ts";
import type { Node } from "../kube/api/nodes.ts";
import type { KubernetesObject } from "../kube/api/objects.ts";
import { isTerminal, type Pod } from "../kube/api/pods.ts";
import { compileLabelSelector, isEmptySelector } from "../kube/api/selectors.ts";
import type { PersistentVolume } from "../kube/api/storage.ts";
import { userOf } from "../kube/api/workloads.ts";
import { DeviceCatalog } from "../policies/devices/catalog.ts";
import type { DeviceState } from "../policies/devices/device-state.ts";
import { SchedulerCache } from "../policies/framework/cache.ts";
import { SchedulingFramework } from "../policies/framework/framework.ts";
import { Gangs } from "../policies/framework/gangs.ts";
import { JobTable } from "../policies/framework/job-table.ts";
import { type CompiledNode, compileNode } from "../policies/framework/node.ts";
import { Nominator } from "../policies/framework/nominator.ts";
import type { Plugin, PluginFactory } from "../policies/framework/plugin.ts";
import type { PodInfo } from "../policies/framework/pod-info.ts";
import type { DisruptionBudget } from "../policies/framework/post-filter.ts";
import type { ProfileSpec } from "../policies/framework/profile-spec.ts";
import { isExtendedResource, ResourceTable } from "../policies/framework/resources.ts";
import { ensureClaims, VolumeTable } from "../policies/framework/volumes.ts";
import { bindImmediateClaims, bindPodVolumes } from "../policies/kubernetes/volume-controller.ts";
import { bySchedulerName, profileFor } from "../policies/profiles.ts";
import { registryWith } from "../policies/registry.ts";
import { KubeletAdmission } from "./kubelet-admission.ts";
import { ShapesByContent } from "./shapes.ts";

export interface ClusterOptions {
  readonly profiles: readonly ProfileSpec[];
  /**
   * The random seed for breaking ties between nodes, and for choosing the node at which preemption starts its
   * search.
   */
  readonly seed?: string;
  /** The plugins that the profiles can name. Defaults to the built-in plugins. */
  readonly registry?: ReadonlyMap<string, PluginFactory>;
  /**
   * If true, the pods' PersistentVolumeClaims are checked even if the snapshot has no claims, volumes or
   * StorageClasses.
   */
  readonly volumes?: boolean;
}

export interface PlacedPod {
  /** `namespace/name` */
  readonly key: string;
  readonly object: Pod;
  readonly info: PodInfo;
  /** The name of its node; undefined if it is not scheduled. */
  readonly node: string | undefined;
}

interface LiveNode {
  readonly object: Node;
  readonly compiled: CompiledNode;
}

/**
 * Up to this number of scheduling attempts times nodes and pods, it is faster to check each node than to build the
 * indexes of the fast scan. The break-even was measured on plans with up to 200 pods and 70 nodes.
 */
const UNINDEXED_WORK_MAX = 2_000;

export function podKey({ metadata }: Pick<Pod, "metadata">): string {
  return `${metadata.namespace}/${metadata.name}`;
}

/** Whether the pod is in a terminal phase. Such pods use no resources and are not scheduled. */
export function hasEnded({ status }: Pod): boolean {
  return isTerminal(status);
}

/**
 * The nodes and pods of a snapshot, which can be added, replaced and removed. A pod that is bound to a node
 * that the snapshot lacks uses no resources and does not count as Pending. Nodes and pods keep the order of
 * the input objects, which decides ties in sorting.
 */
export class PlacementCluster {
  readonly cache: SchedulerCache;
  readonly gangs: Gangs;
  readonly jobs: JobTable;
  readonly #options: ClusterOptions;
  readonly #shapes: ShapesByContent;
  readonly #nominator = new Nominator();
  readonly #frameworks: ReadonlyMap<string, SchedulingFramework>;
  /** By the resources that they ignore. */
  readonly #kubelets = new Map<string, KubeletAdmission>();
  readonly #nodes = new Map<string, LiveNode>();
  readonly #pods = new Map<string, PlacedPod>();
  #budgets: DisruptionBudget[];
  /** undefined if the snapshot has no volume objects, in which case claims are ignored. */
  readonly #volumes: VolumeTable | undefined;
  readonly #namespaces: readonly Extract<KubernetesObject, { kind: "Namespace" }>[];
  /** The PriorityClasses among the objects. The built-in system classes are not added. */
  readonly priorityClasses: readonly PriorityClass[];
  /** The ids assigned to nodes, by name. A node that is removed and added again keeps its id. */
  readonly #nodeIds: Map<string, number>;
  #podIds = 0;

  private constructor(
    options: ClusterOptions,
    shapes: ShapesByContent,
    resources: ResourceTable,
    budgets: readonly DisruptionBudget[],
    namespaces: readonly Extract<KubernetesObject, { kind: "Namespace" }>[],
    nodeIds: ReadonlyMap<string, number>,
    volumes: VolumeTable | undefined,
    priorityClasses: readonly PriorityClass[],
    referenceScan = false,
  ) {
    this.priorityClasses = priorityClasses;
    this.#options = options;
    this.#shapes = shapes;
    this.#budgets = [...budgets];
    this.#namespaces = namespaces;
    this.#nodeIds = new Map(nodeIds);
    this.cache = new SchedulerCache(resources);
    this.gangs = new Gangs(this.cache, this.#nominator, (info) =>
      this.cache.nodeByName(this.pod(keyOfInfo(info)).node ?? ""),
    );
    this.jobs = new JobTable({
      cache: this.cache,
      gangs: this.gangs,
      now: () => 0,
      possibleNodes: (info) => this.framework(info)?.possibleNodes(info) ?? [],
      retryAt: () => {},
    });
    this.#volumes = volumes;
    if (volumes !== undefined) this.cache.setVolumes(volumes);
    for (const { metadata } of namespaces) this.cache.setNamespaceLabels(metadata.name, metadata.labels);
    const streams = new RandomStreams(options.seed ?? "placement");
    const queuePlugins = new Map<string, Plugin>();
    const registry = options.registry ?? registryWith();
    this.#frameworks = bySchedulerName(
      options.profiles,
      (profile) =>
        new SchedulingFramework(profile, registry, {
          cache: this.cache,
          nominator: this.#nominator,
          jobs: this.jobs,
          queuePlugins,
          streams,
          referenceScan,
          podDisruptionBudgets: () => this.#budgets,
        }),
    );
  }

  static of(objects: readonly KubernetesObject[], options: ClusterOptions): PlacementCluster {
    const resources = new ResourceTable();
    const cluster = new PlacementCluster(
      options,
      new ShapesByContent(resources, objects),
      resources,
      objects.flatMap((object) => (object.kind === "PodDisruptionBudget" ? [budgetOf(object)] : [])),
      objects.filter((object) => object.kind === "Namespace"),
      new Map(),
      volumesOf(objects, options.volumes === true),
      objects.filter((object) => object.kind === "PriorityClass"),
    );
    cluster.#setDevices(DeviceCatalog.of(objects));
    for (const object of objects) if (object.kind === "Node") cluster.addNode(object);
    for (const object of objects) if (object.kind === "Pod" && !hasEnded(object)) cluster.addPod(object);
    return cluster;
  }

  /**
   * Returns a copy on which changes can be tried out. Changes to the copy's nodes and pods do not affect this
   * cluster. The two share their volume table, unless a pod has an ephemeral volume, whose claim goes with the pod.
   * `attempts` is about how many pods will be scheduled on the copy. It affects only the speed. A copy with a
   * `variation` of the options always has its own volumes.
   */
  copy(attempts = Number.POSITIVE_INFINITY, variation?: Partial<ClusterOptions>): PlacementCluster {
    const { resources } = this.cache;
    const isEphemeral = ({ info }: PlacedPod) => info.shape.volumes.some(({ kind }) => kind === "ephemeral");
    const hasOwnVolumes =
      this.#volumes !== undefined && (variation !== undefined || [...this.pods].some(isEphemeral));
    const copy = new PlacementCluster(
      variation ? { ...this.#options, ...variation } : this.#options,
      this.#shapes,
      resources,
      this.#budgets,
      this.#namespaces,
      this.#nodeIds,
      hasOwnVolumes ? VolumeTable.of(this.#volumes.objects) : this.#volumes,
      this.priorityClasses,
      attempts * (this.#nodes.size + this.#pods.size) <= UNINDEXED_WORK_MAX,
    );
    copy.#podIds = this.#podIds;
    copy.cache.gpuCards.continueFrom(this.cache.gpuCards);
    copy.#setDevices(this.cache.devices?.catalog, this.cache.devices);
    for (const { object, compiled } of this.#nodes.values()) copy.#insertNode(object, compiled);
    copy.#insertCopies([...this.#pods.values()]);
    return copy;
  }

  get nodes(): readonly Node[] {
    return Array.from(this.#nodes.values(), ({ object }) => object);
  }

  get pods(): Iterable<PlacedPod> {
    return this.#pods.values();
  }

  /** The storage objects, with the volumes that have been bound or created for the pods. */
  get volumeObjects(): readonly KubernetesObject[] {
    return this.#volumes?.objects ?? [];
  }

  get podCount(): number {
    return this.#pods.size;
  }

  get profiles(): readonly ProfileSpec[] {
    return this.#options.profiles;
  }

  node(name: string): Node | undefined {
    return this.#nodes.get(name)?.object;
  }

  /** Returns the node's dense id in the scheduler cache. */
  nodeId(name: string): number {
    const id = this.cache.nodeByName(name);
    assert(id >= 0, `${name} is a live node`);
    return id;
  }

  find(key: string): PlacedPod | undefined {
    return this.#pods.get(key);
  }

  pod(key: string): PlacedPod {
    const pod = this.#pods.get(key);
    assert(pod !== undefined, `${key} is a pod of the cluster`);
    return pod;
  }

  podsOn(node: string): PlacedPod[] {
    return this.cache.podsOn(this.nodeId(node)).map((info) => this.pod(keyOfInfo(info)));
  }

  /** Returns the framework of the pod's profile or kubelet, or undefined if the pod belongs to another scheduler. */
  framework(pod: PodInfo): SchedulingFramework | undefined {
    const { nodeName, schedulerName, requests } = pod.shape;
    if (nodeName === undefined) return this.#frameworks.get(schedulerName);
    const missing = requests
      .map(({ resource }) => this.cache.resources.nameOf(resource))
      .filter((name) => isExtendedResource(name) && this.node(nodeName)?.allocatable[name] === undefined);
    const kubelet =
      this.#kubelets.get(missing.join()) ??
      new KubeletAdmission(this.profiles[0], missing, {
        cache: this.cache,
        streams: new RandomStreams("kubelet"),
        node: (name) => this.node(name),
        pod: (info) => this.find(keyOfInfo(info))?.object,
      });
    this.#kubelets.set(missing.join(), kubelet);
    return kubelet;
  }

  addNode(object: Node): void {
    const { name, labels } = object.metadata;
    const id = this.#nodeIds.getOrInsert(name, this.#nodeIds.size);
    this.#insertNode(object, compileNode({ ...object, name, labels }, id, this.cache.resources));
  }

  /** Updates a node. It keeps its name and its pods. */
  replaceNode(object: Node): void {
    const { name, labels } = object.metadata;
    const compiled = compileNode({ ...object, name, labels }, this.nodeId(name), this.cache.resources);
    this.#nodes.set(name, { object, compiled });
    this.cache.updateNode(compiled);
  }

  /** Removes the node and its pods. */
  removeNode(name: string): void {
    for (const { key } of this.podsOn(name)) this.removePod(key);
    this.cache.removeNode(this.nodeId(name));
    this.#nodes.delete(name);
  }

  /**
   * Adds a pod, which is bound if it has spec.nodeName and Pending otherwise. Pods with the same scheduling
   * requirements normally share one compiled spec (a shape). Set `single` for a one-off pod to skip that
   * lookup.
   */
  addPod(object: Pod, { single = false }: { readonly single?: boolean } = {}): PlacedPod {
    const key = podKey(object);
    const { nodeName } = object.spec;
    const { startTime, disruptionReason, nominatedNodeName } = object.status;
    const terminating = object.metadata.deletionTimestamp !== undefined;
    const info: PodInfo = {
      id: this.#podIds++,
      name: object.metadata.name,
      shape: single ? this.#shapes.ofSingle(object) : this.#shapes.of(object),
      startTimeUs: startTime === undefined ? Number.POSITIVE_INFINITY : Date.parse(startTime) * 1000,
      terminating,
      terminatingByPreemption: terminating && disruptionReason === "PreemptionByScheduler",
      nominatedNode: -1,
    };
    const pod: PlacedPod = { key, object, info, node: nodeName };
    this.#insertPod(pod);
    // A pod without a UID comes from a manifest and not from a live cluster, so its PersistentVolumeClaims
    // may not exist yet. Create them as the controllers would.
    if (this.#volumes !== undefined && nodeName === undefined && object.metadata.uid === "") {
      const { version } = this.#volumes;
      ensureClaims(this.#volumes, object.metadata, object.spec);
      if (this.#volumes.version !== version)
        bindImmediateClaims(this.#volumes, () => labelledNodes(this.nodes));
    }
    const nominated = this.cache.nodeByName(nominatedNodeName ?? "");
    if (nodeName === undefined && nominated >= 0) this.#nominator.nominate(info, nominated);
    return pod;
  }

  /**
   * Replaces a pod's API object, possibly with one of another name. The pod stays on its node, and keeps its
   * compiled scheduling requirements (its shape).
   */
  relist(key: string, object: Pod): void {
    const { info, node } = this.removePod(key);
    const { name, deletionTimestamp } = object.metadata;
    const updated = { ...info, id: this.#podIds++, name, terminating: deletionTimestamp !== undefined };
    this.#insertPod({ key: podKey(object), object, info: updated, node });
  }

  /** Sets the start time by which preemption ranks a bound pod. The pod becomes the last of its node. */
  setStartTime(key: string, startTimeUs: number): void {
    const pod = this.removePod(key);
    this.#insertPod({ ...pod, info: { ...pod.info, id: this.#podIds++, startTimeUs } });
  }

  /**
   * Undoes changes in a copy of `original`. The nodes, the pods and the disruption budgets return to their state there.
   * `pods` are pods of `original`, and must include all that it has on these nodes.
   */
  restore(original: PlacementCluster, nodes: readonly string[], pods: readonly PlacedPod[]): void {
    for (const name of nodes) {
      for (const { key } of this.podsOn(name)) this.removePod(key);
      this.replaceNode(present(original.node(name), "a restored node is in the original"));
    }
    for (const { key } of pods) if (this.#pods.has(key)) this.removePod(key);
    this.#insertCopies(pods);
    this.#budgets = [...original.#budgets];
  }

  /** A queue policy takes equal jobs in the order of their submission, which becomes that of these Pending pods. */
  resubmit(pods: readonly PlacedPod[]): void {
    if (!this.jobs.isFollowed) return;
    for (const pod of pods.filter(({ info }) => info.shape.podGroup === undefined)) {
      this.jobs.remove(pod.info);
      this.#insertJob(pod);
    }
  }

  removePod(key: string): PlacedPod {
    const pod = this.pod(key);
    this.#nominator.denominate(pod.info);
    if (this.#isOnKnownNode(pod)) this.#removeFromNode(pod, this.nodeId(pod.node ?? ""));
    this.#pods.delete(key);
    this.gangs.remove(pod.info);
    this.jobs.remove(pod.info);
    return pod;
  }

  /**
   * Removes a pod from its node in the scheduler cache. The cache keeps a node's host ports as a set, so this
   * frees the pod's ports. Pods that bypassed the scheduler with spec.nodeName can share a host port, so the
   * other pods with host ports are added again to keep theirs marked as used.
   */
  #removeFromNode({ info }: PlacedPod, node: number): void {
    this.cache.removePod(info, node);
    if (info.shape.hostPorts.length === 0) return;
    for (const other of this.cache.podsOn(node).filter(({ shape }) => shape.hostPorts.length > 0)) {
      this.cache.removePod(other, node);
      this.cache.addPod(other, node);
    }
  }

  /** Binds the pod and its volumes to the node. */
  bind(key: string, node: string): void {
    const pod = this.pod(key);
    assert(pod.node === undefined, `${key} has no node yet`);
    this.#nominator.denominate(pod.info);
    this.#pods.set(key, { ...pod, node });
    const id = this.nodeId(node);
    if (this.#volumes !== undefined && this.#bindsVolumes(pod.info)) {
      bindPodVolumes(this.#volumes, pod.info, this.cache, id);
    }
    this.cache.addPod(pod.info, id);
    this.jobs.place(pod.info, id);
  }

  /** Deletes the claims of the pod's ephemeral volumes, as the deletion of the pod would. */
  deleteEphemeralClaims({ metadata, spec }: Pod): void {
    for (const { name, ephemeral } of spec.volumes) {
      if (ephemeral === undefined) continue;
      const claim = `${metadata.name}-${name}`;
      for (const { object } of [...(this.#volumes?.volumesKeptFor(metadata.namespace, claim) ?? [])])
        this.#volumes?.set(releasedVolume(object));
      this.#volumes?.deleteClaim(metadata.namespace, claim);
    }
  }

  /** Makes a bound pod Pending again. */
  unbind(key: string): void {
    const { object, info } = this.removePod(key);
    this.#insertPod({ key, object, info, node: undefined });
  }

  #bindsVolumes({ shape }: PodInfo): boolean {
    const profile = profileFor(this.profiles, shape.schedulerName);
    return profile?.plugins.some(({ name, filter }) => name === "VolumeBinding" && filter) === true;
  }

  /** Uses up one allowed disruption of every budget that selects the pod, as an eviction does. */
  disrupt({ shape }: PodInfo): void {
    for (const [index, budget] of this.#budgets.entries()) {
      if (budget.namespace !== shape.namespace || !budget.matches(shape.labels)) continue;
      const disruptionsAllowed = Math.max(0, budget.disruptionsAllowed - 1);
      this.#budgets[index] = { ...budget, disruptionsAllowed };
    }
  }

  /** Nominates the pod, and clears the nominations of lower-priority pods on that node. */
  nominate(pod: PodInfo, node: number): void {
    for (const other of this.#nominator.lowerPriorityOn(node, pod.shape.priority).slice()) {
      this.#nominator.denominate(other);
    }
    this.#nominator.nominate(pod, node);
  }

  denominate(pod: PodInfo): void {
    this.#nominator.denominate(pod);
  }

  /** Returns the pods that are nominated to the node. */
  nominatedOn(node: number): readonly PodInfo[] {
    return this.#nominator.podsOn(node) ?? [];
  }

  #setDevices(catalog: DeviceCatalog | undefined, previous?: DeviceState): void {
    this.cache.setDevices(catalog, {
      kubernetesVersion: this.profiles[0]?.kubernetesVersion,
      previous,
      canUndo: true,
    });
  }

  #insertNode(object: Node, compiled: CompiledNode): void {
    this.#nodes.set(object.metadata.name, { object, compiled });
    this.cache.addNode(compiled);
  }

  #insertCopies(pods: readonly PlacedPod[]): void {
    // A bound pod's info is never mutated, so it can be shared.
    for (const pod of pods)
      this.#insertPod(pod.node === undefined ? { ...pod, info: { ...pod.info, nominatedNode: -1 } } : pod);
    for (const { key, info } of pods)
      if (info.nominatedNode >= 0) this.#nominator.nominate(this.pod(key).info, info.nominatedNode);
  }

  #insertPod(pod: PlacedPod): void {
    assert(!this.#pods.has(pod.key), `there is no other pod ${pod.key}`);
    this.#pods.set(pod.key, pod);
    if (pod.node === undefined || this.#isOnKnownNode(pod)) this.gangs.add(pod.info);
    if (this.#isOnKnownNode(pod)) this.cache.addPod(pod.info, this.nodeId(pod.node ?? ""));
    if (this.jobs.isFollowed) this.#insertJob(pod);
  }

  /** No time passes, so all jobs count as submitted at 0, in the order of their creation. */
  #insertJob(pod: PlacedPod): void {
    const { info, object, node } = pod;
    const isQueued =
      object.requestedNode === undefined &&
      this.framework(info) !== undefined &&
      info.shape.schedulingGates.length === 0;
    if (node === undefined ? !isQueued : !this.#isOnKnownNode(pod)) return;
    const submission = {
      name: info.name,
      user: userOf(object.metadata) ?? info.shape.namespace,
      submittedUs: 0,
      sequence: createdUsOf(object),
      requestedUs: Number.POSITIVE_INFINITY,
      runTimeUs: Number.POSITIVE_INFINITY,
    };
    // No further pod of an incomplete gang is about to arrive.
    this.jobs.add(info, submission, Number.NEGATIVE_INFINITY);
    if (node !== undefined) this.jobs.place(info, this.nodeId(node));
  }

  #isOnKnownNode({ node }: PlacedPod): boolean {
    return node !== undefined && this.#nodes.has(node);
  }
}

/** A pod without a creationTimestamp is treated as newer than all others. */
export function createdUsOf({ metadata: { creationTimestamp } }: Pod): number {
  return creationTimestamp === undefined ? Number.MAX_SAFE_INTEGER : Date.parse(creationTimestamp) * 1000;
}

export function keyOfInfo({ name, shape }: PodInfo): string {
  return `${shape.namespace}/${name}`;
}

/**
 * Builds the volume table and binds Immediate claims, as the volume controller would. Returns undefined if
 * there are no volume objects, unless `always` is set.
 */
function volumesOf(objects: readonly KubernetesObject[], always: boolean): VolumeTable | undefined {
  if (!always && !objects.some(({ kind }) => VOLUME_KINDS.includes(kind))) return undefined;
  const table = VolumeTable.of(objects);
  bindImmediateClaims(table, () => labelledNodes(objects));
  return table;
}

function labelledNodes(objects: readonly KubernetesObject[]) {
  return objects.flatMap(({ kind, metadata }) => (kind === "Node" ? metadata : []));
}

/** A snapshot that contains any of these kinds is assumed to include its volumes. */
export const VOLUME_KINDS: readonly KubernetesObject["kind"][] = [
  "PersistentVolumeClaim",
  "PersistentVolume",
  "StorageClass",
];

/**
 * Converts a PodDisruptionBudget for use in preemption. A budget with an empty selector matches no pod here,
 * as in kube-scheduler's `filterPodsWithPDBViolation`.
 */
function budgetOf(budget: PodDisruptionBudget): DisruptionBudget {
  const { selector, disruptionsAllowed = 0, disruptedPods, metadata } = budget;
  const empty = selector === undefined || isEmptySelector(selector);
  return {
    namespace: metadata.namespace,
    matches: empty ? () => false : compileLabelSelector(selector),
    disruptionsAllowed,
    disruptedPods: new Set(disruptedPods),
  };
}

/** Returns a volume whose claim was deleted. A new claim of the same name, which has no UID here, must not get it. */
export function releasedVolume(volume: PersistentVolume): PersistentVolume {
  const { claimRef } = volume;
  return claimRef ? { ...volume, claimRef: { ...claimRef, uid: "deleted" }, phase: "Released" } : volume;
}
