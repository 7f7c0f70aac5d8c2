import type { NodeCounts } from "./node-counts.js";
import type { PodClass } from "./pod-class.js";

const NO_NODES: readonly number[] = [];

/** How many pods of some classes are on each node. */
export class HostPods {
  /** Of a single class, whose counts are read where they are. */
  #single: NodeCounts | undefined;
  #singleClass: PodClass | undefined;
  /** Otherwise by node id, 0 on all that are not listed. */
  #sums = new Int32Array(0);
  #nodes: number[] = [];
  #onEach = new Int32Array(0);
  #counts: number[] = [];

  /** Nodes that have some, each once. */
  get nodes(): readonly number[] {
    return this.#single?.nodes ?? (this.#nodes.length === 0 ? NO_NODES : this.#nodes);
  }

  /** These three as those of {@link NodeCounts}. */
  countAt(place: number): number {
    return this.#single?.countAt(place) ?? (this.#counts[place] as number);
  }

  get turns(): number {
    return this.#single?.turns ?? this.#nodes.length;
  }

  nodeAt(turn: number): number {
    return this.#single?.nodeAt(turn) ?? (this.#nodes[turn] as number);
  }

  /** Do nodes with more come first? */
  get isSorted(): boolean {
    return this.#single !== undefined;
  }

  /** How many nodes have some. */
  get size(): number {
    return this.#single?.size ?? this.#nodes.length;
  }

  /** On the node that has most. */
  get most(): number {
    return this.#single?.most ?? this.#counts.reduce((most, count) => Math.max(most, count), 0);
  }

  get isEmpty(): boolean {
    return this.size === 0;
  }

  /** No more nodes of the group have some. */
  mostNodesIn(group: number): number {
    const { size } = this;
    return Math.min(size, this.#singleClass?.inGroup(group) ?? size);
  }

  clear(): void {
    this.#single = undefined;
    this.#singleClass = undefined;
    if (this.#nodes.length === 0) return;
    for (const node of this.#nodes) this.#sums[node] = 0;
    this.#nodes = [];
    this.#counts = [];
  }

  /** Valid until pods come or go. */
  set(classes: readonly PodClass[], nodeIdsEnd: number): void {
    this.clear();
    const first = classes[0];
    if (first === undefined) return;
    if (classes.length === 1) {
      this.#single = first.on;
      this.#singleClass = first;
      return;
    }
    if (this.#sums.length < nodeIdsEnd) this.#sums = new Int32Array(2 * nodeIdsEnd);
    const sums = this.#sums;
    for (const { on } of classes) {
      const { nodes } = on;
      for (let i = 0; i < nodes.length; i++) {
        const node = nodes[i] as number;
        if (sums[node] === 0) this.#nodes.push(node);
        sums[node] = (sums[node] as number) + on.countAt(i);
      }
    }
    this.#counts = this.#nodes.map((node) => sums[node] as number);
  }

  /** How many are on each of these nodes; valid until the next call. */
  onEach(of: Int32Array, groupOf: Int32Array, nodeIdsEnd: number): Int32Array {
    if (this.#onEach.length < of.length) this.#onEach = new Int32Array(2 * of.length);
    const onEach = this.#onEach;
    const single = this.#single;
    if (single === undefined || single.size > of.length) {
      for (let i = 0; i < of.length; i++) onEach[i] = this.on(of[i] as number, groupOf[i] as number);
      return onEach;
    }
    if (this.#sums.length < nodeIdsEnd) this.#sums = new Int32Array(2 * nodeIdsEnd);
    const sums = this.#sums;
    const { nodes } = single;
    for (let i = 0; i < nodes.length; i++) sums[nodes[i] as number] = single.countAt(i);
    for (let i = 0; i < of.length; i++) onEach[i] = sums[of[i] as number] as number;
    for (const node of nodes) sums[node] = 0;
    return onEach;
  }

  on(node: number, group: number): number {
    if (this.#singleClass !== undefined) return this.#singleClass.onNode(node, group);
    return this.#nodes.length === 0 ? 0 : (this.#sums[node] as number);
  }
}
