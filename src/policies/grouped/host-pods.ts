import type { NodeCounts } from "./node-counts.js";
import type { PodClass } from "./pod-classes.js";

const NO_NODES: readonly number[] = [];

/** How many pods of some classes are on each node. */
export class HostPods {
  /** Of a single class, whose counts are read where they are. */
  #single: NodeCounts | undefined;
  #singleByGroup: readonly number[] = NO_NODES;
  /** Otherwise by node id, 0 on all that are not listed. */
  #sums = new Int32Array(0);
  #nodes: number[] = [];
  #onEach = new Int32Array(0);
  #counts: number[] = [];

  /** Nodes that have some, each once. */
  get nodes(): readonly number[] {
    return this.#single?.nodes ?? (this.#nodes.length === 0 ? NO_NODES : this.#nodes);
  }

  /** `counts[i]`: on `nodes[i]`. */
  get counts(): readonly number[] {
    return this.#single?.counts ?? this.#counts;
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
    if (this.#single === undefined) return size;
    return group < this.#singleByGroup.length ? Math.min(size, this.#singleByGroup[group] as number) : 0;
  }

  clear(): void {
    this.#single = undefined;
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
      this.#singleByGroup = first.byGroup;
      return;
    }
    if (this.#sums.length < nodeIdsEnd) this.#sums = new Int32Array(2 * nodeIdsEnd);
    const sums = this.#sums;
    for (const { on } of classes) {
      for (let i = 0; i < on.nodes.length; i++) {
        const node = on.nodes[i] as number;
        if (sums[node] === 0) this.#nodes.push(node);
        sums[node] = (sums[node] as number) + (on.counts[i] as number);
      }
    }
    this.#counts = this.#nodes.map((node) => sums[node] as number);
  }

  /** How many are on each of these nodes; valid until the next call. */
  onEach(of: Int32Array, nodeIdsEnd: number): Int32Array {
    if (this.#onEach.length < of.length) this.#onEach = new Int32Array(2 * of.length);
    const onEach = this.#onEach;
    const single = this.#single;
    if (single === undefined || single.nodes.length > of.length) return this.onFew(of, of.length);
    if (this.#sums.length < nodeIdsEnd) this.#sums = new Int32Array(2 * nodeIdsEnd);
    const sums = this.#sums;
    for (let i = 0; i < single.nodes.length; i++)
      sums[single.nodes[i] as number] = single.counts[i] as number;
    for (let i = 0; i < of.length; i++) onEach[i] = sums[of[i] as number] as number;
    for (const node of single.nodes) sums[node] = 0;
    return onEach;
  }

  /** The same of the first `count`, by a look at these alone. */
  onFew(of: Int32Array, count: number): Int32Array {
    if (this.#onEach.length < count) this.#onEach = new Int32Array(2 * count);
    const onEach = this.#onEach;
    if (this.#single !== undefined) this.#single.ofEach(of, count, onEach);
    else for (let i = 0; i < count; i++) onEach[i] = this.on(of[i] as number);
    return onEach;
  }

  on(node: number): number {
    if (this.#single !== undefined) return this.#single.of(node);
    return this.#nodes.length === 0 ? 0 : (this.#sums[node] as number);
  }
}
