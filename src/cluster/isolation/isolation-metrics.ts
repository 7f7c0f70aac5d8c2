/**
 * Converts the result tables of the isolation audit into metrics that a scenario's objectives can refer to.
 */

import type { IsolationTables } from "../../base/metrics/isolation.ts";
import { type Measurement, measurement } from "../../base/metrics/metric-table.ts";
import { SECOND } from "../../base/units/time.ts";
import type { IsolationRule } from "./rules/rules.ts";

export function isolationMetrics(
  { rules, blastRadius, observedUs }: IsolationTables,
  declared: readonly IsolationRule[],
): Measurement[] {
  const values = declared.flatMap(({ name, level }): Measurement[] => {
    const rows = rules.filter(({ rule, source }) => source === "scenario" && rule === name);
    const of = `isolation/${name}`;
    const seconds = rows.reduce((sum, { violatedUs }) => sum + violatedUs, 0) / SECOND;
    if (level === "preferred") {
      // The violation time is summed over the rule's workloads, so it is compared with the observed period
      // multiplied by their number.
      const workloads = new Set(rows.map(({ workload }) => workload)).size;
      const observed = (workloads * observedUs) / SECOND;
      const value = observed === 0 ? 1 : 1 - seconds / observed;
      return [measurement("preferenceKept", of, value)];
    }
    const worst = Math.max(0, ...rows.map(({ worstPods }) => worstPods));
    return [measurement("violation", of, seconds), measurement("violationWorst", of, worst)];
  });
  const radii = blastRadius.map(({ workload, over, worstShare }): Measurement => {
    return measurement("blastRadius", `${over}/${workload}`, worstShare);
  });
  return [...values, ...radii];
}
