/**
 * The scheduler cache: the nodes, the pods on them and their requests. Resource amounts are stored in typed
 * arrays (columns) that are indexed by node id. A node is called live while its Node object is in the cache.
 */

import { assert } from "../../base/assert.ts";
import { withLength } from "../../base/units/columns.ts";
import type { Labels } from "../../kube/api/metadata.ts";
import type { DeviceCatalog } from "../devices/catalog.ts";
import { DeviceState, type DeviceStateOptions } from "../devices/device-state.ts";
import { ShapeAmounts } from "../fast/shape-amounts.ts";
import { FilteredNodeList } from "./filtered-node-list.ts";
import { GpuCards } from "./gpu-cards.ts";
import { ImageStates } from "./images.ts";
import type { CompiledNode } from "./node.ts";
import { NodeTree, zoneKeyOf } from "./node-order.ts";
import type { NodePods } from "./node-pods.ts";
import { PlacedPods } from "./placed-pods.ts";
import type { HostPort, PodInfo } from "./pod-info.ts";
import { CPU, MEMORY } from "./resource-ids.ts";
import type { ResourceTable } from "./resources.ts";
import type { NodeInfo, SchedulerView } from "./view.ts";
import type { VolumesView, VolumeTable } from "./volumes.ts";

/**
 * A view on which an `Overlay` can be built for dry runs. It has more members than plugins see.
 */
export interface BaseView extends SchedulerView {
  readonly gpuCards: GpuCards;
  /** Returns a copy of the node's pod lists and host ports. */
  clonePodsOn(node: number): NodePods;
}

/** A component that maintains its own index of the cache and is notified of each change as it happens. */
export interface CacheObserver {
  /**
   * Called after a Node object was added to the cache or updated. Pods that were assigned to the node earlier
   * are already in the cache.
   */
  nodeJoined(node: NodeInfo): void;
  /** Called before the node is removed or updated. Its pods are still in the cache. */
  nodeLeaves(node: NodeInfo): void;
  /** Called after a pod was added to a node. The node's Node object may not be in the cache. */
  podJoined(pod: PodInfo, node: number): void;
  podLeft(pod: PodInfo, node: number): void;
  namespacesChanged(): void;
}

/**
 * The cache's per-node arrays, indexed by node id, for loops over many nodes. Callers must not change them,
 * and must fetch them again in each scheduling attempt, because they are replaced when the cache grows.
 */
export interface CacheColumns {
  /** Indexed by resource, then by node. A resource that no node has may be missing. */
  readonly allocatable: readonly Float64Array[];
  readonly requested: readonly Float64Array[];
  /** This column and the next are provided for user-defined policies. */
  readonly nonZeroCpuMilli: Float64Array;
  readonly nonZeroMemoryBytes: Float64Array;
  readonly podsMax: Int32Array;
  readonly podCount: Int32Array;
}

const NO_LABELS: Labels = {};

/**
 * Holds the cluster state that plugins read through {@link SchedulerView}. The caller assigns the node ids,
 * which must be small consecutive integers. A removed id may be added again. A pod stays accounted to its
 * node id even if the Node object is deleted first, as in kube-scheduler.
 */
export class SchedulerCache implements BaseView {
  readonly resources: ResourceTable;
  readonly gpuCards: GpuCards = new GpuCards(this);
  /** The number of scheduling attempts that all profiles have started. */
  attempts = 0;
  #version = 0;
  #capacity = 0;
  #nodeIdsEnd = 0;
  #infos: (NodeInfo | undefined)[] = [];
  readonly #pods = new PlacedPods();
  readonly #amounts = new ShapeAmounts();
  #podsMax = new Int32Array(0);
  #podCount = new Int32Array(0);
  #nonZeroCpuMilli: Float64Array = new Float64Array(0);
  #nonZeroMemoryBytes: Float64Array = new Float64Array(0);
  /** Indexed by resource, then by node. */
  #allocatable: Float64Array[] = [];
  #requested: Float64Array[] = [];
  #columns: CacheColumns | undefined;
  readonly #tree = new NodeTree();
  /** The cached node order, or undefined if it must be rebuilt. */
  #order: Int32Array | undefined;
  #position = new Int32Array(0);
  readonly #byName = new Map<string, number>();
  readonly #images = new ImageStates();
  readonly #namespaces = new Map<string, Labels>();
  readonly #affinityNodes: FilteredNodeList = new FilteredNodeList(
    this,
    (node) => this.podsWithAffinityOn(node).length > 0,
  );
  readonly #antiAffinityNodes: FilteredNodeList = new FilteredNodeList(
    this,
    (node) => this.podsWithRequiredAntiAffinityOn(node).length > 0,
  );
  #volumes: VolumeTable | undefined;
  #devices: DeviceState | undefined;
  readonly #observers: CacheObserver[] = [];

  constructor(resources: ResourceTable) {
    this.resources = resources;
    // CPU and memory have columns from the start, so that loops over them need no check.
    this.#column(this.#allocatable, MEMORY);
    this.#column(this.#requested, MEMORY);
  }

  get version(): number {
    return this.#version + (this.#volumes?.version ?? 0);
  }

  /** Incremented when the set of known images changes. It is provided for user-defined policies. */
  get imagesVersion(): number {
    return this.#images.version;
  }

  get nodeIdsEnd(): number {
    return this.#nodeIdsEnd;
  }

  get nodeOrder(): Int32Array {
    return this.#order ?? this.#listNodes();
  }

  /**
   * Returns the observer of this class, if there is one. A WeakMap from caches to their observers would make every
   * short-lived cache survive the collections of V8's young generation, because an observer refers to its cache.
   */
  observerOf<Kind extends CacheObserver>({ prototype }: { readonly prototype: Kind }): Kind | undefined {
    for (const observer of this.#observers)
      if (Object.getPrototypeOf(observer) === prototype) return observer as Kind;
    return undefined;
  }

  /**
   * Registers an observer. It is notified at once of the nodes that are already in the cache, and then of
   * later changes to nodes, pods and namespaces.
   */
  follow(observer: CacheObserver): void {
    this.#observers.push(observer);
    for (const node of this.nodeOrder) observer.nodeJoined(this.node(node));
  }

  get columns(): CacheColumns {
    this.#columns ??= {
      allocatable: this.#allocatable,
      requested: this.#requested,
      nonZeroCpuMilli: this.#nonZeroCpuMilli,
      nonZeroMemoryBytes: this.#nonZeroMemoryBytes,
      podsMax: this.#podsMax,
      podCount: this.#podCount,
    };
    return this.#columns;
  }

  /** Adds a node. No node with the same id or name may be in the cache. */
  addNode(node: CompiledNode): void {
    const { info } = node;
    assert(Number.isInteger(info.id) && info.id >= 0, `node id ${info.id} is a dense id`);
    assert(this.#infos[info.id] === undefined, `node ${info.name} (id ${info.id}) is not live yet`);
    assert(!this.#byName.has(info.name), `no live node is called ${info.name}`);
    this.#ensureNode(info.id);
    this.#tree.add(info.id, zoneKeyOf(info.labels));
    this.#images.add(info);
    this.#byName.set(info.name, info.id);
    this.#storeNode(node);
    this.#nodesChanged();
    for (const observer of this.#observers) observer.nodeJoined(info);
  }

  /** Applies an update to a Node object that is in the cache. */
  updateNode(node: CompiledNode): void {
    const { info } = node;
    const old = this.node(info.id);
    assert(old.name === info.name, `node ${old.name} keeps its name`);
    for (const observer of this.#observers) observer.nodeLeaves(old);
    if (zoneKeyOf(old.labels) !== zoneKeyOf(info.labels)) {
      this.#tree.remove(info.id, zoneKeyOf(old.labels));
      this.#tree.add(info.id, zoneKeyOf(info.labels));
      this.#nodesChanged();
    }
    if (old.images !== info.images) {
      this.#images.remove(old);
      this.#images.add(info);
    }
    this.#storeNode(node);
    this.#version++;
    for (const observer of this.#observers) observer.nodeJoined(info);
  }

  /**
   * Removes a node whose Node object was deleted. Its pods stay in the cache until they are removed
   * themselves.
   */
  removeNode(node: number): void {
    const info = this.node(node);
    for (const observer of this.#observers) observer.nodeLeaves(info);
    this.#tree.remove(node, zoneKeyOf(info.labels));
    this.#images.remove(info);
    this.#byName.delete(info.name);
    this.#infos[node] = undefined;
    this.#nodesChanged();
  }

  addPod(pod: PodInfo, node: number): void {
    this.#ensureNode(node);
    this.#pods.add(pod, node);
    this.#account(pod, node, 1);
    this.#devices?.podAdded(pod, node);
    for (const observer of this.#observers) observer.podJoined(pod, node);
  }

  removePod(pod: PodInfo, node: number): void {
    this.#pods.remove(pod, node);
    this.#account(pod, node, -1);
    this.#devices?.podRemoved(pod, node);
    for (const observer of this.#observers) observer.podLeft(pod, node);
  }

  /** Records that the pod got a deletion timestamp. `node` is the node that it is accounted to, or -1. */
  terminatePod(pod: PodInfo, node: number, byPreemption: boolean): void {
    if (node >= 0) for (const observer of this.#observers) observer.podLeft(pod, node);
    pod.terminating = true;
    pod.terminatingByPreemption = byPreemption;
    this.#version++;
    if (node >= 0) for (const observer of this.#observers) observer.podJoined(pod, node);
  }

  setNamespaceLabels(namespace: string, labels: Labels): void {
    this.#namespaces.set(namespace, labels);
    this.#version++;
    for (const observer of this.#observers) observer.namespacesChanged();
  }

  /** Turns on volume modelling with this table. Plugins see the table's changes immediately. */
  setVolumes(volumes: VolumeTable): void {
    // The cache's version must increase even if the new table has a lower version than the old one.
    this.#version += (this.#volumes?.version ?? 0) + 1;
    this.#volumes = volumes;
  }

  /** Turns on device allocation if there is a catalog. Call it before adding any pod. */
  setDevices(catalog: DeviceCatalog | undefined, options: DeviceStateOptions): void {
    this.#devices = catalog && new DeviceState(catalog, this, options);
  }

  get devices(): DeviceState | undefined {
    return this.#devices;
  }

  get volumes(): VolumesView | undefined {
    return this.#volumes;
  }

  node(node: number): NodeInfo {
    const info = this.#infos[node];
    assert(info !== undefined, "the requested node is live");
    return info;
  }

  nodeByName(name: string): number {
    return this.#byName.get(name) ?? -1;
  }

  nodePosition(node: number): number {
    if (this.#order === undefined) this.#listNodes();
    return this.#position[node] ?? -1;
  }

  allocatable(node: number, resource: number): number {
    const column = this.#allocatable[resource];
    return column === undefined ? 0 : (column[node] as number);
  }

  requested(node: number, resource: number): number {
    const column = this.#requested[resource];
    return column === undefined ? 0 : (column[node] as number);
  }

  freeGpuMilli(node: number): readonly number[] {
    return this.gpuCards.free(node);
  }

  get hasSharedGpus(): boolean {
    return this.gpuCards.isShared;
  }

  nonZeroCpuMilli(node: number): number {
    return this.#nonZeroCpuMilli[node] as number;
  }

  nonZeroMemoryBytes(node: number): number {
    return this.#nonZeroMemoryBytes[node] as number;
  }

  podsMax(node: number): number {
    return this.#podsMax[node] as number;
  }

  podCount(node: number): number {
    return this.#podCount[node] as number;
  }

  lowestPriorityOn(node: number): number {
    return this.#podsAt(node).lowestPriority;
  }

  /**
   * Returns true if any pod in the cache has a lower priority, including pods whose node has been deleted.
   */
  hasPodBelow(priority: number): boolean {
    return this.#pods.hasBelow(priority);
  }

  podsOn(node: number): readonly PodInfo[] {
    return this.#podsAt(node).all;
  }

  podsWithRequiredAntiAffinityOn(node: number): readonly PodInfo[] {
    return this.#podsAt(node).withRequiredAntiAffinity;
  }

  podsWithAffinityOn(node: number): readonly PodInfo[] {
    return this.#podsAt(node).withAffinity;
  }

  nodesWithRequiredAntiAffinityPods(): readonly number[] {
    return this.#antiAffinityNodes.list();
  }

  nodesWithAffinityPods(): readonly number[] {
    return this.#affinityNodes.list();
  }

  portsConflict(node: number, ports: readonly HostPort[]): boolean {
    return this.#podsAt(node).portsConflict(ports);
  }

  namespaceLabels(namespace: string): Labels {
    return this.#namespaces.get(namespace) ?? NO_LABELS;
  }

  image(name: string): { readonly sizeBytes: number; readonly nodes: number } | undefined {
    return this.#images.get(name);
  }

  clonePodsOn(node: number): NodePods {
    return this.#podsAt(node).clone();
  }

  #podsAt(node: number): NodePods {
    assert(node >= 0 && node < this.#nodeIdsEnd, "the requested node id is known");
    return this.#pods.on(node);
  }

  #account(pod: PodInfo, node: number, sign: 1 | -1): void {
    const { shape } = pod;
    const amounts = this.#amounts;
    for (const { resource, amount } of amounts.select(shape)) {
      const column = this.#column(this.#requested, resource);
      column[node] = (column[node] as number) + sign * amount;
    }
    const cpu = this.#requested[CPU] as Float64Array;
    const memory = this.#requested[MEMORY] as Float64Array;
    this.#podCount[node] = (this.#podCount[node] as number) + sign;
    cpu[node] = (cpu[node] as number) + sign * amounts.cpuMilli;
    memory[node] = (memory[node] as number) + sign * amounts.memoryBytes;
    this.#nonZeroCpuMilli[node] = (this.#nonZeroCpuMilli[node] as number) + sign * amounts.nonZeroCpuMilli;
    this.#nonZeroMemoryBytes[node] =
      (this.#nonZeroMemoryBytes[node] as number) + sign * amounts.nonZeroMemoryBytes;
    if (shape.gpus > 0) this.gpuCards.podChanged(pod, node);
    if (shape.affinityKey !== "") {
      this.#affinityNodes.touch(node);
      this.#antiAffinityNodes.touch(node);
    }
    this.#version++;
  }

  #storeNode(node: CompiledNode): void {
    const { id } = node.info;
    this.#infos[id] = node.info;
    this.#podsMax[id] = node.podsMax;
    for (const column of this.#allocatable) column[id] = 0;
    for (const { resource, amount } of node.allocatable)
      this.#column(this.#allocatable, resource)[id] = amount;
    this.gpuCards.nodeChanged(id);
  }

  #nodesChanged(): void {
    this.#order = undefined;
    this.#affinityNodes.invalidate();
    this.#antiAffinityNodes.invalidate();
    this.#version++;
  }

  #listNodes(): Int32Array {
    const order = this.#tree.list();
    this.#position.fill(-1);
    for (let i = 0; i < order.length; i++) this.#position[order[i] as number] = i;
    this.#order = order;
    return order;
  }

  /** Returns the resource's column, and creates it when the resource is first seen. */
  #column(columns: Float64Array[], resource: number): Float64Array {
    for (let missing = columns.length; missing <= resource; missing++)
      columns.push(new Float64Array(this.#capacity));
    return columns[resource] as Float64Array;
  }

  #ensureNode(node: number): void {
    if (node < this.#nodeIdsEnd) return;
    this.#nodeIdsEnd = node + 1;
    if (node >= this.#capacity) this.#grow(Math.max(64, 2 * this.#capacity, node + 1));
  }

  #grow(capacity: number): void {
    this.#columns = undefined;
    this.#capacity = capacity;
    this.#allocatable = this.#allocatable.map((column) => withLength(column, capacity));
    this.#requested = this.#requested.map((column) => withLength(column, capacity));
    this.#nonZeroCpuMilli = withLength(this.#nonZeroCpuMilli, capacity);
    this.#nonZeroMemoryBytes = withLength(this.#nonZeroMemoryBytes, capacity);
    this.#podsMax = withLength(this.#podsMax, capacity);
    this.#podCount = withLength(this.#podCount, capacity);
    this.#pods.reserve(capacity);
    const position = new Int32Array(capacity).fill(-1);
    position.set(this.#position);
    this.#position = position;
  }
}
