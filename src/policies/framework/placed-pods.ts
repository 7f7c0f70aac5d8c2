/**
 * Stores which pods are on which node in one flat array. With a million pods, every object on the path from a
 * node to its pods would cost a CPU cache miss. The per-node lists that plugins read (`NodePods`) are built
 * on demand and stay valid until the node's pods change.
 */
import { assert } from "../../base/assert.ts";
import { withLength } from "../../base/units/columns.ts";
import { NodePods } from "./node-pods.ts";
import type { PodInfo } from "./pod-info.ts";
import { UsedPorts } from "./ports.ts";

/**
 * The layout of a node's row in `#nodes`. START and END delimit the node's pods in `#pods`, and LIMIT is the
 * end of the space reserved for them. IS_LISTED is 1 while the node's cached `NodePods` is valid.
 */
const START = 0;
const END = 1;
const LIMIT = 2;
const IS_LISTED = 3;
const ROW_SIZE = 4;

/**
 * The number of array slots first reserved for a node's pods. When they are full, the pods move to a range
 * twice as large, so a node's abandoned slots are always fewer than its current ones.
 */
const INITIAL_SLOTS = 8;
/**
 * Removed pods leave gaps in a node's range of the array. If the range is full and at most one slot in this
 * many is a gap, closing the gaps would not free enough, so the range is doubled instead.
 */
const SLOTS_PER_GAP = 16;

export class PlacedPods {
  #nodes = new Int32Array(0);
  /**
   * Each node's pods are contiguous, in order of arrival. A removed pod leaves a gap, because moving the
   * others would trigger the garbage collector's write barrier for each.
   */
  readonly #pods: (PodInfo | undefined)[] = [];
  /** The cached pod lists of each node, indexed by node id. */
  readonly #lists: (NodePods | undefined)[] = [];
  readonly #ports = new Map<number, UsedPorts>();
  /** The number of pods of each priority. */
  readonly #priorities = new Map<number, { pods: number }>();

  /** Makes space for the node ids below `nodeIdsEnd`. */
  reserve(nodeIdsEnd: number): void {
    this.#nodes = withLength(this.#nodes, nodeIdsEnd * ROW_SIZE);
    while (this.#lists.length < nodeIdsEnd) this.#lists.push(undefined);
  }

  /** Returns the node's lists. The caller may read or clone them, but not change them. */
  on(node: number): NodePods {
    return this.#nodes[node * ROW_SIZE + IS_LISTED] === 1
      ? (this.#lists[node] as NodePods)
      : this.#list(node);
  }

  hasBelow(priority: number): boolean {
    for (const [other, { pods }] of this.#priorities) if (pods > 0 && other < priority) return true;
    return false;
  }

  add(pod: PodInfo, node: number): void {
    const nodes = this.#nodes;
    const row = node * ROW_SIZE;
    if (nodes[row + END] === nodes[row + LIMIT]) this.#makeSpace(row);
    const at = nodes[row + END] as number;
    this.#pods[at] = pod;
    nodes[row + END] = at + 1;
    nodes[row + IS_LISTED] = 0;
    this.#count(pod, 1);
    if (pod.shape.hostPorts.length === 0) return;
    const ports = this.#ports.getOrInsertComputed(node, () => new UsedPorts());
    ports.add(pod.shape.hostPorts);
  }

  /** Removes the pod from the node, and keeps the order of the remaining pods. */
  remove(pod: PodInfo, node: number): void {
    const nodes = this.#nodes;
    const pods = this.#pods;
    const row = node * ROW_SIZE;
    const start = nodes[row + START] as number;
    const { shape } = pod;
    const last = (nodes[row + END] as number) - 1;
    // `indexOf` is faster than a loop with `===`, for which V8 dereferences each of the other pods.
    const at = pods.indexOf(pod, start);
    assert(at >= start && at <= last, "a pod is on the node that it is removed from");
    pods[at] = undefined;
    if (at === last) nodes[row + END] = last;
    nodes[row + IS_LISTED] = 0;
    this.#count(pod, -1);
    if (shape.hostPorts.length > 0) this.#ports.get(node)?.remove(shape.hostPorts);
  }

  #count({ shape: { priority } }: PodInfo, delta: 1 | -1): void {
    const counted = this.#priorities.get(priority);
    if (counted === undefined) this.#priorities.set(priority, { pods: delta });
    else counted.pods += delta;
  }

  #list(node: number): NodePods {
    const row = node * ROW_SIZE;
    const all: PodInfo[] = [];
    for (let at = this.#nodes[row + START] as number; at < (this.#nodes[row + END] as number); at++) {
      const pod = this.#pods[at];
      if (pod !== undefined) all.push(pod);
    }
    const lists = NodePods.of(all, this.#ports.get(node));
    this.#lists[node] = lists;
    this.#nodes[row + IS_LISTED] = 1;
    return lists;
  }

  /**
   * Makes space for another pod of a node by closing the gaps that removed pods left. If there are too few
   * gaps, it moves the node's pods to a range twice as large at the end of the array.
   */
  #makeSpace(row: number): void {
    const nodes = this.#nodes;
    const pods = this.#pods;
    const start = nodes[row + START] as number;
    const end = nodes[row + END] as number;
    let gaps = 0;
    for (let at = start; at < end; at++) if (pods[at] === undefined) gaps++;
    if (gaps * SLOTS_PER_GAP <= end - start) {
      nodes[row + START] = pods.length;
      for (let more = Math.max(INITIAL_SLOTS, 2 * (end - start)); more > 0; more--) pods.push(undefined);
      nodes[row + LIMIT] = pods.length;
    }
    let to = nodes[row + START] as number;
    for (let at = start; at < end; at++) {
      const pod = pods[at];
      pods[at] = undefined;
      if (pod !== undefined) pods[to++] = pod;
    }
    nodes[row + END] = to;
  }
}
