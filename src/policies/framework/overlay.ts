/**
 * A copy-on-write view on top of another view, for dry runs. Only the nodes that it changes are copied, and
 * their pod lists are copied only when they are read.
 */
import type { Labels } from "../../kube/api/metadata.ts";
import type { BaseView } from "./cache.ts";
import type { NodePods } from "./node-pods.ts";
import type { HostPort, PodInfo } from "./pod-info.ts";
import type { ResourceIds } from "./resource-ids.ts";
import type { NodeInfo, OverlayView } from "./view.ts";
import type { VolumesView } from "./volumes.ts";

interface Shadow {
  readonly node: number;
  /** The overlay's copy of the node's pod lists. It is undefined until the lists are first read. */
  pods: NodePods | undefined;
  /** The pods that were added (sign 1) or removed (sign -1) since `pods` was last updated, in order. */
  readonly moved: PodInfo[];
  readonly signs: (1 | -1)[];
  podCount: number;
  /** The node's requested amounts in the overlay, indexed by resource id. A missing entry means 0. */
  readonly requested: number[];
  nonZeroCpuMilli: number;
  nonZeroMemoryBytes: number;
}

/**
 * Adds and removes pods without changing the base view. *Invariant:* the base view does not change between
 * the first change here and {@link reset}.
 */
export class Overlay implements OverlayView, BaseView {
  readonly #base: BaseView;
  /** The first changed node is stored apart from the others, because most dry runs change only one. */
  #first: Shadow | undefined;
  #others: Map<number, Shadow> | undefined;
  #changes = 0;
  #affinityNodes: readonly number[] | undefined;
  #antiAffinityNodes: readonly number[] | undefined;

  constructor(base: BaseView) {
    this.#base = base;
  }

  addPod(pod: PodInfo, node: number): void {
    this.#account(this.#shadow(node), pod, 1);
  }

  removePod(pod: PodInfo, node: number): void {
    this.#account(this.#shadow(node), pod, -1);
  }

  reset(): void {
    if (this.#first === undefined) return;
    this.#first = undefined;
    this.#others = undefined;
    this.#changed();
  }

  get version(): number {
    return this.#base.version + this.#changes;
  }

  get resources(): ResourceIds {
    return this.#base.resources;
  }

  get volumes(): VolumesView | undefined {
    return this.#base.volumes;
  }

  get devices(): BaseView["devices"] {
    return this.#base.devices;
  }

  get nodeOrder(): Int32Array {
    return this.#base.nodeOrder;
  }

  get nodeIdsEnd(): number {
    return this.#base.nodeIdsEnd;
  }

  node(node: number): NodeInfo {
    return this.#base.node(node);
  }

  nodeByName(name: string): number {
    return this.#base.nodeByName(name);
  }

  nodePosition(node: number): number {
    return this.#base.nodePosition(node);
  }

  allocatable(node: number, resource: number): number {
    return this.#base.allocatable(node, resource);
  }

  requested(node: number, resource: number): number {
    const shadow = this.#shadowOf(node);
    return shadow === undefined ? this.#base.requested(node, resource) : (shadow.requested[resource] ?? 0);
  }

  get gpuCards(): BaseView["gpuCards"] {
    return this.#base.gpuCards;
  }

  freeGpuMilli(node: number): readonly number[] {
    const pods = this.#podsOf(node)?.all;
    return pods === undefined ? this.#base.freeGpuMilli(node) : this.gpuCards.freeWith(pods, node);
  }

  get hasSharedGpus(): boolean {
    return this.#base.hasSharedGpus;
  }

  nonZeroCpuMilli(node: number): number {
    return this.#shadowOf(node)?.nonZeroCpuMilli ?? this.#base.nonZeroCpuMilli(node);
  }

  nonZeroMemoryBytes(node: number): number {
    return this.#shadowOf(node)?.nonZeroMemoryBytes ?? this.#base.nonZeroMemoryBytes(node);
  }

  podsMax(node: number): number {
    return this.#base.podsMax(node);
  }

  podCount(node: number): number {
    return this.#shadowOf(node)?.podCount ?? this.#base.podCount(node);
  }

  lowestPriorityOn(node: number): number {
    return this.#podsOf(node)?.lowestPriority ?? this.#base.lowestPriorityOn(node);
  }

  podsOn(node: number): readonly PodInfo[] {
    return this.#podsOf(node)?.all ?? this.#base.podsOn(node);
  }

  podsWithRequiredAntiAffinityOn(node: number): readonly PodInfo[] {
    return this.#podsOf(node)?.withRequiredAntiAffinity ?? this.#base.podsWithRequiredAntiAffinityOn(node);
  }

  podsWithAffinityOn(node: number): readonly PodInfo[] {
    return this.#podsOf(node)?.withAffinity ?? this.#base.podsWithAffinityOn(node);
  }

  nodesWithRequiredAntiAffinityPods(): readonly number[] {
    if (this.#first === undefined) return this.#base.nodesWithRequiredAntiAffinityPods();
    this.#antiAffinityNodes ??= this.#relist(
      this.#base.nodesWithRequiredAntiAffinityPods(),
      (pods) => pods.withRequiredAntiAffinity.length > 0,
    );
    return this.#antiAffinityNodes;
  }

  nodesWithAffinityPods(): readonly number[] {
    if (this.#first === undefined) return this.#base.nodesWithAffinityPods();
    this.#affinityNodes ??= this.#relist(
      this.#base.nodesWithAffinityPods(),
      (pods) => pods.withAffinity.length > 0,
    );
    return this.#affinityNodes;
  }

  portsConflict(node: number, ports: readonly HostPort[]): boolean {
    return this.#podsOf(node)?.portsConflict(ports) ?? this.#base.portsConflict(node, ports);
  }

  namespaceLabels(namespace: string): Labels {
    return this.#base.namespaceLabels(namespace);
  }

  image(name: string): { readonly sizeBytes: number; readonly nodes: number } | undefined {
    return this.#base.image(name);
  }

  clonePodsOn(node: number): NodePods {
    return this.#podsOf(node)?.clone() ?? this.#base.clonePodsOn(node);
  }

  #shadowOf(node: number): Shadow | undefined {
    return this.#first?.node === node ? this.#first : this.#others?.get(node);
  }

  /**
   * Returns the node's pod lists with the overlay's changes applied, or undefined if the overlay has not
   * changed the node.
   */
  #podsOf(node: number): NodePods | undefined {
    const shadow = this.#shadowOf(node);
    if (shadow === undefined) return undefined;
    shadow.pods ??= this.#base.clonePodsOn(node);
    for (const [i, pod] of shadow.moved.entries()) {
      if (shadow.signs[i] === 1) shadow.pods.add(pod);
      else shadow.pods.remove(pod);
    }
    shadow.moved.length = 0;
    shadow.signs.length = 0;
    return shadow.pods;
  }

  #shadow(node: number): Shadow {
    const existing = this.#shadowOf(node);
    if (existing !== undefined) return existing;
    const requested: number[] = [];
    for (let r = 0; r < this.#base.resources.count; r++) requested.push(this.#base.requested(node, r));
    const shadow: Shadow = {
      node,
      pods: undefined,
      moved: [],
      signs: [],
      podCount: this.#base.podCount(node),
      requested,
      nonZeroCpuMilli: this.#base.nonZeroCpuMilli(node),
      nonZeroMemoryBytes: this.#base.nonZeroMemoryBytes(node),
    };
    if (this.#first === undefined) this.#first = shadow;
    else this.#others = (this.#others ?? new Map<number, Shadow>()).set(node, shadow);
    return shadow;
  }

  #account(shadow: Shadow, pod: PodInfo, sign: 1 | -1): void {
    shadow.moved.push(pod);
    shadow.signs.push(sign);
    shadow.podCount += sign;
    for (const { resource, amount } of pod.shape.requests) {
      shadow.requested[resource] = (shadow.requested[resource] ?? 0) + sign * amount;
    }
    shadow.nonZeroCpuMilli += sign * pod.shape.nonZeroCpuMilli;
    shadow.nonZeroMemoryBytes += sign * pod.shape.nonZeroMemoryBytes;
    this.#changed();
  }

  #changed(): void {
    this.#changes++;
    this.#affinityNodes = undefined;
    this.#antiAffinityNodes = undefined;
  }

  /**
   * Returns the nodes whose pods satisfy `condition` in the overlay, in node order. `baseNodes` is the same
   * list for the base view, so only the changed nodes are tested.
   */
  #relist(baseNodes: readonly number[], condition: (pods: NodePods) => boolean): readonly number[] {
    const nodes = baseNodes.filter((node) => this.#shadowOf(node) === undefined);
    for (const node of [this.#first?.node ?? -1, ...(this.#others?.keys() ?? [])]) {
      const pods = this.#podsOf(node);
      if (pods !== undefined && this.#base.nodePosition(node) >= 0 && condition(pods)) nodes.push(node);
    }
    return nodes.sort((a, b) => this.#base.nodePosition(a) - this.#base.nodePosition(b));
  }
}
