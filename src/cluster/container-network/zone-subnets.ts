/**
 * Pod addresses that come from each zone's subnet, as with the Amazon VPC CNI. A node takes addresses from the subnet
 * for itself, for its network interfaces and for a warm pool. A pod can only use an address that its own node holds,
 * so pods can wait for one while other nodes have some to spare.
 */
import type { ClusterCore } from "../core.ts";
import { addressesTaken, poolTarget, type SubnetAddressing } from "./rules/cni/subnets.ts";

export class ZoneSubnets {
  readonly #core: ClusterCore;
  readonly #model: SubnetAddressing;
  /** The addresses that no node holds, by centre. */
  readonly #free: number[];
  /** The number of pod addresses that each existing node holds. */
  readonly #pools = new Map<number, number>();

  constructor(core: ClusterCore, model: SubnetAddressing) {
    this.#core = core;
    this.#model = model;
    this.#free = [...model.addresses];
  }

  /** Gives addresses to the initial nodes, then to their running pods, and only then to the warm pools. */
  start(): void {
    const { store } = this.#core;
    const running = new Map<number, number>();
    for (const { id, exists, pods } of store.nodes) {
      if (exists)
        running.set(
          id,
          [...pods].filter((pod) => pod.phase === "Running" && !pod.template.spec.hostNetwork).length,
        );
    }
    for (const node of running.keys()) this.#join(node);
    for (const [node, pods] of running) this.#resize(node, pods);
    for (const [node, pods] of running) this.adjust(node, pods);
    store.listen((change) => {
      if (change.type === "nodeAdded") {
        this.#join(change.node);
        this.adjust(change.node, 0);
      } else if (change.type === "nodeRemoved") this.#leave(change.node);
    });
  }

  /** Fills or shrinks the node's pool for this many pods. Returns whether it has an address for each of them. */
  adjust(node: number, podCount: number): boolean {
    const podsMax = Number(this.#core.model.topology.nodes[node]?.allocatable.pods ?? Infinity);
    return (
      this.#resize(node, Math.max(podCount, Math.min(podsMax, poolTarget(this.#model, podCount)))) >= podCount
    );
  }

  /** Moves the node's pool as close to `wanted` as the subnet allows, and returns its new size. */
  #resize(node: number, wanted: number): number {
    const held = this.#pools.get(node);
    if (held === undefined) return 0;
    const centre = this.#centreOf(node);
    const available = (this.#free[centre] ?? 0) + addressesTaken(this.#model, held);
    let size = wanted;
    while (size > held && addressesTaken(this.#model, size) > available) size--;
    this.#pools.set(node, size);
    this.#free[centre] = available - addressesTaken(this.#model, size);
    return size;
  }

  #join(node: number): void {
    if (this.#pools.has(node)) return;
    this.#pools.set(node, 0);
    this.#addFree(node, -addressesTaken(this.#model, 0));
  }

  #leave(node: number): void {
    const held = this.#pools.get(node);
    this.#pools.delete(node);
    if (held !== undefined) this.#addFree(node, addressesTaken(this.#model, held));
  }

  #addFree(node: number, count: number): void {
    const centre = this.#centreOf(node);
    this.#free[centre] = (this.#free[centre] ?? 0) + count;
  }

  #centreOf(node: number): number {
    return this.#core.model.topology.nodes[node]?.centre ?? -1;
  }
}
