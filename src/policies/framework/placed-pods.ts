/**
 * Which pods are on which node, in one column: among a million pods each object on the way from a node to its pods is a
 * wait for memory. The lists that plugins read are made when one asks, and hold until the node's pods change.
 */
import { assert } from "../../base/assert.js";
import { withLength } from "../../base/units/columns.js";
import { NodePods } from "./node-pods.js";
import { UsedPorts } from "./ports.js";
import type { PodInfo } from "./types.js";

/** A node is a row: where its pods begin and end in the column of pods, how far they may reach, and 1 while its lists hold. */
const START = 0;
const END = 1;
const LIMIT = 2;
const IS_LISTED = 3;
const NODE = 4;

/** A node has space for so many at first, then for twice as many each time: what it leaves behind is less than what it has. */
const FIRST_PODS = 8;
/** With no more than a gap in so many places its space would soon be full again. */
const PLACES_A_GAP = 16;

export class PlacedPods {
  #nodes = new Int32Array(0);
  /** Those of a node in a row, in order of arrival, with gaps where some have left: the garbage collector looks at each that moves. */
  readonly #pods: (PodInfo | undefined)[] = [];
  /** By node id. */
  readonly #lists: (NodePods | undefined)[] = [];
  readonly #ports = new Map<number, UsedPorts>();
  /** How many pods have each. */
  readonly #priorities = new Map<number, { pods: number }>();

  /** Node ids are below this from now on. */
  reserve(nodeIdsEnd: number): void {
    this.#nodes = withLength(this.#nodes, nodeIdsEnd * NODE);
    while (this.#lists.length < nodeIdsEnd) this.#lists.push(undefined);
  }

  /** To be read or cloned, not changed. */
  on(node: number): NodePods {
    return this.#nodes[node * NODE + IS_LISTED] === 1 ? (this.#lists[node] as NodePods) : this.#list(node);
  }

  hasBelow(priority: number): boolean {
    for (const [other, { pods }] of this.#priorities) if (pods > 0 && other < priority) return true;
    return false;
  }

  add(pod: PodInfo, node: number): void {
    const nodes = this.#nodes;
    const row = node * NODE;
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

  /** Keeps the order of the rest. */
  remove(pod: PodInfo, node: number): void {
    const nodes = this.#nodes;
    const pods = this.#pods;
    const row = node * NODE;
    const start = nodes[row + START] as number;
    const { shape } = pod;
    const last = (nodes[row + END] as number) - 1;
    // Not by `===`, for which V8 looks into each of the others.
    const at = pods.indexOf(pod, start);
    assert(at >= start && at <= last, "a pod is on the node that it is removed from");
    pods[at] = undefined;
    if (at === last) nodes[row + END] = last;
    nodes[row + IS_LISTED] = 0;
    this.#count(pod, -1);
    if (shape.hostPorts.length > 0) this.#ports.get(node)?.remove(shape.hostPorts);
  }

  #count({ shape: { priority } }: PodInfo, by: 1 | -1): void {
    const counted = this.#priorities.get(priority);
    if (counted === undefined) this.#priorities.set(priority, { pods: by });
    else counted.pods += by;
  }

  #list(node: number): NodePods {
    const row = node * NODE;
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

  /** Closes the gaps; where they are few, in twice the space behind all others. */
  #makeSpace(row: number): void {
    const nodes = this.#nodes;
    const pods = this.#pods;
    const start = nodes[row + START] as number;
    const end = nodes[row + END] as number;
    let gaps = 0;
    for (let at = start; at < end; at++) if (pods[at] === undefined) gaps++;
    if (gaps * PLACES_A_GAP <= end - start) {
      nodes[row + START] = pods.length;
      for (let more = Math.max(FIRST_PODS, 2 * (end - start)); more > 0; more--) pods.push(undefined);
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
