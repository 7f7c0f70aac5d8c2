/** Gives the library's results the two released lists of assumptions (base/released-assumptions.ts). */

import type { ExperimentDetails } from "../app/experiments/open.js";
import type { ScenarioResults } from "../assessment/scenario-results.js";
import { type WithTwoLists, withTwoLists } from "../base/released-assumptions.js";
import type { DrillComparison, Prediction } from "../drill/types.js";
import type { CompiledScenario } from "../scenario/compile/compile.js";

export interface ReleasedCompilation extends CompiledScenario {
  readonly compiled?: NonNullable<CompiledScenario["compiled"]> & WithTwoLists;
}

export function releasedCompilation<Compilation extends CompiledScenario>(
  compilation: Compilation,
): Omit<Compilation, "compiled"> & ReleasedCompilation {
  const { compiled } = compilation;
  return compiled === undefined ? compilation : { ...compilation, compiled: withTwoLists(compiled) };
}

export function withReleasedDetails<Ended extends { readonly details?: unknown }>(ended: Ended): Ended {
  // A program can define a kind of experiment, whose details have another form.
  const details = ended.details as ExperimentDetails | undefined;
  if (details?.kind !== "Scenario" || details.report === undefined) return ended;
  return { ...ended, details: { ...details, report: releasedResults(details.report) } };
}

export function releasedComparison(comparison: DrillComparison): DrillComparison {
  const { prediction, calibrated } = comparison;
  return {
    ...comparison,
    prediction: releasedPrediction(prediction),
    calibrated: { ...calibrated, prediction: releasedPrediction(calibrated.prediction) },
  };
}

function releasedPrediction(prediction: Prediction): Prediction {
  return { ...prediction, results: releasedResults(prediction.results) };
}

function releasedResults(results: ScenarioResults): ScenarioResults {
  const { planned } = results;
  return withTwoLists({ ...results, ...(planned && { planned: planned.map(releasedResults) }) });
}
