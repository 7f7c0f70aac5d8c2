/** Why no node was found: the rejections by node, and kube-scheduler's text (framework.FitError). */
import { sortTexts } from "../../base/units/lists.js";
import { RejectionTally } from "./tally.js";
import type { Rejection } from "./types.js";

/** The text when there is no node at all (scheduler.ErrNoNodesAvailable). */
export const NO_NODES_MESSAGE = "no nodes available to schedule pods";

/** `rejections[i]` belongs to `nodes[i]`. No node comes twice. */
export type ListedRejections = readonly [nodes: Int32Array, rejections: readonly Rejection[]];

/** Rejections by node id in the order they were given, without the cost of a hash map unless somebody looks one up. */
export class RejectionMap implements ReadonlyMap<number, Rejection> {
  #listed: ListedRejections | (() => ListedRejections);
  #tally: RejectionTally | undefined;
  #index: Map<number, Rejection> | undefined;
  readonly #ask: ((node: number) => Rejection | undefined) | undefined;

  /** The lists become this map's own; a function makes them when somebody wants more than the `tally`, or than `ask` says of a node. */
  constructor(
    listed: ListedRejections | (() => ListedRejections),
    tally?: RejectionTally,
    ask?: (node: number) => Rejection | undefined,
  ) {
    this.#listed = listed;
    this.#ask = ask;
    this.#tally = tally;
  }

  /** Of any map of rejections; not to be changed. */
  static tallyOf(map: ReadonlyMap<number, Rejection>): RejectionTally {
    if (!(map instanceof RejectionMap)) return RejectionTally.of([...map.values()]);
    map.#tally ??= RejectionTally.of(map.#lists()[1]);
    return map.#tally;
  }

  #lists(): ListedRejections {
    if (typeof this.#listed === "function") this.#listed = this.#listed();
    return this.#listed;
  }

  get size(): number {
    return this.#lists()[0].length;
  }

  get(node: number): Rejection | undefined {
    if (this.#ask !== undefined && typeof this.#listed === "function") return this.#ask(node);
    this.#index ??= new Map(this.entries());
    return this.#index.get(node);
  }

  has(node: number): boolean {
    return this.get(node) !== undefined;
  }

  forEach(visit: (rejection: Rejection, node: number, map: ReadonlyMap<number, Rejection>) => void): void {
    const [nodes, rejections] = this.#lists();
    for (let i = 0; i < nodes.length; i++) visit(rejections[i] as Rejection, nodes[i] as number, this);
  }

  *entries(): MapIterator<[number, Rejection]> {
    const [nodes, rejections] = this.#lists();
    for (let i = 0; i < nodes.length; i++) yield [nodes[i] as number, rejections[i] as Rejection];
  }

  *keys(): MapIterator<number> {
    yield* this.#lists()[0];
  }

  values(): MapIterator<Rejection> {
    return this.#lists()[1].values();
  }

  [Symbol.iterator](): MapIterator<[number, Rejection]> {
    return this.entries();
  }
}

/** `0/3 nodes are available: 1 Insufficient memory, 2 Insufficient cpu.`: a node counts once for each of its reasons. */
export function failureText(nodes: number, { byReason }: RejectionTally): string {
  const parts: string[] = [];
  for (const [reason, count] of byReason) parts.push(`${count} ${reason}`);
  return preFilterText(nodes, sortTexts(parts).join(", "));
}

/**
 * A failure's text in two: why no node took the pod, and what PostFilter plugins added (about claims for devices, about
 * preemption; "" where nothing).
 */
export function failureParts(message: string): readonly [refusals: string, postFilter: string] {
  const found = /(?<=[.:]) (?=no new claims to deallocate|preemption: |not found$)/.exec(message);
  if (found === null) return [message, ""];
  return [message.slice(0, found.index), message.slice(found.index + 1)];
}

/** The same when PreFilter refused the pod as a whole. */
export function preFilterText(nodes: number, message: string): string {
  return message === "" ? `0/${nodes} nodes are available:` : `0/${nodes} nodes are available: ${message}.`;
}

/** For nodes that PreFilter's node names leave out. */
export function leftOutBy(plugins: readonly string[]): Rejection {
  return {
    plugin: "PreFilterResult",
    code: "UnschedulableAndUnresolvable",
    reasons: [`node(s) didn't satisfy plugin(s) [${plugins.join(" ")}]`],
  };
}
