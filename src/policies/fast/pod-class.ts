import type { PodShape } from "../framework/types.js";
import { NodeCounts } from "./node-counts.js";
import type { NodeGroups } from "./node-groups.js";
import { NodeSieve } from "./node-sieve.js";
import type { Slabs } from "./slabs.js";

const enum Sifted {
  /** The counts of fewer are as near as a sieve would be. */
  FromNodes = 128,
  /** Of more it would spare few looks. */
  UpToOneIn = 8,
}

/** What the classes of a cluster share. Each decision reads counts by group: in slabs of their own they lie close together. */
export interface ClassContext {
  readonly groups: NodeGroups;
  readonly forNodes: Slabs;
  readonly forGroups: Slabs;
  readonly forSieves: Slabs;
}

/** Pods of one namespace that no selector can tell apart: with equal labels, terminating or not. Those on live nodes are counted. */
export class PodClass {
  readonly on: NodeCounts;
  /** Groups of nodes from this one on have none. Read only. */
  groupsEnd = 0;
  /** None of them has, or had, a lower one. Kept by who sorts shapes into classes. */
  lowestPriority = Number.POSITIVE_INFINITY;
  /** Counts by group, from `#start` on. */
  #words: Int32Array;
  #start = 0;
  /** All nodes that have some pass it, as long as changes are left; then it is made anew for whoever asks. */
  readonly #sieve: NodeSieve;
  #changesLeft = 0;
  #space = 0;
  readonly #context: ClassContext;
  /** Of the first pod; what else it says is not all pods'. */
  readonly shape: PodShape;
  readonly terminating: boolean;

  constructor(shape: PodShape, terminating: boolean, context: ClassContext) {
    this.shape = shape;
    this.terminating = terminating;
    this.on = new NodeCounts(context.forNodes);
    this.#sieve = new NodeSieve(context.forSieves);
    this.#context = context;
    this.#words = context.forGroups.words;
  }

  inGroup(group: number): number {
    return group < this.groupsEnd ? (this.#words[this.#start + group] as number) : 0;
  }

  /** As `on.of`, for who knows the node's group and asks about several, most of which have none. */
  onNode(node: number, group: number): number {
    if (this.#changesLeft === 0) {
      const { size } = this.on;
      if (size < Sifted.FromNodes || size * Sifted.UpToOneIn > this.#context.groups.of.length)
        return this.on.of(node);
      this.#sift();
    }
    return this.#sieve.passes(node, group) ? this.on.of(node) : 0;
  }

  /** A pod comes to a node of the group, or leaves it. */
  count(node: number, group: number, delta: 1 | -1): void {
    this.#addTo(group, delta);
    this.on.add(node, delta);
    if (this.#changesLeft === 0) return;
    this.#changesLeft--;
    if (delta > 0) this.#sieve.add(node, group);
  }

  /** The nodes are in other groups than before. */
  regroup(): void {
    this.#words.fill(0, this.#start, this.#start + this.groupsEnd);
    this.groupsEnd = 0;
    this.#changesLeft = 0;
    this.#forEach((_, group, pods) => this.#addTo(group, pods));
  }

  #sift(): void {
    const { size } = this.on;
    let most = 0;
    for (let group = 0; group < this.groupsEnd; group++) most = Math.max(most, this.inGroup(group));
    this.#sieve.clear(size, Math.min(size, most));
    this.#forEach((node, group) => this.#sieve.add(node, group));
    this.#changesLeft = size;
  }

  #forEach(visit: (node: number, group: number, pods: number) => void): void {
    const { of } = this.#context.groups;
    for (let turn = 0, { turns } = this.on; turn < turns; turn++) {
      const node = this.on.nodeAt(turn);
      if (node >= 0) visit(node, of[node] as number, this.on.countAt(turn));
    }
  }

  #addTo(group: number, pods: number): void {
    if (group >= this.groupsEnd) this.#reach(group + 1);
    this.#words[this.#start + group] = (this.#words[this.#start + group] as number) + pods;
  }

  #reach(groupsEnd: number): void {
    if (groupsEnd > this.#space) {
      const before = this.#words.subarray(this.#start, this.#start + this.groupsEnd);
      this.#space = Math.max(groupsEnd, 2 * this.#space);
      this.#start = this.#context.forGroups.take(this.#space);
      this.#words = this.#context.forGroups.words;
      this.#words.set(before, this.#start);
    }
    this.groupsEnd = groupsEnd;
  }
}
