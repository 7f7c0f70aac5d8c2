/**
 * The form in which the fast scan passes an attempt's feasible nodes to the score plugins. A linear scan
 * lists every feasible node. The best-node search lists only one representative per node group and the nodes
 * that differ from their group (exception nodes). The other feasible nodes are only counted, and are called
 * represented nodes.
 */
import type { NodeCounts } from "./node-counts.js";
import type { NodeGroups } from "./node-groups.js";

/** The nodes that an attempt scores, with their groups. */
export interface FeasibleNodes {
  readonly nodes: Int32Array;
  /** `groupOf[i]` is the group of `nodes[i]`. The array may be longer than `nodes`. */
  readonly groupOf: Int32Array;
  /** The number of feasible nodes in each node group. */
  readonly counts: Int32Array;
  /** The groups that have at least one feasible node, in the order of their first node. */
  readonly groups: readonly number[];
  /** `samples[i]` is the first node in `nodes` that belongs to `groups[i]`. */
  readonly samples: readonly number[];
  /**
   * The feasible nodes that are only counted, because a representative in `nodes` stands for them. Absent if
   * `nodes` lists every feasible node.
   */
  readonly unnamed?: RepresentedNodes;
}

/**
 * Feasible nodes that are not listed individually, because the representative of their group stands for them.
 */
export interface RepresentedNodes {
  /**
   * The number of entries at the start of `FeasibleNodes.nodes` that each represent a node group. A group has
   * at most one representative, which may itself lack free capacity.
   */
  readonly samples: number;
  /** For each node group, the number of feasible nodes that its representative stands for. */
  readonly counts: Int32Array;
  /**
   * The position in the node order at which the scan window starts, or undefined if all nodes are evaluated.
   */
  readonly start: number | undefined;
  /**
   * If true, a score plugin may save time by overestimating the representatives' scores. It must then set
   * `isRough` on its `Penalty`. The flag is set only if all nodes are evaluated and no individually filtered
   * node is feasible.
   */
  mayOverrate: boolean;
  /**
   * Returns true if the node is feasible and its group's representative stands for it. The node must be in
   * the scheduler cache, and its group must have a representative.
   */
  includes(node: number): boolean;
  /**
   * Calls `visit` for the group's represented nodes, in any order, until it returns true. The group must have
   * at least one such node.
   */
  some(group: number, visit: (node: number) => boolean): void;
  /** Returns true if all nodes of the list are known to be infeasible. */
  refuse(nodes: NodeCounts): boolean;
}

/** Sorts nodes into their groups. The buffers are reused, so a result is valid until the next call. */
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
