/**
 * Chooses the metrics that the table of a comparison shows.
 *
 * The rankings are ordered by which differences are clear, and that varies with the seed. Tables of several seeds can only be
 * read side by side if they have the same columns, so these depend on what the scenario declares and measures, and never on
 * a value. For example, a scenario with traffic and no `primary` gets the nodes in use, the success rate and the Pending pods.
 */

import { wholeRunMetric } from "../../../base/metrics/before-failure.ts";
import { isJobMetric, LOG_METRICS } from "../../../base/metrics/job-metrics.ts";
import type { MetricRef } from "../../../base/metrics/ranking.ts";
import { isOneCluster } from "../../../base/metrics/subject.ts";
import { rankedMetric } from "../../../experiments/results/rankings.ts";
import { PENDING_METRIC } from "../../../experiments/statistics/placed-work.ts";
import { hasExactValue } from "../../../experiments/statistics/ranking.ts";
import { isOf } from "../../../experiments/statistics/study-summary.ts";
import type { ScenarioResults } from "../../scenario-results.ts";

export const NODES_IN_USE: MetricRef = { metric: "nodesUsed", of: "cluster" };

const BATCH_METRICS = ["jobWaitMean", "jobWaitP95", "makespan", "jobSlowdown"];

/** The most important comes first, and is compared with the baseline. `results` are narrowed to the runs that are ranked. */
export function screenMetricsOf(results: ScenarioResults): MetricRef[] {
  const { declaredMetrics = [], summary } = results;
  const measured = (metrics: readonly string[]): MetricRef[] =>
    metrics
      .map((metric) => ({ metric, of: "cluster" }))
      .filter((name) => summary.some((row) => isOf(name, row)));
  const gpus = summary
    .filter(({ metric, of }) => metric === "utilisationAtEnd" && !isOneCluster(of) && /gpu/i.test(of))
    .slice(0, 1);
  const hasTraffic = measured(["availability"]).length > 0;
  const batch = hasTraffic ? [] : measured(BATCH_METRICS);
  const [primary] = [...declaredMetrics, ...batch];
  // Without prices, the cost is 0 on every seed.
  const hasPrices = summary.some(({ metric, mean }) => metric === "cost" && mean !== 0);
  const names = [
    ...declaredMetrics,
    ...(declaredMetrics.length > 0 ? [] : [...batch.slice(0, 1), ...(hasTraffic ? [] : gpus)]),
    ...(declaredMetrics.some(countsNodesInUse) ? [] : [NODES_IN_USE]),
    ...(primary && (primary.metric === "fairness" || isOfJobLog(primary, results))
      ? measured(LOG_METRICS)
      : []),
    ...measured(["availability"]),
    ...(declaredMetrics.length > 0 ? [] : [...(hasPrices ? measured(["cost"]) : []), ...gpus, ...batch]),
    ...measured([PENDING_METRIC]),
  ].map(({ metric, of }) => rankedMetric({ metric, of }, summary));
  return names.filter((name, index) => names.findIndex((other) => isOf(name, other)) === index);
}

export function countsNodesInUse({ metric, of }: MetricRef): boolean {
  return of === "cluster" && ["nodesUsed", "nodesUsedMax", "nodesUsedAtEnd"].includes(wholeRunMetric(metric));
}

/** A log has users, or is replayed without randomness. */
function isOfJobLog(primary: MetricRef, { summary }: ScenarioResults): boolean {
  const rows = summary.filter((row) => isOf(primary, row));
  return (
    isJobMetric(primary.metric) &&
    (summary.some(({ of }) => of.startsWith("user/")) || rows.every(hasExactValue))
  );
}
