import type { NodeCounts } from "./node-counts.js";
import type { PodClass } from "./pod-class.js";

const NO_NODES: readonly number[] = [];

/**
 * The number of pods on each node, summed over the selected pod classes (sets of pods with the same namespace
 * and labels). If only one class is selected, its own counts are read without copying.
 */
export class HostPods {
  /** The pod counts per node of the selected pod class, if exactly one class is selected. */
  #single: NodeCounts | undefined;
  #singleClass: PodClass | undefined;
  /**
   * The pod counts by node id, used if several pod classes are selected. Nodes that are not in `#nodes` have
   * 0.
   */
  #sums = new Int32Array(0);
  #nodes: number[] = [];
  #countsOn = new Int32Array(0);
  #counts: number[] = [];

  /** The nodes that run at least one pod of the selected classes, without duplicates. */
  get nodes(): readonly number[] {
    return this.#single?.nodes ?? (this.#nodes.length === 0 ? NO_NODES : this.#nodes);
  }

  /** `countAt`, `turns` and `nodeAt` work like the members of {@link NodeCounts} with the same names. */
  countAt(index: number): number {
    return this.#single?.countAt(index) ?? (this.#counts[index] as number);
  }

  get turns(): number {
    return this.#single?.turns ?? this.#nodes.length;
  }

  nodeAt(step: number): number {
    return this.#single?.nodeAt(step) ?? (this.#nodes[step] as number);
  }

  /** True if `nodes` is sorted by descending pod count. */
  get isSorted(): boolean {
    return this.#single !== undefined;
  }

  /** The number of nodes that run at least one pod of the selected classes. */
  get size(): number {
    return this.#single?.size ?? this.#nodes.length;
  }

  /** The highest pod count on any node. */
  get most(): number {
    return this.#single?.most ?? this.#counts.reduce((max, count) => Math.max(max, count), 0);
  }

  get isEmpty(): boolean {
    return this.size === 0;
  }

  /** Returns an upper bound on the number of nodes in the group that run a pod of the selected classes. */
  maxNodesIn(group: number): number {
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

  /** Selects the pod classes to count. The counts are valid until a pod is added or removed. */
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

  /** Returns the pod count of each node in `of`, valid until the next call. */
  countsOn(of: Int32Array, groupOf: Int32Array, nodeIdsEnd: number): Int32Array {
    if (this.#countsOn.length < of.length) this.#countsOn = new Int32Array(2 * of.length);
    const countsOn = this.#countsOn;
    const single = this.#single;
    if (single === undefined || single.size > of.length) {
      for (let i = 0; i < of.length; i++) countsOn[i] = this.on(of[i] as number, groupOf[i] as number);
      return countsOn;
    }
    if (this.#sums.length < nodeIdsEnd) this.#sums = new Int32Array(2 * nodeIdsEnd);
    const sums = this.#sums;
    const { nodes } = single;
    for (let i = 0; i < nodes.length; i++) sums[nodes[i] as number] = single.countAt(i);
    for (let i = 0; i < of.length; i++) countsOn[i] = sums[of[i] as number] as number;
    for (const node of nodes) sums[node] = 0;
    return countsOn;
  }

  on(node: number, group: number): number {
    if (this.#singleClass !== undefined) return this.#singleClass.onNode(node, group);
    return this.#nodes.length === 0 ? 0 : (this.#sums[node] as number);
  }
}
