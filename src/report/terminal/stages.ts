/**
 * The table of recovery stages, which shows whether detection, eviction, scheduling or startup took the time.
 */
import { type MetricName, scenarioMetric } from "../../base/metrics/metric-table.js";
import { STAGES } from "../../base/metrics/replication.js";
import { fittedTableLines, type TextTable } from "../../base/text-table.js";
import { estimateText, NONE } from "./estimates.js";
import type { ResultView } from "./result-view.js";

/**
 * The maximum number of workloads for which the recovery stages are printed. failures.csv has all of them.
 */
const SHOWN_MAX = 3;

/**
 * For the workloads that recovered slowest, shows by policy how long after the failure each stage was
 * reached.
 */
export function stageLines(view: ResultView, width: number): string[] {
  const workloads = view.worstFirst("rto");
  const shown = workloads.slice(0, SHOWN_MAX);
  const lines = shown.flatMap((workload, index) => [
    ...(index === 0 ? [] : [""]),
    ...blocksOf(view, workload, width),
  ]);
  const omitted = workloads.length - shown.length;
  return omitted === 0 ? lines : [...lines, `${omitted} more in failures.csv`];
}

function blocksOf(view: ResultView, workload: string, width: number): string[] {
  const rows = STAGES.flatMap((stage) => {
    const metric: MetricName = stage === "recovered" ? "rto" : `rto.${stage}`;
    const cells = view.policies.map((policy) => cellOf(view, policy, workload, metric));
    return cells.every((cell) => cell === NONE) ? [] : [[scenarioMetric(metric).label, ...cells]];
  });
  const table: TextTable = { header: [`time since the failure, ${workload}`, ...view.policies], rows };
  return fittedTableLines(table, width);
}

function cellOf(view: ResultView, policy: string, workload: string, metric: MetricName): string {
  const row = view.row(policy, metric, workload);
  if (row === undefined) return NONE;
  const runs = view.finished(policy);
  const values = row.n + row.censored;
  const reached = values < runs ? ` (${values} of ${runs})` : "";
  return `${estimateText({ ...row, zeroFailureUpper95: null })}${reached}`;
}
