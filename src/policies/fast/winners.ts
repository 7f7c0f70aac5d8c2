import { withLength } from "../../base/units/columns.js";
import type { SchedulerCache } from "../framework/cache.js";
import { kthSmallest } from "./kth-node.js";
import { Entry } from "./layout.js";

/** Some nodes. */
export interface NodeSet {
  has(node: number): boolean;
}

/** So many places of the order of nodes from one on, around. */
export interface Stretch {
  readonly start: number;
  readonly looked: number;
  /** Is this live node at one of them? */
  includes(node: number): boolean;
  hasPlace(place: number): boolean;
}

/** The first `count` nodes, each with its group. */
export interface Candidates {
  readonly count: number;
  readonly nodes: Int32Array;
  readonly groups: Int32Array;
}

/** What nodes are worth less than the best of their group with the same resources. */
export interface Deduction {
  /** Of nodes in none of them it is 0. */
  readonly lists: readonly (readonly number[])[];
  /** Their lengths together. */
  readonly listed: number;
  /** Never below 0. */
  of(node: number): number;
  /** Sets `marks[i]` to 1 where the i-th is worth less. They take the pod, and no search is under way. */
  mark(candidates: Candidates, marks: Uint8Array): void;
  /** Samples may be overrated: any node may be worth less, and only {@link mark} knows. */
  readonly isRough: boolean;
}

/** Nodes among which chance decides, or a rule for equals. */
export interface EquallyGood {
  readonly count: number;
  /** The `k`-th from 0, in the order of nodes, counted from the place `start` and around. Called once. */
  nth(k: number, start: number): number;
  /** All of them, in no order. */
  all(): Int32Array;
}

const UNKNOWN = -1;
/** No score of resources is as high. */
const OUT_OF_REACH = 2 ** 29;

/** The nodes of the best total so far in one search. */
export class Winners {
  best = Number.NEGATIVE_INFINITY;
  count = 0;
  /** The first `count`, in no order. */
  nodes = new Int32Array(64);
  /** Their places in the order of nodes, or {@link UNKNOWN}. */
  places = new Int32Array(64);
  /** Their groups, as far as {@link areOf} was told. */
  groups = new Int32Array(64);
  /** All 0 between calls. */
  #marks = new Uint8Array(0);
  /** The search leaves these to others. */
  #leftOut: NodeSet | undefined;
  #less: Deduction | undefined;
  /** Entries of leaves that stand elsewhere do not count. */
  #within: Stretch | undefined;
  /** None of these three has to be asked. */
  #isPlain = true;

  begin(leftOut: NodeSet | undefined, less: Deduction | undefined, within?: Stretch): void {
    this.best = Number.NEGATIVE_INFINITY;
    this.count = 0;
    this.#leftOut = leftOut;
    this.#less = less;
    this.#within = within;
    this.#isPlain = (leftOut ?? less ?? within) === undefined;
  }

  /** Valid until the next search. */
  all(): Int32Array {
    return this.nodes.subarray(0, this.count);
  }

  /** `total`: as others of its group have it with the same resources. */
  offer(node: number, total: number, place = UNKNOWN): void {
    if (total < this.best || this.#leftOut?.has(node) === true) return;
    this.take(node, this.#less === undefined ? total : total - this.#less.of(node), place);
  }

  /** The score that nodes need which are worth so much without their resources. */
  leastScore(own: number): number {
    const lead = this.best - own;
    if (lead > OUT_OF_REACH) return OUT_OF_REACH;
    return lead > 0 ? lead | 0 : 0;
  }

  /** Offers entries of a leaf as `ShareJudge.scoreEach` lists them; their totals are `own` and their scores. */
  offerEach(entries: Int32Array, scored: Int32Array, end: number, own: number): void {
    let least = this.leastScore(own);
    if (!this.#isPlain) {
      for (let i = 0; i < end; i += 2) {
        const score = scored[i + 1] as number;
        if (score >= least) this.#offerEntry(entries, scored[i] as number, own + score);
      }
      return;
    }
    this.#reserve(end);
    const { nodes, places } = this;
    for (let i = 0; i < end; i += 2) {
      const at = scored[i] as number;
      const score = scored[i + 1] as number;
      if (score < least) continue;
      if (own + score > this.best) {
        least = score;
        this.best = own + score;
        this.count = 0;
      }
      nodes[this.count] = entries[at + Entry.Node] as number;
      places[this.count++] = entries[at + Entry.Place] as number;
    }
  }

  /** Offers `count` entries in a row that all have one total, which is not below the best. */
  offerAll(entries: Int32Array, from: number, count: number, total: number): void {
    const end = from + count * Entry.Size;
    if (!this.#isPlain) {
      for (let at = from; at < end; at += Entry.Size) this.#offerEntry(entries, at, total);
      return;
    }
    this.#reserve(count);
    const { nodes, places } = this;
    let found = total > this.best ? 0 : this.count;
    for (let at = from | 0; at < end; at += Entry.Size) {
      nodes[found] = entries[at + Entry.Node] as number;
      places[found++] = entries[at + Entry.Place] as number;
    }
    this.count = found;
    this.best = total;
  }

  /** Those from this one on are of the group. */
  areOf(group: number, from: number): void {
    for (let i = from; i < this.count; i++) this.groups[i] = group;
  }

  /** Leaves out those that are marked. False where nobody is left. */
  drop(worse: Pick<Deduction, "mark">): boolean {
    const { nodes, places } = this;
    if (this.#marks.length < this.count) this.#marks = new Uint8Array(nodes.length);
    const marks = this.#marks;
    worse.mark(this, marks);
    let kept = 0;
    for (let i = 0; i < this.count; i++) {
      places[kept] = places[i] as number;
      nodes[kept] = nodes[i] as number;
      this.groups[kept] = this.groups[i] as number;
      kept += 1 - (marks[i] as number);
      marks[i] = 0;
    }
    this.count = kept;
    return kept > 0;
  }

  take(node: number, total: number, place = UNKNOWN): void {
    if (total < this.best) return;
    if (total > this.best) {
      this.best = total;
      this.count = 0;
    }
    this.#reserve(1);
    this.places[this.count] = place;
    this.nodes[this.count++] = node;
  }

  #offerEntry(entries: Int32Array, at: number, total: number): void {
    const place = entries[at + Entry.Place] as number;
    if (this.#within?.hasPlace(place) !== false) this.offer(entries[at + Entry.Node] as number, total, place);
  }

  #reserve(more: number): void {
    if (this.count + more <= this.nodes.length) return;
    this.nodes = withLength(this.nodes, 2 * (this.count + more));
    this.groups = withLength(this.groups, this.nodes.length);
    this.places = withLength(this.places, this.nodes.length);
  }
}

/** The winners of a search as its result. */
export class ListedEquals implements EquallyGood {
  readonly #cache: SchedulerCache;
  readonly #winners: Winners;

  constructor(cache: SchedulerCache, winners: Winners) {
    this.#cache = cache;
    this.#winners = winners;
  }

  get count(): number {
    return this.#winners.count;
  }

  nth(k: number, start: number): number {
    const { nodes, places, count } = this.#winners;
    if (count === 1) return nodes[0] as number;
    const { nodeOrder } = this.#cache;
    const total = nodeOrder.length;
    for (let i = 0; i < count; i++) {
      const known = places[i] as number;
      const distance = (known === UNKNOWN ? this.#cache.nodePosition(nodes[i] as number) : known) - start;
      places[i] = distance + (total & (distance >> 31));
    }
    return nodeOrder[(kthSmallest(places, count, k, total) + start) % total] as number;
  }

  all(): Int32Array {
    return this.#winners.all();
  }
}
