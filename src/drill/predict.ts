/** Simulates a scenario under one failure or drain. */
import { selects } from "../base/failures/failure-selectors.js";
import type { ValidatedScenario } from "../experiments/input/open-scenario.js";
import { runExperiment } from "../experiments/runner/experiment.js";
import { objectiveContext } from "../experiments/runner/objective-context.js";
import { evaluateObjectives } from "../experiments/runner/objectives.js";
import type { PoolOptions } from "../experiments/runner/pool.js";
import { scenarioResultsOf } from "../outages/scenario-results.js";
import { classified, type Exercise, modelFor } from "./exercises.js";
import { expectationOf } from "./expected.js";
import type { Prediction } from "./types.js";

export interface PredictOptions extends PoolOptions {
  readonly replications: number;
}

export async function predict(
  { compiled, objectives: all }: ValidatedScenario,
  exercise: Exercise,
  { replications, ...pool }: PredictOptions,
): Promise<Prediction> {
  const model = modelFor(compiled.model, exercise);
  const scenario = { ...compiled, model, replications, options: { ...compiled.options, events: true } };
  const result = await runExperiment(scenario, pool);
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
  const context = objectiveContext(model, result.replications);
  const verdicts = evaluateObjectives(objectives, result.header.policies, result.summary, context);
  const results = scenarioResultsOf(result, verdicts, "", scenario);
  return {
    exercise,
    model,
    objectives,
    results,
    expectation: expectationOf(result.replications, model, exercise),
  };
}
