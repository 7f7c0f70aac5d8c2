/** Converts the statistics of a metric into what the charts draw. */

import type { ObjectiveMeasurement } from "../../assessment/judgement/judge.ts";
import type { MetricSummary } from "../../assessment/scenario-results.ts";
import { METRICS } from "../../base/metrics/metric-table.ts";
import type { RankedDifference } from "../../base/metrics/ranking.ts";
import type { RunValue } from "../../base/metrics/replication.ts";
import { infiniteText, unrecoveredFirst } from "../../base/metrics/run-values.ts";
import { boundedInterval } from "../../base/metrics/value-bounds.ts";
import type { ComparisonOutcome, Estimate, Limit } from "./chart-types.ts";

/** More single runs than this cannot be told apart in a chart. */
const RUNS_MAX = 40;

export function estimateOf(row: MetricSummary | undefined): Estimate {
  if (row === undefined) return exactEstimate(null);
  const { metric, mean, ci95High, n, censored, infinite, untilRepair, runs = [], chosenRuns = [] } = row;
  const sorted = [...runs, ...chosenRuns]
    .filter((run) => !(infinite && run.infinite))
    .sort(worseRunFirst(metric));
  const hasInterval = !untilRepair && mean !== null && ci95High !== null;
  const interval = hasInterval && boundedInterval(mean, ci95High - mean, row);
  const kept = Math.min(RUNS_MAX, sorted.length);
  return {
    mean: untilRepair ? null : mean,
    interval: interval ? [interval.low, interval.high] : null,
    runCount: n + censored,
    censored,
    ...(untilRepair && { untilRepair }),
    ...(infinite && { infinite: { count: infinite, text: infiniteText(metric) } }),
    ...(chosenRuns.some((run) => run === sorted[0]) && { isWorstChosen: true }),
    runs: Array.from({ length: kept }, (_, rank) =>
      Math.round((rank * (sorted.length - 1)) / (kept - 1 || 1)),
    ).flatMap((index) => sorted[index] ?? []),
  };
}

/** A value that was computed and not simulated, such as a cost. */
export function exactEstimate(value: number | null): Estimate {
  return { mean: value, interval: null, runCount: 0, censored: 0, runs: [] };
}

export function betterOf(metric: string): "higher" | "lower" | "neither" {
  return (METRICS.Scenario.find(metric) ?? METRICS.EtcdStudy.find(metric))?.better ?? "neither";
}

/** As in a ranking, higher counts as better for a metric that only describes a run. */
export function worseRunFirst(metric: string): (a: RunValue, b: RunValue) => number {
  return unrecoveredFirst(betterOf(metric) === "lower" ? "lower" : "higher");
}

export function outcomeOf(metric: string, difference: RankedDifference | null): ComparisonOutcome {
  if (difference === null) return "unclear";
  if (difference.mean === 0 && !difference.margin) return "same";
  return difference.significant ? directionOf(metric, difference.mean) : "unclear";
}

/** Whether a change by `amount` is an improvement. */
export function directionOf(metric: string, amount: number): ComparisonOutcome {
  const better = betterOf(metric);
  // Replacements count as scheduled pods too, so more of them can be the result of more harm.
  if (better === "neither" || metric === "podsPlaced") return "changed";
  return amount > 0 === (better === "higher") ? "better" : "worse";
}

/** The line for an objective. `label` gives its bound as text. */
export function limitOf({ atLeast, atMost = 0 }: ObjectiveMeasurement["objective"], label: string): Limit {
  return {
    value: atLeast ?? atMost,
    label: `objective: ${label}`,
    excludes: atLeast === undefined ? "above" : "below",
  };
}
