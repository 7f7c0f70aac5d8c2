/** The audit's tables as figures that objectives can bound. */

import type { IsolationTables } from "../../base/metrics/isolation.js";
import type { MetricValue } from "../../base/metrics/replication.js";
import { SECOND } from "../../base/units/time.js";
import type { IsolationRule } from "./rules/rules.js";

export function isolationMetrics(
  { rules, blastRadius, nodesUsed, observedUs }: IsolationTables,
  declared: readonly IsolationRule[],
): MetricValue[] {
  const values = declared.flatMap(({ name, level }): MetricValue[] => {
    const own = rules.filter(({ rule, source }) => source === "scenario" && rule === name);
    const of = `isolation/${name}`;
    const seconds = own.reduce((sum, { violatedUs }) => sum + violatedUs, 0) / SECOND;
    if (level === "preferred") {
      // Its workloads are looked at for the whole time, each by itself.
      const workloads = new Set(own.map(({ workload }) => workload)).size;
      const observed = (workloads * observedUs) / SECOND;
      const value = observed === 0 ? 1 : 1 - seconds / observed;
      return [{ metric: "preferenceKept", of, value, unit: "share" }];
    }
    const worst = Math.max(0, ...own.map(({ worstPods }) => worstPods));
    return [
      { metric: "violation", of, value: seconds, unit: "s" },
      { metric: "violationWorst", of, value: worst, unit: "pods" },
    ];
  });
  const radii = blastRadius.map(({ workload, over, worstShare }): MetricValue => {
    return { metric: "blastRadius", of: `${over}/${workload}`, value: worstShare, unit: "share" };
  });
  const used: MetricValue = { metric: "nodesUsed", of: "cluster", value: nodesUsed, unit: "nodes" };
  return [...values, ...radii, used];
}
