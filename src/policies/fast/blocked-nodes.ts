/**
 * Counts the blocked nodes that have enough free capacity for a pod. A node is blocked if it rejects the pod
 * because of the pods that already run on it, for example through anti-affinity over hostnames.
 *
 * Every scheduling decision reports its number of feasible nodes, and visiting thousands of blocked nodes for
 * each pod would be slow. The plugins report blocked nodes as lists. A `BlockedSet` holds the counts for one
 * combination of such lists and one request size (CPU and memory), and is updated as pods come and go. Each
 * node has one bit per set, so a change to a node updates only the sets that contain it.
 */
import type { NodeCounts, NodeWatcher } from "./node-counts.js";
import type { NodeRows } from "./node-rows.js";
import type { ResourceQuery } from "./resource-query.js";
import type { NodeSet } from "./winners.js";

/**
 * The maximum number of cached sets of nodes that reject a pod because of the pods already on them. Beyond
 * this number, a new set replaces an old one. Each set costs one bit per node.
 */
export const MAX_SETS = 2048;
/**
 * A `BlockedSet` is the union of several lists of nodes. At most this many sets may start with the same list,
 * because each of them must be updated whenever a node of that list changes.
 */
const MAX_SETS_PER_LIST = 256;

/**
 * A set of nodes that reject a pod because of the pods already on them. It is the union of `lists`. It also
 * counts how many of its nodes have enough free capacity for the CPU and memory requests in `query`.
 */
export interface BlockedSet extends NodeSet, NodeWatcher {
  readonly id: number;
  readonly lists: readonly NodeCounts[];
  readonly query: ResourceQuery;
  /**
   * How many of these nodes have enough free capacity, according to {@link NodeRows}. The array has one entry
   * per set of equivalent nodes with the same capacity. Missing entries at the end mean 0.
   */
  readonly fittingCounts: number[];
}

export class BlockedNodes {
  readonly #rows: NodeRows;
  readonly #sets: BlockedSet[] = [];
  /**
   * Two entries per `BlockedSet`: the CPU request and the memory request for which it counts the nodes that
   * fit.
   */
  readonly #requested: number[] = [];
  readonly #byFirstList = new Map<NodeCounts | undefined, BlockedSet[]>();
  #next = 0;
  /** For each node id, a bitmap of `#words` words that says which sets contain the node. */
  #bits = new Int32Array(0);
  #words = 1;
  #nodeIdsEnd = 0;

  constructor(rows: NodeRows) {
    this.#rows = rows;
  }

  /**
   * Returns the union of these node lists, with counts of the nodes that fit the CPU and memory requests in
   * `query`. The result is valid until the next call. If the set does not exist yet, it is created, which
   * visits each of its nodes.
   */
  of(lists: readonly NodeCounts[], query: ResourceQuery): BlockedSet {
    const existing = this.#byFirstList
      .get(lists[0])
      ?.find((set) => set.query === query && areSame(set.lists, lists));
    return existing ?? this.#add([...lists], query);
  }

  /**
   * Updates the sets that contain the node after its free CPU or memory changed. `pool` identifies the set of
   * equivalent nodes with the same capacity that the node belongs to. A CPU amount of NaN means that the node
   * accepts no more pods.
   */
  changed(
    node: number,
    pool: number,
    cpuBefore: number,
    memoryBefore: number,
    cpuNow: number,
    memoryNow: number,
  ): void {
    if (node >= this.#nodeIdsEnd) return;
    // `left & -left` isolates the lowest set bit and `left &= left - 1` clears it, so the inner loop visits
    // each set that contains the node.
    for (let word = 0; word < this.#words; word++) {
      for (let left = this.#bits[node * this.#words + word] as number; left !== 0; left &= left - 1) {
        const id = 32 * word + 31 - Math.clz32(left & -left);
        const cpu = this.#requested[2 * id] as number;
        const memory = this.#requested[2 * id + 1] as number;
        const delta = +(cpu <= cpuNow && memory <= memoryNow) - +(cpu <= cpuBefore && memory <= memoryBefore);
        if (delta !== 0) addToCount(this.#sets[id] as BlockedSet, pool, delta);
      }
    }
  }

  /** Drops all sets of blocked nodes. They are rebuilt on demand. */
  reset(): void {
    for (const set of this.#sets) for (const list of set.lists) list.unwatch(set);
    this.#sets.length = 0;
    this.#byFirstList.clear();
    this.#next = 0;
    this.#bits.fill(0);
  }

  #add(lists: readonly NodeCounts[], query: ResourceQuery): BlockedSet {
    const others = this.#byFirstList.get(lists[0]) ?? [];
    const id = others.at(-MAX_SETS_PER_LIST)?.id ?? this.#next++ % MAX_SETS;
    this.#drop(id);
    if (id === 32 * this.#words) this.#resize(this.#nodeIdsEnd, 2 * this.#words);
    const set: BlockedSet = {
      id,
      lists,
      query,
      fittingCounts: [],
      has: (node) => this.#has(id, node),
      listed: (node) => this.#mark(id, node, true),
      unlisted: (node) => {
        if (lists.every((list) => list.of(node) === 0)) this.#mark(id, node, false);
      },
    };
    this.#sets[id] = set;
    this.#requested[2 * id] = query.cpuMilli;
    this.#requested[2 * id + 1] = query.memoryBytes;
    this.#byFirstList.set(lists[0], [...others, set]);
    for (const list of lists) {
      list.watch(set);
      for (const node of list.nodes) set.listed(node);
    }
    return set;
  }

  #has(id: number, node: number): boolean {
    return (
      node < this.#nodeIdsEnd && ((this.#bits[node * this.#words + (id >> 5)] as number) & (1 << id)) !== 0
    );
  }

  #mark(id: number, node: number, isIn: boolean): void {
    if (this.#has(id, node) === isIn) return;
    if (node >= this.#nodeIdsEnd) this.#resize(node + (node >> 1) + 1, this.#words);
    const at = node * this.#words + (id >> 5);
    this.#bits[at] = (this.#bits[at] as number) ^ (1 << id);
    const set = this.#sets[id] as BlockedSet;
    if (this.#rows.fits(set.query, node)) addToCount(set, this.#rows.poolOf(node), isIn ? 1 : -1);
  }

  #drop(id: number): void {
    const set = this.#sets[id];
    if (set === undefined) return;
    const others = this.#byFirstList.get(set.lists[0]) ?? [];
    others.splice(others.indexOf(set), 1);
    for (const list of set.lists) {
      list.unwatch(set);
      for (const node of list.nodes) this.#mark(id, node, false);
    }
  }

  #resize(nodeIdsEnd: number, words: number): void {
    const bits = new Int32Array(nodeIdsEnd * words);
    for (let node = 0; node < this.#nodeIdsEnd; node++)
      for (let word = 0; word < this.#words; word++)
        bits[node * words + word] = this.#bits[node * this.#words + word] as number;
    this.#bits = bits;
    this.#words = words;
    this.#nodeIdsEnd = nodeIdsEnd;
  }
}

function addToCount({ fittingCounts }: BlockedSet, pool: number, delta: number): void {
  while (fittingCounts.length <= pool) fittingCounts.push(0);
  fittingCounts[pool] = (fittingCounts[pool] as number) + delta;
}

function areSame(first: readonly NodeCounts[], others: readonly NodeCounts[]): boolean {
  return first.length === others.length && first.every((list, i) => list === others[i]);
}
