import type { NodeCounts } from "./node-counts.js";
import type { PodClass } from "./pod-class.js";

const NO_NODES: readonly number[] = [];

/**
 * The number of pods on each node that match a selector. Pods with the same namespace and labels are already
 * counted together (`PodClass`), so this class adds up the counts of the matching sets. If only one set
 * matches, its counts are read without copying.
 */
export class HostPods {
  /**
   * The pod counts per node, if all matching pods belong to one set of pods with the same namespace and
   * labels.
   */
  #single: NodeCounts | undefined;
  #singleClass: PodClass | undefined;
  /**
   * The pod counts by node id, used if the matching pods belong to several sets of pods with the same
   * namespace and labels. Nodes that are not in `#nodes` have 0.
   */
  #sums = new Int32Array(0);
  #nodes: number[] = [];
  #countsOn = new Int32Array(0);
  #counts: number[] = [];

  /** The nodes that run at least one matching pod, without duplicates. */
  get nodes(): readonly number[] {
    return this.#single?.nodes ?? (this.#nodes.length === 0 ? NO_NODES : this.#nodes);
  }

  /**
   * Returns the pod count of the node at this index of `nodes`. To iterate over the nodes, call `nodeAt` for
   * each step from 0 to `turns` - 1, as with {@link NodeCounts}.
   */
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

  /** The number of nodes that run at least one matching pod. */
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

  /** Returns an upper bound on how many nodes in this group of equivalent nodes run a matching pod. */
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

  /**
   * Selects the pods to count, given as sets of pods with the same namespace and labels. The counts are valid
   * until a pod is added or removed.
   */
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
