import type { NodeGroups } from "./node-groups.ts";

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
