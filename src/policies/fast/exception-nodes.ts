/**
 * Tracks the nodes that need individual treatment in one scheduling attempt. Plugins normally run on only one
 * node of each group of equivalent nodes, and the result applies to the whole group. But a node may get a
 * different result because of the pods or volumes on it, for example through anti-affinity over hostnames.
 *
 * The plugins report such nodes as lists. The reported nodes that have enough free capacity are subtracted
 * from their group's count of nodes that fit the pod. They are then filtered individually, unless they are
 * already known to reject the pod.
 */
import type { BlockedSet } from "./blocked-nodes.js";
import type { NodeCounts } from "./node-counts.js";
import type { Pool } from "./pool.js";
import type { ResourcePools } from "./resource-pools.js";
import type { ResourceQuery } from "./resource-query.js";
import type { Candidates, NodeSet } from "./winners.js";

/**
 * Nodes that are known to reject the pod are counted incrementally (see blocked-nodes.ts) only if one list
 * has at least MIN_TRACKED_NODES nodes and there are at most MAX_TRACKED_LISTS lists. Short lists are cheaper
 * to visit, and a large combination of lists seldom recurs for another pod.
 */
const MIN_TRACKED_NODES = 48;
const MAX_TRACKED_LISTS = 8;

export class ExceptionNodes implements NodeSet {
  /**
   * The nodes that have enough free capacity and must be filtered individually, not with the result shared by
   * their group of equivalent nodes. Filled by {@link subtractFrom}.
   */
  readonly individual: number[] = [];
  /**
   * Lists of the nodes for which a plugin's result may differ from the result for their group of equivalent
   * nodes. A node may be in several lists.
   */
  readonly lists: NodeCounts[] = [];
  /** The total length of the lists. */
  listed = 0;
  readonly #rejectingLists = new Set<NodeCounts>();
  readonly #pools: ResourcePools;
  /**
   * The nodes that are known to reject the pod, if they are counted incrementally (see blocked-nodes.ts). All
   * other nodes in {@link lists} are flagged in `#isMarked`, which is indexed by node id.
   */
  #blocked: BlockedSet | undefined;
  #isMarked = new Uint8Array(0);
  readonly #marked: number[] = [];

  constructor(pools: ResourcePools) {
    this.#pools = pools;
  }

  /** This set, or undefined if it is empty, so that callers can skip the lookups. */
  get ifNotEmpty(): NodeSet | undefined {
    return this.lists.length === 0 ? undefined : this;
  }

  /** Empties the set for the next attempt. */
  clear(nodeIdsEnd: number): void {
    if (this.#isMarked.length < nodeIdsEnd) this.#isMarked = new Uint8Array(2 * nodeIdsEnd);
    if (this.lists.length === 0) return;
    for (const node of this.#marked) this.#isMarked[node] = 0;
    this.#marked.length = 0;
    this.individual.length = 0;
    this.lists.length = 0;
    this.listed = 0;
    this.#rejectingLists.clear();
    this.#blocked = undefined;
  }

  readonly add = (list: NodeCounts, areRejected: boolean): void => {
    if (list.size === 0) return;
    this.lists.push(list);
    this.listed += list.size;
    if (areRejected) this.#rejectingLists.add(list);
  };

  /** Returns true if all nodes of the list are known to reject the pod. */
  readonly isRejecting = (list: NodeCounts): boolean =>
    this.#rejectingLists.size > 0 && this.#rejectingLists.has(list);

  /**
   * Returns true if a plugin reported that the node may differ from its group of equivalent nodes. Call
   * {@link subtractFrom} first.
   */
  has(node: number): boolean {
    return (this.#marked.length > 0 && this.#isMarked[node] === 1) || this.#blocked?.has(node) === true;
  }

  /**
   * Sets `marks[i]` to 1 if the i-th candidate node may differ from its group of equivalent nodes, and to 0
   * otherwise.
   */
  mark({ nodes, count }: Candidates, marks: Uint8Array): void {
    for (let i = 0; i < count; i++) marks[i] = +this.has(nodes[i] as number);
  }

  /**
   * `counts` holds the number of nodes with enough free capacity in each group of equivalent nodes. This
   * method subtracts the nodes that may differ from their group. Returns false if that would visit more than
   * `maxNodes` nodes.
   */
  subtractFrom(counts: Int32Array, query: ResourceQuery, maxNodes: number): boolean {
    return this.lists.length === 0 || this.#subtractListed(counts, query, maxNodes);
  }

  /**
   * This code is split from `subtractFrom` for speed. It contains closures, and V8 would allocate their
   * context on every call, even when the plugins reported no nodes.
   */
  #subtractListed(counts: Int32Array, query: ResourceQuery, maxNodes: number): boolean {
    const pools = this.#pools;
    const rejectingLists = [...this.#rejectingLists];
    if (
      rejectingLists.length <= MAX_TRACKED_LISTS &&
      rejectingLists.some(({ size }) => size >= MIN_TRACKED_NODES)
    ) {
      this.#blocked = pools.capacityCounts.blocked.of(rejectingLists, query);
      this.#blocked.fittingCounts.forEach((count, pool) => {
        const { group } = pools.all[pool] as Pool;
        counts[group] = (counts[group] as number) - count;
      });
    } else if (!rejectingLists.every((list) => this.#markAll(list, maxNodes))) return false;
    const marked = this.#marked;
    const rejectedEnd = marked.length;
    if (!this.lists.every((list) => this.isRejecting(list) || this.#markAll(list, maxNodes))) return false;
    for (let i = 0; i < marked.length; i++) {
      const node = marked[i] as number;
      if (!pools.rows.fits(query, node)) continue;
      const { group } = pools.poolOf(node) as Pool;
      counts[group] = (counts[group] as number) - 1;
      if (i >= rejectedEnd) this.individual.push(node);
    }
    return true;
  }

  /**
   * Returns the nodes that have enough free capacity but are known to reject the pod. Valid after {@link
   * subtractFrom}.
   */
  rejectedDespiteFitting(query: ResourceQuery): number[] {
    if (
      this.#rejectingLists.size === 0 ||
      this.#blocked?.fittingCounts.every((count) => count === 0) === true
    )
      return [];
    const found = new Set<number>();
    for (const { nodes } of this.#rejectingLists)
      for (const node of nodes) if (this.#pools.rows.fits(query, node)) found.add(node);
    return [...found];
  }

  #markAll({ nodes }: NodeCounts, maxNodes: number): boolean {
    if (nodes.length > maxNodes) return false;
    for (const node of nodes) {
      if (this.has(node)) continue;
      this.#isMarked[node] = 1;
      this.#marked.push(node);
    }
    return this.#marked.length <= maxNodes;
  }
}
