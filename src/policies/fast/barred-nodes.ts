/**
 * Nodes that refuse a pod for the pods on them, as by anti-affinity over hosts. How many nodes would take a pod is part of its
 * decision: so it is kept, as pods come and go, how many of the barred ones have room.
 */
import type { NodeCounts, NodeWatcher } from "./node-counts.js";
import type { NodeRows } from "./node-rows.js";
import type { ResourceWorth } from "./resource-worth.js";
import type { NodeSet } from "./winners.js";

/** A further one takes the place of the oldest. Each costs a bit a node. */
export const MOST_SETS = 2048;
/** The same of those about one list, each of which costs time when one of its nodes changes. */
const MOST_SETS_A_LIST = 256;

/** The nodes of some lists, for pods that ask for the same. */
export interface BarredSet extends NodeSet, NodeWatcher {
  readonly id: number;
  readonly lists: readonly NodeCounts[];
  readonly worth: ResourceWorth;
  /** By pool: how many of them have room, as {@link NodeRows} has it; missing at the end: none. */
  readonly withRoom: number[];
}

export class BarredNodes {
  readonly #rows: NodeRows;
  readonly #sets: BarredSet[] = [];
  /** By set: the cpu and the memory that its pods ask for. */
  readonly #asked: number[] = [];
  readonly #byFirstList = new Map<NodeCounts | undefined, BarredSet[]>();
  #next = 0;
  /** By node id, so many words each: the sets that it is in. */
  #bits = new Int32Array(0);
  #words = 1;
  #nodeIdsEnd = 0;

  constructor(rows: NodeRows) {
    this.#rows = rows;
  }

  /** The first call about a set looks at each of its nodes. Valid until the next one. */
  of(lists: readonly NodeCounts[], worth: ResourceWorth): BarredSet {
    const known = this.#byFirstList
      .get(lists[0])
      ?.find((set) => set.worth === worth && areSame(set.lists, lists));
    return known ?? this.#add([...lists], worth);
  }

  /** As `FittingCounts.changed`, of a node of the pool with this index. */
  changed(
    node: number,
    pool: number,
    cpuBefore: number,
    memoryBefore: number,
    cpuNow: number,
    memoryNow: number,
  ): void {
    if (node >= this.#nodeIdsEnd) return;
    for (let word = 0; word < this.#words; word++) {
      for (let left = this.#bits[node * this.#words + word] as number; left !== 0; left &= left - 1) {
        const id = 32 * word + 31 - Math.clz32(left & -left);
        const cpu = this.#asked[2 * id] as number;
        const memory = this.#asked[2 * id + 1] as number;
        const by = +(cpu <= cpuNow && memory <= memoryNow) - +(cpu <= cpuBefore && memory <= memoryBefore);
        if (by !== 0) countIn(this.#sets[id] as BarredSet, pool, by);
      }
    }
  }

  /** All sets are asked about anew. */
  forget(): void {
    for (const set of this.#sets) for (const list of set.lists) list.unwatch(set);
    this.#sets.length = 0;
    this.#byFirstList.clear();
    this.#next = 0;
    this.#bits.fill(0);
  }

  #add(lists: readonly NodeCounts[], worth: ResourceWorth): BarredSet {
    const others = this.#byFirstList.get(lists[0]) ?? [];
    const id = others.at(-MOST_SETS_A_LIST)?.id ?? this.#next++ % MOST_SETS;
    this.#drop(id);
    if (id === 32 * this.#words) this.#resize(this.#nodeIdsEnd, 2 * this.#words);
    const set: BarredSet = {
      id,
      lists,
      worth,
      withRoom: [],
      has: (node) => this.#has(id, node),
      listed: (node) => this.#mark(id, node, true),
      unlisted: (node) => {
        if (lists.every((list) => list.of(node) === 0)) this.#mark(id, node, false);
      },
    };
    this.#sets[id] = set;
    this.#asked[2 * id] = worth.cpuMilli;
    this.#asked[2 * id + 1] = worth.memoryBytes;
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
    const set = this.#sets[id] as BarredSet;
    if (this.#rows.fits(set.worth, node)) countIn(set, this.#rows.poolOf(node), isIn ? 1 : -1);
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

function countIn({ withRoom }: BarredSet, pool: number, by: number): void {
  while (withRoom.length <= pool) withRoom.push(0);
  withRoom[pool] = (withRoom[pool] as number) + by;
}

function areSame(some: readonly NodeCounts[], others: readonly NodeCounts[]): boolean {
  return some.length === others.length && some.every((list, i) => list === others[i]);
}
