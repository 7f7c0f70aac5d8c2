/**
 * With `--survive`, each policy has a cluster of its own: the one that was planned for it. This joins the runs of those
 * clusters under their losses into one comparison, from which the choice and every figure of the table come.
 */
import { least, mean } from "d3-array";
import { policyRankings } from "../../../experiments/results/rankings.js";
import { failureOfRun } from "../../../experiments/statistics/failure-runs.js";
import { isOf } from "../../../experiments/statistics/study-summary.js";
import { summarise } from "../../../experiments/statistics/summary.js";
import { isChosen } from "../../challenge/chosen-runs.js";
import type { ScenarioResults } from "../../scenario-results.js";

/** Returns undefined if no policy has a planned cluster. */
export function plannedComparison(results: ScenarioResults): ScenarioResults | undefined {
  const { policies, declaredMetrics = [], placeholders, planned: clusters = [] } = results;
  const [firstCluster] = clusters;
  if (firstCluster === undefined) return undefined;
  // The clusters have different nodes and racks to lose, so the means of each cover its own worst loss.
  const worstLossRuns = clusters.flatMap((cluster) => runsUnder(cluster, worstLossOf(cluster)));
  const { rows, comparison } = summarise(policies, worstLossRuns);
  return {
    ...firstCluster,
    policies,
    needs: results.needs,
    lenientPolicies: results.lenientPolicies ?? [],
    clairvoyantPolicies: results.clairvoyantPolicies ?? [],
    // These two would describe only the first cluster.
    separateFailures: [],
    placements: undefined,
    runs: clusters.flatMap(({ runs }) => runs),
    objectives: clusters.flatMap(({ objectives }) => objectives),
    recovery: clusters.flatMap(({ recovery = [] }) => recovery),
    summary: rows,
    comparison,
    rankings: policyRankings(policies, rows, declaredMetrics, placeholders),
    apart: clusters,
  };
}

/** Returns the results by which a policy is judged, which are those of its planned cluster if it has one. */
export function resultsOfPolicy(results: ScenarioResults, policy: string): ScenarioResults {
  return plannedClusterOf(results, policy) ?? results;
}

export function plannedClusterOf({ apart }: ScenarioResults, policy: string): ScenarioResults | undefined {
  return apart?.find(({ policies }) => policies.includes(policy));
}

/** Whether planned clusters are compared, and this policy has none. */
export function lacksPlannedCluster(results: ScenarioResults, policy: string): boolean {
  return results.apart !== undefined && plannedClusterOf(results, policy) === undefined;
}

const SUCCESS_RATE = { metric: "availability", of: "cluster" };

/** It is the loss under which the most requests fail. Without any that do, it is the first of the recovery table. */
export function worstLossOf(cluster: ScenarioResults): string | undefined {
  const losses = cluster.recovery?.[0]?.failures.map(({ failure }) => failure) ?? [];
  const successRateUnder = (loss: string): number | undefined => {
    const rates = runsUnder(cluster, loss).flatMap(({ metrics }) =>
      metrics.filter((row) => isOf(SUCCESS_RATE, row)),
    );
    return mean(rates, ({ value }) => value);
  };
  return least(losses, successRateUnder) ?? losses[0];
}

/** The runs are numbered again from 0, which pairs them with those of another cluster. */
function runsUnder(
  { runs, separateFailures = [] }: ScenarioResults,
  loss: string | undefined,
): ScenarioResults["runs"] {
  return runs
    .filter((run) => !isChosen(run) && (failureOfRun(run.replication, separateFailures) ?? loss) === loss)
    .map((run, replication) => ({ ...run, replication }));
}
