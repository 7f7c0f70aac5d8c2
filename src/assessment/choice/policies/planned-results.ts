/**
 * With `--survive`, each policy has a cluster of its own: the one that was planned for it. This joins the runs of those
 * clusters under their losses into one comparison, from which the choice and every figure of the table come.
 */
import { present } from "../../../base/assert.ts";
import { policyRankings, withTurns } from "../../../experiments/results/rankings.ts";
import { summarise } from "../../../experiments/statistics/summary.ts";
import { isChosen } from "../../challenge/chosen-runs.ts";
import type { ScenarioResults } from "../../scenario-results.ts";
import { roundsUnder, worstFailureOf } from "./worst-failures.ts";

/** A mean covers only one loss, so up to this many losses each get all replications. A larger number of losses share these runs. */
export const LOSSES_IN_FULL_MAX = 5;

/** Returns undefined if no policy has a planned cluster. */
export function plannedComparison(results: ScenarioResults): ScenarioResults | undefined {
  const { policies, declaredMetrics = [], placeholders, planned: clusters = [] } = results;
  const [firstCluster] = clusters;
  if (firstCluster === undefined) return undefined;
  const { rows, comparison } = summarise(policies, worstLossRuns(clusters));
  const lossCount = Math.max(...clusters.map(({ separateFailures = [] }) => separateFailures.length));
  return {
    ...firstCluster,
    policies,
    needs: results.needs,
    lenientPolicies: results.lenientPolicies ?? [],
    unruledPolicies: results.unruledPolicies ?? [],
    clairvoyantPolicies: results.clairvoyantPolicies ?? [],
    // These two would describe only the first cluster.
    separateFailures: [],
    placements: undefined,
    runs: clusters.flatMap(({ runs }) => runs),
    objectives: clusters.flatMap(({ objectives }) => objectives),
    recovery: clusters.flatMap(({ recovery = [] }) => recovery),
    summary: rows,
    comparison,
    rankings: withTurns(
      policyRankings(policies, rows, declaredMetrics, placeholders),
      lossCount / LOSSES_IN_FULL_MAX,
    ),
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

/** The clusters have different nodes and racks to lose, so the means of each cover its own worst loss. */
export function worstLossOf(cluster: ScenarioResults): string | undefined {
  return worstFailureOf(cluster, policyOf(cluster));
}

/** A cluster with more losses has fewer runs of each. The means cover only the rounds that every cluster has. */
function worstLossRuns(clusters: readonly ScenarioResults[]): ScenarioResults["runs"] {
  const byCluster = clusters
    .map((cluster) => roundsUnder(cluster, policyOf(cluster), worstLossOf(cluster)))
    .map((runs) => runs.filter((run) => !isChosen(run)))
    .filter((runs) => runs.length > 0);
  const roundCount = Math.min(...byCluster.map((runs) => Math.max(...runs.map(({ round }) => round + 1))));
  return byCluster.flat().filter(({ round }) => round < roundCount);
}

function policyOf({ policies }: ScenarioResults): string {
  return present(policies[0], "a planned cluster has a policy");
}
