/** Evaluates a scenario's own runs together with what its challenge has found. */
import type { ScenarioModel } from "../cluster/model/model.js";
import type { CompactResult } from "../experiments/runner/experiment.js";
import { objectiveContext } from "../experiments/runner/objective-context.js";
import { evaluateObjectives, isUntested, type Verdict } from "../experiments/runner/objectives.js";
import { separateFailuresOf } from "../experiments/statistics/failure-runs.js";
import { withChosenRuns } from "../experiments/statistics/summary.js";
import type { Objective } from "../scenario/objectives.js";
import { type ChosenRun, numberedRuns, type PlacementFindings } from "./risks.js";
import { type ScenarioResults, scenarioResultsOf } from "./scenario-results.js";

export interface ChallengedPart {
  readonly findings?: PlacementFindings;
  readonly chosenRuns?: readonly ChosenRun[];
}

/** A run on a chosen placement counts where the worst run does, but is part of no mean. */
export function challengedResults(
  { compiled, objectives }: { readonly compiled: ScenarioModel; readonly objectives: readonly Objective[] },
  result: CompactResult,
  { findings, chosenRuns = [] }: ChallengedPart = {},
  hasBusyMargin = false,
): { readonly counted: CompactResult; readonly verdicts: Verdict[]; readonly results: ScenarioResults } {
  const chosen = numberedRuns(chosenRuns, separateFailuresOf(compiled.model), compiled.replications);
  const counted = {
    ...result,
    replications: [...result.replications, ...chosen],
    summary: withChosenRuns(result.summary, chosen),
  };
  const context = objectiveContext(compiled.model, result.replications);
  const all = evaluateObjectives(objectives, result.header.policies, counted.summary, context);
  const isOfOthers = ({ objective, untested, judged }: Verdict): boolean =>
    untested !== undefined || (judged !== false && isUntested(objective, counted.summary));
  // What only the other failures would test is neither met nor in doubt.
  const verdicts = compiled.model.onlyFailure ? all.filter((one) => !isOfOthers(one)) : all;
  return {
    counted,
    verdicts,
    results: scenarioResultsOf(counted, verdicts, "", compiled, findings, hasBusyMargin),
  };
}
