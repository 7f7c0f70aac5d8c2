/**
 * Pod IP address management. A pod holds its address for the lifetime of its sandbox, so container restarts
 * keep it. If no address is free, the pod stays in ContainerCreating and the kubelet keeps retrying.
 */

import { type Micros, SECOND } from "../../base/units/time.ts";
import type { ClusterCore } from "../core.ts";
import type { PodRecord } from "../store/records.ts";
import { ZoneSubnets } from "./zone-subnets.ts";

/** The kubelet retries a pod that failed to start after 10 s plus up to 50 % jitter (pod_workers.go). */
const RETRY_US = 10 * SECOND;
const RETRY_JITTER = 0.5;

interface Range {
  /** Maps each allocated IP address, given as an offset in the node's range, to the id of its pod. */
  readonly taken: Map<number, number>;
  /**
   * The offset of the IP address that was allocated last. The search for a free address starts after it, as
   * in the host-local IPAM plugin.
   */
  last: number;
}

export class PodAddresses {
  readonly #core: ClusterCore;
  readonly #addressOf = new Map<number, { readonly range: Range; readonly offset: number }>();
  readonly #ranges = new Map<number, Range>();
  readonly #subnets: ZoneSubnets | undefined;
  /** The pods that are waiting for an address, by workload. */
  readonly #waiting = new Map<string, Set<PodRecord>>();

  /** The total number of IP address allocations and releases so far. */
  changes = 0;

  constructor(core: ClusterCore) {
    this.#core = core;
    const subnets = core.model.network.podAddresses?.subnets;
    this.#subnets = subnets && new ZoneSubnets(core, subnets);
  }

  /** Reports the nodes that have no pod CIDR. Called before the run starts. */
  start(): void {
    const { model, observer } = this.#core;
    this.#subnets?.start();
    const amount = model.topology.nodes.filter(({ id }) => !this.hasRange(id)).length;
    if (amount === 0) return;
    const detail = String(model.network.podAddresses?.nodes);
    observer.condition("node-range", {
      of: "nodes",
      condition: "noRange",
      cause: null,
      amount,
      unit: "nodes",
      detail,
    });
  }

  /** Whether the node has a pod CIDR. A node without one never becomes Ready. */
  hasRange(node: number): boolean {
    return node < (this.#core.model.network.podAddresses?.nodes ?? Infinity);
  }

  /**
   * Allocates an address unless the pod already has one or needs none. Returns false if no address is free.
   */
  allocate(pod: PodRecord): boolean {
    const limits = this.#core.model.network.podAddresses;
    if (limits === undefined || pod.template.spec.hostNetwork || this.#addressOf.has(pod.id)) return true;
    const range = this.#rangeOf(pod.node);
    const hasFreeAddress =
      range.taken.size < limits.podsPerNode &&
      this.#addressOf.size < limits.pods &&
      this.#subnets?.adjust(pod.node, range.taken.size + 1) !== false;
    if (!hasFreeAddress || !this.hasRange(pod.node)) {
      this.#setWaiting(pod, true);
      return false;
    }
    this.#setWaiting(pod, false);
    let offset = range.last;
    do offset = (offset + 1) % limits.podsPerNode;
    while (range.taken.has(offset));
    range.last = offset;
    range.taken.set(offset, pod.id);
    this.#addressOf.set(pod.id, { range, offset });
    this.changes++;
    return true;
  }

  /** Releases the pod's address when its sandbox is removed. */
  release(pod: PodRecord): void {
    if (this.#core.model.network.podAddresses === undefined) return;
    const found = this.#addressOf.get(pod.id);
    found?.range.taken.delete(found.offset);
    if (found !== undefined) this.#subnets?.adjust(pod.node, found.range.taken.size);
    if (this.#addressOf.delete(pod.id)) this.changes++;
    this.#setWaiting(pod, false);
  }

  retryUs(random: number): Micros {
    return RETRY_US * (1 + RETRY_JITTER * random);
  }

  /** Counts the addresses that the pod holds. */
  allocationsOf(pod: PodRecord): number {
    let count = 0;
    for (const owner of this.#ranges.get(pod.node)?.taken.values() ?? []) if (owner === pod.id) count++;
    return count;
  }

  /** Returns the offset of the pod's address in its node's range, or undefined if it has none. */
  offsetOf(pod: PodRecord): number | undefined {
    return this.#addressOf.get(pod.id)?.offset;
  }

  #rangeOf(node: number): Range {
    return this.#ranges.getOrInsertComputed(node, () => ({ taken: new Map(), last: -1 }));
  }

  /**
   * Records whether the pod is waiting for an IP address, and reports the number of waiting pods of its
   * workload in the results.
   */
  #setWaiting(pod: PodRecord, isWaiting: boolean): void {
    const waiting = this.#waiting.get(pod.workload) ?? new Set<PodRecord>();
    if (waiting.has(pod) === isWaiting) return;
    this.#waiting.set(pod.workload, waiting);
    if (isWaiting) waiting.add(pod);
    else waiting.delete(pod);
    const { observer, model } = this.#core;
    const nodes = new Set([...waiting].map(({ node }) => model.topology.nodes[node]?.name ?? ""));
    const detail = nodes.size === 1 ? [...nodes].join("") : `${nodes.size} nodes`;
    const amount = waiting.size;
    observer.condition(
      `address/${pod.workload}`,
      amount === 0
        ? undefined
        : { of: pod.workload, condition: "address", cause: null, amount, unit: "pods", detail },
    );
  }
}
