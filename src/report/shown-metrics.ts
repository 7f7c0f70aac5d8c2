/** Selects the metrics for the `--details` tables or for a page, by the `show` field of their definitions. */

import type { MetricSummary } from "../assessment/scenario-results.ts";
import type { MetricView, ShowCondition } from "../base/metrics/metric-definition.ts";
import { METRICS, type Metric, type MetricName } from "../base/metrics/metric-table.ts";
import { isOneCluster } from "../base/metrics/subject.ts";
import { isWaitOfGroup } from "../base/metrics/waits.ts";
import { nameText } from "../base/words.ts";

export interface ShownMetric extends Metric<MetricName> {
  /**
   * What the metric was measured for (such as `cluster` or individual workloads), in the order of the summary
   * rows. It is never empty.
   */
  readonly measured: readonly string[];
}

/**
 * Identifies one row of a table or one chart: a metric together with what it was measured for (`of`), such as
 * a workload.
 */
export interface MetricLine {
  readonly label: string;
  readonly metric: MetricName;
  readonly of: string;
}

export function shownMetrics(view: MetricView, summary: readonly MetricSummary[]): ShownMetric[] {
  const hasTraffic = summary.some(({ metric }) => metric === "availability");
  return METRICS.Scenario.all.flatMap((metric) => {
    const condition = metric.show?.[view];
    if (condition === undefined) return [];
    // The waits of every workload, priority and queue would crowd out the other metrics, and so would each cluster.
    const rows = summary.filter(
      (row) => row.metric === metric.name && !isWaitOfGroup(row) && !isOneCluster(row.of),
    );
    const holds: Record<ShowCondition, boolean> = {
      always: true,
      withoutTraffic: !hasTraffic,
      ifNonZero: rows.some(({ mean }) => mean !== 0),
    };
    if (rows.length === 0 || !holds[condition]) return [];
    return [{ ...metric, measured: [...new Set(rows.map(({ of }) => of))] }];
  });
}

export function metricLine({ name, label }: Metric<MetricName>, of: string): MetricLine {
  return { label: of === "cluster" ? label : `${label}, ${nameText(of)}`, metric: name, of };
}
