/**
 * The form in which the optimised scheduler passes the feasible nodes to the score plugins. If it has visited
 * the nodes one by one, it lists every feasible node. Otherwise it lists only one node per group of
 * equivalent nodes, plus the nodes that may differ from their group because of their pods or volumes. The
 * other feasible nodes are only counted (`RepresentedNodes`).
 */
import type { NodeCounts } from "./node-counts.js";
import type { NodeGroups } from "./node-groups.js";

/** The nodes that a scheduling attempt scores, and the group of equivalent nodes that each belongs to. */
export interface FeasibleNodes {
  readonly nodes: Int32Array;
  /**
   * `groupOf[i]` is the group of equivalent nodes that `nodes[i]` belongs to. The array may be longer than
   * `nodes`.
   */
  readonly groupOf: Int32Array;
  /** The number of feasible nodes in each group of equivalent nodes. */
  readonly counts: Int32Array;
  /**
   * The groups of equivalent nodes that have at least one feasible node, in the order in which they first
   * appear in `nodes`.
   */
  readonly groups: readonly number[];
  /** `samples[i]` is the first node in `nodes` that belongs to `groups[i]`. */
  readonly samples: readonly number[];
  /**
   * The feasible nodes that are only counted and not listed, because `nodes` contains an equivalent node that
   * is scored on their behalf. Absent if `nodes` lists every feasible node.
   */
  readonly unnamed?: RepresentedNodes;
}

/**
 * Feasible nodes that are not listed individually, because one node is scored on behalf of their whole group
 * of equivalent nodes.
 */
export interface RepresentedNodes {
  /**
   * The number of entries at the start of `FeasibleNodes.nodes` that are each scored on behalf of a whole
   * group of equivalent nodes. A group has at most one such entry, and that node may itself lack free
   * capacity.
   */
  readonly samples: number;
  /**
   * For each group of equivalent nodes, the number of feasible nodes that are scored as a group and not
   * individually.
   */
  readonly counts: Int32Array;
  /**
   * The position in the node order at which the attempt starts if `percentageOfNodesToScore` limits it to a
   * range of nodes. It is undefined if all nodes are evaluated.
   */
  readonly start: number | undefined;
  /**
   * If true, a score plugin may save time by overestimating the score of a group of equivalent nodes. The
   * plugin must then set `Penalty.isRough`. This flag is set only if all nodes are evaluated and no
   * individually filtered node is feasible.
   */
  mayOverrate: boolean;
  /**
   * Returns true if the node is feasible and is scored with its group of equivalent nodes, not individually.
   * The node must be in the scheduler cache, and `FeasibleNodes.nodes` must have an entry for its group.
   */
  includes(node: number): boolean;
  /**
   * Calls `visit` for the feasible nodes in a group of equivalent nodes, in any order, until it returns true.
   * It skips the nodes that are scored individually. The group must have at least one node to visit.
   */
  some(group: number, visit: (node: number) => boolean): void;
  /** Returns true if all nodes of the list are known to be infeasible. */
  refuse(nodes: NodeCounts): boolean;
}

/**
 * Finds the group of equivalent nodes for each node in a list, and counts the nodes per group. The buffers
 * are reused, so a result is valid until the next call.
 */
export class FeasibleSorter {
  #groupOf = new Int32Array(0);
  #counts = new Int32Array(0);

  sort(nodes: Int32Array, { of, count }: NodeGroups): FeasibleNodes {
    if (this.#groupOf.length < nodes.length) this.#groupOf = new Int32Array(2 * nodes.length);
    if (this.#counts.length < count) this.#counts = new Int32Array(2 * count);
    const groupOf = this.#groupOf;
    const counts = this.#counts.fill(0);
    const [first] = nodes;
    if (count === 1 && first !== undefined) {
      counts[0] = nodes.length;
      return { nodes, groupOf: groupOf.fill(0, 0, nodes.length), counts, groups: [0], samples: [first] };
    }
    const groups: number[] = [];
    const samples: number[] = [];
    for (let i = 0; i < nodes.length; i++) {
      const group = of[nodes[i] as number] as number;
      groupOf[i] = group;
      if (counts[group] === 0) {
        groups.push(group);
        samples.push(nodes[i] as number);
      }
      counts[group] = (counts[group] as number) + 1;
    }
    return { nodes, groupOf, counts, groups, samples };
  }
}
