/** Compares two variants of a scenario metric by metric: two policies, or the two sides of a what-if. */

import type { MetricSummary } from "../../assessment/scenario-results.ts";
import { METRICS } from "../../base/metrics/metric-table.ts";
import type { MetricRef, RankedDifference, Ranking } from "../../base/metrics/ranking.ts";
import { countText } from "../../base/words.ts";
import { rankedMetric } from "../../experiments/results/rankings.ts";
import { isClearlyWorse, rankAll } from "../../experiments/statistics/ranking.ts";
import { shownMetrics } from "../shown-metrics.ts";
import { metricTitle } from "../summary/spread.ts";
import { significanceText } from "./chart-text.ts";
import type { DifferenceData, DifferenceRow, Estimate } from "./chart-types.ts";
import { directionOf, estimateOf, outcomeOf } from "./estimate.ts";

/** The number of workloads or Services for which a metric is shown. */
const SUBJECTS_MAX = 3;
/** Equal sums differ by less than this fraction if their terms were added in another order. */
const ROUNDING_ERROR = 1e-9;
const LOSS_METRICS = ["requestsLost", "writesLost"];

/**
 * Ranks the policies by `wanted` and by the metrics that every report shows, except those that are `ranked`
 * already. The significance is corrected for all of these comparisons together.
 */
export function furtherRankings(
  policies: readonly string[],
  summary: readonly MetricSummary[],
  ranked: readonly MetricRef[],
  wanted: readonly MetricRef[] = [],
): Ranking[] {
  const names = new Map(
    [...wanted, ...usualMetrics(summary)]
      .map((name) => rankedMetric(name, summary))
      .map((name) => [keyOf(name), name]),
  );
  for (const name of ranked) names.delete(keyOf(name));
  return rankAll(
    [...names.values()].flatMap((name) => {
      const metric = METRICS.Scenario.find(name.metric);
      const rows = summary.filter((row) => row.metric === name.metric && row.of === name.of);
      const candidates = policies.map((policy) => ({
        name: policy,
        runs: rows.find((row) => row.policy === policy)?.runs ?? [],
      }));
      return metric === undefined || rows.length === 0 ? [] : [{ metric, of: name.of, candidates }];
    }),
  );
}

/**
 * Has one row for each ranking. The first `fixed` rows keep their place, and the changed ones follow. `obstacleTo` says
 * why a metric does not measure the same on both sides, if that is so.
 */
export function differenceOf(
  [before, after]: readonly [string, string],
  summary: readonly MetricSummary[],
  rankings: readonly Ranking[],
  fixed: number,
  obstacleTo: (name: MetricRef) => string | undefined = () => undefined,
): DifferenceData {
  const rows = rankings.map(({ metric, of, label, unit, rows: ranked }): DifferenceRow => {
    const estimate = (policy: string): Estimate =>
      estimateOf(summary.find((row) => row.policy === policy && row.metric === metric && row.of === of));
    const sides = { before: estimate(before), after: estimate(after) };
    const difference = ranked.find(({ name }) => name === after)?.difference ?? null;
    const row = {
      label: metricTitle({ metric, of, label }),
      unit,
      ...sides,
      difference,
      ...outcomeFor(metric, sides, difference),
    };
    const obstacle = row.outcome === "same" ? undefined : obstacleTo({ metric, of });
    return obstacle === undefined
      ? row
      : { ...row, difference: null, outcome: "unclear", outcomeText: obstacle };
  });
  const order = ({ outcome }: DifferenceRow): number =>
    ({ better: 0, worse: 0, changed: 1, unclear: 2, same: 3 })[outcome];
  const runs = Math.max(0, ...rows.map((row) => Math.min(row.before.runCount, row.after.runCount)));
  return {
    title: "Before and after",
    note: rankings[0]?.isExact
      ? "Exact for this workload."
      : runs > 1
        ? `Means of ${countText(runs, "run")} with the same random seeds on both sides. ± is the 95 % confidence interval.`
        : "One run on each side, with the same random seed. Add runs to see which differences hold.",
    before,
    after,
    rows: [...rows.slice(0, fixed), ...rows.slice(fixed).sort((a, b) => order(a) - order(b))],
  };
}

function outcomeFor(
  metric: string,
  { before, after }: Pick<DifferenceRow, "before" | "after">,
  difference: RankedDifference | null,
): Pick<DifferenceRow, "outcome" | "outcomeText"> {
  if (difference === null) {
    if (before.runCount === 0 || after.runCount === 0)
      return { outcome: "unclear", outcomeText: "measured on one side only" };
    const [always, never] = [
      (side: Estimate) => side.censored + (side.untilRepair ?? 0) === side.runCount,
      (side: Estimate) => side.mean !== null,
    ];
    if (isRepairedSooner(before, after) || isRepairedSooner(after, before))
      return { outcome: "unclear", outcomeText: "not comparable, because a repair came first" };
    if (always(before) && never(after)) return { outcome: "better", outcomeText: "now reached" };
    if (never(before) && always(after)) return { outcome: "worse", outcomeText: "no longer reached" };
    return { outcome: "unclear", outcomeText: "cannot be compared" };
  }
  const noise = ROUNDING_ERROR * Math.max(1, Math.abs(before.mean ?? 0));
  const isNoise = Math.abs(difference.mean) < noise && (difference.margin ?? 0) < noise;
  const outcome = isNoise ? "same" : outcomeOf(metric, difference);
  if (outcome === "same") return { outcome, outcomeText: "unchanged" };
  if (outcome !== "unclear") return { outcome, outcomeText: outcome };
  const definition = METRICS.Scenario.find(metric);
  const [first, second] = [before.mean ?? 0, after.mean ?? 0];
  const isClear =
    definition && (isClearlyWorse(definition, first, second) || isClearlyWorse(definition, second, first));
  if (difference.margin !== null || !isClear) return { outcome, outcomeText: significanceText(difference) };
  const direction = directionOf(metric, difference.mean);
  return { outcome: direction, outcomeText: `${direction} in this run` };
}

/** A side that is repaired before the other one has recovered does not show that it needed the repair. */
function isRepairedSooner({ untilRepair, runCount, runs }: Estimate, { mean }: Estimate): boolean {
  return untilRepair === runCount && mean !== null && runs.every(({ value }) => value < mean);
}

/** A metric is shown for the cluster if it is measured there, and otherwise for the subjects with the highest values. */
function usualMetrics(summary: readonly MetricSummary[]): MetricRef[] {
  const [first = "", ...others] = shownMetrics("report", summary).map(({ name }): string => name);
  const size = ({ mean, censored }: MetricSummary): number => (censored > 0 ? Number.MAX_VALUE : (mean ?? 0));
  return [first, ...LOSS_METRICS, ...others].flatMap((metric) => {
    const rows = summary
      .filter((row) => row.metric === metric && size(row) > 0)
      .sort((a, b) => size(b) - size(a));
    const subjects = [...new Set(rows.map(({ of }) => of))];
    return (subjects.includes("cluster") ? ["cluster"] : subjects.slice(0, SUBJECTS_MAX)).map((of) => ({
      metric,
      of,
    }));
  });
}

export function keyOf({ metric, of }: MetricRef): string {
  return `${metric} ${of}`;
}
