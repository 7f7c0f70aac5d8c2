import type { NodeCounts } from "./node-counts.js";
import type { NodeGroups } from "./node-groups.js";

/** The nodes that an attempt scores, and the groups they are of. */
export interface FeasibleNodes {
  readonly nodes: Int32Array;
  /** `groupOf[i]` is the group of `nodes[i]`; may be longer. */
  readonly groupOf: Int32Array;
  /** How many are of each group. */
  readonly counts: Int32Array;
  /** Groups of which there is one at least, in order of their first node. */
  readonly groups: readonly number[];
  /** `samples[i]` is the first node of `groups[i]`. */
  readonly samples: readonly number[];
  /** Absent: `nodes` are all of them. */
  readonly unnamed?: UnnamedNodes;
}

/** Feasible nodes for which a sample of their group stands. */
export interface UnnamedNodes {
  /** The first so many of `nodes` are samples, each of another group; they may have no room themselves. */
  readonly samples: number;
  /** By group. */
  readonly counts: Int32Array;
  /** Where in the order of nodes the sample begins that they are of; undefined: they may stand anywhere. */
  readonly start: number | undefined;
  /** A rule may give samples more than they are worth, if its deduction says so. All nodes are looked at then, and none is named. */
  mayOverrate: boolean;
  /** Is this node one of them? It is live, and of a group that has a sample. */
  includes(node: number): boolean;
  /** Shows those of a group that has some, in no order, until `visit` says true. */
  some(group: number, visit: (node: number) => boolean): void;
  /** Is it known that none of these nodes is feasible, named or not? */
  refuse(nodes: NodeCounts): boolean;
}

/** Sorts nodes by group into buffers that are reused: what it returns ends with the next call. */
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
