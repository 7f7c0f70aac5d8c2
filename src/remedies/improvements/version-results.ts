/** Evaluates the runs of one version of the files under one policy. */
import type { CompactRun } from "../../base/metrics/replication.js";
import type { ValidatedScenario } from "../../experiments/input/open-scenario.js";
import { resultOf, scenarioOutcome } from "../../experiments/runner/experiment.js";
import { objectiveContext } from "../../experiments/runner/objective-context.js";
import { evaluateObjectives } from "../../experiments/runner/objectives.js";
import { heldRun, type RunOutcome } from "../../experiments/runner/runs.js";
import { separateFailuresOf } from "../../experiments/statistics/failure-runs.js";
import { judgePolicy } from "../../outages/judgement/results.js";
import { failsRequirement } from "../../outages/judgement/shortfalls.js";
import { type ChosenRun, numberedRuns, type PlacementFindings } from "../../outages/risks.js";
import { scenarioResultsOf } from "../../outages/scenario-results.js";
import type { VersionResults } from "./effects.js";

export function versionResults(
  { compiled, objectives }: Pick<ValidatedScenario, "compiled" | "objectives">,
  ended: readonly RunOutcome<CompactRun>[],
  isEachFailure: boolean,
  {
    findings,
    chosenRuns = [],
  }: { readonly findings?: PlacementFindings; readonly chosenRuns?: readonly ChosenRun[] } = {},
): VersionResults {
  const { model } = compiled;
  const chosen = numberedRuns(chosenRuns, separateFailuresOf(model), compiled.replications).map((run) =>
    heldRun({ variant: 0, policyIndex: 0, replication: run.replication }, run),
  );
  const result = resultOf(compiled, [...ended, ...chosen].map(scenarioOutcome));
  const { policies } = result.header;
  const verdicts = evaluateObjectives(
    objectives,
    policies,
    result.summary,
    objectiveContext(model, result.replications),
  );
  const results = scenarioResultsOf(result, verdicts, "", compiled, findings);
  // A random failure may occur in no run.
  const [table = { policy: policies[0] ?? "", failures: [] }] = results.recovery ?? [];
  const unmet = model.requirements ? judgePolicy(results, table.policy).reasons.filter(failsRequirement) : [];
  return { model, runs: result.replications, verdicts, table, isEachFailure, unmet };
}
