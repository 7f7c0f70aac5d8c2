/**
 * Eight workers that keep the NoSchedule taints of nodes at what their conditions say (doNodeProcessingPassWorker):
 * at once after a change is seen, and not limited but by the controller's client.
 *
 * What fails is logged and forgotten ("TODO: Add nodeName back to the queue", release 1.36): the taints stay wrong until the
 * next update of the Node, which is its kubelet's next status report where nothing else changes.
 */
import type { Micros } from "../../base/units/time.js";
import type { ClusterCore } from "../core.js";
import type { LeaseBook } from "./leases.js";
import { noScheduleDifference, type SeenNode } from "./node-taints.js";
import type { TaintPatcher } from "./taint-patcher.js";

const WORKERS = 8;

export class NoScheduleWorkers {
  readonly #core: ClusterCore;
  readonly #leases: LeaseBook;
  readonly #patcher: TaintPatcher;
  readonly #see: (node: number) => SeenNode;
  /** Waiting, first come first served, each once. */
  readonly #queue = new Set<number>();
  /** Being written: a change in the meantime waits. */
  readonly #busy = new Set<number>();
  /** Left with wrong taints, and when its kubelet next tries to report; Infinity: it is off. */
  readonly #left = new Map<number, Micros>();
  #generation = 0;

  constructor(core: ClusterCore, leases: LeaseBook, patcher: TaintPatcher, see: (node: number) => SeenNode) {
    this.#core = core;
    this.#leases = leases;
    this.#patcher = patcher;
    this.#see = see;
    leases.onReported((node) => {
      if (this.#left.has(node)) this.add(node);
    });
  }

  /** The Node was updated. */
  add(node: number): void {
    this.#left.delete(node);
    this.#queue.add(node);
    this.#next();
  }

  /** The process died, its client with it. */
  stop(): void {
    this.#queue.clear();
    this.#busy.clear();
    this.#left.clear();
    this.#generation++;
  }

  /** Handler of `node-reported`: the kubelet of a node that was left tries to report. */
  reported(node: number, generation: number): void {
    const { now } = this.#core.sim;
    if (generation !== this.#generation || this.#left.get(node) !== now) return;
    if (this.#leases.reports(node).lastUs === now) this.add(node);
    else this.#leave(node);
  }

  #leave(node: number): void {
    const { sim } = this.#core;
    const { nextUs } = this.#leases.reports(node);
    this.#left.set(node, nextUs);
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

  /** Adds and removals are a patch each, the second only after the first (SwapNodeControllerTaint). */
  #reconcile(node: number): void {
    const { add, remove } = noScheduleDifference(this.#see(node));
    if (add.length === 0 && remove.length === 0) return;
    this.#busy.add(node);
    const finish = (ok: boolean): void => {
      this.#busy.delete(node);
      if (!ok && !this.#queue.has(node)) this.#leave(node);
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
