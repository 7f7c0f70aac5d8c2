/**
 * Explains why no node was found: the rejection of each node, and kube-scheduler's message
 * (framework.FitError).
 */

import { type PendingReasons, podLevelReason } from "../../base/metrics/pending-reasons.ts";
import { sortTexts } from "../../base/units/lists.ts";
import { type Decision, type Rejection, unresolvable } from "./decision.ts";
import { RejectionTally } from "./tally.ts";

/** The message for a cluster without nodes (scheduler.ErrNoNodesAvailable). */
export const NO_NODES_MESSAGE = "no nodes available to schedule pods";

/**
 * A list of rejected nodes with their rejections. `rejections[i]` belongs to `nodes[i]`, and no node occurs
 * twice.
 */
export type ListedRejections = readonly [nodes: Int32Array, rejections: readonly Rejection[]];

/** Rejections by node id, in the order given. The hash map is built only when a node is first looked up. */
export class RejectionMap implements ReadonlyMap<number, Rejection> {
  #listed: ListedRejections | (() => ListedRejections);
  #tally: RejectionTally | undefined;
  #index: Map<number, Rejection> | undefined;

  /**
   * The map takes ownership of the arrays in `listed`. If `listed` is a function, the arrays are computed
   * only when needed, and `tally` answers requests for counts.
   */
  constructor(listed: ListedRejections | (() => ListedRejections), tally?: RejectionTally) {
    this.#listed = listed;
    this.#tally = tally;
  }

  /**
   * Returns the counts by reason and plugin for a map of rejections. The caller must not change the result.
   */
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

/**
 * Formats a message such as `0/3 nodes are available: 1 Insufficient memory, 2 Insufficient cpu.` A node
 * counts once for each of its reasons.
 */
export function failureText(nodes: number, { byReason }: RejectionTally): string {
  const parts: string[] = [];
  for (const [text, counted] of byReason) parts.push(`${counted.nodes} ${text}`);
  return preFilterText(nodes, sortTexts(parts).join(", "));
}

/** Formats the failure message around one reason, as kube-scheduler does when PreFilter rejects the pod. */
export function preFilterText(nodes: number, message: string): string {
  return message === "" ? `0/${nodes} nodes are available:` : `0/${nodes} nodes are available: ${message}.`;
}

/** Returns the rejection for the nodes that PreFilter's list of node names excludes. */
export function excludedByPreFilter(plugins: readonly string[]): Rejection {
  const reason = `node(s) didn't satisfy plugin(s) [${plugins.join(" ")}]`;
  return unresolvable("PreFilterResult", { code: "nodeSelector", reason });
}

/**
 * Returns the reasons why a pod is unschedulable, with their node counts, as structured data instead of as a
 * message.
 */
export function pendingReasonsOf(decision: Extract<Decision, { kind: "unschedulable" }>): PendingReasons {
  const { message, rejections, preemption, reasons } = decision;
  if (reasons !== undefined) return reasons;
  const filters = RejectionMap.tallyOf(rejections).reasonCounts;
  if (filters.length === 0) return podLevelReason("other", message);
  return { filters, preemption: (preemption?.kind === "unschedulable" && preemption.reasons) || [] };
}
