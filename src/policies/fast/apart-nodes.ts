import type { BarredSet } from "./barred-nodes.js";
import type { NodeCounts } from "./node-counts.js";
import type { Pool } from "./pool.js";
import type { ResourcePools } from "./resource-pools.js";
import type { ResourceWorth } from "./resource-worth.js";
import type { Candidates, NodeSet } from "./winners.js";

/** Fewer refusing nodes cost less to look at than to keep count of; so do those of more classes, which are others from pod to pod. */
const KEPT_FROM_NODES = 48;
const KEPT_UP_TO_CLASSES = 8;

/** The nodes that no sample of their group stands for in one attempt: by the pods on them a rule refuses them, or judges each. */
export class ApartNodes implements NodeSet {
  /** Those that are judged one by one and have room, after {@link takeFrom}. */
  readonly alone: number[] = [];
  /** All of them are in these lists, some in several. */
  readonly lists: NodeCounts[] = [];
  /** Their lengths together. */
  listed = 0;
  readonly #refusing = new Set<NodeCounts>();
  readonly #pools: ResourcePools;
  /** Where count is kept of those that refuse. The others are marked, by node id. */
  #barred: BarredSet | undefined;
  #isMarked = new Uint8Array(0);
  readonly #marked: number[] = [];

  constructor(pools: ResourcePools) {
    this.#pools = pools;
  }

  /** undefined where there are none: then nobody needs to ask. */
  get ifAny(): NodeSet | undefined {
    return this.lists.length === 0 ? undefined : this;
  }

  /** For the next attempt. */
  clear(nodeIdsEnd: number): void {
    if (this.#isMarked.length < nodeIdsEnd) this.#isMarked = new Uint8Array(2 * nodeIdsEnd);
    if (this.lists.length === 0) return;
    for (const node of this.#marked) this.#isMarked[node] = 0;
    this.#marked.length = 0;
    this.alone.length = 0;
    this.lists.length = 0;
    this.listed = 0;
    this.#refusing.clear();
    this.#barred = undefined;
  }

  readonly add = (list: NodeCounts, areRefused: boolean): void => {
    if (list.size === 0) return;
    this.lists.push(list);
    this.listed += list.size;
    if (areRefused) this.#refusing.add(list);
  };

  /** Is it known that all these nodes refuse the pod? */
  readonly refuse = (list: NodeCounts): boolean => this.#refusing.size > 0 && this.#refusing.has(list);

  /** After {@link takeFrom}. */
  has(node: number): boolean {
    return (this.#marked.length > 0 && this.#isMarked[node] === 1) || this.#barred?.has(node) === true;
  }

  /** Sets `marks[i]` to whether it {@link has} the i-th. */
  mark({ nodes, count }: Candidates, marks: Uint8Array): void {
    for (let i = 0; i < count; i++) marks[i] = +this.has(nodes[i] as number);
  }

  /** Takes those that have room for the pod from `counts`, by group. False where more than `most` would have to be looked at. */
  takeFrom(counts: Int32Array, worth: ResourceWorth, most: number): boolean {
    return this.lists.length === 0 || this.#takeListed(counts, worth, most);
  }

  /** By itself: a function with closures allocates for them even where it returns at once. */
  #takeListed(counts: Int32Array, worth: ResourceWorth, most: number): boolean {
    const pools = this.#pools;
    const refusing = [...this.#refusing];
    if (refusing.length <= KEPT_UP_TO_CLASSES && refusing.some(({ size }) => size >= KEPT_FROM_NODES)) {
      this.#barred = pools.room.barred.of(refusing, worth);
      this.#barred.withRoom.forEach((count, pool) => {
        const { group } = pools.all[pool] as Pool;
        counts[group] = (counts[group] as number) - count;
      });
    } else if (!refusing.every((list) => this.#single(list, most))) return false;
    const marked = this.#marked;
    const refused = marked.length;
    if (!this.lists.every((list) => this.refuse(list) || this.#single(list, most))) return false;
    for (let i = 0; i < marked.length; i++) {
      const node = marked[i] as number;
      if (!pools.rows.fits(worth, node)) continue;
      const { group } = pools.poolOf(node) as Pool;
      counts[group] = (counts[group] as number) - 1;
      if (i >= refused) this.alone.push(node);
    }
    return true;
  }

  /** Those that are known to refuse the pod though they have room, after {@link takeFrom}. */
  refusedWithRoom(worth: ResourceWorth): number[] {
    if (this.#refusing.size === 0 || this.#barred?.withRoom.every((count) => count === 0) === true) return [];
    const found = new Set<number>();
    for (const { nodes } of this.#refusing)
      for (const node of nodes) if (this.#pools.rows.fits(worth, node)) found.add(node);
    return [...found];
  }

  #single({ nodes }: NodeCounts, most: number): boolean {
    if (nodes.length > most) return false;
    for (const node of nodes) {
      if (this.has(node)) continue;
      this.#isMarked[node] = 1;
      this.#marked.push(node);
    }
    return this.#marked.length <= most;
  }
}
