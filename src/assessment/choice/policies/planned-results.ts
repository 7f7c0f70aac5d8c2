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
export function plannedComparison(own: ScenarioResults): ScenarioResults | undefined {
  const { policies, declaredMetrics = [], placeholders, planned = [] } = own;
  const [first] = planned;
  if (first === undefined) return undefined;
  const { rows, comparison } = summarise(
    policies,
    planned.flatMap((one) => runsUnder(one, worstLossOf(one))),
  );
  return {
    ...first,
    policies,
    needs: own.needs,
    lenientPolicies: own.lenientPolicies ?? [],
    clairvoyantPolicies: own.clairvoyantPolicies ?? [],
    // The clusters have different nodes and racks to lose.
    separateFailures: [],
    placements: undefined,
    runs: planned.flatMap(({ runs }) => runs),
    objectives: planned.flatMap(({ objectives }) => objectives),
    recovery: planned.flatMap(({ recovery = [] }) => recovery),
    summary: rows,
    comparison,
    rankings: policyRankings(policies, rows, declaredMetrics, placeholders),
    apart: planned,
  };
}

/** Returns the results by which a policy is judged. */
export function resultsOfPolicy(results: ScenarioResults, policy: string): ScenarioResults {
  return results.apart?.find(({ policies }) => policies.includes(policy)) ?? results;
}

/** It is the loss under which the most requests fail. Without any that do, it is the first of the recovery table. */
export function worstLossOf(results: ScenarioResults): string | undefined {
  const losses = results.recovery?.[0]?.failures.map(({ failure }) => failure) ?? [];
  const successRate = (loss: string): number | undefined =>
    mean(
      runsUnder(results, loss).flatMap(({ metrics }) => metrics.filter((one) => isOf(SUCCESS_RATE, one))),
      ({ value }) => value,
    );
  return least(losses, successRate) ?? losses[0];
}

const SUCCESS_RATE = { metric: "availability", of: "cluster" };

/** The runs are numbered by their rounds, which pairs them with those of another cluster. */
function runsUnder(
  { runs, separateFailures = [] }: ScenarioResults,
  loss: string | undefined,
): ScenarioResults["runs"] {
  return runs
    .filter((run) => !isChosen(run) && (failureOfRun(run.replication, separateFailures) ?? loss) === loss)
    .map((run, replication) => ({ ...run, replication }));
}
