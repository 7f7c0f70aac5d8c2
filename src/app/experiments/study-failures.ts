/**
 * Gives each variant of a study the standard failures of its own topology: all of them with `--each-failure`, and otherwise
 * those that the study's objectives name.
 */

import { present } from "../../base/assert.ts";
import type { Model, ScenarioModel } from "../../cluster/model/model.ts";
import { BadInput } from "../../experiments/input/bad-input.ts";
import type { OpenedStudy } from "../../experiments/input/open-study.ts";
import { withAppliedObjectives } from "../../experiments/input/open-study.ts";
import type { ScenarioOptions } from "../../experiments/input/options.ts";
import { objectiveContext } from "../../experiments/runner/objective-context.ts";
import { separateFailuresOf } from "../../experiments/statistics/failure-runs.ts";
import { distinctProblems, Problems } from "../../kube/read/problems.ts";
import { compileWithFailures } from "../../outages/compile-failures.ts";
import { resolveObjectives } from "../../scenario/compile/objective-failures.ts";
import type { Objective } from "../../scenario/objectives.ts";

/** What they change in a variant. The rest is compiled again when it is needed, because a model can be large. */
interface Changes extends Pick<ScenarioModel, "replications" | "wantedReplications" | "assumptions"> {
  readonly model: Pick<Model, "failures" | "horizonUs" | "earlyEnd">;
}

/**
 * Returns the study itself if it gets none. `only` limits the work to some variants, and gives them this number of runs of
 * each failure.
 */
export async function withStandardFailures(
  opened: OpenedStudy,
  { eachFailure: isEachFailure = false, publishedRates = false }: ScenarioOptions,
  only?: { readonly variants: readonly number[]; readonly rounds: number },
): Promise<OpenedStudy> {
  const { study, plan } = opened;
  const replacesFailures = isEachFailure || publishedRates;
  const mayNameFailures = plan.hasRequirements ?? plan.objectives?.some(({ under }) => under) ?? false;
  if (!replacesFailures && !mayNameFailures) return opened;
  if (replacesFailures && plan.mser5 !== undefined)
    throw new BadInput([
      `--each-failure: expected a duration as spec.warmUp of ${study.file}, got mser5; the failures are chosen for the end of the warm-up, before any run`,
    ]);
  const changes = new Map<number, Changes>();
  const warnings = [...opened.warnings];
  const contexts = [];
  const eachFailure = [];
  for (const variant of only?.variants ?? study.variants.keys()) {
    const scenario = opened.openedVariant(variant);
    // `--each-failure` counts the runs of each failure, and a file those of all its failures.
    const listedTurns = Math.max(1, plan.separateFailures?.[variant]?.length ?? 1);
    const wanted = replacesFailures ? only?.rounds : only ? only.rounds * listedTurns : plan.replications;
    const options = { ...scenario.options, ...(wanted !== undefined && { replications: wanted }) };
    const applied = plan.objectives ? ownObjectives(opened, variant) : replacesFailures ? undefined : [];
    // The study has already reported the warnings about its files.
    const valid = await compileWithFailures({ ...scenario, options, hidesWarning: () => true }, [], applied);
    const { model, replications, assumptions = [] } = valid.compiled;
    const { failures, horizonUs, earlyEnd } = model;
    const rounds = replications / Math.max(1, separateFailuresOf(model).length);
    changes.set(variant, {
      replications,
      wantedReplications: rounds,
      assumptions,
      model: { failures, horizonUs, ...(earlyEnd && { earlyEnd }) },
    });
    warnings.push(...valid.warnings);
    contexts[variant] = objectiveContext(model);
    eachFailure[variant] = { rounds, objectives: valid.objectives };
  }
  const hasAdded = [...changes.values()].some(({ model }) => model.failures.some(({ isAdded }) => isAdded));
  if (!replacesFailures && !hasAdded && only === undefined) return opened;
  return {
    ...opened,
    hasFailures: true,
    warnings: distinctProblems(warnings),
    plan: {
      ...plan,
      replications: eachFailure.reduce((most, { rounds }) => Math.max(most, rounds), 1),
      contexts,
      separateFailures: contexts.map(({ separateFailures }) => separateFailures),
      eachFailure,
    },
    openedVariant: (variant) => withAppliedObjectives(opened, variant),
    compiledVariant(variant) {
      const { model, ...rest } = present(changes.get(variant), "the variant has its failures");
      const compiled = opened.compiledVariant(variant, model.horizonUs);
      return { ...compiled, ...rest, model: { ...compiled.model, ...model } };
    },
  };
}

/** An objective that names a failure of the file applies to the standard failure that replaces it. */
function ownObjectives(opened: OpenedStudy, variant: number): Objective[] {
  const place = { document: opened.study.document, at: ["spec"] };
  const { parsed } = withAppliedObjectives(opened, variant);
  return resolveObjectives(parsed, opened.compiledVariant(variant).model, place, new Problems());
}
