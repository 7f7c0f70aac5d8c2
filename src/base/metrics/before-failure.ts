/**
 * A failure improves some metrics: a node that is down is not in use, and a pod that is replaced is scheduled twice.
 * Policies are therefore ranked by the values that these metrics have before it.
 */
import type { MetricDefinition } from "./metric-definition.ts";
import type { MetricRef } from "./ranking.ts";

const LABELS = {
  nodesUsed: "Nodes in use before a failure",
  nodesUsedMax: "Nodes in use at the peak before a failure",
  nodesUsedAtEnd: "Nodes in use just before a failure",
  imbalance: "Imbalance before a failure",
  fragmentation: "Fragmentation before a failure",
  nodeSkew: "Node skew before a failure",
  zoneSkew: "Zone skew before a failure",
  utilisation: "Mean allocation before a failure",
  utilisationMax: "Peak allocation before a failure",
  utilisationAtEnd: "Allocation just before a failure",
  podsPlaced: "Pods scheduled before a failure",
  nodeHours: "Node-hours before a failure",
  cost: "Node cost before a failure",
} as const;

type Improvable = keyof typeof LABELS;

const SUFFIX = "BeforeFailure";

/** A value in these units grows with the time that is measured. */
export const CUMULATIVE_UNITS: readonly string[] = ["hours", "money"];

export function isImprovedByHarm({ metric }: Pick<MetricRef, "metric">): boolean {
  return Object.hasOwn(LABELS, metric);
}

/** Any other metric stays as it is. */
export function beforeFailure<Ref extends Pick<MetricRef, "metric">>(ref: Ref): Ref {
  return isImprovedByHarm(ref) ? { ...ref, metric: ref.metric + SUFFIX } : ref;
}

/** The inverse of {@link beforeFailure}. */
export function wholeRunMetric(metric: string): string {
  return metric.endsWith(SUFFIX) ? metric.slice(0, -SUFFIX.length) : metric;
}

/** Returns the metric table's entries. */
export function definitionsBeforeFailure(
  whole: Readonly<Record<Improvable, MetricDefinition>>,
): Record<`${Improvable}${typeof SUFFIX}`, MetricDefinition> {
  const entries = Object.entries(LABELS).map(([name, label]) => {
    const { unit, subjects, better } = whole[name as Improvable];
    const scale = CUMULATIVE_UNITS.includes(unit) ? ", scaled to the length of the run" : "";
    const description = `The value of \`${name}\` before the first failure${scale}. It is measured when policies are compared, or if an objective, \`primary\` or \`also\` names it.`;
    const definition = { unit, subjects, better, label, description };
    return [name + SUFFIX, { ...definition, needs: "beforeFailure", onlyBeforeFailure: true }];
  });
  return Object.fromEntries(entries);
}
