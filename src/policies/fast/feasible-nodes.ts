/**
 * The form in which grouped rules receive the feasible nodes of an attempt. A linear scan lists every
 * feasible node. The best-node search lists only one representative per group and the exception nodes; the
 * remaining feasible nodes are called represented nodes and are only counted.
 */
import type { NodeCounts } from "./node-counts.js";
import type { NodeGroups } from "./node-groups.js";

/** The nodes that an attempt scores, with their groups. */
export interface FeasibleNodes {
  readonly nodes: Int32Array;
  /** `groupOf[i]` is the group of `nodes[i]`. The array may be longer than `nodes`. */
  readonly groupOf: Int32Array;
  /** By group: the number of feasible nodes. */
  readonly counts: Int32Array;
  /** The groups that have at least one feasible node, in the order of their first node. */
  readonly groups: readonly number[];
  /** `samples[i]` is the first listed node of `groups[i]`. */
  readonly samples: readonly number[];
  /** The represented nodes. Absent if `nodes` lists every feasible node. */
  readonly unnamed?: RepresentedNodes;
}

/**
 * Feasible nodes that are not listed individually, because the representative of their group stands for them.
 */
export interface RepresentedNodes {
  /**
   * The number of representatives at the start of `nodes`, at most one per group. A representative may itself
   * lack free capacity.
   */
  readonly samples: number;
  /** By group: the number of represented nodes. */
  readonly counts: Int32Array;
  /** The position at which the scan window starts, or undefined if all nodes are evaluated. */
  readonly start: number | undefined;
  /**
   * If true, a rule may overestimate the representatives' scores, provided that its penalty is marked
   * `isRough`. This is only set when there is no scan window and no individually filtered node is feasible.
   */
  mayOverrate: boolean;
  /**
   * Returns true if the node is a represented node. The node must be live, and its group must have a
   * representative.
   */
  includes(node: number): boolean;
  /**
   * Visits the represented nodes of a group, which must have some, in any order until `visit` returns true.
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
