/**
 * The eight workers that keep the NoSchedule taints of nodes in line with the nodes' conditions
 * (doNodeProcessingPassWorker). They act as soon as they observe a change, subject only to the rate limit of
 * the controller's API client.
 *
 * The real controller logs a failed update and does not retry it ("TODO: Add nodeName back to the queue" in
 * release 1.36). The taints then stay wrong until the Node is next updated, at the latest by its kubelet's
 * next status report.
 */
import type { Micros } from "../../base/units/time.ts";
import type { ClusterCore } from "../core.ts";
import type { NodeLeases } from "./leases.ts";
import { noScheduleDifference, type ObservedNode } from "./node-taints.ts";
import type { TaintPatcher } from "./taint-patcher.ts";

const WORKERS = 8;

export class NoScheduleWorkers {
  readonly #core: ClusterCore;
  readonly #leases: NodeLeases;
  readonly #patcher: TaintPatcher;
  readonly #observedNode: (node: number) => ObservedNode;
  /** The FIFO queue of nodes to process, without duplicates. */
  readonly #queue = new Set<number>();
  /** Nodes whose taints are being written. A further change to such a node waits in the queue. */
  readonly #busy = new Set<number>();
  /**
   * Nodes whose taint update failed, each with the time of its kubelet's next status report (Infinity while
   * the kubelet is down).
   */
  readonly #stale = new Map<number, Micros>();
  #generation = 0;

  constructor(
    core: ClusterCore,
    leases: NodeLeases,
    patcher: TaintPatcher,
    observedNode: (node: number) => ObservedNode,
  ) {
    this.#core = core;
    this.#leases = leases;
    this.#patcher = patcher;
    this.#observedNode = observedNode;
    leases.onReported((node) => {
      if (this.#stale.has(node)) this.add(node);
    });
  }

  /** Queues a node whose Node object was updated. */
  add(node: number): void {
    this.#stale.delete(node);
    this.#queue.add(node);
    this.#next();
  }

  /** Drops all work when the controller's process ends. */
  stop(): void {
    this.#queue.clear();
    this.#busy.clear();
    this.#stale.clear();
    this.#generation++;
  }

  /**
   * Queues a node with stale taints if its kubelet's status report has succeeded. Handles the
   * `node-reported` event, which arrives late if the process was paused at that time.
   */
  reported(node: number, generation: number): void {
    const dueUs = this.#stale.get(node) ?? Number.POSITIVE_INFINITY;
    if (generation !== this.#generation || dueUs > this.#core.sim.now) return;
    if (this.#leases.reports(node).lastUs >= dueUs) this.add(node);
    else this.#markStale(node);
  }

  #markStale(node: number): void {
    const { sim } = this.#core;
    const { nextUs } = this.#leases.reports(node);
    this.#stale.set(node, nextUs);
    if (Number.isFinite(nextUs)) sim.schedule(nextUs, sim.kinds["node-reported"], node, this.#generation);
  }

  #next(): void {
    for (const node of this.#queue) {
      if (this.#busy.size >= WORKERS) return;
      if (this.#busy.has(node)) continue;
      this.#queue.delete(node);
      this.#reconcile(node);
    }
  }

  /** Adds and then removes taints, with one patch each (SwapNodeControllerTaint). */
  #reconcile(node: number): void {
    const { add, remove } = noScheduleDifference(this.#observedNode(node));
    if (add.length === 0 && remove.length === 0) return;
    this.#busy.add(node);
    const finish = (ok: boolean): void => {
      this.#busy.delete(node);
      if (!ok && !this.#queue.has(node)) this.#markStale(node);
      this.#next();
    };
    const removeRest = (ok: boolean): void => {
      if (ok && remove.length > 0) this.#patcher.patch(node, { remove }, finish);
      else finish(ok);
    };
    if (add.length > 0) this.#patcher.patch(node, { add }, removeRest);
    else removeRest(true);
  }
}
