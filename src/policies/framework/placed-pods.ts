/**
 * Stores which pods are on which node in one flat array. With a million pods, every object on the path from a
 * node to its pods would cost a cache miss. The lists that plugins read are built on demand and stay valid
 * until the node's pods change.
 */
import { assert } from "../../base/assert.js";
import { withLength } from "../../base/units/columns.js";
import { NodePods } from "./node-pods.js";
import { UsedPorts } from "./ports.js";
import type { PodInfo } from "./types.js";

/**
 * Each node has a row: the start and end of its pods in the array, the end of its reserved space, and 1 while
 * its lists are valid.
 */
const START = 0;
const END = 1;
const LIMIT = 2;
const IS_LISTED = 3;
const ROW_SIZE = 4;

/**
 * A node's initial space. The space doubles when it is full, so the abandoned space is always smaller than
 * the current one.
 */
const INITIAL_SLOTS = 8;
/**
 * If at most one slot in this many is a gap, compacting would not free enough, so the space is doubled
 * instead.
 */
const SLOTS_PER_GAP = 16;

export class PlacedPods {
  #nodes = new Int32Array(0);
  /**
   * Each node's pods are contiguous, in order of arrival. A removed pod leaves a gap, because moving the
   * others would trigger the garbage collector's write barrier for each.
   */
  readonly #pods: (PodInfo | undefined)[] = [];
  /** Indexed by node id. */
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
    const ports = this.#ports.get(node) ?? new UsedPorts();
    ports.add(pod.shape.hostPorts);
    this.#ports.set(node, ports);
  }

  /** Keeps the order of the remaining pods. */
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
   * Closes the gaps in a node's space. If there are few, it moves the pods to a space twice as large at the
   * end of the array.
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
