/**
 * Applies `--failure`, which keeps one failure of a scenario, or one of `--each-failure`. Its runs have the random numbers
 * and the length that they have among all failures, and so the same results.
 */

import { present } from "../base/assert.ts";
import type { FailureModel } from "../cluster/model/failures.ts";
import type { ValidatedScenario } from "../experiments/input/open-scenario.ts";
import { separateFailuresOf } from "../experiments/statistics/failure-runs.ts";
import { allExercises, chooseExercise, type Exercise, failuresText, knownFailure } from "./exercises.ts";

interface Compilers {
  /** Compiles the scenario as `--each-failure` does. */
  withStandard(omitsMachines: boolean): Promise<ValidatedScenario>;
  /** Compiles it with the failures that its objectives name. */
  withMissing(): Promise<ValidatedScenario>;
}

/** With `prefersStandard`, the names of `--each-failure` come first. The result's `failure` is the Kubernetes name of what was typed. */
export async function withOneFailure(
  valid: ValidatedScenario,
  typed: string,
  prefersStandard: boolean,
  { withStandard, withMissing }: Compilers,
): Promise<ValidatedScenario & { readonly failure: string }> {
  const { model } = valid.compiled;
  const { listed, all } = allExercises(model);
  const exercise = knownFailure(typed, all, model);
  const own = listed.find((one) => one.name === exercise);
  if (!prefersStandard) {
    const completed = await withMissing();
    const added = completed.compiled.model.failures.filter(({ isAdded }) => isAdded);
    if (own !== undefined) return { ...withOwn(valid, own, added.length > 0), failure: own.name };
    const name = knownFailure(exercise, [...all, ...added], model);
    const row = added.filter((failure) => failure.name === name);
    if (row.length > 0) return { ...withOnly(completed, row, { name, isStandard: false }), failure: name };
  }
  // Only a simulation gives the names of machines that stand for several, such as "a node of web lost (2)".
  const standard = await withStandard(all.some((one) => one.name === exercise));
  const { failures } = standard.compiled.model;
  const name = knownFailure(exercise, [...all, ...failures], model);
  const row = failures.find((one) => one.name === name);
  if (row === undefined && own !== undefined) return { ...withOwn(valid, own, true), failure: own.name };
  const machines = failures.filter((one) => !all.some(({ name }) => name === one.name));
  const notes = machines.length > 0 ? [`In --each-failure: ${failuresText(machines, model)}`] : [];
  const failure =
    row ?? present(chooseExercise(model, name, "--failure", notes).failure, "it is not planned work");
  const warnings = prefersStandard ? standard.warnings : valid.warnings;
  const only = { name, isStandard: true };
  return {
    ...withOnly({ ...standard, warnings }, [{ ...failure, separateRuns: true }], only),
    failure: name,
  };
}

/** The actors stay. So do the failures that are in every run, as the conditions of one that has runs of its own. */
function withOwn(
  valid: ValidatedScenario,
  exercise: Exercise,
  leavesOutStandard: boolean,
): ValidatedScenario {
  const { failures } = valid.compiled.model;
  const names = [exercise, ...(exercise.later ?? [])].flatMap(({ failure }) => failure?.name ?? []);
  const hasOwnRuns = failures.some(({ name, separateRuns }) => separateRuns && names.includes(name));
  const kept = failures.filter(
    ({ name, separateRuns }) => names.includes(name) || (hasOwnRuns && !separateRuns),
  );
  return kept.length === failures.length && !leavesOutStandard
    ? valid
    : withOnly(valid, kept, { name: exercise.name, isStandard: false });
}

function withOnly(
  { compiled, ...rest }: ValidatedScenario,
  kept: readonly FailureModel[],
  onlyFailure: NonNullable<ValidatedScenario["compiled"]["model"]["onlyFailure"]>,
): ValidatedScenario {
  const { wantedReplications: _, model, ...scenario } = compiled;
  const rounds = Math.ceil(compiled.replications / Math.max(1, separateFailuresOf(model).length));
  // The downtime of one failure would pass for that of a year.
  const failures = kept.map(({ expected: _rates, ...failure }) => failure);
  return {
    ...rest,
    compiled: { ...scenario, replications: rounds, model: { ...model, failures, onlyFailure } },
  };
}
