import type { SchedulerView } from "./types.js";

/** After more changes it costs less to list all nodes anew than to move the list's tail for each. */
const MOST_TOUCHED = 256;

type Order = Pick<SchedulerView, "nodeOrder" | "nodePosition">;

/** The live nodes of which something holds, in order. Changes cost next to nothing until somebody asks for the list. */
export class ListedNodes {
  readonly #order: Order;
  readonly #holds: (node: number) => boolean;
  /** undefined: to be listed again. */
  #nodes: number[] | undefined;
  readonly #touched: number[] = [];

  constructor(order: Order, holds: (node: number) => boolean) {
    this.#order = order;
    this.#holds = holds;
  }

  list(): readonly number[] {
    this.#nodes ??= Array.from(this.#order.nodeOrder.filter(this.#holds));
    for (const node of this.#touched) this.#relist(this.#nodes, node);
    this.#touched.length = 0;
    return this.#nodes;
  }

  /** It may hold of this node now, or no longer. */
  touch(node: number): void {
    if (this.#nodes !== undefined && this.#touched.push(node) > MOST_TOUCHED) this.forget();
  }

  /** The order has changed. */
  forget(): void {
    this.#nodes = undefined;
    this.#touched.length = 0;
  }

  #relist(nodes: number[], node: number): void {
    const at = this.#order.nodePosition(node);
    if (at < 0) return;
    let low = 0;
    for (let high = nodes.length; low < high; ) {
      const middle = (low + high) >>> 1;
      if (this.#order.nodePosition(nodes[middle] as number) < at) low = middle + 1;
      else high = middle;
    }
    const isListed = nodes[low] === node;
    if (isListed === this.#holds(node)) return;
    if (isListed) nodes.splice(low, 1);
    else nodes.splice(low, 0, node);
  }
}
