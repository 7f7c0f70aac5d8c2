/**
 * Decides which runs the means of a comparison cover if its failures take turns.
 *
 * Such failures are alternatives, so a mean over the runs of all would describe none of them. One failure for all policies
 * would flatter a policy whose pods are elsewhere. Each policy is therefore measured under the failure that is worst for it
 * in the scenario's own runs. The runs of the challenge have no say, because they are part of no mean.
 *
 * For example, `default` has a success rate of 94 % whichever centre is lost. `BestFit` has put both pods in centre b, and has
 * 95 % if a is lost, but 47 % if b is. The comparison is between 94 % and 47 %. The runs of one round share their random
 * numbers, so they are paired by round even if their failures differ.
 */
import { isImprovedByHarm } from "../../../base/metrics/before-failure.ts";
import { METRICS } from "../../../base/metrics/metric-table.ts";
import type { MetricRef } from "../../../base/metrics/ranking.ts";
import { sumOf } from "../../../base/units/lists.ts";
import { failureOfRun } from "../../../experiments/statistics/failure-runs.ts";
import { PENDING_METRIC } from "../../../experiments/statistics/placed-work.ts";
import { isOf } from "../../../experiments/statistics/study-summary.ts";
import { summarise } from "../../../experiments/statistics/summary.ts";
import type { ScenarioResults } from "../../scenario-results.ts";

/** These order the failures after the primary metric. A later one decides only among failures that are equal so far. */
const HARM_METRICS: readonly MetricRef[] = ["availability", PENDING_METRIC, "jobWaitMean"].map((metric) => ({
  metric,
  of: "cluster",
}));

/**
 * Returns undefined if the policy had no failure. Of equal failures, it returns the first of the recovery table. A failure that
 * no objective or requirement covers decides no choice, so it counts only if there is no other.
 */
export function worstFailureOf(results: ScenarioResults, policy: string): string | undefined {
  const { recovery = [], declaredMetrics = [] } = results;
  const outcomes = recovery.find((table) => table.policy === policy)?.failures ?? [];
  const covered = outcomes.filter(({ isUncovered }) => !isUncovered);
  let failures = (covered.length > 0 ? covered : outcomes).map(({ failure }) => failure);
  for (const name of [...declaredMetrics.slice(0, 1).filter(showsHarm), ...HARM_METRICS]) {
    const harms = harmsBy(name, failures, results, policy);
    const worstHarm = Math.max(...harms);
    failures = failures.filter((_, index) => harms[index] === worstHarm);
  }
  return failures[0];
}

/** Returns the runs whose means are compared, and their statistics. */
export function comparedRuns(results: ScenarioResults): Pick<ScenarioResults, "runs" | "summary"> {
  const { policies, worstFailures, summary } = results;
  if (worstFailures === undefined) return { runs: results.runs, summary };
  const runs = worstFailures.flatMap(({ policy, failure }) => roundsUnder(results, policy, failure));
  return { runs, summary: summarise(policies, runs).rows };
}

/** Returns the runs of a policy under one failure, each with its round. */
export function roundsUnder<Run extends { readonly policy: string; readonly replication: number }>(
  {
    runs,
    separateFailures = [],
  }: { readonly runs: readonly Run[] } & Pick<ScenarioResults, "separateFailures">,
  policy: string,
  failure: string | undefined,
): (Run & { readonly round: number })[] {
  const turnCount = Math.max(1, separateFailures.length);
  return runs
    .filter((run) => run.policy === policy)
    .filter(({ replication }) => (failureOfRun(replication, separateFailures) ?? failure) === failure)
    .map((run) => ({ ...run, round: Math.floor(run.replication / turnCount) }));
}

/** A failure improves some metrics, such as the nodes in use, and cannot change others. */
function showsHarm(name: MetricRef): boolean {
  const metric = METRICS.Scenario.find(name.metric);
  return (
    metric !== undefined &&
    metric.better !== "neither" &&
    !metric.onlyBeforeFailure &&
    !isImprovedByHarm(name)
  );
}

/** Returns a number for each failure, which is higher if the metric is worse under it. */
function harmsBy(
  name: MetricRef,
  failures: readonly string[],
  { summary, separateFailures = [] }: ScenarioResults,
  policy: string,
): number[] {
  const values = summary.find((row) => row.policy === policy && isOf(name, row))?.runs ?? [];
  const sign = METRICS.Scenario.find(name.metric)?.better === "lower" ? 1 : -1;
  return failures.map((failure) => {
    const runs = values.filter(({ replication }) => failureOfRun(replication, separateFailures) === failure);
    if (runs.some(({ censored, untilRepair }) => censored || untilRepair)) return Number.POSITIVE_INFINITY;
    // A failure that did not affect the subject has no value.
    if (runs.length === 0) return Number.NEGATIVE_INFINITY;
    return (sign * sumOf(runs, ({ value }) => value)) / runs.length;
  });
}
