/** The built-in expanders (--expander), which choose the node group to scale up. Follows expander/*. */
import type { PodInfo } from "../../../../policies/framework/pod-info.ts";
import { coresAndBytesOf, podRequestOf } from "./amounts.ts";
import type { NodeGroup } from "./types.ts";

/**
 * A node group that could be scaled up, with the number of nodes to add and the pods that would fit on them.
 */
export interface ExpansionOption {
  readonly group: NodeGroup;
  readonly nodeCount: number;
  readonly pods: readonly PodInfo[];
  /** The names of similar groups across which the new nodes may be balanced. */
  readonly similar: readonly string[];
}

/**
 * Maps each priority to regular expressions, which may match anywhere in a group's name (ConfigMap
 * cluster-autoscaler-priority-expander).
 */
export type ExpanderPriorities = ReadonlyMap<number, readonly string[]>;

export interface Expander {
  readonly name: string;
  /** A one-sentence description of the strategy. */
  readonly description: string;
  /** Returns the options that tie for best. Ties that remain after the last expander are broken at random. */
  best(options: readonly ExpansionOption[], priorities: ExpanderPriorities): readonly ExpansionOption[];
}

const leastWaste: Expander = {
  name: "least-waste",
  description: "The group whose new nodes would have the least unused CPU and memory.",
  best: (options) => lowest(options, wasteOf),
};

const mostPods: Expander = {
  name: "most-pods",
  description: "The group whose new nodes would fit the most pods.",
  best: (options) => lowest(options, ({ pods }) => -pods.length),
};

const leastNodes: Expander = {
  name: "least-nodes",
  description: "The group that needs the fewest new nodes.",
  best: (options) => lowest(options, ({ nodeCount }) => nodeCount),
};

const priority: Expander = {
  name: "priority",
  description: "The group whose name matches the pattern with the highest priority.",
  best: byPriority,
};

const random: Expander = {
  name: "random",
  description: "A random group among those that fit any of the pods.",
  best: (options) => options,
};

export const EXPANDERS: readonly Expander[] = [leastWaste, mostPods, leastNodes, priority, random];

/** The Cluster Autoscaler's default for --expander. */
export const DEFAULT_EXPANDER = leastWaste.name;

/**
 * Returns the fraction of the new nodes' CPU that would stay unrequested, plus the same fraction for memory.
 * The number of pods that fit does not count, so a node group with small nodes can win even if it fits only
 * one pod.
 */
function wasteOf({ group, nodeCount, pods }: ExpansionOption): number {
  const { cores, bytes } = coresAndBytesOf(group.template);
  const cpu = cores * 1_000 * nodeCount;
  const memory = bytes * nodeCount;
  const usedCpu = pods.reduce((sum, pod) => sum + podRequestOf(pod, "cpu"), 0);
  const usedMemory = pods.reduce((sum, pod) => sum + podRequestOf(pod, "memory"), 0) / 1_000;
  return (cpu - usedCpu) / cpu + (memory - usedMemory) / memory;
}

function lowest(
  options: readonly ExpansionOption[],
  scoreOf: (option: ExpansionOption) => number,
): ExpansionOption[] {
  const scores = options.map(scoreOf);
  const least = scores.reduce((a, b) => Math.min(a, b), Number.POSITIVE_INFINITY);
  return options.filter((_, i) => scores[i] === least);
}

/**
 * Returns the options whose node group has the highest priority. Groups that match no pattern are dropped,
 * unless no group matches at all.
 */
function byPriority(
  options: readonly ExpansionOption[],
  priorities: ExpanderPriorities,
): readonly ExpansionOption[] {
  const highest = options.map(({ group }) => {
    let found = Number.NEGATIVE_INFINITY;
    for (const [value, patterns] of priorities) {
      if (value > found && patterns.some((pattern) => new RegExp(pattern).test(group.name))) found = value;
    }
    return found;
  });
  const best = Math.max(...highest);
  return best === Number.NEGATIVE_INFINITY ? options : options.filter((_, i) => highest[i] === best);
}
