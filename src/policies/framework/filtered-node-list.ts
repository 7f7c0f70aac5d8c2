import type { SchedulerView } from "./view.ts";

/** After more changes than this, rebuilding the list costs less than inserting or removing each node. */
const MAX_TOUCHED = 256;

type Order = Pick<SchedulerView, "nodeOrder" | "nodePosition">;

/**
 * The nodes in the scheduler cache that satisfy a predicate, in node order. Changes are recorded as they
 * happen and are applied when the list is next read.
 */
export class FilteredNodeList {
  readonly #order: Order;
  readonly #predicate: (node: number) => boolean;
  /** The cached list, or undefined if it must be rebuilt. */
  #nodes: number[] | undefined;
  readonly #touched: number[] = [];

  constructor(order: Order, predicate: (node: number) => boolean) {
    this.#order = order;
    this.#predicate = predicate;
  }

  list(): readonly number[] {
    this.#nodes ??= Array.from(this.#order.nodeOrder.filter(this.#predicate));
    for (const node of this.#touched) this.#relist(this.#nodes, node);
    this.#touched.length = 0;
    return this.#nodes;
  }

  /** Records that the predicate may have changed for this node. */
  touch(node: number): void {
    if (this.#nodes !== undefined && this.#touched.push(node) > MAX_TOUCHED) this.invalidate();
  }

  /** Discards the list, for example after the node order changed. */
  invalidate(): void {
    this.#nodes = undefined;
    this.#touched.length = 0;
  }

  #relist(nodes: number[], node: number): void {
    const at = this.#order.nodePosition(node);
    if (at < 0) return;
    let low = 0;
    for (let high = nodes.length; low < high;) {
      const middle = (low + high) >>> 1;
      if (this.#order.nodePosition(nodes[middle] as number) < at) low = middle + 1;
      else high = middle;
    }
    const isListed = nodes[low] === node;
    if (isListed === this.#predicate(node)) return;
    if (isListed) nodes.splice(low, 1);
    else nodes.splice(low, 0, node);
  }
}
