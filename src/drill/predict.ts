/** Simulates a scenario under one failure or drain. */

import { isMissed, type ObjectiveMeasurement } from "../assessment/judgement/judge.ts";
import { scenarioResultsOf } from "../assessment/scenario-results.ts";
import { selects } from "../base/failures/failure-selectors.ts";
import { BadInput } from "../experiments/input/bad-input.ts";
import type { ValidatedScenario } from "../experiments/input/open-scenario.ts";
import { type ExperimentOptions, runExperiment } from "../experiments/runner/experiment.ts";
import { objectiveContext } from "../experiments/runner/objective-context.ts";
import { evaluateObjectives } from "../experiments/runner/objectives.ts";
import type { PoolOptions } from "../experiments/runner/pool.ts";
import { classified, type Exercise, modelFor } from "../outages/exercises.ts";
import { type Expectation, expectationOf, expectedEndUs } from "./expected.ts";
import { measuredVerdicts } from "./objectives.ts";
import { isRestoreDrill } from "./restore-stages.ts";
import { counterpartId, isAmount, type Stage } from "./stages.ts";
import type { Prediction } from "./types.ts";
import { withPlannedUndo } from "./undo.ts";

export interface PredictOptions extends PoolOptions {
  readonly replications: number;
  /** Called as the runs of each prediction start. */
  readonly progressOf?: (step: string) => NonNullable<ExperimentOptions["onProgress"]>;
}

export async function predict(
  { compiled, objectives: all }: ValidatedScenario,
  exercise: Exercise,
  { replications, progressOf, ...pool }: PredictOptions,
): Promise<Prediction> {
  if (exercise.later && [exercise, ...exercise.later].some(isRestoreDrill))
    throw new BadInput([
      "--failure: expected damaged data alone, because its drill is a restore to a separate system",
    ]);
  const model = modelFor(compiled.model, exercise);
  const scenario = { ...compiled, model, replications, options: { ...compiled.options, events: true } };
  const result = await runExperiment(scenario, {
    ...pool,
    ...(progressOf && { onProgress: progressOf(exercise.name) }),
  });
  const [failed] = result.failed;
  if (failed) throw new Error(`run ${failed.replication} of "${exercise.name}" failed: ${failed.error}`);
  const failures = [exercise, ...(exercise.later ?? [])].map((one) => classified(one, model));
  const objectives = all.flatMap((objective) => {
    if (objective.under === undefined) return objective;
    const under = objective.under.filter((selector) =>
      failures.some((failure) => selects(selector, failure)),
    );
    return under.length === 0 ? [] : { ...objective, under };
  });
  const { failures: occurred, ...ofScenario } = objectiveContext(model, result.replications);
  // A drill rehearses one loss, so it is not expected to test the other places too.
  const context = { ...ofScenario, failures: occurred.map(({ leavesUntested: _, ...failure }) => failure) };
  const verdicts = evaluateObjectives(objectives, result.header.policies, result.summary, context);
  const results = scenarioResultsOf(result, verdicts, "", scenario);
  const facts = results.trialFacts;
  const expectation = withPlannedUndo(expectationOf(result.replications, model, exercise, facts), exercise);
  const prediction = { exercise, model, objectives, results, expectation };
  return { ...prediction, expectation: { ...expectation, ...representativeTimes(prediction) } };
}

/**
 * The expected times are those of the slowest run, as in the table of `seatrial run`. If that run misses an objective
 * that the runs meet on average, they are those of the slowest that agrees with the verdict.
 */
function representativeTimes({
  expectation,
  objectives,
  results,
  model,
}: Prediction): Pick<Expectation, "rank" | "slowestIds"> {
  const keysOf = (verdicts: readonly ObjectiveMeasurement[]): string[] =>
    verdicts.filter(isMissed).map(({ objective, of }) => `${objective.metric} ${objective.atMost} ${of}`);
  const missed = keysOf(results.objectives);
  const missedAt = (rank: number, stages: readonly Stage[]): string[] => {
    const totals = stages.map((stage) => ({
      stage,
      us: expectedEndUs({ ...expectation, rank }, stage.id),
      isLowerBound: false,
      objective: undefined,
    }));
    return keysOf(measuredVerdicts(totals, objectives, expectation, model).verdicts);
  };
  const amounts = [...expectation.stages.values()].filter(isAmount);
  const rank = expectation.runs.findIndex((_, rank) =>
    missedAt(rank, amounts).every((key) => missed.includes(key)),
  );
  if (rank <= 0) return { rank: 0 };
  const shown = missedAt(rank, amounts);
  const hiding = amounts.filter((stage) =>
    missedAt(0, [stage]).some((key) => missed.includes(key) && !shown.includes(key)),
  );
  return { rank, slowestIds: hiding.flatMap((stage) => [stage.id, counterpartId(stage)]) };
}
