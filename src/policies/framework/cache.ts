/**
 * The scheduler's cache: nodes, the pods on them and what they ask for. Amounts live in typed-array columns by
 * dense node id, private to this file.
 */

import { assert } from "../../base/assert.js";
import { withLength } from "../../base/units/columns.js";
import type { Labels } from "../../kube/api/objects.js";
import { ImageStates } from "./images.js";
import { ListedNodes } from "./listed-nodes.js";
import type { CompiledNode } from "./node.js";
import { NodeTree, zoneKeyOf } from "./node-order.js";
import type { NodePods } from "./node-pods.js";
import { PlacedPods } from "./placed-pods.js";
import type { ResourceTable } from "./resources.js";
import { ShapeAmounts } from "./shape-amounts.js";
import { CPU, type HostPort, MEMORY, type NodeInfo, type PodInfo, type SchedulerView } from "./types.js";
import type { VolumesView, VolumeTable } from "./volumes.js";

/** What an overlay needs of the view below it, besides what plugins see. */
export interface BaseView extends SchedulerView {
  /** A copy of the node's pods, lists and ports. */
  clonePodsOn(node: number): NodePods;
}

/** Whoever keeps counts of its own of what is in the cache, and hears of each change as it happens. */
export interface CacheFollower {
  /** The node is live from now on, with the pods that it has. */
  nodeJoined(node: NodeInfo): void;
  /** It is no longer, or its facts are about to change; its pods are still there. */
  nodeLeaves(node: NodeInfo): void;
  /** The node may not be live. */
  podJoined(pod: PodInfo, node: number): void;
  podLeft(pod: PodInfo, node: number): void;
  namespacesChanged(): void;
}

/** The cache's columns by node id, for loops over many nodes. Read only; asked for anew in each attempt. */
export interface CacheColumns {
  /** By resource, then by node; a resource that no node has is missing. */
  readonly allocatable: readonly Float64Array[];
  readonly requested: readonly Float64Array[];
  readonly nonZeroCpuMilli: Float64Array;
  readonly nonZeroMemoryBytes: Float64Array;
  readonly podsMax: Int32Array;
  readonly podCount: Int32Array;
}

const NO_LABELS: Labels = {};

/**
 * The one mutable picture of the cluster that plugins see through {@link SchedulerView}. Node ids are the caller's:
 * dense, and a removed one may be added again. Pods are accounted to a node id whether or not its node is live, as
 * in kube-scheduler, where a Node object may go before its pods do.
 */
export class SchedulerCache implements BaseView {
  readonly resources: ResourceTable;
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
  /** By resource, then by node. */
  #allocatable: Float64Array[] = [];
  #requested: Float64Array[] = [];
  #columns: CacheColumns | undefined;
  readonly #tree = new NodeTree();
  /** undefined: to be listed again. */
  #order: Int32Array | undefined;
  #position = new Int32Array(0);
  readonly #byName = new Map<string, number>();
  readonly #images = new ImageStates();
  readonly #namespaces = new Map<string, Labels>();
  readonly #affinityNodes: ListedNodes = new ListedNodes(
    this,
    (node) => this.podsWithAffinityOn(node).length > 0,
  );
  readonly #antiAffinityNodes: ListedNodes = new ListedNodes(
    this,
    (node) => this.podsWithRequiredAntiAffinityOn(node).length > 0,
  );
  #volumes: VolumeTable | undefined;
  readonly #followers: CacheFollower[] = [];

  constructor(resources: ResourceTable) {
    this.resources = resources;
    // Cpu and memory have columns from the start: whoever loops over them need not ask.
    this.#column(this.#allocatable, MEMORY);
    this.#column(this.#requested, MEMORY);
  }

  get version(): number {
    return this.#version + (this.#volumes?.version ?? 0);
  }

  /** Grows when other images are known than before. */
  get imagesVersion(): number {
    return this.#images.version;
  }

  get nodeIdsEnd(): number {
    return this.#nodeIdsEnd;
  }

  get nodeOrder(): Int32Array {
    return this.#order ?? this.#listNodes();
  }

  /** The follower hears of the live nodes, and of every change from now on. */
  follow(follower: CacheFollower): void {
    this.#followers.push(follower);
    for (const node of this.nodeOrder) follower.nodeJoined(this.node(node));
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

  /** The node with this id joins. The id is not live. */
  addNode(node: CompiledNode): void {
    const { info } = node;
    assert(Number.isInteger(info.id) && info.id >= 0, `node id ${info.id} is a dense id`);
    assert(this.#infos[info.id] === undefined, `node ${info.name} (id ${info.id}) is not live yet`);
    assert(!this.#byName.has(info.name), `no live node is called ${info.name}`);
    this.#ensureNode(info.id);
    this.#tree.add(info.id, zoneKeyOf(info.labels));
    this.#images.add(info);
    this.#byName.set(info.name, info.id);
    this.#setFacts(node);
    this.#nodesChanged();
    for (const follower of this.#followers) follower.nodeJoined(info);
  }

  /** The Node object of a live node changed. */
  updateNode(node: CompiledNode): void {
    const { info } = node;
    const old = this.node(info.id);
    assert(old.name === info.name, `node ${old.name} keeps its name`);
    for (const follower of this.#followers) follower.nodeLeaves(old);
    if (zoneKeyOf(old.labels) !== zoneKeyOf(info.labels)) {
      this.#tree.remove(info.id, zoneKeyOf(old.labels));
      this.#tree.add(info.id, zoneKeyOf(info.labels));
      this.#nodesChanged();
    }
    if (old.images !== info.images) {
      this.#images.remove(old);
      this.#images.add(info);
    }
    this.#setFacts(node);
    this.#version++;
    for (const follower of this.#followers) follower.nodeJoined(info);
  }

  /** The Node object of a live node was deleted. Its pods stay accounted until they are removed. */
  removeNode(node: number): void {
    const info = this.node(node);
    for (const follower of this.#followers) follower.nodeLeaves(info);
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
    for (const follower of this.#followers) follower.podJoined(pod, node);
  }

  removePod(pod: PodInfo, node: number): void {
    this.#pods.remove(pod, node);
    this.#account(pod, node, -1);
    for (const follower of this.#followers) follower.podLeft(pod, node);
  }

  /** The pod got a deletion timestamp. `node`: where it is accounted, -1 where it is not. */
  terminatePod(pod: PodInfo, node: number, byPreemption: boolean): void {
    if (node >= 0) for (const follower of this.#followers) follower.podLeft(pod, node);
    pod.terminating = true;
    pod.terminatingByPreemption = byPreemption;
    this.#version++;
    if (node >= 0) for (const follower of this.#followers) follower.podJoined(pod, node);
  }

  setNamespaceLabels(namespace: string, labels: Labels): void {
    this.#namespaces.set(namespace, labels);
    this.#version++;
    for (const follower of this.#followers) follower.namespacesChanged();
  }

  /** From now on volumes are modelled, by this table; its changes are seen at once. */
  setVolumes(volumes: VolumeTable): void {
    // The version grows even where the new table is younger than the old one.
    this.#version += (this.#volumes?.version ?? 0) + 1;
    this.#volumes = volumes;
  }

  get volumes(): VolumesView | undefined {
    return this.#volumes;
  }

  node(node: number): NodeInfo {
    const info = this.#infos[node];
    assert(info !== undefined, "the node asked for is live");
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

  /** Has any pod a lower priority, those of nodes that are not live included? */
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
    assert(node >= 0 && node < this.#nodeIdsEnd, "the node asked for is known");
    return this.#pods.on(node);
  }

  #account(pod: PodInfo, node: number, sign: 1 | -1): void {
    const { shape } = pod;
    const amounts = this.#amounts;
    for (const { resource, amount } of amounts.turnTo(shape)) {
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
    if (shape.affinityKey !== "") {
      this.#affinityNodes.touch(node);
      this.#antiAffinityNodes.touch(node);
    }
    this.#version++;
  }

  #setFacts(node: CompiledNode): void {
    const { id } = node.info;
    this.#infos[id] = node.info;
    this.#podsMax[id] = node.podsMax;
    for (const column of this.#allocatable) column[id] = 0;
    for (const { resource, amount } of node.allocatable)
      this.#column(this.#allocatable, resource)[id] = amount;
  }

  #nodesChanged(): void {
    this.#order = undefined;
    this.#affinityNodes.forget();
    this.#antiAffinityNodes.forget();
    this.#version++;
  }

  #listNodes(): Int32Array {
    const order = this.#tree.list();
    this.#position.fill(-1);
    for (let i = 0; i < order.length; i++) this.#position[order[i] as number] = i;
    this.#order = order;
    return order;
  }

  /** The resource's column, made when a resource is met for the first time. */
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
