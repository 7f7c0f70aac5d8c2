/**
 * Nodes that refuse a pod for the pods on them, as by anti-affinity over hosts. How many nodes would take a pod is part of its
 * decision: so it is kept, as pods come and go, how many of the barred ones have room.
 */
import { clearBit, hasBit, setBit } from "../../units/bits.js";
import { withLength } from "../../units/columns.js";
import type { NodeCounts, NodeWatcher } from "./node-counts.js";
import type { NodeRows } from "./node-rows.js";
import type { ResourceWorth } from "./resource-worth.js";
import type { NodeSet } from "./winners.js";

/** Words with a bit for each set that is kept; a further set takes the place of the oldest. */
const WORDS = 8;
const MOST_SETS = 32 * WORDS;

/** The nodes of some lists, for pods that ask for the same. */
export interface BarredSet extends NodeSet, NodeWatcher {
  readonly lists: readonly NodeCounts[];
  readonly worth: ResourceWorth;
  /** By pool: how many of them have room, as {@link NodeRows} has it; missing at the end: none. */
  readonly withRoom: number[];
}

export class BarredNodes {
  readonly #rows: NodeRows;
  readonly #sets: BarredSet[] = [];
  #next = 0;
  /** By node id, {@link WORDS} each: the sets that it is in. */
  #bits = new Int32Array(0);

  constructor(rows: NodeRows) {
    this.#rows = rows;
  }

  /** The first call about a set looks at each of its nodes. Valid until the next one. */
  of(lists: readonly NodeCounts[], worth: ResourceWorth): BarredSet {
    const known = this.#sets.find((set) => set.worth === worth && areSame(set.lists, lists));
    if (known !== undefined) return known;
    const id = this.#next;
    this.#next = (id + 1) % MOST_SETS;
    this.#drop(id);
    const set: BarredSet = {
      lists: [...lists],
      worth,
      withRoom: [],
      has: (node) => node * WORDS < this.#bits.length && hasBit(this.#bits, node * MOST_SETS + id),
      listed: (node) => this.#mark(id, node, true),
      unlisted: (node) =>
        this.#mark(
          id,
          node,
          set.lists.some((list) => list.of(node) > 0),
        ),
    };
    this.#sets[id] = set;
    for (const list of lists) {
      list.watch(set);
      for (const node of list.nodes) set.listed(node);
    }
    return set;
  }

  /** Takes a node out of the counts (-1) before its room changes, and puts it back (1) after that. */
  count(node: number, by: 1 | -1): void {
    if (node * WORDS >= this.#bits.length) return;
    for (let word = 0; 32 * word < this.#sets.length; word++) {
      for (let left = this.#bits[node * WORDS + word] as number; left !== 0; left &= left - 1)
        this.#countIn(this.#sets[32 * word + 31 - Math.clz32(left & -left)] as BarredSet, node, by);
    }
  }

  /** All sets are asked about anew. */
  forget(): void {
    for (let id = 0; id < this.#sets.length; id++) this.#drop(id);
    this.#sets.length = 0;
    this.#next = 0;
  }

  #mark(id: number, node: number, isIn: boolean): void {
    const set = this.#sets[id] as BarredSet;
    if (set.has(node) === isIn) return;
    if (node * WORDS >= this.#bits.length) this.#bits = withLength(this.#bits, 2 * (node + 1) * WORDS);
    if (isIn) setBit(this.#bits, node * MOST_SETS + id);
    else clearBit(this.#bits, node * MOST_SETS + id);
    this.#countIn(set, node, isIn ? 1 : -1);
  }

  #countIn({ worth, withRoom }: BarredSet, node: number, by: number): void {
    if (!this.#rows.fits(worth, node)) return;
    const pool = this.#rows.poolOf(node);
    while (withRoom.length <= pool) withRoom.push(0);
    withRoom[pool] = (withRoom[pool] as number) + by;
  }

  #drop(id: number): void {
    const set = this.#sets[id];
    if (set === undefined) return;
    for (const list of set.lists) {
      list.unwatch(set);
      for (const node of list.nodes) clearBit(this.#bits, node * MOST_SETS + id);
    }
  }
}

function areSame(some: readonly NodeCounts[], others: readonly NodeCounts[]): boolean {
  return some.length === others.length && some.every((list, i) => list === others[i]);
}
