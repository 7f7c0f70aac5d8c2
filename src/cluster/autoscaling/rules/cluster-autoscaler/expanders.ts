/** The shelf of expanders (--expander): which of the groups that would help is to grow. Rule: expander/*. */
import type { PodInfo } from "../../../../policies/framework/types.js";
import { machineOf, podRequestOf } from "./amounts.js";
import type { NodeGroup } from "./types.js";

/** A group that would help, with how many nodes, and whom. */
export interface ExpansionOption {
  readonly group: NodeGroup;
  readonly nodeCount: number;
  readonly pods: readonly PodInfo[];
  /** Names of the groups that new nodes may be balanced with. */
  readonly similar: readonly string[];
}

/** Priority to patterns that may match anywhere in a group's name (ConfigMap cluster-autoscaler-priority-expander). */
export type ExpanderPriorities = ReadonlyMap<number, readonly string[]>;

export interface Expander {
  readonly name: string;
  /** The rule in one sentence. */
  readonly description: string;
  /** The options that it finds equally good; what is left over is picked at random. */
  best(options: readonly ExpansionOption[], priorities: ExpanderPriorities): readonly ExpansionOption[];
}

const leastWaste: Expander = {
  name: "least-waste",
  description: "The group whose new nodes have the smallest shares of CPU and memory left over.",
  best: (options) => lowest(options, wasteOf),
};

const mostPods: Expander = {
  name: "most-pods",
  description: "The group that helps the most pods.",
  best: (options) => lowest(options, ({ pods }) => -pods.length),
};

const leastNodes: Expander = {
  name: "least-nodes",
  description: "The group that needs the fewest new nodes.",
  best: (options) => lowest(options, ({ nodeCount }) => nodeCount),
};

const priority: Expander = {
  name: "priority",
  description: "The group whose name matches a pattern of the highest priority.",
  best: byPriority,
};

const random: Expander = {
  name: "random",
  description: "Any group that helps.",
  best: (options) => options,
};

export const EXPANDERS: readonly Expander[] = [leastWaste, mostPods, leastNodes, priority, random];

/** The autoscaler's default. */
export const DEFAULT_EXPANDER = leastWaste.name;

/** How many pods are helped does not matter: a small group that helps one pod can win. */
function wasteOf({ group, nodeCount, pods }: ExpansionOption): number {
  const { cores, bytes } = machineOf(group.template);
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

/** Groups that match nothing are out, unless none matches. */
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
