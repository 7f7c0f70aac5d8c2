/**
 * An address for each pod, from its sandbox's beginning to its end: containers that restart keep it. Where none is left the pod hangs in
 * ContainerCreating and its kubelet tries again and again.
 */
import { type Micros, SECOND } from "../../base/units/time.js";
import type { ClusterCore } from "../core.js";
import type { PodRecord } from "../store/records.js";

/** A kubelet comes back to a pod that failed to start after 10 s and up to half as much more (pod_workers.go). */
const RETRY_US = 10 * SECOND;
const RETRY_JITTER = 0.5;

interface Range {
  /** Pods by the place of their address in the range. */
  readonly taken: Map<number, number>;
  /** The one given out last: the next is looked for behind it (host-local). */
  last: number;
}

export class PodAddresses {
  readonly #core: ClusterCore;
  readonly #addressOf = new Map<number, { readonly range: Range; readonly place: number }>();
  readonly #ranges = new Map<number, Range>();
  /** By workload: pods that wait for an address. */
  readonly #waiting = new Map<string, Set<PodRecord>>();

  /** How often an address was given out or came back. */
  changes = 0;

  constructor(core: ClusterCore) {
    this.#core = core;
  }

  /** Before the run: says which nodes can't begin. */
  start(): void {
    const { model, observer } = this.#core;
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

  /** Whether a node has a range for its pods, without which it is never Ready. */
  hasRange(node: number): boolean {
    return node < (this.#core.model.network.podAddresses?.nodes ?? Infinity);
  }

  /** Gives the pod an address, unless it has one; false: there is none left. */
  take(pod: PodRecord): boolean {
    const limits = this.#core.model.network.podAddresses;
    if (limits === undefined || pod.template.spec.hostNetwork || this.#addressOf.has(pod.id)) return true;
    const range = this.#rangeOf(pod.node);
    const isLeft = range.taken.size < limits.podsPerNode && this.#addressOf.size < limits.pods;
    if (!isLeft || !this.hasRange(pod.node)) {
      this.#wait(pod, true);
      return false;
    }
    this.#wait(pod, false);
    let place = range.last;
    do place = (place + 1) % limits.podsPerNode;
    while (range.taken.has(place));
    range.last = place;
    range.taken.set(place, pod.id);
    this.#addressOf.set(pod.id, { range, place });
    this.changes++;
    return true;
  }

  /** The pod's sandbox is gone. */
  release(pod: PodRecord): void {
    if (this.#core.model.network.podAddresses === undefined) return;
    const found = this.#addressOf.get(pod.id);
    found?.range.taken.delete(found.place);
    if (this.#addressOf.delete(pod.id)) this.changes++;
    this.#wait(pod, false);
  }

  retryUs(draw: number): Micros {
    return RETRY_US * (1 + RETRY_JITTER * draw);
  }

  /** Addresses that it holds. */
  allocationsOf(pod: PodRecord): number {
    let count = 0;
    for (const owner of this.#ranges.get(pod.node)?.taken.values() ?? []) if (owner === pod.id) count++;
    return count;
  }

  /** The address as a number of its node's range; undefined: none. */
  placeOf(pod: PodRecord): number | undefined {
    return this.#addressOf.get(pod.id)?.place;
  }

  #rangeOf(node: number): Range {
    let range = this.#ranges.get(node);
    if (range === undefined) {
      range = { taken: new Map(), last: -1 };
      this.#ranges.set(node, range);
    }
    return range;
  }

  /** Tells who reads the results, once for all pods of a workload. */
  #wait(pod: PodRecord, waits: boolean): void {
    const waiting = this.#waiting.get(pod.workload) ?? new Set<PodRecord>();
    if (waiting.has(pod) === waits) return;
    this.#waiting.set(pod.workload, waiting);
    if (waits) waiting.add(pod);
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
