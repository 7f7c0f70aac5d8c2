/** The metric table's entries for how pods are distributed over the nodes. */
import { wholeRunMetric } from "./before-failure.ts";
import { type MetricDefinition, statistic } from "./metric-definition.ts";

export const PACKING_METRICS = {
  nodesUsed: {
    unit: "nodes",
    subjects: ["cluster"],
    label: "Nodes in use",
    description:
      "The number of nodes that are up and have a pod other than DaemonSet pods, averaged over time.",
    better: "lower",
    show: { details: "always", report: "always" },
  },
  nodesUsedMax: {
    unit: "nodes",
    subjects: ["cluster"],
    ...statistic("peak", "Nodes in use"),
    description: "The highest number of nodes that were in use at the same time.",
    better: "lower",
  },
  nodesUsedAtEnd: {
    unit: "nodes",
    subjects: ["cluster"],
    label: "Nodes in use at the end",
    description: "The number of nodes that are in use when the run ends.",
    better: "lower",
  },
  imbalance: {
    unit: "share",
    subjects: ["resource"],
    label: "Imbalance",
    description:
      "The standard deviation of the requested fraction of the resource across the nodes that have it, averaged over time. It is 0 if all nodes are equally full, and 0.5 if half of them are full and the others are empty.",
    better: "lower",
    show: { details: "withoutTraffic" },
  },
  fragmentation: {
    unit: "share",
    subjects: ["resource"],
    label: "Fragmentation",
    description:
      "The fraction of the cluster's allocatable amount of the resource that is free but on nodes in use, averaged over time. This capacity can neither take a pod that needs a whole node nor be removed with an empty node.",
    better: "lower",
    show: { details: "withoutTraffic" },
  },
  nodeSkew: skew("node", "Node skew"),
  zoneSkew: skew("zone", "Zone skew"),
} satisfies Record<string, MetricDefinition>;

export function isSkew({ metric }: { readonly metric: string }): boolean {
  return ["nodeSkew", "zoneSkew"].includes(wholeRunMetric(metric));
}

function skew(domain: string, label: string): MetricDefinition {
  return {
    unit: "pods",
    subjects: ["cluster", "scalableWorkload"],
    label,
    description: `The pods of a workload in its fullest ${domain}, minus those in the emptiest ${domain} that they may use, when the run ends. This is the number that \`maxSkew\` limits. For the cluster, it is the highest of all workloads with several pods. It is measured when policies are compared, or if an objective, \`primary\` or \`also\` names it.`,
    better: "lower",
  };
}
