/**
 * Which pods are on which node, in columns of whole numbers: among a million pods each object on the way from a node to its pods is a
 * wait for memory. The lists that plugins read are made when one asks, and hold until the node's pods change.
 */
import { assert } from "../../assert.js";
import { withLength } from "../../units/columns.js";
import { NodePods } from "./node-pods.js";
import { UsedPorts } from "./ports.js";
import type { PodInfo } from "./types.js";

/** A node is a row: where its pods begin and end in the column of pods, how far they may reach, and 1 while its lists hold. */
const START = 0;
const END = 1;
const LIMIT = 2;
const IS_LISTED = 3;
const NODE = 4;

/** So is a pod: its id, by which it is found without a look at the others, and where its object is. */
const ID = 0;
const SLOT = 1;
const POD = 2;

/** A node has space for so many at first, then for twice as many each time: what it leaves behind is less than what it has. */
const FIRST_PODS = 8;

export class PlacedPods {
  #nodes = new Int32Array(0);
  /** Those of a node in a row, in order of arrival. */
  #pods = new Int32Array(0);
  #podsEnd = 0;
  /** By slot. */
  readonly #objects: (PodInfo | undefined)[] = [];
  readonly #freeSlots: number[] = [];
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
    const slot = this.#freeSlots.pop() ?? this.#objects.length;
    this.#objects[slot] = pod;
    this.#pods[at + ID] = pod.id;
    this.#pods[at + SLOT] = slot;
    nodes[row + END] = at + POD;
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
    const last = (nodes[row + END] as number) - POD;
    const id = pod.id | 0;
    let at = last;
    // Pods made for a trial may share an id.
    while (at >= start && (pods[at + ID] !== id || this.#objects[pods[at + SLOT] as number] !== pod))
      at -= POD;
    assert(at >= start, "a pod is on the node that it is removed from");
    const slot = pods[at + SLOT] as number;
    this.#objects[slot] = undefined;
    this.#freeSlots.push(slot);
    for (; at < last; at++) pods[at] = pods[at + POD] as number;
    nodes[row + END] = last;
    nodes[row + IS_LISTED] = 0;
    this.#count(pod, -1);
    if (pod.shape.hostPorts.length > 0) this.#ports.get(node)?.remove(pod.shape.hostPorts);
  }

  #count({ shape: { priority } }: PodInfo, by: 1 | -1): void {
    const counted = this.#priorities.get(priority);
    if (counted === undefined) this.#priorities.set(priority, { pods: by });
    else counted.pods += by;
  }

  #list(node: number): NodePods {
    const row = node * NODE;
    const all: PodInfo[] = [];
    for (let at = this.#nodes[row + START] as number; at < (this.#nodes[row + END] as number); at += POD)
      all.push(this.#objects[this.#pods[at + SLOT] as number] as PodInfo);
    const lists = NodePods.of(all, this.#ports.get(node));
    this.#lists[node] = lists;
    this.#nodes[row + IS_LISTED] = 1;
    return lists;
  }

  #makeSpace(row: number): void {
    const nodes = this.#nodes;
    const start = nodes[row + START] as number;
    const length = (nodes[row + END] as number) - start;
    const to = this.#podsEnd;
    this.#podsEnd += Math.max(FIRST_PODS * POD, 2 * length);
    if (this.#podsEnd > this.#pods.length) this.#pods = withLength(this.#pods, 2 * this.#podsEnd);
    this.#pods.copyWithin(to, start, start + length);
    nodes[row + START] = to;
    nodes[row + END] = to + length;
    nodes[row + LIMIT] = this.#podsEnd;
  }
}
